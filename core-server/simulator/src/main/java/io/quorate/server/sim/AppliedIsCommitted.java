package io.quorate.server.sim;

import io.quorate.server.replication.LogEntry;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeMap;

/**
 * Z1, Z2, Z8, S5, S10, E6: the entries that a server has applied are a prefix of the committed
 * sequence. Its digest equals the reference digest for that prefix.
 *
 * <p>A server whose state was altered on purpose may differ until it detects the divergence. The
 * end of the run checks that it did.
 */
final class AppliedIsCommitted extends Checker {
  private final Oracle oracle;
  private final TreeMap<Integer, Long> applied = new TreeMap<>();
  private final TreeMap<Integer, Long> incarnations = new TreeMap<>();

  /** The digests of the states that were altered on purpose. */
  private final Set<Long> altered = new HashSet<>();

  AppliedIsCommitted(Oracle oracle) {
    super("S10");
    this.oracle = oracle;
  }

  @Override
  void applied(Machine machine, long zxid, long digest) {
    LogEntry entry = oracle.find(zxid);
    require(entry != null, machine.id(), "applied 0x%x, which is not committed", zxid);
    boolean right = oracle.digestAt(zxid) == digest;
    if (!right && machine.corruption().wasAltered()) {
      altered.add(digest);
    }
    // A snapshot may spread a wrong state if no digest round has detected it yet (ADR 0007).
    require(
        right || altered.contains(digest),
        machine.id(),
        "state at 0x%x has digest %x, expected %x",
        zxid,
        digest,
        oracle.digestAt(zxid));
    Long incarnation = incarnations.put(machine.id(), machine.incarnation());
    Long before = applied.put(machine.id(), zxid);
    require(
        incarnation == null
            || incarnation != machine.incarnation()
            || before == null
            || zxid > before,
        machine.id(),
        "applied 0x%x after 0x%x",
        zxid,
        before);
  }
}
