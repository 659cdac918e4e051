package io.quorate.recipes.atomic;

import io.quorate.client.Consistency;
import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.recipes.Codec;
import io.quorate.recipes.CodecException;
import io.quorate.recipes.atomic.AtomicZnode.Step;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.async.Waits;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An {@code AtomicReference} that several processes share.
 *
 * <p>An update is applied once or not at all, even if the connection or the session is lost. It
 * fails with {@code OutcomeUnknownException} only if a write was sent and no server tells its
 * outcome within the request timeout of the client.
 *
 * <p>If a thread is interrupted while it waits, its update may still be applied.
 *
 * <p>Thread-safe; see the {@linkplain io.quorate.recipes rules for threads and failures}.
 *
 * @param <T> the type of the values
 */
public final class DistributedValue<T> {
  private final QuorateClient client;
  private final Codec<T> codec;
  private final T initial;
  private final AtomicZnode znode;

  /**
   * Only for {@code Quorate.atomicValue}.
   *
   * @param client the client that sends the requests
   * @param path the znode that stores the value
   * @param codec converts the values
   * @param initial the value until the first change
   * @hidden
   */
  public DistributedValue(QuorateClient client, String path, Codec<T> codec, T initial) {
    this.znode = new AtomicZnode(client, path, "value", true);
    this.client = client;
    this.codec = Objects.requireNonNull(codec, "codec");
    this.initial = Objects.requireNonNull(initial, "initial");
  }

  /** {@return the path of the znode} */
  public String path() {
    return znode.path();
  }

  /**
   * {@return the present value} It reflects every update that any client completed before the call.
   *
   * @throws CodecException if the data of the znode is not a value
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public T get() throws InterruptedException {
    return Waits.forAnswer(client, znode.toString(), this::getAsync);
  }

  /** {@return the result of {@link #get} as a future} */
  public CompletableFuture<T> getAsync() {
    return Futures.orIfGone(client.getAsync(path(), Consistency.LINEARIZABLE), null)
        .thenApply(this::decoded);
  }

  /**
   * Replaces the value, even if the present data is not a value.
   *
   * @param value the new value
   * @throws CodecException if the value cannot be encoded
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void set(T value) throws InterruptedException {
    Waits.forAnswer(client, znode.toString(), () -> setAsync(value));
  }

  /**
   * As {@link #set}, with a future.
   *
   * @param value the new value
   * @return a future of the new value
   */
  public CompletableFuture<T> setAsync(T value) {
    Objects.requireNonNull(value, "value");
    return znode.update(current -> new Step<>(codec.encode(value), value));
  }

  /**
   * Replaces the value if it equals {@code expected}. Arrays are equal if their elements are.
   *
   * @param expected the value that must be stored
   * @param value the new value
   * @return whether the value was replaced
   * @throws CodecException if the present data is not a value, or the new value cannot be encoded
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public boolean compareAndSet(T expected, T value) throws InterruptedException {
    return Waits.forAnswer(client, znode.toString(), () -> compareAndSetAsync(expected, value));
  }

  /**
   * {@return the result of {@link #compareAndSet} as a future}
   *
   * @param expected the value that must be stored
   * @param value the new value
   */
  public CompletableFuture<Boolean> compareAndSetAsync(T expected, T value) {
    Objects.requireNonNull(value, "value");
    return znode.update(
        current ->
            Objects.deepEquals(decoded(current), expected)
                ? new Step<>(codec.encode(value), true)
                : new Step<>(null, false));
  }

  /**
   * Computes a new value from the present one and stores it.
   *
   * @param change runs on a callback thread, possibly several times, so it must have no side
   *     effects. If it throws an exception, the value stays, and the caller gets the exception
   * @return the new value
   * @throws CodecException if the present data is not a value, or the new value cannot be encoded
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public T updateAndGet(UnaryOperator<T> change) throws InterruptedException {
    return Waits.forAnswer(client, znode.toString(), () -> updateAndGetAsync(change));
  }

  /**
   * {@return the result of {@link #updateAndGet} as a future}
   *
   * @param change see {@link #updateAndGet}
   */
  public CompletableFuture<T> updateAndGetAsync(UnaryOperator<T> change) {
    return znode.update(
        current -> {
          T after = Objects.requireNonNull(change.apply(decoded(current)), "the new value");
          return new Step<>(codec.encode(after), after);
        });
  }

  /** A znode without data exists only as the parent of another recipe. */
  private T decoded(@Nullable Znode current) {
    return current == null || current.data() == null ? initial : znode.decode(codec, current);
  }

  @Override
  public String toString() {
    return "DistributedValue(" + path() + ")";
  }
}
