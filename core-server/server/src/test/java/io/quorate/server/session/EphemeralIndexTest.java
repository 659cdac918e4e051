package io.quorate.server.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.internal.OpResult;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Goal: the pages of a session's ephemeral znodes have each matching path once. */
class EphemeralIndexTest {
  @Test
  void pages_beginWithThePrefixItself_andContinueAfterTheLastPath() {
    EphemeralIndex index = new EphemeralIndex();
    List.of("/a", "/b", "/b1", "/b2", "/c").forEach(path -> index.add(7, path));
    index.add(8, "/b0");

    assertThat(index.page(7, "/b", "", 1)).isEqualTo(new OpResult.Paths(List.of("/b"), true));
    assertThat(index.page(7, "/b", "/b", 2))
        .isEqualTo(new OpResult.Paths(List.of("/b1", "/b2"), false));
  }
}
