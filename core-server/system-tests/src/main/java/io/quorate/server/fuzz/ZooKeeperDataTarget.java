package io.quorate.server.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.base.Progress;
import io.quorate.server.cli.launcher.Directories;
import io.quorate.server.codec.SnapshotCodecTest;
import io.quorate.server.statemachine.StateMachine;
import io.quorate.server.zookeeper.migration.ImportException;
import io.quorate.server.zookeeper.migration.SourceServer;
import io.quorate.server.zookeeper.migration.StateImport;
import io.quorate.server.zookeeper.migration.ZooKeeperData;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.Adler32;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;

/**
 * Fuzzes the snapshot and the log of a ZooKeeper server, with correct checksums. The import refuses
 * them with a message, or yields a state whose snapshot a server can load.
 */
final class ZooKeeperDataTarget implements FuzzTarget {
  private static final int SNAPSHOT_BYTES_MAX = 1 << 16;
  private static final int LOG_HEADER_BYTES = 16;
  private static final int RECORD_HEADER_BYTES = 12;

  /** The text "/", which ends the znodes and each seal. */
  private static final String END = "\0\0\0\1/";

  private final Path directory = new Scratch().directory();

  /** Returns the files of a real server. */
  @Override
  public List<byte[]> seeds() throws IOException, InterruptedException, KeeperException {
    Path source = Files.createTempDirectory("fuzz");
    try (SourceServer server = new SourceServer(source);
        ZooKeeper zk = server.client()) {
      write(zk);
      server.snapshot();
      SourceServer.copy(source, source.resolve("copy"));
    }
    Path files = source.resolve("copy/version-2");
    String log = Files.readString(files.resolve("log.1"), ISO_8859_1);
    String snapshot = Files.readString(files.resolve("snapshot.8"), ISO_8859_1);
    Directories.delete(source);
    String znodes = snapshot.substring(0, snapshot.indexOf(END) + END.length());
    String records = log.substring(0, log.lastIndexOf('B') + 1);
    return List.of(seed("", records), seed(znodes, ""), seed(znodes, records));
  }

  private static byte[] seed(String snapshot, String log) {
    return FuzzInput.seed(
        (snapshot + log).getBytes(ISO_8859_1), 1, snapshot.length() / 256, snapshot.length());
  }

  private static void write(ZooKeeper zk) throws InterruptedException, KeeperException {
    List<ACL> open = ZooDefs.Ids.OPEN_ACL_UNSAFE;
    zk.create("/a", new byte[3], open, CreateMode.CONTAINER);
    zk.create("/a/e-", null, ZooDefs.Ids.READ_ACL_UNSAFE, CreateMode.EPHEMERAL_SEQUENTIAL);
    zk.create("/ttl", null, open, CreateMode.PERSISTENT_WITH_TTL, null, 1L << 38);
    zk.create("/zookeeper/quota/a", null, open, CreateMode.PERSISTENT);
    zk.create(
        "/zookeeper/quota/a/zookeeper_limits",
        "countHardLimit=9".getBytes(UTF_8),
        open,
        CreateMode.PERSISTENT);
    zk.setACL("/a", open, 0);
    zk.multi(
        List.of(
            Op.check("/a", 0),
            Op.create("/a/b", null, open, CreateMode.PERSISTENT),
            Op.setData("/a", new byte[1], 0),
            Op.delete("/a/b", 0)));
  }

  @Override
  public boolean run(FuzzInput input) throws IOException {
    boolean acceptsGaps = input.oneIn(2);
    byte[] snapshot = input.take(input.below(SNAPSHOT_BYTES_MAX));
    byte[] log = input.rest();
    // The name claims an early state, so the log is applied to a tree that already has its changes.
    Path snapshotFile = directory.resolve("snapshot.1");
    Path logFile = Files.write(directory.resolve("log.1"), sealLog(log));
    if (snapshot.length > 0) {
      Files.write(snapshotFile, sealSnapshot(snapshot));
    }
    StateMachine state;
    try {
      state =
          StateImport.of(ZooKeeperData.read(directory, directory, acceptsGaps, Progress.NONE), 1)
              .state();
    } catch (ImportException e) {
      return false;
    } finally {
      Files.deleteIfExists(snapshotFile);
      Files.delete(logFile);
    }
    assertThat(SnapshotCodecTest.load(SnapshotCodecTest.snapshot(state)).digest())
        .isEqualTo(state.digest());
    return true;
  }

  private static byte[] sealLog(byte[] bytes) {
    ByteBuffer log = ByteBuffer.wrap(bytes);
    for (int at = LOG_HEADER_BYTES; at + RECORD_HEADER_BYTES < bytes.length; ) {
      int length = log.getInt(at + Long.BYTES);
      int body = at + RECORD_HEADER_BYTES;
      if (length <= 0 || length > bytes.length - body) {
        break;
      }
      log.putLong(at, checksum(bytes, body, length));
      at = body + length + 1;
    }
    return bytes;
  }

  /** Appends the seal of the znodes. The optional parts that could follow it are left out. */
  private static byte[] sealSnapshot(byte[] bytes) {
    return ByteBuffer.allocate(bytes.length + Long.BYTES + END.length())
        .put(bytes)
        .putLong(checksum(bytes, 0, bytes.length))
        .put(END.getBytes(ISO_8859_1))
        .array();
  }

  private static long checksum(byte[] bytes, int from, int length) {
    Adler32 adler = new Adler32();
    adler.update(bytes, from, length);
    return adler.getValue();
  }
}
