package io.quorate.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.recipes.config.Config;
import io.quorate.recipes.config.ConfigTree;
import io.quorate.recipes.internal.EnsembleFixture;
import io.quorate.recipes.leader.LeaderLatch;
import java.io.IOException;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Goal: the code that a new user writes without reading a page compiles and works. */
class FirstGuessesTest extends EnsembleFixture {
  private record Limits(int max) {}

  private Quorate quorate;

  @BeforeEach
  void connect() {
    quorate = Quorate.on(client("billing-7"));
  }

  @Test
  void classInsteadOfACodec_meansJson() throws InterruptedException {
    Limits limits = new Limits(5);

    quorate.config(path + "/limits", Limits.class).set(limits);

    assertThat(quorate.client().get(path + "/limits").data())
        .asString(UTF_8)
        .isEqualTo("{\"max\":5}");
    assertThat(read("/limits", Limits.class)).isEqualTo(limits);
  }

  @Test
  void stringsAndBytes_areStoredAsTheyAre() throws InterruptedException {
    quorate.config(path + "/text", String.class).set("hello");

    assertThat(read("/text", byte[].class)).asString(UTF_8).isEqualTo("hello");
  }

  private <T> T read(String name, Class<T> type) throws InterruptedException {
    try (Config<T> config = quorate.config(path + name, type).start()) {
      config.await(LONG);
      return config.get();
    }
  }

  /** Spring's {@code Live} is a {@code Supplier} too. */
  @Test
  void currentValue_isCalledGet() throws InterruptedException {
    Config<Limits> config = quorate.config(path + "/limits", Limits.class).start();
    ConfigTree tree = quorate.configTree(path + "/tree").start();
    Supplier<Limits> limits = config;

    config.set(new Limits(5));
    tree.update(Map.of("max", "6"));

    assertThat(limits.get()).isEqualTo(new Limits(5));
    assertThat(tree.get().bind(Limits.class)).isEqualTo(new Limits(6));
    assertThat(tree.get("max")).contains("6");
  }

  @Test
  void leaderWithoutAnId_hasTheNameOfItsClient() throws InterruptedException {
    try (LeaderLatch leader = quorate.leader(path).start()) {
      leader.await(LONG);

      assertThat(leader.leader().orElseThrow().id()).isEqualTo("billing-7");
    }
  }

  @Test
  void workUnderALock_canThrowACheckedException() throws InterruptedException {
    IOException failure = new IOException("disk full");

    assertThatThrownBy(
            () ->
                quorate
                    .lock(path)
                    .run(
                        LONG,
                        grant -> {
                          throw failure;
                        }))
        .isSameAs(failure);

    assertThat(quorate.lock(path).tryAcquire(LONG)).isPresent();
  }
}
