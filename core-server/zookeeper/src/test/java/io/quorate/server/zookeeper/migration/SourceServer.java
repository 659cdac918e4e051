package io.quorate.server.zookeeper.migration;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.server.NIOServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;

/** A real ZooKeeper server in this JVM, which continues with the data of an earlier one. */
public final class SourceServer implements AutoCloseable {
  private static final int TICK_MILLIS = 2_000;
  private static final int TIMEOUT_MILLIS = 20_000;
  private static final int CONNECTIONS_MAX = 100;

  /** More than any test writes into one file. */
  private static final int BYTES_MAX = 1 << 16;

  private final ZooKeeperServer server;
  private final NIOServerCnxnFactory port = new NIOServerCnxnFactory();

  public SourceServer(Path directory) throws IOException, InterruptedException {
    System.setProperty("zookeeper.extendedTypesEnabled", "true");
    System.setProperty("zookeeper.enforceQuota", "true"); // read once in a JVM, for all tests
    System.setProperty("zookeeper.forceSync", "no");
    System.setProperty("zookeeper.admin.enableServer", "false");
    server = new ZooKeeperServer(directory.toFile(), directory.toFile(), TICK_MILLIS);
    port.configure(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), CONNECTIONS_MAX);
    port.startup(server);
  }

  /** A new session. */
  public ZooKeeper client() throws IOException {
    return new ZooKeeper("127.0.0.1:" + port.getLocalPort(), TIMEOUT_MILLIS, event -> {});
  }

  /** Writes a snapshot now. */
  public void snapshot() throws IOException {
    server.takeSnapshot();
  }

  long lastZxid() {
    return server.getZKDatabase().getDataTreeLastProcessedZxid();
  }

  /**
   * Copies the files as a crash would leave them. It omits most of the 64 MiB of zeros at the end
   * of a log.
   */
  public static void copy(Path from, Path to) throws IOException {
    Path target = Files.createDirectories(to.resolve("version-2"));
    try (Stream<Path> files = Files.list(from.resolve("version-2"))) {
      for (Path file : files.toList()) {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
          bytes = in.readNBytes(BYTES_MAX);
        }
        Files.write(target.resolve(String.valueOf(file.getFileName())), bytes);
      }
    }
  }

  @Override
  public void close() {
    port.shutdown();
    try {
      server.getTxnLogFactory().close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
