package io.quorate.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoop;
import io.quorate.client.Subscription;
import io.quorate.server.base.NodeClock;
import io.quorate.server.threads.Threads;
import io.quorate.server.transport.Await;
import io.quorate.server.transport.EventLoops;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The order of tasks on a real event loop. Only the tasks advance the clock. */
class FairSchedulerTest {
  private final EventLoops loops = EventLoops.start("turns", 1);
  private final EventLoop loop = loops.next();
  private final AtomicLong nanos = new AtomicLong();
  private final StringBuffer order = new StringBuffer();
  private final FairScheduler scheduler =
      new FairScheduler(
          loop,
          new NodeClock() {
            @Override
            public long monotonicNanos() {
              return nanos.get();
            }

            @Override
            public long wallMillis() {
              return 0;
            }
          });

  @AfterEach
  void stop() {
    loops.close();
  }

  @Test
  void manyShortTasks_giveWayAfterOneTurn() {
    String turn = "a".repeat(FairScheduler.TASKS_PER_TURN);

    loop.execute(
        () -> {
          queue("a", 2 * turn.length(), Duration.ZERO);
          queue("b", 2, Duration.ZERO);
        });

    assertOrder(turn + "bb" + turn);
  }

  @Test
  void longTasks_giveWayAfterEachOne() {
    loop.execute(
        () -> {
          queue("a", 3, FairScheduler.TURN);
          queue("b", 2, FairScheduler.TURN);
          queue("c", 3, Duration.ZERO);
        });

    assertOrder("abcccaba");
  }

  /** A timer without a delay runs when the loop has read its sockets. */
  @Test
  void senderThatArrivesDuringALongTask_isNext() {
    loop.execute(
        () -> {
          scheduler
              .of("a")
              .execute(
                  () -> {
                    var unused =
                        Threads.after(loop, Duration.ZERO, () -> queue("b", 1, Duration.ZERO));
                  });
          queue("a", 3, FairScheduler.TURN);
        });

    assertOrder("abaa");
  }

  @Test
  void timer_waitsBehindEarlierTasks_whichCanStillCancelIt() {
    loop.execute(
        () -> {
          FairScheduler.UserQueue userQueue = scheduler.of("a");
          Subscription timeout = userQueue.after(Duration.ZERO, () -> order.append("timeout"));
          var unused = userQueue.after(Duration.ZERO, () -> order.append("!"));
          queue("a", 3, FairScheduler.TURN);
          userQueue.execute(timeout::close);
        });

    assertOrder("aaa!");
  }

  @Test
  void shutdown_runsAllTasks() {
    loop.execute(
        () -> {
          queue("a", 100, FairScheduler.TURN);
          scheduler.close();
          queue("b", 1, FairScheduler.TURN);
        });
    loops.close();

    assertOrder("a".repeat(100) + "b");
  }

  private void queue(String sender, int tasks, Duration each) {
    for (int i = 0; i < tasks; i++) {
      scheduler
          .of(sender)
          .execute(
              () -> {
                nanos.addAndGet(each.toNanos());
                order.append(sender);
              });
    }
  }

  private void assertOrder(String expected) {
    Await.until(order::toString, () -> order.length() >= expected.length());
    assertThat(order).hasToString(expected);
  }
}
