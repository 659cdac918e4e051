package io.quorate.server.zookeeper.migration;

/** A server cannot hand its data back to ZooKeeper. Nothing was changed. */
public final class HandBackException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  HandBackException(String message) {
    super(message);
  }
}
