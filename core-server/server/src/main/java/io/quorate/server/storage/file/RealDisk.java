package io.quorate.server.storage.file;

import io.quorate.server.config.Platform;
import io.quorate.server.storage.Disk;
import io.quorate.server.storage.StorageException;
import java.io.File;
import java.io.FilenameFilter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The files in a real directory, which is locked against other servers. A new directory gets mode
 * 0700. An existing one loses the permissions of other users, and keeps those of its group.
 */
public final class RealDisk implements Disk, AutoCloseable {
  static final String LOCK = "lock";

  private static final int OTHERS = 0007;
  private static final int STICKY = 01000;

  private final Path root;

  /** Null if the disk is read-only. */
  private final @Nullable FileChannel lockFile;

  /** Kept, because the lookup reads the table of all mounts. */
  private volatile @Nullable FileStore store;

  private RealDisk(Path root, @Nullable FileChannel lockFile) {
    this.root = root;
    this.lockFile = lockFile;
  }

  /**
   * Creates the directory if it does not exist, and locks it.
   *
   * @throws StorageException if it is in use, or can't be used
   */
  public static RealDisk open(Path directory) {
    FileChannel channel = null;
    try {
      Path absolute = directory.toAbsolutePath();
      if (!Files.isDirectory(absolute)) {
        Files.createDirectories(absolute);
        protect(absolute);
      }
      Path root = absolute.toRealPath();
      channel =
          FileChannel.open(root.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      if (!tryLock(channel)) {
        channel.close();
        throw new StorageException(directory + " is in use by another server");
      }
      hide(root);
      return new RealDisk(root, channel);
    } catch (AccessDeniedException e) {
      throw new StorageException(
          "data directory %s can't be used: this process may not write %s. Make its user the owner of the directory or the volume"
              .formatted(directory, e.getFile()),
          e);
    } catch (IOException e) {
      throw new StorageException("data directory " + directory + " can't be used: " + e, e);
    }
  }

  /** Opens a directory without a lock. All changes fail. */
  public static Disk openReadOnly(Path directory) {
    if (!Files.isDirectory(directory)) {
      throw new StorageException("a data directory expected, found none at " + directory);
    }
    return new RealDisk(directory.toAbsolutePath().normalize(), null);
  }

  /**
   * Whether a server uses the directory. Do not call this in the process of that server: POSIX
   * systems release a lock when the process closes any channel of the file.
   */
  public static boolean isInUse(Path directory) {
    Path lock = directory.resolve(LOCK);
    if (!Files.isReadable(lock)) {
      return false;
    }
    try (FileChannel channel = FileChannel.open(lock, StandardOpenOption.READ);
        FileLock shared = channel.tryLock(0, Long.MAX_VALUE, true)) {
      return shared == null;
    } catch (OverlappingFileLockException e) {
      return true;
    } catch (IOException e) {
      throw new StorageException("lock of " + directory + " can't be tried: " + e, e);
    }
  }

  /** Whether the directory has data of a server or of an import. */
  public static boolean isInitialized(Path directory) {
    return Files.exists(directory.resolve(Layout.SUPERBLOCK)) || isBeingImported(directory);
  }

  /** Whether an import into the directory is under way, or was interrupted. */
  public static boolean isBeingImported(Path directory) {
    return Files.exists(directory.resolve(Layout.IMPORTING));
  }

  /** Returns the file that keeps every server from starting with the directory, if it exists. */
  public static Path retiredFile(Path directory) {
    return directory.resolve(Layout.RETIRED);
  }

  /** Whether the directory has a log or a snapshot. A server that has only waited has neither. */
  public static boolean hasHistory(Path directory) {
    return logBytes(directory) + snapshotBytes(directory) > 0;
  }

  /** Size of all log segments; -1 if the directory can't be read. */
  public static long logBytes(Path directory) {
    return bytes(directory, (history, name) -> Layout.isSegment(name));
  }

  /** Size of all snapshots; -1 if the directory can't be read. */
  public static long snapshotBytes(Path directory) {
    return bytes(directory, (history, name) -> Layout.isSnapshot(name));
  }

  private static long bytes(Path directory, FilenameFilter counts) {
    java.io.File[] histories =
        directory.toFile().listFiles((root, name) -> Layout.historyIdOf(name) >= 0);
    if (histories == null) {
      return -1;
    }
    long bytes = 0;
    for (java.io.File history : histories) {
      java.io.File[] files = history.listFiles(counts);
      for (java.io.File file : files == null ? new java.io.File[0] : files) {
        bytes += file.length(); // 0 if it was deleted meanwhile
      }
    }
    return bytes;
  }

  private static boolean tryLock(FileChannel channel) throws IOException {
    try {
      FileLock lock = channel.tryLock();
      return lock != null;
    } catch (OverlappingFileLockException e) {
      return false;
    }
  }

  private static void protect(Path root) throws IOException {
    PosixFileAttributeView view = Files.getFileAttributeView(root, PosixFileAttributeView.class);
    if (view != null) {
      view.setPermissions(PosixFilePermissions.fromString("rwx------"));
    }
  }

  /**
   * The root of a volume can belong to another user, or be shared like {@code /tmp}. So the
   * directories with the data are closed too.
   */
  private static void hide(Path root) throws IOException {
    try (DirectoryStream<Path> histories =
        Files.newDirectoryStream(
            root, it -> Layout.historyIdOf(it.getFileName().toString()) >= 0)) {
      for (Path history : histories) {
        // Data of another user, who has given our group access, can be closed only at the root.
        if (!closeToOthers(history) && !closeToOthers(root)) {
          throw new StorageException(
              "all users can read %s, and this process may not change that. Run chmod o-rwx on it"
                  .formatted(history));
        }
      }
    }
    var unused = closeToOthers(root);
  }

  /** Returns whether other users have no access to a directory now. */
  private static boolean closeToOthers(Path directory) throws IOException {
    if (!directory.getFileSystem().supportedFileAttributeViews().contains("unix")) {
      return true;
    }
    int mode = (int) Files.getAttribute(directory, "unix:mode");
    if ((mode & OTHERS) == 0 || (mode & STICKY) != 0) {
      return (mode & OTHERS) == 0;
    }
    try {
      Files.setAttribute(directory, "unix:mode", mode & ~OTHERS);
      return true;
    } catch (FileSystemException e) {
      return false;
    }
  }

  /** Refuses names outside the directory. */
  private Path path(String name) {
    Path path = root.resolve(name).normalize();
    if (!path.startsWith(root)) {
      throw new StorageException("a name inside the data directory expected, found " + name);
    }
    return path;
  }

  /** Refuses changes if the disk is read-only. */
  private Path changing(String name) throws IOException {
    if (lockFile == null) {
      throw new IOException("change of " + name + " refused: opened for reading only");
    }
    return path(name);
  }

  @Override
  public List<String> list(String directory) throws IOException {
    Path path = path(directory);
    List<String> names = new ArrayList<>();
    if (Files.isDirectory(path)) {
      try (Stream<Path> children = Files.list(path)) {
        children.forEach(child -> names.add(child.getFileName().toString()));
      }
    }
    return names;
  }

  @Override
  public void createDirectory(String name) throws IOException {
    var unused = closeToOthers(Files.createDirectories(changing(name)));
  }

  @Override
  public File open(String name) throws IOException {
    StandardOpenOption[] options =
        lockFile == null
            ? new StandardOpenOption[] {StandardOpenOption.READ}
            : new StandardOpenOption[] {StandardOpenOption.READ, StandardOpenOption.WRITE};
    return new OpenFile(name, FileChannel.open(path(name), options));
  }

  @Override
  public File create(String name) throws IOException {
    return new OpenFile(
        name,
        FileChannel.open(
            changing(name),
            StandardOpenOption.CREATE_NEW,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE));
  }

  @Override
  public void rename(String from, String to) throws IOException {
    Files.move(changing(from), changing(to), StandardCopyOption.ATOMIC_MOVE);
  }

  @Override
  public void delete(String name) throws IOException {
    Files.delete(changing(name));
  }

  @Override
  public void syncDirectory(String name) throws IOException {
    syncNames(path(name));
  }

  /**
   * Makes the names in a directory durable, after a file was created, renamed or deleted. On
   * Windows it does nothing, because Java cannot open a directory there.
   */
  public static void syncNames(Path directory) throws IOException {
    if (!Platform.isWindows()) {
      try (FileChannel names = FileChannel.open(directory, StandardOpenOption.READ)) {
        names.force(true);
      }
    }
  }

  @Override
  public long usableBytes() throws IOException {
    FileStore known = store;
    if (known == null) {
      known = Files.getFileStore(root);
      store = known;
    }
    return known.getUsableSpace();
  }

  /** Releases the lock of the directory. */
  @Override
  public void close() {
    try {
      if (lockFile != null) {
        lockFile.close();
      }
    } catch (IOException e) {
      throw new StorageException("lock of " + root + " can't be released: " + e, e);
    }
  }

  /** An open file; its errors name it. */
  private static final class OpenFile implements File {
    private final String name;
    private final FileChannel channel;

    OpenFile(String name, FileChannel channel) {
      this.name = name;
      this.channel = channel;
    }

    @Override
    public long length() throws IOException {
      return channel.size();
    }

    @Override
    public int read(long offset, ByteBuffer into) throws IOException {
      try {
        return Math.max(0, channel.read(into, offset));
      } catch (IOException e) {
        throw new IOException("read of %s at offset %d: %s".formatted(name, offset, e), e);
      }
    }

    @Override
    public void write(long offset, ByteBuffer from) throws IOException {
      long at = offset;
      try {
        while (from.hasRemaining()) {
          at += channel.write(from, at);
        }
      } catch (IOException e) {
        throw new IOException("write of %s at offset %d: %s".formatted(name, at, e), e);
      }
    }

    @Override
    public void sync() throws IOException {
      try {
        channel.force(false);
      } catch (IOException e) {
        throw new IOException("sync of %s: %s".formatted(name, e), e);
      }
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }
}
