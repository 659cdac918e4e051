package io.quorate.tls;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A value that comes from files and follows their changes. If changed files are invalid, it logs a
 * warning, reports a {@link #problem} and uses a fallback.
 *
 * <p>It compares the contents, because Kubernetes replaces a mounted secret by moving a link.
 * Thread-safe.
 */
public final class Reloadable<T> {
  private static final Logger LOG = LoggerFactory.getLogger(Reloadable.class);

  private static final int FILE_BYTES_MAX = 8 << 20;

  private final List<Path> files;
  private final Supplier<T> loader;
  private final UnaryOperator<T> fallback;
  private volatile T value;
  private volatile String problem = "";

  /** The files at the last read. Guarded by this. */
  private List<Version> versions;

  /**
   * One state of a file.
   *
   * @param modified shows that the file was written again while the loader read it
   */
  private record Version(@Nullable FileTime modified, @Nullable ByteBuffer contents) {
    static final Version UNREADABLE = new Version(null, null);
  }

  /**
   * Loads the first value. Files that become invalid leave the last valid value in use.
   *
   * @param loader throws {@link IllegalArgumentException} if the files are invalid
   * @throws IllegalArgumentException if a file is unreadable or invalid; the message names it
   */
  public Reloadable(List<Path> files, Supplier<T> loader) {
    this(files, loader, previous -> previous);
  }

  /**
   * Loads the first value of files that grant access. The previous value must not replace these,
   * because it may grant something that the change was meant to revoke.
   *
   * @param fallback gets the previous value, and returns the value of invalid or unreadable files
   */
  public Reloadable(List<Path> files, Supplier<T> loader, UnaryOperator<T> fallback) {
    this.files = files;
    this.loader = loader;
    this.fallback = fallback;
    versions = Objects.requireNonNullElse(versions(), List.of());
    value = loader.get();
  }

  /** Returns the value without reading a file. */
  public T get() {
    return value;
  }

  /** Returns what the last {@link #refresh} found wrong with a file; empty if nothing. */
  public String problem() {
    return problem;
  }

  /** Reads the files, and returns their value. Blocks while it reads. */
  public synchronized T refresh() {
    List<Version> now = versions();
    if (now == null) {
      problem = files + ": the operating system cannot read now, so changes have no effect";
      versions = List.of();
    } else if (!now.equals(versions)) {
      try {
        value = loader.get();
        problem = "";
        LOG.info("Reloaded {}.", files);
      } catch (IllegalArgumentException e) {
        value = fallback.apply(value);
        problem = String.valueOf(e.getMessage());
        LOG.warn("A changed file is invalid. Correct it. {}", problem);
      }
      versions = now;
    }
    return value;
  }

  /**
   * Returns null if reading fails although the files are in order, for example for lack of file
   * descriptors. Clients can cause that, so it must not revoke anything.
   */
  private @Nullable List<Version> versions() {
    List<Version> found = new ArrayList<>();
    for (Path file : files) {
      try {
        found.add(new Version(Files.getLastModifiedTime(file), ByteBuffer.wrap(read(file))));
      } catch (IOException | IllegalArgumentException e) {
        if (e.getCause() instanceof FileSystemException cause
            && !(cause instanceof NoSuchFileException)
            && Files.isRegularFile(file)
            && Files.isReadable(file)) {
          return null;
        }
        found.add(Version.UNREADABLE); // the loader reports the reason
      }
    }
    return found;
  }

  /**
   * Reads a small file.
   *
   * @throws IllegalArgumentException if that fails; the message names the file
   */
  public static byte[] read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(FILE_BYTES_MAX + 1);
      if (bytes.length > FILE_BYTES_MAX) {
        throw new IllegalArgumentException(file + ": expected at most 8 MiB, found more");
      }
      return bytes;
    } catch (NoSuchFileException e) {
      throw new IllegalArgumentException(file + ": expected a file, found none", e);
    } catch (IOException e) {
      throw new IllegalArgumentException(file + ": expected a readable file, found " + e, e);
    }
  }
}
