package io.quorate.server.zookeeper.migration;

import static io.quorate.server.zookeeper.migration.DirectoryFact.CONTAINER;
import static io.quorate.server.zookeeper.migration.DirectoryFact.DATA_DIR;
import static io.quorate.server.zookeeper.migration.DirectoryFact.FENCE;
import static io.quorate.server.zookeeper.migration.DirectoryFact.FORMER;
import static io.quorate.server.zookeeper.migration.DirectoryFact.HISTORY;
import static io.quorate.server.zookeeper.migration.DirectoryFact.MISSING_DIRECTORY;
import static io.quorate.server.zookeeper.migration.DirectoryFact.MISSING_LOG;
import static io.quorate.server.zookeeper.migration.DirectoryFact.NOTE;
import static io.quorate.server.zookeeper.migration.DirectoryFact.NOTED;
import static io.quorate.server.zookeeper.migration.DirectoryFact.NOTED_HISTORY;
import static io.quorate.server.zookeeper.migration.DirectoryFact.NO_NOTE;
import static io.quorate.server.zookeeper.migration.DirectoryFact.OWNER;
import static io.quorate.server.zookeeper.migration.DirectoryFact.PURGEABLE;
import static io.quorate.server.zookeeper.migration.DirectoryFact.UNREADABLE;
import static io.quorate.server.zookeeper.migration.DirectoryFact.UNWRITABLE;
import static io.quorate.server.zookeeper.migration.DirectoryFact.ZOOKEEPER_DATA;
import static io.quorate.server.zookeeper.migration.DirectoryFact.ZOOKEEPER_DIR;

import io.quorate.server.config.ConfigException;
import io.quorate.server.storage.file.RealDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Collects the facts about the directories of a server before it starts, for {@link
 * DirectoryRules}.
 *
 * @param root the root of the file system
 * @param dataDir the server's {@code data.dir}, which need not exist yet
 */
public record HostDirectories(Path root, Path dataDir) {
  private static final String DEBIAN_DATA = "var/lib/zookeeper";

  /**
   * This script deletes {@link #DEBIAN_DATA}. It stays after {@code apt remove}, until the purge.
   */
  private static final String PURGE_SCRIPT = "var/lib/dpkg/info/zookeeper.postrm";

  /**
   * Examines the directories, and changes nothing.
   *
   * @param volume null unless the server may replace a ZooKeeper server
   * @param keepsNote whether the server calls {@link #noteDataDir}
   * @param ofContainer the facts from {@link ContainerVolumes}; empty on a host
   */
  public Map<DirectoryFact, Object> facts(
      @Nullable ZooKeeperVolume volume, boolean keepsNote, Map<DirectoryFact, Object> ofContainer)
      throws IOException {
    Map<DirectoryFact, Object> facts = new EnumMap<>(DirectoryFact.class);
    facts.putAll(ofContainer);
    facts.put(DATA_DIR, dataDir);
    putIf(facts, HISTORY, RealDisk.hasHistory(dataDir), dataDir);
    putIf(
        facts,
        PURGEABLE,
        Files.exists(root.resolve(PURGE_SCRIPT)) && isIn(dataDir, root.resolve(DEBIAN_DATA)),
        dataDir);
    if (volume != null) {
      examine(volume, facts);
      if (keepsNote) {
        examineNote(volume.directories(), facts);
      }
    }
    if (facts.getOrDefault(UNREADABLE, facts.get(UNWRITABLE)) instanceof Path closed
        && facts.containsKey(CONTAINER)) {
      Path visible = closed.toAbsolutePath();
      while (!Files.exists(visible) && visible.getParent() != null) {
        visible = visible.getParent();
      }
      facts.put(OWNER, Files.getAttribute(visible, "unix:uid"));
    }
    return facts;
  }

