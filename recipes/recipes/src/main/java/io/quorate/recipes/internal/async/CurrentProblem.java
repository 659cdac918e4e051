package io.quorate.recipes.internal.async;

import io.quorate.client.ClientClosedException;
import io.quorate.client.QuorateException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The current failure of a recipe's background work, with its listeners. Thread-safe. */
public final class CurrentProblem {
  private static final Logger LOG = LoggerFactory.getLogger(CurrentProblem.class);

  private final String recipe;
  private final ObservableValue<Optional<QuorateException>> present;

  /**
   * @param recipe for the log
   * @param callbacks a serial executor
   */
  public CurrentProblem(String recipe, Executor callbacks) {
    this.recipe = recipe;
    this.present = new ObservableValue<>(callbacks, Optional.empty());
  }

  public Optional<QuorateException> get() {
    return present.get();
  }

  /**
   * Replaces the problem. An exception with the same message as the present one is no new problem.
   * The log has the stack trace of its cause, which can be an exception of the application.
   *
   * @param cause null if the recipe has no problem
   */
  public void set(@Nullable QuorateException cause) {
    if (cause == null) {
      present.set(Optional.empty());
      return;
    }
    String text = cause.toString();
    if (get().filter(before -> before.toString().equals(text)).isEmpty()) {
      // The recipe has logged the failure of its work already.
      if (!(cause instanceof ClientClosedException || cause instanceof WorkFailedException)) {
        LOG.warn(
            "An operation of {} failed and will be retried: {}", recipe, text, cause.getCause());
      }
      present.set(Optional.of(cause));
    }
  }

  /** Ends a problem, unless another one has replaced it. */
  public void end(QuorateException shown) {
    if (get().filter(now -> now.toString().equals(shown.toString())).isPresent()) {
      set(null);
    }
  }

  /** Calls {@code listener} with the present problem and with each new one. */
  public void listen(Consumer<? super QuorateException> listener) {
    Objects.requireNonNull(listener, "listener");
    present.listen(now -> now.ifPresent(listener));
  }

  /** Returns the message of a problem, for an exception. */
  public static String describe(Optional<QuorateException> problem) {
    return problem.map(Throwable::getMessage).orElse("no failure was reported");
  }
}
