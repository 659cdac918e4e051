package io.quorate.server.sim;

import io.quorate.data.internal.Zxid;
import io.quorate.server.replication.LogEntry;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeMap;

/**
 * L9: an ensemble elects a leader and loses nothing if each entry is intact on some server, in its
 * log or in its snapshot.
 *
 * <p>One server takes a snapshot and falls behind. An entry of that snapshot is then damaged in all
 * logs. Later entries are damaged on all servers but one, and servers crash during the repair.
 */
final class RepairPhase extends ReplicaOnlyPhase {
  private static final String RULE = "L9 IntactCopiesSuffice";

  /** Large enough to fill segments, so that a snapshot replaces some of them. */
  private static final int COMMAND_BYTES = 2 << 10;

  /** The payloads of the applied commands by zxid. */
  private final TreeMap<Long, byte[]> commands = new TreeMap<>();

  RepairPhase(Scheduler outer) {
    super(outer, "repairs");
  }

  void run() {
    connectAndPropose();
    List<ReplicaOnlyServer> members = draw(random.chance(2, 3) ? 3 : 5, servers);
    List<ReplicaOnlyServer> keepers = draw(1, members);
    List<ReplicaOnlyServer> others = without(members, keepers);
    startAll(members, members);
    awaitCommands("L1 AnswersCalls", members, (int) random.between(1, 15));
    while (!keepers.get(0).mayTakeSnapshot()) {
      pass(MILLI);
    }
    long snapshotZxid = keepers.get(0).takeSnapshot();
    pass(50 * MILLI);
    keepers.get(0).kill();
    long lastZxid = awaitCommands("L1 AnswersCalls", others, (int) random.between(0, 5));
    others.forEach(ReplicaOnlyServer::kill);

    damageOne(snapshotZxid, members);
    for (long left = random.between(0, 2); left > 0; left--) {
      damageOne(lastZxid, others.subList(1, others.size()));
    }
    startAll(members, members);
    for (long left = random.between(0, 2); left > 0; left--) {
      pass(random.between(0, 1_000) * MILLI);
      List<ReplicaOnlyServer> crashed = draw(1, members);
      crashed.get(0).stop();
      startAll(crashed, members);
    }
    awaitCommands(RULE, members, 1);
  }

  /** Waits until these servers have applied so many new commands. Returns the zxid of the last. */
  private long awaitCommands(String rule, List<ReplicaOnlyServer> at, int count) {
    int wanted = commands.size() + count;
    await(rule, () -> commands.size() >= wanted);
    long zxid = commands.lastKey();
    await(rule, () -> at.stream().allMatch(server -> server.appliedZxid() >= zxid));
    return zxid;
  }

  private void damageOne(long upToZxid, List<ReplicaOnlyServer> at) {
    List<Long> zxids = List.copyOf(commands.headMap(upToZxid, true).keySet());
    long zxid = zxids.get(random.below(zxids.size()));
    outer.note("entry %s is damaged at %s".formatted(Zxid.format(zxid), at));
    at.forEach(server -> server.damage(commands.get(zxid)));
  }

  @Override
  byte[] command() {
    return ByteBuffer.allocate(COMMAND_BYTES).putLong(random.nextLong()).array();
  }

  @Override
  void applied(ReplicaOnlyServer server, long clusterId, LogEntry entry) {
    Long previous = commands.lowerKey(entry.zxid());
    if (previous != null && previous > server.lastCommandZxid()) {
      throw new Violation(RULE, server.id(), "has lost the entry " + Zxid.format(previous));
    }
    commands.put(entry.zxid(), entry.payload());
  }
}
