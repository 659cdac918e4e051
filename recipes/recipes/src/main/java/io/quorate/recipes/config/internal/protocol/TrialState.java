package io.quorate.recipes.config.internal.protocol;

/** The states of one reader in one rollout. {@code ReaderMachine} has the transitions. */
public enum TrialState {
  /** It uses the stored values, and may check the candidate. */
  WAITING,
  /** It uses the candidate. */
  TRYING,
  /** It uses the stored values, and will never take this candidate. */
  DROPPED,
  /** Its process is starting, and gets no values until the writer has answered its claim. */
  CLAIMING,
  /** Its process starts with the candidate, and is not ready. */
  STARTING,
  /** Its process has started with the candidate, and is ready. */
  STARTED,
  /** That start has failed. The process stays unready. */
  FAILED,
  /** The rollout has ended after a good start. The process serves, and has the stored values. */
  UNSTORED,
  /** The release is stored. */
  STORED;

  public boolean usesCandidate() {
    return this == TRYING || this == STARTING || this == STARTED;
  }
}
