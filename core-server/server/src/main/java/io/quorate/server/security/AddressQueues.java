package io.quorate.server.security;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.quorate.server.threads.Worker;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs expensive tasks for clients that are not authenticated yet. The tasks of one address run one
 * at a time, and addresses take turns. An address with many tasks therefore delays mostly itself.
 *
 * <p>Its threads start when they are needed and end when they are idle. Thread-safe.
 */
final class AddressQueues {
  /** The order of the tasks of one address. */
  enum Order {
    OLDEST_FIRST,
    /**
     * For clients that give up after a time. In a long queue, the oldest task is the one whose
     * client is about to leave, so none would finish in time.
     */
    NEWEST_FIRST
  }

  private final Worker threads;
  private final Order order;

  /** The waiting tasks of each address that is being served or pauses. Guarded by this. */
  private final Map<String, NavigableMap<Long, Task>> queues = new HashMap<>();

  private long lastNumber;

  /** Leaves its queue when its connection closes, so the limit on connections bounds the queues. */
  private final class Task implements ChannelFutureListener {
    private final long number = ++lastNumber;
    private final Channel channel;
    private final String address;
    private final Supplier<Duration> work;

    Task(Channel channel, Supplier<Duration> work) {
      this.channel = channel;
      this.address = Remote.address(channel);
      this.work = work;
    }

    @Override
    public void operationComplete(ChannelFuture closed) {
      remove(this);
    }
  }

  AddressQueues(String threadName, int threadCount, Order order) {
    this.order = order;
    threads = new Worker(threadName, threadCount);
  }

  /**
   * Adds a task for a connection. It is dropped if the connection closes before its turn.
   *
   * @param work returns the pause before the next task of this address
   */
  synchronized void add(Channel channel, Supplier<Duration> work) {
    Task task = new Task(channel, work);
    if (!queues.containsKey(task.address)) {
      serveAfter(Duration.ZERO, task.address);
    }
    queues.computeIfAbsent(task.address, any -> new TreeMap<>()).put(task.number, task);
    channel.closeFuture().addListener(task);
  }

  private synchronized void remove(Task task) {
    Map<Long, Task> queue = queues.get(task.address);
    if (queue != null) {
      queue.remove(task.number);
    }
  }

  private void serveAfter(Duration pause, String address) {
    threads.after(pause, () -> serve(address));
  }

  private void serve(String address) {
    Task task = next(address);
    if (task != null) {
      Duration pause = Duration.ZERO;
      try {
        pause = task.work.get();
      } finally {
        serveAfter(pause, address);
      }
    }
  }

  private synchronized @Nullable Task next(String address) {
    NavigableMap<Long, Task> queue = queues.get(address);
    if (queue == null || queue.isEmpty()) {
      queues.remove(address);
      return null;
    }
    Task task =
        (order == Order.OLDEST_FIRST ? queue.pollFirstEntry() : queue.pollLastEntry()).getValue();
    task.channel.closeFuture().removeListener(task);
    return task;
  }
}
