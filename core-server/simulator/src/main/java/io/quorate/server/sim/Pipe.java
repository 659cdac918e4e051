package io.quorate.server.sim;

import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One direction of a connection. It delivers messages in order, with a delay, and loses none while
 * it is open. While the direction is blocked, the messages wait.
 */
final class Pipe {
  /** Receives the messages and the end of the connection. */
  interface Sink {
    void message(byte[] bytes);

    void end();
  }

  private record Item(long arrivalNanos, byte @Nullable [] bytes) {}

  private final Scheduler scheduler;
  private final LongSupplier delayNanos;
  private final BooleanSupplier blocked;
  private final Sink sink;
  private final ArrayDeque<Item> inFlight = new ArrayDeque<>();
  private long lastArrivalNanos;
  private boolean closed;
  private boolean ending;

  Pipe(Scheduler scheduler, LongSupplier delayNanos, BooleanSupplier blocked, Sink sink) {
    this.scheduler = scheduler;
    this.delayNanos = delayNanos;
    this.blocked = blocked;
    this.sink = sink;
  }

  /** Sends a copy of {@code bytes}. */
  void send(byte[] bytes) {
    if (!ending) {
      add(bytes.clone());
    }
  }

  /** Closes the sender's side. The receiver notices after it has received all earlier messages. */
  void end() {
    if (!ending) {
      ending = true;
      add(null);
    }
  }

  private void add(byte @Nullable [] bytes) {
    if (closed) {
      return;
    }
    lastArrivalNanos = Math.max(lastArrivalNanos, scheduler.now() + delayNanos.getAsLong());
    inFlight.add(new Item(lastArrivalNanos, bytes));
    scheduler.at(lastArrivalNanos, this::pump);
  }

  /** Drops the newest {@code count} messages in flight. */
  void dropNewest(int count) {
    if (ending) {
      return; // the end marker comes last and is never dropped
    }
    for (int i = 0; i < count && !inFlight.isEmpty(); i++) {
      inFlight.removeLast();
    }
  }

  /** The number of messages in flight. */
  int inFlight() {
    return inFlight.size();
  }

  /** Stops all delivery. */
  void close() {
    closed = true;
    inFlight.clear();
  }

  boolean isClosed() {
    return closed;
  }

  /** Delivers the messages that are due. Call it when a block ends. */
  void pump() {
    while (!closed && !inFlight.isEmpty() && !blocked.getAsBoolean()) {
      if (inFlight.getFirst().arrivalNanos() > scheduler.now()) {
        return;
      }
      byte[] bytes = inFlight.removeFirst().bytes();
      if (bytes == null) {
        close();
        sink.end();
      } else {
        sink.message(bytes);
      }
    }
  }
}
