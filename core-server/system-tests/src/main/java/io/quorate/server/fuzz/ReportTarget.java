package io.quorate.server.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.recipes.UnreadableRecordException;
import io.quorate.recipes.config.RolloutStatus;
import io.quorate.recipes.config.internal.protocol.Order;
import io.quorate.recipes.config.internal.protocol.Places;
import io.quorate.recipes.config.internal.protocol.ReaderReport;
import io.quorate.recipes.config.internal.protocol.StoredProgress;
import io.quorate.recipes.config.internal.protocol.Texts;
import io.quorate.recipes.discovery.internal.Callers;
import io.quorate.recipes.internal.stored.RecordCodec;
import io.quorate.recipes.job.internal.JobState;
import io.quorate.recipes.job.internal.JobZnodes;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Fuzzes the data that one client writes for others. Invalid data is refused. Valid data can be
 * used without an exception, because one client must not stop a rollout, a drain or a job for all.
 */
final class ReportTarget implements FuzzTarget {
  private static final String READER =
      """
      {"name": "n", "application": "shop", "host": "h", "labels": {"zone": "a"}, "keys": ["a.yml"],
       "deep": true, "rollout": "r", "condition": {"release": 1, "state": "APPLIED", "reason": "", "unprovenKeys": ["k"]},
       "answers": [{"proof": "p", "via": 0, "round": 1, "standing": "TRYING", "ticket": 0,
         "failure": "", "provisional": false, "health": "PASSING", "unused": [["0", "k"]],
         "verdict": {"fault": {"key": ["0", "k"], "problem": "p"}, "canTry": true,
           "keys": {"LIVE": [["0", ""]]}, "unchecked": [], "fallbacks": [{"key": ["0", ""], "text": "t"}]}}]}
      """;
  private static final String ORDER =
      """
      {"nonce": "n", "index": 0, "base": 1, "staged": true, "step": "TRY", "round": 1,
       "audience": {"sessions": [1], "upTo": 2}, "starts": {"applications": ["shop"], "tickets": [1], "graceMillis": 1}}
      """;
  private static final String PROGRESS =
      """
      {"id": "r", "message": "m", "paths": ["/a"], "stages": ["1"], "stage": 1, "phase": "ENDED",
       "outcome": "RELEASED", "reason": "", "release": 1, "unprovenKeys": ["k"], "unvalidatedKeys": [],
       "missingEvidence": [], "withoutEvidence": [], "lines": ["l"],
       "processes": [{"sessionId": "0x1", "name": "n", "application": "a", "identity": "i", "host": "h", "state": "APPLIED", "reason": ""}]}
      """;
  private static final String CALLER =
      """
      {"name": "n", "zxid": 1, "busy": [1], "delayMillis": 1}
      """;
  private static final String JOB =
      """
      {"dueMillis": 2, "doneMillis": 1, "manualMillis": 0,
       "open": {"plannedMillis": 1, "isManual": false, "number": 2, "failures": 1, "retryMillis": 0, "runner": "r"},
       "history": [{"ending": "FAILED", "plannedMillis": 1, "isManual": false, "attempt": 1, "startMillis": 1, "durationMillis": 1, "runner": "r", "error": "e"}]}
      """;

  /**
   * @param use returns whether the data is valid
   */
  private record Kind(String example, Predicate<byte[]> use) {}

  private final List<Kind> kinds =
      List.of(
          kind(READER, ReaderReport.ALL.codec(), ReportTarget::useReader),
          kind(ORDER, Order.CODEC, order -> order.audience().covers(1)),
          kind(CALLER, Callers.REPORTS.codec(), caller -> caller.confirms("id", 1)),
          kind(JOB, JobZnodes.CODEC, state -> state.skip(state.dueMillis(), 3, 3)),
          new Kind(JOB, ReportTarget::rewriteJob),
          new Kind(PROGRESS, ReportTarget::useProgress));

  private static <T> Kind kind(String example, RecordCodec<T> codec, Consumer<T> use) {
    return new Kind(
        example,
        data -> {
          Optional<T> value = decode(codec, data);
          value.ifPresent(use);
          value.ifPresent(it -> assertThat(decode(codec, codec.encode(it))).isPresent());
          return value.isPresent();
        });
  }

  private static <T> Optional<T> decode(RecordCodec<T> codec, byte[] data) {
    try {
      return Optional.of(codec.decode("/a", data));
    } catch (UnreadableRecordException e) {
      return Optional.empty();
    }
  }

  /** The unknown fields that a writer preserves must not change what it has written. */
  private static boolean rewriteJob(byte[] data) {
    Optional<JobState> next = decode(JobZnodes.CODEC, data).map(it -> it.skip(1, 3, 3));
    next.ifPresent(
        it ->
            assertThat(decode(JobZnodes.CODEC, JobZnodes.CODEC.rewrite("/a", data, it)))
                .contains(it));
    return next.isPresent();
  }

  private static void useReader(ReaderReport report) {
    report.follows("/config", "/config/a.yml");
    report.answers().forEach(answer -> answer.map(key -> key));
    assertThat(report.name() + report.application() + report.host() + report.labels())
        .doesNotContainPattern("\\p{Cc}");
  }

  private static boolean useProgress(byte[] data) {
    Optional<RolloutStatus> status =
        decode(StoredProgress.ALL.codec(), data).map(StoredProgress::toStatus);
    Places places = new Places("/a");
    status.ifPresent(it -> it.paths().forEach(path -> places.relative(Texts.reason(path))));
    return status.isPresent();
  }

  @Override
  public List<byte[]> seeds() {
    return IntStream.range(0, kinds.size())
        .mapToObj(i -> FuzzInput.seed(kinds.get(i).example().getBytes(UTF_8), i))
        .toList();
  }

  @Override
  public boolean run(FuzzInput input) {
    return input.pick(kinds).use().test(input.rest());
  }
}
