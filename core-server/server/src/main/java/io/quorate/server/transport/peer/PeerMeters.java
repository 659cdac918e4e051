package io.quorate.server.transport.peer;

import io.micrometer.core.instrument.Counter;
import io.quorate.server.metrics.ServerMeters;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;

/** The meters of the peer transport. */
final class PeerMeters {
  final AtomicInteger linksUp = new AtomicInteger();
  final Counter linkLosses;
  final Counter sentBytes;
  final Counter receivedBytes;
  private final ServerMeters meters;

  PeerMeters(ServerMeters meters) {
    this.meters = meters;
    for (LinkRefusal refusal : LinkRefusal.values()) {
      refusals(refusal);
    }
    meters.gauge(
        "quorate.server.peer.links", "Links with other servers that are up.", linksUp::get);
    linkLosses =
        meters.counter(
            "quorate.server.peer.link.losses", "Links with other servers that went down.");
    sentBytes = meters.bytes("quorate.server.peer.sent", "Sent to other servers.");
    receivedBytes = meters.bytes("quorate.server.peer.received", "Received from other servers.");
  }

  private Counter refusals(LinkRefusal why) {
    return meters.counter(
        "quorate.server.peer.refusals",
        "Connections between servers that were refused or failed, by reason.",
        "reason",
        why.name().toLowerCase(Locale.ROOT));
  }

  void refused(LinkRefusal why) {
    refusals(why).increment();
  }
}
