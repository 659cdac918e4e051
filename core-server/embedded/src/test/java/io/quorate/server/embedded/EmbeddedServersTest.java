package io.quorate.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Goal: servers come, go and come back as the ensemble says. Method: no client, only status. */
@Tag("slow")
class EmbeddedServersTest {
  @Test
  void threeServers_haveOneLeader() {
    try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(3)) {
      assertThat(ensemble.ids()).containsExactly(1, 2, 3);
      assertThat(ensemble.followers()).hasSize(2).doesNotContain(ensemble.leader());
    }
  }

  @Test
  void singleServer_leads() {
    try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(1)) {
      assertThat(ensemble.leader()).isEqualTo(1);
    }
  }

  @Test
  void killedLeader_isReplacedAndComesBack() {
    try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(3)) {
      int killed = ensemble.killLeader();

      assertThat(ensemble.isRunning(killed)).isFalse();
      assertThat(ensemble.leader()).isNotEqualTo(killed);

      ensemble.restart(killed);
      ensemble.awaitServing();
      ensemble.awaitEqualStates();
    }
  }

  @Test
  void isolatedLeader_stepsDownAndFollowsAfterwards() {
    try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(3)) {
      int isolated = ensemble.leader();
      ensemble.isolate(isolated);

      assertThat(ensemble.leader()).isNotEqualTo(isolated);

      ensemble.heal();
      ensemble.awaitServing();
      ensemble.awaitEqualStates();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void ensembleInAGivenDirectory_goesOnThere(int servers, @TempDir Path directory)
      throws InterruptedException {
    EmbeddedEnsemble.Builder builder =
        EmbeddedEnsemble.builder().servers(servers).directory(directory).fsync(true);
    String connect;
    try (EmbeddedEnsemble ensemble = builder.start()) {
      connect = ensemble.connectString();
      ensemble.client("first").create("/kept", null);
    }
    try (EmbeddedEnsemble ensemble = builder.start()) {
      assertThat(ensemble.connectString()).isEqualTo(connect);
      assertThat(ensemble.client("second").exists("/kept")).isPresent();
    }
    assertThatThrownBy(builder.servers(2)::start)
        .hasMessageContaining("holds an ensemble of %d servers, not of 2".formatted(servers));
  }

  @Test
  void waitingTooLong_saysForWhatAndWhatTheServersDo() {
    try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(3)) {
      int killed = ensemble.killLeader();

      assertThatThrownBy(() -> ensemble.await("pigs to fly", Duration.ofMillis(5), () -> false))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("waited 5 ms for pigs to fly")
          .hasMessageContaining("server " + killed + " is down")
          .hasMessageContaining("epoch");
      assertThatThrownBy(() -> ensemble.kill(killed)).hasMessageContaining("does not run");
      assertThatThrownBy(() -> ensemble.kill(7)).hasMessageContaining("one of [1, 2, 3]; found 7");
    }
  }
}
