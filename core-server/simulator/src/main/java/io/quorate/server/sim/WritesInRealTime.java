package io.quorate.server.sim;

import io.quorate.data.internal.OpResult;

/**
 * C1: the zxid order respects real time. A write gets a higher zxid than any that a client had seen
 * before the write was called.
 */
final class WritesInRealTime extends Checker {
  WritesInRealTime() {
    super("C1");
  }

  @Override
  void answered(SimClient client, ClientCall call) {
    boolean happened =
        call.outcome == ClientCall.Outcome.ANSWERED
            && call.write != null
            && !(call.result instanceof OpResult.Failure);
    require(
        !happened || call.zxid > call.acknowledgedBefore,
        client.id(),
        "%s happened at 0x%x though 0x%x was known before it was called",
        call,
        call.zxid,
        call.acknowledgedBefore);
  }
}
