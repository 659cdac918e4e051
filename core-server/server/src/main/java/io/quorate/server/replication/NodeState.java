package io.quorate.server.replication;

import io.quorate.data.internal.Zxid;
import io.quorate.server.base.RandomSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The parts of a replica that all roles share. Confined to the node thread. */
final class NodeState {
  final ReplicaConfig config;
  final RandomSource random;
  LogView log;
  final HardStateStore hardState = new HardStateStore(this);
  final Peers peers = new Peers();
  final PendingStorage storage = new PendingStorage();
  final Staging staging = new Staging(this);
  final LogRepair repair = new LogRepair(this);
  final SnapshotRepair snapshotRepair = new SnapshotRepair(this);
  final ListeningTime listening = new ListeningTime();
  final SnapshotPins pins = new SnapshotPins();
  private final RoleClock clock;
  final Delivery delivery = new Delivery(this);
  final RoleTransitions roles = new RoleTransitions(this);
  private List<Effect> effects = new ArrayList<>();
  private long tokens;

  /** What to do with the results of reads. Storage completes them in order. */
  private final Deque<Consumer<List<LogEntry>>> logReads = new ArrayDeque<>();

  private final Deque<Consumer<Input.SnapshotChunkRead>> chunkReads = new ArrayDeque<>();

  /** Since 1970. */
  long wallMillis;

  /** Room of this server's disk, as measured last. */
  DiskSpace diskSpace = DiskSpace.UNKNOWN;

  /**
   * A stranger whose ensemble still calls this empty server; {@link EnsembleMember#NOBODY} if none.
   */
  int witness = EnsembleMember.NOBODY;

  /** The cluster id that this server has drawn since its start; 0 if none. */
  long drawnClusterId;

  /** See {@link Input.HandOver}. */
  boolean leaving;

  /** From this time on, the server may repeat a lost election without a pause. */
  long nextQuickRetryNanos;

  /** Whether the last ballot of this server has stopped waiting for a slow voter. */
  boolean skippedSlowVoter;

  /** Null unless this node has stopped itself. */
  @Nullable String haltReason;

  /** Of the role changes that were not announced yet, in order. */
  private final List<String> causes = new ArrayList<>();

  /** Of the last role change that was announced. */
  String lastCause = "";

  NodeState(ReplicaConfig config, RandomSource random) {
    this.config = config;
    this.random = random;
    log = new LogView(config.limits().tailCacheBytesMax(), Recovered.NOTHING);
    clock = new RoleClock(config.electionTimeoutMinNanos() / 2);
  }

  int id() {
    return config.nodeId();
  }

  /** Random, never 0. */
  long drawIdentity() {
    return random.nextLong() | 1;
  }

  /** A random time in [min, max). */
  long randomNanos(long minNanos, long maxNanos) {
    return minNanos + random.nextBelow(maxNanos - minNanos);
  }

  Role role() {
    return roles.current();
  }

  void advanceTo(long monotonicNanos, long newWallMillis) {
    clock.advanceTo(monotonicNanos);
    wallMillis = newWallMillis;
  }

  long now() {
    return clock.nowNanos();
  }

  long nextToken() {
    return ++tokens;
  }

  void emit(Effect effect) {
    if (effect instanceof Effect.Storage work) {
      storage.begun(work, now());
    }
    effects.add(effect);
  }

  /**
   * Reads entries after that one.
   *
   * @param then gets them in a later step, perhaps in another role; gets none if they were purged
   */
  void readLog(long afterZxid, Consumer<List<LogEntry>> then) {
    logReads.add(then);
    emit(new Effect.ReadLog(afterZxid, config.limits().appendBytesMax()));
  }

  void logRead(List<LogEntry> entries) {
    logReads.remove().accept(entries);
  }

  /** Reads a piece of a snapshot, as {@link #readLog} reads entries. */
  void readChunk(long snapshotZxid, long offset, Consumer<Input.SnapshotChunkRead> then) {
    chunkReads.add(then);
    emit(new Effect.ReadSnapshotChunk(snapshotZxid, offset, config.limits().snapshotChunkBytes()));
  }

  void chunkRead(Input.SnapshotChunkRead read) {
    chunkReads.remove().accept(read);
  }

