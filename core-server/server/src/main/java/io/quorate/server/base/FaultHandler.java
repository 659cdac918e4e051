package io.quorate.server.base;

/** Handles fatal errors: it ends the process in production. A test records the error. */
@FunctionalInterface
public interface FaultHandler {
  /**
   * Called when a thread can't continue.
   *
   * @param where name of the thread or component
   */
  void fatal(String where, Throwable cause);
}
