package io.quorate.server.sim;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.Zxid;
import io.quorate.server.config.HostPort;
import io.quorate.server.config.PeerAddress;
import io.quorate.server.config.ServerLine;
import io.quorate.server.config.ServerList;
import io.quorate.server.members.MembersZnode;
import io.quorate.server.replication.EnsembleMember;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.Membership;
import io.quorate.server.statemachine.ApplyResult;
import io.quorate.server.statemachine.Command;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Changes the members as {@code quorate member} does, and provides the machines. It also knows how
 * many disks the ensemble may lose while its members change.
 */
final class Operator extends Checker {
  static final int ID = SimConfig.CLIENT_ID_BASE + 98;

  private static final int PORT = 2888;

  private final Simulation simulation;
  private final Xoshiro256 random;

  /** The newest committed list. */
  private ServerList wanted;

  /** Lists that may still be committed, or towards which the leader may be taking a step. */
  private final List<ServerList> open = new ArrayList<>();

  /** Sessions that wait to remove a learner, by its id. */
  private final Map<Integer, OneWrite> cancellations = new TreeMap<>();

  private final BitSet everVoters = new BitSet();
  private final BitSet everRemoved = new BitSet();
  private long demotedLeaderEpoch;

  Operator(Simulation simulation, SimConfig config) {
    super("R32");
    this.simulation = simulation;
    random = simulation.scheduler().random("operator");
    wanted =
        new ServerList(
            IntStream.rangeClosed(1, config.servers() - config.spares())
                .mapToObj(id -> line(id, config.isVoter(id)))
                .toList(),
            0);
    noteVoters();
  }

  private void noteVoters() {
    wanted.peers().stream()
        .filter(peer -> !peer.observer())
        .forEach(peer -> everVoters.set(peer.id()));
  }

  boolean wasEverRemoved(int id) {
    return everRemoved.get(id);
  }

  /** Whether the leader listens to a server. It may be removing an unwanted observer. */
  boolean isHeardByLeader(int id) {
    EnsembleMember member = simulation.oracle().members().member(id);
    return member != null && (member.voter() || wanted.server(id) != null);
  }

  boolean wasEverWantedAsVoter(int id) {
    return everVoters.get(id);
  }

  private static ServerLine line(int id, boolean voter) {
    return new ServerLine(
        new PeerAddress(id, new HostPort("127.0.0." + id, PORT), !voter), 0, null);
  }

  /** The newest committed list, with the zxid of its request. */
  ServerList list() {
    return wanted;
  }

  Membership wanted() {
    return MembersZnode.membershipOf(wanted.peers());
  }

  /** Returns what a configuration file should list now: the present and the future members. */
  Membership configuration(int self) {
    ServerList all = wanted.server(self) == null ? wanted.with(line(self, false)) : wanted;
    for (EnsembleMember member : simulation.oracle().members().members()) {
      if (member.voter() || all.server(member.id()) == null) {
        all = all.with(line(member.id(), member.voter()));
      }
    }
    return MembersZnode.membershipOf(all.peers());
  }

  boolean hasChanged() {
    return wanted.version() > 0;
  }

  /** Whether the leader of this epoch has committed its own demotion. */
  boolean hasDemotedLeaderOf(long epoch) {
    return demotedLeaderEpoch == epoch;
  }

  /** Whether the committed members are the wanted ones. */
  boolean isDone() {
    return simulation.oracle().members().isConfiguredLike(wanted());
  }

  /** The smallest number of voters that the ensemble has now, or may have soon. */
  int fewestVoters() {
    int voters = Math.min(simulation.oracle().members().voterCount(), votersIn(wanted));
    for (ServerList list : open) {
      voters = Math.min(voters, votersIn(list));
    }
    return voters;
  }

  private static int votersIn(ServerList list) {
    int voters = 0;
    for (ServerLine server : list.servers()) {
      voters += server.peer().observer() ? 0 : 1;
    }
    return voters;
  }

  /** Whether a server votes, or may do so soon. */
  boolean mayVote(int id) {
    return simulation.oracle().members().isVoter(id)
        || Stream.concat(Stream.of(wanted), open.stream())
            .map(list -> list.server(id))
            .anyMatch(server -> server != null && !server.peer().observer());
  }

  /** Asks one server for a random change, unless too many disks are lost for the new members. */
  void change(int server, Xoshiro256 draw) {
    ServerList next = wanted;
    do {
      next = edited(next, draw);
    } while (draw.chance(1, 3));
    int voters = votersIn(next);
    if (voters > 0 && !next.equals(wanted) && simulation.mayHaveVoters(voters)) {
      open.add(next);
      session(server).write(writeOf(next));
      if (draw.chance(1, 4)) { // a second operator, whose change must fail
        session(server).write(writeOf(next));
      }
    }
  }

