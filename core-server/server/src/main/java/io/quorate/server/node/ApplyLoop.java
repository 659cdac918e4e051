package io.quorate.server.node;

import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.Zxid;
import io.quorate.server.codec.CommandCodec;
import io.quorate.server.config.WatchConfig;
import io.quorate.server.divergence.DigestExchange;
import io.quorate.server.replication.EntryKind;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.request.EarlyPolicies;
import io.quorate.server.request.Replies;
import io.quorate.server.request.RequestAdmission;
import io.quorate.server.request.RequestPath;
import io.quorate.server.serving.AppliedState;
import io.quorate.server.statemachine.ApplyResult;
import io.quorate.server.statemachine.Command;
import io.quorate.server.statemachine.StateMachine;
import io.quorate.server.statemachine.UnreadableStateException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;

/**
 * Applies the commands of committed entries to the state machine in their order. One turn applies a
 * slice of them, so that it does not hold the event loop for long. The events of a command are sent
 * before the next command is applied. While a state is loaded, entries wait.
 */
final class ApplyLoop {
  /** The log after a snapshot can be larger than the heap. */
  private static final long WAITING_BYTES_MAX = 16 << 20;

  /** Time after which a slice ends. The last command may take longer if it is a large multi. */
  private static final long SLICE_NANOS_MAX = 3_000_000L;

  /** A shorter limit while the events of one command are sent. */
  private static final long FAN_OUT_NANOS_MAX = 2_000_000L;

  /** Commands after which a slice ends, for a clock that stands still. */
  private static final int SLICE_COMMANDS_MAX = 10_000;

  private final WatchConfig limits;
  private final NodePorts ports;
  private final AppliedState applied;
  private final RequestAdmission admission;
  private final Replies replies;
  private final LeaderDuties duties;
  private final SnapshotCoordinator snapshots;
  private final DigestExchange digests;
  private final ObjIntConsumer<String> unsupported;

  /** Entries that are not applied completely. */
  private final ArrayDeque<LogEntry> waiting = new ArrayDeque<>();

  private long waitingBytes;

  /** The rest of the first waiting entry, once it is applied in part. */
  private final ArrayDeque<Command> commands = new ArrayDeque<>();

  /** Whether the last turn ended before all events of a command were sent. */
  private boolean fanOutCut;

  private int appliedInTurn;

  /**
   * @param limits how much work one turn does when a session ends, and on watches
   * @param unsupported stops this server, which does not know the version of the state machine that
   *     is in force from an entry on; takes the entry's zxid and the version
   */
  ApplyLoop(
      WatchConfig limits,
      NodePorts ports,
      AppliedState applied,
      RequestPath requests,
      LeaderDuties duties,
      SnapshotCoordinator snapshots,
      DigestExchange digests,
      ObjIntConsumer<String> unsupported) {
    this.limits = limits;
    this.ports = ports;
    this.applied = applied;
    admission = requests.admission();
    replies = requests.replies();
    this.duties = duties;
    this.snapshots = snapshots;
    this.digests = digests;
    this.unsupported = unsupported;
  }

  /** Drops the waiting entries, because the history is replaced. */
  void clear() {
    waiting.clear();
    waitingBytes = 0;
    commands.clear();
  }

  /** Whether no entry is applied in part. */
  boolean isBetweenEntries() {
    return commands.isEmpty();
  }

  void deliver(List<LogEntry> entries) {
    waiting.addAll(entries);
    entries.forEach(entry -> waitingBytes += entry.payload().length);
  }

  /** Whether further entries should stay on disk, for example while a snapshot is loaded. */
  boolean isFull() {
    return waitingBytes >= WAITING_BYTES_MAX;
  }

  /**
   * Applies a slice; returns whether more can be applied at once.
   *
   * @param extraNanos how much longer than usual the slice may take
   */
  boolean run(long extraNanos) {
    if (applied.isLoading()) {
      return false;
    }
    long startNanos = now();
    appliedInTurn = 0;
    boolean more = applySome(applied.machine(), startNanos + extraNanos);
    if (appliedInTurn > 0) {
      long nanos = now() - startNanos;
      ports.observers().forEach(each -> each.applyRan(nanos));
    }
    return more;
  }

