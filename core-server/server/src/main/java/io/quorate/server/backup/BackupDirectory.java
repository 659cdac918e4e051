package io.quorate.server.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A directory of backups with the time and the cluster id in their names. After a disaster, servers
 * may found an empty ensemble. Its backups must neither delete nor hide the earlier ones.
 */
public record BackupDirectory(Path directory) {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);
  private static final Pattern NAME =
      Pattern.compile("quorate-[0-9]{8}T[0-9]{6}Z-([0-9a-f]{1,16})\\.backup");

  public Path fileFor(Instant time, long clusterId) {
    return directory.resolve("quorate-%s-%x.backup".formatted(TIME.format(time), clusterId));
  }

  /** Returns the backups by cluster id, oldest first. */
  private Map<String, List<Path>> backups() throws IOException {
    Map<String, List<Path>> found = new TreeMap<>();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.sorted().toList()) {
        Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
        if (name.matches()) {
          found.computeIfAbsent(name.group(1), id -> new ArrayList<>()).add(file);
        }
      }
    }
    return found;
  }

  /** Deletes the backups of one ensemble before a time, except its newest {@code kept} ones. */
  public void deleteBefore(Instant time, long clusterId, int kept) throws IOException {
    List<Path> own = backups().getOrDefault(Long.toHexString(clusterId), List.of());
    for (Path backup : own.subList(0, Math.max(0, own.size() - kept))) {
      if (backup.compareTo(fileFor(time, clusterId)) < 0) {
        Files.deleteIfExists(backup);
      }
    }
  }

  /** Returns the newest backup of each ensemble, oldest first. */
  public List<Path> newest() throws IOException {
    return backups().values().stream().map(own -> own.get(own.size() - 1)).sorted().toList();
  }
}
