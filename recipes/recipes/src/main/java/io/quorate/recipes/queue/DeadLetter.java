package io.quorate.recipes.queue;

import java.util.Optional;

/**
 * An item that was given up, with its bytes as they were put.
 *
 * @param id of the item, the same as in all its deliveries
 * @param reason for people
 * @param attempts how often it was delivered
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
