package io.quorate.server.zookeeper;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Writes configuration files in the format of ZooKeeper. */
public final class ZooCfgFiles {
  private ZooCfgFiles() {}

  /** Writes a text with paths. Those of Windows get slashes, because a backslash is an escape. */
  public static Path write(Path file, String text) throws IOException {
    return Files.writeString(file, text.replace(File.separatorChar, '/'));
  }
}
