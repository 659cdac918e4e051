package io.quorate.spring.discovery;

import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.internal.Pick;

/** A request to an instance that only another registry has. Its outcome changes nothing. */
record UncountedPick(Instance instance) implements Pick {
  @Override
  public void succeeded() {}

  @Override
  public void failed() {}

  @Override
  public void answered(int status) {}

  @Override
  public void close() {}
}