  /**
   * @param startNanos the time from which the limits of a slice count
   */
  private boolean applySome(StateMachine live, long startNanos) {
    boolean goesOn = fanOutCut;
    fanOutCut = false;
    int slices = 0;
    for (int done = 0; done < SLICE_COMMANDS_MAX; done++) {
      while (replies.fanOutSome()) {
        slices++;
        fanOutCut = slices >= limits.turnSlices() || now() - startNanos >= FAN_OUT_NANOS_MAX;
        if (fanOutCut) {
          return true;
        }
      }
      if (goesOn && done == 0 && admission.hasNext()) {
        return true; // clients that waited come first, because the next command may delay them
      }
      if (waiting.isEmpty()) {
        return false;
      }
      if (done > 0 && now() - startNanos >= SLICE_NANOS_MAX) {
        return true;
      }
      LogEntry entry = waiting.element();
      if (commands.isEmpty() && entry.kind() == EntryKind.COMMANDS) {
        commands.addAll(decode(live, entry));
        snapshots.applies(commands.size(), entry.payload().length);
      }
      Command command = commands.peek();
      long zxid = entry.zxid() - Math.max(0, commands.size() - 1);
      while (command != null
          && orHalt(
              live,
              zxid,
              () -> live.prepare(zxid, entry.timeMillis(), command, limits.sliceWork()))) {
        slices++;
        applied.setApplying(true);
        if (slices >= limits.turnSlices() || now() - startNanos >= SLICE_NANOS_MAX) {
          return true;
        }
      }
      applied.setApplying(false);
      if (command == null) {
        live.advance(zxid, entry.timeMillis());
      } else if (live.supports(command)) {
        commands.remove();
        apply(live, zxid, entry.timeMillis(), command);
      } else {
        clear();
        int version = command instanceof Command.RaiseVersion raise ? raise.version() : 0;
        unsupported.accept(Zxid.format(zxid), version);
        return false;
      }
      appliedInTurn++;
      applied.commandApplied(live.digest());
      if (commands.isEmpty()) {
        waitingBytes -= waiting.remove().payload().length;
        digests.applied(zxid, live.version(), live.digest());
        ports.observers().forEach(each -> each.applied(entry, live.digest()));
      }
    }
    return true;
  }

  private void apply(StateMachine live, long zxid, long timeMillis, Command command) {
    long startNanos = now();
    ports.observers().forEach(each -> each.commandApplying(command, live));
    ApplyResult result = orHalt(live, zxid, () -> live.apply(zxid, timeMillis, command));
    ports.observers().forEach(each -> each.commandApplied(zxid, timeMillis, command, result));
    duties.applied(zxid, command);
    for (String warning : live.takeQuotaWarnings()) {
      ports.observers().forEach(each -> each.notice(warning, true));
    }
    if (result.answer() instanceof OpResult.Failure) {
      noteEarlyPolicy(zxid, command);
    }
    replies.applied(zxid, command, result, startNanos);
  }

  /**
   * A server of format 1 logs the same entry for an older command line, and refuses it. So this
   * server must not stop, although a server of that older build would have stored the policy.
   */
  private void noteEarlyPolicy(long zxid, Command command) {
    if (command instanceof Command.Write write
        && write.op().ops().stream().anyMatch(EarlyPolicies::isCreatedBy)) {
      String text =
          "The log entry %s sets a policy as build 485b04a6 does. THAT POLICY IS NOT IN FORCE. Set it again with 'quorate config policy' of this build."
              .formatted(Zxid.format(zxid));
      ports.observers().forEach(each -> each.notice(text, true));
    }
  }

  /** The checksum of the entry is right, so another build has written what cannot be decoded. */
  private static List<Command> decode(StateMachine live, LogEntry entry) {
    return orHalt(
        live,
        entry.zxid(),
        () -> CommandCodec.decode(entry.payload()),
        " " + UnreadableStateException.WAY_OUT);
  }

  private static <T> T orHalt(StateMachine live, long zxid, Supplier<T> step) {
    return orHalt(live, zxid, step, "");
  }

  /** Each restart meets the same entry again, so the message must tell the way out. */
  private static <T> T orHalt(StateMachine live, long zxid, Supplier<T> step, String advice) {
    long before = live.appliedZxid();
    try {
      return step.get();
    } catch (RuntimeException | VirtualMachineError e) {
      throw new NodeHaltedException(
          ("The log entry %s cannot be applied: %s. The state before it is %s. See \"An entry"
                  + " cannot be applied\" in docs/operations/runbook.md.%s")
              .formatted(Zxid.format(zxid), e, Zxid.format(before), advice),
          e);
    }
  }

  private long now() {
    return ports.clock().monotonicNanos();
  }
}
