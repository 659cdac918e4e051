package io.quorate.server.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.CreateMode;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import io.quorate.server.statemachine.Command;
import io.quorate.server.statemachine.Requester;
import io.quorate.server.statemachine.StateMachine;
import io.quorate.server.statemachine.UsualWrite;
import io.quorate.server.tree.TreeLimits;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ListingTest {
  /** The names are so long that they need more than one page. */
  private static final String NAME = "/wide/" + "n".repeat(250);

  private static final int CHILDREN = 2_500;

  private final StateMachine machine = new StateMachine();
  private final Listing listing = new Listing();
  private long number;

  private void write(WriteOp op) {
    long zxid = machine.appliedZxid() + 1;
    number++;
    assertThat(machine.apply(zxid, zxid, UsualWrite.of(1, 1, number, number - 1, op)).answer())
        .isNotInstanceOf(OpResult.Failure.class);
  }

  private static WriteOp create(String path) {
    return new WriteOp.Create(path, null, CreateMode.PERSISTENT);
  }

  private OpResult.ChildNames page(String after, int limit) {
    ReadOp.Children op = new ReadOp.Children("/wide", after, limit);
    return (OpResult.ChildNames) listing.page(machine, op, Requester.ENSEMBLE);
  }

  @BeforeEach
  void createChildren() {
    machine.apply(1, 1, new Command.OpenSession(1, 2, new byte[32], 5_000, "client"));
    write(create("/wide"));
    List<WriteOp> creates = new ArrayList<>();
    for (int i = 0; i < CHILDREN; i++) {
      creates.add(create(NAME + (10_000 + i)));
    }
    write(new WriteOp.Multi(creates));
  }

  @Test
  void pagesWithoutALimit_areAsOfTheFirst_andTheNextListingIsOfNow() {
    OpResult.ChildNames first = page("", Integer.MAX_VALUE);
    assertThat(first.more()).isTrue();
    write(create("/wide/z"));
    String last = first.names().get(first.names().size() - 1);
    OpResult.ChildNames second = page(last, Integer.MAX_VALUE);
    assertThat(second.more()).isFalse();
    assertThat(first.names().size() + second.names().size()).isEqualTo(CHILDREN);
    assertThat(second.stat()).isEqualTo(first.stat());

    assertThat(page(last, Integer.MAX_VALUE).names()).contains("z");
  }

  @Test
  void listingThatRetainsTooMuch_failsAtItsNextPage() {
    String last = page("", Integer.MAX_VALUE).names().get(0);
    write(create("/wide/z"));
    machine.views().limitTo(0);

    ReadOp.Children next = new ReadOp.Children("/wide", last, Integer.MAX_VALUE);
    assertThat(listing.page(machine, next, Requester.ENSEMBLE))
        .isEqualTo(OpResult.Failure.of(ErrorCode.OVERLOADED));
    assertThat(page("", Integer.MAX_VALUE).more()).isTrue();
  }

  @Test
  void heldStateThatRetainsTooMuch_failsUntilItsEnd() {
    HeldState held = new HeldState();
    ReadOp count = new ReadOp.SubtreeCount("/wide");
    OpResult first = held.read(machine, count, Requester.ENSEMBLE);
    write(create("/wide/z"));
    assertThat(held.read(machine, count, Requester.ENSEMBLE)).isEqualTo(first);

    machine.views().limitTo(0);
    assertThat(held.read(machine, count, Requester.ENSEMBLE))
        .isEqualTo(OpResult.Failure.of(ErrorCode.OVERLOADED));

    held.end();
    assertThat(held.read(machine, count, Requester.ENSEMBLE))
        .isEqualTo(new OpResult.Count(CHILDREN + 1));
    write(create("/wide/zz"));
    held.end();
    assertThat(machine.views().retainedBytes()).isZero();
  }

  @Test
  void sizeOfAPage_countsLongNamesAfterShortOnes() {
    for (int i = 0; i < 600; i++) {
      write(create("/wide/a" + i));
    }
    for (int limit : new int[] {600, 700, Integer.MAX_VALUE}) {
      long bytes = page("", limit).names().stream().mapToLong(String::length).sum();
      assertThat(machine.answerBytes(new ReadOp.Children("/wide", "", limit)))
          .isBetween(Math.min(bytes, TreeLimits.PAGE_BYTES_MAX), bytes + 32L * limit);
    }
  }

  @Test
  void pagesWithALimit_areOfNow() {
    String last = page("", 1).names().get(0);
    write(create(NAME + "10000-"));
    assertThat(page(last, 1).names()).allMatch(name -> name.endsWith("-"));
  }
}
