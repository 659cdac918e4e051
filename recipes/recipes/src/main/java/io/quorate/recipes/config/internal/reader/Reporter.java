package io.quorate.recipes.config.internal.reader;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.HistoryEntry;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.config.ReaderStatus.State;
import io.quorate.recipes.config.internal.protocol.Fault;
import io.quorate.recipes.config.internal.protocol.Key;
import io.quorate.recipes.config.internal.protocol.ReaderReport;
import io.quorate.recipes.config.internal.protocol.ReaderReport.Condition;
import io.quorate.recipes.config.internal.protocol.Use;
import io.quorate.recipes.config.internal.protocol.Verdict;
import io.quorate.recipes.internal.report.Report;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** Keeps the reports of a {@link ConfigReader}. Confined to its executor. */
final class Reporter {
  /** Without a rollout, reports wait, so that they do not compete with the delivery of a value. */
  private static final Duration DELAY = Duration.ofMillis(500);

  private static final int HISTORY_VERSIONS = 10;

  private final ReaderContext context;
  private final QuorateClient client;
  private final Collection<Trial> trials;
  private final Map<String, Report<ReaderReport>> reports = new ConcurrentSkipListMap<>();
  private final Map<String, ReaderReport> contents = new ConcurrentHashMap<>();

  /** The keys of releases with which this process has not started, although they need that. */
  private final Set<Key> unproven = new TreeSet<>();

  private Set<String> subjects = Set.of();
  private List<String> roots = List.of();
  private boolean deep;
  private CompletableFuture<?> applying = completedFuture(true);
  private @Nullable StoredValuesResult newest;
  private @Nullable StoredValuesResult accepted;

  /** The newest result for which {@link #release} is known. */
  private @Nullable StoredValuesResult shown;

  private long release;

  /** Why the reader cannot read the order of a rollout; otherwise empty. */
  private String missedRollout = "";

  private @Nullable Subscription timer;
  private boolean isDue;
  private boolean isLookingUp;
  private volatile boolean hasLeft;

  Reporter(ReaderContext context, Collection<Trial> trials) {
    this.context = context;
    this.client = context.client;
    this.trials = trials;
  }

  void follows(Set<String> places, List<String> readable, boolean withChildren) {
    subjects = places;
    roots = readable;
    deep = withChildren;
  }

  /** Shows why the reader does not answer an order, and returns whether that is news. */
  boolean missesRollout(String problem) {
    boolean isNew = !problem.equals(missedRollout);
    missedRollout = problem;
    return isNew;
  }

  void applying(CompletableFuture<?> call) {
    applying = call;
  }

  void applied(StoredValuesResult result) {
    newest = result;
    accepted = result.verdict().rejects() ? accepted : result;
  }

  /** Returns the result that the reports show, with all keys that the process cannot prove. */
  @Nullable StoredValuesResult result() {
    trials.forEach(trial -> unproven.addAll(trial.unproven()));
    return shown == null || unproven.isEmpty()
        ? shown
        : new StoredValuesResult(
            shown.generation(), shown.verdict().with(Use.START, unproven), shown.values(), "");
  }

  /** Brings the reports up to date. A rollout and the first result do not wait for the delay. */
  void changed() {
    if (isDue || isInRollout() || (shown == null && newest != null)) {
      report();
    } else if (timer == null) {
      timer =
          context.after(
              DELAY,
              () -> {
                timer = null;
                isDue = true;
              });
    }
  }

  private boolean isInRollout() {
    return trials.stream().anyMatch(it -> !it.isOver());
  }

  private void report() {
    StoredValuesResult result = newest;
    if (result == null || result.equals(shown)) {
      isDue = false;
      publish();
    } else if (!isLookingUp) {
      isLookingUp = true;
      context.when(
          releaseOf(accepted),
          failure -> 0L,
          number -> {
            isLookingUp = false;
            isDue = true;
            release = Math.max(release, number);
            shown = result;
            // Otherwise the next step publishes the result together with the answers.
            if (!result.equals(newest)) {
              publish();
              isDue = false;
            }
          });
    }
  }

  private CompletableFuture<Long> releaseOf(@Nullable StoredValuesResult result) {
    if (result == null || result.changed().isEmpty()) {
      return completedFuture(0L);
    }
    return client
        .spi()
        .historyAsync(result.changed(), "", HISTORY_VERSIONS)
        .thenApply(
            page ->
                page.entries().stream()
                    .filter(
                        entry -> entry.key().isEmpty() && entry.zxid() <= result.values().zxid())
                    .mapToLong(HistoryEntry::number)
                    .max()
                    .orElse(0));
  }

  private void publish() {
    Set<String> obsolete = new TreeSet<>(reports.keySet());
    for (String subject : subjects) {
      List<String> keys =
          roots.stream()
              .filter(root -> ZnodePath.isInSubtree(root, subject))
              .map(root -> ZnodePath.keyOf(subject, root))
              .toList();
      if (!hasLeft && !keys.isEmpty()) {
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
    return new ReaderReport(
        client.clientName(),
        context.process.application(),
        context.process.host(),
        context.process.labels(),
        keys,
        deep,
        condition(),
        trials.stream()
            .filter(it -> it.state().usesCandidate() && !it.isOver())
            .map(it -> it.candidate().id())
            .findFirst()
            .orElse(""),
        trials.stream()
            .sorted(Comparator.comparingLong(it -> it.candidate().createdZxid()))
            .flatMap(it -> it.answer(trials).stream())
            .toList());
  }

  private Condition condition() {
    StoredValuesResult result = result();
    Verdict verdict = result == null ? Verdict.VALID : result.verdict();
    List<String> keys = verdict.keys(Use.START).stream().map(Key::name).toList();
    Optional<String> damage =
        context.application.needsRestart()
            ? Optional.of("has started with a value that was not stored, or is not ready")
            : trials.stream().flatMap(it -> it.damage().stream()).findFirst();
    Fault fault = verdict.fault();
    if (damage.isPresent() && fault == null) {
      return Condition.of(release, State.NEEDS_RESTART, damage.get(), keys);
    }
    // During a rollout, "pending" would cost one more write at each commit.
    if (result == null || (!applying.isDone() && !isInRollout())) {
      return Condition.of(release, State.PENDING, "", List.of());
    }
    if (fault != null) {
      return Condition.of(release, State.REJECTED, fault.describe(null), List.of());
    }
    Optional<String> problem = result.values().origin().problem();
    State state = keys.isEmpty() ? State.APPLIED : State.UNPROVEN;
    return Condition.of(
        release,
        problem.isPresent() ? State.OTHER_ENSEMBLE : state,
        problem.orElse(missedRollout),
        keys);
  }

  /** Says that the reader stops in order, before it returns. Any thread. */
  void leave() {
    if (!hasLeft) {
      hasLeft = true;
      reports.values().forEach(Report::leave);
    }
  }

  void close() {
    hasLeft = true;
    Optional.ofNullable(timer).ifPresent(Subscription::close);
    publish();
  }
}
