package io.quorate.recipes;

import io.quorate.client.QuorateException;
import org.jspecify.annotations.Nullable;

/** The data of a znode cannot be read as a value, or a value cannot be written as data. */
public final class CodecException extends QuorateException {
  /**
   * Creates the exception.
   *
   * @param message the description of the failure
   * @param cause the underlying failure
   */
  public CodecException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
