package io.quorate.recipes.sim;

/** A situation that runs must reach. Otherwise they prove nothing about it. */
enum Mark {
  /** A grant followed another one of the same turn. */
  PASSED_ON,
  /** A turn served a call that came after its first grant. */
  FROM_THE_CACHE,
  /** A turn with several grants lasted longer than its time. */
  TURN_RAN_OUT,
  /** A grant that was not the first of its turn was lost with its session. */
  SESSION_LOST_IN_TURN,
  /** A call timed out while its own process held the lock. */
  TIMEOUT_IN_TURN,
  /** A call was cancelled while its own process held the lock. */
  CANCELLED_IN_TURN,
  /** A call queued directly behind a call of its process with other options. */
  MIXED_OPTIONS,
  /** The servers refused a guard that was taken before the release and sent after it. */
  KEPT_GUARD_REFUSED,
  /** A holder of another library followed a turn with several grants. */
  FOREIGN_HOLDER_AFTER_TURN,
  /** A turn with several grants used every token below the czxid of the next holder. */
  TOKENS_USED_UP,
  /** A call for a read-write lock was granted after it had waited behind eight of its process. */
  CROWDED_READ_WRITE_LOCK,
  /** The same for a semaphore. */
  CROWDED_SEMAPHORE,
  /** The limit of a semaphore fell below the held permits while a request waited. */
  LIMIT_BELOW_THE_HELD_PERMITS,
  /** A permit went from one call of a process to the next, while its limit could change. */
  PERMIT_PASSED_ON,

  // ---- scheduled jobs
  COMMITTED_BY_AN_EARLIER_ATTEMPT,
  LATE_COMMIT_REFUSED,
  PERIOD_REPEATED,
  BACK_FILL,
  RUN_CANCELLED,
  SCHEDULE_MOVED,
  MANUAL_RUN,

  // ---- work queues
  /** An earlier delivery had committed the work. */
  WORK_OF_AN_ITEM_SKIPPED,
  /** The servers told a consumer, inside its transaction, that it had lost its item. */
  LOST_ITEM_REFUSED,
  PUT_REPEATED_WITH_ITS_ID,
  QUEUE_FULL,
  DEAD_LETTER_REQUEUED,
  ROW_SWEPT,

  // ---- rollouts. "During a stage" means that a process uses a candidate.
  RELEASED_IN_STAGES,
  RELEASED_AFTER_APPROVAL,
  INVALID_VALUE_REFUSED,
  HARMFUL_VALUE_WITHDRAWN,
  FATAL_VALUE_WITHDRAWN,
  FROZEN_CANARY_FAILED_STAGE,
  CANDIDATE_OVERWRITTEN,
  RELEASED_AFTER_RESTART,
  START_WITHDRAWN,
  FATAL_CHECK_REFUSED,
  SILENCE_REFUSED,
  RETURNED_WITHOUT_CONTACT,
  RETURNED_WITHOUT_DRIVER,
  STARTED_DURING_STAGE,
  STARTED_FROM_LOCAL_COPY,
  CANARY_SAVED_LOCAL_COPY,
  PLAIN_WRITE_DURING_STAGE,
  FORCED_WRITE_DURING_STAGE,
  ROLLOUT_DURING_STAGE,
  DRIVER_KILLED_WHILE_ASKING,
  DRIVER_KILLED_DURING_STAGE,
  DRIVER_KILLED_WHILE_STORING,
  DRIVER_KILLED_AFTER_STORING
}
