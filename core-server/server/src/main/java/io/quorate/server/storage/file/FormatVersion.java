package io.quorate.server.storage.file;

import io.quorate.server.storage.Disk;
import io.quorate.server.storage.StorageException;
import java.io.IOException;

/**
 * The version of the storage format. Each file has it after its magic: a major and a minor number
 * of two bytes each.
 *
 * <p>Readers verify the checksum before the version, so that they never confuse damage with another
 * format.
 */
final class FormatVersion {
  /** Version 1.0. */
  static final int CURRENT = 1 << 16;

  private FormatVersion() {}

  /** Throws {@link OtherFormatException} unless this build can read the version. */
  static void require(int found) {
    if (found != CURRENT) {
      throw new OtherFormatException(
          "expected storage format " + text(CURRENT) + ", found " + text(found));
    }
  }

  private static String text(int version) {
    return (version >>> 16) + "." + (version & 0xFFFF);
  }

  /** Returns the error for a data directory that is intact, but that this build cannot read. */
  static StorageException refusal(String file, IllegalArgumentException cause) {
    return new StorageException(
        "another version of Quorate wrote this data directory: "
            + cause.getMessage()
            + " in "
            + file
            + ". Nothing was changed. Start that version, or use an empty directory",
        cause);
  }

  /**
   * Throws if a log segment has another format version. Call this for a data directory without a
   * valid superblock, which the server would otherwise mistake for a wiped one.
   */
  static void requireOfLogs(Disk disk) throws IOException {
    for (String name : disk.list(Layout.ROOT)) {
      if (Layout.historyIdOf(name) >= 0) {
        for (long zxid : Layout.segments(disk, name)) {
          String segment = Layout.path(name, Layout.segment(zxid));
          try {
            requireOfSegment(disk, segment);
          } catch (OtherFormatException e) {
            throw refusal(segment, e);
          }
        }
      }
    }
  }

  /** Throws {@link OtherFormatException} if an intact header of a segment has another version. */
  static void requireOfSegment(Disk disk, String path) throws IOException {
    for (long offset : new long[] {0, SegmentHeader.COPY_OFFSET}) {
      try (Disk.File file = disk.open(path)) {
        var unused = SegmentHeader.read(file, offset);
      } catch (OtherFormatException e) {
        throw e;
      } catch (IllegalArgumentException e) {
        // A damaged header says nothing about the version.
      }
    }
  }
}
