package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.dispatch.CallbackDispatcher;
import io.quorate.client.session.SessionOutput.WatchNotice;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.WatchEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Passes notices to the listener and the actions of a watch. */
final class WatchTargetTest {
  private static final OpResult.Failure TOO_MANY =
      new OpResult.Failure(ErrorCode.SHARE_EXCEEDED, 0, 100_000, 100_007);

  private final List<ZnodeEvent> heard = new ArrayList<>();
  private final List<QuorateException> ends = new ArrayList<>();
  private final WatchTarget target =
      new WatchTarget(
          new CallbackDispatcher(null, System::nanoTime, "test-callbacks"),
          new Paths("/app"),
          "/a",
          heard::add,
          CompletableFuture.completedFuture(null),
          () -> {});

  @Test
  void refusal_endsTheWatchOnceWithLimitAndCountAndIsNoResync() {
    target.onEnd(ends::add);
    target.tell(WatchNotice.refused(target, TOO_MANY));
    target.tell(WatchNotice.refused(target, TOO_MANY));
    assertThat(heard).isEmpty();
    assertThat(ends)
        .singleElement()
        .isInstanceOfSatisfying(
            OverloadedException.class,
            end -> assertThat(end).hasMessageContainingAll("/a", "100000", "100007"));
  }

  @Test
  void actionsForTheEnd_areAllCalledInOrder_evenIfOneThrows() {
    List<String> told = new ArrayList<>();
    RuntimeException bug = new IllegalStateException("bug");
    target
        .onEnd(
            why -> {
              told.add("end 1");
              throw bug;
            })
        .onEnd(why -> told.add("end 2"));

    assertThatThrownBy(() -> target.tell(WatchNotice.refused(target, TOO_MANY))).isSameAs(bug);

    assertThat(told).containsExactly("end 1", "end 2");
  }

  @Test
  void actionThatComesAfterTheEnd_isCalledAtOnce() {
    target.tell(WatchNotice.refused(target, TOO_MANY));
    target.onEnd(ends::add);
    assertThat(ends).hasSize(1);
  }

  @Test
  void closedWatch_tellsNothing() {
    target.onEnd(ends::add);
    target.close();
    target.tell(WatchNotice.refused(target, TOO_MANY));
    target.tell(WatchNotice.resync(target));
    assertThat(heard).isEmpty();
    assertThat(ends).isEmpty();
  }

  @Test
  void changesAndResyncs_comeToTheListener() {
    WatchEvent change =
        new WatchEvent(WatchEvent.Type.NODE_CHILDREN_CHANGED, "/app/a/b", 7, null, null);
    target.tell(WatchNotice.changed(target, change));
    target.tell(WatchNotice.resync(target));
    assertThat(heard)
        .containsExactly(
            new ZnodeEvent(ZnodeEvent.Type.CHILDREN_CHANGED, "/a/b", 7),
            new ZnodeEvent(ZnodeEvent.Type.RESYNC, "/a", 0));
  }
}
