package io.quorate.server.zookeeper.migration;

/**
 * The data of ZooKeeper cannot be imported. The message names the file or the znode. Nothing was
 * written.
 */
public final class ImportException extends RuntimeException {
  ImportException(String message) {
    super(message);
  }

  ImportException(String message, Throwable cause) {
    super(message, cause);
  }
}
