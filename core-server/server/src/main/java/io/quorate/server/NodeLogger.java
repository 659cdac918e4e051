package io.quorate.server;

import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.Zxid;
import io.quorate.protocol.LogLimit;
import io.quorate.server.divergence.Divergence;
import io.quorate.server.replication.EnsembleMember;
import io.quorate.server.replication.ReplicaStatus;
import io.quorate.server.replication.SyncPlan;
import io.quorate.server.statemachine.ApplyResult;
import io.quorate.server.statemachine.Command;
import io.quorate.server.statemachine.Requester;
import io.quorate.server.status.NodeObserver;
import io.quorate.server.status.NodeStatus;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs events that operators need to know.
 *
 * <p>A line says what happened and why, followed by details as {@code key=value}. {@code
 * docs/operations/logs.md} lists the lines. The level is WARN only if an operator should act.
 */
final class NodeLogger implements NodeObserver {
  private static final Logger LOG = LoggerFactory.getLogger(QuorateServer.class);

  /** Time without service after which a line is logged. An election takes less. */
  private static final long UNSERVED_NANOS_MIN = TimeUnit.SECONDS.toNanos(10);

  private static final long UNSERVED_REPEAT_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** Duration of a turn after which a line is logged. A turn should take a tenth of it. */
  private static final long SLOW_TURN_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(100);

  private static final int EXAMPLES_MAX = 5;

  private final int id;
  private final List<String> expired = new ArrayList<>();
  private final Map<ErrorCode, Long> refusals = new EnumMap<>(ErrorCode.class);
  private final LogLimit summaryLimit = new LogLimit(1, TimeUnit.SECONDS.toNanos(1));

  /** A machine with too few cores has slow turns all the time. */
  private final LogLimit slowTurnLimit = new LogLimit(1, TimeUnit.MINUTES.toNanos(1));

  /** Limits the warnings about the current outage. Null before the first warning. */
  private @Nullable LogLimit unservedLimit;

  private String refusalExample = "";
  private long expiries;
  private long slowestTurnNanos;
  private boolean leads;
  private long servedNanos;
  private boolean begun;

  NodeLogger(int id) {
    this.id = id;
  }

  @Override
  public void roleChanged(ReplicaStatus status, String cause) {
    if (cause.isEmpty()) {
      return; // only the hard state became durable, and the line before gave the cause
    }
    LOG.info(
        "{}; server={} role={} epoch={} leader={} serving={} durable={} committed={}",
        cause,
        id,
        status.role().name().toLowerCase(Locale.ROOT),
        status.epoch(),
        status.leaderId() == EnsembleMember.NOBODY ? "none" : status.leaderId(),
        status.serving(),
        Zxid.format(status.durableZxid()),
        Zxid.format(status.committedZxid()));
  }

  @Override
  public void stateLoaded(long zxid, long digest) {
    LOG.info("Loaded the state from a snapshot; server={} zxid={}", id, Zxid.format(zxid));
  }

  @Override
  public void synced(int peer, SyncPlan plan) {
    LOG.info(
        "Synchronizing server {} by {}; server={} peer={} from={}",
        peer,
        plan.kind(),
        id,
        peer,
        Zxid.format(plan.zxid()));
  }

  @Override
  public void commandApplied(long zxid, long timeMillis, Command command, ApplyResult result) {
    if (leads
        && command instanceof Command.ExpireSession expiry
        && result.answer() instanceof OpResult.Done) {
      expiries++;
      if (expired.size() < EXAMPLES_MAX) {
        expired.add("0x" + Long.toHexString(expiry.sessionId()));
      }
    }
  }

  @Override
  public void refused(Requester caller, ErrorCode code, String reason, String remoteAddress) {
    refusals.merge(code, 1L, Long::sum);
    refusalExample = reason + " (" + remoteAddress + ")";
  }

  @Override
  public void turnTaken(long nanos) {
    if (nanos >= SLOW_TURN_NANOS_MIN) {
      slowestTurnNanos = Math.max(slowestTurnNanos, nanos);
    }
  }

  @Override
  public void turnEnded(NodeStatus status) {
    long now = status.more().atNanos();
    if (!begun) {
      begun = true;
      servedNanos = now;
    }
    leads = status.leads();
    watchServing(status, now);
    summarize(now);
  }

  /** Logs frequent events together, at most one line of each kind a second. */
  private void summarize(long now) {
    boolean pending = expiries > 0 || !refusals.isEmpty() || slowestTurnNanos > 0;
    if (!pending || !summaryLimit.permits(now)) {
      return;
    }
    if (expiries > 0) {
      LOG.info(
          "Sessions expired, because their clients sent nothing within the timeout; server={}"
              + " count={} sessions={}",
          id,
          expiries,
          expired);
      expiries = 0;
      expired.clear();
    }
    if (!refusals.isEmpty()) {
      LOG.info(
          "Clients were refused. One example: {}; server={} counts={}",
          refusalExample,
          id,
          refusals);
      refusals.clear();
    }
    if (slowestTurnNanos > 0 && slowTurnLimit.permits(now)) {
      LOG.warn(
          "The node thread was blocked for {} ms by a pause of the JVM or too much work; server={}",
          TimeUnit.NANOSECONDS.toMillis(slowestTurnNanos),
          id);
      slowestTurnNanos = 0;
    }
  }

  /** Logs the reason if this server does not serve for a while. */
  private void watchServing(NodeStatus status, long now) {
    if (status.serving()) {
      if (unservedLimit != null) {
        LOG.info(
            "The server is serving again after {} ms; server={} epoch={} leader={}",
            TimeUnit.NANOSECONDS.toMillis(now - servedNanos),
            id,
            status.replica().epoch(),
            status.replica().leaderId());
      }
      servedNanos = now;
      unservedLimit = null;
      return;
    }
    if (now - servedNanos < UNSERVED_NANOS_MIN) {
      return;
    }
    if (unservedLimit == null) {
      unservedLimit = new LogLimit(1, UNSERVED_REPEAT_NANOS);
    }
    if (unservedLimit.permits(now)) {
      LOG.warn(
          "The server has not been serving for {} ms: {}; server={} role={} epoch={} durable={}",
          TimeUnit.NANOSECONDS.toMillis(now - servedNanos),
          status.more().reason(),
          id,
          status.replica().role().name().toLowerCase(Locale.ROOT),
          status.replica().epoch(),
          Zxid.format(status.replica().durableZxid()));
    }
  }

  @Override
  public void diverged(Divergence divergence) {
    LOG.error(
        "This server has diverged: {}. It rebuilds its state from the snapshots up to {} and the"
            + " log; server={}",
        divergence.describe(),
        Zxid.format(divergence.trustedZxid()),
        id);
  }

  @Override
  public void notice(String text, boolean urgent) {
    if (urgent) {
      LOG.warn("{}; server={}", text, id);
    } else {
      LOG.info("{}; server={}", text, id);
    }
  }
}
