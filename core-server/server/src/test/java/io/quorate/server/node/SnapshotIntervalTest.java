package io.quorate.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Goal: under load, snapshots cost each write the same. Otherwise they keep the log short. */
class SnapshotIntervalTest {
  private static final int WRITES = 300;

  @ParameterizedTest
  @CsvSource({"1, 10, 250, 3", "50, 10, 250, 2", "50, 1, 250, 3", "50, 10, 5000, 3"})
  void largerState_hasFewerSnapshots_unlessThereIsTimeOrEntriesFillTheHeap(
      int megabytes, int perEntry, int pauseMillis, int expected) {
    TestEnsemble ensemble = new TestEnsemble(1, "snapshot.every.commands", 100);
    ensemble.awaitServing();
    TestServer server = ensemble.server(1);
    TestClient client = TestClient.open(ensemble, server, 60_000);
    client.write(TestClient.create("/small", ""));
    for (int i = 0; i < megabytes; i++) {
      client.write(TestClient.create("/" + i, "x".repeat(1_000_000)));
      ensemble.settle();
    }

    // The first snapshots of the whole state begin the count.
    write(ensemble, client, 150, perEntry, pauseMillis);
    long before = server.status().replica().snapshotZxid();
    Set<Long> snapshots = write(ensemble, client, WRITES, perEntry, pauseMillis);
    snapshots.remove(before);

    assertThat(snapshots).hasSize(expected);
  }

  /** Returns the zxids of the newest snapshots meanwhile. */
  private static Set<Long> write(
      TestEnsemble ensemble, TestClient client, int writes, int perEntry, int pauseMillis) {
    Set<Long> snapshots = new HashSet<>();
    for (int i = 1; i <= writes; i++) {
      client.write(TestClient.set("/small", ""));
      if (i % perEntry == 0) {
        ensemble.run(
            i % 50 == 0 ? pauseMillis : 0); // a snapshot waits for a comparison of the states
      }
      snapshots.add(ensemble.server(1).status().replica().snapshotZxid());
    }
    return snapshots;
  }
}
