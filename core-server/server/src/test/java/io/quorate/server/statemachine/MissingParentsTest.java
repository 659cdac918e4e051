package io.quorate.server.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.ErrorCode;
import io.quorate.data.OpResult;
import io.quorate.data.ReadOp;
import io.quorate.data.WriteOp;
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
          .isEqualTo(new OpResult.Lifetime(true, 0, 0));
    }
  }

  @Test
  void failedCreate_leavesNoParents() {
    assertThat(Subject.code(subject.write(deep("/a/b/..")))).isEqualTo(ErrorCode.BAD_ARGUMENTS);

    assertThat(subject.stat("/a")).isNull();
    assertThat(subject.events()).isEmpty();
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
    assertThat(Subject.code(subject.write(List.of(WriteCost.ceiling(1)), create)))
        .isEqualTo(ErrorCode.OVERLOADED);
  }
}
