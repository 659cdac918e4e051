package io.quorate.server.cli.io;

/** Ends a command with an exit code and a message for the user. */
public final class CommandFailure extends RuntimeException {
  private final int exitCode;

  /** Has the exit code {@link ExitCodes#FAILED}. */
  public CommandFailure(String message) {
    this(ExitCodes.FAILED, message);
  }

  public CommandFailure(int exitCode, String message) {
    super(message);
    this.exitCode = exitCode;
  }

  public int exitCode() {
    return exitCode;
  }
}
