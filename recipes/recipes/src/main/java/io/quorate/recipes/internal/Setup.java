package io.quorate.recipes.internal;

import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Enforces the {@linkplain io.quorate.recipes rule for options}: a recipe accepts them only until
 * its start or its first use. Thread-safe.
 */
public final class Setup {
  private final AtomicBoolean ended = new AtomicBoolean();

  /**
   * Checks that an option comes in time.
   *
   * @param recipe appears in the message
   * @param option the name of the method
   */
  public void allow(Object recipe, String option) {
    if (ended.get()) {
      throw new IllegalStateException(
          "Cannot call %s(), because %s is already in use or closed. Set the options of a recipe"
                  .formatted(option, recipe)
              + " before its start or its first use.");
    }
  }

  /** Ends the setup of a recipe that works in the background, which can start only once. */
  public void start(Object recipe) {
    if (ended.getAndSet(true)) {
      throw new IllegalStateException(
          "Cannot start %s, because it is already started or closed.".formatted(recipe));
    }
  }

  /** Ends the setup, because the recipe is used or closed. */
  public void end() {
    if (!ended.get()) {
      ended.set(true);
    }
  }

  public boolean hasEnded() {
    return ended.get();
  }
}
