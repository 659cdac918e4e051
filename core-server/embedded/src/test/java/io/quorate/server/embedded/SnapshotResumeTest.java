package io.quorate.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.data.ZnodeStat;
import io.quorate.server.replication.SyncPlan;
import io.quorate.server.storage.Disk;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: an interrupted snapshot transfer resumes where it stopped, even if the sender has since
 * taken newer snapshots that would replace this one (R28).
 *
 * <p>Method: the receiver's disk blocks in the middle of the file, and then its links are cut. The
 * test counts every piece that the leader sends.
 */
@Tag("slow")
class SnapshotResumeTest extends ServerFixture {
  private static final int ZNODES = 120;
  private static final int ZNODE_BYTES = 100_000;
  private static final long STOPS_AT = 4 << 20;

  /** The maximum of unacknowledged bytes, which may be lost with a link. */
  private static final long IN_FLIGHT_MAX = 2 << 20;

  private boolean gates;
  private @Nullable GatedDisk gate;

  @Override
  Disk disk(int id, Disk disk) {
    if (gates) {
      gate = new GatedDisk(disk, STOPS_AT);
      return gate;
    }
    return disk;
  }

  @AfterEach
  void openGate() {
    if (gate != null) {
      gate.open();
    }
  }

  private static void set(QuorateClient client, int count) throws InterruptedException {
    List<CompletableFuture<ZnodeStat>> sets = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      sets.add(client.setAsync("/a", new byte[100]));
    }
    for (CompletableFuture<ZnodeStat> set : sets) {
      client.join(set);
    }
  }

  @Test
  void linkCutInTheMiddleOfASnapshot_onlyWhatWasInFlightIsSentAgain() throws InterruptedException {
    startSteady(0, SHORT_LOG);
    int away = follower();
    QuorateClient client = clientOf(ensemble.leader());
    client.create("/a", null);
    for (int i = 0; i < ZNODES; i++) {
      client.create("/z" + i, new byte[ZNODE_BYTES]);
    }
    ensemble.awaitEqualStates();
    long position = status(away).replica().durableZxid();
    ensemble.kill(away);
    set(client, 2_000);
    awaitPurgedBeyond(position);
    forget();

    gates = true;
    ensemble.restart(away);
    ensemble.await("half of a snapshot at server " + away, gate::holds);
    ensemble.isolate(away);
    SyncPlan before = firstWay(away);
    int cut = pieces().size();
    forget();
    set(client, 2_000);
    gate.open();
    ensemble.heal();
    ensemble.awaitEqualStates();

    assertThat(before).isNotNull();
    assertThat(before.kind()).isEqualTo(SyncPlan.Kind.SNAP);
    assertThat(firstWay(away)).isEqualTo(before);
    List<Piece> pieces = pieces();
    long sent = pieces.stream().mapToLong(Piece::bytes).sum();
    Piece last = pieces.get(pieces.size() - 1);
    long length = last.offset() + last.bytes();
    Piece resumed = pieces.get(cut);
    System.out.printf(
        "[snapshot] %,d bytes; cut at %,d, gone on with at %,d; %,d bytes sent again%n",
        length, STOPS_AT, resumed.offset(), sent - length);
    assertThat(length).isGreaterThan((long) ZNODES * ZNODE_BYTES);
    assertThat(resumed.offset()).isGreaterThanOrEqualTo(STOPS_AT);
    assertThat(sent - length).isBetween(0L, IN_FLIGHT_MAX);
  }
}
