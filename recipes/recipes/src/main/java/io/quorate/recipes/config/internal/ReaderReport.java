package io.quorate.recipes.config.internal;

import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.Codec;
import io.quorate.recipes.config.ReaderStatus;
import io.quorate.recipes.internal.report.Reports;
import io.quorate.recipes.internal.report.Topics;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The report of a {@link ConfigReader}. Its texts come from another client, so they are cleaned.
 *
 * @param keys the followed paths, relative to the subject of the report
 * @param deep whether it also follows all paths below them
 * @param state the result of the newest stored values; null while they are being applied
 * @param rollout the id of the candidate in use, or empty
 * @param unrecovered the components of its health that have failed since a rollback
 */
public record ReaderReport(
    String name,
    String application,
    Map<String, String> labels,
    List<String> keys,
    boolean deep,
    long release,
    @Nullable Verdict state,
    String rollout,
    List<String> unrecovered,
    List<Answer> answers) {
  private static final Codec<ReaderReport> JSON = RolloutZnodes.json(ReaderReport.class);
  public static final Reports<ReaderReport> ALL =
      new Reports<>(Topics.READERS, Codec.of("a report", ReaderReport::encode, JSON::decode));

  /**
   * The answer to one rollout.
   *
   * @param proof see {@link Instruction#proof}
   * @param via the index of an order that the reader follows
   * @param round the last round for which the reader has done everything
   * @param failure how its health has become worse, or empty
   * @param provisional whether the stored values that it has tested are, or may soon be, outdated
   * @param monitored whether it has a health check that passed before the candidate
   */
  public record Answer(
      String proof,
      int via,
      int round,
      Verdict verdict,
      String failure,
      boolean provisional,
      boolean monitored) {
    public Answer {
      Objects.requireNonNull(proof, "proof");
      Objects.requireNonNull(verdict, "verdict");
      failure = RolloutTexts.reason(failure);
    }
  }

  public ReaderReport {
    name = RolloutTexts.name(name);
    application = RolloutTexts.name(application);
    rollout = RolloutTexts.name(rollout);
    Map<String, String> clean = new TreeMap<>();
    labels.forEach((key, value) -> clean.put(RolloutTexts.name(key), RolloutTexts.name(value)));
    labels = Collections.unmodifiableMap(clean);
    keys = List.copyOf(keys);
    unrecovered = RolloutTexts.names(unrecovered);
    answers = List.copyOf(answers);
  }

  /** If the report is too large, its last answers wait until earlier rollouts have ended. */
  private byte[] encode() {
    byte[] data = JSON.encode(this);
    return data.length <= Topics.READERS.permission().dataBytesMax() || answers.isEmpty()
        ? data
        : new ReaderReport(
                name,
                application,
                labels,
                keys,
                deep,
                release,
                state,
                rollout,
                unrecovered,
                answers.subList(0, answers.size() * 3 / 4))
            .encode();
  }

  Stream<String> roots(String subject) {
    return keys.stream().map(key -> ZnodePath.pathOf(subject, key));
  }

  public boolean follows(String subject, String path) {
    return roots(subject)
        .anyMatch(root -> deep ? ZnodePath.isInSubtree(path, root) : path.equals(root));
  }

  ReaderStatus toStatus(String path, long session, String signedName) {
    Verdict verdict = Objects.requireNonNullElse(state, Verdict.ACCEPTED);
    ReaderStatus.State shown = ReaderStatus.State.APPLIED;
    String reason = verdict.reason();
    if (state == null) {
      shown = ReaderStatus.State.PENDING;
    } else if (verdict.rejects()) {
      shown = ReaderStatus.State.REJECTED;
    } else if (!unrecovered.isEmpty()) {
      shown = ReaderStatus.State.NEEDS_RESTART;
      reason = "unhealthy since a rollback (" + RolloutTexts.list(unrecovered) + ")";
    } else if (!verdict.unprovenKeys().isEmpty()) {
      shown = ReaderStatus.State.UNPROVEN;
    }
    return new ReaderStatus(
        path,
        session,
        RolloutTexts.name(signedName),
        application,
        labels,
        release,
        shown,
        reason,
        verdict.unprovenKeys(),
        rollout);
  }
}
