package io.quorate.recipes.config.internal.protocol;

import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The answer of one reader to one rollout.
 *
 * @param proof see {@link Order#proof}
 * @param via the index of an order that the reader follows
 * @param round the last round for which the reader has done everything
 * @param ticket the session with which its process has claimed the candidate at its start, or 0
 * @param verdict null before its check. In the step {@code STORED}, that of the stored values
 * @param failure how its health has become worse, or empty
 * @param provisional whether the stored values that it has tested are, or may soon be, outdated
 * @param health the result of its health checks before the candidate
 * @param unused the {@link Use#LIVE} keys whose new values it has not read
 * @param traffic null if it counts no requests
 */
public record RoundAnswer(
    String proof,
    int via,
    int round,
    TrialState standing,
    long ticket,
    @Nullable Verdict verdict,
    String failure,
    boolean provisional,
    Baseline health,
    Set<Key> unused,
    @Nullable RequestTotals traffic) {
  /** The health of a process before it has taken the candidate. */
  public enum Baseline {
    /** It has no health check. */
    UNKNOWN,
    PASSING,
    FAILING
  }

  public RoundAnswer {
    Objects.requireNonNull(health, "health");
    Objects.requireNonNull(proof, "proof");
    Objects.requireNonNull(standing, "standing");
    failure = Texts.reason(failure);
    unused = new TreeSet<>(unused);
  }

  public RoundAnswer with(@Nullable Verdict other, Set<Key> otherUnused) {
    return new RoundAnswer(
        proof,
        via,
        round,
        standing,
        ticket,
        other,
        failure,
        provisional,
        health,
        otherUnused,
        traffic);
  }

  /** Returns a copy with other names for the keys. */
  public RoundAnswer map(UnaryOperator<Key> rename) {
    return with(
        verdict == null ? null : verdict.map(rename),
        unused.stream().map(rename).collect(Collectors.toSet()));
  }
}
