package io.quorate.recipes.config;

import java.util.List;

/**
 * The progress or the result of a {@link Rollout}. Immutable.
 *
 * @param id identifies the rollout
 * @param message the message of the release
 * @param paths the changed values. Other clients see only the first ten
 * @param stages the steps, as in {@link Stages#steps}; empty without stages
 * @param stage the present stage, from 1; 0 before the first
 * @param phase the present activity
 * @param outcome the result
 * @param reason why it did not succeed; otherwise empty
 * @param release the number of the stored release, also if it was undone; 0 if there is none
 * @param processes one mark for each process that reads a changed value
 * @param unprovenKeys the keys whose use a process cannot show. They may need a restart
 * @param unvalidatedKeys the keys that no process has validated
 * @param unknownKeys the new keys and values that caused a refusal. Empty unless {@link
 *     Rollout#allowUnknownKeys} would accept them
 * @param lines the text for people. A later status only appends lines
 */
public record RolloutStatus(
    String id,
    String message,
    List<String> paths,
    List<String> stages,
    int stage,
    Phase phase,
    Outcome outcome,
    String reason,
    long release,
    List<Mark> processes,
    List<String> unprovenKeys,
    List<String> unvalidatedKeys,
    List<String> unknownKeys,
    List<String> lines) {

  /** The activities of a rollout. */
  public enum Phase {
    /** It reads the values and looks for their readers. */
    PREPARING,
    /** The processes check the values without using them. */
    ASKING,
    /** The processes of the stage take the values. */
    APPLYING,
    /** They use the values and watch their health. */
    OBSERVING,
    /** The writer's own check runs. */
    CHECKING,
    /** Each process of the stage must show that it is still alive and healthy. */
    CONFIRMING,
    /** The stage has passed, and waits for approval. */
    WAITING,
    /** It stores the release. */
    STORING,
    /** It undoes the release, because the last stage has failed. */
    UNDOING,
    /** It has an outcome. */
    ENDED
  }

  /** The results of a rollout. */
  public enum Outcome {
    /** There is no result yet. */
    RUNNING,
    /** No value differs. */
    UNCHANGED,
    /** No process has refused the dry run. */
    CHECKED,
    /** The release is stored, and no process has rejected it. */
    RELEASED,
    /** Nothing was stored, and no process has used the values. */
    REFUSED,
    /** The values were withdrawn from the processes that used them. */
    ROLLED_BACK,
    /** The release was stored and not undone, but it was rejected or not observed to the end. */
    FAILED,
    /** No server could tell whether the release was stored. */
    UNKNOWN
  }

  /** The states of a process in a rollout. */
  public enum State {
    /** It has not answered. */
    UNCHECKED,
    /** Nothing changes for it. */
    UNAFFECTED,
    /** It has accepted the values, and does not use them yet. */
    ACCEPTED,
    /** It has accepted the values, but cannot show that it uses all changed keys. */
    UNPROVEN,
    /** A stage has chosen it. */
    CHOSEN,
    /** It uses the stored release. */
    APPLIED,
    /** It has rejected the values. */
    REJECTED,
    /** Its health became worse. */
    UNHEALTHY,
    /** It was chosen, and has died or stopped answering. */
    LOST
  }

  /**
   * One process in a rollout.
   *
   * @param session identifies the process
   * @param name the name of its client
   * @param application the name of its application, or empty
   * @param state its state
   * @param reason why it rejects the values or is unhealthy; otherwise empty
   */
  public record Mark(long session, String name, String application, State state, String reason) {}

  /** {@return whether the rollout has ended as the writer wanted} */
  public boolean succeeded() {
    return outcome == Outcome.UNCHANGED
        || outcome == Outcome.CHECKED
        || outcome == Outcome.RELEASED;
  }
}
