package io.quorate.spring;

import io.quorate.Quorate;
import io.quorate.client.SessionLoss;
import io.quorate.client.Subscription;
import io.quorate.data.internal.Zxid;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

/**
 * Publishes Quorate's events to the application, in order and on one thread of its own. So a
 * listener may wait for Quorate. Events wait until Spring has registered all listeners.
 * Thread-safe.
 */
public final class QuorateEvents implements SmartLifecycle, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(QuorateEvents.class);

  private final ApplicationEventPublisher application;
  private final ExecutorService thread;
  private final CompletableFuture<Boolean> started = new CompletableFuture<>();
  private final Set<CompletableFuture<Void>> pending = ConcurrentHashMap.newKeySet();
  private final List<Subscription> losses;
  private final CompletableFuture<Boolean> threadEnded = new CompletableFuture<>();
  private volatile boolean running;

  QuorateEvents(Quorate quorate, ApplicationEventPublisher application) {
    this.application = application;
    CustomizableThreadFactory threads = new CustomizableThreadFactory("quorate-events-");
    threads.setDaemon(true);
    this.thread =
        new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), threads) {
          @Override
          protected void terminated() {
            threadEnded.complete(true);
          }
        };
    this.losses =
        List.of(quorate.onGrantLost(this::publishLoss), quorate.client().onSessionLost(this::lost));
  }

  private void lost(SessionLoss loss) {
    LOG.warn(
        "The session {} is lost, together with its locks and its leadership: {}",
        Zxid.format(loss.sessionId()),
        loss.reason());
    publishLoss(loss);
  }

  private void publishLoss(Object loss) {
    var unused = publish(loss);
  }

  /**
   * Queues an event.
   *
   * @param event the event for the listeners of the application
   * @return a future that completes after the listeners or the shutdown. It fails if a listener
   *     throws
   */
  public CompletableFuture<Void> publish(Object event) {
    CompletableFuture<Void> heard = new CompletableFuture<>();
    pending.add(heard);
    try {
      thread.execute(() -> deliver(event, heard));
    } catch (RejectedExecutionException e) {
      heard.complete(null);
    }
    return heard.whenComplete((done, failure) -> pending.remove(heard));
  }

  /** The shutdown completes all events, although a listener may still run. This waits for it. */
  CompletableFuture<Boolean> afterLastListener() {
    return thread.isShutdown() ? threadEnded : CompletableFuture.completedFuture(true);
  }

  private void deliver(Object event, CompletableFuture<Void> heard) {
    try {
      // After the stop, Spring may have destroyed the listeners.
      if (started.join() && running) {
        application.publishEvent(event);
      }
    } catch (RuntimeException | Error e) {
      LOG.error("A listener of {} has failed.", event, e);
      heard.completeExceptionally(e);
    } finally {
      heard.complete(null);
    }
  }

  @Override
  public void start() {
    running = true;
    started.complete(true);
  }

  @Override
  public void stop() {
    running = false;
  }

  @Override
  public boolean isRunning() {
    return running;
  }

  @Override
  public int getPhase() {
    return Integer.MIN_VALUE;
  }

  @Override
  public void close() {
    // Spring closes the client next, which is no loss to report.
    losses.forEach(Subscription::close);
    started.complete(false);
    thread.shutdownNow();
    pending.forEach(heard -> heard.complete(null));
  }
}
