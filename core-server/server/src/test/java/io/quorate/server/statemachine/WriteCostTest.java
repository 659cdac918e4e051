package io.quorate.server.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.Identity;
import io.quorate.data.internal.DataLimits;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import io.quorate.server.codec.SnapshotCodec;
import io.quorate.server.codec.SnapshotLoader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WriteCostTest {
  private static final List<Acl> LARGE =
      Stream.concat(
              IntStream.range(0, 3_000)
                  .mapToObj(i -> new Acl(Acl.ALL, new Identity(Identity.USER, "u" + i))),
              Acl.OPEN.stream())
          .toList();
  private static final WriteOp REWRITES =
      new WriteOp.Multi(
          Collections.nCopies(1_000, new WriteOp.SetData("/large", null, WriteOp.ANY_VERSION)));

  private final Subject subject = withLargeZnode(new Subject());

  private static Subject withLargeZnode(Subject subject) {
    subject.write(
        new WriteOp.Create("/large", new byte[10_000], CreateMode.PERSISTENT, LARGE, 0, 0));
    return subject;
  }

  @Test
  void multiThatCopiesTooMuch_failsAndChangesNothing() {
    assertThat(Subject.code(subject.write(REWRITES))).isEqualTo(ErrorCode.REQUEST_TOO_LARGE);
    assertThat(subject.stat("/large").version()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"create", "set", "delete"})
  void multiThatRecordsTooManyChanges_failsAndChangesNothing(String kind) {
    int max = DataLimits.HISTORY_VALUES_MAX;
    subject.write(new WriteOp.Create("/recorded", null, CreateMode.PERSISTENT));
    List<WriteOp> ops = new ArrayList<>();
    for (int i = 0; i <= max; i++) {
      String path = "/recorded/" + i;
      if (kind.equals("create")) {
        ops.add(
            new WriteOp.Create(path + "/value", new byte[1], CreateMode.PERSISTENT).withParents(1));
      } else {
        subject.write(new WriteOp.Create(path, new byte[1], CreateMode.PERSISTENT));
        ops.add(
            kind.equals("set") ? new WriteOp.SetData(path, null, 0) : new WriteOp.Delete(path, 0));
      }
    }
    subject.write(new WriteOp.StartHistory("/recorded"));
    long digest = subject.machine.tree.digest();

    assertThat(subject.write(new WriteOp.Multi(ops)))
        .isEqualTo(new OpResult.Failure(ErrorCode.REQUEST_TOO_LARGE, max, max, max + 1));
    assertThat(subject.machine.tree.digest()).isEqualTo(digest);
    assertThat(subject.write(new WriteOp.Multi(ops.subList(0, max))))
        .isInstanceOf(OpResult.MultiDone.class);
  }

  @Test
  void creatorWithManyIdentities_countsAsWork() {
    List<Identity> many =
        IntStream.range(0, 200).mapToObj(i -> Identity.digest("u" + i, "p")).toList();
    WriteOp create =
        new WriteOp.Create("/c", null, CreateMode.PERSISTENT_SEQUENTIAL, Acl.CREATOR_ALL, 0, 0);

    assertThat(
            Subject.code(subject.write(many, new WriteOp.Multi(Collections.nCopies(100, create)))))
        .isEqualTo(ErrorCode.REQUEST_TOO_LARGE);
    assertThat(
            subject.write(
                many.subList(0, 3), new WriteOp.Multi(Collections.nCopies(20_000, create))))
        .isInstanceOf(OpResult.MultiDone.class);
  }

  @Test
  void multi_checksOneListOnlyOnce() {
    WriteOp check = new WriteOp.CheckVersion("/large", 0);

    assertThat(subject.write(new WriteOp.Multi(Collections.nCopies(20_000, check))))
        .isInstanceOf(OpResult.MultiDone.class);
  }

  @Test
  void aboveTheCeiling_onlyWritesThatGrowBeyondTheirSizeFail() {
    WriteOp get = new WriteOp.Read(new ReadOp.Get("/large"));
    WriteOp inherits = new WriteOp.Create("/large/a", null, CreateMode.PERSISTENT);

    assertThat(Subject.code(subject.writeAboveCeiling(inherits))).isEqualTo(ErrorCode.OVERLOADED);
    assertThat(subject.children("/large")).isEmpty();
    assertThat(Subject.code(subject.writeAboveCeiling(new WriteOp.Multi(List.of(get)))))
        .isEqualTo(ErrorCode.OVERLOADED);
    assertThat(
            subject.writeAboveCeiling(
                new WriteOp.Create("/a", new byte[9_000], CreateMode.EPHEMERAL)))
        .isInstanceOf(OpResult.Created.class);
    assertThat(
            subject.writeAboveCeiling(
                new WriteOp.Multi(List.of(get, new WriteOp.Delete("/large", 0)))))
        .isInstanceOf(OpResult.MultiDone.class);
  }

  /** Otherwise a server would decide differently after a restart. */
  @Test
  void stateBytes_dependOnlyOnTheState() {
    for (CreateMode mode : CreateMode.values()) {
      String path = "/large/" + mode;
      subject.write(new WriteOp.Create(path, null, mode, LARGE, mode.hasTtl() ? 9 : 0, 5));
      subject.create(path + "/child");
      subject.create("/zookeeper/quota/" + mode);
      subject.create("/zookeeper/quota/" + mode + "/zookeeper_limits");
    }
    subject.write(new WriteOp.Delete("/large/CONTAINER/child", 0));
    subject.write(new WriteOp.Delete("/zookeeper/quota/CONTAINER/zookeeper_limits", 0));
    subject.multi(
        new WriteOp.Create("/large/PERSISTENT/child/x", null, CreateMode.CONTAINER),
        REWRITES.ops().get(0),
        new WriteOp.Delete("/none", 0));

    SnapshotLoader loader = new SnapshotLoader();
    try (StateView view = subject.machine.view()) {
      SnapshotCodec.blocks(view).forEachRemaining(loader::accept);
    }

    assertThat(loader.finish().stateBytes()).isEqualTo(subject.machine.stateBytes());
  }
}
