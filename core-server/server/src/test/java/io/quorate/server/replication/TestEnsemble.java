package io.quorate.server.replication;

import io.quorate.data.internal.ClusterId;
import io.quorate.data.internal.Zxid;
import io.quorate.server.base.RandomSource;
import io.quorate.server.codec.PeerMessageCodec;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * Runs replicas, links and disks on one thread. The test chooses each delivery as a separate step,
 * and the invariants of the log are checked after each step.
 *
 * <p>Messages cross links as bytes and in order. A blocked direction holds them back while the link
 * stays up.
 */
final class TestEnsemble {
  static final long MILLI = 1_000_000L;
  private static final int TRACE_LINES_MAX = 20_000;
  private static final int SETTLE_STEPS_MAX = 20_000;

  record Direction(int from, int to) implements Comparable<Direction> {
    @Override
    public int compareTo(Direction other) {
      return from != other.from ? Integer.compare(from, other.from) : Integer.compare(to, other.to);
    }

    @Override
    public String toString() {
      return from + "->" + to;
    }
  }

  private final FakeDisk.Vault vault = new FakeDisk.Vault();
  private final TreeMap<Integer, TestNode> nodes = new TreeMap<>();
  private final TreeMap<Direction, Deque<byte[]>> links = new TreeMap<>();
  private final TreeSet<Direction> blocked = new TreeSet<>();
  private final TreeSet<Integer> hung = new TreeSet<>();
  private final TreeSet<Direction> cut = new TreeSet<>();
  private final Map<Integer, List<EnsembleMember>> alsoListed = new TreeMap<>();
  private final Map<Integer, List<Integer>> known = new TreeMap<>();

  /** Links that the transport replaces, because a stranger has become known. */
  private final TreeSet<Direction> outdated = new TreeSet<>();

  private final Membership configured;
  private final UnaryOperator<ReplicaConfigBuilder> configuration;
  private final RandomSource random;
  private final List<String> trace = new ArrayList<>();
  private final TreeMap<Long, Integer> leaders = new TreeMap<>();
  private final TreeMap<Long, Long> committed = new TreeMap<>();

  /** By zxid, the epoch of the leader that committed the entry first. */
  private final Map<Long, Long> committedIn = new TreeMap<>();

  private final TreeMap<SyncPlan.Kind, Integer> plans = new TreeMap<>();
  private long nowNanos = 1;
  private long wallMillis = ClusterId.ORIGIN_MILLIS + 1_000; // the first epoch is 1
  private long epochMax;
  private int resumed;
  private boolean verbose;

  TestEnsemble(int servers, long seed, UnaryOperator<ReplicaConfigBuilder> configuration) {
    this(servers, 0, seed, configuration);
  }

  /** Voters have the lower ids. */
  TestEnsemble(
      int voters, int observers, long seed, UnaryOperator<ReplicaConfigBuilder> configuration) {
    int servers = voters + observers;
    this.configuration = configuration;
    random = new SeededRandom(seed);
    List<EnsembleMember> members = new ArrayList<>();
    for (int id = 1; id <= servers; id++) {
      members.add(member(id, id <= voters));
    }
    configured = new Membership(0, members);
    for (int id = 1; id <= servers; id++) {
      nodes.put(id, new TestNode(id, vault));
    }
  }

  /** SplitMix64. */
  static final class SeededRandom implements RandomSource {
    private long state;

    SeededRandom(long seed) {
      state = seed;
    }

    @Override
    public long nextLong() {
      state += 0x9E3779B97F4A7C15L;
      long z = state;
      z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
      z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
      return z ^ (z >>> 31);
    }
  }

  /** Every input and effect goes to the trace. */
  void verbose() {
    verbose = true;
  }

  RandomSource random() {
    return random;
  }

  Collection<TestNode> nodes() {
    return nodes.values();
  }

  /** Asks a leader for one step towards these members. */
  void reconfigure(int id, List<EnsembleMember> wanted) {
    step(id, new Input.Reconfigure(new Membership(0, wanted), node(id).appliedZxid()));
  }

  /** Adds a machine that is down. Its configuration lists the founders and itself. */
  void provide(int id) {
    nodes.put(id, new TestNode(id, vault));
  }

  /** Adds another server to the configuration of a server, from its next start on. */
  void list(int id, int other) {
    alsoListed.put(id, List.of(member(other, false)));
  }

  static EnsembleMember member(int id, boolean voter) {
    return new EnsembleMember(id, voter, 0, "host" + id, 2888);
  }

