package io.quorate.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.transport.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.server.admin.AdminServer;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/** A real ZooKeeper server in this JVM, as a member of the ensemble that a zoo.cfg describes. */
public final class ApachePeer extends QuorumPeerMain implements AutoCloseable {
  private static final String WORDS =
      "conf,cons,crst,dirs,dump,envi,hash,isro,mntr,ruok,srvr,srst,stat,stmk,wchc,wchp,wchs";

  private ApachePeer() {}

  /** Starts a server in the background. It answers all words but {@code gtmk}. */
  public static ApachePeer start(Path zooCfg) throws QuorumPeerConfig.ConfigException {
    System.setProperty("zookeeper.4lw.commands.whitelist", WORDS);
    System.setProperty("zookeeper.admin.enableServer", "false");
    System.setProperty("zookeeper.forceSync", "no");
    // ZooKeeper reads this once per JVM, and other tests in this JVM need it.
    System.setProperty("zookeeper.enforceQuota", "true");
    QuorumPeerConfig config = new QuorumPeerConfig();
    config.parse(zooCfg.toString());
    ApachePeer peer = new ApachePeer();
    Thread thread = new Thread(() -> peer.run(config), "apache quorum");
    thread.setDaemon(true);
    thread.start();
    return peer;
  }

  /**
   * Writes {@code myid} and the zoo.cfg of one server on loopback.
   *
   * @param servers 1 for a standalone server, or 3
   * @param ports for links, elections and clients, three each
   * @param more further lines
   */
  public static Path writeZooCfg(
      Path file, Path dataDir, int id, int servers, List<Integer> ports, String more)
      throws IOException {
    Files.writeString(Files.createDirectories(dataDir).resolve("myid"), Integer.toString(id));
    StringBuilder text =
        new StringBuilder(
            """
            tickTime=2000
            initLimit=10
            syncLimit=5
            maxSessionTimeout=120000
            dataDir=%s
            clientPort=%d
            clientPortAddress=127.0.0.1
            %s
            """
                .formatted(dataDir, ports.get(id + 5), more));
    for (int i = 0; servers > 1 && i < servers; i++) {
      text.append("server.%d=127.0.0.1:%d:%d%n".formatted(i + 1, ports.get(i), ports.get(i + 3)));
    }
    return Files.writeString(file, text);
  }

  /** Waits until the client is connected, and its server has all earlier writes. */
  public static void sync(ZooKeeper zk) {
    Await.until(
        "a sync",
        () -> {
          CompletableFuture<Integer> result = new CompletableFuture<>();
          zk.sync("/", (code, path, context) -> result.complete(code), null);
          assertThat(result.join()).isNotEqualTo(KeeperException.Code.SESSIONEXPIRED.intValue());
          return result.join() == KeeperException.Code.OK.intValue();
        });
  }

  private void run(QuorumPeerConfig config) {
    try {
      runFromConfig(config);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (AdminServer.AdminServerException e) {
      throw new IllegalStateException(e);
    }
  }

  public boolean isLeader() {
    return quorumPeer != null && quorumPeer.getServerState().equals("leading");
  }

  @Override
  public void close() {
    if (quorumPeer != null) {
      quorumPeer.shutdown();
    }
  }
}
