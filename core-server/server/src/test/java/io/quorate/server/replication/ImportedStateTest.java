package io.quorate.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.internal.ClusterId;
import io.quorate.data.internal.Zxid;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** An ensemble can be founded with an imported state, and then contains exactly that state. */
class ImportedStateTest {
  private static final long IMPORTED = Zxid.of(7, 123);
  private static final long CLUSTER = 99;

  private static SnapshotMeta imported(long clusterId, long hash) {
    return new SnapshotMeta(
        clusterId,
        IMPORTED,
        hash,
        1_000,
        List.of(new EpochBoundary(IMPORTED, hash)),
        new Membership(0, List.of()),
        1,
        0);
  }

  private static TestEnsemble ensemble() {
    return new TestEnsemble(3, 1, UnaryOperator.identity());
  }

  private static void startAll(TestEnsemble ensemble) {
    for (TestNode node : ensemble.nodes()) {
      ensemble.start(node.id());
    }
  }

  /** Checks by the hash chain that the history of every server begins with the imported state. */
  private static void assertFoundedWithIt(TestEnsemble ensemble) {
    RandomEnsembleTest.converge(ensemble, 3);
    assertThat(ensemble.committed().firstKey()).isEqualTo(Zxid.of(8, 0));
    for (TestNode node : ensemble.nodes()) {
      assertThat(node.disk().ids().lastZxid()).isGreaterThan(Zxid.of(8, 0));
    }
  }

  @Test
  void importAtTheFounder_isSentToTheOthers() {
    TestEnsemble ensemble = ensemble();
    ensemble.node(1).disk().importState(imported(CLUSTER, 5));
    startAll(ensemble);

    assertFoundedWithIt(ensemble);
    assertThat(ensemble.plans()).containsEntry(SyncPlan.Kind.SNAP, 2);
  }

  @Test
  void copiesOfOneImport_needNotBeSent() {
    TestEnsemble ensemble = ensemble();
    ensemble.nodes().forEach(node -> node.disk().importState(imported(CLUSTER, 5)));
    startAll(ensemble);

    assertFoundedWithIt(ensemble);
    assertThat(ensemble.plans()).doesNotContainKey(SyncPlan.Kind.SNAP);
  }

  @Test
  void importElsewhere_isNotPassedOverInSilence() {
    TestEnsemble ensemble = ensemble();
    ensemble.node(2).disk().importState(imported(CLUSTER, 5));
    startAll(ensemble);
    ensemble.run(3_000);

    assertThat(ensemble.node(2).halted())
        .contains("holds a restored or imported state")
        .contains("Only server 1 may have such a state");
    assertThat(ensemble.committed()).isEmpty();
  }

  @Test
  void importIntoAnEnsembleThatExists_isRefused() {
    TestEnsemble ensemble = ensemble();
    startAll(ensemble);
    ensemble.run(3_000);
    ensemble.crash(3);
    ensemble.node(3).disk().importState(imported(CLUSTER, 5));
    ensemble.start(3);
    ensemble.run(1_000);

    assertThat(ensemble.node(3).halted())
        .contains("belongs to an existing ensemble")
        .doesNotContain("empty data directories");
  }

  @Test
  void oldServerBesideARestoredEnsemble_doesNotAdviseToUndoTheRestore() {
    TestEnsemble ensemble = ensemble();
    startAll(ensemble);
    ensemble.run(3_000);
    FakeDisk old = ensemble.node(3).disk().copy();
    for (int id = 1; id <= 3; id++) {
      ensemble.crash(id);
      ensemble.wipe(id);
    }
    long clusterId = ClusterId.create(ClusterId.ORIGIN_MILLIS + 4_000, 0, true);
    ensemble.node(1).disk().importState(imported(clusterId, 5));
    startAll(ensemble);
    ensemble.run(6_000); // the founder waits until the clock has passed the imported epoch
    ensemble.crash(3);
    ensemble.node(3).disk().restore(old);
    ensemble.start(3);
    ensemble.run(1_000);

    assertThat(ensemble.node(3).replica().whyNotServing())
        .startsWith("servers [1, 2] belong to another ensemble");
  }

  @Test
  void diskOfAYoungerEnsembleInTheWrongMachine_stopsNeitherEnsemble() {
    TestEnsemble younger = ensemble();
    younger.run(2_000);
    startAll(younger);
    younger.run(1_000);
    younger.crash(3);
    TestEnsemble older = ensemble();
    startAll(older);
    older.run(1_000);
    older.crash(3);
    older.node(3).disk().wipe();
    older.node(3).disk().execute(new Effect.SaveHardState(younger.node(3).disk().hardState()));
    older.start(3);
    older.run(1_000);

    assertThat(older.node(3).replica().whyNotServing())
        .startsWith("servers [1, 2] belong to another ensemble");
    assertThat(older.node(1).replica().whyNotServing()).isNull();
  }

  /**
   * The copy has lost its promises. If it counted as the same voter, it could break them in an
   * election.
   */
  @Test
  void copyUsedAgain_isAnotherVoter() {
    TestEnsemble ensemble = ensemble();
    ensemble.node(1).disk().importState(imported(CLUSTER, 5));
    startAll(ensemble);
    ensemble.run(3_000);
    long before = ensemble.node(1).replica().incarnation();
    ensemble.crash(1);
    ensemble.node(1).disk().importState(imported(CLUSTER, 5));
    ensemble.start(1);
    ensemble.settle();

    assertThat(ensemble.node(1).replica().incarnation()).isNotEqualTo(before);
    RandomEnsembleTest.converge(ensemble, 3);
  }

  @Test
  void randomFaultsWhileItIsFounded_loseNothingOfIt() {
    for (long seed = 1; seed <= 16; seed++) {
      TestEnsemble ensemble = RandomEnsembleTest.ensemble(seed, 3, 0);
      long hash = seed;
      ensemble.node(1).disk().importState(imported(CLUSTER, hash));
      if (seed % 4 == 0) {
        ensemble.node(3).disk().importState(imported(CLUSTER, hash));
      }
      try {
        RandomEnsembleTest.chaos(ensemble, 3);
        RandomEnsembleTest.converge(ensemble, 3);
        assertThat(ensemble.committed().firstKey()).isGreaterThan(IMPORTED);
      } catch (AssertionError | RuntimeException e) {
        List<String> trace = ensemble.takeTrace();
        throw new AssertionError(
            "seed "
                + seed
                + "; last events:\n"
                + String.join("\n", trace.subList(Math.max(0, trace.size() - 60), trace.size())),
            e);
      }
    }
  }
}
