package io.quorate.server.sim;

import io.quorate.data.internal.Zxid;
import io.quorate.server.base.RandomSource;
import io.quorate.server.codec.PeerMessageCodec;
import io.quorate.server.replication.Effect;
import io.quorate.server.replication.EnsembleMember;
import io.quorate.server.replication.Input;
import io.quorate.server.replication.Membership;
import io.quorate.server.replication.Message;
import io.quorate.server.replication.ReplicaStatus;
import io.quorate.server.storage.StorageException;
import io.quorate.server.storage.file.CrashError;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Three replicas with real storage on simulated disks. The schedule is fixed, not random. Time
 * advances only when no other work is left.
 */
final class ExploredEnsemble {
  static final int SERVERS = 3;

  /**
   * The tick lengths of one round. The server that should stand for election first has the fastest
   * clock.
   */
  private static final long[] TICKS_NANOS = {
    50 * SimConfig.MILLI, 40 * SimConfig.MILLI, 30 * SimConfig.MILLI
  };

  private static final int HEARTBEAT_TICKS = 2;
  private static final int TICKS_MAX = 80;
  private static final int STEPS_MAX = 20_000;

  /** The number of a server's timeouts in one move that are fixed instead of random. */
  private static final int EQUAL_TIMEOUTS = 4;

  private static final int PORT = 2888;

  private final boolean disksFirst;
  private final List<ExploredServer> servers = new ArrayList<>();
  private final ExplorerInvariants invariants = new ExplorerInvariants(servers);
  private final Membership configured;

  /** The messages in flight, by sender and receiver. Null if there is no link. */
  private final ArrayDeque<byte[]>[][] links;

  /** The last message between each pair of servers. */
  private final List<Object>[][] said;

  private int isolated;
  private int first = SERVERS;
  private final long[] clocksNanos = new long[SERVERS + 1];
  private long proposals;
  private Transition.@Nullable Blow blow;

  // Whether the fault of the current move has been triggered.
  private boolean struck;
  private final int[] effects = new int[SERVERS + 1];
  private final int[] timeouts = new int[SERVERS + 1];
  private final long[] diskOperations = new long[SERVERS + 1];

  /**
   * @param disksFirst whether disks are faster than links. If false, disk writes wait until all
   *     messages have arrived.
   */
  @SuppressWarnings({"unchecked", "rawtypes"})
  ExploredEnsemble(boolean disksFirst) {
    this.disksFirst = disksFirst;
    List<EnsembleMember> members = new ArrayList<>();
    for (int id = 1; id <= SERVERS; id++) {
      members.add(new EnsembleMember(id, true, 0, "server-" + id, PORT));
      servers.add(new ExploredServer(id, invariants));
    }
    configured = new Membership(0, members);
    links = new ArrayDeque[SERVERS + 1][SERVERS + 1];
    said = new List[SERVERS + 1][SERVERS + 1];
  }

  ExploredServer server(int id) {
    return servers.get(id - 1);
  }

  List<ExploredServer> servers() {
    return servers;
  }

  ExplorerInvariants invariants() {
    return invariants;
  }

  int isolated() {
    return isolated;
  }

  /** The kinds of the held-back messages from one server to another. */
  Set<String> heldBack(int from, int to) {
    Set<String> kinds = new TreeSet<>();
    if (links[from][to] != null) {
      links[from][to].forEach(
          body -> kinds.add(PeerMessageCodec.decode(body).getClass().getSimpleName()));
    }
    return kinds;
  }

  /**
   * The result of the last move. The arrays are indexed by server id.
   *
   * @param struck whether the move's fault was triggered
   * @param isolated the server that is isolated now, or 0
   * @param effects the number of relevant effects
   * @param diskOperations the number of operations that changed the disk
   * @param unsyncedChanges the number of unsynced changes at the last power failure
   */
  record Course(
      boolean struck, int isolated, int[] effects, long[] diskOperations, int[] unsyncedChanges) {}

  Course course() {
    long[] operations = new long[SERVERS + 1];
    int[] changes = new int[SERVERS + 1];
    for (ExploredServer server : servers) {
      operations[server.id()] = server.disk().operations() - diskOperations[server.id()];
      changes[server.id()] = server.unsyncedChanges();
    }
    return new Course(struck, isolated, effects.clone(), operations, changes);
  }

  void found() {
    for (ExploredServer server : servers) {
      start(server);
    }
    rest();
  }

  /** Executes the move and runs until the ensemble is quiescent. */
  void play(Transition move) {
    first = move.first();
    struck = false;
    for (ExploredServer server : servers) {
      effects[server.id()] = 0;
      timeouts[server.id()] = 0;
      diskOperations[server.id()] = server.disk().operations();
    }
    ExploredServer server = server(move.server());
    if (move.kind() == Transition.Kind.START_EMPTY) {
      server.wipe();
      diskOperations[server.id()] = 0;
    }
    blow = move.blow();
    if (blow != null && blow.point() == Transition.Point.DISK_OPERATION) {
      server(blow.at()).disk().crashBefore(blow.number());
    }
    switch (move.kind()) {
      case WAIT -> {
        if (blow != null) {
          strike();
        }
      }
      case WRITE -> {
        byte[] text = ("w" + ++proposals).getBytes(StandardCharsets.UTF_8);
        step(server, new Input.Propose(1, text, List.of()));
      }
      case ISOLATE -> isolated = server.id();
      case REJOIN -> isolated = 0;
      case HANG, RESUME -> server.hang(move.kind() == Transition.Kind.HANG);
      case START, START_EMPTY -> start(server);
    }
    rest();
    if (blow != null && !struck) {
      server(blow.at()).disk().setHook((operation, name) -> {});
    }
    blow = null;
  }

