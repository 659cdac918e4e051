package io.quorate.recipes;

import io.quorate.client.QuorateException;

/** The data of a znode cannot be read as a value, or a value cannot be written as data. */
public final class CodecException extends QuorateException {
  private static final long serialVersionUID = 1L;

  public CodecException(String message, Throwable cause) {
    super(message, cause);
  }
}
