package io.quorate.recipes.config;

import com.fasterxml.jackson.annotation.JsonValue;
import io.quorate.recipes.config.internal.protocol.Texts;
import java.util.List;

/**
 * The progress or the result of a {@link Rollout}. Immutable. The command line, HTTP and the
 * console show this record as JSON.
 *
 * @param id identifies the rollout
 * @param message the message of the release
 * @param paths the changed values. Other clients see only the first ten
 * @param stages the steps, as in {@link Stages#steps}; empty without stages
 * @param stage the present stage, from 1; 0 before the first
 * @param phase the present activity
 * @param outcome the result
 * @param reason why it did not succeed; otherwise empty
 * @param release the number of the stored release; 0 if there is none
 * @param processes one mark for each process that reads a changed value
 * @param unprovenKeys the keys that a process has read at its start, so that they need a restart
 * @param unvalidatedKeys the keys that no process has validated
 * @param missingEvidence the keys and applications that caused a refusal. {@link
 *     Rollout#withoutEvidence} accepts these names
 * @param withoutEvidence the keys, applications and overruled processes that have passed without
 *     evidence. A release is unproven if there are any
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
    List<String> missingEvidence,
    List<String> withoutEvidence,
    List<String> lines) {

  /** The activities of a rollout. */
  public enum Phase {
    /** It reads the values and looks for their readers. */
    PREPARING,
    /** A few processes of each application show that they are alive. */
    CALLING,
    /** One process of each application checks the values without using them. */
    ASKING_FIRST,
    /** All processes check them. */
    ASKING,
    /** One process of each application that needs it starts with the values. */
    RESTARTING,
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
    /** The processes report the result of the stored release. */
    SETTLING,
    /** The rollout has failed. It restarts the processes that have started with the values. */
    WITHDRAWING,
    /** It has an outcome. */
    ENDED;

    @JsonValue
    String json() {
      return Texts.word(this);
    }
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
    /** Nothing was stored, and the values were withdrawn from the processes that used them. */
    ROLLED_BACK,
    /** The release is stored, but a process has rejected it, or the writer could not ask. */
    FAILED,
    /** No server could tell whether the release was stored. */
    UNKNOWN;

    @JsonValue
    String json() {
      return Texts.word(this);
    }
  }

  /** The states of a process in a rollout. */
  public enum State {
    /** It has not answered. */
    UNCHECKED,
    /** Its answer does not count, because of a policy or because the writer overrules it. */
    IGNORED,
    /** Nothing changes for it. */
    UNAFFECTED,
    /** It has accepted the values, and does not use them yet. */
    ACCEPTED,
    /** It has accepted the values, but needs a restart to use all of them. */
    UNPROVEN,
    /** A stage has chosen it. */
    CHOSEN,
    /** It uses the stored release. */
    APPLIED,
    /** It has rejected the values. */
    REJECTED,
    /** Its health became worse. */
    UNHEALTHY,
    /** It has stopped in order. */
    STOPPED,
    /** It has died or lost its session. */
    LOST;

    @JsonValue
    String json() {
      return Texts.word(this);
    }
  }

  /**
   * One process in a rollout.
   *
   * @param sessionId identifies the process, in hexadecimal
   * @param name the name of its client, followed by its login in brackets
   * @param application the name of its application, or empty
   * @param identity as in {@link ReaderStatus#identity}
   * @param host the name that it gives its host
   * @param state its state
   * @param reason why it rejects the values or is unhealthy; otherwise empty
   */
  public record Mark(
      String sessionId,
      String name,
      String application,
      String identity,
      String host,
      State state,
      String reason) {}

  /** {@return whether the rollout has ended as the writer wanted} */
  public boolean succeeded() {
    return outcome == Outcome.UNCHANGED
        || outcome == Outcome.CHECKED
        || outcome == Outcome.RELEASED;
  }
}