  TestNode node(int id) {
    TestNode node = nodes.get(id);
    if (node == null) {
      throw new AssertionError("no server " + id);
    }
    return node;
  }

  Map<SyncPlan.Kind, Integer> plans() {
    return plans;
  }

  /** The number of snapshot transfers that resumed after an interruption. */
  int resumed() {
    return resumed;
  }

  /** Committed entries, zxid to chain hash. */
  TreeMap<Long, Long> committed() {
    return committed;
  }

  long epochMax() {
    return epochMax;
  }

  private void note(String line) {
    if (trace.size() >= TRACE_LINES_MAX) {
      trace.subList(0, TRACE_LINES_MAX / 2).clear();
    }
    trace.add(line);
  }

  /** Lines since the last call; the oldest may be forgotten. */
  List<String> takeTrace() {
    List<String> taken = new ArrayList<>(trace);
    trace.clear();
    return taken;
  }

  // --- lifecycle -----------------------------------------------------------------------------

  void start(int id) {
    TestNode node = node(id);
    List<EnsembleMember> listed = new ArrayList<>(configured.members());
    if (configured.member(id) == null) {
      listed.add(member(id, true));
    }
    listed.addAll(alsoListed.getOrDefault(id, List.of()));
    ReplicaConfigBuilder config = new ReplicaConfigBuilder(id, new Membership(0, listed));
    node.up(new Replica(configuration.apply(config).build(), random));
    step(id, new Input.Start(node.disk().start(random)));
    connect();
  }

  void crash(int id) {
    TestNode node = node(id);
    node.down();
    disconnect();
  }

  void wipe(int id) {
    node(id).disk().wipe();
  }

  /** Takes the link down in both directions and notifies both sides. */
  void partition(int a, int b) {
    cut.add(new Direction(a, b));
    cut.add(new Direction(b, a));
    disconnect();
  }

  /** Silently holds back the messages in this direction. */
  void block(int from, int to) {
    blocked.add(new Direction(from, to));
  }

  void heal() {
    cut.clear();
    blocked.clear();
    connect();
  }

  private boolean mayConnect(int a, int b) {
    return node(a).isUp() && node(b).isUp() && !cut.contains(new Direction(a, b));
  }

  private void connect() {
    for (int a : nodes.keySet()) {
      for (int b : nodes.keySet()) {
        if (a < b && mayConnect(a, b) && !links.containsKey(new Direction(a, b))) {
          links.put(new Direction(a, b), new ArrayDeque<>());
          links.put(new Direction(b, a), new ArrayDeque<>());
          step(a, new Input.PeerUp(b));
          step(b, new Input.PeerUp(a));
        }
      }
    }
  }

  private void disconnect() {
    for (Direction link : new ArrayList<>(links.keySet())) {
      if (link.from() < link.to() && !mayConnect(link.from(), link.to())) {
        dropLink(link.from(), link.to());
      }
    }
  }

  /** The link between both goes down; {@link #reconnect} brings it up again. */
  void dropLink(int a, int b) {
    if (links.remove(new Direction(a, b)) == null) {
      return;
    }
    links.remove(new Direction(b, a));
    if (node(a).isUp()) {
      step(a, new Input.PeerDown(b, ""));
    }
    if (node(b).isUp()) {
      step(b, new Input.PeerDown(a, ""));
    }
  }

  void reconnect() {
    connect();
  }

  // --- steps ---------------------------------------------------------------------------------

  long nowNanos() {
    return nowNanos;
  }

  void tick(long millis) {
    nowNanos += millis * MILLI;
    wallMillis += millis;
    for (int id : nodes.keySet()) {
      if (node(id).isUp()) {
        step(id, new Input.Tick());
      }
    }
  }

  List<Direction> deliverable() {
    List<Direction> found = new ArrayList<>();
    for (Map.Entry<Direction, Deque<byte[]>> link : links.entrySet()) {
      if (!link.getValue().isEmpty() && !blocked.contains(link.getKey())) {
        found.add(link.getKey());
      }
    }
    return found;
  }

  void deliver(Direction link) {
    Deque<byte[]> queue = links.get(link);
    byte[] body = queue == null ? null : queue.poll();
    if (body != null) {
      step(link.to(), new Input.Receive(link.from(), PeerMessageCodec.decode(body)));
    }
  }