  /** Removes a learner just when it catches up, so that the request races with the promotion. */
  @Override
  void logged(Machine machine, List<LogEntry> entries) {
    int id = machine.id();
    if (!cancellations.containsKey(id)
        || entries.get(entries.size() - 1).zxid() < simulation.oracle().lastZxid()) {
      return;
    }
    OneWrite request = cancellations.remove(id);
    ServerList next = wanted.without(id);
    if (simulation.mayCall() && votersIn(next) > 0 && simulation.mayHaveVoters(votersIn(next))) {
      mark(CoveragePoint.LEARNER_CANCELLED);
      open.add(next);
      request.write(writeOf(next));
    }
  }

  private ServerList edited(ServerList list, Xoshiro256 draw) {
    int id = 1 + draw.below(simulation.machines().size());
    ServerLine server = list.server(id);
    int spare = firstSpare(list);
    if (server == null) {
      return list.with(line(id, draw.chance(3, 4)));
    }
    if (spare != 0 && draw.chance(1, 2)) {
      return list.without(id).with(line(spare, !server.peer().observer()));
    }
    boolean isSmall = votersIn(list) <= 3;
    if (server.peer().observer() ? draw.chance(2, 3) : isSmall && draw.chance(2, 3)) {
      return spare != 0 && !server.peer().observer()
          ? list.with(line(spare, true))
          : list.with(line(id, true));
    }
    return draw.chance(1, 3) ? list.with(line(id, false)) : list.without(id);
  }

  private int firstSpare(ServerList list) {
    return simulation.machines().stream()
        .mapToInt(Machine::id)
        .filter(id -> list.server(id) == null)
        .findFirst()
        .orElse(0);
  }

  @Override
  void committed(int leader, long zxid, Command command, ApplyResult result) {
    if (command instanceof Command.Write write
        && write.op().path().equals(ServerList.PATH)
        && result.answer() instanceof OpResult.Changed
        && result.answerZxid() == zxid) {
      String text = new String(write.op().data(), UTF_8);
      ServerList list = ServerList.parse(text.substring(text.indexOf('\n')));
      require(
          list.version() == wanted.version(),
          leader,
          "a change of version %x has replaced version %x",
          list.version(),
          wanted.version());
      open.add(wanted);
      wanted = new ServerList(list.servers(), zxid);
      noteVoters();
    }
  }

  /** A membership entry was committed. */
  void changed(int leader, Membership before, Membership after) {
    int changedVoters = 0;
    for (Machine machine : simulation.machines()) {
      int id = machine.id();
      if (before.isVoter(id) != after.isVoter(id)) {
        changedVoters++;
        mark(
            after.isVoter(id)
                ? CoveragePoint.PROMOTED
                : id == leader ? CoveragePoint.LEADER_DEMOTED : CoveragePoint.DEMOTED);
      }
      if (before.member(id) != null && after.member(id) == null) {
        everRemoved.set(id);
      }
      if (before.member(id) == null && after.member(id) != null) {
        mark(CoveragePoint.ADDED);
        if (wanted().isVoter(id) && simulation.mayCall() && random.chance(1, 2)) {
          cancellations.put(id, session(leader));
        }
        machine.replaceByNewOne(random.between(1, 500) * SimConfig.MILLI);
      }
    }
    if (before.isVoter(leader) && !after.isVoter(leader)) {
      demotedLeaderEpoch = Zxid.epoch(after.zxid());
    }
    require(changedVoters <= 1, leader, "one entry changes %d voters", changedVoters);
    if (isDone() && after.zxid() > wanted.version()) {
      completed();
    }
  }

  /** Whether a leader is taking a step of a membership change, or may still take one. */
  boolean isChanging() {
    return !isDone() || open.stream().anyMatch(list -> list.version() != wanted.version());
  }

  /** Forgets the older lists, which can no longer cause a step. */
  void completed() {
    open.removeIf(list -> list.version() != wanted.version());
  }

  private void mark(CoveragePoint mark) {
    simulation.scheduler().coverage().hit(mark);
  }

  private OneWrite session(int server) {
    return new OneWrite(simulation, ID, server);
  }

  private static WriteOp writeOf(ServerList list) {
    return new WriteOp.SetData(ServerList.PATH, list.toBytes(), WriteOp.ANY_VERSION);
  }
}
