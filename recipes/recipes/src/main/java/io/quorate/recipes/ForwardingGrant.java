package io.quorate.recipes;

import io.quorate.client.Deadline;
import io.quorate.client.Op;
import java.util.Optional;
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

  /**
   * {@return the outermost grant of a type, among a grant and those to which it forwards}
   *
   * @param <G> the type of the result
   * @param grant any grant
   * @param type for example the class of a queue's item
   */
  public static <G extends Grant> Optional<G> unwrap(Grant grant, Class<G> type) {
    if (type.isInstance(grant)) {
      return Optional.of(type.cast(grant));
    }
    return grant instanceof ForwardingGrant outer ? unwrap(outer.grant, type) : Optional.empty();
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
