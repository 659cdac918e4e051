package io.quorate.server.statemachine;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.Identity;
import io.quorate.data.internal.DataLimits;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.WriteOp.Move.Marker;
import io.quorate.data.internal.WriteOp.Move.Range;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The limits and costs of a move. {@link StateMachineTwinTest} covers its other rules. */
class MoveTest {
  private static final String A = "/q/a";
  private static final String B = "/q/b";

  /** See {@code RequestQueue.isExpensive}. */
  private static final long EXPENSIVE = 16 << 10;

  private final Subject subject = new Subject();

  @BeforeEach
  void folders() {
    List.of("/q", A, B).forEach(subject::create);
  }

  private void fill(int children, int bytesEach) {
    for (int i = 0; i < children; i++) {
      subject.write(new WriteOp.CreateStamped(A + "/@{time}-{serial}", new byte[bytesEach], 0, 0));
    }
  }

  private OpResult.Moved move(TestMove move) {
    return (OpResult.Moved) subject.write(move.build());
  }

  private long expectedWork(List<WriteOp> ops) {
    return WriteCost.workExpected(subject.machine, new WriteOp.Multi(ops), List.of());
  }

  @Test
  void largeChildren_endTheMove_butTheFirstAlwaysMoves() {
    fill(1, DataLimits.DATA_BYTES_MAX);
    fill(3, 100 << 10);
    TestMove all = TestMove.of(A, B).limit(256).withData();

    assertThat(move(all).children()).hasSize(1);
    assertThat(move(all).children()).hasSize(2);
    assertThat(move(all).remaining()).isEmpty();
  }

  @Test
  void movesInOneMulti_stopBeforeTheAnswerIsFull() {
    fill(250, 5_000);
    WriteOp all = TestMove.of(A, B).limit(256).withData().build();

    OpResult result = subject.write(new WriteOp.Multi(Collections.nCopies(5, all)));

    assertThat(result).isInstanceOf(OpResult.MultiDone.class);
    assertThat(subject.children(B).size()).isBetween(200, 210);
  }

  @Test
  void repeatedWrite_getsTheSameChildren() {
    fill(2, 3);
    long other = subject.open();
    WriteOp take = TestMove.of(A, B).withData().build();

    OpResult first = subject.writeAs(other, 1, take);

    assertThat(subject.writeAs(other, 1, take)).usingRecursiveComparison().isEqualTo(first);
    assertThat(subject.children(B)).hasSize(1);
  }

  @Test
  void rangesOverManyPages_findTheirFirstNames() {
    List<String> names = IntStream.range(1_000, 3_000).mapToObj(Integer::toString).toList();
    names.forEach(name -> subject.create(A + "/" + name));

    for (String name : names) {
      assertThat(move(TestMove.of(A, B).limit(0).ranges(new Range(name, ""))).remaining())
          .containsExactly(name);
    }
  }

  @Test
  void skippedChildren_countAsWork() {
    subject.create(A + "/.quorate-hidden");
    WriteOp container = new WriteOp.Create(A + "/c", null, CreateMode.EPHEMERAL_SEQUENTIAL);
    subject.write(new WriteOp.Multi(Collections.nCopies(4_000, container)));
    WriteOp search = TestMove.of(A, B).build();

    assertThat(((OpResult.Moved) subject.write(search)).children()).isEmpty();
    assertThat(expectedWork(List.of(search))).isGreaterThan(EXPENSIVE);
    assertThat(Subject.code(subject.write(new WriteOp.Multi(Collections.nCopies(9, search)))))
        .isEqualTo(ErrorCode.REQUEST_TOO_LARGE);
  }

  @Test
  void usualMoves_areNotExpensive_butLargeChildrenAre() {
    fill(300, 200);
    List<WriteOp> ops = new ArrayList<>(Collections.nCopies(25, TestMove.of(A, B).build()));
    ops.add(new WriteOp.Read(new ReadOp.Exists(A)));
    ops.addAll(Collections.nCopies(19, new WriteOp.Delete(B + "/x", -1)));
    ops.addAll(Collections.nCopies(19, new WriteOp.SetExpiry(B, 1_000)));
    WriteOp take = TestMove.of(A, B).limit(256).withData().build();

    assertThat(expectedWork(ops)).isLessThan(EXPENSIVE);
    assertThat(expectedWork(List.of(take))).isLessThan(EXPENSIVE);

    subject.write(new WriteOp.Create(A + "/0", new byte[100 << 10], CreateMode.PERSISTENT));
    assertThat(expectedWork(List.of(ops.get(0), TestMove.of(B, "/q").build())))
        .isGreaterThan(EXPENSIVE);
    assertThat(expectedWork(Collections.nCopies(9, new WriteOp.SetExpiry(A + "/0", 1_000))))
        .isGreaterThan(EXPENSIVE);
  }

