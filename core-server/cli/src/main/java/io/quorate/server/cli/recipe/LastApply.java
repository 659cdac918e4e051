package io.quorate.server.cli.recipe;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.BadVersionException;
import io.quorate.client.Consistency;
import io.quorate.client.NoAuthException;
import io.quorate.client.NoNodeException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.config.StoredValue;
import io.quorate.recipes.internal.report.Reports;
import io.quorate.recipes.internal.report.Topics;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The values that the last {@code config apply} left below a root. An attachment lists them, so
 * neither a rollback nor the limit of the history affects the list.
 *
 * <p>Each line has a zxid and a key. A hash of the data would let a reader guess a password.
 *
 * @param stat of the attachment; null before the first apply
 * @param zxids the last change of each value
 */
record LastApply(
    String root, String path, @Nullable ZnodeStat stat, SortedMap<String, Long> zxids) {
  /** Stands for the zxid of the transaction that writes the list, which is not known before. */
  static final long NOW = 0;

  static LastApply read(QuorateClient client, String root) throws InterruptedException {
    String path = pathOf(client, root);
    SortedMap<String, Long> zxids = new TreeMap<>();
    try {
      Znode znode = client.get(path, Consistency.LINEARIZABLE);
      byte[] data = Reports.dataOf(znode);
      for (String line : (data == null ? "" : new String(data, UTF_8)).lines().toList()) {
        int blank = line.indexOf(' ');
        long zxid = Long.parseLong(line, 0, Math.max(0, blank), 16);
        zxids.put(line.substring(blank + 1), zxid == NOW ? znode.stat().mzxid() : zxid);
      }
      return new LastApply(root, path, znode.stat(), zxids);
    } catch (NoNodeException e) {
      return new LastApply(root, path, null, zxids);
    } catch (NumberFormatException e) {
      throw ConfigFolder.refused(path + " is damaged. Delete it with 'quorate rm'.");
    }
  }

  private static String pathOf(QuorateClient client, String root) {
    return Topics.APPLIED.entry(Attachments.absolute(client.namespace(), root), "values");
  }

  /**
   * Refuses a new root above or below another, because both folders would claim the same values.
   */
  void refuseNesting(QuorateClient client, Set<String> storedKeys) throws InterruptedException {
    if (stat != null) {
      return;
    }

    SortedSet<String> folders = new TreeSet<>();
    for (String key : Stream.concat(Stream.of(""), storedKeys.stream()).toList()) {
      String folder = ZnodePath.pathOf(root, key);
      while (!folder.equals(ZnodePath.ROOT)) {
        folder = ZnodePath.parent(folder);
        folders.add(folder);
      }
    }
    folders.remove(root);
    for (String other : folders) {
      if (isRoot(client, other)) {
        throw ConfigFolder.refused(
            "Another folder is applied to "
                + other
                + ", and roots cannot be nested. Choose another --root. If that folder is no longer"
                + " used, run 'quorate rm "
                + pathOf(client, other)
                + "'.");
      }
    }
  }

  private static boolean isRoot(QuorateClient client, String folder) throws InterruptedException {
    try {
      return client.exists(pathOf(client, folder)).isPresent();
    } catch (NoAuthException e) {
      return false; // a tenant cannot read the folders above its own
    }
  }

  /** Returns to this list after a rollout has undone its apply, which is no change from outside. */
  void restore(
      QuorateClient client, Map<String, StoredValue> before, Map<String, StoredValue> after)
      throws InterruptedException {
    SortedMap<String, Long> restored = new TreeMap<>(zxids);
    before.forEach(
        (key, old) -> {
          StoredValue now = after.get(key);
          if (matches(key, old) && now != null && Arrays.equals(old.data(), now.data())) {
            restored.put(key, now.stat().mzxid());
          }
        });
    try {
      client.set(path, encode(restored), stat == null ? 0 : stat.version() + 1);
    } catch (BadVersionException | NoNodeException e) {
      // Another apply has replaced the list.
    }
  }

  /** Whether nobody has changed, created or deleted a value since. */
  boolean matches(String key, @Nullable StoredValue value) {
    return Objects.equals(zxids.get(key), value == null ? null : value.stat().mzxid());
  }

  /** Returns an operation that fails if another apply was faster. */
  Op replaceWith(SortedMap<String, Long> next) {
    return stat == null
        ? Op.create(path, encode(next))
        : Op.set(path, encode(next), stat.version());
  }

  private static byte[] encode(SortedMap<String, Long> next) {
    StringBuilder text = new StringBuilder();
    next.forEach((key, zxid) -> text.append(Long.toHexString(zxid) + " " + key + "\n"));
    return text.toString().getBytes(UTF_8);
  }
}
