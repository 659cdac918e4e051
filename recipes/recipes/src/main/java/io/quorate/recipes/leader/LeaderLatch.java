package io.quorate.recipes.leader;

import io.quorate.client.ClientClosedException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Subscription;
import io.quorate.client.UnavailableException;
import io.quorate.data.internal.Zxid;
import io.quorate.recipes.LockHolder;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.internal.Backoff;
import io.quorate.recipes.internal.CurrentProblem;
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
import io.quorate.recipes.internal.work.RunningWork;
import io.quorate.recipes.internal.work.Tenure;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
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
  private volatile @Nullable Function<Term, TaskRun> whileLeading;
  private final Setup setup = new Setup();
  private volatile Subscription jvmAlive = () -> {};

  private volatile @Nullable Tenure tenure;
  private volatile @Nullable Term term;

  // Confined to the serial executor.
  private final List<CompletableFuture<Term>> awaiting = new ArrayList<>();
  private @Nullable CompletableFuture<ZnodeGrant> attempt;
  private Subscription retry = () -> {};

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
   * until the last listener has returned, at most the time of {@link #handOver}.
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
   * Sets how long the next leader waits for {@code onDeposed}. It does not wait if this process has
   * lost its session, unless there is a {@link #lockDelay}.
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
   * Runs a task in each term. When the task returns, this process steps down and queues again,
   * after an exception with a pause.
   *
   * <p>The JVM keeps running until this or the client is closed.
   *
   * @param executor runs the task
   * @param task interrupted when the term ends. Unless the leadership was lost, the next leader
   *     waits until it has returned, even beyond the time of {@link #handOver}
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
    executor.execute(
        () -> {
          reportNamesakes();
          queue();
        });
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
   * {@return all participants in the order in which they will lead, the leader first}
   *
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public List<Participant> participants() throws InterruptedException {
    return Waits.forAnswer(client, toString(), this::participantsAsync);
  }

  /** {@return the result of {@link #participants} as a future} */
  public CompletableFuture<List<Participant>> participantsAsync() {
    return participants(Integer.MAX_VALUE);
  }

  private CompletableFuture<List<Participant>> participants(int most) {
    return queue(client)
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
   * hand-over time and the request timeout. If a {@link #whileLeading} task still runs then, this
   * process keeps its place until the task returns. Never throws.
   */
  @Override
  public void close() {
    CompletableFuture<Void> end = closeAsync();
    Tenure present = tenure;
    if (present != null) {
      present.close();
    }
    if (present == null || !present.isWorking()) {
      Waits.forEnsemble(client, end);
    }
  }

  @Override
  public String toString() {
    return "participant '" + id + "' of " + path;
  }

  // ---- from here on confined to the serial executor ---------------------------------------------

  /** Read before it queues itself, so that it does not find itself. */
  private void reportNamesakes() {
    Futures.then(
        participants(NAMESAKES),
        executor,
        all ->
            all.stream()
                .filter(other -> other.id().equals(id))
                .forEach(
                    other ->
                        LOG.warn(
                            "The participant id '{}' in {} is also used by session {}. Ids should"
                                + " be unique.",
                            id,
                            path,
                            Zxid.format(other.sessionId()))),
        failure -> {}); // queueing fails for the same reason, and reports it
  }

  private void queue() {
    if (end == null) {
      AcquireRequest request =
          new AcquireRequest(
                  "leadership of " + path,
                  path,
                  RequestNames.PARTICIPANT,
                  new LockPolicy(client, path, lockDelay),
                  meters)
              .data(id.getBytes(StandardCharsets.UTF_8));
      attempt = LocalQueues.alone(client, request, Waits.ENDLESS);
      Futures.then(attempt, executor, this::onGranted, this::onRefused);
    }
  }

  private void queueAfter(Duration away) {
    retry = client.spi().schedule(away, () -> executor.execute(this::queue));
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
    mine.begin(
        onElected.tell(next, listeners),
        () -> {
          CompletableFuture<Void> told = onDeposed.tell(next, listeners);
          return run == null ? told : CompletableFuture.allOf(told, run.cancel());
        });
    Futures.then(mine.over(), executor, done -> onTermOver(mine), failure -> {});
    awaiting.forEach(waiter -> waiter.complete(next));
    awaiting.clear();
  }

  private void onTermOver(Tenure last) {
    tenure = null;
    term = null;
    if (last.hasFailed()) {
      queueAfter(pause.next());
    } else {
      pause.reset();
      queue();
    }
  }

  private void onRefused(Throwable refusal) {
    attempt = null;
    if (end != null) {
      left.complete(null);
    } else if (refusal instanceof ClientClosedException closed) {
      leave(closed);
    } else {
      problem.set((QuorateException) refusal);
      queueAfter(pause.next());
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
    Tenure present = tenure;
    if (present != null) {
      Futures.then(present.releaseAsync(), executor, left::complete, left::completeExceptionally);
    } else if (attempt != null) {
      attempt.cancel(false);
    } else {
      retry.close();
      left.complete(null);
    }
  }
}
