package io.quorate.client.dispatch;

/** Runs tasks one after another, never on the calling thread. */
public interface SerialExecutor {
  /**
   * Runs a task after all earlier ones.
   *
   * @param owner its text appears in the log if the task fails
   * @param bytes the size of the objects that the task refers to
   */
  void execute(Object owner, long bytes, Runnable action);

  /** As above, for a task that refers to nothing large. */
  default void execute(Object owner, Runnable action) {
    execute(owner, 0, action);
  }
}
