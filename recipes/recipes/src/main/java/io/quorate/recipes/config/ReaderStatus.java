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
 * @param reason why it rejects them or needs a restart; otherwise empty
 * @param unprovenKeys the keys that have changed since its start, and whose use it cannot show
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
    List<String> unprovenKeys,
    String rollout) {
  /** The states of a reader. */
  public enum State {
    /** It has received values, but has not finished applying them. */
    PENDING,
    /** It uses the values. */
    APPLIED,
    /** It has accepted the values, but cannot show that it uses all changed keys. */
    UNPROVEN,
    /** A rollout has made it unhealthy, and the rollback has not repaired that. */
    NEEDS_RESTART,
    /** It has rejected the values. */
    REJECTED
  }
}
