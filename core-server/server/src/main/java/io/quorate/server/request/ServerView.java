package io.quorate.server.request;

import io.quorate.data.Identity;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.ServerStatus;
import io.quorate.server.base.NodeClock;
import io.quorate.server.config.ServerList;
import io.quorate.server.members.MembersZnode;
import io.quorate.server.replication.Membership;
import io.quorate.server.serving.AppliedState;
import io.quorate.server.serving.ServerState;
import io.quorate.server.session.SessionInfo;
import io.quorate.server.statemachine.StateMachine;
import io.quorate.server.watch.WatchRegistry;
import java.util.Collection;
import java.util.IntSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Shows a server to operators and monitors. Long lists come in pages, so that each call takes about
 * a millisecond at most. Valid only during the call of {@link ClientInbox#ask}.
 */
public final class ServerView {
  private static final long NANOS_PER_MILLI = 1_000_000L;

  private final ServerState server;
  private final AppliedState applied;
  private final MembersZnode membersZnode;
  private final Connections connections;
  private final WatchRegistry watches;
  private final Proposals proposals;
  private final boolean readOnly;
  private final NodeClock clock;

  /** The clients that this server serves at the moment. */
  public enum Service {
    /** None. */
    NONE,
    /** Without a quorum: clients that accept it, and only reads. */
    READ_ONLY,
    /** All. */
    ALL
  }

  /**
   * One connected client.
   *
   * @param sessionId 0 if it has none
   * @param timeoutMillis of its session; 0 if it has none
   * @param waiting requests without an answer
   * @param sinceMillis when its first message came, since 1970
   */
  public record ConnectionInfo(
      long id,
      String remoteAddress,
      boolean speaksZooKeeper,
      List<Identity> identities,
      long sessionId,
      long timeoutMillis,
      int waiting,
      long sinceMillis,
      MessageCounts traffic) {}

  ServerView(RequestPath path) {
    server = path.server;
    applied = server.applied();
    membersZnode = path.membersZnode;
    clock = path.clock;
    connections = path.connections;
    watches = path.watches;
    proposals = path.proposals;
    readOnly = path.readOnlyMode.isOn();
  }

  public Service service() {
    if (server.serves() && server.keepsUp()) {
      return Service.ALL;
    }
    return readOnly ? Service.READ_ONLY : Service.NONE;
  }

  public ServerStatus status() {
    return server.status().toServerStatus(clock);
  }

  /** Whether there is a {@link #state}. There is none while a snapshot is loaded. */
  public boolean hasState() {
    return !applied.isLoading();
  }

  /** The replicated state. Only if {@link #hasState}, which any {@link #service} implies. */
  public StateMachine state() {
    return applied.machine();
  }

  /** Answers a read with all permissions. Only if {@link #state} is available. */
  public OpResult read(ReadOp op) {
    return op instanceof ReadOp.EnsembleInfo ? state().info(clock.wallMillis()) : state().read(op);
  }

  /** The members as in {@code /zookeeper/config}. Only if {@link #state} is available. */
  public ServerList members() {
    return membersZnode.list();
  }

  /** The newest members that this server knows to be committed. */
  public Membership membership() {
    return server.membership();
  }

  /** Whether the servers that a stored list removes or demotes have lost their votes for good. */
  public boolean hasOnlyVotersOf(ServerList list) {
    return membersZnode.hasOnlyVotersOf(list);
  }

  /** The watches of the clients of this server. */
  public WatchRegistry watches() {
    return watches;
  }

  // --- connections -------------------------------------------------------------------------------

  /** Over all connections. */
  public MessageCounts traffic() {
    return connections.traffic();
  }

  /** Requests without an answer, over all connections; reads each of them. */
  public long waiting() {
    return connections.waiting();
  }

  /** Sizes in bytes of the commands that this server gave to the log. */
  public IntSummaryStatistics loggedBytes() {
    return proposals.loggedBytes();
  }

  /** Size of the newest of these commands. */
  public int lastLoggedBytes() {
    return proposals.lastLoggedBytes();
  }

  /** Resets the statistics of all connections together, and of the commands. */
  public void resetTraffic() {
    connections.traffic().reset();
    proposals.resetStatistics();
  }

  /** Resets the statistics of each connection. */
  public void resetConnections() {
    for (ClientState connection : connections.all()) {
      connection.traffic().reset();
    }
  }

  /** Returns up to {@code max} connections with higher ids than this one, in their order. */
  public List<ConnectionInfo> connectionsAfter(long id, int max) {
    return connections.after(id, max).stream().map(this::infoOf).toList();
  }

  /** Returns the connection of a session; null if it has none to this server. */
  public @Nullable ConnectionInfo connectionOf(long sessionId) {
    ClientState connection = connections.ofSession(sessionId);
    return connection == null ? null : infoOf(connection);
  }

  private ConnectionInfo infoOf(ClientState connection) {
    long sessionId = connection.isBound() ? connection.sessionId() : 0;
    SessionInfo info = sessionId == 0 ? null : state().session(sessionId);
    return new ConnectionInfo(
        connection.connectionId(),
        connection.client().remoteAddress(),
        connection.client().speaksZooKeeper(),
        connection.identities(),
        sessionId,
        info == null ? 0 : info.timeoutMillis(),
        connection.requestCount(),
        wallMillis(connection.firstArrivedNanos()),
        connection.traffic());
  }

  private List<Long> sessionsOf(Collection<Long> connectionIds) {
    return connectionIds.stream()
        .map(connections::withId)
        .filter(Objects::nonNull)
        .map(ClientState::sessionId)
        .toList();
  }

  /** Converts a time of the node's monotonic clock to milliseconds since 1970. */
  public long wallMillis(long nanos) {
    return clock.wallMillis() - (clock.monotonicNanos() - nanos) / NANOS_PER_MILLI;
  }

  /**
   * The sessions that watch each path.
   *
   * @param max at most about so many in all
   */
  public Map<String, Set<Long>> watchers(int max) {
    Map<String, Set<Long>> sessions = new LinkedHashMap<>();
    watches
        .watchers(max)
        .forEach((path, ids) -> sessions.put(path, new LinkedHashSet<>(sessionsOf(ids))));
    return sessions;
  }
}
