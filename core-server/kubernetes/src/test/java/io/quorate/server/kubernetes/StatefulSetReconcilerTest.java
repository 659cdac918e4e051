package io.quorate.server.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.config.PeerAddress;
import io.quorate.server.config.ServerConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The servers of a pod that starts. {@code KubernetesTest} changes the members of real pods. */
class StatefulSetReconcilerTest {
  private static final StatefulSet PODS = new StatefulSet(PeerAddress.parse("1@q-0-0.q.svc:2888"));

  @TempDir private Path data;

  /** The answers of Kubernetes. */
  private static final class Cluster implements StatefulSetReconciler.Replicas {
    private final StatefulSetReconciler.Scale scale;
    private Set<Integer> volumes = Set.of();
    private int failures;

    Cluster(int wanted, int existing) {
      scale = new StatefulSetReconciler.Scale(wanted, existing);
    }

    @Override
    public StatefulSetReconciler.Scale get() throws IOException {
      if (failures-- > 0) {
        throw new IOException("Connection refused");
      }
      return scale;
    }

    @Override
    public boolean hasVolume(int ordinal) {
      return volumes.contains(ordinal);
    }
  }

  private ServerConfig configure(int id, StatefulSetReconciler.Replicas replicas)
      throws InterruptedException {
    return new StatefulSetReconciler(PODS, replicas)
        .configure(ServerConfig.of("server.id", id, "data.dir", data));
  }

  @Test
  void emptyServer_waitsForTheNumberOfReplicas() throws InterruptedException {
    Cluster cluster = new Cluster(2, 1);
    cluster.failures = 1;

    ServerConfig config = configure(1, cluster);

    assertThat(PeerAddress.print(config.ensemble().servers()))
        .isEqualTo("1@q-0-0.q.svc:2888, 2@q-0-1.q.svc:2888");
    assertThat(config.staysWhenRemoved()).isTrue();
  }

  /** With the list of one server, a pod that has lost its volume founded a second ensemble. */
  @Test
  void emptyServer_listsThePodsThatAreEnding() throws InterruptedException {
    assertThat(configure(1, new Cluster(1, 3)).ensemble().servers()).hasSize(3);
  }

  /** Alone in its list, the pod acknowledged writes that vanished when the others returned. */
  @Test
  void emptyServer_listsStoppedPods_untilTheirClaimsAreDeleted() throws InterruptedException {
    Cluster cluster = new Cluster(1, 1);
    cluster.volumes = Set.of(0, 2);
    StatefulSetReconciler reconciler = new StatefulSetReconciler(PODS, cluster);
    ServerConfig alone = ServerConfig.of("server.id", 1, "data.dir", data);
    AtomicInteger restarts = new AtomicInteger();

    ServerConfig config = reconciler.configure(alone);
    reconciler.restartIfOutdated(0, config, restarts::incrementAndGet);

    assertThat(config.ensemble().servers()).hasSize(3);
    assertThat(restarts).hasValue(0);

    cluster.volumes = Set.of(0);
    reconciler.restartIfOutdated(0, config, restarts::incrementAndGet);

    assertThat(restarts).hasValue(1);
    assertThat(reconciler.configure(alone).ensemble().servers()).hasSize(1);
  }

  @Test
  void surplusPod_listsItself() throws InterruptedException {
    assertThat(configure(4, new Cluster(3, 3)).ensemble().servers()).hasSize(4);
  }

  @Test
  void serverThatWasAddedByHand_isNoPod() {
    assertThat(PODS.contains(PeerAddress.parse("11@q-0-10.q.svc:2888"))).isTrue();
    assertThat(PODS.contains(PeerAddress.parse("11@remote:2888:observer"))).isFalse();
    assertThat(PODS.contains(PeerAddress.parse("0@remote:2888"))).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"q-0", "q-0-x", "other-1", ""})
  void otherHostName_isRefused(String host) {
    assertThatThrownBy(() -> PODS.ordinalOf(host)).hasMessageContaining("such as q-0-0");
  }
}
