package io.quorate.server.statemachine;

import static io.quorate.data.CreateMode.EPHEMERAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.Acl;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.WatchEvent;
import io.quorate.data.internal.WriteOp;
import io.quorate.server.tree.AppliedChange;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ephemerals vanish exactly once, at the zxid at which their session ends. */
class SessionEndTest {
  private final Subject subject = new Subject();

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void end_deletesAllEphemeralsAtOneZxid_inPathOrder(boolean expiry) {
    long session = subject.session;
    long other = subject.open();
    subject.create("/dir");
    subject.create("/z", EPHEMERAL);
    subject.create("/dir/b", EPHEMERAL);
    subject.create("/dir/a", EPHEMERAL);
    subject.create("/gone", EPHEMERAL);
    subject.write(new WriteOp.Delete("/gone", -1));
    subject.writeAs(other, 1, new WriteOp.Create("/dir/theirs", null, EPHEMERAL));
    assertThat(subject.machine.sessions.ephemerals().paths(session))
        .containsExactly("/dir/a", "/dir/b", "/z");
    subject.entry(
        expiry
            ? new Command.ExpireSession(session, session)
            : new Command.CloseSession(session, session));
    long zxid = subject.zxid();
    assertThat(subject.last.answer()).isEqualTo(new OpResult.Done());
    assertThat(subject.events())
        .containsExactly(
            new AppliedChange(WatchEvent.Type.NODE_DELETED, "/dir/a", zxid, Acl.OPEN),
            new AppliedChange(WatchEvent.Type.NODE_CHILDREN_CHANGED, "/dir", zxid, Acl.OPEN),
            new AppliedChange(WatchEvent.Type.NODE_DELETED, "/dir/b", zxid, Acl.OPEN),
            new AppliedChange(WatchEvent.Type.NODE_CHILDREN_CHANGED, "/dir", zxid, Acl.OPEN),
            new AppliedChange(WatchEvent.Type.NODE_DELETED, "/z", zxid, Acl.OPEN),
            new AppliedChange(WatchEvent.Type.NODE_CHILDREN_CHANGED, "/", zxid, Acl.OPEN));
    assertThat(subject.children("/dir")).containsExactly("theirs");
    assertThat(subject.stat("/dir").cversion()).isEqualTo(5);
    assertThat(subject.stat("/dir").pzxid()).isEqualTo(zxid);
    assertThat(subject.machine.session(session)).isNull();
    assertThat(subject.machine.sessions.ephemerals().paths(session)).isEmpty();
    assertThat(subject.machine.digest()).isEqualTo(subject.machine.digestAnew());
    for (Command late :
        List.of(
            new Command.CloseSession(session, session),
            new Command.ExpireSession(session, session),
            new Command.AttachSession(1, 1, session, session, Subject.SECRET, null),
            UsualWrite.of(session, session, 7, 6, new WriteOp.Create("/late", null, EPHEMERAL)))) {
      assertThat(subject.entry(late).answer())
          .isEqualTo(Subject.failure(ErrorCode.SESSION_EXPIRED));
      assertThat(subject.last.changes()).isEmpty();
    }
    assertThat(subject.stat("/late")).isNull();
  }

  @Test
  void expiry_isVoid_afterANewAttach() {
    subject.create("/e", EPHEMERAL);
    subject.entry(
        new Command.AttachSession(1, 1, subject.session, subject.session, Subject.SECRET, null));
    subject.entry(new Command.ExpireSession(subject.session, subject.session));
    assertThat(subject.last.changes()).isEmpty();
    assertThat(subject.stat("/e").ephemeralOwner()).isEqualTo(subject.session);
  }

  @Test
  void ephemeralDeletedByAnotherSession_isNotDeletedAgain() {
    long other = subject.open();
    subject.create("/e", EPHEMERAL);
    subject.writeAs(other, 1, new WriteOp.Delete("/e", -1));
    subject.writeAs(other, 2, new WriteOp.Create("/e", null, EPHEMERAL));
    subject.entry(new Command.CloseSession(subject.session, subject.session));
    assertThat(subject.last.changes()).isEmpty();
    assertThat(subject.stat("/e").ephemeralOwner()).isEqualTo(other);
  }

  @Test
  void session_ownsAnyNumberOfEphemerals() {
    for (int i = 0; i <= 10_000; i++) {
      assertThat(subject.create("/" + i, EPHEMERAL)).isInstanceOf(OpResult.Created.class);
    }
  }

  /**
   * Returns the result of ending a session with 25 ephemeral znodes, after the given number of
   * preparation steps.
   */
  private static List<Object> endAfterSteps(int steps) {
    Subject subject = new Subject();
    subject.create("/parent");
    for (int i = 0; i < 25; i++) {
      subject.create("/parent/" + i, EPHEMERAL);
    }
    Command close = new Command.CloseSession(subject.session, subject.session);
    long zxid = subject.zxid() + 1;
    int done = 0;
    while (done < steps && subject.machine.prepare(zxid, Subject.time(zxid), close, 10)) {
      done++;
    }
    assertThat(done).isEqualTo(steps);
    ApplyResult result = subject.entry(close);
    assertThat(subject.children("/parent")).isEmpty();
    assertThat(subject.machine.digestAnew()).isEqualTo(subject.machine.digest());
    return List.of(result, subject.machine.digest());
  }

  @Test
  void endInSeveralSteps_isTheSameAsInOne() {
    List<Object> atOnce = endAfterSteps(0);

    assertThat(endAfterSteps(1)).isEqualTo(atOnce);
    assertThat(endAfterSteps(2)).isEqualTo(atOnce);
  }

  @Test
  void endThatIsRefused_deletesNothing() {
    for (int i = 0; i < 25; i++) {
      subject.create("/" + i, EPHEMERAL);
    }
    Command stale = new Command.ExpireSession(subject.session, subject.session + 1);
    long zxid = subject.zxid() + 1;

    assertThat(subject.machine.prepare(zxid, Subject.time(zxid), stale, 10)).isFalse();
    assertThat(subject.machine.sessions.ephemerals().paths(subject.session)).hasSize(25);
  }
}
