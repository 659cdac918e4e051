package io.quorate.samples.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.server.embedded.EmbeddedEnsemble;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Goal: the samples print the expected output. Method: runs each directly and through its main
 * method.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class JobSamplesTest {
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private SampleEnsemble ensemble;

  @BeforeAll
  void start() {
    ensemble = SampleEnsemble.of();
  }

  @BeforeEach
  void forget() {
    lines.clear();
  }

  @AfterAll
  void stop() {
    ensemble.close();
  }

  @Test
  @Tag("smoke")
  void lock_tellsWhoHoldsIt_andRefusesWhoIsLate() throws InterruptedException {
    try (QuorateClient a = ensemble.client("billing-A");
        QuorateClient b = ensemble.client("billing-B")) {
      new LockSample(lines::add).run(a, b);
    }

    assertThat(lines).hasSize(7);
    assertThat(lines.get(0)).isEqualTo("granted   billing-A, safe for more than a second: true");
    assertThat(lines.get(2)).startsWith("waited    ").contains("billing-A");
    assertThat(lines.subList(3, 7))
        .containsExactly(
            "granted   billing-B, token grew: true",
            "written   B",
            "refused   A, late",
            "invoice   written by B");
  }

  @Test
  void tree_showsWhatComesAndGoes_andTheLockIsGivenBack() throws InterruptedException {
    try (QuorateClient board = ensemble.client("board");
        QuorateClient worker = ensemble.client("worker")) {
      new TreeSample(lines::add).run(board, worker);
    }

    assertThat(lines)
        .containsExactly(
            "created   /runs",
            "created   /runs/17",
            "created   /runs/17/state",
            "changed   /runs/17/state",
            "together  [state]",
            "asked     1",
            "granted   the board, after the worker gave it back",
            "deleted   /runs/17/state",
            "deleted   /runs/17");
  }

  @Test
  void leader_goesFromOneToTheNext() throws InterruptedException {
    try (QuorateClient one = ensemble.client("node-1");
        QuorateClient two = ensemble.client("node-2");
        QuorateClient three = ensemble.client("node-3")) {
      new LeaderSample(lines::add).run(one, two, three);
    }

    assertThat(lines)
        .containsExactly(
            "heard     node-1 elected",
            "queue     [node-1, node-2, node-3]",
            "heard     node-1 deposed",
            "heard     node-2 elected",
            "tokens    grow: true",
            "heard     node-2 deposed",
            "heard     node-3 elected",
            "queue     [node-3, node-1]");
  }

  @Test
  void config_keepsTheLastGoodValue_andIsRolledBack() throws InterruptedException {
    try (QuorateClient shop = ensemble.client("shop");
        QuorateClient operator = ensemble.client("operator")) {
      new ConfigSample(lines::add).run(shop, operator);
    }

    assertThat(lines)
        .containsExactly(
            "changed   max 10: Limits[max=10, plan=small]",
            "changed   max 50: Limits[max=50, plan=small]",
            "problem   InvalidValueException",
            "still     Limits[max=50, plan=small]",
            "changed   repaired: Limits[max=60, plan=small]",
            "changed   max 7: Limits[max=7, plan=small]",
            "changed   rolled back: Limits[max=60, plan=small]");
  }

  @Test
  void partition_movesOnlyTheShardsThatItMust() throws InterruptedException {
    try (QuorateClient one = ensemble.client("worker-1");
        QuorateClient two = ensemble.client("worker-2");
        QuorateClient three = ensemble.client("worker-3")) {
      new PartitionSample(lines::add).run(one, two, three);
    }

    assertThat(lines)
        .containsExactly(
            "shards    worker-1 [s1, s2, s3] worker-2 [s4, s5, s6]",
            "shards    worker-1 [s1, s2] worker-2 [s4, s5] worker-3 [s3, s6]",
            "shards    worker-2 [s1, s4, s5] worker-3 [s2, s3, s6]");
  }

  @Test
  void mainsWithConnect_useThatEnsemble() throws InterruptedException {
    try (EmbeddedEnsemble other = EmbeddedEnsemble.start(1)) {
      String connect = other.connectString();
      LockSample.main("--connect", connect);
      LeaderSample.main("--connect", connect);
      ConfigSample.main("--connect", connect);
      PartitionSample.main("--connect", connect);

      assertThat(other.client("reader").children("/").names())
          .contains("invoice-7", "leaders", "config", "jobs");
    }
  }
}
