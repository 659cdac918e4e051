package io.quorate.server.cli.io;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.quorate.server.config.Platform;
import io.quorate.server.storage.file.RealDisk;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Objects;

/**
 * A file that other programs read while it changes. They see its old or its new content, also after
 * a crash. It keeps its owner and its permissions, and a new one is private.
 */
public record ReplacedFile(Path file) {
  private static final int LINKS_MAX = 40;

  public ReplacedFile {
    file = file.toAbsolutePath();
  }

  public void replace(byte[] content) throws IOException {
    Path target = target();
    prepare(target, content, next -> install(next, target));
  }

  /** Moves a prepared file into the place of the target. */
  public void install(Path next, Path target) throws IOException {
    try {
      Files.move(next, target, StandardCopyOption.ATOMIC_MOVE);
    } catch (FileSystemException e) {
      throw failure(
          FailureMessages.reason(e) + ". If the file is a mount, mount its directory instead");
    }
    RealDisk.syncNames(directoryOf(target));
  }

  /** Gets the next file, and may move it. */
  public interface Use {
    void accept(Path next) throws IOException;
  }

  /** Writes the next file in a private directory, where nobody can open it too early. */
  public void prepare(Path target, byte[] content, Use use) throws IOException {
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
  public Path target() throws IOException {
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

  public static Path directoryOf(Path path) {
    return Objects.requireNonNullElse(path.getParent(), path);
  }

  public FileSystemException failure(String reason) {
    return new FileSystemException(file.toString(), null, reason);
  }
}
