package io.quorate.server.cli.recipe;

import io.quorate.server.cli.io.LimitedInput;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Reads a folder from the disk, with the targets of its links. */
final class WorkingFiles {
  private final Path folder;
  private final Path top;
  private final List<Path> ignored;
  private final Predicate<String> includes;
  private final FolderContent.Collector collector = new FolderContent.Collector();
  private final Set<Path> ancestors = new HashSet<>();

  /** The entries of the folders by key, which can be links. */
  private final SortedMap<String, Path> filesByKey = new TreeMap<>();

  /**
   * @param top no link may leave it
   * @param ignored the files and directories that Git ignores
   */
  WorkingFiles(Path folder, Path top, List<Path> ignored, Predicate<String> includes) {
    this.folder = folder;
    this.top = top;
    this.ignored = ignored;
    this.includes = includes;
  }

  /** Returns the data of the files by key. */
  SortedMap<String, byte[]> read() throws IOException {
    list(folder, "");
    for (Map.Entry<String, Path> each : filesByKey.entrySet()) {
      Path file = resolve(each.getValue(), each.getKey());
      try (InputStream in = Files.newInputStream(file)) {
        collector.add(
            each.getKey(),
            LimitedInput.read(in, each.getKey()),
            hasPublicKey(each.getValue()) || hasPublicKey(file));
      }
    }
    return collector.files;
  }

  private void list(Path directory, String prefix) throws IOException {
    if (!ancestors.add(directory)) {
      throw ConfigFolder.refused(prefix + " is a link to a folder that contains it.");
    }
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
      for (Path entry : entries) {
        String key = prefix + entry.getFileName();
        if (!includes.test(key) || isIgnored(entry)) {
          continue;
        }
        Path file = resolve(entry, key);
        if (Files.isDirectory(file)) {
          collector.announce(key, 0, false);
          list(file, key + "/");
        } else if (Files.isRegularFile(file)) {
          collector.announce(key, Files.size(file), true);
          filesByKey.put(key, entry);
        } else {
          throw ConfigFolder.refused(key + " is not a regular file.");
        }
      }
    }
    ancestors.remove(directory);
  }

  /** Without these checks, a pull request could print the credentials of its CI job. */
  private Path resolve(Path entry, String key) throws IOException {
    Path file = entry.toRealPath();
    if (!file.startsWith(top)) {
      throw ConfigFolder.refused(key + " is a link that leaves the files of " + top + ".");
    }
    if (isIgnored(file) || ConfigFolder.isHidden(folder.relativize(file))) {
      throw ConfigFolder.refused(key + " is a link to a hidden or ignored file.");
    }
    return file;
  }

  /** A folder that is ignored as a whole comes from a build, so its own files count. */
  private boolean isIgnored(Path file) {
    return ignored.stream()
        .anyMatch(it -> file.startsWith(it) && !(folder.startsWith(it) && file.startsWith(folder)));
  }

  private static boolean hasPublicKey(Path file) {
    return Files.exists(file.resolveSibling(file.getFileName() + ".pub"));
  }
}
