package io.quorate.recipes.leader;

import io.quorate.client.ClientClosedException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Subscription;
import io.quorate.client.UnavailableException;
import io.quorate.data.internal.Zxid;
import io.quorate.recipes.Grant;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.internal.RecipeMeters;
import io.quorate.recipes.internal.async.Alarms;
import io.quorate.recipes.internal.async.Backoff;
import io.quorate.recipes.internal.async.CurrentProblem;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.async.ListenerChain;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.internal.async.WorkFailedException;
import io.quorate.recipes.internal.process.Announcements;
import io.quorate.recipes.internal.process.FitnessWatch;
import io.quorate.recipes.internal.report.SickCandidate;
import io.quorate.recipes.leader.ElectionMachine.Alarm;
import io.quorate.recipes.leader.ElectionMachine.Denial;
import io.quorate.recipes.lock.internal.LocalQueues;
import io.quorate.recipes.lock.internal.ZnodeGrant;
import io.quorate.recipes.lock.internal.work.RunningWork;
import io.quorate.recipes.lock.internal.work.Tenure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs the effects of an {@link ElectionMachine}, and runs the application's code for each
 * term. Thread-safe.
 */
final class ElectionDriver {
  /**
   * The options and the listeners of a participant.
   *
   * @param task starts the task of a term; null without one
   */
  record Settings(
      int rank,
      Duration minAge,
      Duration handOver,
      Duration lockDelay,
      ListenerChain<Term> onElected,
      ListenerChain<Term> onDeposed,
      @Nullable Function<Term, TaskRun> task) {}

  private record Leadership(Tenure tenure, Term term) {}

  private static final Logger LOG = LoggerFactory.getLogger(ElectionDriver.class);
  private static final Duration PAUSE_FIRST = Duration.ofMillis(100);
  private static final Duration PAUSE_LONGEST = Duration.ofSeconds(30);

  /** Looks for the own id among so many participants. */
  private static final int NAMESAKES = 20;

  final CurrentProblem problem;

  private final QuorateClient client;
  private final ElectionZnodes znodes;
  private final String id;
  private final Executor executor;
  private final Executor listeners;
  private final RecipeMeters meters;
  private final Backoff backoff;
  private final CompletableFuture<Void> left = new CompletableFuture<>();
  private final List<CompletableFuture<Term>> awaiting = new ArrayList<>();
  private volatile @Nullable Leadership leadership;

  /** Null before the start. */
  private @Nullable Participation participation;

  /** The exception for later waiters; null until the close. */
  private @Nullable RuntimeException end;

  ElectionDriver(ElectionZnodes znodes, String id) {
    this.client = znodes.client();
    this.znodes = znodes;
    this.id = id;
    this.executor = client.spi().newSerialExecutor(toString());
    this.listeners = client.spi().newCallbackExecutor("a listener of " + this);
    this.problem = new CurrentProblem(toString(), listeners);
    this.meters = new RecipeMeters(client.spi().meters(), "leader");
    this.backoff = new Backoff(client.spi(), PAUSE_FIRST, PAUSE_LONGEST);
  }

  void start(Settings settings) {
    Subscription jvmAlive =
        settings.task() == null
            ? () -> {}
            : client.spi().keepJvmAlive("quorate-stands for " + znodes.path());
    executor.execute(
        () -> {
          if (end == null) {
            participation = new Participation(settings, jvmAlive);
            participation.join();
          } else {
            jvmAlive.close();
          }
        });
  }

  Optional<Term> term() {
    return Optional.ofNullable(leadership)
        .filter(it -> !it.tenure().isEnding() && it.tenure().isHeld())
        .map(Leadership::term);
  }

