package io.quorate.recipes.config.internal.format;

import io.quorate.client.Znode;
import io.quorate.data.ZnodeStat;

/** The rules by which the readers and writers of configuration find its values. */
public final class ConfigZnodes {
  /** The usual name of a folder with configuration. It turns nothing on. */
  public static final String ROOT_NAME = "config";

  /** The root if the user names none. Other programs use it too, for example Kafka. */
  public static final String DEFAULT_ROOT = "/" + ROOT_NAME;

  private ConfigZnodes() {}

  /** Returns a path up to its first name {@code config}; without that name, its first name. */
  public static String rootOf(String path) {
    String names = path + "/";
    return path.substring(
        0, names.indexOf('/', Math.max(0, names.indexOf("/" + ROOT_NAME + "/")) + 1));
  }

  /**
   * Returns a znode that no server has. The version 1 distinguishes an empty text from a folder.
   */
  public static Znode unstored(byte[] data, long zxid, long millis) {
    return new Znode(
        data, new ZnodeStat(zxid, zxid, zxid, millis, millis, 1, 0, 0, 0, data.length, 0, 0), zxid);
  }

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
}
