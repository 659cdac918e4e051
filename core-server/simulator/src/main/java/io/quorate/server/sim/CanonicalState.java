package io.quorate.server.sim;

import io.quorate.data.internal.Zxid;
import io.quorate.server.replication.HardState;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.LogIdentifiers;
import io.quorate.server.replication.Recovered;
import io.quorate.server.replication.ReplicaStatus;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A canonical form of a quiescent {@link ExploredEnsemble}. It omits server names, epoch numbers,
 * the history that all servers share, and held-back messages.
 *
 * <p>It reads the disks of dead servers by running recovery, which modifies them.
 */
final class CanonicalState {
  private static final int[][] ORDERS = {
    {1, 2, 3}, {1, 3, 2}, {2, 1, 3}, {2, 3, 1}, {3, 1, 2}, {3, 2, 1}
  };

  /** The state of one server beyond the shared history. */
  private record Own(ExploredServer server, LogIdentifiers log, @Nullable HardState hardState) {}

  private final ExploredEnsemble ensemble;
  private final List<Own> owns = new ArrayList<>();
  private final TreeSet<Long> epochs = new TreeSet<>();
  private final TreeSet<Long> zxids = new TreeSet<>();
  private final int common;
  private final String text;

  /**
   * The permutations of the servers that produce this text. There are several if servers are
   * symmetric.
   */
  private final List<int[]> orders;

  CanonicalState(ExploredEnsemble ensemble) {
    this.ensemble = ensemble;
    for (ExploredServer server : ensemble.servers()) {
      if (server.isUp()) {
        owns.add(new Own(server, server.log().identifiers(), server.hardState()));
      } else {
        Recovered found = server.peek();
        owns.add(new Own(server, found.log(), found.hardState()));
      }
    }
    common = countCommon();
    for (Own own : owns) {
      epochs.add(epoch(own.hardState()));
      for (int i = common; i < own.log().size(); i++) {
        add(own.log().zxidAt(i));
      }
      own.server().pending().forEach(entry -> add(entry.zxid()));
    }
    TreeMap<String, List<int[]>> texts = new TreeMap<>();
    for (int[] order : ORDERS) {
      texts.computeIfAbsent(text(order), key -> new ArrayList<>()).add(order);
    }
    text = texts.firstKey();
    orders = texts.get(text);
  }

  private void add(long zxid) {
    zxids.add(zxid);
    epochs.add(Zxid.epoch(zxid));
  }

  private static long epoch(@Nullable HardState hardState) {
    return hardState == null ? 0 : hardState.epoch();
  }

  private int countCommon() {
    LogIdentifiers log = owns.get(0).log();
    int count = 0;
    while (count < log.size()) {
      long zxid = log.zxidAt(count);
      long hash = log.hashAt(count);
      if (!owns.stream().allMatch(own -> own.log().contains(zxid, hash))) {
        return count;
      }
      count++;
    }
    return count;
  }

  /** Returns a text that is equal for all equivalent states. */
  String text() {
    return text;
  }

  private String text(int[] order) {
    StringBuilder text = new StringBuilder();
    List<Long> hashes = new ArrayList<>();
    text.append(ensemble.invariants().committed().size() - common);
    for (int id : order) {
      Own own = owns.get(id - 1);
      ReplicaStatus status = own.server().status();
      text.append(status == null ? " down" : " " + status.role() + status.serving());
      text.append(id == ensemble.isolated() ? " alone" : "");
      text.append(own.server().hangs() ? " hangs" : "");
      text.append(own.server().lostLog() == null ? "" : " uncounted");
      text.append(" e").append(epochs.headSet(epoch(own.hardState())).size());
      text.append('v')
          .append(own.hardState() == null ? -1 : place(order, own.hardState().votedFor()));
      for (int i = common; i < own.log().size(); i++) {
        append(text, own.log().zxidAt(i), own.log().hashAt(i), hashes);
      }
      for (LogEntry entry : own.server().pending()) {
        append(text.append(" +"), entry.zxid(), entry.chainHash(), hashes);
      }
      for (int to : order) {
        text.append(ensemble.heldBack(id, to));
      }
    }
    return text.toString();
  }

  private static int place(int[] order, int id) {
    for (int i = 0; i < order.length; i++) {
      if (order[i] == id) {
        return i;
      }
    }
    return -1;
  }

  private void append(StringBuilder text, long zxid, long hash, List<Long> hashes) {
    if (!hashes.contains(hash)) {
      hashes.add(hash);
    }
    text.append(' ').append(epochs.headSet(Zxid.epoch(zxid)).size());
    text.append('.').append(zxids.headSet(zxid).size());
    text.append('#').append(hashes.indexOf(hash));
  }

  /**
   * Returns all possible next moves, ignoring the limits. Of symmetric servers, only one is a
   * target.
   */
  List<Transition> moves() {
    List<Transition> moves = new ArrayList<>();
    for (ExploredServer server : ensemble.servers()) {
      ReplicaStatus status = server.status();
      if (status != null && status.role() == ReplicaStatus.Role.LEADER && status.serving()) {
        add(moves, Transition.Kind.WRITE, server);
        add(moves, Transition.Kind.WAIT, server);
      }
      if (server.hangs()) {
        add(moves, Transition.Kind.RESUME, server);
      }
      if (server.id() == ensemble.isolated()) {
        add(moves, Transition.Kind.REJOIN, server);
      }
      if (!server.isUp()) {
        add(moves, Transition.Kind.START, server);
        if (ensemble.servers().stream().allMatch(each -> each.lostLog() == null)) {
          add(moves, Transition.Kind.START_EMPTY, server);
        }
      } else {
        if (ensemble.isolated() == 0) {
          add(moves, Transition.Kind.ISOLATE, server);
        }
        if (!server.hangs()) {
          add(moves, Transition.Kind.HANG, server);
        }
      }
    }
    Set<String> known = new HashSet<>();
    moves.removeIf(move -> !known.add(nameless(move)));
    return moves;
  }

  /** Returns a text that is equal for moves that differ only in server names. */
  private String nameless(Transition move) {
    TreeSet<String> names = new TreeSet<>();
    for (int[] order : orders) {
      names.add(move.kind() + " " + place(order, move.server()) + place(order, move.first()));
    }
    return names.first();
  }

  /** Adds the move once for each server that could stand for election first. */
  private void add(List<Transition> moves, Transition.Kind kind, ExploredServer server) {
    for (ExploredServer first : ensemble.servers()) {
      ReplicaStatus status = first.status();
      boolean stands = status == null || status.role() != ReplicaStatus.Role.LEADER;
      if (stands && (first.isUp() || first == server)) {
        moves.add(new Transition(kind, server.id(), first.id(), null));
      }
    }
  }
}
