package io.quorate.server.storage.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.data.internal.Zxid;
import io.quorate.server.replication.EpochBoundary;
import io.quorate.server.replication.HardState;
import io.quorate.server.replication.Membership;
import io.quorate.server.replication.Recovered;
import io.quorate.server.replication.SnapshotMeta;
import io.quorate.server.storage.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A partial import is never mistaken for a complete one. */
class ImportedHistoryTest {
  private static final long ZXID = Zxid.of(5, 17);
  private static final SnapshotMeta META =
      new SnapshotMeta(
          9,
          ZXID,
          3,
          1_000,
          List.of(new EpochBoundary(ZXID, 3)),
          new Membership(0, List.of()),
          1,
          0);

  @TempDir private Path directory;

  private static Iterator<ByteBuffer> blocks() {
    return List.of(ByteBuffer.wrap(new byte[100])).iterator();
  }

  private static Iterator<ByteBuffer> thatEndBadly() {
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return true;
      }

      @Override
      public ByteBuffer next() {
        throw new StorageException("for the test");
      }
    };
  }

  private static Recovered recover(RealDisk disk, int nodeId) {
    try (FileStorage storage = new FileStorage(disk, nodeId, StorageOptions.DEFAULT, text -> {})) {
      return storage.recover();
    }
  }

  @Test
  void import_belongsToWhoStartsWithItFirst() throws IOException {
    try (RealDisk disk = RealDisk.open(directory)) {
      ImportedHistory.write(disk, META, blocks());
      Recovered recovered = recover(disk, 4);

      assertThat(recovered.hardState()).isEqualTo(new HardState(9, 0, 5, 0, null));
      assertThat(recovered.snapshot()).isEqualTo(META);
      assertThat(recovered.log().lastZxid()).isEqualTo(ZXID);
      assertThatThrownBy(() -> recover(disk, 5)).hasMessageContaining("belongs to node 4");
      assertThat(ImportedHistory.obstacles(disk)).contains("superblock");
      assertThatThrownBy(() -> ImportedHistory.write(disk, META, blocks()))
          .hasMessageContaining("a data directory without state expected, found [history-1, ");
    }
  }

  @Test
  void importThatFails_leavesNothing() throws IOException {
    try (RealDisk disk = RealDisk.open(directory)) {
      assertThatThrownBy(() -> ImportedHistory.write(disk, META, thatEndBadly()))
          .hasMessage("for the test");
      assertThat(disk.list("")).containsExactly("lock");
    }
  }

  /** A new disk has a directory {@code lost+found}, which only root may delete. */
  @Test
  void otherFiles_areNoObstacle_andStay() throws IOException {
    Files.writeString(Files.createDirectory(directory.resolve("lost+found")).resolve("a"), "");
    Files.writeString(directory.resolve("notes.txt"), "mine");
    try (RealDisk disk = RealDisk.open(directory)) {
      assertThatThrownBy(() -> ImportedHistory.write(disk, META, thatEndBadly()))
          .hasMessage("for the test");
      assertThat(disk.list("")).containsExactlyInAnyOrder("lock", "lost+found", "notes.txt");
      ImportedHistory.write(disk, META, blocks());
      assertThat(recover(disk, 4).snapshot()).isEqualTo(META);
      assertThat(disk.list("")).contains("lost+found", "notes.txt");
    }
  }

  @Test
  void importThatWasCutOff_isNoDataDirectory_untilItIsRunAgain() throws IOException {
    try (RealDisk disk = RealDisk.open(directory)) {
      ImportedHistory.write(disk, META, blocks());
      Files.createFile(directory.resolve("importing"));

      assertThatThrownBy(() -> recover(disk, 4)).hasMessageContaining("run it again");
      assertThat(StoreChecker.check(directory).sound()).isFalse();

      ImportedHistory.write(disk, META, blocks());
      assertThat(recover(disk, 4).snapshot()).isEqualTo(META);
    }
  }
}
