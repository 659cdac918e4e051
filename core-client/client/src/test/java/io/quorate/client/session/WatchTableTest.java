package io.quorate.client.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.session.SessionOutput.WatchNotice;
import io.quorate.data.internal.WatchEvent;
import io.quorate.data.internal.WatchKind;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import java.util.List;
import org.junit.jupiter.api.Test;

final class WatchTableTest {
  private final WatchTable table = new WatchTable();

  private List<WatchNotice> fire(long id) {
    return table.fire(
        new ServerMessage.Events(
            9, List.of(new ServerMessage.Fired(id, WatchEvent.Type.NODE_DELETED, "/x"))));
  }

  private static WatchNotice event(Object listener) {
    return WatchNotice.changed(
        listener, new WatchEvent(WatchEvent.Type.NODE_DELETED, "/x", 9, null, null));
  }

  @Test
  void oneShotWatch_firesOnce() {
    table.addOneShot(1, "/x", "l");
    table.oneShotRegistered(1, WatchKind.DATA);
    assertThat(fire(1)).containsExactly(event("l"));
    assertThat(fire(1)).isEmpty();
    assertThat(table.remove(1)).isFalse();
  }

  @Test
  void eventBeforeTheAnswerOfTheRead_isHeardAndTheAnswerChangesNothing() {
    table.addOneShot(1, "/x", "l");
    assertThat(fire(1)).containsExactly(event("l"));
    table.oneShotRegistered(1, WatchKind.DATA);
    assertThat(table.held()).isEmpty();
  }

  @Test
  void persistentWatch_firesUntilRemoved() {
    table.addPersistent(1, "/x", WatchKind.PERSISTENT, "l");
    assertThat(table.registered(1)).isNull();
    assertThat(fire(1)).containsExactly(event("l"));
    assertThat(fire(1)).containsExactly(event("l"));
    assertThat(table.remove(1)).isTrue();
    assertThat(table.remove(1)).isFalse();
    assertThat(fire(1)).isEmpty();
  }

  @Test
  void held_isWhatAServerHasAndNothingElse() {
    table.addOneShot(1, "/expected", "l");
    table.addOneShot(2, "/left", "l");
    table.oneShotRegistered(2, WatchKind.EXIST);
    table.addPersistent(3, "/asked", WatchKind.PERSISTENT, "l");
    table.addPersistent(4, "/had", WatchKind.PERSISTENT, "l");
    table.registered(4);
    assertThat(table.held())
        .containsExactly(
            new ClientMessage.Registration(2, "/left", WatchKind.EXIST),
            new ClientMessage.Registration(4, "/had", WatchKind.PERSISTENT));
  }

  @Test
  void resumed_resyncsWatchesThatMissedEventsOnce() {
    table.addPersistent(1, "/a", WatchKind.PERSISTENT, "one");
    table.addPersistent(2, "/b", WatchKind.PERSISTENT, "two");
    table.registered(1);
    table.registered(2);
    table.addOneShot(3, "/c", "three");
    table.oneShotRegistered(3, WatchKind.DATA);
    table.addPersistent(4, "/d", WatchKind.PERSISTENT, "four");
    table.registered(4);
    table.missedEvents(1);
    table.missedEvents(2);
    table.missedEvents(3);
    table.remove(2);
    assertThat(table.needsEvents(1)).isFalse();
    assertThat(table.needsEvents(4)).isTrue();
    assertThat(table.resumed())
        .containsExactly(WatchNotice.resync("one"), WatchNotice.resync("three"));
    assertThat(table.resumed()).isEmpty();
    assertThat(table.needsEvents(1)).isTrue();
    assertThat(table.remove(3)).as("a one-shot watch is over").isFalse();
  }

  @Test
  void endOfTheSession_endsOneShotWatchesAndMakesPersistentOnesResyncLater() {
    table.addOneShot(1, "/expected", "one");
    table.addOneShot(2, "/left", "two");
    table.oneShotRegistered(2, WatchKind.DATA);
    table.addPersistent(3, "/had", WatchKind.PERSISTENT, "three");
    table.registered(3);
    table.addPersistent(4, "/asked", WatchKind.PERSISTENT, "four");
    assertThat(table.sessionEnded()).containsExactly(WatchNotice.resync("two"));
    assertThat(table.held()).isEmpty();
    assertThat(table.resumed()).as("not before the next session has the watch").isEmpty();
    assertThat(table.persistent())
        .extracting(SessionRequest.AddWatch::watchId)
        .containsExactly(3L, 4L);
    assertThat(table.sessionEnded()).isEmpty();
    assertThat(table.registered(3)).isEqualTo(WatchNotice.resync("three"));
    assertThat(table.registered(4)).isNull();
    assertThat(table.registered(3)).isNull();
  }

  @Test
  void idUsedTwice_isRefused() {
    table.addOneShot(1, "/a", "l");
    assertThatThrownBy(() -> table.addPersistent(1, "/b", WatchKind.PERSISTENT, "l"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("found 1");
  }
}