  CompletableFuture<Term> whenElected() {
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

  /** Returns a future that completes when the ensemble has confirmed the leaving. */
  CompletableFuture<Void> leave() {
    executor.execute(() -> leaveNow(new IllegalStateException(this + " is closed")));
    return left.copy();
  }

  /** Waits for the end of the term, at most the hand-over time. Returns whether it has ended. */
  boolean awaitHandOver() {
    Leadership present = leadership;
    if (present != null) {
      present.tenure().close();
    }
    return present == null || present.tenure().dealtWith().isDone();
  }

  @Override
  public String toString() {
    return "participant '" + id + "' of " + znodes.path();
  }

  private void leaveNow(RuntimeException why) {
    if (end != null) {
      return;
    }
    end = why;
    awaiting.forEach(waiter -> waiter.completeExceptionally(why));
    awaiting.clear();
    if (participation == null) {
      left.complete(null);
    } else {
      participation.leave();
    }
  }

  /** Everything that exists from the start to the close. Confined to the executor. */
  private final class Participation implements ElectionMachine.Effects {
    private final Settings settings;
    private final Subscription jvmAlive;
    private final ElectionMachine machine;
    private final Alarms<Alarm> alarms;
    private final StandbyPlace standby;
    private CompletableFuture<?> request = CompletableFuture.completedFuture(true);

    /** A grant that came while this participant was leaving. */
    private @Nullable ZnodeGrant unwanted;

    private int waiterReads;
    private Subscription health = () -> {};
    private Subscription illness = () -> {};
    private Subscription taskProblem = () -> {};

    Participation(Settings settings, Subscription jvmAlive) {
      this.settings = settings;
      this.jvmAlive = jvmAlive;
      this.machine = new ElectionMachine(this, settings.rank(), settings.minAge());
      this.alarms = new Alarms<>(client, executor, machine::onAlarm);
      this.standby =
          new StandbyPlace(
              client, znodes.path(), id, executor, machine::onRoomChanged, this::withdraw);
    }

    void join() {
      machine.onStart();
      awaitSession();
      health = FitnessWatch.of(client).follow(executor, now -> machine.onHealth(now.passes()));
    }

    void leave() {
      List.of(jvmAlive, health, illness, taskProblem).forEach(Subscription::close);
      alarms.clearAll();
      machine.onLeave();
    }

    /** Also looks for its own id. It has not queued yet, so it does not find itself. */
    private void awaitSession() {
      Runnable answered = () -> machine.onFirstSession(Math.max(1, client.sessionId()));
      Futures.then(
          new ElectionZnodes(client.spi().withoutRequestTimeout(), znodes.path()).queued(NAMESAKES),
          executor,
          all -> {
            all.stream().filter(other -> other.id().equals(id)).forEach(this::warnOfNamesake);
            answered.run();
          },
          failure -> {
            if (failure instanceof ClientClosedException closed) {
              leaveNow(closed);
            } else {
              answered.run(); // Queueing fails for the same reason, and reports it.
            }
          });
    }

    private void warnOfNamesake(Participant other) {
      LOG.warn(
          "The participant id '{}' in {} is also used by session {}. Ids should be unique.",
          id,
          znodes.path(),
          Zxid.format(other.sessionId()));
    }

    @Override
    public void request(String label, boolean mayWait) {
      CompletableFuture<ZnodeGrant> answer =
          LocalQueues.alone(
              client,
              znodes.request(label, id, settings.lockDelay(), meters),
              mayWait ? Waits.ENDLESS : Duration.ZERO);
      request = answer;
      Futures.then(answer, executor, this::onGranted, this::onDenied);
    }

    @Override
    public void withdraw() {
      request.cancel(false);
    }

    @Override
    public void waitAs(@Nullable String label) {
      standby.waitAs(label);
    }

    @Override
    public boolean mustStandBy() {
      return standby.isOutside();
    }

    @Override
    public void readHolder() {
      Futures.then(
          znodes.holder(),
          executor,
          holder -> machine.onHolderRead(holder.isPresent()),
          this::onDenied);
    }

    @Override
    public void readNextWaiter() {
      alarms.clear(Alarm.NEXT_LOOK);
      int mine = ++waiterReads;
      Futures.then(
          znodes.nextWaiter().exceptionally(failure -> ""),
          executor,
          next -> {
            if (mine == waiterReads) {
              machine.onNextWaiterRead(next);
            }
          },
          never -> {});
    }

    @Override
    public boolean handOver() {
      Tenure tenure = Objects.requireNonNull(leadership).tenure();
      if (tenure.isAboutToEnd()) {
        return false;
      }
      LOG.warn("The {} is unhealthy, and hands over to another one.", ElectionDriver.this);
      var unused = tenure.releaseAsync();
      return true;
    }

    @Override
    public void showIllness(boolean isIll) {
      illness.close();
      if (isIll) {
        illness =
            SickCandidate.announce(client, znodes.path(), id, FitnessWatch.of(client).reason());
      }
    }

    @Override
    public Duration nextBackoff() {
      return backoff.next();
    }

    @Override
    public void resetBackoff() {
      backoff.reset();
    }

    @Override
    public void set(Alarm alarm, Duration delay) {
      alarms.set(alarm, delay);
    }

    @Override
    public void left() {
      Leadership present = leadership;
      Grant held = present == null ? unwanted : present.tenure();
      if (held == null) {
        left.complete(null);
      } else {
        Futures.then(held.releaseAsync(), executor, left::complete, left::completeExceptionally);
      }
    }

    private void onDenied(Throwable failure) {
      if (failure instanceof ClientClosedException closed) {
        leaveNow(closed);
      }
      if (machine.hasLeft() || failure instanceof CancellationException) {
        machine.onDenied(Denial.WITHDRAWN);
      } else if (failure instanceof WaitTimeoutException
          || failure instanceof UnavailableException) {
        machine.onDenied(Denial.TEMPORARY);
      } else {
        problem.set((QuorateException) failure);
        machine.onDenied(Denial.PROBLEM);
      }
    }

    private void onGranted(ZnodeGrant grant) {
      Runnable stop = () -> leaveNow(RunningWork.refusal("the leadership of " + znodes.path()));
      if (!RunningWork.of(client).addTask(grant, () -> executor.execute(stop))) {
        stop.run();
      }
      if (machine.hasLeft()) {
        unwanted = grant;
      } else {
        beginTerm(new Tenure(client, grant, settings.handOver(), executor));
      }
      machine.onGranted();
    }

    private void beginTerm(Tenure tenure) {
      problem.set(null);
      Term term = new Term(tenure, id);
      leadership = new Leadership(tenure, term);
      Function<Term, TaskRun> task = settings.task();
      TaskRun run = task == null ? null : task.apply(term);
      if (run != null) {
        tenure.keepUntil(run.ended());
      }
      CompletableFuture<Void> elected = settings.onElected().tell(term, listeners);
      announce(tenure, elected);
      tenure.begin(
          elected,
          () -> {
            CompletableFuture<Void> told = settings.onDeposed().tell(term, listeners);
            return run == null ? told : CompletableFuture.allOf(told, run.cancel());
          });
      Futures.then(tenure.over(), executor, done -> onTermOver(tenure.failure()), never -> {});
      awaiting.forEach(waiter -> waiter.complete(term));
      awaiting.clear();
    }

    /** Callers learn of a term after the application, and of its end before it. */
    private void announce(Tenure mine, CompletableFuture<Void> elected) {
      Announcements announcements = Announcements.of(client);
      mine.beforeEnd(() -> announcements.end(znodes.path(), mine.fencingToken()));
      Futures.then(
          elected,
          executor,
          done -> {
            if (!mine.isAboutToEnd()) {
              announcements.begin(znodes.path(), mine.fencingToken());
            }
          },
          failure -> {});
    }

    private void onTermOver(@Nullable Throwable failure) {
      leadership = null;
      if (failure != null && !machine.hasLeft()) {
        QuorateException shown =
            new WorkFailedException("A listener or the task of " + ElectionDriver.this, failure);
        problem.set(shown);
        taskProblem.close();
        taskProblem =
            client
                .spi()
                .schedule(
                    WorkFailedException.SHOWN, () -> executor.execute(() -> problem.end(shown)));
      }
      machine.onTermOver(failure != null);
    }
  }
}