  private void examine(ZooKeeperVolume volume, Map<DirectoryFact, Object> facts)
      throws IOException {
    DataSearch seen = DataSearch.of(volume.data(), volume.logDirectory());
    Path logs = volume.logDirectory().resolve(ZooKeeperFiles.VERSION_DIRECTORY);
    facts.put(ZOOKEEPER_DIR, volume.data());
    seen.unreadable.forEach(path -> facts.putIfAbsent(UNREADABLE, path));
    putIf(facts, ZOOKEEPER_DATA, seen.hasData(), volume.data());
    putIf(facts, FENCE, volume.directories().isFenced(), logs);
    putIf(facts, UNWRITABLE, !volume.directories().isWritable(), logs);
    // ZooKeeper creates version-2 in both directories, and 3.4 begins without a snapshot.
    putIf(
        facts,
        MISSING_LOG,
        !seen.hasData() && seen.withoutFiles.contains(volume.data()) && !Files.exists(logs),
        volume.logDirectory());
    for (Path home : seen.homes) {
      putIf(
          facts,
          FORMER,
          !isSame(home.resolve(DataSearch.OURS), dataDir),
          home.resolve(DataSearch.OURS));
    }
    for (Path each : List.of(volume.data(), volume.logDirectory())) {
      putIf(
          facts,
          MISSING_DIRECTORY,
          !Files.exists(each) && (!isIn(dataDir, volume.data()) || isInPrivateTmp(each)),
          each);
    }
  }

  private void examineNote(ZooKeeperDirectories files, Map<DirectoryFact, Object> facts)
      throws IOException {
    Path noted = files.notedDataDir();
    facts.put(noted == null ? NO_NOTE : NOTE, files.noteFile());
    if (noted != null && !isSame(noted, dataDir)) {
      facts.put(NOTED, noted);
      putIf(facts, NOTED_HISTORY, RealDisk.hasHistory(noted), noted);
    }
  }

  private static void putIf(
      Map<DirectoryFact, Object> facts, DirectoryFact fact, boolean holds, Path path) {
    if (holds) {
      facts.putIfAbsent(fact, path);
    }
  }

  /**
   * Notes the place of {@code data.dir} in ZooKeeper's {@code dataDir}. A server that loses this
   * setting then refuses to start empty. A server with data only warns if it cannot write there.
   */
  public void noteDataDir(ZooKeeperVolume volume, Consumer<String> warnings) {
    ZooKeeperDirectories files = volume.directories();
    try {
      if (Files.isDirectory(volume.data())) {
        boolean isDefault = isSame(dataDir, volume.data().resolve(DataSearch.OURS));
        files.note(isDefault ? null : withoutDots(dataDir));
      }
    } catch (IOException e) {
      if (!RealDisk.hasHistory(dataDir)) {
        throw ConfigException.ofFile(
            files.noteFile(),
            "to note the place of data.dir there",
            "that this process cannot write it. Make that directory writable: " + e);
      }
      warnings.accept(
          "Cannot write %s, so this server would begin empty without its setting data.dir: %s"
              .formatted(files.noteFile(), e));
    }
  }

  private boolean isInPrivateTmp(Path path) throws IOException {
    for (Mount mount : Mount.all(root)) {
      if (mount.isPrivateTmp() && isIn(path, mount.point())) {
        return true;
      }
    }
    return false;
  }

  /** Keeps the links, unless ".." follows one. */
  private static Path withoutDots(Path path) throws IOException {
    Path plain = path.toAbsolutePath().normalize();
    return isSame(plain, path) ? plain : withoutLinks(path.toAbsolutePath());
  }

  private static boolean isSame(Path one, Path other) throws IOException {
    // Only the second test recognizes a bind mount.
    return (isIn(one, other) && isIn(other, one))
        || (Files.exists(one) && Files.exists(other) && Files.isSameFile(one, other));
  }

  private static boolean isIn(Path path, Path directory) throws IOException {
    return withoutLinks(path.toAbsolutePath()).startsWith(withoutLinks(directory.toAbsolutePath()));
  }

  private static Path withoutLinks(Path path) throws IOException {
    Path parent = path.getParent();
    return parent == null || Files.exists(path)
        ? path.toRealPath()
        : withoutLinks(parent).resolve(path.getFileName()).normalize();
  }
}
