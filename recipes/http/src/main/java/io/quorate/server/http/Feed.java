package io.quorate.server.http;

import static java.util.concurrent.CompletableFuture.failedFuture;

import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.client.Watch;
import io.quorate.client.WatchScope;
import io.quorate.recipes.internal.async.Futures;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One watch that the waiting requests of a user share. When a change wakes thousands of them, they
 * also share one read.
 *
 * @param <S> the state that they read
 */
final class Feed<S> {
  /** No event tells that a permission is gone. */
  private static final Duration READ_AGAIN = Duration.ofSeconds(15);

  private final FairScheduler.UserQueue userQueue;
  private final Supplier<CompletableFuture<S>> reader;
  private final Consumer<Feed<S>> whenUnused;
  private final Watch watch;
  private final Subscription states;
  private final Subscription timer;

  /** The cursors that wait for a change, with their next steps. A change visits no others. */
  private final Map<Cursor, Runnable> asleep = new LinkedHashMap<>();

  private int cursors;
  private long changes;
  private CompletableFuture<?> lastRead;
  private @Nullable Throwable broken;

  /** The read that has not begun yet, if there is one. */
  private @Nullable CompletableFuture<S> queued;

  Feed(
      FairScheduler.UserQueue userQueue,
      QuorateClient client,
      String path,
      WatchScope scope,
      Supplier<CompletableFuture<S>> reader,
      Consumer<Feed<S>> whenUnused) {
    this.userQueue = userQueue;
    this.reader = reader;
    this.whenUnused = whenUnused;
    watch = client.watch(path, scope, event -> wake()).onEnd(this::fail);
    lastRead =
        watch
            .awaitAsync()
            .exceptionally(
                failure -> {
                  fail(Futures.unwrap(failure));
                  return null;
                });
    // A read fails if this server stays without a quorum, and the client can go to another one.
    states = client.onStateChange(state -> wake());
    timer = userQueue.every(READ_AGAIN, this::wake);
  }

  Cursor open() {
    cursors++;
    return new Cursor();
  }

  /** What one request has seen of the feed. It reads and waits in turn, never both at once. */
  final class Cursor {
    private static final long NOTHING = -1;

    /** The number of changes before its last read. */
    private long seen = NOTHING;

    private Cursor() {}

    /** Returns the result of a read that begins after this call, in a task of its own. */
    CompletableFuture<S> read() {
      seen = changes;
      return userQueue.nextAfter(Feed.this.read());
    }

    /** Runs a step as soon as the state may differ from that of the last read. */
    void afterChange(Runnable step) {
      if (seen == changes) {
        asleep.put(this, step);
      } else {
        step.run();
      }
    }

    /** Acts like a change, but only for this cursor. */
    void wake() {
      seen = NOTHING;
      Runnable step = asleep.remove(this);
      if (step != null) {
        userQueue.execute(step);
      }
    }

    /** Call this exactly once. */
    void close() {
      asleep.remove(this);
      if (--cursors == 0) {
        watch.close();
        states.close();
        timer.close();
        whenUnused.accept(Feed.this);
      }
    }
  }

  boolean isBroken() {
    return broken != null;
  }

  private void wake() {
    changes++;
    asleep.values().forEach(userQueue::execute);
    asleep.clear();
  }

  private void fail(Throwable failure) {
    broken = failure;
    wake();
  }

  private CompletableFuture<S> read() {
    if (queued != null) {
      return queued;
    }
    CompletableFuture<S> read =
        lastRead
            .thenCompose(done -> userQueue.next())
            .thenCompose(
                turn -> {
                  queued = null;
                  return broken == null ? reader.get() : failedFuture(broken);
                });
    queued = read;
    lastRead = read.handle((state, failure) -> null);
    return read;
  }
}
