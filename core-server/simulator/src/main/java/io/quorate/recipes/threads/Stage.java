package io.quorate.recipes.threads;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.read.ListAppender;
import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.client.connection.ClientPlatform;
import io.quorate.server.node.MemoryServer;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.slf4j.LoggerFactory;

/**
 * A server and its clients for one race. The threads are real, but time passes only in {@link
 * #advance}.
 */
final class Stage implements AutoCloseable {
  static final Duration SESSION_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration STEP = Duration.ofMillis(500);
  private static final int STEPS_MAX = 20;

  static {
    // Fray can suspend a thread inside the initializer of BigDecimal. The run hangs if another
    // thread then needs that class, as Duration.dividedBy does.
    var unused = BigDecimal.ONE;
  }

  /** The part of one thread in a race. */
  interface Actor {
    void act() throws Exception;
  }

  private final MemoryServer server = new MemoryServer();
  private final List<QuorateClient> clients = new ArrayList<>();
  private final List<IoThread> ioThreads = new ArrayList<>();
  private final Logger log = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
  private final ListAppender<ILoggingEvent> logged = new ListAppender<>();

  /** Not volatile, so that Fray does not spend its choices on each reading of the clock. */
  private long nanos;

  /** The tasks that the threads of the clients have yet to finish. Guarded by this. */
  private int tasks;

  Stage() {
    log.detachAndStopAllAppenders();
    logged.start();
    log.addAppender(logged);
  }

  /** Returns a new client with a session. */
  Quorate connect() throws InterruptedException {
    IoThread io = new IoThread(this, server);
    Random random = new Random(clients.size());
    ClientPlatform platform =
        new ClientPlatform(this::nanos, random::nextLong, random::nextLong, io, this::runCallbacks);
    QuorateClient client =
        QuorateClient.builder("server:1")
            .clientName("client " + clients.size())
            .sessionTimeout(SESSION_TIMEOUT)
            .spi()
            .platform(security -> platform)
            .build();
    clients.add(client);
    ioThreads.add(io);
    settle();
    return Quorate.on(client);
  }

  /** Runs a task of a client on a new thread. */
  void runCallbacks(Runnable task) {
    count(1);
    new Thread(
            () -> {
              task.run();
              count(-1);
            },
            "callbacks")
        .start();
  }

  /** Runs each actor on its own thread, and then waits until the clients are idle. */
  void race(Actor... actors) throws InterruptedException, ExecutionException {
    List<FutureTask<Boolean>> running = new ArrayList<>();
    for (Actor actor : actors) {
      FutureTask<Boolean> task =
          new FutureTask<>(
              () -> {
                actor.act();
                return true;
              });
      running.add(task);
      new Thread(task, "actor " + running.size()).start();
    }
    for (FutureTask<Boolean> task : running) {
      task.get();
    }
    settle();
  }

  long nanos() {
    return nanos;
  }

  /** Lets time pass at once. The timers that are due run beside the caller. */
  void advance(Duration time) {
    nanos += time.toNanos();
    ioThreads.forEach(IoThread::startDueTimers);
  }

  /** Lets time pass in small steps until a future is done, and returns its value. */
  <T> T await(Future<T> future) throws InterruptedException, ExecutionException {
    settle();
    for (int i = 0; i < STEPS_MAX && !future.isDone(); i++) {
      advance(STEP);
      settle();
    }
    assertThat(future).isDone();
    return future.get();
  }

  /** Waits until no thread of a client has work. */
  synchronized void settle() throws InterruptedException {
    while (tasks > 0) {
      wait();
    }
  }

  synchronized void count(int moreTasks) {
    tasks += moreTasks;
    if (tasks == 0) {
      notifyAll();
    }
  }

  /**
   * Closes the clients, and fails if one has logged an error, such as the exception of a callback,
   * or has not closed in time.
   */
  @Override
  public void close() {
    clients.forEach(QuorateClient::close);
    for (ILoggingEvent event : logged.list) {
      if (event.getLevel().isGreaterOrEqual(Level.ERROR)
          || event.getMessage().contains("did not close")) {
        throw new AssertionError(
            event.getFormattedMessage(),
            event.getThrowableProxy() instanceof ThrowableProxy it ? it.getThrowable() : null);
      }
    }
  }
}
