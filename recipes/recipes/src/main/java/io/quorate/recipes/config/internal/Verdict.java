package io.quorate.recipes.config.internal;

import io.quorate.recipes.config.Rollout;
import java.util.Collection;
import java.util.List;
import java.util.Objects;

/**
 * The answer of a {@link ConfigReader.Application} about new values. Other clients can read it, so
 * it must not contain a secret. Long texts and lists are cut.
 *
 * @param kind the decision
 * @param reason why the values are rejected; otherwise empty
 * @param unprovenKeys the changed keys whose use this reader cannot show. They may need a restart
 * @param unvalidatedKeys the changed keys that this reader may use, but did not validate
 * @param validatedKeys the changed keys that it did validate. Other readers then need not
 * @param unknownKeys the new keys for which it has no use. A {@link Rollout} refuses such a key
 *     unless another reader lists it as validated or unvalidated
 */
public record Verdict(
    Kind kind,
    String reason,
    List<String> unprovenKeys,
    List<String> unvalidatedKeys,
    List<String> validatedKeys,
    List<String> unknownKeys) {
  /** The values are valid. */
  public static final Verdict ACCEPTED = of(Kind.ACCEPTED, "");

  /** Nothing changes for this reader. */
  public static final Verdict UNAFFECTED = of(Kind.UNAFFECTED, "");

  /** The values are valid, but no stage can test them here. */
  public static final Verdict UNTESTABLE = of(Kind.UNTESTABLE, "");

  /** The decisions. */
  public enum Kind {
    /** Nothing changes for the reader. */
    UNAFFECTED,
    /** Valid, but all changes need a restart, or the reader could not return to its old values. */
    UNTESTABLE,
    /** Valid. */
    ACCEPTED,
    /** Invalid. */
    REJECTED
  }

  /**
   * Cuts the texts, and removes their control characters.
   *
   * @param kind the decision
   * @param reason why the values are rejected
   * @param unprovenKeys the keys without evidence of their use
   * @param unvalidatedKeys the keys that were not validated
   * @param validatedKeys the keys that were validated
   * @param unknownKeys the new keys without a use
   */
  public Verdict {
    Objects.requireNonNull(kind, "kind");
    reason = RolloutTexts.reason(reason);
    unprovenKeys = RolloutTexts.names(unprovenKeys);
    unvalidatedKeys = RolloutTexts.names(unvalidatedKeys);
    validatedKeys = RolloutTexts.names(validatedKeys);
    unknownKeys = RolloutTexts.names(unknownKeys);
  }

  private static Verdict of(Kind kind, String reason) {
    return new Verdict(kind, reason, List.of(), List.of(), List.of(), List.of());
  }

  /**
   * {@return a rejection}
   *
   * @param reason names the key and the fault
   */
  public static Verdict rejected(String reason) {
    return of(Kind.REJECTED, reason);
  }

  /**
   * {@return a copy that lists these keys as unproven}
   *
   * @param keys the names that users know
   */
  public Verdict unproven(Collection<String> keys) {
    return new Verdict(
        kind, reason, List.copyOf(keys), unvalidatedKeys, validatedKeys, unknownKeys);
  }

  /**
   * {@return a copy that lists these keys as not validated}
   *
   * @param keys the names that users know
   */
  public Verdict unvalidated(Collection<String> keys) {
    return new Verdict(kind, reason, unprovenKeys, List.copyOf(keys), validatedKeys, unknownKeys);
  }

  /**
   * {@return a copy that lists these keys as validated}
   *
   * @param keys the names that users know
   */
  public Verdict validated(Collection<String> keys) {
    return new Verdict(kind, reason, unprovenKeys, unvalidatedKeys, List.copyOf(keys), unknownKeys);
  }

  /**
   * {@return a copy that lists these new keys as unknown to the reader}
   *
   * @param keys the names that users know
   */
  public Verdict unknown(Collection<String> keys) {
    return new Verdict(
        kind, reason, unprovenKeys, unvalidatedKeys, validatedKeys, List.copyOf(keys));
  }

  public boolean rejects() {
    return kind == Kind.REJECTED;
  }
}
