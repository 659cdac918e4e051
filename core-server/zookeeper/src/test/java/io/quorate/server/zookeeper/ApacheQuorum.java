package io.quorate.server.zookeeper;

import io.quorate.server.embedded.FreePorts;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;

/**
 * A real ZooKeeper server in this JVM that forms a quorum by itself. It leads, has a membership,
 * and answers all four-letter words except {@code gtmk}.
 */
final class ApacheQuorum implements AutoCloseable {
  private final ApachePeer peer;
  private final InetSocketAddress address;

  ApacheQuorum(Path directory) throws IOException, QuorumPeerConfig.ConfigException {
    List<Integer> ports = FreePorts.find(3);
    address = new InetSocketAddress(InetAddress.getLoopbackAddress(), ports.get(2));
    Files.writeString(directory.resolve("myid"), "1");
    Path file = directory.resolve("zoo.cfg");
    ZooCfgFiles.write(
        file,
        """
        standaloneEnabled=false
        tickTime=500
        initLimit=10
        syncLimit=5
        dataDir=%s
        server.1=127.0.0.1:%d:%d:participant;127.0.0.1:%d
        """
            .formatted(directory, ports.get(0), ports.get(1), ports.get(2)));
    peer = ApachePeer.start(file);
    Await.until(
        "ZooKeeper to lead", () -> WordClient.ask(address, "srvr").contains("Mode: leader"));
  }

  InetSocketAddress address() {
    return address;
  }

  @Override
  public void close() {
    peer.close();
  }
}