  /**
   * Heals all faults. All servers must then reach the same history and keep it through a power
   * failure.
   */
  void heal() {
    isolated = 0;
    for (ExploredServer server : servers) {
      server.hang(false);
    }
    bringUp("L2 AllComeToRest");
    for (ExploredServer server : servers) {
      die(server, new UnsyncedData("0"));
    }
    bringUp("S1 AllSurvivesAPowerCut");
  }

  private void bringUp(String rule) {
    for (ExploredServer server : servers) {
      if (!server.isUp()) {
        start(server);
      }
    }
    rest();
    for (ExploredServer server : servers) {
      long zxid = invariants.committed().lastZxid();
      boolean whole = server.log().identifiers().contains(zxid, invariants.committed().lastHash());
      if (!isQuiet() || !whole || server.lostLog() != null) {
        throw new Violation(
            rule, server.id(), "does not come to the common history and count: " + describe());
      }
    }
  }

  /** Describes the state of each server. */
  private String describe() {
    StringBuilder text = new StringBuilder();
    text.append("committed ").append(Zxid.format(invariants.committed().lastZxid()));
    for (ExploredServer server : servers) {
      text.append("; n").append(server.id()).append(' ');
      text.append(server.isUp() ? server.replica().status() : "down");
    }
    return text.toString();
  }

  private void start(ExploredServer server) {
    int incarnation = server.incarnations() + 1;
    try {
      Input input = server.start(configured, chances(server.id(), incarnation));
      step(server, input);
    } catch (CrashError e) {
      strike();
      return;
    }
    for (ExploredServer peer : servers) {
      if (peer != server && peer.isUp() && server.isUp()) {
        links[server.id()][peer.id()] = new ArrayDeque<>();
        links[peer.id()][server.id()] = new ArrayDeque<>();
        step(server, new Input.PeerUp(peer.id()));
        if (peer.isUp()) {
          step(peer, new Input.PeerUp(server.id()));
        }
      }
    }
  }

  /**
   * Gives each server a distinct identity. Timeouts are equal at first, because the clocks already
   * differ. After a few failed elections they become random, or two servers in lockstep would never
   * finish.
   */
  private RandomSource chances(int id, int incarnation) {
    Xoshiro256 random = Xoshiro256.ofSeed(100L * id + incarnation);
    return new RandomSource() {
      @Override
      public long nextLong() {
        return random.nextLong();
      }

      @Override
      public long nextBelow(long boundExclusive) {
        return timeouts[id]++ < EQUAL_TIMEOUTS ? 0 : random.nextBelow(boundExclusive);
      }
    };
  }

  // --- the schedule ------------------------------------------------------------------------------

  private void rest() {
    settle();
    // A follower with a hanging disk tells its position only in the answer to a heartbeat.
    boolean hasUnsynced = servers.stream().anyMatch(ExploredServer::hasWork);
    int ticksMin = hasUnsynced ? HEARTBEAT_TICKS : 0;
    for (int ticks = 0; ticks < TICKS_MAX && (ticks < ticksMin || !isQuiet()); ticks++) {
      for (ExploredServer server : servers) {
        int place = Math.floorMod(server.id() - first, SERVERS);
        clocksNanos[server.id()] += TICKS_NANOS[place];
        step(server, new Input.Tick());
      }
      settle();
    }
  }

  /**
   * Whether the ensemble is quiescent. All connected, working servers follow one leader and have
   * its committed entries, and no isolated server leads. A majority that needs a hanging server may
   * keep its leader, but cannot elect one.
   */
  private boolean isQuiet() {
    int voters = 0;
    int connected = 0;
    for (ExploredServer server : servers) {
      voters += isAble(server) && server.lostLog() == null ? 1 : 0;
      connected += server.isUp() && server.id() != isolated && server.lostLog() == null ? 1 : 0;
    }
    for (ExploredServer server : servers) {
      ReplicaStatus status = server.status();
      boolean able = isAble(server);
      boolean mayStay =
          server.id() != isolated && connected > SERVERS / 2 && (!able || voters <= SERVERS / 2);
      if (status == null || (mayStay && !(able && server.hasWork()))) {
        continue;
      }
      boolean mayServe = voters > SERVERS / 2 && able;
      boolean complete = status.committedZxid() == invariants.committed().lastZxid();
      boolean asItShould =
          (!able && server.hangs())
              ? status.role() != ReplicaStatus.Role.LEADER
              : status.serving() == mayServe;
      if ((able && server.hasWork()) || !asItShould || (mayServe && !complete)) {
        return false;
      }
    }
    return true;
  }

