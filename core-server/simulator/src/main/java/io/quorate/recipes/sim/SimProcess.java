package io.quorate.recipes.sim;

import io.quorate.client.connection.SessionIo;
import io.quorate.protocol.NativeCodec;
import io.quorate.protocol.ProtocolException;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.sim.SimEnvironment;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * One incarnation of a process in simulated time. It has an I/O thread, a callback thread, a clock,
 * timers and connections. It can die, or be paused while its clock and the network keep running.
 */
final class SimProcess implements SessionIo {
  private static final long MILLI = RandomStream.MILLI;

  /** The longest time between two checks for due timers. The clock may run fast or jump. */
  private static final long POLL_NANOS = 250 * MILLI;

  private record Timer(long dueNanos, long number, Runnable task) {}

  /** One thread: what it is to do, in order. */
  private final class TaskQueue implements Executor {
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();

    @Override
    public void execute(Runnable task) {
      executeAfter(0, task);
    }

    void executeAfter(long delayNanos, Runnable task) {
      environment.after(
          delayNanos,
          () -> {
            if (!dead) {
              tasks.add(task);
              work();
            }
          });
    }

    void runNext() {
      current = this;
      try {
        tasks.remove().run();
      } finally {
        current = null;
      }
      afterEach.run();
    }
  }

  private final SimEnvironment environment;
  private final int number;
  private final SimEnvironment.Clock clock;
  private final RandomStream random;
  private final Runnable afterEach;
  private final TaskQueue io = new TaskQueue();
  private final TaskQueue callbacks = new TaskQueue();
  private final List<TaskQueue> queues = List.of(io, callbacks);
  private final List<SimLink> links = new ArrayList<>();
  private final PriorityQueue<Timer> timers =
      new PriorityQueue<>(Comparator.comparingLong(Timer::dueNanos).thenComparing(Timer::number));
  private @Nullable TaskQueue current;
  private long nextTimer;
  private long pollAtNanos = Long.MAX_VALUE;
  private long pausedUntilNanos;
  private boolean dead;
  private boolean ending;

  /**
   * @param number the number of the program in the simulated network
   * @param clock the clock of its machine
   * @param afterEach called after each task, outside of the process
   */
  SimProcess(
      SimEnvironment environment,
      int number,
      SimEnvironment.Clock clock,
      RandomStream random,
      Runnable afterEach) {
    this.environment = environment;
    this.number = number;
    this.clock = clock;
    this.random = random;
    this.afterEach = afterEach;
  }

  // ---- lifecycle --------------------------------------------------------------------------------

  boolean isDead() {
    return dead;
  }

  /** Whether the process has done all work that is due by now. */
  boolean isAwake() {
    return !dead && environment.nowNanos() >= pausedUntilNanos;
  }

  /** Whether the client has closed, so that the process has nothing left to do. */
  boolean isOver() {
    return dead || ending;
  }

  void die() {
    dead = true;
    for (SimLink link : List.copyOf(links)) {
      link.end();
    }
  }

  void pause(long nanos) {
    pausedUntilNanos = Math.max(pausedUntilNanos, environment.nowNanos() + nanos);
    environment.after(pausedUntilNanos - environment.nowNanos(), this::work);
  }

  void wake() {
    pausedUntilNanos = 0;
    work();
  }

  /** Breaks all its connections. */
  void cut() {
    for (SimLink link : List.copyOf(links)) {
      link.cut();
    }
  }

  /** Interleaves the two threads at random. */
  private void work() {
    while (isAwake()) {
      pollTimers();
      List<TaskQueue> busy = queues.stream().filter(queue -> !queue.tasks.isEmpty()).toList();
      if (busy.isEmpty()) {
        return;
      }
      busy.get(busy.size() == 1 ? 0 : random.below(busy.size())).runNext();
    }
  }

  // ---- time -------------------------------------------------------------------------------------

  long nanos() {
    return clock.nanos();
  }

