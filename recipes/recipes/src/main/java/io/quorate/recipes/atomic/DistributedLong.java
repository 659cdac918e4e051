package io.quorate.recipes.atomic;

import io.quorate.client.QuorateClient;
import io.quorate.recipes.Codec;
import io.quorate.recipes.CodecException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongUnaryOperator;

/**
 * An {@code AtomicLong} that several processes share. It starts at 0 and is stored as decimal text.
 *
 * <p>An update is applied once or not at all, as in {@link DistributedValue}. The number never
 * wraps around. Thread-safe.
 */
public final class DistributedLong {
  static final Codec<Long> DECIMAL =
      Codec.of(
          "a decimal number",
          value -> Long.toString(value).getBytes(StandardCharsets.US_ASCII),
          bytes -> Long.valueOf(new String(bytes, StandardCharsets.US_ASCII)));

  private final DistributedValue<Long> value;

  /** Use {@code Quorate.atomicLong}. */
  public DistributedLong(QuorateClient client, String path) {
    this.value = new DistributedValue<>(client, path, DECIMAL, 0L);
  }

  public String path() {
    return value.path();
  }

  /**
   * Returns the present number. It reflects every update that any client completed before the call.
   *
   * @throws CodecException if the data of the znode is not a number
   */
  public long get() throws InterruptedException {
    return value.get();
  }

  /** As {@link #get}, with a future. */
  public CompletableFuture<Long> getAsync() {
    return value.getAsync();
  }

  /** Replaces the number, even if the present data is not a number. */
  public void set(long number) throws InterruptedException {
    value.set(number);
  }

  /** As {@link #set}, with a future. */
  public CompletableFuture<Long> setAsync(long number) {
    return value.setAsync(number);
  }

  /** Adds 1 and returns the sum. */
  public long incrementAndGet() throws InterruptedException {
    return addAndGet(1);
  }

  /** As {@link #incrementAndGet}, with a future. */
  public CompletableFuture<Long> incrementAndGetAsync() {
    return addAndGetAsync(1);
  }

  /**
   * Adds {@code delta} and returns the sum.
   *
   * @throws ArithmeticException if the sum does not fit into a long. The number stays
   */
  public long addAndGet(long delta) throws InterruptedException {
    return value.updateAndGet(number -> sum(number, delta));
  }

  /** As {@link #addAndGet}, with a future. */
  public CompletableFuture<Long> addAndGetAsync(long delta) {
    return value.updateAndGetAsync(number -> sum(number, delta));
  }

  /**
   * Replaces the number if it is {@code expected}.
   *
   * @return whether the number was replaced
   */
  public boolean compareAndSet(long expected, long number) throws InterruptedException {
    return value.compareAndSet(expected, number);
  }

  /** As {@link #compareAndSet}, with a future. */
  public CompletableFuture<Boolean> compareAndSetAsync(long expected, long number) {
    return value.compareAndSetAsync(expected, number);
  }

  /** As {@link DistributedValue#updateAndGet}. */
  public long updateAndGet(LongUnaryOperator change) throws InterruptedException {
    return value.updateAndGet(change::applyAsLong);
  }

  /** As {@link #updateAndGet}, with a future. */
  public CompletableFuture<Long> updateAndGetAsync(LongUnaryOperator change) {
    return value.updateAndGetAsync(change::applyAsLong);
  }

  private long sum(long number, long delta) {
    try {
      return Math.addExact(number, delta);
    } catch (ArithmeticException e) {
      throw new ArithmeticException(
          "%s is %d: adding %d would go beyond a long".formatted(path(), number, delta));
    }
  }

  @Override
  public String toString() {
    return "DistributedLong(" + path() + ")";
  }
}
