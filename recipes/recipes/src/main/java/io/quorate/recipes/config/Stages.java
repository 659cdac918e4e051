package io.quorate.recipes.config;

import io.quorate.recipes.config.internal.protocol.Texts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The stages in which a release reaches the running processes. Immutable.
 *
 * @param steps each is a number of processes, a percentage, or a label such as {@code zone=a}.
 *     Numbers and percentages apply to each application and identity, and include the earlier
 *     stages. The last step is always {@code 100%}
 * @param observation how long each stage is observed
 * @param needsApproval whether each stage but the last waits for {@link Releases#approve}. Without
 *     an earlier stage, the last one waits before it begins
 * @param identities the only logins whose answers count, such as {@code user:shop}; empty for all
 */
public record Stages(
    List<String> steps, Duration observation, boolean needsApproval, List<String> identities) {
  private static final String ALL = "100%";
  private static final int STEPS_MAX = 10;
  private static final Pattern STEP =
      Pattern.compile("[1-9]\\d{0,5}|[1-9]\\d?%|[\\w./-]{1,63}=[\\w./-]{1,63}");

  /**
   * Checks the stages, and adds {@code 100%} if it is missing.
   *
   * @param steps at most ten before the last
   * @param observation from zero to one day
   * @param needsApproval whether the stages wait for approval
   * @param identities the logins whose answers count
   * @throws IllegalArgumentException if a step or the time is invalid
   */
  public Stages {
    List<String> all = new ArrayList<>(steps);
    if (!all.isEmpty() && all.get(all.size() - 1).equals(ALL)) {
      all.remove(all.size() - 1);
    }
    if (all.size() > STEPS_MAX || !all.stream().allMatch(STEP.asMatchPredicate())) {
      throw new IllegalArgumentException(
          "Expected up to %d stages such as 1,zone=a,25%%,100%%, found '%s'."
              .formatted(STEPS_MAX, String.join(",", steps)));
    }
    if (observation.isNegative() || observation.compareTo(Duration.ofDays(1)) > 0) {
      throw new IllegalArgumentException(
          "Expected an observation from zero to one day, found " + observation + ".");
    }
    all.add(ALL);
    steps = List.copyOf(all);
    identities = List.copyOf(new TreeSet<>(identities));
  }

  /**
   * {@return stages that are observed for 30 s each, and go on without approval}
   *
   * @param text for example {@code 1,25%,100%}
   * @throws IllegalArgumentException if a step is invalid
   */
  public static Stages parse(String text) {
    return new Stages(
        Stream.of(text.split(",", -1)).map(String::strip).toList(),
        Duration.ofSeconds(30),
        false,
        List.of());
  }

  /**
   * {@return the same stages with another observation}
   *
   * @param time how long each stage is observed
   */
  public Stages observe(Duration time) {
    return new Stages(steps, time, needsApproval, identities);
  }

  /** {@return the same stages, which wait for approval} */
  public Stages withApproval() {
    return new Stages(steps, observation, true, identities);
  }

  /**
   * {@return the same stages, in which only the answers of some logins count} Other processes are
   * listed. They can neither refuse a release nor give evidence for it.
   *
   * @param logins as in {@link ReaderStatus#identity}
   */
  public Stages countOnly(Collection<String> logins) {
    return new Stages(steps, observation, needsApproval, List.copyOf(logins));
  }

  /**
   * {@return stages that satisfy both these and others} This combines policies and options.
   *
   * @param other the steps of one must begin with the steps of the other. It must name no
   *     identities, or the same as these stages
   * @throws IllegalArgumentException if they do not
   */
  public Stages and(Stages other) {
    int shared = Math.min(steps.size(), other.steps.size()) - 1;
    if (!steps.subList(0, shared).equals(other.steps.subList(0, shared))) {
      throw new IllegalArgumentException(
          ("A policy requires the stages %s, which conflict with %s. Use the stages of the policy,"
                  + " and release values with different policies separately.")
              .formatted(text(), other.text()));
    }
    if (!other.identities.isEmpty() && !other.identities.equals(identities)) {
      throw new IllegalArgumentException(
          "A policy counts the answers of %s, which conflicts with %s. Release values with different policies separately."
              .formatted(identities.isEmpty() ? "all identities" : identities, other.identities));
    }
    return new Stages(
        steps.size() > other.steps.size() ? steps : other.steps,
        Collections.max(List.of(observation, other.observation)),
        needsApproval || other.needsApproval,
        identities);
  }

  /** {@return the steps in the form of {@link #parse}} */
  public String text() {
    return String.join(",", steps);
  }

  @Override
  public String toString() {
    return text()
        + ", observed for "
        + Texts.time(observation)
        + (needsApproval ? ", with approval" : "")
        + (identities.isEmpty() ? "" : ", counting only " + String.join(", ", identities));
  }
}
