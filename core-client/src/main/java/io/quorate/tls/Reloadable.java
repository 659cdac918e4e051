package io.quorate.tls;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A value that comes from files and follows their changes. If changed files are invalid, it logs a
 * warning and keeps the last valid value.
 *
 * <p>It compares the contents, because Kubernetes replaces a mounted secret by moving a link.
 * Thread-safe.
 */
public final class Reloadable<T> {
  private static final Logger LOG = LoggerFactory.getLogger(Reloadable.class);

  private static final int FILE_BYTES_MAX = 8 << 20;

  private final List<Path> files;
  private final Supplier<T> loader;
  private volatile T value;

  /** The contents at the last look; empty if a file could not be read. Guarded by this. */
  private List<ByteBuffer> contents;

  /**
   * Loads the first value.
   *
   * @param loader throws {@link IllegalArgumentException} if the files are invalid
   * @throws IllegalArgumentException if a file is unreadable or invalid; the message names it
   */
  public Reloadable(List<Path> files, Supplier<T> loader) {
    this.files = files;
    this.loader = loader;
    contents = contents();
    value = loader.get();
  }

  /** Returns the value without reading a file. */
  public T get() {
    return value;
  }

  /** Reads the files, and returns their value. Blocks while it reads. */
  public synchronized T refresh() {
    List<ByteBuffer> now = contents();
    if (!now.equals(contents)) {
      contents = now;
      try {
        value = loader.get();
        LOG.info("Reloaded {}.", files);
      } catch (IllegalArgumentException e) {
        LOG.warn("The previous contents of {} stay in use. {}", files, e.getMessage());
      }
    }
    return value;
  }

  private List<ByteBuffer> contents() {
    try {
      return files.stream().map(file -> ByteBuffer.wrap(read(file))).toList();
    } catch (IllegalArgumentException e) {
      return List.of(); // the loader reports the reason
    }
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
