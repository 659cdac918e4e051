package io.quorate.recipes.config.internal.writer;

import io.quorate.recipes.config.Stages;
import io.quorate.recipes.config.internal.protocol.Key;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the writer of a rollout wants.
 *
 * @param stages its identities also apply without stages
 * @param deadline the time for each answer
 * @param isRollback whether only a rejection can stop a release without stages
 * @param withoutEvidence the keys and applications that may pass without evidence
 * @param overruled the processes whose answers do not count
 * @param restartable the identities for which the restart command runs; null if there is no command
 * @param restartsOnlyInstance whether the command may stop the only instance of an application
 * @param restartTimeout the time from a restart until the new process is ready
 */
public record Options(
    Mode mode,
    Stages stages,
    Duration deadline,
    boolean isRollback,
    Set<String> withoutEvidence,
    Set<String> overruled,
    @Nullable Set<String> restartable,
    boolean restartsOnlyInstance,
    Duration restartTimeout) {

  public static final Duration CHECK_TIMEOUT = Duration.ofMinutes(1);

  /** The ways to release. */
  public enum Mode {
    DRY_RUN,
    FORCED,
    ASKED,
    STAGED
  }

  boolean counts(ReaderProcess member) {
    List<String> named = stages.identities();
    return (named.isEmpty() || named.contains(member.group().identity())) && !overrules(member);
  }

  boolean overrules(ReaderProcess member) {
    return overruled.stream().anyMatch(member::hasName);
  }

  boolean excuses(ReaderGroup group) {
    return withoutEvidence.contains(group.application());
  }

  /** A name stands for one key, or for the elements of one list. So it lets no typo pass. */
  boolean excuses(Key key) {
    return withoutEvidence.stream()
        .anyMatch(
            name ->
                key.field().isEmpty()
                    ? key.path().equals(name) || key.path().endsWith("/" + name)
                    : key.field().equals(name) || key.field().startsWith(name + "["));
  }
}
