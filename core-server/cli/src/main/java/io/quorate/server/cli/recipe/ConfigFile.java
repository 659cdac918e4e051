package io.quorate.server.cli.recipe;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.quorate.server.cli.io.FailureMessages;
import io.quorate.server.cli.io.PrivateFiles;
import io.quorate.server.cli.supervision.FileGuard;
import io.quorate.server.config.Platform;
import io.quorate.server.storage.file.RealDisk;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/**
 * The file of {@code quorate config watch}. Readers see its old or its new content, also after a
 * crash. A marker beside it records that a reload is due, so that a restart cannot skip one.
 */
final class ConfigFile {
  private static final int LINKS_MAX = 40;

  private final Path file;
  private final Path marker;
  private final Path backup;
  private final String checkPrefix;

  ConfigFile(Path path) throws IOException {
    file = path.toAbsolutePath();
    Path target = target();
    String prefix = "." + target.getFileName() + ".quorate-";
    marker = target.resolveSibling(prefix + "reload");
    backup = target.resolveSibling(prefix + "stored");
    checkPrefix = prefix + "check-";
  }

  /** Fails now if a later change could not be written. */
  void checkWritable() throws IOException {
    prepare(target(), new byte[0], next -> {});
  }

  /** Fails if all users of the machine could read a secret in the file. */
  void checkNotPublic() throws IOException {
    if (!Platform.isWindows()
        && Files.exists(file)
        && Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ)) {
      throw failure("the value contains a secret, but all users can read the file. Run chmod o-r");
    }
  }

  boolean contains(byte[] content) throws IOException {
    Path target = target();
    return Files.exists(target)
        && Files.size(target) == content.length
        && Arrays.equals(Files.readAllBytes(target), content);
  }

  void replace(byte[] content) throws IOException {
    Path target = target();
    prepare(target, content, next -> install(next, target));
  }

  private void install(Path next, Path target) throws IOException {
    FileChannel.open(marker, StandardOpenOption.CREATE, StandardOpenOption.WRITE, NOFOLLOW_LINKS)
        .close();
    try {
      Files.move(next, target, StandardCopyOption.ATOMIC_MOVE);
    } catch (FileSystemException e) {
      throw failure(
          FailureMessages.reason(e) + ". If the file is a mount, mount its directory instead");
    }
    RealDisk.syncNames(directoryOf(target));
  }

  /**
   * Saves the content before a candidate replaces it, and starts the helper that can restore it.
   */
  FileGuard backUp(Duration silence, List<String> reload, Duration reloadTimeout)
      throws IOException {
    Path target = target();
    try (InputStream old = Files.newInputStream(target, NOFOLLOW_LINKS)) {
      prepare(
          target,
          old.readAllBytes(),
          next -> Files.move(next, backup, StandardCopyOption.ATOMIC_MOVE));
    }
    RealDisk.syncNames(directoryOf(backup));
    return new FileGuard(backup, target, marker, silence, reload, reloadTimeout);
  }

  /** Replaces a candidate by the backup. Returns false if there is none. */
  boolean restore() throws IOException {
    boolean exists = Files.isRegularFile(backup, NOFOLLOW_LINKS);
    if (exists) {
      install(backup, target());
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
    prepare(target(), content, next -> Files.move(next, copy, StandardCopyOption.ATOMIC_MOVE));
    return copy;
  }

  /** Deletes the files that a killed watcher wrote for its checks. */
  void deleteOldChecks() throws IOException {
    try (DirectoryStream<Path> copies =
        Files.newDirectoryStream(
            directoryOf(marker), it -> it.getFileName().toString().startsWith(checkPrefix))) {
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

  private interface Use {
    void accept(Path next) throws IOException;
  }

  /** Writes the next file in a private directory, where nobody can open it too early. */
  private void prepare(Path target, byte[] content, Use use) throws IOException {
    Path directory;
    try {
      directory = Files.createTempDirectory(directoryOf(target), ".quorate-");
    } catch (FileSystemException e) {
      throw failure("cannot write in " + directoryOf(target) + ": " + FailureMessages.reason(e));
    }
    Path next = directory.resolve("next");
    try {
      boolean exists = Files.exists(target, NOFOLLOW_LINKS);
      if (exists && !Platform.isWindows()) {
        // Only a copy also keeps an access control list and a security label.
        Files.copy(target, next, StandardCopyOption.COPY_ATTRIBUTES, NOFOLLOW_LINKS);
        if (!Files.readAttributes(next, "unix:uid,gid,isRegularFile", NOFOLLOW_LINKS)
            .equals(Files.readAttributes(target, "unix:uid,gid,isRegularFile"))) {
          throw failure("cannot keep its owner and its group. Run as its owner or as root");
        }
        PrivateFiles.restrict(next);
      } else {
        PrivateFiles.create(next);
      }
      try (FileChannel written =
          FileChannel.open(next, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
        Channels.newOutputStream(written).write(content);
        if (exists) {
          String permissions = Platform.isWindows() ? "acl:acl" : "unix:mode";
          Files.setAttribute(next, permissions, Files.getAttribute(target, permissions));
        }
        written.force(true);
      }
      use.accept(next);
    } finally {
      Files.deleteIfExists(next);
      Files.deleteIfExists(directory);
    }
  }

  /** Follows symbolic links, also to a file that does not exist yet. */
  private Path target() throws IOException {
    Path target = file;
    for (int links = 0; Files.isSymbolicLink(target); links++) {
      if (links == LINKS_MAX) {
        throw failure("too many symbolic links");
      }
      Path link = target;
      target = link.resolveSibling(Files.readSymbolicLink(link));
      // Otherwise a user who can write in the directory could make root replace any file.
      Object owner = ownerOf(link);
      if (!owner.equals(0)
          && !owner.equals(
              ownerOf(Files.exists(target, NOFOLLOW_LINKS) ? target : directoryOf(target)))) {
        throw failure("the link " + link + " must belong to root or to the owner of " + target);
      }
    }
    if (Files.exists(target) && !Files.isRegularFile(target)) {
      throw failure("expected a regular file, found a directory or a device");
    }
    return target;
  }

  private static Object ownerOf(Path path) throws IOException {
    return Files.getAttribute(
        path, Platform.isWindows() ? "owner:owner" : "unix:uid", NOFOLLOW_LINKS);
  }

  private static Path directoryOf(Path path) {
    return Objects.requireNonNullElse(path.getParent(), path);
  }

  private FileSystemException failure(String reason) {
    return new FileSystemException(file.toString(), null, reason);
  }
}
