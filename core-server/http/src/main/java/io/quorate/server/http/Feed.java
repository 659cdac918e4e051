package io.quorate.server.http;

import static java.util.concurrent.CompletableFuture.failedFuture;

import io.netty.channel.EventLoop;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.client.Watch;
import io.quorate.client.WatchScope;
import io.quorate.recipes.internal.Settled;
import io.quorate.server.threads.Threads;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One watch that the waiting requests of a user share. When a change wakes thousands of them, they
 * also share one read.
 *
 * @param <S> the state that they read
 */
final class Feed<S> {
  /**
   * No event tells that a permission is gone. Streams also use this to show that they are alive.
   */
  private static final Duration READ_AGAIN = Duration.ofSeconds(15);

  private final EventLoop loop;
  private final Function<String, CompletableFuture<S>> reader;
  private final Consumer<Feed<S>> whenUnused;
  private final Set<Runnable> listeners = new LinkedHashSet<>();
  private final Watch watch;
  private final Subscription states;
  private final ScheduledFuture<?> timer;

  /** The reads that have not begun, by the revision that their followers have. */
  private final Map<String, CompletableFuture<S>> queued = new HashMap<>();

  private CompletableFuture<?> lastRead;
  private @Nullable Throwable broken;

  /**
   * @param reader returns the state that follows a revision
   */
  Feed(
      EventLoop loop,
      QuorateClient client,
      String path,
      WatchScope scope,
      Function<String, CompletableFuture<S>> reader,
      Consumer<Feed<S>> whenUnused) {
    this.loop = loop;
    this.reader = reader;
    this.whenUnused = whenUnused;
    watch = client.watch(path, scope, event -> wake()).onEnd(this::fail);
    lastRead =
        watch
            .awaitAsync()
            .exceptionally(
                failure -> {
                  fail(Settled.unwrap(failure));
                  return null;
                });
    // A read fails if this server stays without a quorum, and the client can go to another one.
    states = client.onStateChange(state -> wake());
    timer = Threads.every(loop, READ_AGAIN, this::wake);
  }

  /** Calls a listener whenever the state may have changed. */
  Subscription listen(Runnable listener) {
    listeners.add(listener);
    return () -> {
      if (listeners.remove(listener) && listeners.isEmpty()) {
        watch.close();
        states.close();
        timer.cancel(false);
        whenUnused.accept(this);
      }
    };
  }

  boolean isBroken() {
    return broken != null;
  }

  private void wake() {
    List.copyOf(listeners).forEach(Runnable::run);
  }

  private void fail(Throwable failure) {
    broken = failure;
    wake();
  }

  /** Returns the result of a read that begins after this call. */
  CompletableFuture<S> read(String revision) {
    return queued.computeIfAbsent(
        revision,
        key -> {
          CompletableFuture<S> read =
              lastRead
                  .thenCompose(done -> Turns.next(loop))
                  .thenCompose(
                      turn -> {
                        queued.remove(key);
                        return broken == null ? reader.apply(key) : failedFuture(broken);
                      });
          lastRead = read.handle((state, failure) -> null);
          return read;
        });
  }
}