  /** Delivers the messages that blocked links hold now, but not the answers to them. */
  void deliverHeldBack() {
    List<Direction> due = new ArrayList<>();
    for (Direction link : blocked) {
      links.getOrDefault(link, new ArrayDeque<>()).forEach(message -> due.add(link));
    }
    due.forEach(this::deliver);
  }

  /** Drops the oldest message of a link that stays up. A real link must never do this. */
  void lose(Direction link) {
    Deque<byte[]> queue = links.get(link);
    if (queue != null && !queue.isEmpty()) {
      Message lost = PeerMessageCodec.decode(queue.removeFirst());
      note(link + " loses " + lost.getClass().getSimpleName());
    }
  }

  /** Makes the server's storage hang or resume. */
  void hang(int id, boolean hangs) {
    if (hangs) {
      hung.add(id);
    } else {
      hung.remove(id);
    }
  }

  boolean store(int id) {
    TestNode node = node(id);
    Effect.Storage effect = hung.contains(id) ? null : node.storageQueue().poll();
    if (effect == null) {
      return false;
    }
    if (effect instanceof Effect.Truncate truncate) {
      checkCut(id, truncate.afterZxid());
    }
    LogIdentifiers before = effect instanceof Effect.StageSwitch ? node.disk().ids().copy() : null;
    Input completion = node.disk().execute(effect);
    if (before != null) {
      checkSwitch(id, before);
    }
    if (completion != null) {
      node.completions().add(completion);
    }
    return true;
  }

  boolean complete(int id) {
    Input completion = node(id).completions().poll();
    if (completion == null) {
      return false;
    }
    step(id, completion);
    return true;
  }

  boolean propose(int id, String text) {
    TestNode node = node(id);
    if (!node.isUp() || !node.replica().status().serving()) {
      return false;
    }
    step(id, new Input.Propose(1, text.getBytes(StandardCharsets.UTF_8), List.of()));
    return true;
  }

  void confirm(int id, long token) {
    if (node(id).isUp() && node(id).replica().status().serving()) {
      step(id, new Input.Confirm(token, ConfirmKind.PING, List.of(token)));
    }
  }

  void disk(int id, DiskSpace.Level level) {
    step(id, new Input.DiskMeasured(new DiskSpace(level, 1_000)));
  }

  void snapshot(int id) {
    TestNode node = node(id);
    ReplicaStatus status = node.replica().status();
    if (node.appliedZxid() > status.snapshotZxid() && node.appliedZxid() <= status.durableZxid()) {
      SnapshotMeta meta =
          node.replica().snapshotMetaAt(node.appliedZxid(), node.appliedMillis(), 1, 0);
      if (meta.chainHash() != node.appliedHash()) {
        throw new AssertionError("snapshot with another hash than the state: " + meta);
      }
      node.disk().storeSnapshot(meta);
      step(id, new Input.SnapshotTaken(meta));
    }
  }

  /** Delivers, stores and completes until nothing is left to do, without time passing. */
  void settle() {
    settleUntil(0, "");
  }

  /**
   * Like {@link #settle}, but stops before the server executes this storage effect. Fails if it
   * never gets there.
   */
  void settleUntil(int stopId, String stopEffect) {
    int limit = SETTLE_STEPS_MAX;
    boolean busy = true;
    while (busy) {
      busy = false;
      for (Direction link = outdated.pollFirst(); link != null; link = outdated.pollFirst()) {
        dropLink(link.from(), link.to());
        connect();
      }
      for (int id : nodes.keySet()) {
        while (node(id).isUp() && (complete(id) || (!waits(id, stopId, stopEffect) && store(id)))) {
          busy = true;
        }
      }
      if (stopId != 0 && waits(stopId, stopId, stopEffect)) {
        return;
      }
      for (Direction link : deliverable()) {
        deliver(link);
        busy = true;
      }
      if (limit-- == 0) {
        throw new AssertionError("never comes to rest");
      }
    }
    if (stopId != 0) {
      throw new AssertionError("server " + stopId + " never comes to " + stopEffect);
    }
  }

  private boolean waits(int id, int stopId, String stopEffect) {
    Effect.Storage next = node(id).storageQueue().peek();
    return id == stopId && next != null && next.getClass().getSimpleName().equals(stopEffect);
  }

  /** Runs the ensemble for the given time, and settles after each tick. */
  void run(long millis) {
    run(millis, 10);
  }

  /** Runs the ensemble for the given time with this tick interval. */
  void run(long millis, long tickMillis) {
    settle();
    for (long passed = 0; passed < millis; passed += tickMillis) {
      tick(tickMillis);
      settle();
    }
  }

