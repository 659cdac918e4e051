package io.quorate.spring;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Watch;
import io.quorate.client.WatchScope;
import io.quorate.client.internal.ClientSpi;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.leader.LeaderLatch;
import io.quorate.recipes.leader.Term;
import io.quorate.recipes.lock.internal.RequestNames;
import io.quorate.recipes.lock.internal.work.GrantScope;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.context.ApplicationListener;
import org.springframework.context.Lifecycle;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextStartedEvent;

/**
 * Takes part in an election once the application is ready, and shows whether this process leads.
 * The property {@code quorate.leader.path} creates the primary bean. Declare a further bean for
 * each further election. Thread-safe.
 *
 * <p>When a term ends, the running {@link LeaderOnly} methods are interrupted. If the leadership
 * was not lost, the next leader waits until they and the listeners of {@link LeaderDeposed} have
 * returned.
 */
public final class Leadership
    implements SmartLifecycle,
        BeanFactoryAware,
        ApplicationListener<ContextStartedEvent>,
        AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Leadership.class);

  /** How long the first calls wait for the first result of the election. */
  private static final Duration FIRST_RESULT = Duration.ofSeconds(5);

  private final Quorate quorate;
  private final String path;
  private final LeaderComponents components;
  private volatile @Nullable Surroundings surroundings;

  private record Surroundings(
      QuorateProperties.Leader settings, QuorateEvents events, ApplicationStart start) {}

  // Guarded by this.
  private @Nullable LeaderLatch latch;
  private boolean isRunning;
  private boolean stopped;
  private CompletableFuture<Boolean> decided = new CompletableFuture<>();
  private @Nullable Term present;
  private CompletableFuture<Boolean> steppedDown = CompletableFuture.completedFuture(true);
  private CompletableFuture<Boolean> withoutCalls = CompletableFuture.completedFuture(true);
  private final Set<GrantScope> scopes = new HashSet<>();

  /**
   * Creates an election for a {@code @Bean} method.
   *
   * @param quorate the bean of the application
   * @param path the path of the election
   * @throws IllegalArgumentException if the path is invalid
   */
  public Leadership(Quorate quorate, String path) {
    this.quorate = quorate;
    this.path = RequestNames.validPath(path, "an election");
    this.components = new LeaderComponents(path);
  }

  /**
   * Starts a component with each term, and stops it before the next leader begins. If its start
   * fails, this process steps down.
   *
   * @param component returns a {@code SmartLifecycle} that does not start by itself, for example
   *     the container of a Kafka listener. It is called after Spring has created all beans. An
   *     explicit {@code start()} of the context runs the component in a follower until that start
   *     has ended
   * @return this
   */
  public synchronized Leadership runs(Supplier<? extends @Nullable Lifecycle> component) {
    if (isRunning) {
      throw new IllegalStateException("Cannot call runs(), because " + this + " has started.");
    }
    components.add(component);
    return this;
  }

  /** Called by Spring. */
  @Override
  public void setBeanFactory(BeanFactory beans) {
    surroundings =
        new Surroundings(
            beans.getBean(QuorateProperties.class).leader(),
            beans.getBean(QuorateEvents.class),
            beans.getBean(ApplicationStart.class));
  }

  private Surroundings surroundings() {
    return Objects.requireNonNull(surroundings, "A Leadership must be a bean.");
  }

  private Duration handOver() {
    return surroundings().settings().handOver();
  }

  /** {@return the path of the election} */
  public String path() {
    return path;
  }

  /** {@return the present term, or empty if this process does not lead} */
  public synchronized Optional<Term> term() {
    return Optional.ofNullable(present).filter(Term::isHeld);
  }

  synchronized Optional<QuorateException> problem() {
    return latch == null ? Optional.empty() : latch.problem();
  }

  /**
   * Joins the election as soon as the application is ready. Spring calls this after it has created
   * all beans.
   *
   * @throws IllegalStateException if a component of {@link #runs} could run in a follower
   */
  @Override
  public synchronized void start() {
    if (!isRunning) {
      components.resolve();
      isRunning = true;
      stopped = false;
      decided = new CompletableFuture<>();
      surroundings().start().whenReady("the election " + path, this::join);
    }
  }

  /** Called by Spring, whose explicit start of a context also starts the components. */
  @Override
  public void onApplicationEvent(ContextStartedEvent event) {
    components.stopUnlessLeading();
  }

  private synchronized void join() {
    if (isRunning && latch == null) {
      QuorateClient client = quorate.client().spi().forRecipes();
      latch =
          quorate
              .leader(path, client.clientName())
              .rank(surroundings().settings().rank())
              .handOver(handOver())
              .onElected(this::elected)
              .onDeposed(this::deposed)
              .start();
      CompletableFuture<Boolean> first = decided;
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
    var unused = surroundings().events().publish(new LeaderElected(term));
    components.start();
  }

  private void deposed(Term term) {
    List<GrantScope> running;
    CompletableFuture<Boolean> idle;
    CompletableFuture<Boolean> done;
    synchronized (this) {
      present = null;
      done = steppedDown;
      running = List.copyOf(scopes);
      idle = withoutCalls;
    }
    LOG.info("This process was deposed as leader of {}.", path);
    running.forEach(GrantScope::revoke);
    CompletableFuture<Void> heard =
        surroundings().events().publish(new LeaderDeposed(term)).exceptionally(logged -> null);
    try {
      components.stop();
      // No interrupt ends these waits, because the next leader begins after them.
      idle.join();
      heard.join();
      surroundings().events().afterLastListener().join();
    } finally {
      done.complete(true);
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
      if (surroundings().start().needsThisThread()) {
        throw new IllegalStateException(
            "No process leads %s before its application is ready, so all would skip this call. Make it in a listener of ApplicationReadyEvent or LeaderElected."
                .formatted(path));
      }
      start();
      first = decided;
    }
    return GrantSource.then(
        first.copy().completeOnTimeout(true, FIRST_RESULT.toMillis(), TimeUnit.MILLISECONDS),
        done -> admit());
  }

  private synchronized @Nullable GrantScope admit() {
    GrantScope scope = term().map(term -> new GrantScope(term, this::ended)).orElse(null);
    if (scope != null) {
      if (scopes.isEmpty()) {
        withoutCalls = new CompletableFuture<>();
      }
      scopes.add(scope);
    }
    return scope;
  }

  private synchronized void ended(GrantScope scope) {
    scopes.remove(scope);
    if (scopes.isEmpty()) {
      withoutCalls.complete(true);
    }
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
    ClientSpi clock = quorate.client().spi();
    long endNanos = clock.nanoTime() + handOver().toNanos();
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
      isRunning = false;
      stopped = true;
    }
    if (leaving != null) {
      CompletableFuture<Void> left = leaving.closeAsync();
      if (Waits.quietly(quorate.client(), done, handOver())) {
        Waits.forEnsemble(quorate.client(), left);
      }
    }
  }

  @Override
  public synchronized boolean isRunning() {
    return isRunning;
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
