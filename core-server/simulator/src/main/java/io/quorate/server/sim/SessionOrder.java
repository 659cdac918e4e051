package io.quorate.server.sim;

import java.util.TreeMap;

/**
 * C2, C3, C4: a session receives its answers in the order of its calls, and its writes take effect
 * in that order. A read sees everything that the session has seen before, on any server.
 */
final class SessionOrder extends Checker {
  private static final class Seen {
    long number;
    long writeZxid;
    long zxid;
  }

  private final TreeMap<Long, Seen> sessions = new TreeMap<>();

  SessionOrder() {
    super("C3");
  }

  @Override
  void answered(SimClient client, ClientCall call) {
    if (call.outcome != ClientCall.Outcome.ANSWERED || call.zxid == 0) {
      return;
    }
    Seen seen = sessions.computeIfAbsent(call.session, key -> new Seen());
    require(
        call.number > seen.number,
        client.id(),
        "call %d is answered after call %d: %s",
        call.number,
        seen.number,
        call);
    seen.number = call.number;
    if (call.read != null || call.sync) {
      require(
          call.zxid >= seen.zxid,
          client.id(),
          "%s is answered at 0x%x after 0x%x was seen",
          call,
          call.zxid,
          seen.zxid);
    } else if (call.write != null) {
      require(
          call.zxid > seen.writeZxid,
          client.id(),
          "%s is answered at 0x%x after an earlier write at 0x%x",
          call,
          call.zxid,
          seen.writeZxid);
      seen.writeZxid = call.zxid;
    }
    seen.zxid = Math.max(seen.zxid, call.zxid);
  }
}
