package io.quorate.server.cli.io;

/** Exit codes, as documented in docs/operations/command-line.md. Scripts depend on them. */
public final class ExitCodes {
  public static final int OK = 0;

  /** The operation was refused, or {@code check} or {@code status} found a problem. */
  public static final int FAILED = 1;

  /** {@code check} cannot read its input. */
  public static final int UNREADABLE = 2;

  /** {@code --dry-run} of a {@code config} command found a difference. */
  public static final int DIFFERENT = 3;

  /** A stage of a release failed or was aborted, and the old values are in use again. */
  public static final int ROLLED_BACK = 4;

  /** A release is stored, but a process rejected it, or its result is unknown. */
  public static final int STORED_BUT_FAILED = 5;

  /** Invalid arguments. */
  public static final int USAGE = 64;

  /** No server answered in time, or a server cannot use its port or data directory. */
  public static final int UNAVAILABLE = 69;

  /** Internal error. */
  public static final int INTERNAL = 70;

  /** Standard output cannot be written. */
  public static final int OUTPUT = 74;

  /** Another client held the lock of {@code quorate lock} for the whole timeout. */
  public static final int BUSY = 75;

  /** Invalid configuration. */
  public static final int CONFIG = 78;

  /** Ctrl-C ended a rollout: 128 + SIGINT. */
  public static final int INTERRUPTED = 130;

  /** The reader of standard output closed the pipe: 128 + SIGPIPE, as a shell reports it. */
  static final int CLOSED_PIPE = 141;

  private ExitCodes() {}
}
