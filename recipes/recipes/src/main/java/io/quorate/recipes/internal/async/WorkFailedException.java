package io.quorate.recipes.internal.async;

import io.quorate.client.QuorateException;
import java.time.Duration;

/**
 * The problem of a recipe whose task or listener has failed in this process. Health endpoints show
 * its message, so only its cause has the text of the application's exception.
 */
public final class WorkFailedException extends QuorateException {
  /** The work may never return to this process, so a success cannot be the problem's only end. */
  public static final Duration SHOWN = Duration.ofMinutes(10);

  /**
   * @param work begins the message, as in "The listener of the election"
   */
  public WorkFailedException(String work, Throwable cause) {
    super(work + " has thrown " + cause.getClass().getName() + ".", cause);
  }

  public WorkFailedException(String message) {
    super(message);
  }
}
