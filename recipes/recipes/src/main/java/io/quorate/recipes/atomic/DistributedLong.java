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
 * wraps around.
 *
 * <p>Thread-safe; see the {@linkplain io.quorate.recipes rules for threads and failures}.
 */
public final class DistributedLong {
  static final Codec<Long> DECIMAL =
      Codec.of(
          "a decimal number",
          value -> Long.toString(value).getBytes(StandardCharsets.US_ASCII),
          bytes -> Long.valueOf(new String(bytes, StandardCharsets.US_ASCII)));

  private final DistributedValue<Long> value;

  /**
   * Only for {@code Quorate.atomicLong}.
   *
   * @param client the client that sends the requests
   * @param path the znode that stores the number
   * @hidden
   */
  public DistributedLong(QuorateClient client, String path) {
    this.value = new DistributedValue<>(client, path, DECIMAL, 0L);
  }

  /** {@return the path of the znode} */
  public String path() {
    return value.path();
  }

  /**
   * {@return the present number} It reflects every update that any client completed before the
   * call.
   *
   * @throws CodecException if the data of the znode is not a number
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public long get() throws InterruptedException {
    return value.get();
  }

  /** {@return the result of {@link #get} as a future} */
  public CompletableFuture<Long> getAsync() {
    return value.getAsync();
  }

  /**
   * Replaces the number, even if the present data is not a number.
   *
   * @param number the new number
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void set(long number) throws InterruptedException {
    value.set(number);
  }

  /**
   * As {@link #set}, with a future.
   *
   * @param number the new number
   * @return a future of the new number
   */
  public CompletableFuture<Long> setAsync(long number) {
    return value.setAsync(number);
  }

  /**
   * Adds 1.
   *
   * @return the sum
   * @throws ArithmeticException if the number is the largest long. The number stays
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public long incrementAndGet() throws InterruptedException {
    return addAndGet(1);
  }

  /** {@return the result of {@link #incrementAndGet} as a future} */
  public CompletableFuture<Long> incrementAndGetAsync() {
    return addAndGetAsync(1);
  }

  /**
   * Adds to the number.
   *
   * @param delta the amount, which can be negative
   * @return the sum
   * @throws ArithmeticException if the sum does not fit into a long. The number stays
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public long addAndGet(long delta) throws InterruptedException {
    return value.updateAndGet(number -> sum(number, delta));
  }

  /**
   * {@return the result of {@link #addAndGet} as a future}
   *
   * @param delta the amount, which can be negative
   */
  public CompletableFuture<Long> addAndGetAsync(long delta) {
    return value.updateAndGetAsync(number -> sum(number, delta));
  }

  /**
   * Replaces the number if it is {@code expected}.
   *
   * @param expected the number that must be stored
   * @param number the new number
   * @return whether the number was replaced
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public boolean compareAndSet(long expected, long number) throws InterruptedException {
    return value.compareAndSet(expected, number);
  }

  /**
   * {@return the result of {@link #compareAndSet} as a future}
   *
   * @param expected the number that must be stored
   * @param number the new number
   */
  public CompletableFuture<Boolean> compareAndSetAsync(long expected, long number) {
    return value.compareAndSetAsync(expected, number);
  }

  /**
   * Computes a new number from the present one and stores it.
   *
   * @param change see {@link DistributedValue#updateAndGet}
   * @return the new number
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public long updateAndGet(LongUnaryOperator change) throws InterruptedException {
    return value.updateAndGet(change::applyAsLong);
  }

  /**
   * {@return the result of {@link #updateAndGet} as a future}
   *
   * @param change see {@link DistributedValue#updateAndGet}
   */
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
