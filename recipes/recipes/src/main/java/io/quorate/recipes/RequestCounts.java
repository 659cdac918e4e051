package io.quorate.recipes;

/**
 * The requests that a process has served since its start. The stages of a rollout compare them.
 *
 * @param served all requests, including the failed ones
 * @param failed the requests that failed through the fault of the process, such as those with the
 *     HTTP status 500
 */
public record RequestCounts(long served, long failed) {
  /**
   * Limits the numbers to a sane range, because a process cannot read two counters at once.
   *
   * @param served all requests
   * @param failed the failed ones
   */
  public RequestCounts {
    served = Math.max(0, served);
    failed = Math.max(0, Math.min(served, failed));
  }
}
