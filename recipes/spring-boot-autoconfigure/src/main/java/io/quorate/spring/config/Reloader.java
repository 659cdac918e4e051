package io.quorate.spring.config;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.quorate.client.ClientClosedException;
import io.quorate.client.QuorateClient;
import io.quorate.client.SessionLostException;
import io.quorate.client.UnavailableException;
import io.quorate.recipes.config.internal.protocol.Key;
import io.quorate.recipes.config.internal.protocol.Texts;
import io.quorate.recipes.config.internal.protocol.Verdict;
import io.quorate.recipes.config.internal.reader.Application;
import io.quorate.recipes.config.internal.reader.Values;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.process.ThisProcess;
import io.quorate.spring.QuorateEvents;
import io.quorate.spring.internal.ProblemSource;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

/**
 * Follows the imported znodes, applies each valid change, and takes part in rollouts. An invalid
 * change has no effect, and remains a problem until somebody corrects it.
 *
 * <p>One thread applies values. Others answer questions, so a slow validation delays no change.
 */
final class Reloader
    implements Application,
        ApplicationListener<ApplicationReadyEvent>,
        SmartLifecycle,
        ProblemSource,
        AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Reloader.class);

  private static final Duration RETRY = Duration.ofSeconds(2);
  private static final int CHECKS_MAX = 4;

  private final ConfigImport imported;
  private final LiveEnvironment live;
  private final QuorateClient client;
  private final QuorateEvents events;
  private final Snapshots snapshots;
  private final ExecutorService applier = threads("quorate-config-", 1);
  private final ExecutorService checkers = threads("quorate-config-check-", CHECKS_MAX);
  private final ApplicationContext context;

  /** Completes when the runners of the application have returned. */
  private final CompletableFuture<Void> started = new CompletableFuture<>();

  private final CompletableFuture<Void> stopped = new CompletableFuture<>();

  /** Lets {@link #close} wait for a write of the local copy. */
  private final ReentrantLock copyLock = new ReentrantLock();

  private volatile @Nullable ImportReader reader;

  /** Whether {@link #stored} is still the candidate with which the process has started. */
  private volatile boolean isUnstored;

  /** The last valid stored values. They are in effect unless a candidate is. */
  private volatile Loading.Result stored;

  /** Why the stored configuration is not current or not valid. */
  private volatile @Nullable String problem;

  private volatile @Nullable String copyProblem;

  Reloader(
      ConfigImport imported,
      LiveEnvironment live,
      QuorateClient client,
      QuorateEvents events,
      ApplicationContext context) {
    this.context = context;
    this.isUnstored = imported.trial != null;
    this.imported = imported;
    this.live = live;
    this.client = client;
    this.events = events;
    this.snapshots = new Snapshots(client);
    this.stored = imported.accepted();
  }

  /** After the shutdown, the pool drops its tasks. */
  private static ExecutorService threads(String name, int count) {
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    ThreadFactory named = new CustomizableThreadFactory(name);
    return new ThreadPoolExecutor(
        count,
        count,
        0,
        TimeUnit.SECONDS,
        new LinkedBlockingQueue<>(),
        task -> {
          Thread thread = named.newThread(task);
          thread.setDaemon(true);
          thread.setContextClassLoader(loader);
          return thread;
        },
        new ThreadPoolExecutor.DiscardPolicy());
  }

  @Override
  public void start() {
    ImportReader next = new ImportReader(client, this);
    next.reader.remembers(completedFuture(stored.lookup().snapshot.lastOrigin()));
    if (imported.trial != null && !started.isDone()) {
      next.reader.continues(imported.trial.start());
    }
    reader = next;
    imported.asked.started();
    // The beans have accepted the imported values by now.
    if (imported.outage == null) {
      saveCopy();
    }
    connect();
  }

  /**
   * Holds up a start with a candidate until its health checks pass. Spring Boot declares the
   * process ready only after this event.
   */
  @Override
  public void onApplicationEvent(ApplicationReadyEvent event) {
    TrialStart trial = imported.trial;
    if (!event.getApplicationContext().equals(context)
        || !started.complete(null)
        || trial == null) {
      return;
    }
    ThisProcess process = ThisProcess.of(client);
    var unused = process.failedStart().thenRunAsync(this::refuseTraffic, checkers);
    // The writer must see the report of this client before that of the import disappears.
    unused =
        CompletableFuture.anyOf(process.ready(), process.failedStart())
            .thenCompose(decided -> client.syncAsync())
            .handleAsync((synced, failure) -> synced, checkers)
            .thenRun(trial::close);
    CompletableFuture.anyOf(process.ready(), stopped).join();
    if (stopped.isDone()) {
      throw new IllegalStateException("The process has stopped before it was ready.");
    }
  }

  private void refuseTraffic() {
    LOG.error(
        "This process has failed with the values of a rollout, and stays unready. Restart it.");
    AvailabilityChangeEvent.publish(context, ReadinessState.REFUSING_TRAFFIC);
  }

  /** The server of this client can be behind the one that the import has read. */
  private void connect() {
    QuorateClient own = client.spi().forRecipes();
    Futures.then(
        own.syncAsync(),
        applier,
        synced -> {
          var unused = follow(stored, Set.of());
        },
        failure -> {
          if (isRunning() && !(failure instanceof ClientClosedException)) {
            // The client reports an outage itself.
            if (!(failure instanceof UnavailableException
                || failure instanceof SessionLostException)) {
              report(Texts.of(failure));
            }
            own.spi().schedule(RETRY, this::connect);
          }
        });
  }

  /** If the roots are new, the reader ignores the result and repeats its call. */
  private CompletableFuture<Verdict> follow(Loading.Result loaded, Set<String> existing) {
    ImportReader running = reader;
    return running == null
        ? completedFuture(Verdict.VALID)
        : running.follow(loaded.lookup().asked, existing).thenApply(done -> Verdict.VALID);
  }

  @Override
  public CompletableFuture<Verdict> check(Values values) {
    // Earlier stored values must be in effect first, because the answer compares with them.
    return CompletableFuture.supplyAsync(
            () ->
                List.of(
                    isUnstored ? snapshots.of(values.withoutCandidate()) : stored.lookup().snapshot,
                    snapshots.of(values)),
            applier)
        .thenComposeAsync(both -> check(both.get(0), both.get(1), values), checkers);
  }

  private CompletableFuture<Verdict> check(Snapshot before, Snapshot after, Values values) {
    Loading.Result next = imported.check(after);
    if (!next.lookup().isComplete()) {
      return follow(next, Set.of());
    }
    if (values.proposed().stream().noneMatch(next.used()::covers)) {
      return completedFuture(Verdict.VALID);
    }
    try {
      return completedFuture(live.ask(imported.check(before), next, values));
    } catch (RuntimeException | Error e) {
      return completedFuture(refuse(e, values, next));
    }
  }

  private Verdict refuse(Throwable failure, Values values, Loading.Result next) {
    LOG.info("This process refuses a proposed configuration: {}", live.details(failure, next));
    return LiveEnvironment.rejection(failure, values, next);
  }

  @Override
  public boolean hasUsed(Key key) {
    return live.hasUsed(key.field());
  }

  /** The reader cancels the result if newer values arrive. A waiting task then does not run. */
  @Override
  public CompletableFuture<Verdict> apply(Values values) {
    return completedFuture(values)
        .thenComposeAsync(it -> it.isCandidate() ? applyCandidate(it) : applyStored(it), applier);
  }

  private CompletableFuture<Verdict> applyCandidate(Values values) {
    Loading.Result next = imported.load(snapshots.of(values));
    if (!next.lookup().isComplete()) {
      return follow(next, Set.of());
    }
    try {
      live.apply(next, true, () -> {});
    } catch (RuntimeException | Error e) {
      return completedFuture(refuse(e, values, next));
    }
    CompletableFuture<Verdict> state =
        live.state().exceptionally(e -> refuse(Futures.unwrap(e), values, next));
    return isUnstored ? started.thenCompose(done -> state) : state;
  }

  private CompletableFuture<Verdict> applyStored(Values values) {
    Snapshot snapshot = snapshots.of(values);
    boolean isSame = !isUnstored && snapshot.within(stored.lookup().asked).equals(stored.used());
    Loading.Result next = isSame ? stored : imported.load(snapshot);
    try {
      if (!next.lookup().isComplete()) {
        return follow(next, Set.of());
      }
      if (isSame) {
        accept(next);
      } else {
        live.apply(next, false, () -> accept(next));
      }
    } catch (RuntimeException | Error e) {
      report(live.details(e, next));
      return completedFuture(LiveEnvironment.rejection(e, values, next));
    } finally {
      live.returnTo(stored);
      var unused = follow(next, values.stored().keySet());
    }
    return live.state()
        .exceptionally(
            e ->
                Verdict.rejected(
                    null,
                    "The values are in effect, but a listener or the refresh " + Reasons.threw(e)));
  }

  /** Runs before the application sees the values, because a listener may end the process. */
  private void accept(Loading.Result valid) {
    stored = valid;
    isUnstored = false;
    if (problem != null) {
      LOG.info("The configuration is valid again.");
    }
    problem = null;
    saveCopy();
  }

  /** Renews the age of the local copy. */
  @Override
  public void unchanged(long zxid) {
    applier.execute(this::saveCopy);
  }

  private void saveCopy() {
    copyLock.lock();
    try {
      if (problem == null && !isUnstored && !stopped.isDone()) {
        imported.localCopy(client).ifPresent(file -> file.write(stored.used().toCopy()));
        copyProblem = null;
      }
    } catch (UncheckedIOException e) {
      LOG.warn("{}", e.getMessage());
      copyProblem = e.getMessage();
    } finally {
      copyLock.unlock();
    }
  }

  private void report(String reason) {
    String text = "The configuration was rejected, and the last valid values stay: " + reason;
    if (isRunning() && !text.equals(problem)) {
      problem = text;
      LOG.error("{}", text);
      var unused = events.publish(new ConfigurationRejected(reason));
    }
  }

  @Override
  public Optional<String> problem() {
    return Optional.ofNullable(problem)
        .or(() -> stored.lookup().snapshot.origin().problem())
        .or(() -> Optional.ofNullable(copyProblem));
  }

  @Override
  public void stop() {
    Optional.ofNullable(reader).ifPresent(ImportReader::close);
    reader = null;
  }

  @Override
  public boolean isRunning() {
    return reader != null;
  }

  @Override
  public void close() {
    stopped.complete(null);
    // A start that fails destroys its beans before it reports the failure.
    if (imported.trial != null && started.isDone()) {
      imported.trial.close();
    }
    applier.shutdownNow();
    checkers.shutdownNow();
    try {
      if (copyLock.tryLock(client.requestTimeout().toNanos(), TimeUnit.NANOSECONDS)) {
        copyLock.unlock();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
