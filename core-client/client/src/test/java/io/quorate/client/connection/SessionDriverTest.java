package io.quorate.client.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.session.SessionConfig;
import io.quorate.client.session.SessionInput;
import io.quorate.client.session.SessionOutput;
import io.quorate.client.session.SessionRequest;
import io.quorate.data.internal.WriteOp;
import io.quorate.protocol.Framing;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.protocol.message.ServerMessage.Events;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class SessionDriverTest {
  private static final long CLOSE_DEADLINE_NANOS = 1_000;

  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final List<Object> completed = new ArrayList<>();
  private final List<Runnable> timers = new ArrayList<>();
  private SessionIo.Events connection;
  private long nanos;
  private boolean isEnding;

  /**
   * Found by Fray: a thread that has promised to wake the I/O thread can stall until that has
   * ended.
   */
  @Test
  void callThatWaitsForALateWakeUp_endsWithTheClient() {
    SessionDriver driver =
        new SessionDriver(
            new SessionConfig(List.of("server:1"), 10_000, "test", List.of()),
            () -> nanos,
            () -> 0,
            new Outputs(),
            new Io());
    driver.start();
    tasks.remove().run();
    connection.up();
    connection.received(
        new ServerMessage.SessionOpened(7, new byte[Framing.SECRET_BYTES], 10_000, 7, 100, 1, 0));
    driver.submit(new SessionInput.Close(CLOSE_DEADLINE_NANOS));
    tasks.remove().run();
    SessionRequest write = new SessionRequest.Write(new WriteOp.Delete("/a", WriteOp.ANY_VERSION));
    assertThat(driver.submit(new SessionInput.Submit("call", write, Long.MAX_VALUE))).isTrue();

    nanos = CLOSE_DEADLINE_NANOS;
    timers.get(timers.size() - 1).run();

    assertThat(isEnding).isTrue();
    assertThat(completed).containsExactly("call");
  }

  private final class Outputs implements SessionDriver.Sink {
    @Override
    public void safeUntil(long untilNanos, long contactNanos) {}

    @Override
    public void output(SessionOutput output) {
      isEnding |= output instanceof SessionOutput.Closed;
      if (output instanceof SessionOutput.Complete complete) {
        completed.add(complete.handle());
      }
    }

    @Override
    public boolean wantsMore() {
      return true;
    }

    @Override
    public void batchEnded() {}
  }

  private final class Io implements SessionIo, SessionIo.Link {
    @Override
    public Link connect(String server, Events events) {
      connection = events;
      return this;
    }

    @Override
    public void execute(Runnable task) {
      tasks.add(task);
    }

    @Override
    public Runnable schedule(long delayNanos, Runnable task) {
      timers.add(task);
      return () -> {};
    }

    @Override
    public Runnable keepJvmAlive(String why) {
      return () -> {};
    }

    @Override
    public boolean inThread() {
      return true;
    }

    @Override
    public boolean isEnding() {
      return isEnding;
    }

    @Override
    public void shutDown() {}

    @Override
    public void write(ClientMessage message) {}

    @Override
    public void flush() {}

    @Override
    public void read(boolean wanted) {}

    @Override
    public void close() {}
  }
}
