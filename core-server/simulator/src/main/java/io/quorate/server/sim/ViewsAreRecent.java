package io.quorate.server.sim;

/**
 * C7: a read sees everything that was committed one timeout before it was called. A server that
 * lags further does not answer pings, so its clients have left it.
 */
final class ViewsAreRecent extends Checker {
  private final Oracle oracle;
  private final long nanosMax;

  ViewsAreRecent(Oracle oracle, long timeoutNanos) {
    super("C7");
    this.oracle = oracle;
    this.nanosMax = timeoutNanos;
  }

  @Override
  void answered(SimClient client, ClientCall call) {
    if (call.outcome != ClientCall.Outcome.ANSWERED || call.read == null || call.zxid == 0) {
      return;
    }
    int next = oracle.countUpTo(call.zxid);
    long missedNanos =
        next > 0 && next < oracle.size() ? call.calledAtNanos - oracle.committedAtNanos(next) : 0;
    require(
        missedNanos <= nanosMax,
        client.id(),
        "%s is answered at 0x%x, though the next entry had been committed %d ms before the call",
        call,
        call.zxid,
        missedNanos / SimConfig.MILLI);
  }
}
