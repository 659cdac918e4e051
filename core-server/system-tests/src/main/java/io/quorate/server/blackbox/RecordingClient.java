package io.quorate.server.blackbox;

import io.quorate.client.connection.ClientIo;
import io.quorate.client.connection.ConnectionSecurity;
import io.quorate.client.connection.SessionDriver;
import io.quorate.client.connection.SessionIo;
import io.quorate.client.session.SessionConfig;
import io.quorate.client.session.SessionInput;
import io.quorate.client.session.SessionOutput;
import io.quorate.client.session.SessionOutput.WatchNotice;
import io.quorate.client.session.SessionRequest;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WatchKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A client that makes calls in a loop and records what it receives. It uses the real session, I/O
 * thread and sockets without the facade, so that it sees the zxid of every answer. Everything runs
 * on the I/O thread. Other threads read the history after the client has ended.
 */
final class RecordingClient implements SessionDriver.Sink {
  private static final int OUTSTANDING_MAX = 6;
  private static final int THINK_MILLIS_MAX = 40;
  private static final int SHORT_TIMEOUT_MILLIS_MAX = 1_500;

  private final Random dice;
  private final Workload workload;
  private final AtomicLong knownZxid;
  private final SessionIo io;
  private final SessionDriver driver;
  private final long originNanos = System.nanoTime();
  private final CountDownLatch closed = new CountDownLatch(1);
  private final List<Heard> history = new ArrayList<>();
  private final AtomicLong answers = new AtomicLong();

  // Confined to the I/O thread.
  private long session;
  private long calls;
  private long watches;
  private int outstanding;
  private boolean resting;
  private boolean ended;

  /**
   * @param knownZxid the highest zxid that any client has seen; shared by all clients
   */
  RecordingClient(
      String name,
      List<String> servers,
      Duration sessionTimeout,
      Workload workload,
      Random dice,
      AtomicLong knownZxid) {
    this.dice = dice;
    this.workload = workload;
    this.knownZxid = knownZxid;
    Random own = new Random(dice.nextLong());
    io = new ClientIo(name, ConnectionSecurity.NONE);
    driver =
        new SessionDriver(
            new SessionConfig(servers, sessionTimeout.toMillis(), name, List.of()),
            this::nanos,
            own::nextLong,
            this,
            io);
  }

  private long nanos() {
    return System.nanoTime() - originNanos;
  }

  void start() {
    driver.start();
    io.execute(
        () -> {
          Watch all = new Watch(++watches, Workload.ROOT, true);
          submit(
              new SessionRequest.AddWatch(
                  all.id(), all.path(), WatchKind.PERSISTENT_RECURSIVE, all),
              all,
              Long.MAX_VALUE);
          act();
        });
  }

  /** The number of answers so far. Thread-safe. */
  long answers() {
    return answers.get();
  }

  private void act() {
    if (resting) {
      return;
    }
    for (int burst = 1 + dice.nextInt(3); burst > 0 && outstanding < OUTSTANDING_MAX; burst--) {
      call();
    }
    io.schedule(TimeUnit.MILLISECONDS.toNanos(dice.nextInt(THINK_MILLIS_MAX)), this::act);
  }

  private void call() {
    long deadline =
        dice.nextInt(8) == 0
            ? nanos() + TimeUnit.MILLISECONDS.toNanos(dice.nextInt(SHORT_TIMEOUT_MILLIS_MAX))
            : Long.MAX_VALUE;
    if (dice.nextInt(10) == 0) {
      Watch watch = new Watch(++watches, workload.register(), false);
      ReadOp get = new ReadOp.Get(watch.path());
      submit(new SessionRequest.Read(get, false, watch.id(), watch), watch, deadline);
    } else {
      submit(workload.next(), null, deadline);
    }
  }

  private void submit(SessionRequest request, @Nullable Watch watch, long deadline) {
    outstanding++;
    Call call = new Call(++calls, request, knownZxid.get(), watch);
    driver.submit(new SessionInput.Submit(call, request, deadline));
  }

  // --- what comes --------------------------------------------------------------------------------

  @Override
  public void output(SessionOutput output) {
    if (ended) {
      return;
    }
    if (output instanceof SessionOutput.Complete complete) {
      completed((Call) complete.handle(), complete.outcome());
    } else if (output instanceof WatchNotice notice) {
      told(notice);
    } else if (output instanceof SessionOutput.SessionBegan began) {
      session = began.sessionId();
    } else if (output instanceof SessionOutput.SessionEnded ended) {
      history.add(new Heard.SessionEnded(ended.sessionId(), ended.reason()));
    } else if (output instanceof SessionOutput.Closed) {
      closed.countDown();
    }
  }

  private void completed(Call call, SessionOutput.Outcome outcome) {
    outstanding--;
    if (outcome instanceof SessionOutput.Answered answered) {
      knownZxid.accumulateAndGet(answered.zxid(), Math::max);
      history.add(new Heard.Answered(call, session, answered.result(), answered.zxid()));
      answers.incrementAndGet();
      if (answered.result() instanceof OpResult.Created created) {
        workload.created(created.path());
      }
    } else if (outcome instanceof SessionOutput.Unanswered unanswered) {
      history.add(new Heard.Unanswered(call, unanswered.reason()));
    }
  }

  private void told(WatchNotice notice) {
    Watch watch = (Watch) notice.listener();
    if (notice.event() == null) {
      history.add(new Heard.Resynced(watch));
    } else {
      knownZxid.accumulateAndGet(notice.event().zxid(), Math::max);
      history.add(new Heard.Told(watch, notice.event()));
    }
  }

  @Override
  public void safeUntil(long nanos, long contactNanos) {}

  @Override
  public boolean wantsMore() {
    return true;
  }

  @Override
  public void batchEnded() {}

  // --- the end -----------------------------------------------------------------------------------

  /**
   * Stops calling, waits for the pending calls and closes the session. Returns whether that
   * succeeded in time.
   */
  boolean close(Duration timeout) throws InterruptedException {
    io.execute(
        () -> {
          resting = true;
          driver.submit(new SessionInput.Close(nanos() + timeout.toNanos()));
        });
    return closed.await(timeout.toMillis() * 2, TimeUnit.MILLISECONDS);
  }

  /** Stops the I/O thread as if the process had died. The session is left to expire. */
  void end() {
    CountDownLatch still = new CountDownLatch(1);
    io.execute(
        () -> {
          resting = true;
          ended = true;
          still.countDown();
        });
    try {
      still.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    io.shutDown();
  }

  /** The number of unfinished calls. Valid after the client has ended. */
  int outstanding() {
    return outstanding;
  }

  /** The recorded events. Valid after the client has ended. */
  List<Heard> history() {
    return history;
  }
}