  private boolean isAble(ExploredServer server) {
    return server.isUp() && server.id() != isolated && !(server.hangs() && server.hasWork());
  }

  private void settle() {
    boolean busy = true;
    for (int steps = 0; busy; steps++) {
      if (steps > STEPS_MAX) {
        throw new Violation("L1 Progress", 0, "never comes to rest");
      }
      busy = advance();
      if (!busy) {
        // A replica acts on the entries that it has delivered only in its next step.
        servers.forEach(server -> step(server, new Input.Tick()));
        busy = advance();
      }
    }
  }

  private boolean advance() {
    return disksFirst ? work() || deliver() : deliver() || work();
  }

  private boolean work() {
    boolean busy = false;
    for (ExploredServer server : servers) {
      if (server.isUp() && !server.hangs() && server.hasWork()) {
        busy = true;
        try {
          for (Input done : server.work()) {
            step(server, done);
          }
        } catch (CrashError e) {
          strike();
        } catch (StorageException e) {
          throw new Violation("L5 StartsAfterAnyCrash", server.id(), e.getMessage(), e);
        }
      }
    }
    return busy;
  }

  /** Delivers one message on each link. */
  private boolean deliver() {
    boolean busy = false;
    for (int from = 1; from <= SERVERS; from++) {
      for (int to = 1; to <= SERVERS; to++) {
        ArrayDeque<byte[]> link = links[from][to];
        if (link != null && !link.isEmpty() && from != isolated && to != isolated) {
          busy = true;
          byte[] body = link.removeFirst();
          step(server(to), new Input.Receive(from, PeerMessageCodec.decode(body)));
        }
      }
    }
    return busy;
  }

  private void step(ExploredServer server, Input input) {
    if (!server.isUp()) {
      return;
    }
    List<Effect> found;
    try {
      long now = clocksNanos[server.id()];
      found =
          server.replica().step(input, now, SimClock.WALL_ORIGIN_MILLIS + now / SimConfig.MILLI);
    } catch (RuntimeException e) {
      throw new Violation("R34 AssertionsHold", server.id(), e.toString(), e);
    }
    invariants.stepped(server, server.replica().status());
    for (Effect effect : found) {
      if (isNews(server, effect)) {
        strikeAt(server, effects[server.id()]++);
        if (!server.isUp()) {
          return;
        }
      }
      handle(server, effect);
    }
  }

  /** Whether it matters if the server crashes before or after this effect. */
  private boolean isNews(ExploredServer server, Effect effect) {
    if (!(effect instanceof Effect.Send send)) {
      return effect instanceof Effect.Storage && !(effect instanceof Effect.ReadLog);
    }
    List<Object> saying = withoutRound(send.message());
    boolean again = saying.equals(said[server.id()][send.peer()]);
    said[server.id()][send.peer()] = saying;
    return !again;
  }

  /** Returns the content of a periodic message without its round number. */
  private static List<Object> withoutRound(Message message) {
    if (message instanceof Message.Heartbeat told) {
      return List.of(told.getClass(), told.commitZxid(), told.sentZxid());
    } else if (message instanceof Message.Ack told) {
      return List.of(told.getClass(), told.durableZxid(), told.receivedZxid());
    } else if (message instanceof Message.PreVote told) {
      return List.of(told.getClass(), told.lastZxid());
    } else if (message instanceof Message.PreVoteReply told) {
      return List.of(told.getClass(), told.granted(), told.epoch());
    }
    return List.of(message);
  }

  private void strikeAt(ExploredServer server, int effect) {
    if (blow != null
        && !struck
        && blow.at() == server.id()
        && blow.point() == Transition.Point.EFFECT
        && blow.number() == effect) {
      strike();
    }
  }

  private void handle(ExploredServer server, Effect effect) {
    if (effect instanceof Effect.Send send) {
      ArrayDeque<byte[]> link = links[server.id()][send.peer()];
      if (link != null) {
        link.add(PeerMessageCodec.encode(send.message()));
      }
    } else if (effect instanceof Effect.Storage storage) {
      server.submit(storage);
    } else if (effect instanceof Effect.Deliver deliver) {
      invariants.applied(server, deliver.entries());
    } else if (effect instanceof Effect.Halt halt) {
      throw new Violation("L5 NoNeedlessHalt", server.id(), halt.reason());
    }
  }

  private void strike() {
    struck = true;
    if (blow.unsynced() == null) {
      isolated = blow.at();
      return;
    }
    die(server(blow.at()), blow.unsynced());
    if (blow.with() != 0) {
      die(server(blow.with()), blow.unsynced());
    }
  }

  private void die(ExploredServer server, UnsyncedData unsynced) {
    server.die(unsynced);
    for (ExploredServer peer : servers) {
      boolean linked = links[server.id()][peer.id()] != null;
      links[server.id()][peer.id()] = null;
      links[peer.id()][server.id()] = null;
      if (linked) {
        step(peer, new Input.PeerDown(server.id(), "dead"));
      }
    }
  }
}
