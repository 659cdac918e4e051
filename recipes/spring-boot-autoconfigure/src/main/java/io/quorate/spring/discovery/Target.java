package io.quorate.spring.discovery;

import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.internal.Pick;
import org.jspecify.annotations.Nullable;

/**
 * The instance for one attempt of a call.
 *
 * @param pick null for an instance that only another registry has
 */
record Target(Instance instance, @Nullable Pick pick) implements AutoCloseable {
  Target(Pick pick) {
    this(pick.instance(), pick);
  }

  void failed() {
    if (pick != null) {
      pick.failed();
    }
  }

  void answered(int status) {
    if (pick != null) {
      pick.answered(status);
    }
  }

  @Override
  public void close() {
    if (pick != null) {
      pick.close();
    }
  }
}
