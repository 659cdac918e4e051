package io.quorate.server.zookeeper;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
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
