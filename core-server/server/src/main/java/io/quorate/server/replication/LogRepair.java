package io.quorate.server.replication;

import static io.quorate.server.replication.EnsembleMember.NOBODY;

import io.quorate.data.internal.Zxid;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;

/**
 * Repairs the log: gets damaged entries from peers, and gives peers the entries that they lack,
 * whatever the roles are.
 *
 * <p>Storage still knows the zxid and the hash of a damaged entry, so no peer can send a wrong one.
 * The server asks for one run of damaged entries at a time. It asks the leader first, then one peer
 * after the other. A server with damaged entries votes by its last entry like all others. It does
 * not stand for election, because a leader must be able to send every entry. If no peer has the
 * entries, {@link SnapshotRepair} looks for a snapshot that covers them.
 */
final class LogRepair {

  private final NodeState node;

  /** The peer that was asked last. */
  private int asked = NOBODY;

  /** Those in a row that did not have it. */
  private int refusals;

  private long nextAskNanos;

  /** Received entries that storage is writing to their places. */
  private List<LogEntry> repairing = List.of();

  LogRepair(NodeState node) {
    this.node = node;
  }

  /** Asks for the next damaged entries, if there are any and it is time. */
  void pump() {
    if (node.log.isWhole() || !repairing.isEmpty() || node.now() - nextAskNanos < 0) {
      return;
    }
    int peer = nextPeer();
    if (peer != NOBODY) {
      ask(peer);
    }
  }

  /** The leader first, then in the order of ids, round and round. */
  private int nextPeer() {
    int leader = node.role().leaderId();
    int first = NOBODY;
    for (int peer : node.peers.up()) {
      if (!node.sameCluster(peer)) {
        continue;
      }
      if (peer == leader && refusals == 0) {
        return leader;
      }
      if (peer > asked) {
        return peer;
      }
      first = first == NOBODY ? peer : first;
    }
    return first;
  }

  private void ask(int peer) {
    LogView log = node.log;
    SortedMap<Long, Recovered.Hole> holes = log.holes();
    long firstZxid = holes.firstKey();
    long lastZxid = firstZxid;
    for (long zxid : holes.keySet()) {
      if (zxid != firstZxid && log.before(zxid).lastZxid() != lastZxid) {
        break;
      }
      lastZxid = zxid;
    }
    EpochBoundary before = log.before(firstZxid);
    asked = peer;
    nextAskNanos = node.now() + node.config.electionTimeoutMinNanos();
    node.send(peer, new Message.EntriesWanted(before.lastZxid(), before.chainHash(), lastZxid));
  }

  /** The answer of a peer. Entries of another history have other hashes and are ignored. */
  void onFound(int from, Message.EntriesFound found) {
    LogView log = node.log;
    if (from != asked || !repairing.isEmpty() || log.isWhole() || node.staging.isSwitching()) {
      return;
    }
    List<LogEntry> missing = new ArrayList<>();
    for (LogEntry entry : found.entries()) {
      if (log.holes().containsKey(entry.zxid())
          && log.ids().contains(entry.zxid(), entry.chainHash())
          && entry.follows(log.before(entry.zxid()).chainHash())) {
        missing.add(entry);
      }
    }
    if (missing.isEmpty()) {
      refusals++;
      if (refusals < node.peers.up().size()) {
        nextAskNanos = node.now();
      } else if (refusals > node.peers.up().size()) { // the others had time to elect a leader
        node.snapshotRepair.ask(from);
      }
      node.role().onNotRepaired(from);
      return;
    }
    repairing = missing;
    node.emit(new Effect.Repair(missing));
  }

  /** The entries are in their places on the disk. */
  void onRepaired() {
    for (LogEntry entry : repairing) {
      node.log.repaired(entry);
    }
    node.remark(
        "Repaired " + repairing.size() + " damaged log entries with copies from server " + asked);
    repairing = List.of();
    refusals = 0;
    nextAskNanos = node.now();
    node.role().onDurable();
    if (node.log.isWhole()) {
      node.role().onReady();
    }
  }

  /** A damaged server asks for entries. It gets those that can be read here, or none. */
  void onWanted(int from, Message.EntriesWanted question) {
    LogView log = node.log;
    LogIdentifiers ids = log.ids();
    int next = ids.countUpTo(question.afterZxid());
    boolean here =
        ids.contains(question.afterZxid(), question.afterHash())
            && next < ids.size()
            && !log.holes().containsKey(ids.zxidAt(next));
    if (!here) {
      node.send(from, new Message.EntriesFound(List.of()));
      return;
    }
    node.readLog(
        question.afterZxid(),
        entries -> {
          List<LogEntry> found =
              entries.stream().filter(entry -> entry.zxid() <= question.upToZxid()).toList();
          node.send(from, new Message.EntriesFound(found));
        });
  }

  void onPeerDown(int peer) {
    if (peer == asked) {
      nextAskNanos = node.now();
    }
  }

  /** Describes the damage for operators; empty if there is none. */
  String describe() {
    SortedMap<Long, Recovered.Hole> holes = node.log.holes();
    if (holes.isEmpty()) {
      return "";
    }
    Recovered.Hole first = holes.values().iterator().next();
    return String.format(
        Locale.ROOT,
        "%d damaged log entries must be fetched from other servers; the first is %s: %s, %s",
        holes.size(),
        Zxid.format(first.zxid()),
        first.where(),
        first.what());
  }
}