  void step(int id, Input input) {
    TestNode node = node(id);
    Replica replica = node.replica();
    if (verbose) {
      note(id + " <- " + input);
    }
    List<Effect> effects = replica.step(input, nowNanos, wallMillis);
    if (replica.status().serving()) {
      checkCommitted(node, replica.status().committedZxid());
    }
    for (Effect effect : effects) {
      handle(node, effect);
    }
    if (node.isUp()) {
      check(node);
    }
  }

  private void handle(TestNode node, Effect effect) {
    if (verbose) {
      note("    " + node.id() + " => " + effect);
    }
    if (effect instanceof Effect.Send send) {
      Deque<byte[]> queue = links.get(new Direction(node.id(), send.peer()));
      checkClaim(node, send.message());
      if (queue != null) {
        queue.add(PeerMessageCodec.encode(send.message()));
      }
    } else if (effect instanceof Effect.Connect connect) {
      List<Integer> peers = connect.peers().stream().map(EnsembleMember::id).toList();
      for (int peer : peers) {
        Direction link = new Direction(node.id(), peer);
        if (links.containsKey(link) && !known.get(node.id()).contains(peer)) {
          outdated.add(link);
        }
      }
      known.put(node.id(), peers);
    } else if (effect instanceof Effect.Storage storage) {
      node.storageQueue().add(storage);
    } else if (effect instanceof Effect.Deliver deliver) {
      for (LogEntry entry : deliver.entries()) {
        node.apply(entry);
        committedIn.putIfAbsent(entry.zxid(), node.replica().status().epoch());
        Long known = committed.putIfAbsent(entry.zxid(), entry.chainHash());
        if (known != null && known != entry.chainHash()) {
          throw new AssertionError("two entries committed at " + Zxid.format(entry.zxid()));
        }
        note(node.id() + " applies " + describe(entry));
      }
    } else if (effect instanceof Effect.LoadSnapshot load) {
      node.load(load.meta());
      note(node.id() + " loads the snapshot " + describe(load.meta().zxid()));
    } else if (effect instanceof Effect.RoleChanged changed) {
      ReplicaStatus status = changed.status();
      note(
          node.id()
              + " is "
              + status.role()
              + " epoch "
              + status.epoch()
              + (status.leaderId() == EnsembleMember.NOBODY ? "" : " of " + status.leaderId())
              + (status.serving() ? ", serves" : ""));
    } else if (effect instanceof Effect.Synced synced) {
      plans.merge(synced.plan().kind(), 1, Integer::sum);
      resumed += synced.resumedAt() == 0 ? 0 : 1;
      note(
          node.id()
              + " synchronizes "
              + synced.peer()
              + " by "
              + synced.plan().kind()
              + " "
              + describe(synced.plan().zxid())
              + (synced.resumedAt() == 0 ? "" : " from byte " + synced.resumedAt()));
    } else if (effect instanceof Effect.Confirmed confirmed) {
      String text = confirmed.token() + "@" + describe(confirmed.confirmation().zxid());
      node.confirmed().add(text);
      note(node.id() + " confirms " + text);
    } else if (effect instanceof Effect.Touched touched) {
      note(node.id() + " touches " + touched.sessionIds());
    } else if (effect instanceof Effect.Notice notice) {
      note(node.id() + " notes: " + notice.text());
    } else if (effect instanceof Effect.Halt halt) {
      note(node.id() + " halts: " + halt.reason());
      node.halt(halt.reason());
      disconnect();
    } else if (effect instanceof Effect.Removed removed) {
      note(node.id() + " stops: " + removed.reason());
      node.halt(removed.reason());
      disconnect();
    }
  }

  static String describe(long zxid) {
    return "(" + Zxid.epoch(zxid) + "," + Zxid.counter(zxid) + ")";
  }

  static String describe(LogEntry entry) {
    return describe(entry.zxid())
        + " "
        + (entry.kind() == EntryKind.COMMANDS
            ? new String(entry.payload(), StandardCharsets.UTF_8)
            : entry.kind().toString());
  }

  // --- invariants ----------------------------------------------------------------------------

  private void check(TestNode node) {
    ReplicaStatus status = node.replica().status();
    epochMax = Math.max(epochMax, status.epoch());
    if (status.role() == ReplicaStatus.Role.LEADER) {
      Integer other = leaders.putIfAbsent(status.epoch(), node.id());
      if (other != null && other != node.id()) {
        throw new AssertionError(
            "servers " + other + " and " + node.id() + " lead epoch " + status.epoch());
      }
    }
    if (status.durableZxid() > node.disk().ids().lastZxid()) {
      throw new AssertionError(
          "server "
              + node.id()
              + " believes "
              + describe(status.durableZxid())
              + " durable, its disk has "
              + describe(node.disk().ids().lastZxid()));
    }
  }

