package io.quorate.server.fuzz;

/** A case in which something came of damaged bytes that is not promised. */
public record Finding(String target, long caseSeed, Throwable problem) {
  /** The command that shows it again. */
  public String replay() {
    return "samples/bin/dev fuzz --target %s --case 0x%x".formatted(target, caseSeed);
  }

  /** Cases that fail alike have the same. */
  String kind() {
    Throwable cause = problem;
    while (cause.getCause() != null && cause instanceof AssertionError) {
      cause = cause.getCause();
    }
    for (StackTraceElement frame : cause.getStackTrace()) {
      if (frame.getClassName().startsWith("io.quorate")) {
        return target + " " + cause.getClass().getName() + " " + frame;
      }
    }
    return target + " " + cause;
  }

  @Override
  public String toString() {
    return "FAIL " + problem + "\n     replay: " + replay();
  }
}
