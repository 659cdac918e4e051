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
    meters.gauge("quorate.server.peer.links", "Open links to other servers.", linksUp::get);
    linkLosses = meters.counter("quorate.server.peer.link.losses", "Lost links to other servers.");
    sentBytes = meters.bytes("quorate.server.peer.sent", "Sent to other servers.");
    receivedBytes = meters.bytes("quorate.server.peer.received", "Received from other servers.");
  }

  private Counter refusals(LinkRefusal why) {
    return meters.counter(
        "quorate.server.peer.refusals",
        "Refused or failed connections between servers.",
        "reason",
        why.name().toLowerCase(Locale.ROOT));
  }

  void refused(LinkRefusal why) {
    refusals(why).increment();
  }
}
