package io.quorate.recipes.config.internal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.HistoryEntry;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.config.internal.ConfigReader.Values;
import io.quorate.recipes.internal.report.Report;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Keeps the reports of a {@link ConfigReader}. Confined to its executor. */
final class Reporter {
  /** Without a rollout, reports wait, so that they do not compete with the delivery of a value. */
  private static final Duration DELAY = Duration.ofMillis(500);

  private static final int HISTORY_VERSIONS = 10;

  /**
   * The result of applying stored values.
   *
   * @param changed the path of their last change, or empty
   */
  record Result(long generation, Verdict verdict, Values values, String changed) {}

  /** A result in the form for other clients. */
  record State(long generation, Verdict verdict, long release) {}

  private final ReaderContext context;
  private final QuorateClient client;
  private final Collection<Trial> trials;
  private final Map<String, Report<ReaderReport>> reports = new TreeMap<>();
  private final Map<String, ReaderReport> contents = new ConcurrentHashMap<>();
  private List<String> roots = List.of();
  private boolean deep;
  private CompletableFuture<?> applying = completedFuture(true);
  private @Nullable Result undescribed;
  private @Nullable Result accepted;
  private @Nullable State state;
  private @Nullable Subscription timer;
  private boolean describing;
  private boolean closed;

  Reporter(ReaderContext context, Collection<Trial> trials) {
    this.context = context;
    this.client = context.client;
    this.trials = trials;
  }

  void setRoots(List<String> readable, boolean withChildren) {
    roots = readable;
    deep = withChildren;
  }

  void applying(CompletableFuture<?> call) {
    applying = call;
  }

  void applied(Result result) {
    undescribed = result;
    accepted = result.verdict.rejects() ? accepted : result;
  }

  @Nullable State state() {
    return state;
  }

  /** Brings the reports up to date. A rollout and the first result do not wait for the delay. */
  void changed() {
    if (!trials.isEmpty() || (state == null && undescribed != null)) {
      report();
    } else if (timer == null) {
      timer =
          context.after(
              DELAY,
              () -> {
                timer = null;
                report();
              });
    }
  }

  private void report() {
    Result result = undescribed;
    if (describing) {
      return;
    }
    if (result == null) {
      publish();
      return;
    }
    undescribed = null;
    describing = true;
    long known = state == null ? 0 : state.release;
    CompletableFuture<Verdict> verdict =
        result.verdict.rejects()
            ? context
                .publishable(result.verdict.reason(), result.values)
                .thenApply(Verdict::rejected)
            : completedFuture(result.verdict);
    context.when(
        verdict.thenCombine(
            releaseOf(accepted),
            (shown, number) -> new State(result.generation, shown, Math.max(known, number))),
        failure -> new State(result.generation, verdict.join(), known),
        next -> {
          describing = false;
          state = next;
          // Otherwise the next step publishes the state together with the answers.
          if (trials.isEmpty() || undescribed != null) {
            publish();
          }
        });
  }

  private CompletableFuture<Long> releaseOf(@Nullable Result result) {
    if (result == null || result.changed.isEmpty()) {
      return completedFuture(0L);
    }
    return client
        .spi()
        .historyAsync(result.changed, "", HISTORY_VERSIONS)
        .thenApply(
            page ->
                page.entries().stream()
                    .filter(entry -> entry.key().isEmpty() && entry.zxid() <= result.values.zxid())
                    .mapToLong(HistoryEntry::number)
                    .max()
                    .orElse(0));
  }

  private void publish() {
    Set<String> obsolete = new TreeSet<>(reports.keySet());
    for (String subject : context.subjects) {
      List<String> keys =
          roots.stream()
              .filter(root -> ZnodePath.isInSubtree(root, subject))
              .map(root -> ZnodePath.keyOf(subject, root))
              .toList();
      if (!closed && !keys.isEmpty()) {
        obsolete.remove(subject);
        contents.put(subject, content(keys));
        reports.computeIfAbsent(subject, this::reportAt).flush();
      }
    }
    obsolete.forEach(subject -> Objects.requireNonNull(reports.remove(subject)).close());
  }

  private Report<ReaderReport> reportAt(String subject) {
    return new Report<>(
        client,
        ReaderReport.ALL,
        Attachments.absolute(client.namespace(), subject),
        () -> Objects.requireNonNull(contents.get(subject)));
  }

  private ReaderReport content(List<String> keys) {
    // During a rollout, "pending" would cost one more write at each commit.
    boolean isPending = !applying.isDone() && trials.isEmpty();
    return new ReaderReport(
        client.clientName(),
        context.process.application(),
        context.process.labels(),
        keys,
        deep,
        state == null ? 0 : state.release,
        state == null || isPending ? null : state.verdict,
        trials.stream()
            .filter(Trial::isWanted)
            .map(it -> it.candidate().id())
            .findFirst()
            .orElse(""),
        List.copyOf(context.unrecovered),
        trials.stream()
            .sorted(Comparator.comparingLong(it -> it.candidate().createdZxid()))
            .flatMap(it -> it.answer(trials).stream())
            .toList());
  }

  void close() {
    closed = true;
    undescribed = null;
    Optional.ofNullable(timer).ifPresent(Subscription::close);
    publish();
  }
}
