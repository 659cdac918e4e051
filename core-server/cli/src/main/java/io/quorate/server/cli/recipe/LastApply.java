package io.quorate.server.cli.recipe;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.Consistency;
import io.quorate.client.NoNodeException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.data.ZnodePath;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.config.StoredValue;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The values that the last {@code config apply} left below a root. A hidden znode lists them, so
 * neither a rollback nor the limit of the history affects the list.
 *
 * <p>Each line has a zxid and a key. A hash of the data would let a reader guess a password.
 *
 * @param stat of the hidden znode; null before the first apply
 * @param zxids the last change of each value
 */
record LastApply(String path, @Nullable ZnodeStat stat, SortedMap<String, Long> zxids) {
  /** Stands for the zxid of the transaction that writes the list, which is not known before. */
  static final long NOW = 0;

  static LastApply read(QuorateClient client, String root) throws InterruptedException {
    String path = ZnodePath.child(root, ZnodePath.HIDDEN_PREFIX + "applied");
    SortedMap<String, Long> zxids = new TreeMap<>();
    try {
      Znode znode = client.get(path, Consistency.LINEARIZABLE);
      byte[] data = znode.data();
      for (String line : (data == null ? "" : new String(data, UTF_8)).lines().toList()) {
        int blank = line.indexOf(' ');
        long zxid = Long.parseLong(line, 0, Math.max(0, blank), 16);
        zxids.put(line.substring(blank + 1), zxid == NOW ? znode.stat().mzxid() : zxid);
      }
      return new LastApply(path, znode.stat(), zxids);
    } catch (NoNodeException e) {
      return new LastApply(path, null, zxids);
    } catch (NumberFormatException e) {
      throw ConfigFolder.refused(path + " is damaged. Delete it with 'quorate rm'.");
    }
  }

  /** Whether nobody has changed, created or deleted a value since. */
  boolean matches(String key, @Nullable StoredValue value) {
    return Objects.equals(zxids.get(key), value == null ? null : value.stat().mzxid());
  }

  /** Returns an operation that fails if another apply was faster. */
  Op replaceWith(SortedMap<String, Long> next) {
    StringBuilder text = new StringBuilder();
    next.forEach((key, zxid) -> text.append(Long.toHexString(zxid) + " " + key + "\n"));
    byte[] data = text.toString().getBytes(UTF_8);
    return stat == null ? Op.create(path, data) : Op.set(path, data, stat.version());
  }
}