  /** Sends if the link is up and the peer may hear of this server. */
  void send(int peer, Message message) {
    if (peers.isUp(peer) && talksTo(peer)) {
      emit(new Effect.Send(peer, message));
    }
  }

  /**
   * A stranger of the same ensemble gets no messages. This disk may have gone back in time, and its
   * membership would then look like the removal of the stranger.
   */
  boolean talksTo(int peer) {
    if (!peers.isStranger(peer)) {
      return true;
    }
    Message.Hello hello = peers.hello(peer);
    return hello != null && hello.clusterId() != hardState.current().clusterId();
  }

  List<Effect> takeEffects() {
    List<Effect> taken = effects;
    effects = new ArrayList<>();
    return taken;
  }

  void halt(String why) {
    haltReason = why;
    emit(new Effect.Halt(why));
  }

  boolean halted() {
    return haltReason != null;
  }

  /** Tells operators something that they should act upon. */
  void notice(String text) {
    emit(new Effect.Notice(text, true));
  }

  /** Tells operators something of interest. */
  void remark(String text) {
    emit(new Effect.Notice(text, false));
  }

  /** Gives a reason for the next change of the role, for operators. */
  void cause(String why) {
    causes.add(why);
  }

  /** The reasons for the change that is announced now. */
  String takeCause() {
    lastCause = String.join("; ", causes);
    causes.clear();
    return lastCause;
  }

  /** Whether this node has a history, or knows the membership of its ensemble. */
  boolean founded() {
    return !log.isUnfounded() || hardState.current().membership() != null;
  }

  /**
   * The newest membership that is known to be committed. Before the first commit, it is the one of
   * the founding or of the configuration.
   */
  Membership committed() {
    Membership known = hardState.current().membership();
    if (known != null) {
      return known;
    }
    Membership founding = log.founding();
    return founding == null ? config.configured() : founding;
  }

  /**
   * The membership whose majority elects and commits: the newest one, committed or not. The
   * committed one would not do, because a server may not know about the last commits.
   */
  Membership membership() {
    Membership committed = committed();
    Membership newest = log.newestMembership();
    return newest != null && newest.zxid() > committed.zxid() ? newest : committed;
  }

  /**
   * Whether votes and acks of that incarnation of a server count: the membership names it or an
   * incarnation that it continues. A voter that lost its data must not count for its own
   * readmission, so the committed membership has to agree.
   */
  boolean counts(Membership membership, int id, long incarnation) {
    List<Long> incarnations = incarnations(id, incarnation);
    Membership committed = committed();
    boolean awaitsReadmission =
        committed.zxid() != Zxid.NONE
            && committed.isVoter(id)
            && !committed.counts(id, incarnations);
    return !awaitsReadmission && membership.counts(id, incarnations);
  }

  /** That incarnation of a server and those that it continues, as far as the server said so. */
  List<Long> incarnations(int id, long incarnation) {
    if (id == id()) {
      return hardState.durable().incarnations();
    }
    Message.Hello hello = peers.hello(id);
    return hello != null && hello.incarnation() == incarnation
        ? hello.incarnations()
        : List.of(incarnation);
  }

  boolean isVoter() {
    return committed().isVoter(id());
  }

  /** Whether that server has introduced itself on its present link, or is this one. */
  boolean isReachable(int id) {
    return id == id() || peers.hello(id) != null;
  }

  /** Whether the peer said that it has the history of another ensemble. */
  boolean isOfOtherEnsemble(int peer) {
    Message.Hello hello = peers.hello(peer);
    return hello != null
        && hello.founded()
        && hello.clusterId() != 0
        && hello.clusterId() != hardState.current().clusterId();
  }

  /**
   * Whether the peer said that it belongs to this node's ensemble. A stranger is not believed,
   * because TLS could not check its host.
   */
  boolean sameCluster(int peer) {
    Message.Hello hello = peers.hello(peer);
    return hello != null
        && hello.clusterId() != 0
        && hello.clusterId() == hardState.current().clusterId()
        && !peers.isStranger(peer);
  }

  /** Whether storage has completed nothing for as long as a dead leader may be silent. */
  boolean isStorageStalled() {
    return storage.stalledNanos(now()) >= config.electionTimeoutMinNanos();
  }

  /** Whether no write of the log is pending, so that the position is certain. */
  boolean atRest() {
    return storage.logWrites() == 0;
  }
}
