package io.quorate.server.process;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a fixed number of calls in flight, and fails as soon as one call fails. Confined to one
 * thread.
 */
final class Pipeline {
  private final int width;
  private final Semaphore free;
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

  Pipeline(int width) {
    this.width = width;
    this.free = new Semaphore(width);
  }

  /** Waits for a free slot. Call this before each call. */
  void enter() throws InterruptedException {
    free.acquire();
    check();
  }

  void track(CompletableFuture<?> call) {
    var unused =
        call.whenComplete(
            (result, failed) -> {
              if (failed != null) {
                failure.compareAndSet(null, failed);
              }
              free.release();
            });
  }

  /** Waits until all calls have completed. */
  void drain() throws InterruptedException {
    free.acquire(width);
    free.release(width);
    check();
  }

  private void check() {
    Throwable failed = failure.get();
    if (failed != null) {
      throw new IllegalStateException("a call of the pipeline failed", failed);
    }
  }
}
