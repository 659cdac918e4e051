package io.quorate.recipes.leader;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.UnavailableException;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.internal.Numbers;
import io.quorate.recipes.internal.Setup;
import io.quorate.recipes.internal.async.ListenerChain;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.lock.internal.RequestNames;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Takes part in an election from {@link #start} to {@link #close}. After each term it queues again.
 *
 * <p>A process can be paused between any two instructions, so {@link #isLeader} may be outdated.
 * Protect the writes of a leader with the {@link Term}'s fencing token or guard.
 *
 * <p>The participant with the highest {@link #rank} leads next. A process waits in the queue only
 * while its health check passes, see {@code Quorate.health}. A leader whose check fails steps down
 * when another participant has waited for 3 s, and later with each repetition. If all processes are
 * unhealthy, one of them leads.
 *
 * <p>Listeners run one at a time. The calls of {@link #onElected} and {@link #onDeposed} strictly
 * alternate.
 *
 * <p>Thread-safe; see the {@linkplain io.quorate.recipes rules for threads and failures}.
 */
// ElectionMachine has the states and the rules.
public final class LeaderLatch implements AutoCloseable {
  private final QuorateClient client;
  private final String id;
  private final ElectionZnodes znodes;
  private final ElectionDriver driver;
  private final Setup setup = new Setup();
  private final ListenerChain<Term> onElected = new ListenerChain<>();
  private final ListenerChain<Term> onDeposed = new ListenerChain<>();

  private volatile Duration handOver = Duration.ofSeconds(10);
  private volatile Duration lockDelay = Duration.ZERO;
  private volatile int rank;
  private volatile Duration minAge = Duration.ofSeconds(30);
  private volatile @Nullable Function<Term, TaskRun> whileLeading;

  /**
   * Only for {@code Quorate.leader}.
   *
   * @param client the client that sends the requests
   * @param path the path of the election
   * @param id shown to the other participants
   * @hidden
   */
  public LeaderLatch(QuorateClient client, String path, String id) {
    this.client = Objects.requireNonNull(client, "client");
    this.znodes = new ElectionZnodes(client, RequestNames.validPath(path, "an election"));
    if (id.isEmpty()) {
      throw new IllegalArgumentException("the id of a participant is empty");
    }
    this.id = id;
    this.driver = new ElectionDriver(znodes, id);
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
    driver.start(
        new ElectionDriver.Settings(
            rank, minAge, handOver, lockDelay, onElected, onDeposed, whileLeading));
    return this;
  }

  /** {@return the path of the election} */
  public String path() {
    return znodes.path();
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
    return driver.term();
  }

  /**
   * {@return why this process can't take part, for example a missing permission} After a listener
   * or the task has failed, it has that exception as its cause until the next term, or for ten
   * minutes.
   */
  public Optional<QuorateException> problem() {
    return driver.problem.get();
  }

  /**
   * Adds a listener for problems.
   *
   * @param listener gets the present {@link #problem} and each new one
   * @return this
   */
  public LeaderLatch onProblem(Consumer<? super QuorateException> listener) {
    driver.problem.listen(listener);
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
        () -> problem().map(Throwable::getMessage).orElseGet(znodes::whoLeads));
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
    return driver.whenElected();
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
    return znodes.leader();
  }

  /**
   * {@return the leader and the healthy participants, in the order of their queue} In a large
   * election, only the highest ranks queue. The others follow by rank, and have the token 0.
   *
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public List<Participant> participants() throws InterruptedException {
    return Waits.forAnswer(client, toString(), this::participantsAsync);
  }

  /** {@return the result of {@link #participants} as a future} */
  public CompletableFuture<List<Participant>> participantsAsync() {
    return znodes.participants();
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
    return znodes.depose();
  }

  /**
   * Leaves the election like {@link #close}, without waiting.
   *
   * @return a future that completes when the ensemble has confirmed it
   */
  public CompletableFuture<Void> closeAsync() {
    setup.end();
    return driver.leave();
  }

  /**
   * Leaves the election. If this process leads, {@code onDeposed} runs first. Waits at most the
   * hand-over time and the request timeout. If a listener or the task still runs then, this process
   * keeps its place until it returns. Never throws.
   */
  @Override
  public void close() {
    CompletableFuture<Void> end = closeAsync();
    if (driver.awaitHandOver()) {
      Waits.forEnsemble(client, end);
    }
  }

  @Override
  public String toString() {
    return driver.toString();
  }
}
