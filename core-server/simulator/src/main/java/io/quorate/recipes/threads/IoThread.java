package io.quorate.recipes.threads;

import io.quorate.client.connection.SessionIo;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.protocol.message.ServerMessage.Events;
import io.quorate.server.node.MemoryServer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Replaces Netty's event loop. Like that, it can drop a task that arrives while it ends. */
final class IoThread implements SessionIo {
  private record Timer(long dueNanos, Runnable task) {}

  private final Stage stage;
  private final MemoryServer server;
  private final Thread thread = new Thread(this::run, "I/O");

  // Guarded by this.
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final List<Timer> timers = new ArrayList<>();
  private boolean hasTakenLastTask;
  private boolean hasEnded;

  private volatile boolean isEnding;

  IoThread(Stage stage, MemoryServer server) {
    this.stage = stage;
    this.server = server;
    thread.start();
  }

  private void run() {
    for (Runnable task = next(); task != null; task = next()) {
      task.run();
      stage.count(-1);
    }
    synchronized (this) {
      hasEnded = true;
    }
  }

  private synchronized @Nullable Runnable next() {
    while (tasks.isEmpty() && !isEnding) {
      try {
        wait();
      } catch (InterruptedException e) {
        throw new IllegalStateException("Nothing may interrupt the I/O thread.", e);
      }
    }
    hasTakenLastTask = tasks.isEmpty();
    return tasks.poll();
  }

  @Override
  public synchronized void execute(Runnable task) {
    if (hasEnded) {
      throw new RejectedExecutionException("The I/O thread has ended.");
    }
    offer(task);
  }

  private synchronized void offer(Runnable task) {
    if (!hasTakenLastTask) {
      stage.count(1);
      tasks.add(task);
      notifyAll();
    }
  }

  @Override
  public synchronized Runnable schedule(long delayNanos, Runnable task) {
    Timer timer = new Timer(stage.nanos() + delayNanos, task);
    timers.add(timer);
    startDueTimers();
    return () -> cancel(timer);
  }

  private synchronized void cancel(Timer timer) {
    timers.remove(timer);
  }

  synchronized void startDueTimers() {
    List<Timer> due =
        timers.stream()
            .filter(timer -> timer.dueNanos() - stage.nanos() <= 0 && !isEnding)
            .sorted(Comparator.comparingLong(Timer::dueNanos))
            .toList();
    timers.removeAll(due);
    due.forEach(timer -> offer(timer.task()));
  }

  @Override
  public Runnable keepJvmAlive(String why) {
    return () -> {};
  }

  @Override
  public boolean inThread() {
    return thread.equals(Thread.currentThread());
  }

  @Override
  public boolean isEnding() {
    return isEnding;
  }

  @Override
  public void shutDown() {
    isEnding = true;
  }

  @Override
  public Link connect(String address, Events events) {
    offer(events::up);
    return new MemoryLink(events);
  }

  /** Confined to the I/O thread. */
  private final class MemoryLink implements Link {
    private final Events events;
    private final Consumer<List<ClientMessage>> toServer;
    private final List<ClientMessage> queued = new ArrayList<>();
    private boolean isClosed;

    MemoryLink(Events events) {
      this.events = events;
      toServer = server.connect(messages -> offer(() -> receive(messages)));
    }

    private void receive(List<ServerMessage> messages) {
      if (!isClosed) {
        messages.forEach(events::received);
        events.idle();
      }
    }

    @Override
    public void write(ClientMessage message) {
      queued.add(message);
    }

    @Override
    public void flush() {
      if (!queued.isEmpty()) {
        toServer.accept(List.copyOf(queued));
        queued.clear();
      }
    }

    @Override
    public void read(boolean wanted) {
      // No race sends enough to fill the client's memory.
    }

    @Override
    public void close() {
      flush();
      isClosed = true;
    }
  }
}
