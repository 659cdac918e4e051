package io.quorate.server.base;

/** Receives the progress of a long task, which consists of phases. */
public interface Progress {
  /** For a task that nobody watches. */
  Progress NONE = (phase, unit) -> (done, total) -> {};

  /** The unit of amounts that are shown as KiB or MiB. */
  String BYTES = "bytes";

  /** The total of a phase whose size is not known in advance. */
  long UNKNOWN = -1;

  /** Receives the amounts of one phase. It is cheap enough to call for each item. */
  interface Meter {
    void update(long done, long total);
  }

  /**
   * Begins a phase, and ends the previous one.
   *
   * @param phase what the task does or waits for, such as "Reading monday.backup"
   * @param unit what the phase counts, in the plural
   */
  Meter begin(String phase, String unit);
}
