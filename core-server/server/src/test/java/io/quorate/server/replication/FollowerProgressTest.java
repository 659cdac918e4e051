package io.quorate.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.internal.Zxid;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Goal: a leader with a hanging disk steps down only for followers whose disks work. */
class FollowerProgressTest {
  @Test
  void followerThatHasNotStoredItsPiecesOfASnapshot_waitsForItsOwnDiskToo() {
    long zxid = Zxid.of(1, 9);
    FollowerProgress follower = new FollowerProgress(2, 0);
    follower.becomeSynchronizing(
        new Message.Position(1, 1, 1, Zxid.NONE, 0, 0, 0, List.of(), StagedSnapshot.NONE),
        new SyncPlan(SyncPlan.Kind.SNAP, zxid, 0),
        Zxid.NONE,
        StagedSnapshot.NONE,
        0);
    follower.chunkSent(100, new SnapshotFile(zxid, 1_000, 0));
    follower.reading = true;

    assertThat(follower.waitsOnlyForRead()).isFalse();
    follower.chunkStored(100, 1);
    assertThat(follower.waitsOnlyForRead()).isTrue();
  }
}
