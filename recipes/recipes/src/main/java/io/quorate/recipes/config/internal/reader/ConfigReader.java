package io.quorate.recipes.config.internal.reader;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Subscription;
import io.quorate.client.Znode;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.UnreadableRecordException;
import io.quorate.recipes.ZnodeChange;
import io.quorate.recipes.config.Config;
import io.quorate.recipes.config.ConfigTree;
import io.quorate.recipes.config.internal.format.Documents;
import io.quorate.recipes.config.internal.protocol.Places;
import io.quorate.recipes.config.internal.protocol.Texts;
import io.quorate.recipes.config.internal.protocol.TrialState;
import io.quorate.recipes.config.internal.protocol.Verdict;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.follow.SubtreeFollower;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows configuration for a framework, reports its state, and takes part in rollouts.
 * Applications use {@link Config} or {@link ConfigTree}, which are built on this class.
 *
 * <p>Thread-safe; no method waits. Set the options before the first {@link #follow}.
 */
public final class ConfigReader implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ConfigReader.class);

  /** A start with a candidate, which another reader of the same process can continue. */
  public static final class Start {
    private final ConfigCandidate candidate;
    private final long ticket;

    private Start(Trial trial) {
      candidate = trial.candidate();
      ticket = trial.ticket();
    }
  }

  private final QuorateClient client;
  private final Application application;
  private final Executor executor;
  private final ReaderContext context;
  private final Reporter reporter;
  private final Places places;
  private final CompletableFuture<Void> concluded = new CompletableFuture<>();
  private int depth = Integer.MAX_VALUE;
  private boolean passive;
  private boolean isOnlyForStart;
  private CompletableFuture<Origin> copied = completedFuture(Origin.UNKNOWN);
  private volatile Subscription onStop = () -> {};
  private volatile boolean closed;
  private volatile @Nullable View view;

  // ---- confined to the executor
  private final Map<String, Trial> trials = new TreeMap<>();
  private @Nullable Subscription states;
  private @Nullable Values stored;
  private Origin origin = Origin.UNKNOWN;

  /** The ensemble that has sent {@link #stored}. */
  private long clusterId;

  /** The source of {@link #stored}. It differs from {@link #view} while new roots are loading. */
  private @Nullable View loaded;

  /** Rises with each change of the stored values. */
  private long generation;

  /** The path of the last change, whose history has the number of the release. */
  private String lastChanged = "";

  private @Nullable Delivery delivery;

  /** One call of {@link Application#apply}. */
  private record Delivery(
      long generation, @Nullable Trial trial, CompletableFuture<Verdict> call) {}

  /**
   * Creates a reader that follows nothing yet.
   *
   * @param client its session is the process, which {@code Quorate.identify} describes
   * @param application checks and applies the values
   */
  public ConfigReader(QuorateClient client, Application application) {
    this(client, application, client.spi().forRecipes().spi().newSerialExecutor("a config reader"));
  }

  public ConfigReader(QuorateClient client, Application application, Executor executor) {
    this.client = client.spi().forRecipes();
    this.application = application;
    this.executor = executor;
    this.context = new ReaderContext(this.client, application, executor, this::step);
    this.reporter = new Reporter(context, trials.values());
    this.places = new Places(client.namespace());
  }

  /**
   * Follows only the roots themselves.
   *
   * @return this
   */
  public ConfigReader withoutChildren() {
    depth = 0;
    return this;
  }

  /**
   * Only follows the stored values. The reader does not report, and no rollout counts it.
   *
   * @return this
   */
  public ConfigReader passive() {
    passive = true;
    return this;
  }

  /** Reports only while it claims a candidate or starts with one. */
  public ConfigReader onlyForStart() {
    isOnlyForStart = true;
    return this;
  }

  /**
   * Returns the start with a candidate, if there is one. Call it from {@link Application#apply}.
   */
  public Optional<Start> start() {
    return trials.values().stream()
        .filter(it -> it.state() == TrialState.STARTING)
        .map(Start::new)
        .findFirst();
  }

  /** Completes when the rollout of a start with a candidate is withdrawn or over. */
  public CompletableFuture<Void> concluded() {
    return concluded.copy();
  }

  /** Continues a start, so that the process is unready until its health checks pass. */
  public ConfigReader continues(Start start) {
    trials.put(start.candidate.key(), new Trial(context, start.candidate, start.ticket));
    return this;
  }

  /** Keeps the values that the process has from its local copy, if the ensemble is another one. */
  public ConfigReader remembers(CompletableFuture<Origin> localCopy) {
    copied = localCopy;
    return this;
  }

  /**
   * Sets a health check, in addition to that of {@code Quorate.health}.
   *
   * @param failures returns a text for each failing component, and must not block
   * @return this
   */
  public ConfigReader health(Supplier<CompletableFuture<Map<String, String>>> failures) {
    context.health = failures;
    return this;
  }

  /**
   * Reads on behalf of another process, which logs its own rejections. The check of {@link #health}
   * must ask that process, so that a stage notices its death.
   *
   * @param checksHealth false if its answers show only that it is alive
   * @return this
   */
  public ConfigReader remote(boolean checksHealth) {
    context.isRemote = true;
    context.checksOnlyLiveness = !checksHealth;
    return this;
  }

  /**
   * Follows one path, and reports there.
   *
   * @param root a value or a folder
   * @return this
   */
  public ConfigReader follow(String root) {
    return follow(List.of(root), List.of(root));
  }

  /**
   * Follows several paths as one, instead of the earlier ones. If they differ from those, the
   * reader ignores the results of running calls, and repeats the calls with the new paths.
   *
   * @param roots values or folders
   * @param subjects the paths at which to report. A rollout finds the reader only for the roots at
   *     or below them
   * @return this
   */
  public synchronized ConfigReader follow(Collection<String> roots, Collection<String> subjects) {
    View old = view;
    if (old == null
        || !old.roots.equals(Set.copyOf(roots))
        || !old.subjects.equals(Set.copyOf(subjects))) {
      View next = new View(new TreeSet<>(roots), new TreeSet<>(subjects));
      view = next;
      if (old == null) {
        onStop = context.process.onStop(reporter::leave);
        Futures.then(
            copied,
            executor,
            known -> {
              origin = known;
              next.start();
            },
            failure -> next.start());
      } else {
        old.follower.close();
        // The server of a new session can be behind the one that sent the last values.
        Futures.then(client.syncAsync(), executor, synced -> next.start(), failure -> next.start());
      }
    }
    return this;
  }

  /** Applies the present values once more, for an application that has overcome a failure. */
  public void retry() {
    executor.execute(
        () -> {
          generation++;
          step();
        });
  }

  /**
   * {@return the time since the values were last known to be current} Call it after {@code follow}.
   */
  public Duration age() {
    return Objects.requireNonNull(view, "The reader follows nothing.").follower.age();
  }

  /**
   * Stops in order, and removes the report. If the application uses a candidate, it gets the stored
   * values once more.
   */
  @Override
  public void close() {
    reporter.leave();
    abandon();
  }

  /** As {@link #close}, but the writers of rollouts take it for a crash. */
  public void abandon() {
    closed = true;
    onStop.close();
    executor.execute(
        () -> {
          Optional.ofNullable(view).ifPresent(last -> last.follower.close());
          Optional.ofNullable(states).ifPresent(Subscription::close);
          reporter.close();
          trials.values().forEach(Trial::end);
          trials.clear();
          if (stored != null && delivery != null && delivery.trial != null) {
            deliver(stored, null);
          }
        });
  }

  /** Does whatever the present facts call for. Each event ends here. */
  private void step() {
    Values values = stored;
    if (closed || values == null) {
      return;
    }
    boolean isStarting = !trials.isEmpty() && delivery == null && application.isStarting();
    StoredValuesResult result = reporter.result();
    Trial wanted = null;
    boolean isClaiming = false;
    for (Trial trial : List.copyOf(trials.values())) {
      trial.update(values, generation, isStarting, result);
      wanted = trial.state().usesCandidate() ? trial : wanted;
      isClaiming |= trial.state() == TrialState.CLAIMING;
      if (trial.ticket() != 0 && trial.isWithdrawn()) {
        concluded.complete(null);
      }
      if (trial.isDone()) {
        trial.end();
        trials.values().remove(trial);
      }
    }
    if (!isClaiming
        && (delivery == null || delivery.generation != generation || delivery.trial != wanted)) {
      deliver(values, wanted);
    }
    View source = loaded;
    boolean hasClaimed = trials.values().stream().anyMatch(it -> it.ticket() != 0);
    if (!passive && source == view && (hasClaimed || !isOnlyForStart)) {
      trials.values().forEach(trial -> trial.work(values, generation, () -> source == view));
      reporter.changed();
    }
  }

  /** Tells the application and the writer why this reader does not answer an order. */
  private void missRollout(@Nullable UnreadableRecordException problem) {
    String text = problem == null ? "" : Texts.of(problem);
    if (reporter.missesRollout(text)) {
      if (problem != null && !context.isRemote) {
        LOG.warn("This process keeps the stored values, and takes no part in a rollout. {}", text);
      }
      application.missesRollout(problem);
    }
  }

  private void deliver(Values base, @Nullable Trial trial) {
    Values values = trial == null ? base : trial.candidate().over(base);
    View source = loaded;
    String changed = lastChanged;
    Delivery next = new Delivery(generation, trial, Futures.call(() -> application.apply(values)));
    if (delivery != null) {
      delivery.call.cancel(false);
    }
    delivery = next;
    reporter.applying(next.call);
    context.whenJudged(
        trial == null ? "stored" : "candidate",
        next.call,
        verdict -> {
          if (source == view && trial != null) {
            trial.applied(next.generation, verdict);
          } else if (source == view) {
            reporter.applied(new StoredValuesResult(next.generation, verdict, values, changed));
          }
        });
  }

  /** Follows values and candidates together, so that a commit replaces one by the other. */
  private final class View implements SubtreeFollower.Owner {
    final Set<String> roots;
    final Set<String> subjects;
    final List<String> outermost;
    final SubtreeFollower follower;
    final Map<String, String> refused = new TreeMap<>();
    private final Set<String> refusedCandidates = new HashSet<>();

    View(Set<String> roots, Set<String> subjects) {
      this.roots = roots;
      this.subjects = subjects;
      outermost =
          roots.stream()
              .filter(
                  path ->
                      depth == 0
                          || roots.stream()
                              .noneMatch(it -> !it.equals(path) && ZnodePath.isInSubtree(path, it)))
              .toList();
      List<String> followed = new ArrayList<>(outermost);
      if (!passive) {
        outermost.forEach(root -> followed.add(places.candidates(root)));
      }
      follower = new SubtreeFollower(client, followed, executor, this);
    }

    void start() {
      if (!closed && view == this) {
        if (states == null && !passive) {
          states = client.onStateChange(now -> executor.execute(ConfigReader.this::step));
        }
        follower.start(depth);
      }
    }

    @Override
    public boolean acceptsUnreadableRoots() {
      return true;
    }

    @Override
    public void changed(long zxid, Map<String, Znode> znodes, List<ZnodeChange> changes) {
      boolean isRescoped = loaded != this || stored == null || !stored.refused().equals(refused);
      int changedValues = 0;
      long newest = 0;
      for (ZnodeChange change : changes) {
        if (!Attachments.contains(change.path())) {
          changedValues++;
          lastChanged = recency(change) > newest ? change.path() : lastChanged;
          newest = Math.max(newest, recency(change));
        }
      }
      if (isRescoped) {
        reporter.follows(
            subjects,
            outermost.stream().filter(it -> !refused.containsKey(it)).toList(),
            depth > 0);
      }
      if (isRescoped || changedValues > 0 || clusterId != follower.clusterId()) {
        Map<String, Znode> values = new HashMap<>(znodes);
        // No history covers an ephemeral znode, so it must not slip into a folder of values.
        values
            .entrySet()
            .removeIf(
                it ->
                    Attachments.contains(it.getKey())
                        || (depth > 0 && it.getValue().stat().ephemeralOwner() != 0));
        keepMissing(values);
        stored = new Values(zxid, roots, values, values, Set.of(), new TreeMap<>(refused), origin);
        generation++;
      } else {
        application.unchanged(zxid);
      }
      if (isRescoped || changedValues < changes.size() || !trials.isEmpty()) {
        findTrials(znodes);
      }
      loaded = this;
      step();
    }

    /** Adds the values that are missing only because the ensemble is another one. */
    private void keepMissing(Map<String, Znode> values) {
      long now = follower.clusterId();
      Map<String, Znode> last = stored == null || now == clusterId ? Map.of() : stored.stored();
      origin = origin.next(now, roots, last, values);
      values.putAll(origin.kept());
      if (now != clusterId && !context.isRemote) {
        origin.problem().ifPresent(LOG::warn);
      }
      clusterId = now;
    }

    private void findTrials(Map<String, Znode> znodes) {
      // No event tells of the end of a candidate that this client may no longer read.
      List<UnreadableRecordException> unreadable = new ArrayList<>();
      Map<String, ConfigCandidate> found =
          ConfigCandidate.allIn(znodes, refusedCandidates, places, unreadable::add);
      missRollout(unreadable.isEmpty() ? null : unreadable.get(0));
      trials.forEach((key, trial) -> trial.see(found.get(key), loaded == this));
      found.forEach((key, now) -> trials.computeIfAbsent(key, any -> new Trial(context, now, 0)));
    }

    @Override
    public void refused(String path, @Nullable QuorateException refusal) {
      if (!Attachments.contains(path)) {
        refused.compute(path, (same, old) -> refusal == null ? null : Texts.of(refusal));
        application.refused(path, refusal);
      } else if (refusal == null) {
        refusedCandidates.remove(path);
      } else {
        refusedCandidates.add(path);
      }
    }
  }

  /** A deletion has no zxid, and a folder has no history. */
  private static long recency(ZnodeChange change) {
    Znode now = change.now();
    if (now != null && now.data() != null) {
      return now.stat().mzxid();
    }
    return Documents.dataOf(change.was()) == null ? 0 : 1;
  }
}
