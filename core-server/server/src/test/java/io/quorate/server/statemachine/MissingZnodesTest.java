package io.quorate.server.statemachine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.Identity;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.WriteOp;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Goal: only an expired session leaves missing znodes, and they neither pile up nor get in the way.
 */
class MissingZnodesTest {
  private static final String FOLDER = "/s/.quorate-missing";
  private static final long TTL = 600;

  private final Subject subject = new Subject();

  private static WriteOp instance(String name) {
    return new WriteOp.Create(
            "/s/" + name,
            new byte[] {7},
            CreateMode.EPHEMERAL_TTL,
            List.of(new Acl(Acl.READ | Acl.CREATE, Identity.ANYONE)),
            TTL,
            0)
        .withParents(1);
  }

  private static long sessionWith(Subject in, String... names) {
    long session = in.open();
    for (int i = 0; i < names.length; i++) {
      assertThat(in.writeAs(session, i + 1, instance(names[i])))
          .isInstanceOf(OpResult.Created.class);
    }
    return session;
  }

  private void lose(String... names) {
    long session = sessionWith(subject, names);
    subject.entry(new Command.ExpireSession(session, session));
  }

  @Test
  void timeToLive_beginsWithTheExpiry_andThePermissionsStay() {
    subject.write(instance("present"));
    lose("a");
    long end = Subject.time(subject.zxid()) + TTL;

    assertThat(subject.machine.dueAt(end - 1, 9)).isEmpty();
    assertThat(subject.machine.dueAt(end, 9))
        .extracting(Command.Sweep.Target::path)
        .containsExactly(FOLDER + "/a");
    assertThat(Subject.code(subject.write(new WriteOp.SetData(FOLDER + "/a", null, -1))))
        .isEqualTo(ErrorCode.NO_AUTH);
    assertThat(subject.machine.digest()).isEqualTo(subject.machine.digestAnew());
  }

  @Test
  void closedSession_leavesNothing() {
    long session = sessionWith(subject, "a", "b");
    subject.entry(new Command.CloseSession(session, session));
    assertThat(subject.children("/s")).isEmpty();
  }

  @Test
  void crashes_doNotAddUp_andAReplacementEndsTheLast() {
    subject.write(instance("steady"));
    for (int i = 0; i < 9; i++) {
      lose("crash" + i);
    }
    assertThat(subject.children(FOLDER)).containsExactly("crash8");

    subject.write(instance("replacement"));
    subject.write(new WriteOp.Delete("/s/steady", -1));
    assertThat(subject.children(FOLDER)).isEmpty();
  }

  @Test
  void missingMajority_survivesADeparture_aFlappingLink_andAFailedTransaction() {
    subject.write(instance("d"));
    lose("a", "b", "c");
    lose("b");
    subject.write(new WriteOp.Delete("/s/d", -1));
    subject.multi(instance("a"), new WriteOp.CheckVersion("/absent", 0));

    assertThat(subject.children(FOLDER)).containsExactly("a", "b", "c");
    assertThat(subject.machine.dueAt(Long.MAX_VALUE, 9)).hasSize(3);
  }

  @Test
  void fullQuota_letsAMissingZnodeReturn() {
    subject.write(
        List.of(Requester.OPERATOR),
        new WriteOp.Create(
                "/zookeeper/quota/s/zookeeper_limits",
                "countHardLimit=3".getBytes(UTF_8),
                CreateMode.PERSISTENT)
            .withParents(1));
    lose("a", "b");

    assertThat(Subject.code(subject.write(instance("c")))).isEqualTo(ErrorCode.QUOTA_EXCEEDED);
    sessionWith(subject, "a", "b");
    assertThat(subject.children(FOLDER)).isEmpty();
  }

