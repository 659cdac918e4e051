package io.quorate.server.process;

import io.quorate.data.CreateMode;
import io.quorate.data.DataLimits;
import io.quorate.data.OpResult;
import io.quorate.data.ReadOp;
import io.quorate.data.WriteOp;
import io.quorate.server.codec.CommandCodec;
import io.quorate.server.statemachine.ApplyResult;
import io.quorate.server.statemachine.Command;
import io.quorate.server.statemachine.StateMachine;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;

/**
 * Measures how long the largest allowed entries block the node thread, which applies an entry in
 * one step. It reports the processor time for decoding and applying, without the disk, the peers
 * and the watchers.
 *
 * <p>Arguments of {@link #main}: znodes in the tree (default 200,000), repetitions (default 50).
 */
public final class LargestEntries {
  private static final byte[] DATA = new byte[100];

  private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
  private final StateMachine machine = new StateMachine();
  private final PrintStream out;
  private final long session;
  private long number;

  private LargestEntries(PrintStream out, int znodes) {
    this.out = out;
    session = open();
    write(create("/big", CreateMode.PERSISTENT));
    write(create("/other", CreateMode.PERSISTENT));
    for (int i = 0; i < znodes; i += DataLimits.MULTI_OPS_MAX) {
      int from = i;
      write(multi(k -> create("/other/" + (from + k), CreateMode.PERSISTENT)));
    }
  }

  public static void main(String[] args) {
    int znodes = args.length > 0 ? Integer.parseInt(args[0]) : 200_000;
    int repetitions = args.length > 1 ? Integer.parseInt(args[1]) : 50;
    run(System.out, znodes, repetitions);
  }

  static void run(PrintStream out, int znodes, int repetitions) {
    LargestEntries entries = new LargestEntries(out, znodes);
    List<List<Long>> nanos = List.of(times(), times(), times(), times(), times());
    for (int i = 0; i < repetitions; i++) {
      nanos.get(0).add(entries.write(multi(k -> create("/big/" + k, CreateMode.PERSISTENT))));
      nanos.get(1).add(entries.write(multi(k -> new WriteOp.SetData("/big/" + k, DATA, -1))));
      nanos.get(2).add(entries.write(multi(k -> new WriteOp.Read(new ReadOp.Exists("/big/" + k)))));
      nanos.get(3).add(entries.write(multi(k -> new WriteOp.Delete("/big/" + k, -1))));
      nanos.get(4).add(entries.endOfASessionWithEphemerals());
    }
    entries.print("multi of 4,096 creates", nanos.get(0));
    entries.print("multi of 4,096 sets", nanos.get(1));
    entries.print("multi of 4,096 reads", nanos.get(2));
    entries.print("multi of 4,096 deletes", nanos.get(3));
    entries.print("end of a session with 10,000 ephemerals", nanos.get(4));
  }

  private static List<Long> times() {
    return new ArrayList<>();
  }

  private static WriteOp create(String path, CreateMode mode) {
    return new WriteOp.Create(path, DATA, mode);
  }

  private static WriteOp multi(IntFunction<WriteOp> op) {
    List<WriteOp> ops = new ArrayList<>();
    for (int i = 0; i < DataLimits.MULTI_OPS_MAX; i++) {
      ops.add(op.apply(i));
    }
    return new WriteOp.Multi(ops);
  }

  private long endOfASessionWithEphemerals() {
    long owner = open();
    int count = 10_000;
    for (int i = 1; i <= count; i++) {
      WriteOp op = create("/big/e" + i, CreateMode.EPHEMERAL);
      apply(new Command.Write(owner, owner, i, i - 1, op));
    }
    return apply(new Command.ExpireSession(owner, owner));
  }

  private long open() {
    apply(new Command.OpenSession(1, 1, new byte[32], 5_000, "largest"));
    return machine.appliedZxid();
  }

  private long write(WriteOp op) {
    number++;
    return apply(new Command.Write(session, session, number, number - 1, op));
  }

  /** Returns the processor time that it took. */
  private long apply(Command command) {
    byte[] payload = CommandCodec.encode(command);
    long zxid = machine.appliedZxid() + 1;
    long before = threads.getCurrentThreadCpuTime();
    ApplyResult result = machine.apply(zxid, zxid, CommandCodec.decode(payload).get(0));
    long nanos = threads.getCurrentThreadCpuTime() - before;
    if (result.answer() instanceof OpResult.Failure failure) {
      throw new IllegalStateException(command.kind() + " was refused: " + failure);
    }
    return nanos;
  }

  private void print(String what, List<Long> nanos) {
    double first = nanos.get(0) / 1e6;
    List<Long> later = new ArrayList<>(nanos.subList(nanos.size() / 2, nanos.size()));
    later.sort(null);
    out.printf(
        Locale.ROOT,
        "%s: median %.1f ms, longest %.1f ms; the first after the start %.1f ms%n",
        what,
        later.get(later.size() / 2) / 1e6,
        later.get(later.size() - 1) / 1e6,
        first);
  }
}
