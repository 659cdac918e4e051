package io.quorate.samples.benchmark;

import java.io.IOException;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/** A ZooKeeper server that ends when its standard input closes, so it ends with its parent. */
final class ReferenceServerMain {
  private ReferenceServerMain() {}

  public static void main(String... args) {
    endWithInput();
    QuorumPeerMain.main(args);
  }

  /** Ends this process when its standard input closes. */
  static void endWithInput() {
    Thread watch = new Thread(ReferenceServerMain::waitForItsEnd, "until-input-ends");
    watch.setDaemon(true);
    watch.start();
  }

  private static void waitForItsEnd() {
    try {
      while (System.in.read() >= 0) {
        // Ignored.
      }
    } catch (IOException e) {
      System.err.println("standard input failed: " + e);
    }
    Runtime.getRuntime().halt(0);
  }
}