  @Test
  void expiryInParts_givesTheSameState() {
    lose("a", "b", "c");
    Subject other = new Subject();
    long session = sessionWith(other, "a", "b", "c");
    Command expiry = new Command.ExpireSession(session, session);
    assertThat(other.machine.prepare(subject.zxid(), Subject.time(subject.zxid()), expiry, 2))
        .isTrue();
    other.entry(expiry);

    assertThat(other.machine.digest()).isEqualTo(subject.machine.digest());
    assertThat(other.events()).isEqualTo(subject.events());
  }

  @Test
  void znodesOfAClientInThePlaceOfTheFolder_doNoHarm() {
    lose(".quorate-missing", "+before", "after");
    assertThat(subject.children(FOLDER)).containsExactly(".quorate-missing", "after");
    subject.create(FOLDER + "/after/child");
    lose("after");

    assertThat(subject.children(FOLDER + "/after")).containsExactly("child");
    assertThat(Subject.code(subject.write(new WriteOp.Delete("/s", -1))))
        .isEqualTo(ErrorCode.NOT_EMPTY);
  }

  @Test
  void parentThatLooksEmpty_canBeDeleted_withThePermissionForItsFolders() {
    lose("a");
    subject.write(new WriteOp.SetAcl(FOLDER, List.of(new Acl(Acl.ADMIN, Identity.ANYONE)), -1));
    assertThat(Subject.code(subject.write(new WriteOp.Delete("/s", -1))))
        .isEqualTo(ErrorCode.NOT_EMPTY);

    subject.write(new WriteOp.SetAcl(FOLDER, Acl.OPEN, -1));
    subject.write(new WriteOp.Delete("/s", -1));
    assertThat(subject.stat("/s")).isNull();
    assertThat(subject.machine.dueAt(Long.MAX_VALUE, 9)).isEmpty();
  }

  @Test
  void onlyOtherInstance_comesAndGoes_withoutEndingAMissingOne() {
    lose("a");
    subject.write(instance("b"));
    subject.write(new WriteOp.Delete("/s/b", -1));
    lose("c");
    assertThat(subject.children(FOLDER)).containsExactly("a", "c");
  }

  @Test
  void scalingToZero_afterTheCrashOfAMinority_leavesNothing() {
    long others = sessionWith(subject, "a", "b");
    lose("c");
    subject.entry(new Command.CloseSession(others, others));
    assertThat(subject.children(FOLDER)).isEmpty();
  }

  @Test
  void crashLoopBesideAMissingMajority_takesOnePlace() {
    lose("a", "b", "c");
    for (int i = 0; i < 50; i++) {
      lose("loop" + i);
    }
    assertThat(subject.children(FOLDER)).containsExactly("b", "c", "loop49");
  }

  @Test
  void changesOfHiddenZnodes_needThePresentPermissionToWriteTheService() {
    lose("a");
    subject.write(
        new WriteOp.SetAcl("/s", List.of(new Acl(Acl.ALL & ~Acl.WRITE, Identity.ANYONE)), -1));
    for (WriteOp op :
        List.of(
            new WriteOp.Create("/s/.quorate-overrides", null, CreateMode.PERSISTENT),
            new WriteOp.Create(FOLDER + "/forged", null, CreateMode.PERSISTENT),
            new WriteOp.SetData(FOLDER, null, -1),
            new WriteOp.SetAcl(FOLDER, Acl.OPEN, -1),
            new WriteOp.SetExpiry(FOLDER, 1),
            new WriteOp.Delete(FOLDER + "/a", -1))) {
      assertThat(Subject.code(subject.write(op))).as("%s", op).isEqualTo(ErrorCode.NO_AUTH);
    }
  }

  @Test
  void missingFleet_isDeletedWithItsService_butNotInATransaction() {
    lose(IntStream.range(0, 2_000).mapToObj(i -> "i" + i).toArray(String[]::new));
    WriteOp delete = new WriteOp.Delete("/s", -1);
    assertThat(Subject.code(subject.multi(delete))).isEqualTo(ErrorCode.NOT_EMPTY);
    assertThat(subject.write(delete)).isInstanceOf(OpResult.Deleted.class);
  }
}
