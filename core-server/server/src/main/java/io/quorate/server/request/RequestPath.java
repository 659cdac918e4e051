package io.quorate.server.request;

import io.quorate.data.Acl;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.server.access.Access;
import io.quorate.server.base.NodeClock;
import io.quorate.server.base.RandomSource;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.members.MembersZnode;
import io.quorate.server.serving.ServerState;
import io.quorate.server.statemachine.StateVersions;
import io.quorate.server.status.Observers;
import io.quorate.server.watch.ChangeHistory;
import io.quorate.server.watch.WatchRegistry;
import java.util.List;

/**
 * Builds and connects the parts that serve clients. The node drives three of them:
 *
 * <ul>
 *   <li>{@link RequestAdmission} queues requests, checks them and starts them.
 *   <li>{@link Replies} sends events and replies in their order.
 *   <li>{@link LeaderLoss} takes care of the clients while writes cannot reach the log.
 * </ul>
 */
public final class RequestPath {
  /** The events of one entry may use this part of the memory budget, up to a maximum. */
  private static final int FIRINGS_PART = 16;

  private static final long FIRING_BYTES_MAX = 64L << 20;

  final ServerConfig config;
  final StateVersions versions;
  final ServerState server;
  final MembersZnode membersZnode;
  final Proposals proposals;
  final NodeClock clock;
  final Observers observers;
  final WatchRegistry watches;
  final Connections connections;
  final Resources resources;
  final ChangeHistory history;
  final EventContents contents;
  final Confirmations confirmations;
  final ReadOnlyMode readOnlyMode;
  final SessionGate gate;
  final ExpensiveWrites expensive;
  final WritePath writes;
  final IdentityLimits identityLimits;
  final Resumptions resumptions;
  final ReadPath reads;
  final RequestQueue queue;

  private final Replies replies;
  private final RequestAdmission admission;
  private final LeaderLoss leaderLoss;
  private final Renewals renewals;

  /**
   * @param proposals where commands for the log are put
   * @param secrets secure in production: session secrets are drawn from it
   */
  public RequestPath(
      ServerConfig config,
      StateVersions versions,
      ServerState server,
      MembersZnode membersZnode,
      Proposals proposals,
      RandomSource secrets,
      NodeClock clock,
      Observers observers) {
    this.config = config;
    this.versions = versions;
    this.server = server;
    this.proposals = proposals;
    this.clock = clock;
    this.observers = observers;
    this.membersZnode = membersZnode;
    long firingBytesMax = Math.min(FIRING_BYTES_MAX, config.memoryBudgetBytes() / FIRINGS_PART);
    watches = new WatchRegistry(firingBytesMax / WatchRegistry.FIRING_BYTES, this::mayRead);
    connections = new Connections(watches, observers, config.watches().sliceWork());
    resources = new Resources(config, server, connections, watches);
    history =
        new ChangeHistory(config.watches().historyChangesMax(), config.watches().historyBytesMax());
    confirmations = new Confirmations(secrets.nextLong() >>> 1);
    readOnlyMode = new ReadOnlyMode(config, server, connections, secrets);
    gate = new SessionGate(this, secrets);
    expensive = new ExpensiveWrites(server, clock);
    writes = new WritePath(this);
    identityLimits = new IdentityLimits(config.auth(), server, clock);
    queue =
        new RequestQueue(
            client -> identityLimits.holdsBack(client) || resources.isBusy(client),
            this::answerBytes,
            resources::takesLargeAnswers,
            this::expectedWork,
            expensive::takesMore);
    resumptions = new Resumptions(server.applied(), connections, watches, history, this::mayRead);
    reads = new ReadPath(this);
    // With audited reads, no data may reach a client without a line in the audit log.
    long contentBytesMax = config.audit().reads() ? 0 : firingBytesMax;
    contents = new EventContents(server.applied(), watches, identityLimits, contentBytesMax);
    replies = new Replies(this);
    admission = new RequestAdmission(this, replies, new GuessLimit(secrets));
    leaderLoss = new LeaderLoss(this, replies);
    renewals = new Renewals(this);
  }

  public RequestAdmission admission() {
    return admission;
  }

  public Renewals renewals() {
    return renewals;
  }

  public Replies replies() {
    return replies;
  }

  public LeaderLoss leaderLoss() {
    return leaderLoss;
  }

  public Connections connections() {
    return connections;
  }

  public Confirmations confirmations() {
    return confirmations;
  }

  public Resources resources() {
    return resources;
  }

  public WatchRegistry watches() {
    return watches;
  }

  /** Returns a view of this server, which is valid during this call of the node. */
  public ServerView view() {
    return new ServerView(this);
  }

  private long answerBytes(RequestQueue.Request request) {
    ClientMessage message = request.message();
    return message == null || !request.connection().isListening() ? 0 : reads.answerBytes(message);
  }

  private long expectedWork(RequestQueue.Request request) {
    if (!(request.message() instanceof ClientMessage.Write write)) {
      return 0;
    }
    ClientState connection = connections.withId(request.connection().id());
    return connection == null ? 0 : writes.expectedWork(connection, write.op());
  }

  /** Whether a client may read a znode, by its present identities (W5). */
  private boolean mayRead(long connectionId, List<Acl> acl) {
    if (acl == Acl.OPEN) {
      return true; // most znodes, by far
    }
    ClientState connection = connections.withId(connectionId);
    return connection != null && Access.allows(acl, Acl.READ, connection.identities());
  }
}
