package io.quorate.server.zookeeper.migration;

/** A server cannot hand its data back to ZooKeeper. Nothing was changed. */
public final class HandBackException extends RuntimeException {
  HandBackException(String message) {
    super(message);
  }
}
