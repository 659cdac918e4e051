package io.quorate.recipes.group;

import io.quorate.recipes.ForwardingGrant;
import io.quorate.recipes.lock.internal.work.Tenure;
import java.util.concurrent.CompletableFuture;

/**
 * An item that only this member owns. After a release, {@code onGivenUp} runs, and then the item
 * gets its next owner, which may be this member again.
 */
public final class OwnedItem extends ForwardingGrant {
  private final Tenure tenure;
  private final String name;

  OwnedItem(Tenure tenure, String name) {
    super(tenure);
    this.tenure = tenure;
    this.name = name;
  }

  /** {@return the name of the item} */
  public String name() {
    return name;
  }

  /** Whether it is neither lost nor about to be given up. */
  boolean isKept() {
    return !tenure.isEnding() && isHeld();
  }

  /** Completes when {@code onGivenUp} has returned. */
  CompletableFuture<Void> givenUp() {
    return tenure.dealtWith();
  }

  @Override
  public String toString() {
    return "OwnedItem(" + name + ", " + super.toString() + ")";
  }
}
