package io.quorate.server.base;

/** Receives the phases of a long task. */
public interface Progress {
  /** For a task that nobody watches. */
  Progress NONE = phase -> {};

  /**
   * Reports that a phase begins.
   *
   * @param phase what the task does or waits for, such as "Reading monday.backup"
   */
  void begin(String phase);
}