  @Test
  void withoutMemory_childrenStillMove_untilTheirPathsGetLong() {
    fill(1, 50_000);
    WriteOp exists = new WriteOp.Read(new ReadOp.Exists(A));
    List<ErrorCode> errors = new ArrayList<>();
    for (List<String> way : List.of(List.of(A, B), List.of(B, A), List.of(A, B))) {
      WriteOp move =
          TestMove.of(way.get(0), way.get(1)).rename(0, "x".repeat(256)).withData().build();
      OpResult result = subject.writeAboveCeiling(new WriteOp.Multi(List.of(move, exists)));
      errors.add(result instanceof OpResult.Failure failure ? failure.code() : null);
    }

    assertThat(errors).containsExactly(null, null, ErrorCode.OVERLOADED);
  }

  @Test
  void fullQuota_allowsMovesInsideIt_butNoClaim() {
    fill(2, 10);
    subject.create("/zookeeper/quota/q");
    byte[] limits = "countHardLimit=2;byteHardLimit=1".getBytes(US_ASCII);
    subject.write(
        Requester.ENSEMBLE.identities(),
        new WriteOp.Create("/zookeeper/quota/q/zookeeper_limits", limits, CreateMode.PERSISTENT));

    assertThat(move(TestMove.of(A, B).rename(0, "x".repeat(256))).children()).hasSize(1);
    assertThat(
            Subject.code(subject.write(TestMove.of(A, B).marker(Marker.CLAIMING, "/q/m").build())))
        .isEqualTo(ErrorCode.QUOTA_EXCEEDED);
  }

  @Test
  void address_getsOneMove_andAnInvalidOneGetsNone() {
    fill(3, 1);
    TestMove addressed = TestMove.of(A, B).rename(99, "x").marker(Marker.ADDRESSED, "/q/m");
    for (String invalid : List.of("a/b", "a b", "\0", "a".repeat(65))) {
      subject.write(new WriteOp.Create("/q/m", invalid.getBytes(US_ASCII), CreateMode.PERSISTENT));
      assertThat(move(addressed).blocked()).isTrue();
      subject.write(new WriteOp.Delete("/q/m", -1));
    }
    subject.write(new WriteOp.Create("/q/m", "me.".getBytes(US_ASCII), CreateMode.EPHEMERAL));

    assertThat(move(addressed).blocked()).isFalse();

    assertThat(move(addressed).blocked()).isTrue();
    assertThat(subject.children(B)).containsExactly("me.x");
    assertThat(subject.children("/q")).containsExactly("a", "b");
  }

  @Test
  void oldParent_needsReadAndDelete() {
    List<Integer> enough = new ArrayList<>();
    for (int permissions : List.of(Acl.READ, Acl.DELETE, Acl.READ | Acl.DELETE)) {
      List<Acl> acl = List.of(new Acl(permissions, Identity.ANYONE));
      subject.write(Requester.ENSEMBLE.identities(), new WriteOp.SetAcl(A, acl, -1));
      if (subject.write(TestMove.of(A, B).build()) instanceof OpResult.Moved) {
        enough.add(permissions);
      }
    }

    assertThat(enough).containsExactly(Acl.READ | Acl.DELETE);
  }

  @Test
  void history_recordsADeletionAndACreation() {
    subject.create(A + "/x");
    subject.write(new WriteOp.StartHistory("/q"));

    move(TestMove.of(A, B));

    OpResult page = subject.machine.read(new ReadOp.History("/q", "", 9));
    assertThat(((OpResult.HistoryPage) page).entries())
        .extracting(entry -> entry.key() + " existed: " + (entry.before() != null))
        .containsExactly("a/x existed: true", "b/x existed: false");
  }
}
