package io.quorate.server.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.base.Generations;
import org.junit.jupiter.api.Test;

class SessionTableTest {
  /** A session that was imported from ZooKeeper can have a future zxid as its id. */
  @Test
  void open_withTheIdOfAnotherSession_isRefused_andItsOwnerKeepsIt() {
    SessionTable sessions = new SessionTable(new Generations(), SessionLimits.STANDARD);
    byte[] owner = new byte[SessionLimits.SECRET_HASH_BYTES];
    byte[] newcomer = owner.clone();
    newcomer[0] = 1;
    sessions.open(7, 10_000, owner, "imported");

    assertThatThrownBy(() -> sessions.open(7, 10_000, newcomer, "new")).isInstanceOf(Refusal.class);

    assertThat(sessions.mayAttach(7, owner)).isTrue();
    assertThat(sessions.mayAttach(7, newcomer)).isFalse();
  }

  /** A write is checked against a size of the state that includes its own session. */
  @Test
  void storedAnswers_countWhileTheNextWriteIsApplied() {
    SessionTable sessions = new SessionTable(new Generations(), SessionLimits.STANDARD);
    sessions.open(7, 10_000, new byte[SessionLimits.SECRET_HASH_BYTES], "client");
    sessions.admit(7, 7, 1, 0, 1_000);
    sessions.settle(new byte[1_000]);
    long before = sessions.bytes();

    sessions.admit(7, 7, 2, 0, 1_000);

    assertThat(sessions.bytes()).isEqualTo(before);
  }

  /** A leak in this count would make a server refuse writes after some weeks. */
  @Test
  void sessionThatHasEnded_leavesNoBytes() {
    SessionTable sessions = new SessionTable(new Generations(), SessionLimits.STANDARD);
    long empty = sessions.bytes();
    sessions.open(7, 10_000, new byte[SessionLimits.SECRET_HASH_BYTES], "client");
    sessions.admit(7, 7, 1, 0, 1_000);
    sessions.settle(new byte[1_000]);
    long withoutZnode = sessions.bytes();
    sessions.ephemerals().add(7, "/a/b");
    assertThat(sessions.bytes()).isGreaterThan(withoutZnode);

    sessions.ephemerals().remove(7, "/a/b");
    sessions.remove(7);

    assertThat(sessions.bytes()).isEqualTo(empty);
    assertThat(sessions.ephemerals().total()).isZero();
  }
}
