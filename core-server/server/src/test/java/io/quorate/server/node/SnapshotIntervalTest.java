package io.quorate.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Goal: snapshots cost each write the same, however large the state is. */
class SnapshotIntervalTest {
  private static final int WRITES = 600;

  @ParameterizedTest
  @CsvSource({"1, 6", "30, 6", "66, 3", "99, 2"})
  void largerState_hasFewerSnapshots(int megabytes, int expected) {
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
    write(ensemble, client, 300);
    long before = server.status().replica().snapshotZxid();
    Set<Long> snapshots = write(ensemble, client, WRITES);
    snapshots.remove(before);

    assertThat(snapshots).hasSize(expected);
  }

  /** Returns the zxids of the newest snapshots meanwhile. */
  private static Set<Long> write(TestEnsemble ensemble, TestClient client, int writes) {
    Set<Long> snapshots = new HashSet<>();
    for (int i = 1; i <= writes; i++) {
      client.write(TestClient.set("/small", ""));
      ensemble.run(i % 50 == 0 ? 250 : 0); // a snapshot waits for a comparison of the states
      snapshots.add(ensemble.server(1).status().replica().snapshotZxid());
    }
    return snapshots;
  }
}
