package io.quorate.recipes.discovery.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.client.Znode;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.internal.stored.StoredFormat;
import io.quorate.recipes.internal.stored.StoredJson;

/**
 * The stored form of one znode of a service in the local copy.
 *
 * @param data each character stands for one byte
 */
public record SavedZnode(Stat stat, String data) {
  public static final StoredJson<SavedZnode> JSON =
      new StoredJson<>(
          new StoredFormat("The local copy of", 1, "The next answer of a server replaces it."),
          SavedZnode.class);

  /** The stored form of a {@link ZnodeStat}. */
  public record Stat(
      long czxid,
      long mzxid,
      long pzxid,
      long ctimeMillis,
      long mtimeMillis,
      int version,
      int cversion,
      int aversion,
      long ephemeralOwner,
      int dataLength,
      int numChildren,
      long expiresAtMillis) {
    static Stat of(ZnodeStat it) {
      return new Stat(
          it.czxid(),
          it.mzxid(),
          it.pzxid(),
          it.ctimeMillis(),
          it.mtimeMillis(),
          it.version(),
          it.cversion(),
          it.aversion(),
          it.ephemeralOwner(),
          it.dataLength(),
          it.numChildren(),
          it.expiresAtMillis());
    }

    ZnodeStat toStat() {
      return new ZnodeStat(
          czxid,
          mzxid,
          pzxid,
          ctimeMillis,
          mtimeMillis,
          version,
          cversion,
          aversion,
          ephemeralOwner,
          dataLength,
          numChildren,
          expiresAtMillis);
    }
  }

  public static SavedZnode of(Znode znode) {
    byte[] data = znode.data();
    return new SavedZnode(Stat.of(znode.stat()), data == null ? "" : new String(data, ISO_8859_1));
  }

  public Znode toZnode() {
    return new Znode(data.getBytes(ISO_8859_1), stat.toStat(), 0);
  }
}
