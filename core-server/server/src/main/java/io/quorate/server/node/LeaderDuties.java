package io.quorate.server.node;

import io.quorate.server.base.NodeClock;
import io.quorate.server.config.TreeConfig;
import io.quorate.server.replication.ReplicaStatus;
import io.quorate.server.serving.AppliedState;
import io.quorate.server.serving.ServerState;
import io.quorate.server.session.SessionInfo;
import io.quorate.server.session.SessionLeases;
import io.quorate.server.statemachine.Command;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The duties of the leader: it ends sessions whose clients were silent for their timeout, and
 * deletes znodes whose time is over. A new leader gives each session a whole timeout.
 *
 * <p>A timeout only runs while this process runs: a step of the clock counts at most {@link
 * #AWAKE_STEP_MAX_NANOS}. After a pause of the JVM or the machine, the server first reads the pings
 * that wait in the sockets.
 */
final class LeaderDuties {
  static final long AWAKE_STEP_MAX_NANOS = 100_000_000L;

  private static final long NANOS_PER_MILLI = 1_000_000L;

  private final ServerState server;
  private final AppliedState applied;
  private final NodeClock clock;
  private final SessionLeases leases = new SessionLeases();
  private final Sweeper sweeper;
  private final long startMillis;
  private final long startNanos;
  private boolean hasCaughtUp;
  private boolean leading;
  private long awakeNanos;
  private long lastNanos;

  LeaderDuties(ServerState server, NodeClock clock, TreeConfig config) {
    this.server = server;
    applied = server.applied();
    this.clock = clock;
    startMillis = clock.wallMillis();
    startNanos = clock.lifetimeNanos();
    lastNanos = clock.monotonicNanos();
    sweeper = new Sweeper(config);
    server.onChange(
        (before, now) -> {
          if (now.endsReplay(before)) {
            stateLoaded(); // this server could not hear its clients during the replay
          }
        });
  }

  boolean isLeading() {
    return leading;
  }

  /** Begins or ends the duties, as the status says. */
  void roleChanged(ReplicaStatus status) {
    advance();
    boolean leads = status.serving() && status.role() == ReplicaStatus.Role.LEADER;
    if (leads == leading) {
      return;
    }
    leading = leads;
    sweeper.begin(awakeNanos);
    stateLoaded();
  }

  /** Gives every session of the present state a fresh timeout, if this server leads. */
  void stateLoaded() {
    leases.clear();
    if (leading && !applied.isLoading()) {
      for (SessionInfo session : applied.machine().sessions().all()) {
        touch(session);
      }
    }
  }

  /** Lets the countdown run up to now. */
  void advance() {
    long nowNanos = clock.monotonicNanos();
    awakeNanos += Math.max(0, Math.min(nowNanos - lastNanos, AWAKE_STEP_MAX_NANOS));
    lastNanos = nowNanos;
  }

  /** Tells the time to the timers of znodes. Followers do that too, because they may lead next. */
  void advanceTimers() {
    hasCaughtUp |= server.role().serving() && !server.replays();
    if (!applied.isLoading()) {
      long elapsedMillis = (clock.lifetimeNanos() - startNanos) / NANOS_PER_MILLI;
      applied.machine().advanceTimers(startMillis + elapsedMillis, hasCaughtUp);
    }
  }

  /** The clients of these sessions have sent something. */
  void touched(List<Long> sessionIds) {
    advance();
    if (leading && !applied.isLoading()) {
      for (long id : sessionIds) {
        touch(id);
      }
    }
  }

  /** Commands arrived for the log, so the clients of their sessions are alive. */
  void heard(List<Command> commands) {
    advance();
    if (!leading || applied.isLoading()) {
      return;
    }
    long last = 0;
    for (Command command : commands) {
      long sessionId = 0;
      if (command instanceof Command.Write write) {
        sessionId = write.sessionId();
      } else if (command instanceof Command.RefusedWrite write) {
        sessionId = write.sessionId();
      } else if (command instanceof Command.AttachSession attach) {
        attaching(attach);
      }
      if (sessionId != 0 && sessionId != last) { // a client often has many writes in a row
        touch(sessionId);
        last = sessionId;
      }
    }
  }

  /** A command was applied, which may have opened or ended a session. */
  void applied(long zxid, Command command) {
    if (!leading) {
      return;
    }
    switch (command.kind()) {
      case OPEN_SESSION -> touch(zxid);
      case ATTACH_SESSION -> attaching((Command.AttachSession) command);
      case CLOSE_SESSION -> removeIfGone(((Command.CloseSession) command).sessionId());
      case EXPIRE_SESSION -> removeIfGone(((Command.ExpireSession) command).sessionId());
      case SWEEP -> sweeper.applied();
      case WRITE, REFUSED_WRITE, RAISE_VERSION, CLOSE_ROOT -> {}
    }
  }

  /**
   * Returns commands that end the sessions whose timeout is over. Only at the leader. Propose them
   * before the turn confirms pings, so that a ping finds the end of its session in the log.
   */
  List<Command.ExpireSession> expirations() {
    List<Command.ExpireSession> expirations = new ArrayList<>();
    for (long id : leases.expired(awakeNanos)) {
      SessionInfo session = applied.machine().session(id);
      if (session != null) {
        expirations.add(new Command.ExpireSession(id, session.attachZxid()));
      }
    }
    return expirations;
  }

  /**
   * Returns a command that deletes znodes whose time is over; null if there are none.
   *
   * @param wallMillis time that the leader would write into an entry now
   */
  Command.@Nullable Sweep sweep(long wallMillis) {
    return sweeper.next(applied.machine(), awakeNanos, wallMillis);
  }

  /**
   * An attach only counts with the right secret, because every client can see the ids of sessions.
   */
  private void attaching(Command.AttachSession attach) {
    if (attach.secretHash() != null
        && applied.machine().mayAttach(attach.sessionId(), attach.secretHash())) {
      touch(attach.sessionId());
    }
  }

  private void touch(long sessionId) {
    SessionInfo session = applied.machine().session(sessionId);
    if (session != null) {
      touch(session);
    }
  }

  private void touch(SessionInfo session) {
    leases.touch(session.id(), session.timeoutMillis() * NANOS_PER_MILLI, awakeNanos);
  }

  private void removeIfGone(long sessionId) {
    if (applied.machine().session(sessionId) == null) {
      leases.remove(sessionId);
    } else {
      // The expiry came too late, or the close came through an older connection.
      touch(sessionId);
    }
  }
}
