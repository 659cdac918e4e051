package io.quorate.server.sim;

import io.quorate.data.internal.Zxid;
import io.quorate.server.codec.CommandCodec;
import io.quorate.server.replication.EnsembleMember;
import io.quorate.server.replication.EntryKind;
import io.quorate.server.replication.EpochBoundary;
import io.quorate.server.replication.HardState;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.Membership;
import io.quorate.server.replication.ReplicaStatus;
import io.quorate.server.statemachine.ApplyResult;
import io.quorate.server.statemachine.Command;
import io.quorate.server.statemachine.StateMachine;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The expected results of a run, which no single server knows. It records each entry of the
 * committed sequence C when a server first declares it committed. It computes the resulting state
 * twice: with the reference model and with its own state machine.
 */
final class Oracle {
  private static final String RULE = "Z10 CommittedNeverLost";

  /** Identifies an entry by its zxid and its chain hash. */
  private record Key(long zxid, long hash) {}

  private final Scheduler scheduler;
  private final List<Machine> machines;
  private final List<Checker> checkers;
  private final Map<Key, LogEntry> known = new HashMap<>();
  private final List<LogEntry> committed = new ArrayList<>();

  /** The commands of these entries by zxid. */
  private final Map<Long, Command> commands = new HashMap<>();

  /**
   * The epoch in which each entry was first declared committed. It may be later than the entry's
   * own.
   */
  private final List<Long> committedIn = new ArrayList<>();

  private final List<Long> digests = new ArrayList<>();
  private final List<Long> committedAt = new ArrayList<>();
  private final StateMachine shadow = StateMachine.supporting(StateMachine.VERSION + 1);
  private final ReferenceModel model = new ReferenceModel();
  private final Operator operator;

  /** The newest committed membership. */
  private Membership members;

  Oracle(Scheduler scheduler, List<Machine> machines, List<Checker> checkers, Operator operator) {
    this.operator = operator;
    members = operator.wanted();
    this.scheduler = scheduler;
    this.machines = machines;
    this.checkers = checkers;
  }

  /** Records the content of entries that a server is about to write. */
  void saw(List<LogEntry> entries) {
    for (LogEntry entry : entries) {
      known.putIfAbsent(new Key(entry.zxid(), entry.chainHash()), entry);
    }
  }

  Membership members() {
    return members;
  }

  ReferenceModel model() {
    return model;
  }

  StateMachine shadow() {
    return shadow;
  }

  int size() {
    return committed.size();
  }

  LogEntry entry(int index) {
    return committed.get(index);
  }

  /** True time at which the entry was first declared committed. */
  long committedAtNanos(int index) {
    return committedAt.get(index);
  }

  long lastZxid() {
    return committed.isEmpty() ? 0 : committed.get(committed.size() - 1).zxid();
  }

  long lastHash() {
    return committed.isEmpty() ? 0 : committed.get(committed.size() - 1).chainHash();
  }

  /** Index of the entry with that zxid, or {@code -(insertion point) - 1}. */
  int indexOf(long zxid) {
    int low = 0;
    int high = committed.size() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      long found = committed.get(middle).zxid();
      if (found == zxid) {
        return middle;
      } else if (found < zxid) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -low - 1;
  }

  /** Returns the committed entry with this zxid, or null. */
  @Nullable LogEntry find(long zxid) {
    int index = indexOf(zxid);
    return index >= 0 ? committed.get(index) : null;
  }

  /** Number of committed entries up to a zxid. */
  int countUpTo(long zxid) {
    int index = indexOf(zxid);
    return index >= 0 ? index + 1 : -index - 1;
  }

  /** The committed command with that zxid; null if there is none. */
  @Nullable Command command(long zxid) {
    return commands.get(zxid);
  }

  /** Whether this position is in the committed sequence. Zxid 0 with hash 0 is its start. */
  boolean contains(long zxid, long hash) {
    if (zxid == 0) {
      return hash == 0;
    }
    LogEntry entry = find(zxid);
    return entry != null && entry.chainHash() == hash;
  }

  /** Digest of the state after that committed zxid. */
  long digestAt(long zxid) {
    int index = indexOf(zxid);
    return digests.get(index);
  }

  /**
   * Position of the last entry that was committed in an epoch below {@code epoch}, or null. A
   * leader need not have the entries that the leader of a later epoch has committed.
   */
  @Nullable LogEntry lastBelowEpoch(long epoch) {
    int at = committed.size() - 1;
    while (at >= 0 && committedIn.get(at) >= epoch) {
      at--;
    }
    return at < 0 ? null : committed.get(at);
  }

