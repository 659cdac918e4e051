package io.quorate.recipes.queue.internal;

import io.quorate.recipes.internal.znodes.RecipePaths;

/**
 * An item that a take has moved to a consumer.
 *
 * @param name the name of its znode
 * @param token the zxid of the take
 * @param putMillis the servers' time of the put
 */
record HeldItem(
    String name, Ticket ticket, long token, long putMillis, byte[] data, long takenNanos) {

  /** The time tells it from an item of another ensemble, whose zxids can be the same. */
  String identity() {
    return ticket.serial() + "-" + Long.toString(putMillis, Character.MAX_RADIX);
  }

  static String serialOf(String identity) {
    String serial = identity.substring(0, Math.min(identity.length(), Ticket.SERIAL_CHARS));
    return RecipePaths.validName(serial, "the identity of an item");
  }
}
