package io.quorate.recipes.leader;

import io.quorate.recipes.ForwardingGrant;
import io.quorate.recipes.lock.internal.work.Tenure;

/**
 * The grant that this process holds while it leads. After a release, {@code onDeposed} runs, the
 * next participant leads, and this one queues again.
 */
public final class Term extends ForwardingGrant {
  private final String id;

  Term(Tenure tenure, String id) {
    super(tenure);
    this.id = id;
  }

  @Override
  public String toString() {
    return "Term(" + id + ", " + super.toString() + ")";
  }
}
