package io.quorate.test;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.recipes.internal.znodes.RemoteTree;
import io.quorate.recipes.job.internal.JobControl;
import io.quorate.recipes.job.internal.JobFailures;
import io.quorate.recipes.job.internal.JobState;
import java.time.Duration;
import java.time.Instant;

/**
 * Runs a scheduled job in a test, without waiting for its schedule.
 *
 * <pre>{@code
 * TestJobs.Result result =
 *     TestJobs.run(client, "/billing/jobs/invoices", Instant.parse("2027-01-02T01:00:00Z"));
 * assertTrue(result.succeeded(), result.failure());
 * }</pre>
 */
public final class TestJobs {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /**
   * The end of a run.
   *
   * @param succeeded whether the task has returned
   * @param failure the exception of the task with its stack trace; empty after a success
   */
  public record Result(boolean succeeded, String failure) {}

  private TestJobs() {}

  /**
   * Runs a job like {@link #run(QuorateClient, String, Instant, Duration)}, for at most 30 s.
   *
   * @param client any client in the namespace of the job
   * @param path the path of the job
   * @param plannedTime the task gets it as {@code JobRun.plannedTime()}
   * @return the end of the run
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public static Result run(QuorateClient client, String path, Instant plannedTime)
      throws InterruptedException {
    return run(client, path, plannedTime, TIMEOUT);
  }

  /**
   * Runs a job in a process that has started it, and waits for the end. The job may be paused or
   * turned off. A failed run is not retried.
   *
   * <p>The run is a real period. So a second run for the same time skips its fenced SQL.
   *
   * @param client any client in the namespace of the job
   * @param path the path of the job
   * @param plannedTime any time after 1970, whatever the schedule says
   * @param atMost how long to wait for the start of the job and for its run
   * @return the end of the run
   * @throws QuorateException if no process starts the job
   * @throws IllegalStateException if the run does not end in time
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public static Result run(QuorateClient client, String path, Instant plannedTime, Duration atMost)
      throws InterruptedException {
    long planned = plannedTime.toEpochMilli();
    if (planned <= 0 || planned >= JobState.NEVER) {
      throw new IllegalArgumentException(
          "Expected a planned time between 1970 and 9999, found " + plannedTime + ".");
    }
    JobState.Entry attempt =
        client
            .join(new JobControl(client, path).attempt(planned, atMost))
            .orElseThrow(
                () ->
                    new IllegalStateException(
                        "The run of %s has not ended within %s. It may wait for an earlier run."
                            .formatted(path, atMost)));
    if (attempt.ending() == JobState.Ending.SUCCEEDED) {
      return new Result(true, "");
    }
    JobFailures.Causes causes =
        client.join(RemoteTree.read(client, any -> true, tree -> JobFailures.read(tree, path)));
    return new Result(
        false,
        causes.readable().stream()
            .filter(it -> it.plannedMillis() == planned)
            .map(JobFailures.Cause::text)
            .findFirst()
            .orElse(attempt.error()));
  }
}
