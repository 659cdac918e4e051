package io.quorate.recipes.queue.internal;

import java.util.concurrent.CompletableFuture;

/** A settlement: how a consumer ends its hold on an item. */
final class ItemEnd {
  enum Ending {
    DONE,
    FAILED,
    /** A retry would not help, for example because its payload cannot be decoded. */
    HOPELESS,
    /** The application has given it back. */
    RELEASED,
    /** The application has never seen it. */
    UNTOUCHED
  }

  final HeldItem item;
  final Ending ending;
  final String cause;

  /** Completes on the I/O thread when the servers have confirmed it. */
  final CompletableFuture<Void> stored = new CompletableFuture<>();

  ItemEnd(HeldItem item, Ending ending, String cause) {
    this.item = item;
    this.ending = ending;
    this.cause = cause;
  }

  /** Returns the number of its operations, at most. */
  int size() {
    Ticket ticket = item.ticket();
    return switch (ending) {
      case DONE ->
          1
              + (ticket.key() == null ? 0 : 1)
              + (ticket.hasIdRecord() ? 1 : 0)
              + (ticket.hasReturned() ? 1 : 0);
      case UNTOUCHED -> 2;
      case FAILED, HOPELESS, RELEASED -> 4;
    };
  }
}
