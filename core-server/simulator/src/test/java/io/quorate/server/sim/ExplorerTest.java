package io.quorate.server.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A short search finds nothing, unless there is something. */
@Tag("slow")
class ExplorerTest {
  /** Much longer than needed, because a search that times out fails the test. */
  private static final long MINUTES_MAX = 5;

  @Test
  void oneWriteOneDeathAndOneIsolation_breakNothingWhenever() {
    Explorer explorer = explorer();
    assertThat(explorer.search(new Explorer.Limits(1, 1, 1, 0, 0))).isNull();
    assertThat(explorer.isComplete()).isTrue();
    assertThat(explorer.states()).isGreaterThan(50);
  }

  @ParameterizedTest
  @MethodSource("mistakes")
  void mistake_isFound(String name) throws IOException, InterruptedException {
    List<String> options =
        List.of("--writes", "1", "--partitions", "0", "--hangs", "1", "--minutes", "5");
    assertThat(ServerMutant.of(name).mutant().run(ExplorerMain.class, options)).isEqualTo(1);
  }

  static List<String> mistakes() {
    return Boolean.getBoolean("quorate.long")
        ? List.of(
            "ack-before-fsync",
            "epoch-before-history",
            "vote-forgotten",
            "wiped-node-votes",
            "follower-commits-alone",
            "leader-ack-before-fsync")
        : List.of("wiped-node-votes", "leader-ack-before-fsync");
  }

  private static Explorer explorer() {
    long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(MINUTES_MAX);
    return new Explorer(false, end, explorer -> {});
  }
}
