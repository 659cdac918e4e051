package io.quorate.recipes.leader;

import io.quorate.client.ClientClosedException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Subscription;
import io.quorate.client.UnavailableException;
import io.quorate.data.internal.Zxid;
import io.quorate.recipes.LockHolder;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.internal.Announcements;
import io.quorate.recipes.internal.Backoff;
import io.quorate.recipes.internal.CurrentProblem;
import io.quorate.recipes.internal.FitnessWatch;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.ListenerChain;
import io.quorate.recipes.internal.Numbers;
import io.quorate.recipes.internal.RecipeMeters;
import io.quorate.recipes.internal.Setup;
import io.quorate.recipes.internal.Waits;
import io.quorate.recipes.internal.lock.AcquireRequest;
import io.quorate.recipes.internal.lock.LocalQueues;
import io.quorate.recipes.internal.lock.LockPolicy;
import io.quorate.recipes.internal.lock.LockQueue;
import io.quorate.recipes.internal.lock.QueueEntry;
import io.quorate.recipes.internal.lock.QueueInspector;
import io.quorate.recipes.internal.lock.RequestNames;
import io.quorate.recipes.internal.lock.RequestType;
import io.quorate.recipes.internal.lock.ZnodeGrant;
import io.quorate.recipes.internal.report.SickCandidate;
import io.quorate.recipes.internal.work.RunningWork;
import io.quorate.recipes.internal.work.Tenure;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes part in an election from {@link #start} to {@link #close}. After each term it queues again.
 *
 * <p>A process can be paused between any two instructions, so {@link #isLeader} may be outdated.
 * Protect the writes of a leader with the {@link Term}'s fencing token or guard.
 *
 * <p>The participant with the highest {@link #rank} leads next. A process waits in the queue only
 * while its health check passes, see {@code Quorate.health}. A leader whose check fails steps down
 * when another participant has waited for 3 s. If all processes are unhealthy, one of them leads.
 *
 * <p>Listeners run one at a time. The calls of {@link #onElected} and {@link #onDeposed} strictly
 * alternate.
 *
 * <p>Thread-safe; see the {@linkplain io.quorate.recipes rules for threads and failures}.
 */
public final class LeaderLatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderLatch.class);
  private static final Duration PAUSE_FIRST = Duration.ofMillis(100);
  private static final Duration PAUSE_LONGEST = Duration.ofSeconds(30);

  /** How long a wait that timed out may read the leader for its message. */
  private static final Duration TIME_TO_EXPLAIN = Duration.ofMillis(500);

  /** An unhealthy leader must see the same waiter in so many looks, a second apart. */
  private static final int LOOKS = 4;

  /** Looks for the own id among so many participants. */
  private static final int NAMESAKES = 20;

  private final QuorateClient client;
  private final String path;
  private final String id;
  private final Executor executor;
  private final Executor listeners;
  private final ListenerChain<Term> onElected = new ListenerChain<>();
  private final ListenerChain<Term> onDeposed = new ListenerChain<>();
  private final CurrentProblem problem;
  private final RecipeMeters meters;
  private final Backoff pause;
  private final CompletableFuture<Void> left = new CompletableFuture<>();

  private volatile Duration handOver = Duration.ofSeconds(10);
  private volatile Duration lockDelay = Duration.ZERO;
  private volatile int rank;
  private volatile Duration minAge = Duration.ofSeconds(30);
  private volatile @Nullable Function<Term, TaskRun> whileLeading;
  private final Setup setup = new Setup();
  private volatile Subscription jvmAlive = () -> {};

  private volatile @Nullable Tenure tenure;
  private volatile @Nullable Term term;

  // Confined to the serial executor.
  private final List<CompletableFuture<Term>> awaiting = new ArrayList<>();
  private @Nullable CompletableFuture<ZnodeGrant> attempt;

  /** The label with which the attempt waits; null if it only takes a vacant leadership. */
  private @Nullable String queuedAs;

  /** Null until the first health check. */
  private @Nullable Boolean isHealthy;

  /** Its first session, which tells how new this process is; 0 until then. */
  private long firstSession;

  private boolean isMature;

  /** Whether a term or an illness has ended lately. A deposed leader must not return at once. */
  private boolean comesLast;

  private boolean isPausing;
  private boolean seeksSuccessor;
  private Subscription health = () -> {};
  private Subscription ageing = () -> {};
  private Subscription illness = () -> {};

  /** The exception for later waiters; null until the close. */
  private @Nullable RuntimeException end;

  /**
   * Use {@code Quorate.leader}.
   *
   * @param client the client that sends the requests
   * @param path the path of the election
   * @param id shown to the other participants
   */
  public LeaderLatch(QuorateClient client, String path, String id) {
    this.client = Objects.requireNonNull(client, "client");
    this.path = RequestNames.validPath(path, "an election");
    if (id.isEmpty()) {
      throw new IllegalArgumentException("the id of a participant is empty");
    }
    this.id = id;
    this.executor = client.spi().newSerialExecutor(toString());
    this.listeners = client.spi().newCallbackExecutor("a listener of " + this);
    this.problem = new CurrentProblem(toString(), listeners);
    this.meters = new RecipeMeters(client.spi().meters(), "leader");
    this.pause = new Backoff(client.spi(), PAUSE_FIRST, PAUSE_LONGEST);
  }

  /**
   * Adds a listener for the election of this process. If the listener throws, this process steps
   * down, and queues again after a pause.
   *
   * @param listener gets each new term
   * @return this
   */
  public LeaderLatch onElected(Consumer<? super Term> listener) {
    setup.allow(this, "onElected");
    onElected.add(listener);
    return this;
  }

  /**
   * Adds a listener for the end of a term. If the leadership was not lost, the next leader waits
   * until the last listener has returned, however long that takes.
   *
   * @param listener gets each term that has ended, after {@code onElected} has returned
   * @return this
   */
  public LeaderLatch onDeposed(Consumer<? super Term> listener) {
    setup.allow(this, "onDeposed");
    onDeposed.add(listener);
    return this;
  }

  /**
   * Sets how long {@link #close} waits for {@code onDeposed} and the task, and after which time a
   * warning reports them. The next leader waits until they have returned, or until an operator runs
   * {@code quorate break}.
   *
   * @param atMost zero or more; 10 s by default
   * @return this
   * @throws IllegalArgumentException if the time is negative
   */
  public LeaderLatch handOver(Duration atMost) {
    setup.allow(this, "handOver");
    handOver = Numbers.notNegative("the hand-over time", atMost);
    return this;
  }

  /**
   * Sets for how long nobody leads after a leader has lost its session, so that its {@code
   * onDeposed} can finish.
   *
   * @param delay zero by default. It applies to the terms of this participant, and all others wait
   *     for it
   * @return this
   * @throws IllegalArgumentException if the time is negative
   */
  public LeaderLatch lockDelay(Duration delay) {
    setup.allow(this, "lockDelay");
    lockDelay = Numbers.notNegative("the lock delay", delay);
    return this;
  }

  /**
   * Prefers this participant at the next change of the leader. It never deposes a leader. Among
   * equal ranks, the newest process that has reached the {@link #minAge} leads next. So a rolling
   * deployment changes the leader at most twice if it stops the oldest process first.
   *
   * <p>Participants of other libraries and languages have no rank, and lead when their turn comes.
   *
   * @param number zero or more; zero by default
   * @return this
   * @throws IllegalArgumentException if the number is negative
   */
  public LeaderLatch rank(int number) {
    setup.allow(this, "rank");
    rank = Numbers.inRange("a rank", number, 0, Integer.MAX_VALUE);
    return this;
  }

  /**
   * Sets for how long this participant comes after the older ones of its {@link #rank}, so that a
   * process in a crash loop is not preferred. After each of its terms, and after a failed health
   * check, it comes last for this time.
   *
   * @param age zero or more; 30 s by default
   * @return this
   * @throws IllegalArgumentException if the time is negative
   */
  public LeaderLatch minAge(Duration age) {
    setup.allow(this, "minAge");
    minAge = Numbers.notNegative("the minimum age", age);
    return this;
  }

  /**
   * Runs a task in each term. When the task returns, this process steps down and queues again,
   * after an exception with a pause.
   *
   * <p>The JVM keeps running until this or the client is closed.
   *
   * @param executor runs the task
   * @param task interrupted when the term ends. Unless the leadership was lost, the next leader
   *     waits until it has returned
   * @return this
   */
  public LeaderLatch whileLeading(Executor executor, LeaderTask task) {
    setup.allow(this, "whileLeading");
    Objects.requireNonNull(executor, "executor");
    Objects.requireNonNull(task, "task");
    whileLeading = term -> TaskRun.start(executor, task, term);
    return this;
  }

  /**
   * Joins the election. Does not wait, also if no server is there yet.
   *
   * @return this
   */
  public LeaderLatch start() {
    setup.start(this);
    if (whileLeading != null) {
      jvmAlive = client.spi().keepJvmAlive("quorate-stands for " + path);
    }
    executor.execute(this::join);
    return this;
  }

  /** {@return the path of the election} */
  public String path() {
    return path;
  }

  /** {@return the id of this participant} */
  public String id() {
    return id;
  }

  /** {@return whether this process leads, as far as it can know} */
  public boolean isLeader() {
    return term().isPresent();
  }

  /** {@return the present term; empty if this process does not lead} */
  public Optional<Term> term() {
    Tenure present = tenure;
    return present == null || present.isEnding() || !present.isHeld()
        ? Optional.empty()
        : Optional.ofNullable(term);
  }

  /** {@return why this process can't take part, for example a missing permission} */
  public Optional<QuorateException> problem() {
    return problem.get();
  }

  /**
   * Adds a listener for problems.
   *
   * @param listener gets the present {@link #problem} and each new one
   * @return this
   */
  public LeaderLatch onProblem(Consumer<? super QuorateException> listener) {
    problem.listen(listener);
    return this;
  }

  /**
   * Waits until this process leads; {@code onElected} may not have run yet.
   *
   * @param timeout the longest time to wait
   * @return the term of this process
   * @throws WaitTimeoutException if another one led all the time, or a {@link #problem} lasted;
   *     says which
   * @throws UnavailableException if no server answered in time
   * @throws IllegalStateException if this participant is not started, or is closed
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public Term await(Duration timeout) throws InterruptedException {
    return Waits.untilReady(
        client,
        this + " to lead",
        timeout,
        this::awaitAsync,
        () -> problem().map(Throwable::getMessage).orElseGet(this::whoLeads));
  }

  /**
   * {@return a future of the term in which this process leads} Ending the future changes nothing
   * else.
   *
   * @throws IllegalStateException if this participant is not started
   */
  public CompletableFuture<Term> awaitAsync() {
    if (!setup.hasEnded()) {
      throw new IllegalStateException(this + " has not been started");
    }
    CompletableFuture<Term> elected = new CompletableFuture<>();
    executor.execute(
        () -> {
          Optional<Term> present = term();
          if (present.isPresent()) {
            elected.complete(present.get());
          } else if (end != null) {
            elected.completeExceptionally(end);
          } else {
            awaiting.removeIf(CompletableFuture::isDone);
            awaiting.add(elected);
          }
        });
    return elected;
  }

  private String whoLeads() {
    QuorateClient brief = client.withRequestTimeout(TIME_TO_EXPLAIN);
    return leader(brief)
        .thenCombine(
            queue(brief).first(any -> true),
            (leader, holder) ->
                leader
                    .map(it -> it.id() + " leads, session " + Zxid.format(it.sessionId()))
                    .or(() -> holder.map(it -> "nobody leads, because a lock is held by " + it))
                    .orElse("nobody leads"))
        .exceptionally(
            failure -> "who leads could not be read: " + Futures.unwrap(failure).getMessage())
        .join();
  }

  /**
   * {@return the present leader; empty if there is none} Nobody leads while a client of Quorate
   * holds a lock on the path. A lock holder of another library counts as the leader.
   *
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public Optional<Participant> leader() throws InterruptedException {
    return Waits.forAnswer(client, toString(), this::leaderAsync);
  }

  /** {@return the result of {@link #leader} as a future} */
  public CompletableFuture<Optional<Participant>> leaderAsync() {
    return leader(client);
  }

  private CompletableFuture<Optional<Participant>> leader(QuorateClient asking) {
    return queue(asking)
        .first(LeaderLatch::mayLead)
        .thenApply(first -> first.map(LeaderLatch::participant));
  }

  /**
   * {@return the leader and the healthy participants, in the order of their queue}
   *
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public List<Participant> participants() throws InterruptedException {
    return Waits.forAnswer(client, toString(), this::participantsAsync);
  }

  /** {@return the result of {@link #participants} as a future} */
  public CompletableFuture<List<Participant>> participantsAsync() {
    return participants(client, Integer.MAX_VALUE);
  }

  private CompletableFuture<List<Participant>> participants(QuorateClient asking, int most) {
    return queue(asking)
        .read(all -> all.requests().stream().filter(LeaderLatch::mayLead).limit(most).toList())
        .thenApply(all -> all.stream().map(LeaderLatch::participant).toList());
  }

  private QueueInspector queue(QuorateClient asking) {
    return new QueueInspector(asking, path, LockQueue.Group.LOCKS);
  }

  private static boolean mayLead(QueueEntry request) {
    return request.type().mayLead();
  }

  private static Participant participant(LockHolder client) {
    return new Participant(client.clientName(), client.fencingToken(), client.sessionId());
  }

  /**
   * Makes the present leader step down. It queues again. Works without {@link #start}.
   *
   * @return the leader that was asked, which leads until its {@code onDeposed} has returned; empty
   *     if there is none, or if it uses another library and cannot be asked
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public Optional<Participant> depose() throws InterruptedException {
    return Waits.forAnswer(client, toString(), this::deposeAsync);
  }

  /** {@return the result of {@link #depose} as a future} */
  public CompletableFuture<Optional<Participant>> deposeAsync() {
    return queue(client)
        .recall(type -> type == RequestType.ELECTION)
        .thenApply(asked -> asked.stream().findFirst().map(LeaderLatch::participant));
  }

  /**
   * Leaves the election like {@link #close}, without waiting.
   *
   * @return a future that completes when the ensemble has confirmed it
   */
  public CompletableFuture<Void> closeAsync() {
    setup.end();
    executor.execute(() -> leave(new IllegalStateException(this + " is closed")));
    return left.copy();
  }

  /**
   * Leaves the election. If this process leads, {@code onDeposed} runs first. Waits at most the
   * hand-over time and the request timeout. If a listener or the task still runs then, this process
   * keeps its place until it returns. Never throws.
   */
  @Override
  public void close() {
    CompletableFuture<Void> end = closeAsync();
    Tenure present = tenure;
    if (present != null) {
      present.close();
    }
    if (present == null || present.dealtWith().isDone()) {
      Waits.forEnsemble(client, end);
    }
  }

  @Override
  public String toString() {
    return "participant '" + id + "' of " + path;
  }

  // ---- from here on confined to the serial executor ---------------------------------------------

  private void join() {
    if (end != null) {
      return;
    }
    isMature = minAge.isZero();
    age();
    awaitSession();
    health =
        FitnessWatch.of(client)
            .follow(
                executor,
                now -> {
                  if (now.passes() && Boolean.FALSE.equals(isHealthy)) {
                    demote();
                  }
                  if (now.passes()) {
                    illness.close();
                  } else if (end == null && !Boolean.FALSE.equals(isHealthy)) {
                    illness =
                        SickCandidate.announce(client, path, id, FitnessWatch.of(client).reason());
                  }
                  isHealthy = now.passes();
                  step();
                });
  }

  private void demote() {
    comesLast = true;
    age();
  }

  private void age() {
    ageing.close();
    ageing =
        later(
            minAge,
            () -> {
              isMature = true;
              comesLast = false;
            });
  }

  /** Also looks for its own id. It has not queued yet, so it does not find itself. */
  private void awaitSession() {
    Futures.then(
        participants(client.spi().withoutRequestTimeout(), NAMESAKES),
        executor,
        all -> {
          all.stream().filter(other -> other.id().equals(id)).forEach(this::warnOfNamesake);
          onAnswered();
        },
        failure -> {
          if (failure instanceof ClientClosedException closed) {
            leave(closed);
          } else {
            onAnswered(); // Queueing fails for the same reason, and reports it.
          }
        });
  }

  private void warnOfNamesake(Participant other) {
    LOG.warn(
        "The participant id '{}' in {} is also used by session {}. Ids should be unique.",
        id,
        path,
        Zxid.format(other.sessionId()));
  }

  private void onAnswered() {
    firstSession = Math.max(1, client.sessionId());
    step();
  }

  private void step() {
    if (end != null || isHealthy == null || firstSession == 0 || isPausing) {
      return;
    }
    String label =
        comesLast
            ? RequestNames.ranked(0, false, 0)
            : RequestNames.ranked(rank, isMature, firstSession);
    Tenure present = tenure;
    if (present != null) {
      if (!isHealthy && !seeksSuccessor) {
        seekSuccessor(present, "", 0);
      }
    } else if (attempt != null) {
      if (queuedAs != null && !(isHealthy && label.equals(queuedAs))) {
        attempt.cancel(false);
      }
    } else if (isHealthy) {
      queuedAs = label;
      queue(label, Waits.ENDLESS);
    } else {
      leadIfVacant();
    }
  }

  private void queue(String label, Duration timeout) {
    AcquireRequest request =
        new AcquireRequest(
                "leadership of " + path,
                path,
                label,
                new LockPolicy(client, path, lockDelay),
                meters)
            .data(id.getBytes(StandardCharsets.UTF_8));
    attempt = LocalQueues.alone(client, request, timeout);
    Futures.then(attempt, executor, this::onGranted, this::onRefused);
  }

  /** An unhealthy process stays out of the queue, because the leader takes each waiter as fit. */
  private void leadIfVacant() {
    isPausing = true;
    Futures.then(
        queue(client).first(any -> true),
        executor,
        holder -> {
          if (holder.isPresent() || end != null) {
            stepAfter(FitnessWatch.INTERVAL);
          } else {
            isPausing = false;
            queuedAs = null;
            queue(RequestNames.PARTICIPANT, Duration.ZERO);
          }
        },
        this::onRefused);
  }

  /**
   * Steps down if the next waiter stays. After the failure of a shared database, it leaves the
   * queue before the last look.
   */
  private void seekSuccessor(Tenure mine, String waiter, int looks) {
    seeksSuccessor = mine.equals(tenure) && Boolean.FALSE.equals(isHealthy);
    if (!seeksSuccessor) {
      return;
    }
    Futures.then(
        LockQueue.read(client, path)
            .thenApply(LeaderLatch::nextWaiter)
            .exceptionally(failure -> ""),
        executor,
        next -> {
          int seen = next.isEmpty() ? 0 : next.equals(waiter) ? looks + 1 : 1;
          if (seen >= LOOKS && Boolean.FALSE.equals(isHealthy)) {
            LOG.warn("The {} is unhealthy, and hands over to another one.", this);
            var unused = mine.releaseAsync();
          }
          later(FitnessWatch.INTERVAL, () -> seekSuccessor(mine, next, seen));
        },
        failure -> {});
  }

  private static String nextWaiter(LockQueue queue) {
    return queue.requests().stream()
        .filter(LeaderLatch::mayLead)
        .skip(1)
        .map(QueueEntry::name)
        .findFirst()
        .orElse("");
  }

  private void stepAfter(Duration away) {
    isPausing = true;
    later(away, () -> isPausing = false);
  }

  private Subscription later(Duration delay, Runnable action) {
    Runnable then =
        () -> {
          action.run();
          step();
        };
    return client.spi().schedule(delay, () -> executor.execute(then));
  }

  private void onGranted(ZnodeGrant grant) {
    Runnable stop = () -> leave(RunningWork.refusal("the leadership of " + path));
    if (!RunningWork.of(client).addTask(grant, () -> executor.execute(stop))) {
      stop.run();
    }
    attempt = null;
    if (end != null) {
      Futures.then(grant.releaseAsync(), executor, left::complete, left::completeExceptionally);
      return;
    }
    problem.set(null);
    Tenure mine = new Tenure(client, grant, handOver, executor);
    Term next = new Term(mine, id);
    tenure = mine;
    term = next;
    Function<Term, TaskRun> starter = whileLeading;
    TaskRun run = starter == null ? null : starter.apply(next);
    if (run != null) {
      mine.keepUntil(run.ended());
    }
    CompletableFuture<Void> elected = onElected.tell(next, listeners);
    announce(mine, elected);
    mine.begin(
        elected,
        () -> {
          CompletableFuture<Void> told = onDeposed.tell(next, listeners);
          return run == null ? told : CompletableFuture.allOf(told, run.cancel());
        });
    Futures.then(mine.over(), executor, done -> onTermOver(mine), failure -> {});
    awaiting.forEach(waiter -> waiter.complete(next));
    awaiting.clear();
    step();
  }

  /** Callers learn of a term after the application, and of its end before it. */
  private void announce(Tenure mine, CompletableFuture<Void> elected) {
    Announcements announcements = Announcements.of(client);
    mine.beforeEnd(() -> announcements.end(path, mine.fencingToken()));
    Futures.then(
        elected,
        executor,
        done -> {
          if (!mine.isAboutToEnd()) {
            announcements.begin(path, mine.fencingToken());
          }
        },
        failure -> {});
  }

  private void onTermOver(Tenure last) {
    tenure = null;
    term = null;
    if (end != null) {
      return;
    }
    demote();
    if (last.hasFailed()) {
      stepAfter(pause.next());
    } else {
      pause.reset();
      step();
    }
  }

  private void onRefused(Throwable refusal) {
    attempt = null;
    if (end != null) {
      left.complete(null);
    } else if (refusal instanceof ClientClosedException closed) {
      leave(closed);
    } else if (refusal instanceof CancellationException) {
      step();
    } else if (refusal instanceof WaitTimeoutException || refusal instanceof UnavailableException) {
      stepAfter(FitnessWatch.INTERVAL);
    } else {
      problem.set((QuorateException) refusal);
      stepAfter(pause.next());
    }
  }

  private void leave(RuntimeException why) {
    if (end != null) {
      return;
    }
    end = why;
    awaiting.forEach(waiter -> waiter.completeExceptionally(why));
    awaiting.clear();
    jvmAlive.close();
    health.close();
    illness.close();
    ageing.close();
    Tenure present = tenure;
    if (present != null) {
      Futures.then(present.releaseAsync(), executor, left::complete, left::completeExceptionally);
    } else if (attempt != null) {
      attempt.cancel(false);
    } else {
      left.complete(null);
    }
  }
}
