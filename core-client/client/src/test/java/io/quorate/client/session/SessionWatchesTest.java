package io.quorate.client.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.session.SessionOutput.WatchNotice;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.WatchEvent;
import io.quorate.data.internal.WatchKind;
import io.quorate.protocol.Framing;
import io.quorate.protocol.NativeCodec;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Moves watches from one connection to the next. */
final class SessionWatchesTest {
  private final SessionWatches watches = new SessionWatches();

  /** Adds watches of long paths, whose characters take three bytes each in a message. */
  private void hold(int count, int chars) {
    for (long id = 1; id <= count; id++) {
      String name = Long.toString(id);
      String path = "/" + "木".repeat(chars - 1 - name.length()) + name;
      watches.table.addPersistent(id, path, WatchKind.PERSISTENT, "listener " + id);
      watches.table.registered(id);
    }
  }

  private List<WatchNotice> fire(long zxid, long watchId) {
    return watches.fired(
        new ServerMessage.Events(
            zxid,
            List.of(new ServerMessage.Fired(watchId, WatchEvent.Type.NODE_DATA_CHANGED, "/path"))));
  }

  @ParameterizedTest
  @CsvSource({
    "    1,   10,  1",
    " 1024,   10,  1", // the maximum for one message
    " 1025,   10,  2",
    "10000,   10, 10",
    "  256, 1024,  1", // exactly the limit of characters
    "  258, 1024,  2",
    " 2570, 1024, 10", // each message counts its own characters only
  })
  void resumption_comesInMessagesThatFitIntoAFrame(int count, int chars, int messages) {
    hold(count, chars);

    watches.sessionOpened(7);

    List<SessionRequest.ResumeWatches> resumes = watches.sessionAttached(8);

    assertThat(resumes).hasSize(messages);
    List<Long> ids = new ArrayList<>();
    for (SessionRequest.ResumeWatches resume : resumes) {
      resume.watches().forEach(watch -> ids.add(watch.watchId()));
      assertThat(resume.sinceZxid()).isEqualTo(7);
      assertThat(resume.watches()).hasSizeLessThanOrEqualTo(Framing.RESUMED_WATCHES_MAX);
      assertThat(NativeCodec.encode(new ClientMessage.ResumeWatches(1, 7, resume.watches())).length)
          .isLessThanOrEqualTo(Framing.BODY_BYTES_MAX);
    }
    assertThat(ids).containsExactlyElementsOf(LongStream.rangeClosed(1, count).boxed().toList());
  }

  @Test
  void watchesWhoseEventsWereDropped_hearAgainAfterTheResumption() {
    hold(2, 10);
    watches.sessionOpened(5);
    List<ClientMessage.Registration> moved = watches.sessionAttached(10).get(0).watches();
    for (int i = 0; i <= SessionWatches.HELD_BACK_FIRED_MAX; i++) {
      assertThat(fire(6, 1)).isEmpty();
    }
    assertThat(watches.resumed(moved, new OpResult.WatchesResumed(false)))
        .containsExactly(WatchNotice.resync("listener 1"));

    assertThat(fire(11, 1)).hasSize(1);
    watches.connectionLost();
    List<ClientMessage.Registration> again = watches.sessionAttached(20).get(0).watches();
    assertThat(fire(12, 1)).isEmpty();
    assertThat(watches.resumed(again, new OpResult.WatchesResumed(false)))
        .as("held back, not dropped, and no resync for what was dropped earlier")
        .containsExactly(
            WatchNotice.changed(
                "listener 1",
                new WatchEvent(WatchEvent.Type.NODE_DATA_CHANGED, "/path", 12, null, null)));
  }

  @Test
  void watchesThatMissedChanges_areToldOnceAndNotAfterTheNextResumption() {
    hold(2, 10);
    watches.sessionOpened(5);
    List<ClientMessage.Registration> moved = watches.sessionAttached(10).get(0).watches();
    assertThat(watches.resumed(moved, new OpResult.WatchesResumed(true))).hasSize(2);

    watches.connectionLost();
    List<ClientMessage.Registration> again = watches.sessionAttached(20).get(0).watches();
    assertThat(watches.resumed(again, new OpResult.WatchesResumed(false))).isEmpty();
  }

  @Test
  void whatAConnectionHeldBackOrMissed_isForgottenWithIt() {
    hold(1_025, 10);
    watches.sessionOpened(5);
    List<SessionRequest.ResumeWatches> resumes = watches.sessionAttached(10);
    assertThat(fire(6, 1)).isEmpty();
    for (int i = 0; i <= SessionWatches.HELD_BACK_FIRED_MAX; i++) {
      assertThat(fire(7, 2)).isEmpty();
    }
    assertThat(watches.resumed(resumes.get(0).watches(), new OpResult.WatchesResumed(true)))
        .isEmpty();

    watches.connectionLost();

    for (SessionRequest.ResumeWatches again : watches.sessionAttached(20)) {
      assertThat(watches.resumed(again.watches(), new OpResult.WatchesResumed(false))).isEmpty();
    }
    assertThat(fire(21, 2)).hasSize(1);
  }
}
