package io.quorate.client;

import org.jspecify.annotations.Nullable;

/**
 * The reason why an operation has no result. Only {@link OutcomeUnknownException} means that the
 * operation may have taken effect.
 *
 * <p>A future fails with one of the subclasses. {@link QuorateClient#join} throws the same
 * exception with the stack trace of the caller.
 */
public abstract class QuorateException extends RuntimeException implements Cloneable {
  /**
   * Creates the exception.
   *
   * @param message the detail message
   */
  protected QuorateException(String message) {
    super(message);
  }

  /**
   * Creates the exception.
   *
   * @param message the detail message
   * @param cause the underlying failure, or null
   */
  protected QuorateException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /**
   * {@return a copy with the stack trace of the calling thread} Several threads that wait for the
   * same result can each throw their own copy.
   */
  public final QuorateException forCaller() {
    try {
      QuorateException copy = (QuorateException) clone();
      copy.fillInStackTrace();
      return copy;
    } catch (CloneNotSupportedException e) {
      throw new AssertionError("this class is Cloneable", e);
    }
  }
}
