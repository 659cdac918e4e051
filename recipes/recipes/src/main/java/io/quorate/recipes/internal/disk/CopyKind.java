package io.quorate.recipes.internal.disk;

import io.quorate.client.QuorateClient;
import java.util.Optional;

/** The recipes that follow a path and keep a local copy of it. */
public enum CopyKind {
  CONFIG("config"),
  CONFIG_TREE("config tree"),
  DISCOVERY("discovery");

  /** A part of the name and the content of each file, so it must never change. */
  private final String stored;

  CopyKind(String stored) {
    this.stored = stored;
  }

  /** Returns empty if the client keeps no local copy. */
  public Optional<CopyFile> fileOf(QuorateClient client, String path) {
    return CopyDirectory.of(client).map(directory -> directory.file(stored + " " + path));
  }
}
