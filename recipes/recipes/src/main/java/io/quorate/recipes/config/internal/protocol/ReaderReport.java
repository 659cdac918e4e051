package io.quorate.recipes.config.internal.protocol;

import io.quorate.data.Identity;
import io.quorate.data.internal.ZnodePath;
import io.quorate.data.internal.Zxid;
import io.quorate.recipes.config.ReaderStatus;
import io.quorate.recipes.internal.report.Reports;
import io.quorate.recipes.internal.report.Reports.Filed;
import io.quorate.recipes.internal.report.Topics;
import io.quorate.recipes.internal.stored.RecordCodec;
import io.quorate.recipes.internal.stored.StoredFormat;
import io.quorate.recipes.internal.stored.StoredJson;
import io.quorate.recipes.internal.stored.StoredWords;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The report of one reader. Its texts come from another client, so they are cleaned. A reader that
 * stops in order empties its report first, so that a writer can tell this from a crash.
 *
 * @param host its own claim, which nobody has verified
 * @param keys the followed paths, relative to the subject of the report
 * @param deep whether it also follows all paths below them
 * @param condition the result of the newest stored values
 * @param rollout the id of the candidate in use, or empty
 */
public record ReaderReport(
    String name,
    String application,
    String host,
    Map<String, String> labels,
    List<String> keys,
    boolean deep,
    Condition condition,
    String rollout,
    List<RoundAnswer> answers) {
  private static final StoredJson<ReaderReport> JSON =
      new StoredJson<>(
          new StoredFormat("The report about", 1, "Restart its process."), ReaderReport.class);

  public static final Reports<ReaderReport> ALL =
      new Reports<>(
          Topics.READERS,
          new RecordCodec<>() {
            @Override
            public byte[] encode(ReaderReport report) {
              return report.encode();
            }

            @Override
            public ReaderReport decode(String path, byte @Nullable [] data) {
              return JSON.decode(path, data);
            }
          },
          ReaderReport::standIn);

  /** The components of the same names in {@link ReaderStatus}. */
  public record Condition(long release, String state, String reason, List<String> unprovenKeys) {
    public Condition {
      state = StoredWords.of(StoredWords.parse(ReaderStatus.State.class, state));
      reason = Texts.reason(reason);
      unprovenKeys = Texts.names(unprovenKeys);
    }

    public static Condition of(
        long release, ReaderStatus.State state, String reason, List<String> unprovenKeys) {
      return new Condition(release, StoredWords.of(state), reason, unprovenKeys);
    }

    public ReaderStatus.State toState() {
      return StoredWords.parse(ReaderStatus.State.class, state);
    }
  }

  public ReaderReport {
    name = Texts.name(name);
    application = Texts.name(application);
    host = Texts.name(host);
    rollout = Texts.name(rollout);
    Map<String, String> clean = new TreeMap<>();
    labels.forEach((key, value) -> clean.put(Texts.name(key), Texts.name(value)));
    labels = Collections.unmodifiableMap(clean);
    keys = List.copyOf(keys);
    Objects.requireNonNull(condition, "condition");
    answers = List.copyOf(answers);
  }

  /** An unreadable report may be about any value below its subject, and may reject it. */
  private static ReaderReport standIn(Reports.Unreadable report) {
    String reason = "The program that shows this list cannot tell its state. " + report.problem();
    return new ReaderReport(
        report.text("name", "?"),
        report.text("application", ""),
        report.text("host", ""),
        Map.of(),
        List.of(""),
        true,
        Condition.of(0, ReaderStatus.State.REJECTED, reason, List.of()),
        "",
        List.of());
  }

  /** If the report is too large, its last answers wait until earlier rollouts have ended. */
  private byte[] encode() {
    byte[] data = JSON.encode(this);
    if (data.length <= Topics.READERS.permission().dataBytesMax() || answers.isEmpty()) {
      return data;
    }
    List<RoundAnswer> fewer = answers.subList(0, answers.size() * 3 / 4);
    return new ReaderReport(name, application, host, labels, keys, deep, condition, rollout, fewer)
        .encode();
  }

  /** Returns the login of an author. An address is no login, and differs by process. */
  public static String identityOf(String author) {
    return author.startsWith(Identity.IP + ":") || author.equals(Identity.ANYONE.text())
        ? ReaderStatus.UNAUTHENTICATED
        : Texts.reason(author);
  }

  Stream<String> roots(String subject) {
    return keys.stream().map(key -> ZnodePath.pathOf(subject, key));
  }

  public boolean follows(String subject, String path) {
    return roots(subject)
        .anyMatch(root -> deep ? ZnodePath.isInSubtree(path, root) : path.equals(root));
  }

  static ReaderStatus statusOf(Filed<ReaderReport> filed, String path) {
    ReaderReport it = filed.value();
    return new ReaderStatus(
        path,
        Zxid.format(filed.session()),
        Texts.name(filed.signed(it.name)),
        it.application,
        identityOf(filed.author()),
        it.host,
        it.labels,
        it.condition.release,
        it.condition.toState(),
        it.condition.reason,
        it.condition.unprovenKeys,
        it.rollout);
  }
}
