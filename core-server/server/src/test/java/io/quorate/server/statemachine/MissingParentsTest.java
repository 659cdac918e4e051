package io.quorate.server.statemachine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MissingParentsTest {
  private final Subject subject = new Subject();

  private static WriteOp deep(String path) {
    return new WriteOp.Create(path, null, CreateMode.PERSISTENT).withParents(Integer.MAX_VALUE);
  }

  @Test
  void parents_areContainersOfTheSameTransaction() {
    subject.write(deep("/a/b/c"));

    for (String parent : List.of("/a", "/a/b")) {
      assertThat(subject.stat(parent).czxid()).isEqualTo(subject.zxid());
      assertThat(subject.machine.read(new ReadOp.GetLifetime(parent)))
          .isEqualTo(new OpResult.Lifetime(true, 0, 0, 0));
    }
  }

  @Test
  void failedCreate_leavesNoParents() {
    assertThat(Subject.code(subject.write(deep("/a/b/..")))).isEqualTo(ErrorCode.BAD_ARGUMENTS);

    assertThat(subject.stat("/a")).isNull();
    assertThat(subject.events()).isEmpty();
  }

  @Test
  void failedMulti_leavesNoParents_andUsesNoSequenceNumber() {
    subject.create("/top");

    OpResult result =
        subject.multi(
            deep("/top/a/b/c"), new WriteOp.Delete("/top/a/b/c", -1), new WriteOp.Delete("/x", -1));

    assertThat(result).isEqualTo(new OpResult.Failure(ErrorCode.NO_NODE, 2, 0, 0));
    assertThat(subject.children("/top")).isEmpty();
    assertThat(emptyContainers()).isEmpty();
    subject.create("/top/", CreateMode.PERSISTENT_SEQUENTIAL);
    assertThat(subject.children("/top")).containsExactly("0000000000");
  }

  private List<Command.Sweep.Target> emptyContainers() {
    return subject.machine.emptyContainers("", 10, Long.MAX_VALUE).targets();
  }

  @Test
  void parentBelowAnEphemeral_isRefusedWithItsLevel() {
    subject.create("/e", CreateMode.EPHEMERAL);

    assertThat(subject.write(deep("/e/a/b/c")))
        .isEqualTo(new OpResult.Failure(ErrorCode.NO_CHILDREN_FOR_EPHEMERALS, 0, 0, 2));
    assertThat(subject.write(deep("/e/a")))
        .isEqualTo(OpResult.Failure.of(ErrorCode.NO_CHILDREN_FOR_EPHEMERALS));
  }

  @Test
  void parents_countForAQuota_whoseNumbersStayInTheRefusal() {
    byte[] limits = "count=-1,bytes=-1=;byteHardLimit=-1;countHardLimit=2".getBytes(UTF_8);
    subject.create("/t");
    subject.write(
        List.of(Requester.OPERATOR),
        new WriteOp.Create("/zookeeper/quota/t/zookeeper_limits", limits, CreateMode.PERSISTENT)
            .withParents(1));

    assertThat(subject.write(deep("/t/a/b/c")))
        .isEqualTo(new OpResult.Failure(ErrorCode.QUOTA_EXCEEDED, 0, 2, 3));
    assertThat(subject.children("/t")).isEmpty();
  }

  @Test
  void sequentialNameAfterASlash_getsItsParents_andEventsComeFromTheTop() {
    subject.write(
        new WriteOp.Create("/a/b/", null, CreateMode.EPHEMERAL_SEQUENTIAL).withParents(2));

    assertThat(subject.events())
        .extracting(event -> event.type() + " " + event.path())
        .containsExactly(
            "NODE_CREATED /a",
            "NODE_CHILDREN_CHANGED /",
            "NODE_CREATED /a/b",
            "NODE_CHILDREN_CHANGED /a",
            "NODE_CREATED /a/b/0000000000",
            "NODE_CHILDREN_CHANGED /a/b");
    assertThat(subject.stat("/a/b").ephemeralOwner()).isZero();
  }

  @Test
  void malformedPath_isRefused_andLeavesNoParents() {
    for (String path : List.of("a/b", "//a/b", "/a//b", "/a/b//", "/a/../b", "/a/./b", "/a/b/")) {
      assertThat(Subject.code(subject.write(deep(path))))
          .as(path)
          .isEqualTo(ErrorCode.BAD_ARGUMENTS);
      assertThat(subject.stat("/a")).as(path).isNull();
    }
  }

  @Test
  void sweptParent_comesBack_andALateSweepSparesIt() {
    WriteOp use = new WriteOp.Multi(List.of(deep("/a/b"), new WriteOp.Delete("/a/b", -1)));
    subject.write(use);
    Command sweep = new Command.Sweep(emptyContainers());
    subject.entry(sweep);
    assertThat(subject.stat("/a")).isNull();

    subject.write(use);
    subject.entry(sweep);

    assertThat(subject.stat("/a")).isNotNull();
  }

  @Test
  void repeatedWrite_getsItsFirstAnswer_andCreatesNoParents() {
    long other = subject.open();
    OpResult first = subject.writeAs(other, 1, deep("/a/b"));
    subject.multi(new WriteOp.Delete("/a/b", -1), new WriteOp.Delete("/a", -1));

    assertThat(subject.writeAs(other, 1, deep("/a/b"))).isEqualTo(first);
    assertThat(subject.stat("/a")).isNull();
  }

  @Test
  void tooManyParents_orALongPath_failAsWithoutParents() {
    String deepest = "/a".repeat(WriteOp.Create.PARENTS_MAX + 1);
    String longName = "/a/" + "b".repeat(WriteOp.Create.PARENTS_PATH_CHARS_MAX);

    assertThat(Subject.code(subject.write(deep(deepest + "/a")))).isEqualTo(ErrorCode.NO_NODE);
    assertThat(Subject.code(subject.write(deep(longName)))).isEqualTo(ErrorCode.NO_NODE);
    assertThat(subject.write(deep(deepest))).isInstanceOf(OpResult.Created.class);
  }

  @Test
  void parents_countAsWork() {
    WriteOp multi =
        new WriteOp.Multi(
            IntStream.range(0, 400).mapToObj(i -> deep("/" + i + "/a".repeat(16))).toList());

    assertThat(WriteCost.workAtWorst(multi)).isEqualTo(WriteCost.WORK_MAX);
    assertThat(Subject.code(subject.write(multi))).isEqualTo(ErrorCode.REQUEST_TOO_LARGE);
  }

  @Test
  void onlyMissingParents_areExpectedToCostWork() {
    WriteOp create = deep("/a".repeat(17));
    assertThat(WriteCost.workExpected(subject.machine, create, List.of())).isPositive();

    subject.write(create);

    assertThat(WriteCost.workExpected(subject.machine, create, List.of())).isZero();
  }

  @Test
  void parents_stayBelowTheCeiling() {
    WriteOp create =
        new WriteOp.Create("/a".repeat(17), null, CreateMode.PERSISTENT, Acl.OPEN, 0, 0)
            .withParents(16);

    assertThat(WriteCost.mayAmplify(create)).isTrue();
    assertThat(Subject.code(subject.writeAboveCeiling(create))).isEqualTo(ErrorCode.OVERLOADED);
  }
}
