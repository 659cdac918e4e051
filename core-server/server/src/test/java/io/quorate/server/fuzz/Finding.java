package io.quorate.server.fuzz;

/** A case in which corrupted input caused undocumented behaviour. */
public record Finding(String target, long caseSeed, Throwable problem) {
  /** The command that reproduces this case. */
  public String replay() {
    return "samples/bin/dev fuzz --target %s --case 0x%x".formatted(target, caseSeed);
  }

  /** A key that is equal for cases that fail in the same way. */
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
