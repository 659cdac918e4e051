package io.quorate.recipes;

import io.quorate.client.QuorateException;
import org.jspecify.annotations.Nullable;

/**
 * Reports that this process cannot read a record that a recipe has stored, such as a policy or the
 * state of a job. The record stays unchanged, and the message says what to do.
 */
public final class UnreadableRecordException extends QuorateException {
  private final String path;
  private final boolean isNewer;

  /**
   * Creates the exception.
   *
   * @param message what cannot be read, and what to do
   * @param path see {@link #path}
   * @param isNewer see {@link #isNewer}
   * @param cause the failure of the parser; null if there is none
   */
  public UnreadableRecordException(
      String message, String path, boolean isNewer, @Nullable Throwable cause) {
    super(message, cause);
    this.path = path;
    this.isNewer = isNewer;
  }

  /** {@return the path that the message names, for example that of the job} */
  public String path() {
    return path;
  }

  /** {@return whether a newer build has written the record} Upgrade this process in that case. */
  public boolean isNewer() {
    return isNewer;
  }
}
