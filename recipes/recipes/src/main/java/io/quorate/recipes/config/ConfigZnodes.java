package io.quorate.recipes.config;

import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.data.ZnodePath;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.ZnodeReader;
import io.quorate.recipes.internal.RecipePaths;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the znodes of a configuration, for tools such as the console. Applications use {@link
 * Config#revisions}, which gives the same versions.
 */
public final class ConfigZnodes {
  /**
   * One value of a configuration.
   *
   * @param path of the znode that has the value
   * @param stat of that znode
   * @param isPlain whether a client wrote the value without the recipe. Then the stat belongs to
   *     the next write, which saved the value
   */
  public record Version(String path, ZnodeStat stat, boolean isPlain) {}

  private ConfigZnodes() {}

  /**
   * Returns the stored versions and the present one by their numbers; none if it is missing.
   *
   * @param tree the znodes to read
   * @param path the path of the configuration
   * @return a new map, oldest version first
   */
  public static NavigableMap<Long, Version> inspect(ZnodeReader tree, String path) {
    NavigableMap<Long, Version> versions = new TreeMap<>();
    ZnodeStat present = tree.stat(path);
    if (present == null) {
      return versions;
    }
    versions.put((long) present.version(), new Version(path, present, false));
    List<Long> stored = storedVersions(tree, path);
    for (int i = stored.size() - 1; i >= 0; i--) {
      long number = stored.get(i);
      String entry = ZnodePath.child(historyOf(path), VersionedZnode.name(present.czxid(), number));
      ZnodeStat stat = tree.stat(entry);
      if (stat != null) {
        Version next = versions.get(number + 1);
        boolean isPlain = next != null && next.stat().mzxid() == stat.mzxid();
        versions.putIfAbsent(number, new Version(entry, stat, isPlain));
      }
    }
    return versions;
  }

  /**
   * Returns when a version was written, by the wall clock of the leader.
   *
   * @param versions the result of {@link #inspect}
   * @param number one of its keys
   * @return milliseconds since 1970; 0 if the writer kept no history, so that the time is unknown
   */
  public static long storedMillis(NavigableMap<Long, Version> versions, long number) {
    if (number == 0) {
      return versions.lastEntry().getValue().stat().ctimeMillis();
    }
    Version version = Objects.requireNonNull(versions.get(number));
    return version.isPlain() ? 0 : version.stat().mtimeMillis();
  }

  /**
   * Returns the versions in the history of a znode, oldest first. It can have the present one.
   *
   * @param tree the znodes to read
   * @param path the path of the configuration
   * @return the version numbers
   */
  public static List<Long> storedVersions(ZnodeReader tree, String path) {
    ZnodeStat present = path.equals(ZnodePath.ROOT) ? null : tree.stat(path);
    return present == null ? List.of() : versionsAmong(tree.children(historyOf(path)), present);
  }

  static List<Long> versionsAmong(List<String> names, ZnodeStat config) {
    Pattern own = Pattern.compile("%016x-[0-9]{10}".formatted(config.czxid()));
    return names.stream()
        .filter(own.asMatchPredicate())
        .map(name -> Long.valueOf(name.substring(name.indexOf('-') + 1)))
        .toList();
  }

  static String historyOf(String path) {
    return ZnodePath.child(
        ZnodePath.child(ZnodePath.parent(path), RecipePaths.HISTORY), ZnodePath.name(path));
  }

  /**
   * Returns whether a path is a folder of histories, or lies below one.
   *
   * @param path any absolute path
   * @return true for the znodes that store old values
   */
  public static boolean isHistory(String path) {
    return (path + "/").contains("/" + RecipePaths.HISTORY + "/");
  }

  /**
   * Returns the paths of the configurations that the first {@code max} children of a folder name. A
   * folder of histories names its siblings, and any other folder its children. Only znodes with
   * data count.
   *
   * @param tree the znodes to read
   * @param folder the absolute path of the folder
   * @param max the largest number of children to read
   * @return the paths in name order
   */
  public static Stream<String> namedIn(ZnodeReader tree, String folder, int max) {
    String parent = isHistory(folder) ? ZnodePath.parent(folder) : folder;
    return tree.page(folder, "", max).stream()
        .map(name -> ZnodePath.child(parent, name))
        .filter(
            path -> {
              ZnodeStat stat = tree.stat(path);
              return stat != null && stat.dataLength() > 0;
            });
  }

  /**
   * Writes a configuration with its history once, unless it has changed since it was read.
   *
   * @param client the client that writes
   * @param path the path of the configuration
   * @param current the znode as it was read; null if it was missing
   * @param data the new data
   * @param history as for {@link Config#history}
   * @param also further operations for the same transaction
   * @return a future of the written znode
   */
  public static CompletableFuture<Znode> replace(
      QuorateClient client,
      String path,
      @Nullable Znode current,
      byte[] data,
      int history,
      List<Op> also) {
    return new VersionedZnode(RecipePaths.valid(path, "a config"))
        .write(client, current, data, history, also);
  }
}
