package io.quorate.recipes.job;

import io.quorate.client.QuorateException;
import io.quorate.recipes.Grant;

/**
 * An earlier attempt has committed the transaction of this run, or of this item of a queue. Roll
 * back, and let this exception leave the task or the handler. The attempt then counts as
 * successful.
 */
public final class AlreadyCommittedException extends QuorateException {
  /**
   * Creates the exception.
   *
   * @param run the present attempt
   */
  public AlreadyCommittedException(JobRun run) {
    this((Grant) run);
  }

  /**
   * Creates the exception for a run or an item.
   *
   * @param attempt the present attempt
   */
  public AlreadyCommittedException(Grant attempt) {
    super(
        "An earlier attempt has committed the transaction, so the "
            + attempt
            + " has nothing to do.");
  }
}
