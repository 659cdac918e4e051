package io.quorate.server.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The file operations that storage needs, on real files or on a simulated disk.
 *
 * <p>Names are relative to the data directory, with {@code /} between their parts. {@link
 * File#sync} makes data durable. {@link #syncDirectory} makes new, renamed and deleted names
 * durable. Without them, any part of the changes may survive a crash, in any order.
 */
public interface Disk {
  /**
   * Names (not paths) in a directory, in no particular order; empty if the directory does not
   * exist.
   */
  List<String> list(String directory) throws IOException;

  /** Creates a directory and its missing parents. */
  void createDirectory(String name) throws IOException;

  /** Opens an existing file for reading and writing. */
  File open(String name) throws IOException;

  /** Creates a new, empty file; fails if it exists. */
  File create(String name) throws IOException;

  /** Renames a file atomically, and replaces {@code to} if it exists. */
  void rename(String from, String to) throws IOException;

  void delete(String name) throws IOException;

  void syncDirectory(String name) throws IOException;

  /** Free space in bytes; {@link Long#MAX_VALUE} if not known. */
  long usableBytes() throws IOException;

  /** An open file. Not thread-safe, but one thread may read while another writes elsewhere. */
  interface File extends AutoCloseable {
    long length() throws IOException;

    /** Reads as many bytes as {@code into} takes; returns how many, 0 at or after the end. */
    int read(long offset, ByteBuffer into) throws IOException;

    /** Writes all remaining bytes of {@code from} at {@code offset}. */
    void write(long offset, ByteBuffer from) throws IOException;

    /** Makes content and length durable. Never repeat it after a failure: the data may be lost. */
    void sync() throws IOException;

    @Override
    void close() throws IOException;
  }
}
