package io.quorate.server.sim;

import io.quorate.data.OpResult;

/**
 * C1: the order of the zxids is one in which writes could have happened one after the other: a
 * write comes after all that anybody had been answered or shown before it was called.
 */
final class WritesInRealTime extends Checker {
  WritesInRealTime() {
    super("C1");
  }

  @Override
  void answered(SimClient client, Call call) {
    boolean happened =
        call.outcome == Call.Outcome.ANSWERED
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
