package io.quorate.server.node;

import io.quorate.server.base.FaultHandler;
import io.quorate.server.base.NodeClock;
import io.quorate.server.base.RandomSource;
import io.quorate.server.peer.PeerTransport;
import io.quorate.server.status.Observers;

/**
 * Everything that a node uses outside of itself.
 *
 * @param secrets secure in production: session secrets, first tags and tokens
 * @param jitter spreads snapshots over time
 * @param faults told when the node cannot continue
 * @param observers told in this order what the node does
 */
public record NodePorts(
    PeerTransport peers,
    StoragePort storage,
    SnapshotPort snapshots,
    NodeClock clock,
    RandomSource secrets,
    RandomSource jitter,
    FaultHandler faults,
    Observers observers) {}
