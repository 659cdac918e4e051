package io.quorate.recipes.queue;

import java.util.Optional;

/**
 * An item that the queue no longer delivers, because it failed too often or cannot be decoded. It
 * keeps its original bytes.
 *
 * @param <T> the type of the values
 * @param id the id of the item, the same as in all its deliveries
 * @param reason why it was given up, for people
 * @param attempts how often it was delivered
 * @param priority 0 to 9
 * @param value empty if the codec does not understand the bytes
 * @param payload the bytes. Do not change them
 */
public record DeadLetter<T>(
    String id, String reason, int attempts, int priority, Optional<T> value, byte[] payload) {

  /** Without the value, which may be anything, and with the length of the payload. */
  @Override
  public String toString() {
    return "DeadLetter[id=%s, reason=%s, attempts=%d, priority=%d, payload=%d bytes]"
        .formatted(id, reason, attempts, priority, payload.length);
  }
}
