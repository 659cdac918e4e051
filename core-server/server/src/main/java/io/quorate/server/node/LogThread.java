package io.quorate.server.node;

import io.quorate.server.base.FaultHandler;
import io.quorate.server.replication.Effect;
import io.quorate.server.replication.Input;
import io.quorate.server.threads.Threads;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The thread that writes and syncs the log. It writes everything that the node submits during a
 * sync with the next one (group commit).
 *
 * <p>After a storage error, the thread tells the fault handler and completes nothing more (R16).
 */
public final class LogThread implements StoragePort, AutoCloseable {
  /** Time without work after which the storage settles. */
  private static final long IDLE_MILLIS = 20;

  /** Ends the thread. The node never submits an empty list. */
  private static final List<Effect.Storage> END = List.of();

  private final BlockingQueue<List<Effect.Storage>> submitted = new LinkedBlockingQueue<>();
  private final StorageWorker worker;
  private final Consumer<List<Input>> completions;
  private final FaultHandler faults;
  private final String name;

  /** Done when the thread has ended, or before it starts. */
  private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);

  /**
   * @param completions takes completed work in the order of submission; called on this thread
   */
  public LogThread(
      int nodeId, StorageWorker worker, Consumer<List<Input>> completions, FaultHandler faults) {
    this.worker = worker;
    this.completions = completions;
    this.faults = faults;
    name = "quorate-" + nodeId + "-log";
  }

  public void start() {
    running = Threads.start(name, this::run);
  }

  @Override
  public void submit(List<Effect.Storage> effects) {
    submitted.add(effects);
  }

  private void run() {
    try {
      List<List<Effect.Storage>> taken = new ArrayList<>();
      while (!taken.contains(END)) {
        taken.clear();
        taken.add(takeFirst());
        submitted.drainTo(taken);
        List<Input> done = worker.execute(taken.stream().flatMap(List::stream).toList());
        if (!done.isEmpty()) {
          completions.accept(done);
        }
      }
      worker.settle();
    } catch (Throwable e) {
      faults.fatal(name, e);
    }
  }

  private List<Effect.Storage> takeFirst() throws InterruptedException {
    List<Effect.Storage> first = submitted.poll(IDLE_MILLIS, TimeUnit.MILLISECONDS);
    if (first == null) {
      worker.settle();
      first = submitted.take();
    }
    return first;
  }

  /** Drops the work that has not begun, and waits for the end of the thread. */
  public void kill() {
    submitted.clear();
    close();
  }

  /** Finishes the submitted work, and waits for the end of the thread. */
  @Override
  public void close() {
    submitted.add(END);
    running.join();
  }
}
