package io.quorate.spring;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Watch;
import io.quorate.client.WatchScope;
import io.quorate.client.internal.ClientSpi;
import io.quorate.recipes.internal.Waits;
import io.quorate.recipes.internal.work.GrantScope;
import io.quorate.recipes.leader.LeaderLatch;
import io.quorate.recipes.leader.Term;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;

/**
 * Takes part in the election of the application, and shows whether this process leads. Thread-safe.
 *
 * <p>When a term ends, the running {@link LeaderOnly} methods are interrupted. If the leadership
 * was not lost, the next leader waits until they have returned.
 */
public final class Leadership implements SmartLifecycle, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Leadership.class);

  /** How long the first calls wait for the first result of the election. */
  private static final Duration FIRST_RESULT = Duration.ofSeconds(5);

  /** The election must wait for {@link #deposed}, however long the running methods take. */
  private static final Duration NO_LIMIT = ChronoUnit.FOREVER.getDuration();

  private final Quorate quorate;
  private final String path;
  private final Duration handOver;
  private final QuorateEvents events;

  // Guarded by this.
  private @Nullable LeaderLatch latch;
  private boolean stopped;
  private CompletableFuture<Boolean> decided = new CompletableFuture<>();
  private @Nullable Term present;
  private CompletableFuture<Boolean> steppedDown = CompletableFuture.completedFuture(true);
  private final Set<GrantScope> scopes = new HashSet<>();

  Leadership(Quorate quorate, String path, Duration handOver, QuorateEvents events) {
    this.quorate = quorate;
    this.path = path;
    this.handOver = handOver;
    this.events = events;
  }

  /** {@return the present term, or empty if this process does not lead} */
  public synchronized Optional<Term> term() {
    return Optional.ofNullable(present).filter(Term::isHeld);
  }

  synchronized Optional<QuorateException> problem() {
    return latch == null ? Optional.empty() : latch.problem();
  }

  /** Joins the election. Spring calls this after it has created all beans. */
  @Override
  public synchronized void start() {
    stopped = false;
    if (latch == null) {
      QuorateClient client = quorate.client().spi().forRecipes();
      latch =
          quorate
              .leader(path, client.clientName())
              .handOver(NO_LIMIT)
              .onElected(this::elected)
              .onDeposed(this::deposed)
              .start();
      CompletableFuture<Boolean> first = new CompletableFuture<>();
      decided = first;
      client.spi().schedule(FIRST_RESULT, () -> first.complete(true));
      watchForAnotherLeader(latch, client, first);
    }
  }

  /** The watch precedes the first read, so each later change leads to another read. */
  private void watchForAnotherLeader(
      LeaderLatch election, QuorateClient client, CompletableFuture<Boolean> decided) {
    Watch watch =
        client.watch(path, WatchScope.RECURSIVE, event -> readLeader(election, client, decided));
    var unused = decided.thenRun(watch::close);
    readLeader(election, client, decided);
  }

  private void readLeader(
      LeaderLatch election, QuorateClient client, CompletableFuture<Boolean> decided) {
    var unused =
        election
            .leaderAsync()
            .whenComplete(
                (leader, failure) -> {
                  if (failure != null) {
                    decided.complete(true);
                  } else if (leader.isPresent()
                      && leader.get().sessionId() != client.sessionId()
                      && decided.complete(true)) {
                    LOG.info(
                        "The leader of {} is {}. This process skips its @LeaderOnly methods until"
                            + " it is elected.",
                        path,
                        leader.get().id());
                  }
                });
  }

  private void elected(Term term) {
    CompletableFuture<Boolean> first;
    synchronized (this) {
      present = term;
      steppedDown = new CompletableFuture<>();
      first = decided;
    }
    first.complete(true);
    LOG.info(
        "This process was elected leader of {}, with the fencing token {}.",
        path,
        term.fencingToken());
    var unused = events.publish(new LeaderElected(term));
  }

  private void deposed(Term term) {
    List<GrantScope> running;
    CompletableFuture<Boolean> done;
    synchronized (this) {
      present = null;
      done = steppedDown;
      running = List.copyOf(scopes);
    }
    LOG.info("This process was deposed as leader of {}.", path);
    running.forEach(GrantScope::revoke);
    CompletableFuture<Void> heard =
        events.publish(new LeaderDeposed(term)).exceptionally(logged -> null);
    try {
      awaitCalls();
      heard.get(handOver.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn("The listeners of LeaderDeposed have not finished after {}.", handOver);
    } finally {
      done.complete(true);
    }
  }

  private synchronized void awaitCalls() throws InterruptedException {
    awaitCallsForHandOver();
    if (!scopes.isEmpty()) {
      LOG.warn(
          "A @LeaderOnly method still runs after {}. The next leader of {} waits until it ends.",
          handOver,
          path);
    }
    while (!scopes.isEmpty()) {
      wait();
    }
  }

  /**
   * Admits a call, or completes with null if this process does not lead. A call right after the
   * start waits for the election, because otherwise every process could skip it.
   */
  CompletableFuture<@Nullable GrantScope> acquireAsync(List<GrantScope> enclosing) {
    GrantScope shared = GrantScope.share(enclosing, path);
    if (shared != null) {
      return CompletableFuture.completedFuture(shared);
    }
    CompletableFuture<Boolean> first;
    synchronized (this) {
      if (stopped) {
        return CompletableFuture.completedFuture(null);
      }
      start();
      first = decided;
    }
    return GrantSource.then(first.copy(), done -> admit());
  }

  private synchronized @Nullable GrantScope admit() {
    GrantScope scope = term().map(term -> new GrantScope(term, this::ended)).orElse(null);
    if (scope != null) {
      scopes.add(scope);
    }
    return scope;
  }

  private synchronized void ended(GrantScope scope) {
    scopes.remove(scope);
    notifyAll();
  }

  /** Admits no more calls, gives the running ones the hand-over time, and leaves the election. */
  @Override
  public void stop() {
    try {
      awaitLastCalls();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    close();
  }

  private synchronized void awaitLastCalls() throws InterruptedException {
    stopped = true;
    awaitCallsForHandOver();
  }

  private synchronized void awaitCallsForHandOver() throws InterruptedException {
    ClientSpi clock = quorate.client().spi();
    long endNanos = clock.nanoTime() + handOver.toNanos();
    while (!scopes.isEmpty() && endNanos - clock.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, endNanos - clock.nanoTime());
    }
  }

  /**
   * Interrupts the running methods, and leaves the election when they have ended. Waits for them at
   * most the hand-over time. Never throws.
   */
  @Override
  public void close() {
    LeaderLatch leaving;
    CompletableFuture<Boolean> done;
    synchronized (this) {
      leaving = latch;
      done = steppedDown;
      latch = null;
      stopped = true;
    }
    if (leaving != null) {
      CompletableFuture<Void> left = leaving.closeAsync();
      if (Waits.quietly(quorate.client(), done, handOver)) {
        Waits.forEnsemble(quorate.client(), left);
      }
    }
  }

  @Override
  public synchronized boolean isRunning() {
    return latch != null;
  }

  /** Returns a phase before that of Spring's schedulers, so the term outlasts their tasks. */
  @Override
  public int getPhase() {
    return -1;
  }

  @Override
  public String toString() {
    return "Leadership(" + path + ")";
  }
}
