package io.quorate.server.zookeeper;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import org.apache.zookeeper.server.NIOServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;

/** A real standalone ZooKeeper server in this JVM. */
final class ApacheServer implements AutoCloseable {
  private static final int TICK_MILLIS = 500;
  private static final int CONNECTIONS_MAX = 10_000;

  private final ZooKeeperServer server;
  private final NIOServerCnxnFactory port = new NIOServerCnxnFactory();

  ApacheServer(Path directory) throws IOException, InterruptedException {
    System.setProperty("zookeeper.extendedTypesEnabled", "true");
    System.setProperty("zookeeper.enforceQuota", "true");
    // Otherwise it serves cached quota statistics.
    System.setProperty("zookeeper.maxResponseCacheSize", "0");
    System.setProperty("zookeeper.forceSync", "no");
    System.setProperty("zookeeper.admin.enableServer", "false");
    server = new ZooKeeperServer(directory.toFile(), directory.toFile(), TICK_MILLIS);
    port.configure(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), CONNECTIONS_MAX);
    port.startup(server);
  }

  InetSocketAddress address() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port.getLocalPort());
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
