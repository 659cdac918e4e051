package io.quorate.server.zookeeper.migration;

import java.io.IOException;

/** A server would start without data that ZooKeeper has. The message lists the operator's steps. */
public final class ImportRequiredException extends IOException {
  public ImportRequiredException(String message) {
    super(message);
  }
}
