package io.quorate.recipes.queue;

import java.time.Instant;
import java.util.Optional;

/**
 * An item that the queue no longer delivers, because it failed too often or cannot be decoded. It
 * keeps its original bytes. The later items of its key wait until you requeue or delete it.
 *
 * @param <T> the type of the values
 * @param id the id of the item, the same as in all its deliveries
 * @param key the key of the item, if it has one
 * @param reason why its last attempt has failed, for people
 * @param attempts how often it was delivered
 * @param priority 0 to 9
 * @param time when it became a dead letter, by the servers' clock
 * @param value empty if the codec does not understand the bytes
 * @param payload the bytes. Do not change them
 */
public record DeadLetter<T>(
    String id,
    Optional<String> key,
    String reason,
    int attempts,
    int priority,
    Instant time,
    Optional<T> value,
    byte[] payload) {

  /** Shows the length of the payload instead of the value. */
  @Override
  public String toString() {
    return "DeadLetter[id=%s, reason=%s, attempts=%d, priority=%d, payload=%d bytes]"
        .formatted(id, reason, attempts, priority, payload.length);
  }
}
