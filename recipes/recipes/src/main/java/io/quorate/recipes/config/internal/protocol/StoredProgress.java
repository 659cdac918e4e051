package io.quorate.recipes.config.internal.protocol;

import io.quorate.data.internal.Attachments;
import io.quorate.recipes.config.RolloutStatus;
import io.quorate.recipes.config.RolloutStatus.Outcome;
import io.quorate.recipes.config.RolloutStatus.Phase;
import io.quorate.recipes.config.RolloutStatus.State;
import io.quorate.recipes.internal.report.Reports;
import io.quorate.recipes.internal.report.Topics;
import io.quorate.recipes.internal.stored.StoredFormat;
import io.quorate.recipes.internal.stored.StoredJson;
import io.quorate.recipes.internal.stored.StoredWords;
import java.util.List;

/** The stored form of a {@link RolloutStatus}, which a writer shows to other clients. */
public record StoredProgress(
    String id,
    String message,
    List<String> paths,
    List<String> stages,
    int stage,
    String phase,
    String outcome,
    String reason,
    long release,
    List<Mark> processes,
    List<String> unprovenKeys,
    List<String> unvalidatedKeys,
    List<String> missingEvidence,
    List<String> withoutEvidence,
    List<String> lines) {
  public static final Reports<StoredProgress> ALL =
      new Reports<>(
          Topics.ROLLOUTS,
          new StoredJson<>(
              new StoredFormat("The progress of a rollout of", 1, "Ask its writer, or abort it."),
              StoredProgress.class),
          StoredProgress::standIn);

  /** The stored form of a {@link RolloutStatus.Mark}. */
  public record Mark(
      String sessionId,
      String name,
      String application,
      String identity,
      String host,
      String state,
      String reason) {
    public Mark {
      state = StoredWords.of(StoredWords.parse(State.class, state));
    }

    static Mark of(RolloutStatus.Mark it) {
      return new Mark(
          it.sessionId(),
          it.name(),
          it.application(),
          it.identity(),
          it.host(),
          StoredWords.of(it.state()),
          it.reason());
    }

    RolloutStatus.Mark toMark() {
      return new RolloutStatus.Mark(
          sessionId,
          name,
          application,
          identity,
          host,
          StoredWords.parse(State.class, state),
          reason);
    }
  }

  public StoredProgress {
    phase = StoredWords.of(StoredWords.parse(Phase.class, phase));
    outcome = StoredWords.of(StoredWords.parse(Outcome.class, outcome));
  }

  public static StoredProgress of(RolloutStatus it) {
    return new StoredProgress(
        it.id(),
        it.message(),
        it.paths(),
        it.stages(),
        it.stage(),
        StoredWords.of(it.phase()),
        StoredWords.of(it.outcome()),
        it.reason(),
        it.release(),
        it.processes().stream().map(Mark::of).toList(),
        it.unprovenKeys(),
        it.unvalidatedKeys(),
        it.missingEvidence(),
        it.withoutEvidence(),
        it.lines());
  }

  /** Returns the status with the texts as the writer has sent them, so they still need cleaning. */
  public RolloutStatus toStatus() {
    return new RolloutStatus(
        id,
        message,
        paths,
        stages,
        stage,
        StoredWords.parse(Phase.class, phase),
        StoredWords.parse(Outcome.class, outcome),
        reason,
        release,
        processes.stream().map(Mark::toMark).toList(),
        unprovenKeys,
        unvalidatedKeys,
        missingEvidence,
        withoutEvidence,
        lines);
  }

  /** The name of the znode is the id, so an operator can still abort the rollout. */
  private static StoredProgress standIn(Reports.Unreadable progress) {
    return new StoredProgress(
        Attachments.nameOf(progress.path()),
        progress.problem(),
        List.of(Attachments.subjectOf(progress.path())),
        List.of(),
        0,
        StoredWords.of(Phase.PREPARING),
        StoredWords.of(Outcome.RUNNING),
        "",
        0,
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        List.of(progress.problem()));
  }
}
