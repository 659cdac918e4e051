package io.quorate.data.internal;

import io.quorate.data.ZnodeStat;

/** The rules for configuration values on which servers and clients must agree. */
public final class ConfigZnodes {
  /** A folder with this name contains configuration, at any depth. */
  public static final String ROOT_NAME = "config";

  /** The root if the user names none. */
  public static final String DEFAULT_ROOT = "/" + ROOT_NAME;

  private ConfigZnodes() {}

  /**
   * {@return whether any name begins with a dot} The readers of a folder skip such znodes.
   *
   * @param key a name, a key or a path
   */
  public static boolean isSkipped(String key) {
    return key.startsWith(".") || key.contains("/.");
  }

  /**
   * {@return whether a znode is only a folder, although its data is not null} Curator and kazoo
   * create parents with empty data.
   *
   * @param stat the stat of the znode
   * @param hadChildren whether the caller has seen children that are newer than the stat
   */
  public static boolean isFolder(ZnodeStat stat, boolean hadChildren) {
    return stat.version() == 0 && stat.dataLength() == 0 && (stat.cversion() != 0 || hadChildren);
  }

  /**
   * {@return the key of a path; empty for the root itself}
   *
   * @param root the path above the keys
   * @param path the root, or a path below it
   */
  public static String keyOf(String root, String path) {
    return path.equals(root) ? "" : path.substring(ZnodePath.child(root, "").length());
  }

  /**
   * {@return the path of a key}
   *
   * @param root the path above the keys
   * @param key empty for the root itself
   */
  public static String pathOf(String root, String key) {
    return key.isEmpty() ? root : ZnodePath.child(root, key);
  }
}
