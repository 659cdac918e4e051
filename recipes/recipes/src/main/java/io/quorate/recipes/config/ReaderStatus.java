package io.quorate.recipes.config;

import java.util.List;
import java.util.Map;

/**
 * The release and the state of one running reader. The servers verify only its path and session.
 *
 * @param path the value or folder at which it reports
 * @param session identifies its process
 * @param name the name of its client
 * @param application the name of its application, or empty
 * @param labels the labels of its process
 * @param release the number of the newest change that it has applied; 0 if there is none
 * @param state the result of the newest stored values
 * @param reason why it rejects them; otherwise empty
 * @param restartKeys the keys that take effect only after a restart
 * @param rollout the id of the rollout whose candidate it uses, or empty
 */
public record ReaderStatus(
    String path,
    long session,
    String name,
    String application,
    Map<String, String> labels,
    long release,
    State state,
    String reason,
    List<String> restartKeys,
    String rollout) {
  /** The states of a reader. */
  public enum State {
    /** It has received values, but has not finished applying them. */
    PENDING,
    /** It uses the values. */
    APPLIED,
    /** It has accepted the values, but some keys need a restart. */
    NEEDS_RESTART,
    /** It has rejected the values. */
    REJECTED
  }
}
