package io.quorate.server.storage.file;

/** Signals a simulated crash. It is an error, so that the code under test does not catch it. */
public final class CrashError extends Error {
  private static final long serialVersionUID = 1L;

  public CrashError(String message) {
    super(message);
  }
}
