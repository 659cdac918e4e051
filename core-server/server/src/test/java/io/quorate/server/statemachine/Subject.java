package io.quorate.server.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.CreateMode;
import io.quorate.data.Identity;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import io.quorate.server.session.SessionLimits;
import io.quorate.server.tree.AppliedChange;
import java.util.Arrays;
import java.util.List;

/** A state machine with one open session, and helper methods for tests. */
final class Subject {
  static final byte[] SECRET = new byte[32];

  final StateMachine machine;
  final long session;
  private long attach;
  private long number;

  /** Moves the time of all further entries. */
  long laterMillis;

  /** What the newest entry did. */
  ApplyResult last;

  Subject() {
    this(new StateMachine());
  }

  Subject(SessionLimits limits) {
    this(new StateMachine(limits, StateMachine.VERSION));
  }

  Subject(StateMachine machine) {
    this.machine = machine;
    session = open();
    attach = session;
  }

  static long time(long zxid) {
    return 1_000_000 + zxid;
  }

  ApplyResult entry(Command command) {
    long zxid = machine.appliedZxid() + 1;
    last = machine.apply(zxid, time(zxid) + laterMillis, command);
    return last;
  }

  /** The changes of the newest entry, as watches see them. */
  List<AppliedChange> events() {
    return eventsOf(last);
  }

  static List<AppliedChange> eventsOf(ApplyResult result) {
    return AppliedChange.withEvents(result.changes()).stream()
        .map(each -> new AppliedChange(each.type(), each.path(), each.zxid(), each.acl()))
        .toList();
  }

  long zxid() {
    return machine.appliedZxid();
  }

  long open() {
    return entry(new Command.OpenSession(1, 2, SECRET, 5_000, "client")).answerZxid();
  }

  /** The next write of the first session; earlier ones are confirmed. */
  OpResult write(WriteOp op) {
    return write(List.of(), op);
  }

  /** The next write of the first session, from a connection with these identities. */
  OpResult write(List<Identity> identities, WriteOp op) {
    number++;
    return entry(UsualWrite.of(session, attach, number, number - 1, identities, op)).answer();
  }

  /** The next write of the first session, from a server with these limits. */
  OpResult write(WriteOp op, boolean enforcesQuotas, long memoryCeiling) {
    number++;
    return entry(
            new Command.Write(
                session,
                attach,
                number,
                number - 1,
                List.of(),
                op,
                true,
                enforcesQuotas,
                memoryCeiling))
        .answer();
  }

  OpResult writeAboveCeiling(WriteOp op) {
    return write(op, true, 0);
  }

  OpResult writeAs(long other, long otherNumber, WriteOp op) {
    return entry(UsualWrite.of(other, other, otherNumber, otherNumber - 1, op)).answer();
  }

  OpResult create(String path) {
    return create(path, CreateMode.PERSISTENT);
  }

  OpResult create(String path, CreateMode mode) {
    return write(new WriteOp.Create(path, new byte[] {1}, mode));
  }

  OpResult multi(WriteOp... ops) {
    return write(new WriteOp.Multi(Arrays.asList(ops)));
  }

  ZnodeStat stat(String path) {
    return ((OpResult.Existence) machine.read(new ReadOp.Exists(path))).stat();
  }

  List<String> children(String path) {
    return ((OpResult.ChildNames) machine.read(new ReadOp.Children(path, "", 1_000))).names();
  }

  static ErrorCode code(OpResult result) {
    assertThat(result).isInstanceOf(OpResult.Failure.class);
    return ((OpResult.Failure) result).code();
  }

  static OpResult failure(ErrorCode code) {
    return OpResult.Failure.of(code);
  }
}
