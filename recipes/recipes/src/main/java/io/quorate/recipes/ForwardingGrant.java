package io.quorate.recipes;

import io.quorate.client.Deadline;
import io.quorate.client.Op;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A base class for grants that add methods to another grant, and forward all other calls to it. */
public abstract class ForwardingGrant implements Grant {
  private final Grant grant;

  /**
   * Wraps a grant.
   *
   * @param grant receives all calls
   */
  protected ForwardingGrant(Grant grant) {
    this.grant = grant;
  }

  @Override
  public String path() {
    return grant.path();
  }

  @Override
  public String namespace() {
    return grant.namespace();
  }

  @Override
  public long fencingToken() {
    return grant.fencingToken();
  }

  @Override
  public Deadline safeUntil() {
    return grant.safeUntil();
  }

  @Override
  public boolean isHeld() {
    return grant.isHeld();
  }

  @Override
  public boolean confirmHeld() {
    return grant.confirmHeld();
  }

  @Override
  public Grant onLost(Consumer<GrantLoss> listener) {
    grant.onLost(listener);
    return this;
  }

  @Override
  public Grant onRecall(Runnable listener) {
    grant.onRecall(listener);
    return this;
  }

  @Override
  public Op guard() {
    return grant.guard();
  }

  @Override
  public CompletableFuture<Void> releaseAsync() {
    return grant.releaseAsync();
  }

  @Override
  public void close() {
    grant.close();
  }

  @Override
  public String toString() {
    return grant.toString();
  }
}
