package io.quorate.server.cli.recipe;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.quorate.server.cli.io.ReplacedFile;
import io.quorate.server.cli.supervision.FileGuard;
import io.quorate.server.config.Platform;
import io.quorate.server.storage.file.RealDisk;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;

/**
 * The file of {@code quorate config watch}. Readers see its old or its new content, also after a
 * crash. A marker beside it records that a reload is due, so that a restart cannot skip one.
 */
final class ConfigFile {
  private final Path file;
  private final ReplacedFile replaced;
  private final Path marker;
  private final Path backup;
  private final String checkPrefix;

  ConfigFile(Path path) throws IOException {
    file = path.toAbsolutePath();
    replaced = new ReplacedFile(file);
    Path target = replaced.target();
    String prefix = "." + target.getFileName() + ".quorate-";
    marker = target.resolveSibling(prefix + "reload");
    backup = target.resolveSibling(prefix + "stored");
    checkPrefix = prefix + "check-";
  }

  /** Fails now if a later change could not be written. */
  void checkWritable() throws IOException {
    replaced.prepare(replaced.target(), new byte[0], next -> {});
  }

  /** Fails if all users of the machine could read a secret in the file. */
  void checkNotPublic() throws IOException {
    if (!Platform.isWindows()
        && Files.exists(file)
        && Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ)) {
      throw replaced.failure(
          "the value contains a secret, but all users can read the file. Run chmod o-r");
    }
  }

  boolean contains(byte[] content) throws IOException {
    Path target = replaced.target();
    return Files.exists(target)
        && Files.size(target) == content.length
        && Arrays.equals(Files.readAllBytes(target), content);
  }

  void replace(byte[] content) throws IOException {
    Path target = replaced.target();
    replaced.prepare(target, content, next -> install(next, target));
  }

  private void install(Path next, Path target) throws IOException {
    FileChannel.open(marker, StandardOpenOption.CREATE, StandardOpenOption.WRITE, NOFOLLOW_LINKS)
        .close();
    replaced.install(next, target);
  }

  /**
   * Saves the content before a candidate replaces it, and starts the helper that can restore it.
   */
  FileGuard backUp(Duration silence, List<String> reload, Duration reloadTimeout)
      throws IOException {
    Path target = replaced.target();
    try (InputStream old = Files.newInputStream(target, NOFOLLOW_LINKS)) {
      replaced.prepare(
          target,
          old.readAllBytes(),
          next -> Files.move(next, backup, StandardCopyOption.ATOMIC_MOVE));
    }
    RealDisk.syncNames(ReplacedFile.directoryOf(backup));
    return new FileGuard(backup, target, marker, silence, reload, reloadTimeout);
  }

  /** Replaces a candidate by the backup. Returns false if there is none. */
  boolean restore() throws IOException {
    boolean exists = Files.isRegularFile(backup, NOFOLLOW_LINKS);
    if (exists) {
      install(backup, replaced.target());
    }
    return exists;
  }

  void deleteBackup() throws IOException {
    Files.deleteIfExists(backup);
  }

  /**
   * Writes a file for a check command. It lies beside the real file, so that relative includes
   * work. It has another extension, so that no program loads it by a pattern.
   */
  Path writeForCheck(byte[] content) throws IOException {
    Path copy = marker.resolveSibling(checkPrefix + UUID.randomUUID());
    replaced.prepare(
        replaced.target(), content, next -> Files.move(next, copy, StandardCopyOption.ATOMIC_MOVE));
    return copy;
  }

  /** Deletes the files that a killed watcher wrote for its checks. */
  void deleteOldChecks() throws IOException {
    try (DirectoryStream<Path> copies =
        Files.newDirectoryStream(
            ReplacedFile.directoryOf(marker),
            it -> it.getFileName().toString().startsWith(checkPrefix))) {
      for (Path copy : copies) {
        Files.deleteIfExists(copy);
      }
    }
  }

  boolean needsReload() {
    return Files.exists(marker, NOFOLLOW_LINKS);
  }

  void reloaded() throws IOException {
    Files.deleteIfExists(marker);
  }
}