  /** Whether {@code log} holds this position of the committed sequence. */
  boolean holds(DurableLog log, long zxid, long hash) {
    EpochBoundary floor = log.floor(zxid);
    if (floor == null) {
      // The entry was purged. The base represents all entries before it.
      return contains(log.baseZxid(), log.identifiers().baseHash()) && zxid <= log.baseZxid();
    }
    return floor.lastZxid() == zxid && floor.chainHash() == hash;
  }

  /** The greatest committed zxid that {@code log} holds. */
  long commonWith(DurableLog log) {
    int low = 0;
    int high = committed.size();
    // A log that holds an entry holds all earlier ones, so a binary search finds the boundary.
    while (low < high) {
      int middle = (low + high) >>> 1;
      LogEntry entry = committed.get(middle);
      if (holds(log, entry.zxid(), entry.chainHash())) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low == 0 ? 0 : committed.get(low - 1).zxid();
  }

  /** The last entry of a server's log that was committed in the server's epoch or earlier. */
  long mustKeep(Machine machine) {
    HardState promise = machine.record().hardState();
    // The epoch of the last entry is higher if the server has forgotten its promise.
    long epoch =
        Math.max(promise == null ? 0 : promise.epoch(), Zxid.epoch(machine.log().lastZxid()));
    LogEntry last = lastBelowEpoch(epoch + 1);
    return last == null ? Zxid.NONE : Math.min(last.zxid(), commonWith(machine.log()));
  }

  /** A server declares everything up to {@code zxid} committed. */
  void declared(Machine server, long zxid) {
    if (zxid <= lastZxid()) {
      LogEntry entry = zxid == 0 ? null : find(zxid);
      if (zxid != 0 && entry == null) {
        throw new Violation(
            RULE,
            server.id(),
            String.format(
                "declares 0x%x committed, which the committed sequence passed over", zxid));
      }
      return;
    }
    List<LogEntry> fresh = path(server, zxid);
    for (LogEntry entry : fresh) {
      requireQuorum(server, entry);
      add(server, entry);
    }
  }

  /**
   * Returns the uncommitted entries up to {@code zxid}, taken from a log that holds them all. The
   * quorum is evaluated for each entry in turn, because one entry may readmit a server that counts
   * for the next.
   */
  private List<LogEntry> path(Machine server, long zxid) {
    for (Machine machine : machines) {
      EpochBoundary end = machine.log().floor(zxid);
      if (end == null || end.lastZxid() != zxid) {
        continue;
      }
      if (voters(each -> everHeld(each, end.lastZxid(), end.chainHash())) < majority()) {
        continue;
      }
      List<LogEntry> path = new ArrayList<>();
      EpochBoundary at = end;
      while (at != null && at.lastZxid() > lastZxid()) {
        LogEntry entry = known.get(new Key(at.lastZxid(), at.chainHash()));
        if (entry == null) {
          break;
        }
        path.add(entry);
        at = machine.log().floor(at.lastZxid() - 1);
      }
      if (at != null && at.lastZxid() == lastZxid() && at.chainHash() == lastHash()) {
        Collections.reverse(path);
        return path;
      }
      if (at != null && at.lastZxid() <= lastZxid()) {
        throw new Violation(
            RULE,
            server.id(),
            String.format(
                "declares 0x%x committed on a history that lacks committed 0x%x",
                zxid, lastZxid()));
      }
    }
    throw new Violation(
        RULE,
        server.id(),
        String.format(
            "declares 0x%x committed, but no quorum of %d holds it durably:%s",
            zxid, majority(), logs()));
  }

  private String logs() {
    StringBuilder logs = new StringBuilder();
    for (Machine machine : machines) {
      logs.append(
          String.format(
              " n%d:%x..%x", machine.id(), machine.log().baseZxid(), machine.log().lastZxid()));
    }
    return logs.toString();
  }

  private void requireQuorum(Machine server, LogEntry entry) {
    int holding = quorumHolding(entry.zxid(), entry.chainHash());
    if (holding < majority()) {
      throw new Violation(
          RULE,
          server.id(),
          String.format(
              "declares 0x%x committed, durable on %d counted servers of %d needed",
              entry.zxid(), holding, majority()));
    }
  }

  private int quorumHolding(long zxid, long hash) {
    return voters(
        each -> each.counts() ? holds(each.log(), zxid, hash) : heldBeforeLoss(each, zxid, hash));
  }

  private boolean everHeld(Machine machine, long zxid, long hash) {
    return holds(machine.log(), zxid, hash) || heldBeforeLoss(machine, zxid, hash);
  }

  /**
   * A leader that does not know of a disk loss may still count the acknowledgements of the lost
   * disk.
   */
  private boolean heldBeforeLoss(Machine machine, long zxid, long hash) {
    DurableLog lost = machine.record().lostLog();
    return lost != null && holds(lost, zxid, hash);
  }

  private int voters(Predicate<Machine> condition) {
    int count = 0;
    for (Machine machine : machines) {
      count += machine.isVoter() && condition.test(machine) ? 1 : 0;
    }
    return count;
  }

  /**
   * The fewest voters that overlap each majority. Half of an even number suffices, because a leader
   * counts by its newest membership, which may have one voter more or less.
   */
  private int majority() {
    return (members.voterCount() + 1) / 2;
  }

  private void add(Machine server, LogEntry entry) {
    LogEntry last = committed.isEmpty() ? null : committed.get(committed.size() - 1);
    if (!entry.follows(last == null ? 0 : last.chainHash())) {
      throw new Violation(
          "S6 NoGap",
          server.id(),
          String.format("0x%x does not follow 0x%x by its hash", entry.zxid(), lastZxid()));
    }
    committed.add(entry);
    ReplicaStatus status = server.status();
    long before = committedIn.isEmpty() ? 0 : committedIn.get(committedIn.size() - 1);
    committedIn.add(Math.max(before, status == null ? Zxid.epoch(entry.zxid()) : status.epoch()));
    committedAt.add(scheduler.now());
    scheduler
        .trace()
        .add(
            scheduler.now(),
            Trace.Kind.COMMIT,
            server.id(),
            entry.zxid(),
            entry.chainHash(),
            describe(entry));
    scheduler.coverage().hit(CoveragePoint.COMMIT);
    if (entry.kind() == EntryKind.COMMANDS) {
      List<Command> fresh = CommandCodec.decode(entry.payload());
      long zxid = entry.zxid() - fresh.size();
      for (Command command : fresh) {
        zxid++;
        apply(server, zxid, entry.timeMillis(), command);
      }
    } else {
      shadow.advance(entry.zxid(), entry.timeMillis());
      if (entry.kind() == EntryKind.MEMBERSHIP) {
        Membership previous = members;
        members = Membership.decode(ByteBuffer.wrap(entry.payload()));
        operator.changed(server.id(), previous, members);
        readmit(members);
      }
    }
    digests.add(shadow.digest());
  }

  private void apply(Machine server, long zxid, long timeMillis, Command command) {
    commands.put(zxid, command);
    ApplyResult result = shadow.apply(zxid, timeMillis, command);
    boolean lacksMemory = MemoryCeilingHolds.refusal(zxid, command, result) != null;
    compare(server, zxid, command, model.apply(zxid, timeMillis, command, lacksMemory), result);
    for (Checker checker : checkers) {
      checker.committed(server.id(), zxid, command, result);
    }
  }

  /**
   * Returns the newest committed entry that names an incarnation of the server which the hard state
   * does not continue. Returns null if the hard state continues the incarnation in the newest
   * membership.
   */
  @Nullable LogEntry lastNamingOtherIncarnation(int server, HardState hardState) {
    for (int i = committed.size() - 1; i >= 0; i--) {
      LogEntry entry = committed.get(i);
      if (entry.kind() == EntryKind.MEMBERSHIP) {
        Membership membership = Membership.decode(ByteBuffer.wrap(entry.payload()));
        boolean namesOther =
            membership.isVoter(server) && !DiskModel.names(membership, server, hardState);
        return namesOther ? entry : null;
      }
    }
    return null;
  }

  private void readmit(Membership membership) {
    for (EnsembleMember member : membership.members()) {
      Machine machine = machines.get(member.id() - 1);
      if (machine.isVoter() && !machine.counts() && machine.record().isNamedIn(membership)) {
        machine.record().readmitted();
        if (machine.counts()) {
          scheduler.coverage().hit(CoveragePoint.READMITTED);
        }
      }
    }
  }

  private void compare(
      Machine server,
      long zxid,
      Command command,
      ReferenceModel.Answer expected,
      ApplyResult found) {
    if (!ReferenceModel.same(expected.result(), found.answer())
        || expected.zxid() != found.answerZxid()
        || !model.hasSameEvents(found.changes())) {
      throw new Violation(
          "S5 StateEqualsFold",
          server.id(),
          String.format(
              "0x%x %s: expected %s at 0x%x with %s, found %s at 0x%x with %s",
              zxid,
              command,
              expected.result(),
              expected.zxid(),
              model.lastChanges(),
              found.answer(),
              found.answerZxid(),
              found.changes()));
    }
  }

  private String describe(LogEntry entry) {
    if (!scheduler.trace().isPrinted()) {
      return "";
    }
    return entry.kind() == EntryKind.COMMANDS
        ? CommandCodec.decode(entry.payload()).toString()
        : entry.kind().toString();
  }
}
