package io.quorate.server.transport.client;

import io.micrometer.core.instrument.Counter;
import io.quorate.server.metrics.ServerMeters;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;

/** The meters of the client port. */
public final class PortMeters {
  /** The reasons why the server closes a connection. */
  public enum Cause {
    /** Its first bytes belong to no known protocol. */
    UNKNOWN_PROTOCOL,
    /** Its TLS handshake has failed, or it disagrees with the port about using TLS. */
    TLS,
    /** Its password or token was refused. */
    LOGIN,
    /** Too many connections. */
    TOO_MANY,
    /** No first bytes, no first message, or no session in time. */
    SILENT,
    /** A message that can't be decoded, or was not legal. */
    MALFORMED,
    /** A frame above the limit. */
    TOO_LARGE,
    /** The client does not read its messages. */
    TOO_SLOW
  }

  private final ServerMeters meters;
  private final AtomicInteger connections = new AtomicInteger();
  private final Counter accepted;
  private final Counter received;

  public PortMeters(ServerMeters meters) {
    this.meters = meters;
    for (Cause cause : Cause.values()) {
      closures(cause);
    }
    meters.gauge("quorate.server.connections", "Connections at the client port.", connections::get);
    accepted =
        meters.counter("quorate.server.connections.accepted", "Accepted client connections.");
    received =
        meters.counter("quorate.server.messages.received", "Messages received from clients.");
  }

  private Counter closures(Cause cause) {
    return meters.counter(
        "quorate.server.connections.closed",
        "Client connections that this server closed.",
        "cause",
        cause.name().toLowerCase(Locale.ROOT));
  }

  /** Registers the memory that all clients use. Called once. */
  void watch(ClientMemory memory) {
    meters.gauge(
        "quorate.server.outbound.bytes",
        "Buffered output and incomplete frames of clients.",
        memory::socketBytes);
    meters.gauge(
        "quorate.server.inbound.bytes", "Unprocessed input from clients.", memory::requestBytes);
  }

  public void closed(Cause cause) {
    closures(cause).increment();
  }

  void received(int messages) {
    received.increment(messages);
  }

  void opened() {
    accepted.increment();
    connections.incrementAndGet();
  }

  void gone() {
    connections.decrementAndGet();
  }
}
