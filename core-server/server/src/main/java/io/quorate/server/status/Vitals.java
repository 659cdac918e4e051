package io.quorate.server.status;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the process of a server measures in addition to its status.
 *
 * @param turnAgeMillis the time since the last turn of the node thread
 * @param diskWaitMillis how long the present disk operation has run; 0 if there is none
 * @param writesHeld whether writes have stopped because the states of the servers differ
 * @param certificateDays until the first certificate expires; null if none is known
 * @param samples the recent load, oldest first
 */
public record Vitals(
    long turnAgeMillis,
    long diskWaitMillis,
    boolean writesHeld,
    @Nullable Long certificateDays,
    long lostAuditLines,
    List<Sample> samples) {

  /** Returns these vitals with the values that only the console collects. */
  public Vitals with(@Nullable Long certificateDays, long lostAuditLines, List<Sample> samples) {
    return new Vitals(
        turnAgeMillis, diskWaitMillis, writesHeld, certificateDays, lostAuditLines, samples);
  }

  /**
   * The averages of one interval. A duration is null if nothing was timed.
   *
   * @param reads per second, of this server's clients
   * @param writes per second, of this server's clients
   * @param syncMillis of the log
   * @param pauseMillis how long this sample was overdue, because the process did not run
   */
  public record Sample(
      long timeMillis,
      float reads,
      float writes,
      @Nullable Float readMillis,
      @Nullable Float writeMillis,
      @Nullable Float syncMillis,
      long pauseMillis) {}
}
