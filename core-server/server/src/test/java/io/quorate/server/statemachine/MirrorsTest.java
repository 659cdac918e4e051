package io.quorate.server.statemachine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.Mirror;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The shape and the limits of the mirrors. */
class MirrorsTest {
  private final Subject subject = new Subject();

  private OpResult file(String path, int bytes) {
    return subject.write(new WriteOp.Create(path, new byte[bytes], CreateMode.EPHEMERAL));
  }

  @Test
  void folders_comeAndGoWithTheirEntries_andSurviveASnapshot() {
    file(Mirror.READERS.entry("/a/b", "x"), 1);
    subject.create(Mirror.policyOf("/a"));
    subject.multi(new WriteOp.Delete(Mirror.policyOf("/a"), -1), new WriteOp.Delete("/no", -1));

    Subject copy = new Subject(HistoryFuzzTest.copy(subject.machine));
    assertThat(Subject.code(copy.create("/a"))).isEqualTo(ErrorCode.ROLLOUT_REQUIRED);
    copy.entry(new Command.ExpireSession(subject.session, subject.session));
    assertThat(copy.children(Mirror.AREA)).containsExactly("policies");
    copy.write(new WriteOp.Delete(Mirror.policyOf("/a"), -1));
    assertThat(copy.machine.znodeCount()).isEqualTo(new StateMachine().znodeCount());
  }

  @Test
  void otherZnodes_areRefused() {
    String entry = Mirror.READERS.entry("/a", "x");
    assertThat(
            List.of(
                subject.create(entry),
                subject.create(entry, CreateMode.EPHEMERAL_SEQUENTIAL),
                subject.create(Mirror.AREA),
                subject.create(Mirror.policyOf("/")),
                subject.write(
                    new WriteOp.Create(entry, null, CreateMode.EPHEMERAL, Acl.OPEN, 0, 0)),
                file(Mirror.READERS.folder("/a"), 0),
                file(Mirror.AREA + "/other/.quorate-x", 0),
                file(entry + "/.quorate-x", 0),
                file(Mirror.READERS.entry("/a".repeat(33), "x"), 0)))
        .map(Subject::code)
        .containsOnly(ErrorCode.BAD_ARGUMENTS);
    file(entry, 0);
    assertThat(
            List.of(
                new WriteOp.SetAcl(entry, Acl.CLOSED, -1),
                new WriteOp.SetExpiry(entry, 1),
                new WriteOp.SetData(Mirror.AREA, new byte[1], -1)))
        .map(op -> Subject.code(subject.write(op)))
        .containsOnly(ErrorCode.NO_AUTH);
  }

  @Test
  void flood_isBounded_andSparesOtherSubjectsKindsAndQuotas() {
    List.of("/a", "/a/loud", "/a/quiet", "/b").forEach(subject::create);
    byte[] limits = "countHardLimit=20,byteHardLimit=999".getBytes(UTF_8);
    subject.write(
        List.of(Caller.OPERATOR),
        new WriteOp.Create("/zookeeper/quota/zookeeper_limits", limits, CreateMode.PERSISTENT));
    String early = Mirror.READERS.entry("/a/loud", "early");
    int max = Mirror.READERS.entryBytesMax();
    assertThat(Subject.code(file(early, max + 1))).isEqualTo(ErrorCode.QUOTA_EXCEEDED);
    file(early, 0);

    for (int i = 0; i < 1_200; i++) {
      file(Mirror.READERS.entry(i < 600 ? "/a/loud/" + i : "/invented" + i, "x"), max);
    }

    assertThat(subject.machine.stateBytes()).isLessThan(9 << 20);
    assertThat(Subject.code(subject.write(new WriteOp.SetData(early, new byte[max], -1))))
        .isEqualTo(ErrorCode.QUOTA_EXCEEDED);
    assertThat(
            List.of(
                subject.write(new WriteOp.SetData(early, new byte[1_000], -1)),
                file(Mirror.READERS.entry("/a/quiet", "x"), max),
                file(Mirror.READERS.entry("/a", "x"), max),
                file(Mirror.READERS.entry("/b", "x"), max),
                file(Mirror.CANDIDATES.entry("/a/loud", "x"), max),
                subject.create("/c")))
        .noneMatch(OpResult.Failure.class::isInstance);
  }

  @Test
  void readsAbove_leaveTheMirrorsOut() {
    file(Mirror.CALLERS.entry("/a", "x"), 1);

    assertThat(subject.events()).allMatch(it -> Mirror.contains(it.path()));
    assertThat(subject.machine.read(new ReadOp.Children("/zookeeper", "", 1)))
        .isEqualTo(new OpResult.ChildNames(List.of("config"), true, subject.stat("/zookeeper")));
    assertThat(subject.stat("/zookeeper").numChildren()).isEqualTo(2);
    assertThat(subject.machine.read(new ReadOp.SubtreeCount("/"))).isEqualTo(new OpResult.Count(3));
  }
}