  private void checkCommitted(TestNode server, long zxid) {
    LogIdentifiers ids = server.disk().ids();
    if (!committed.isEmpty() && committed.lastKey() > zxid) {
      return;
    }
    long hash = hashAt(ids, zxid);
    if (hash == 0 || Long.valueOf(hash).equals(committed.get(zxid))) {
      // Skip an entry that was checked before, or that only a quorum of the others has on disk so
      // far.
      return;
    }
    for (Map.Entry<Long, Long> entry : committed.tailMap(ids.baseZxid(), false).entrySet()) {
      if (!ids.contains(entry.getKey(), entry.getValue())) {
        throw new AssertionError(
            "server " + server.id() + " lacks committed " + describe(entry.getKey()));
      }
    }
    Membership members = server.replica().membership();
    int copies = 0;
    for (TestNode node : nodes.values()) {
      boolean has = node.disk().ids().contains(zxid, hash) || isBelow(node, zxid);
      copies += members.isVoter(node.id()) && has ? 1 : 0;
    }
    // Half of the voters suffices while one of them is promoted or demoted.
    if (copies < (members.reconfigured() ? (members.voterCount() + 1) / 2 : members.majority())) {
      throw new AssertionError(describe(zxid) + " is committed with " + copies + " copies");
    }
    for (int i = 0; i < ids.size() && ids.zxidAt(i) <= zxid; i++) {
      committed.putIfAbsent(ids.zxidAt(i), ids.hashAt(i));
      committedIn.putIfAbsent(ids.zxidAt(i), server.replica().status().epoch());
    }
  }

  private static boolean isBelow(TestNode node, long zxid) {
    return node.disk().ids().baseZxid() > zxid;
  }

  private static long hashAt(LogIdentifiers ids, long zxid) {
    int index = zxid <= ids.baseZxid() ? -1 : ids.indexOf(zxid);
    return index < 0 ? 0 : ids.hashAt(index);
  }

  private void checkCut(int id, long afterZxid) {
    LogIdentifiers ids = node(id).disk().ids();
    for (Map.Entry<Long, Long> entry : committed.tailMap(afterZxid, false).entrySet()) {
      if (mustKeep(id, ids, entry)) {
        throw new AssertionError("server " + id + " cuts committed " + describe(entry.getKey()));
      }
    }
  }

  /** Checks that a replacing history contains all committed entries of the old one. */
  private void checkSwitch(int id, LogIdentifiers before) {
    LogIdentifiers ids = node(id).disk().ids();
    for (Map.Entry<Long, Long> entry : committed.tailMap(ids.baseZxid(), false).entrySet()) {
      if (mustKeep(id, before, entry) && !ids.contains(entry.getKey(), entry.getValue())) {
        throw new AssertionError(
            "server " + id + " exchanges its log and loses " + describe(entry.getKey()));
      }
    }
  }

  /** Z10: whether the log has the entry, and the server has reached the epoch of its commit. */
  private boolean mustKeep(int id, LogIdentifiers log, Map.Entry<Long, Long> entry) {
    HardState promise = node(id).disk().hardState();
    long epoch = Math.max(promise == null ? 0 : promise.epoch(), Zxid.epoch(log.lastZxid()));
    return log.contains(entry.getKey(), entry.getValue())
        && committedIn.getOrDefault(entry.getKey(), 0L) <= epoch;
  }

  /** Checks that no server claims more durable entries than its disk has. */
  private void checkClaim(TestNode node, Message message) {
    long claimed = 0;
    if (message instanceof Message.Position position) {
      claimed = position.lastZxid();
    } else if (message instanceof Message.Ack ack) {
      claimed = ack.durableZxid();
    } else if (message instanceof Message.LeaderAck ack) {
      claimed = ack.durableZxid();
    } else if (message instanceof Message.PeerAck ack) {
      claimed = ack.durableZxid();
    } else if (message instanceof Message.VoteRequest request) {
      claimed = request.lastZxid();
    }
    if (claimed > node.disk().ids().lastZxid()) {
      throw new AssertionError(
          "server " + node.id() + " claims " + describe(claimed) + " in " + message);
    }
  }
}
