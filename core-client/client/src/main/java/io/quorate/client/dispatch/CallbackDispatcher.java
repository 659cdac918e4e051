package io.quorate.client.dispatch;

import io.quorate.protocol.LogLimit;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs callbacks one at a time and in order, so that an event is delivered before a result that
 * shows the same change.
 *
 * <p>Each task has an <i>owner</i>, for example a listener. If a task runs for longer than {@link
 * #SLOW_NANOS}, another thread continues with the tasks of other owners. A slow callback therefore
 * delays only the tasks of its owner, and occupies one thread. Exceptions of tasks are logged.
 *
 * <p>Thread-safe.
 */
public final class CallbackDispatcher implements SerialExecutor {
  /** After this time, other tasks overtake a running task. */
  public static final long SLOW_NANOS = 100_000_000L;

  /**
   * After this time, the log names a running task. A first call can be slow, as it loads classes.
   */
  static final long LOG_AFTER_NANOS = 1_000_000_000L;

  private static final Logger LOG = LoggerFactory.getLogger(CallbackDispatcher.class);
  private static final long IDLE_SECONDS = 1;

  /** The size of the waiting tasks, in bytes, above which the dispatcher is full. */
  public static final long WAITING_BYTES_MAX = 16 << 20;

  /** The size of a task without the objects that it refers to, in bytes. */
  public static final int TASK_BYTES = 128;

  /** After this time, the log warns once that the executor has not started a task. */
  static final long STARVED_NANOS = 1_000_000_000L;

  /** In this time, the log names at most one slow task and some that failed. */
  private static final long LOG_PERIOD_NANOS = 10_000_000_000L;

  private static final int FAILURES_LOGGED = 10;

  private record Task(Object owner, Runnable action, long bytes) {}

  private final Executor executor;
  private final Executor fallback;
  private final LongSupplier clock;

  /** The threads that are running tasks. */
  private final Set<Thread> threads = ConcurrentHashMap.newKeySet();

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition runnerEnded = lock.newCondition();

  private final LogLimit slowLimit = new LogLimit(1, LOG_PERIOD_NANOS);
  private final LogLimit failureLimit = new LogLimit(FAILURES_LOGGED, LOG_PERIOD_NANOS);
  private final LogLimit noThreadLimit = new LogLimit(1, LOG_PERIOD_NANOS);

  /** Logs only once, because an executor that rejects a task usually rejects all later ones. */
  private final LogLimit refusalLimit = new LogLimit(1, Long.MAX_VALUE);

  private final AtomicBoolean isTimerSet = new AtomicBoolean();
  private volatile @Nullable Executor ownTimer;

  // Guarded by lock.
  private final ArrayDeque<Task> tasks = new ArrayDeque<>();

  /** The owners whose running task was overtaken, with the tasks that wait for it. */
  private final IdentityHashMap<Object, ArrayDeque<Task>> overtaken = new IdentityHashMap<>();

  /** The runner that takes the next task; null if there is none. */
  private @Nullable Runner active;

  private final Set<Runner> runners = new HashSet<>();
  private long waitingBytes;
  private boolean full;
  private boolean starved;

  /**
   * @param executor runs the tasks; null for threads of the dispatcher itself
   * @param clock monotonic nanoseconds
   */
  public CallbackDispatcher(@Nullable Executor executor, LongSupplier clock, String threadName) {
    this.fallback = ownThreads(threadName);
    this.executor = executor == null ? fallback : executor;
    this.clock = clock;
  }

  /** Returns an executor with daemon threads, which end when they are idle. */
  private static Executor ownThreads(String name) {
    AtomicInteger count = new AtomicInteger();
    return new ThreadPoolExecutor(
        0,
        Integer.MAX_VALUE,
        IDLE_SECONDS,
        TimeUnit.SECONDS,
        new SynchronousQueue<>(),
        task -> {
          Thread thread = new Thread(task, name + "-" + count.incrementAndGet());
          thread.setDaemon(true);
          return thread;
        });
  }

  /**
   * Runs a task after all earlier ones, except for slow tasks of other owners.
   *
   * @param owner its text appears in the log if the task is slow or fails
   * @param bytes the size of the objects that the task refers to
   */
  @Override
  public void execute(Object owner, long bytes, Runnable action) {
    Runner start;
    lock.lock();
    try {
      Task task = new Task(owner, action, TASK_BYTES + bytes);
      tasks.add(task);
      waitingBytes += task.bytes();
      start = startIfNeeded();
    } finally {
      lock.unlock();
    }
    launch(start);
    watchUnattended();
  }

  /**
   * Makes this dispatcher call {@link #overtakeSlow} itself, because the I/O thread ends.
   *
   * @param timer runs each task after {@link #SLOW_NANOS}
   */
  public void leaveUnattended(Executor timer) {
    ownTimer = timer;
    watchUnattended();
  }

  private void watchUnattended() {
    Executor timer = ownTimer;
    if (timer != null && isTimerSet.compareAndSet(false, true)) {
      timer.execute(
          () -> {
            isTimerSet.set(false);
            if (overtakeSlow()) {
              watchUnattended();
            }
          });
    }
  }

  /**
   * Lets other tasks overtake a slow one. Also tries again if no thread could start before.
   *
   * @return whether to call this method again soon
   */
  public boolean overtakeSlow() {
    Runner start;
    Object slow = null;
    Runner dropped = null;
    boolean nowStarved = false;
    boolean busy;
    lock.lock();
    try {
      Runner runner = active;
      long now = clock.getAsLong();
      if (runner != null && runner.current != null) {
        boolean late = now - runner.sinceNanos >= SLOW_NANOS;
        if (late && !tasks.isEmpty()) {
          overtaken.putIfAbsent(runner.current.owner(), new ArrayDeque<>());
          active = null;
        }
      }
      start = startIfNeeded();
      if (runner != null && runner.current == null && now - runner.sinceNanos >= STARVED_NANOS) {
        if (ownTimer != null) {
          // An application often shuts its pool down with the client, which drops the waiting
          // tasks.
          dropped = runner;
        } else {
          nowStarved = !starved;
          starved = true;
        }
      }
      busy = active != null;
      for (Runner each : runners) {
        if (each.current != null && !each.logged) {
          busy = true;
          if (now - each.sinceNanos >= LOG_AFTER_NANOS) {
            each.logged = true;
            slow = each.current.owner();
          }
        }
      }
    } finally {
      lock.unlock();
    }
    if (nowStarved) {
      LOG.warn(
          "The executor for callbacks has not started a task for {} ms. Listeners and futures wait"
              + " until one of its threads is free.",
          STARVED_NANOS / 1_000_000);
    }
    if (slow != null && slowLimit.permits(clock.getAsLong())) {
      LOG.warn(
          "A callback has been running for more than {} ms: {}{}",
          LOG_AFTER_NANOS / 1_000_000,
          slow,
          slowLimit.suppressed());
    }
    if (dropped != null) {
      launchOnOwnThread(dropped);
    }
    launch(start);
    return busy;
  }

  /**
   * Whether more than {@link #WAITING_BYTES_MAX} are waiting. Once full, the dispatcher stays full
   * until half of this is left.
   *
   * <p>A full dispatcher still accepts tasks, but the caller should stop producing them.
   */
  public boolean isFull() {
    lock.lock();
    try {
      full = waitingBytes > (full ? WAITING_BYTES_MAX / 2 : WAITING_BYTES_MAX);
      return full;
    } finally {
      lock.unlock();
    }
  }

  /** Whether all tasks have run, except for slow ones that were overtaken. */
  public boolean isIdle() {
    lock.lock();
    try {
      return active == null && tasks.isEmpty();
    } finally {
      lock.unlock();
    }
  }

  /** Whether the calling thread is running a task of this dispatcher. */
  public boolean onCallbackThread() {
    return threads.contains(Thread.currentThread());
  }

  private @Nullable Runner startIfNeeded() {
    if (active != null || tasks.isEmpty()) {
      return null;
    }
    Runner runner = new Runner();
    active = runner;
    runners.add(runner);
    return runner;
  }

  /** Never throws an exception, because the I/O thread would then close its connection. */
  private void launch(@Nullable Runner runner) {
    if (runner == null) {
      return;
    }
    try {
      executor.execute(runner);
      return;
    } catch (RuntimeException | Error e) {
      if (executor != fallback && refusalLimit.permits(clock.getAsLong())) {
        LOG.warn("The executor for callbacks failed. The client uses its own threads instead.", e);
      }
    }
    launchOnOwnThread(runner);
  }

  private void launchOnOwnThread(Runner runner) {
    try {
      fallback.execute(runner);
    } catch (RuntimeException | Error e) {
      abandon(runner);
      if (noThreadLimit.permits(clock.getAsLong())) {
        LOG.error("No thread for callbacks could start. The client keeps trying.", e);
      }
    }
  }

  /** Removes a runner that could not start. The next one takes over its tasks. */
  private void abandon(Runner runner) {
    lock.lock();
    try {
      if (active == runner && runner.current == null) {
        active = null;
        runners.remove(runner);
      }
    } finally {
      lock.unlock();
    }
  }

  // ---- running ----------------------------------------------------------------------------------

  /**
   * Runs tasks while it is the active runner. After it was overtaken, it only finishes the tasks of
   * the slow owner.
   */
  private final class Runner implements Runnable {
    // Guarded by lock.
    /** Null until the executor runs this. */
    private @Nullable Task current;

    /** When the current task started, or when this was given to the executor. */
    private long sinceNanos = clock.getAsLong();

    /** Whether the log has named the current task. */
    private boolean logged;

    @Override
    public void run() {
      Thread thread = Thread.currentThread();
      boolean added = threads.add(thread);
      try {
        for (Task task = next(null); task != null; task = next(task)) {
          runLogged(task);
        }
      } finally {
        if (added) {
          threads.remove(thread);
        }
      }
    }

    private void runLogged(Task task) {
      try {
        task.action().run();
      } catch (Throwable e) {
        if (failureLimit.permits(clock.getAsLong())) {
          LOG.error("A callback failed: {}{}", task.owner(), failureLimit.suppressed(), e);
        }
      }
    }

    /** Returns the task to run after {@code done}; null if this runner should end. */
    private @Nullable Task next(@Nullable Task done) {
      lock.lock();
      try {
        if (done == null && (current != null || active != this)) {
          // The executor has started this after all, but another thread has taken its place.
          return null;
        }
        Task task = done != null && active != this ? nextOfOwner(done.owner()) : nextInOrder();
        if (task == null) {
          runners.remove(this);
          runnerEnded.signalAll();
          return null;
        }
        current = task;
        waitingBytes -= task.bytes();
        sinceNanos = clock.getAsLong();
        logged = false;
        return task;
      } finally {
        lock.unlock();
      }
    }

    /** Returns the next task of an owner that was overtaken. */
    private @Nullable Task nextOfOwner(Object owner) {
      ArrayDeque<Task> waiting = overtaken.get(owner);
      Task task = waiting == null ? null : waiting.pollFirst();
      if (task == null) {
        overtaken.remove(owner);
        if (active == null && !tasks.isEmpty()) {
          active = this;
          return nextInOrder();
        }
      }
      return task;
    }

    private @Nullable Task nextInOrder() {
      while (true) {
        Task task = tasks.pollFirst();
        if (task == null) {
          active = null;
          return null;
        }
        ArrayDeque<Task> waiting = overtaken.get(task.owner());
        if (waiting == null) {
          return task;
        }
        waiting.add(task);
      }
    }
  }

  /** Waits until all tasks have run. Returns false if that takes longer than {@code timeout}. */
  public boolean drain(Duration timeout) throws InterruptedException {
    long left = timeout.toNanos();
    lock.lock();
    try {
      while (!runners.isEmpty() || !tasks.isEmpty()) {
        if (left <= 0) {
          return false;
        }
        left = runnerEnded.awaitNanos(left);
      }
      return true;
    } finally {
      lock.unlock();
    }
  }
}
