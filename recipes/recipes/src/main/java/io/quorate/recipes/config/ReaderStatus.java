package io.quorate.recipes.config;

import com.fasterxml.jackson.annotation.JsonValue;
import io.quorate.recipes.config.internal.protocol.Texts;
import java.util.List;
import java.util.Map;

/**
 * The release and the state of one running reader. The servers verify only its path, its session
 * and its identity. The command line, HTTP and the console show this record as JSON.
 *
 * @param path the value or folder at which it reports
 * @param sessionId identifies its process, in hexadecimal
 * @param name the name of its client, followed by its login in brackets
 * @param application the name of its application, or empty
 * @param identity its login, such as {@code user:shop}, or {@link #UNAUTHENTICATED}
 * @param host the name that it gives its host
 * @param labels the labels of its process
 * @param release the number of the newest change that it has applied; 0 if there is none
 * @param state the result of the newest stored values
 * @param reason explains a state that needs attention; otherwise empty
 * @param unprovenKeys the keys that have changed since its start, and whose use it cannot show
 * @param rollout the id of the rollout whose candidate it uses, or empty
 */
public record ReaderStatus(
    String path,
    String sessionId,
    String name,
    String application,
    String identity,
    String host,
    Map<String, String> labels,
    long release,
    State state,
    String reason,
    List<String> unprovenKeys,
    String rollout) {
  /** The identity of all processes without a login or a certificate. */
  public static final String UNAUTHENTICATED = "unauthenticated";

  /** The states of a reader. */
  public enum State {
    /** It has received values, but has not finished applying them. */
    PENDING,
    /** It uses the values. */
    APPLIED,
    /** It has accepted the values, but has not started with all keys that may need that. */
    UNPROVEN,
    /** It has started with a value that was not stored, or is unhealthy since a stage. */
    NEEDS_RESTART,
    /** The servers belong to another ensemble and lack some values, which it keeps. */
    OTHER_ENSEMBLE,
    /** It has rejected the values. */
    REJECTED;

    @JsonValue
    String json() {
      return Texts.word(this);
    }
  }
}
