package io.quorate.recipes.jdbc;

import io.quorate.client.Deadline;
import io.quorate.client.Op;
import io.quorate.recipes.Grant;
import io.quorate.recipes.GrantLoss;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A grant for which only the path and the token matter. */
public record TestGrant(String namespace, String path, long fencingToken) implements Grant {
  TestGrant(String path, long fencingToken) {
    this("/", path, fencingToken);
  }

  @Override
  public Deadline safeUntil() {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean isHeld() {
    return true; // as a paused owner would believe
  }

  @Override
  public Grant onLost(Consumer<GrantLoss> listener) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Op guard() {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletableFuture<Void> releaseAsync() {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public void close() {}
}
