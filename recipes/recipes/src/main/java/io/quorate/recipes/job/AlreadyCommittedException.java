package io.quorate.recipes.job;

import io.quorate.client.QuorateException;

/**
 * An earlier attempt has committed the transaction of this run. Roll back, and let this exception
 * leave the task. The run then counts as successful.
 */
public final class AlreadyCommittedException extends QuorateException {
  /**
   * Creates the exception.
   *
   * @param run the present attempt
   */
  public AlreadyCommittedException(JobRun run) {
    super(
        "An earlier attempt has committed the transaction, so the " + run + " has nothing to do.");
  }
}
