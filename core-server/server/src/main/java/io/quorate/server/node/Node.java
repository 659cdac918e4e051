package io.quorate.server.node;

import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.ServerStatus;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.access.Access;
import io.quorate.server.codec.CommandCodec;
import io.quorate.server.codec.PeerMessageCodec;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.divergence.DigestExchange;
import io.quorate.server.divergence.Divergence;
import io.quorate.server.members.MembersZnode;
import io.quorate.server.replication.Input;
import io.quorate.server.replication.Membership;
import io.quorate.server.replication.Message;
import io.quorate.server.replication.Recovered;
import io.quorate.server.replication.Replica;
import io.quorate.server.replication.ReplicaStatus;
import io.quorate.server.replication.SnapshotMeta;
import io.quorate.server.replication.StateDigest;
import io.quorate.server.request.Confirmations;
import io.quorate.server.request.Proposals;
import io.quorate.server.request.Renewals;
import io.quorate.server.request.Replies;
import io.quorate.server.request.RequestAdmission;
import io.quorate.server.request.RequestPath;
import io.quorate.server.request.ServerView;
import io.quorate.server.serving.AppliedState;
import io.quorate.server.serving.ServerState;
import io.quorate.server.session.SessionInfo;
import io.quorate.server.statemachine.Command;
import io.quorate.server.statemachine.StateMachine;
import io.quorate.server.statemachine.StateVersions;
import io.quorate.server.status.NodeStatus;
import io.quorate.server.status.Shortage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One server of the ensemble without its threads: replication, state, watches and the requests of
 * clients. It is driven by calls and acts through {@link NodePorts}.
 *
 * <p>A turn consists of any number of calls and one {@link #endOfTurn}. The end of the turn handles
 * the requests of clients and gives everything that has accumulated to the log, the peers and the
 * clients at once. These batches make the server fast.
 *
 * <p>Deterministic: the same calls with the same clock and random values have the same effects.
 * Confined to one thread, except {@link #status}. After an exception from any method, the node must
 * not be used any more; the caller hands the exception to the {@code FaultHandler}.
 */
public final class Node {
  /** Time after which a turn handles no more requests of clients. */
  private static final long REQUESTS_NANOS_MAX = 3_000_000L;

  /** Time after which a turn closes no more connections. */
  private static final long LEAVING_NANOS_MAX = 1_500_000L;

  /** Four steps of a turn get {@link #extraNanos}, so together a tenth of the election timeout. */
  private static final int EXTRAS_PER_ELECTION_TIMEOUT = 40;

  private final ServerConfig config;
  private final NodePorts ports;
  private final Replica replica;
  private final ServerState server;
  private final AppliedState applied;
  private final Proposals proposals;
  private final MembersZnode membersZnode;
  private final RequestPath requests;
  private final RequestAdmission admission;
  private final Replies replies;
  private final LeaderDuties duties;
  private final DiskGauge disk;
  private final SnapshotCoordinator snapshots;
  private final ReplicaDriver driver;
  private final DigestExchange digests;
  private final Departure departure;

  /** Whether writes that need space are refused. */
  private boolean refusesGrowth;

  private boolean rootIsOpen;

  /** Whether the last turn has left work for the next one, and when it ended. */
  private boolean isBehind;

  private long turnEndNanos;

  public Node(ServerConfig config, StateVersions versions, Replica replica, NodePorts ports) {
    this.config = config;
    this.replica = replica;
    this.ports = ports;
    server =
        new ServerState(
            replica,
            StateMachine.supporting(versions.newest()),
            ports.clock(),
            config.client().suspendAfterNanos());
    applied = server.applied();
    proposals = new Proposals();
    membersZnode = new MembersZnode(config, server);
    requests =
        new RequestPath(
            config,
            versions,
            server,
            membersZnode,
            proposals,
            ports.secrets(),
            ports.clock(),
            ports.observers());
    admission = requests.admission();
    replies = requests.replies();
    duties = new LeaderDuties(server, ports.clock(), config.tree());
    disk = new DiskGauge(config.storage(), ports.clock().monotonicNanos());
    snapshots =
        new SnapshotCoordinator(
            config.storage(), ports.snapshots(), ports.jitter(), disk, ports.observers());
    driver =
        new ReplicaDriver(
            config,
            versions.newest(),
            ports,
            replica,
            server,
            proposals,
            requests,
            duties,
            disk,
            snapshots);
    digests = driver.digests();
    departure = new Departure(replica, driver, server, admission);
    driver.publishStatus();
  }

  // --- inputs ------------------------------------------------------------------------------------

  /**
   * The first call, with the content of the storage.
   *
   * @param rebuilt why the storage has ignored newer snapshots; null if it has not
   */
  public void start(Recovered recovered, @Nullable Divergence rebuilt) {
    if (rebuilt != null) {
      digests.rebuiltAfter(rebuilt);
      server.setTrusted(false);
    }
    driver.start(recovered);
  }

  /** Time has passed. Called about every 10 ms. */
  public void tick() {
    duties.advance();
    driver.step(new Input.Tick());
    if (server.role().role() == ReplicaStatus.Role.UNFOUNDED
        && ports.peers().hasAnsweredAllCalls()) {
      driver.step(new Input.Listened());
    }
    if (disk.beginMeasurement(now())) {
      driver.measureDisk();
    }
    if (!server.hasStopped()) {
      digests.tick(now());
    }
    reconfigure();
    noteShortage();
    noteOpenRoot();
    admission.tick();
    requests.leaderLoss().tick();
  }

  public void peerUp(int peer) {
    driver.step(new Input.PeerUp(peer));
  }

  /**
   * @param reason for people
   */
  public void peerDown(int peer, String reason) {
    digests.peerDown(peer);
    driver.step(new Input.PeerDown(peer, reason));
  }

  /** Takes a message. If it cannot be decoded, the connection with the peer is reset. */
  public void peerMessage(int peer, byte[] body) {
    Message message;
    try {
      message = PeerMessageCodec.decode(body);
      if (message instanceof Message.Forward forward) {
        hear(forward);
      }
    } catch (IllegalArgumentException e) {
      String reason = "message of " + body.length + " bytes: " + e.getMessage();
      String text =
          "Resetting the link with server " + peer + ", which sent an invalid message: " + reason;
      ports.observers().forEach(each -> each.notice(text, true));
      ports.peers().reset(peer, reason);
      return;
    }
    if (peer == server.role().leaderId()) {
      server.leaderHeard();
    }
    if (message instanceof Message.Forward && server.holdsWrites()) {
      return; // kept by its sender, which proposes it again once writes go on
    }
    Input received = new Input.Receive(peer, message);
    if (!(message instanceof Message.Forward && driver.firstEntry().holds(received))) {
      driver.step(received);
    }
  }

  /** Checks the commands that a follower forwards. Their sessions are alive. */
  private void hear(Message.Forward forward) {
    int bytes = forward.commands().length;
    if (bytes > CommandCodec.BYTES_MAX) {
      throw new IllegalArgumentException(
          "at most %d bytes of commands expected, found %d"
              .formatted(CommandCodec.BYTES_MAX, bytes));
    }
    List<Command> commands = CommandCodec.decode(forward.commands());
    if (commands.isEmpty() || commands.size() != forward.count()) {
      throw new IllegalArgumentException(
          "%d commands expected, found %d".formatted(forward.count(), commands.size()));
    }
    proposals.logged(bytes);
    duties.heard(commands);
  }

  /** Takes completed storage work, in the order of {@link StoragePort#submit}. */
  public void storageDone(List<Input> completions) {
    for (Input completion : completions) {
      if (completion instanceof Input.SpaceMeasured measured) {
        driver.step(new Input.DiskMeasured(disk.measured(measured.usableBytes())));
      } else {
        driver.step(completion);
      }
    }
  }

  /** Takes what clients do. Their messages are handled when the turn ends. */
  public RequestAdmission requests() {
    return admission;
  }

  /** Returns a view of this server, which is valid until the next call of the node. */
  public ServerView view() {
    return requests.view();
  }

  /** The requested snapshot is written, verified and durable. */
  public void snapshotWritten(SnapshotMeta meta) {
    if (snapshots.finished()) {
      driver.step(new Input.SnapshotTaken(meta));
    }
  }

  /** The requested snapshot was dropped, because its history was replaced meanwhile. */
  public void snapshotDropped() {
    snapshots.finished();
  }

  /** The state that was written does not have its digest, so the memory was altered. */
  public void snapshotDiffers(SnapshotMeta meta, long digest) {
    snapshots.finished();
    if (!server.hasStopped()) {
      digests.alteredInMemory(
          new StateDigest(meta.zxid(), meta.stateMachineVersion(), meta.digest()), digest);
    }
  }

  /**
   * The state requested with {@link SnapshotPort#load}. Ignored if a newer one was requested since,
   * because the following entries belong to that one.
   */
  public void stateLoaded(StateMachine state) {
    if (!applied.isLoading() || state.appliedZxid() != applied.loadingZxid()) {
      return;
    }
    server.loaded(state);
    replies.stateLoaded(state.appliedZxid());
    duties.stateLoaded();
    digests.loaded(state.appliedZxid(), state.version(), state.digest());
    ports.observers().forEach(each -> each.stateLoaded(state.appliedZxid(), state.digest()));
  }

  /**
   * Ends a session through the log as if it had timed out, for tests and operators. Ignored unless
   * this node leads and accepts writes, and the session is open.
   */
  public void expireSession(long sessionId) {
    SessionInfo session =
        duties.isLeading() && !applied.isLoading() && mayPropose()
            ? applied.machine().session(sessionId)
            : null;
    if (session != null) {
      endSessions(List.of(new Command.ExpireSession(sessionId, session.attachZxid())));
    }
  }

  /**
   * Completes the future with a state that contains all writes acknowledged before this call. That
   * never happens without a quorum, so the caller needs a timeout. One request at a time.
   */
  public void backUp(CompletableFuture<CapturedState> result) {
    requests.confirmations().sync(() -> !result.isDone(), () -> snapshots.backUp(result));
  }

  /**
   * Renews sessions that have no connection. Use it {@linkplain #betweenCommands between commands}.
   */
  public Renewals renewals() {
    return requests.renewals();
  }

  /** Runs a reader of the state now, or as soon as no command is applied in part. */
  public void betweenCommands(Runnable reader) {
    applied.betweenCommands(reader);
  }

  /** Whether that session is open in the state of this node. */
  public boolean isSessionOpen(long sessionId) {
    return !applied.isLoading() && applied.machine().session(sessionId) != null;
  }

  /** Returns the status after the last turn. Any thread. */
  public NodeStatus status() {
    return server.status();
  }

  /**
   * Shows in the status what is wrong with the files of users and certificates; empty if nothing.
   */
  public void setFileProblems(String problems) {
    server.setFileProblems(problems);
  }

  /** Shows the admin port and the expiry of the certificates in the status. */
  public void setHost(ServerStatus.Host host) {
    server.setHost(host);
  }

  /** Begins a planned stop: hands over leadership, then moves the clients to other servers. */
  public void depart() {
    departure.begin();
  }

  /** Whether the work of {@link #depart} is done, so that {@link #closing} disturbs no client. */
  public boolean hasDeparted() {
    return departure.isDone();
  }

  /** Refuses all clients, because this server closes. The caller ends the turn, then stops. */
  public void closing() {
    requests.connections().closeAll("server " + config.serverId() + " is closing");
  }

  // --- the turn ----------------------------------------------------------------------------------

  /**
   * Ends the turn: gives commands and confirmations to the replica, work to the log thread and
   * messages to the peers, applies a slice of the committed entries, and flushes the connections of
   * clients.
   *
   * @return whether there is more work that needs no input, so that another turn should follow soon
   */
  public boolean endOfTurn() {
    boolean more = false;
    long extraNanos = extraNanos();
    if (!server.hasStopped()) {
      handleRequests(REQUESTS_NANOS_MAX + extraNanos);
      server.noteRoom();
      duties.touched(proposals.takeHeardSessions());
      duties.advanceTimers();
      proposeFirstEntry();
      expire();
      propose();
      confirm();
      driver.flush();
      more = driver.apply(extraNanos);
      if (!applied.isLoading() && !server.hasStopped()) {
        replies.appliedUpTo(applied.zxid());
        snapshots.limitViews(applied.machine().views(), requests.resources().viewBytesMax(), now());
        if (driver.isBetweenEntries()) {
          snapshots.startIfDue(applied.machine(), replica, digests.agreedZxid(), now());
        }
      }
    }
    departure.advance();
    more |= inSlices(requests.connections()::leaveSome, LEAVING_NANOS_MAX + extraNanos);
    // Before the answers leave, so that a client that has one finds its effect in the status.
    driver.publishStatus();
    more |= inSlices(replies::flush, extraNanos);
    more |= admission.hasNext();
    ports.observers().forEach(each -> each.turnEnded(server.status()));
    isBehind = more && !server.hasStopped();
    turnEndNanos = now();
    return isBehind;
  }

  /**
   * Returns how much longer each step of this turn may take: as long as the calls since the last
   * turn, if that has left work. Nothing limits the time for reading the sockets. With fixed
   * limits, an overloaded server would mostly read, and hardly answer.
   */
  private long extraNanos() {
    long max = config.ensemble().electionTimeout().toNanos() / EXTRAS_PER_ELECTION_TIMEOUT;
    return isBehind ? Math.min(now() - turnEndNanos, max) : 0;
  }

  /** Repeats a slice of work for a limited time; returns whether there is more of it. */
  private boolean inSlices(BooleanSupplier slice, long nanosMax) {
    long startNanos = now();
    for (int slices = 1; slice.getAsBoolean(); slices++) {
      if (slices >= config.watches().turnSlices() || now() - startNanos >= nanosMax) {
        return true;
      }
    }
    return false;
  }

  /** Handles requests of clients for a limited time, because heartbeats must go out. */
  private void handleRequests(long nanosMax) {
    long startNanos = now();
    int slices = 0;
    // One message may read a megabyte, so the clock is read after each. All clients wait for a
    // resumption, so it need not wait for the next turn.
    while ((admission.handleNext()
            || (++slices < config.watches().turnSlices() && replies.resumeSome()))
        && now() - startNanos < nanosMax) {}
  }

  /**
   * Lets the leader move towards the wanted members. It must have applied all that earlier leaders
   * committed, or it could undo their steps.
   */
  private void reconfigure() {
    if (duties.isLeading() && server.serves() && mayPropose()) {
      Membership wanted = membersZnode.wanted();
      if (wanted != null) {
        driver.step(new Input.Reconfigure(wanted, applied.zxid()));
      }
    }
  }

  /** Tells operators when this server begins and ends to refuse writes for lack of space. */
  private void noteShortage() {
    if (server.hasStopped() || applied.isLoading()) {
      return;
    }
    Shortage shortage = requests.resources().shortage();
    if (refusesGrowth != (shortage != null)) {
      refusesGrowth = shortage != null;
      String text =
          refusesGrowth
              ? ServerState.shortage(shortage, disk.space())
              : "The server accepts all writes again";
      ports.observers().forEach(each -> each.notice(text, refusesGrowth));
    }
  }

  /** Warns if the root should be closed but is not, for example after an import. */
  private void noteOpenRoot() {
    if (!config.auth().closesRoot()
        || !server.serves()
        || applied.machine().isNew()
        || !driver.isBetweenEntries()) {
      return;
    }
    OpResult root = applied.machine().read(new ReadOp.GetAcl(ZnodePath.ROOT));
    boolean before = rootIsOpen;
    rootIsOpen = Access.isOpenToChanges(((OpResult.AclRead) root).acl());
    if (rootIsOpen && !before) {
      String text =
          "THE ROOT IS OPEN: every client with an identity can change /, although auth.required is"
              + " on. Close it as an admin with \"quorate set-acl / world:anyone:\", or set"
              + " auth.open.root = on. See docs/operations/tenants.md";
      ports.observers().forEach(each -> each.notice(text, true));
    }
  }

  /**
   * Proposes the end of silent sessions, before the other commands of this server and before the
   * confirmations of the turn. A read that is confirmed in the same turn then sees these ends.
   */
  private void expire() {
    if (!duties.isLeading() || server.replays() || !mayPropose()) {
      return;
    }
    endSessions(duties.expirations());
    Command sweep = duties.sweep(replica.logTimeMillis());
    if (sweep != null) {
      proposals.add(sweep);
    }
  }

  private void endSessions(List<Command.ExpireSession> expirations) {
    if (!expirations.isEmpty()) {
      driver.propose(
          expirations.stream().map(CommandCodec::encode).toList(),
          expirations.stream().map(Command.ExpireSession::sessionId).toList());
    }
  }

  private void proposeFirstEntry() {
    List<Command> commands = mayPropose() ? driver.firstEntry().decide() : null;
    if (commands != null) {
      driver.propose(commands.stream().map(CommandCodec::encode).toList(), List.of());
      driver.firstEntry().release().forEach(driver::step);
    }
  }

  private void propose() {
    if (driver.firstEntry().isAwaited()) {
      return;
    }
    List<byte[]> payloads = proposals.take();
    // Otherwise the connections keep the commands, and propose them again when a leader serves.
    if (mayPropose()) {
      driver.propose(payloads, List.of());
    }
  }

  private boolean mayPropose() {
    return server.role().serving() && !server.holdsWrites() && !server.logsNothing();
  }

  private void confirm() {
    while (server.role().serving()) {
      Confirmations.Batch batch = requests.confirmations().next();
      if (batch == null) {
        return;
      }
      driver.step(new Input.Confirm(batch.token(), batch.kind(), batch.sessionIds()));
    }
  }

  private long now() {
    return ports.clock().monotonicNanos();
  }
}
