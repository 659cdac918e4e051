package io.quorate.client;

import io.quorate.client.internal.ClientSpi;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Counts the reads of a view from {@link ClientSpi#withReadLimit}. Thread-safe. */
final class ReadLimit {
  /** The approximate heap for a read that waits for its result. */
  private static final int CALL_BYTES = 256;

  private final long bytesMax;
  private final AtomicLong usedBytes = new AtomicLong();

  /** Thousands of reads can fail at once, so they share the exception. */
  private volatile @Nullable ResultTooLargeException exceeded;

  ReadLimit(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /** Starts a read unless the limit is reached, and drops a result that exceeds it. */
  <T> CompletableFuture<T> read(
      String path,
      ClientCall.Converter<T> converter,
      Function<ClientCall.Converter<T>, CompletableFuture<T>> start) {
    if (usedBytes.addAndGet(CALL_BYTES + path.length()) > bytesMax) {
      return CompletableFuture.failedFuture(exceeded(path));
    }
    return start
        .apply(
            (result, zxid) -> {
              usedBytes.addAndGet(result.bytes());
              return converter.convert(result, zxid);
            })
        .thenApply(
            value -> {
              if (usedBytes.get() > bytesMax) {
                throw exceeded(path);
              }
              return value;
            });
  }

  private ResultTooLargeException exceeded(String path) {
    ResultTooLargeException first = exceeded;
    if (first == null) {
      String message = "Expected to read at most %d bytes for one request, found more at %s.";
      first = new ResultTooLargeException(message.formatted(bytesMax, path), path, 0);
      exceeded = first;
    }
    return first;
  }
}