  private void pollTimers() {
    List<Runnable> due = new ArrayList<>();
    for (Timer timer = timers.peek(); timer != null; timer = timers.peek()) {
      long left = timer.dueNanos() - nanos();
      if (left > 0) {
        pollAfter(Math.min(left - left / 16 + 1_000, POLL_NANOS));
        break;
      }
      due.add(timers.remove().task());
    }
    // After a pause, the process may handle the received messages before or after its overdue
    // timers.
    if (!due.isEmpty() && !io.tasks.isEmpty() && random.oneIn(2)) {
      due.addAll(io.tasks);
      io.tasks.clear();
    }
    io.tasks.addAll(due);
  }

  private void pollAfter(long delayNanos) {
    long at = environment.nowNanos() + delayNanos;
    if (at < pollAtNanos) {
      pollAtNanos = at;
      environment.after(
          delayNanos,
          () -> {
            if (at == pollAtNanos) {
              pollAtNanos = Long.MAX_VALUE;
            }
            work();
          });
    }
  }

  // ---- for the client ---------------------------------------------------------------------------

  /** Runs callbacks, usually at once and sometimes after a scheduling delay. */
  Executor callbacks() {
    return task ->
        callbacks.executeAfter(random.oneIn(20) ? random.between(0, 20 * MILLI) : 1_000, task);
  }

  @Override
  public void execute(Runnable task) {
    if (ending) {
      throw new RejectedExecutionException("the I/O thread has ended");
    }
    io.execute(task);
  }

  @Override
  public Runnable schedule(long delayNanos, Runnable task) {
    Timer timer = new Timer(nanos() + delayNanos, nextTimer++, task);
    if (!ending) {
      timers.add(timer);
      pollAfter(Math.min(delayNanos - delayNanos / 16 + 1_000, POLL_NANOS));
    }
    return () -> timers.remove(timer);
  }

  @Override
  public Runnable keepJvmAlive(String why) {
    return () -> {};
  }

  @Override
  public boolean inThread() {
    return current == io;
  }

  @Override
  public boolean isEnding() {
    return ending;
  }

  @Override
  public void shutDown() {
    ending = true;
    timers.clear();
  }

  @Override
  public Link connect(String server, Events events) {
    SimLink link = new SimLink(events);
    links.add(link);
    link.connection =
        environment.connect(
            number, Integer.parseInt(server.substring(server.indexOf(':') + 1)), link);
    return link;
  }

  /** Messages on a simulated connection. */
  private final class SimLink implements Link, SimEnvironment.Listener {
    private final Events events;
    private final List<ClientMessage> queued = new ArrayList<>();
    private SimEnvironment.@Nullable Connection connection;
    private boolean up;
    private boolean closed;
    private boolean idleDue;

    SimLink(Events events) {
      this.events = events;
    }

    @Override
    public void write(ClientMessage message) {
      if (up) {
        queued.add(message);
      }
    }

    @Override
    public void flush() {
      SimEnvironment.Connection to = connection;
      if (to != null) {
        queued.forEach(message -> to.send(NativeCodec.encode(message)));
      }
      queued.clear();
    }

    @Override
    public void read(boolean wanted) {
      // A simulated connection never fills the client's memory.
    }

    @Override
    public void close() {
      flush();
      end();
    }

    void end() {
      closed = true;
      up = false;
      links.remove(this);
      if (connection != null) {
        connection.close();
      }
    }

    void cut() {
      if (connection != null) {
        connection.cut();
      }
    }

    @Override
    public void opened() {
      hear(
          () -> {
            up = true;
            events.up();
          });
    }

    @Override
    public void received(byte[] message) {
      hear(
          () -> {
            events.received(decode(message));
            if (!idleDue) {
              idleDue = true;
              io.execute(
                  () -> {
                    idleDue = false;
                    events.idle();
                  });
            }
          });
    }

    private ServerMessage decode(byte[] message) {
      try {
        return NativeCodec.decodeServer(ByteBuffer.wrap(message));
      } catch (ProtocolException e) {
        throw environment.violation(
            "Z13 OnlyLegalMessages", number, String.valueOf(e.getMessage()));
      }
    }

    @Override
    public void closed(String reason) {
      hear(
          () -> {
            up = false;
            links.remove(this);
            events.down(reason);
            events.idle();
          });
    }

    private void hear(Runnable event) {
      io.execute(
          () -> {
            if (!closed) {
              event.run();
            }
          });
    }
  }
}
