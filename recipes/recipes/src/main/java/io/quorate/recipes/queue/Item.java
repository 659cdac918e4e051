package io.quorate.recipes.queue;

import io.quorate.client.GrantLostException;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.recipes.Codec;
import io.quorate.recipes.ForwardingGrant;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.queue.internal.Envelope;
import io.quorate.recipes.queue.internal.ItemDelivery;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An item that was taken from a queue. Its consumer holds it until it acknowledges or releases it,
 * for as long as its session lives. Only {@link WorkQueue#maxHold} sets a further limit.
 *
 * <p>Each delivery has a higher fencing token. Pass the item to {@code FencedTransactions}, and its
 * SQL takes effect exactly once. A lost item cannot be acknowledged, and is delivered again.
 *
 * <p>{@link #close} and {@link #releaseAsync} put an item that is not acknowledged back to its
 * former place, and the attempt does not count. A consumer closes its items itself, so a {@code
 * close} in a handler is a failed attempt.
 *
 * <p>The methods that return a future have no request timeout. They retry while the session lives.
 *
 * <p>Thread-safe; see the {@linkplain io.quorate.recipes rules for threads and failures}.
 *
 * @param <T> the type of the values
 */
public final class Item<T> extends ForwardingGrant {
  private final ItemDelivery delivery;
  private final Envelope envelope;
  private final T value;

  private Item(ItemDelivery delivery, Envelope envelope, T value) {
    super(delivery);
    this.delivery = delivery;
    this.envelope = envelope;
    this.value = value;
  }

  /** Returns null if the payload cannot be decoded. The item then becomes a dead letter. */
  static <T> @Nullable Item<T> decode(ItemDelivery delivery, Codec<T> codec) {
    try {
      Envelope envelope = delivery.envelope();
      return new Item<>(delivery, envelope, codec.decode(envelope.payload()));
    } catch (RuntimeException | Error e) {
      delivery.bury(e);
      return null;
    }
  }

  /** {@return the value that was put} */
  public T value() {
    return value;
  }

  /** {@return the id that the put has returned, which is the same in all deliveries} */
  public String id() {
    return Objects.requireNonNullElse(envelope.id(), delivery.ticket().serial());
  }

  /** {@return the key of the item, if it has one} */
  public Optional<String> key() {
    return Optional.ofNullable(envelope.key());
  }

  /** {@return the priority, from 0 to 9} */
  public int priority() {
    return delivery.ticket().priority();
  }

  /** {@return the number of this attempt, beginning with 1} */
  public int attempt() {
    return delivery.ticket().attempt();
  }

  /** {@return when the item was put, by the servers' clock} */
  public Instant putTime() {
    return Instant.ofEpochMilli(delivery.putMillis());
  }

  /**
   * Acknowledges the item, which deletes it from the queue. You may call this twice.
   *
   * @throws GrantLostException if the item was lost, released or deleted
   * @throws OutcomeUnknownException after the request timeout. The client keeps trying
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void ack() throws InterruptedException {
    await("ack", delivery::ack);
  }

  /** {@return a future that completes when {@link #ack} would return} */
  public CompletableFuture<Void> ackAsync() {
    return Waits.forCaller(client(), delivery.ack(), done -> {});
  }

  /**
   * Reports a failure. The item is delivered again after a pause, or becomes a dead letter after
   * the last attempt.
   *
   * @param reason for people who look at the dead letters. The queue keeps its first 600 bytes
   * @throws GrantLostException if the item was lost, released or deleted
   * @throws OutcomeUnknownException after the request timeout. The client keeps trying
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void retry(String reason) throws InterruptedException {
    Objects.requireNonNull(reason, "reason");
    await("retry", () -> delivery.fail(reason));
  }

  /**
   * {@return a future that completes when {@link #retry} would return}
   *
   * @param reason for people who look at the dead letters
   */
  public CompletableFuture<Void> retryAsync(String reason) {
    Objects.requireNonNull(reason, "reason");
    return Waits.forCaller(client(), delivery.fail(reason), done -> {});
  }

  /** These requests go on for as long as the session lives, but nobody waits so long. */
  private void await(String method, Supplier<CompletableFuture<Void>> request)
      throws InterruptedException {
    QuorateClient client = client();
    Waits.forAnswer(
        client,
        method,
        () -> {
          CompletableFuture<Void> answer = request.get();
          Runnable giveUp =
              () ->
                  answer.completeExceptionally(
                      new OutcomeUnknownException(
                          "No server has confirmed %s of %s in time. The client keeps trying."
                              .formatted(method, delivery)));
          Subscription limit = client.spi().schedule(client.requestTimeout(), giveUp);
          var unused = answer.whenComplete((done, failure) -> limit.close());
          return answer;
        });
  }

  private QuorateClient client() {
    return delivery.core().client();
  }

  /** {@return the delivery, for the libraries that build on queues} Applications do not need it. */
  public ItemDelivery spi() {
    return delivery;
  }
}
