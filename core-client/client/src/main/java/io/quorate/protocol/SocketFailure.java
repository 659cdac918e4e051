package io.quorate.protocol;

import java.nio.channels.ClosedChannelException;

/** Describes failures of connections and ports for logs and messages. */
public final class SocketFailure {
  private SocketFailure() {}

  /**
   * Returns why a connection or a port has failed, such as "Connection refused". The messages of
   * Netty also have names of system calls, error numbers and the address, and some have several
   * lines.
   */
  public static String reason(Throwable cause) {
    if (cause instanceof ClosedChannelException) {
      return "the connection was closed";
    }
    String message = cause.getMessage();
    return message == null
        ? cause.getClass().getSimpleName()
        : message
            .lines()
            .findFirst()
            .orElse("")
            .replaceFirst("^\\w+\\(\\.\\.\\) failed( with error\\(-?\\d+\\))?: ", "")
            .replaceFirst(": [^\\s/]*+/\\S+:\\d+$", "")
            .replaceFirst(": (getsockopt|connect|bind|no further information)$", ""); // Windows
  }
}
