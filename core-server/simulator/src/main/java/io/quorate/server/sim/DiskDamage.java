package io.quorate.server.sim;

import io.quorate.server.storage.file.SimDisk;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The kinds of damage that durable data can suffer while its server is down. */
enum DiskDamage {
  /** Some bits flip, or some bytes become zeros. */
  ROT(CoveragePoint.ROT) {
    @Override
    void strike(SimDisk disk, String name, Xoshiro256 random) {
      boolean zero = random.chance(1, 2);
      disk.alter(
          name,
          bytes -> {
            int offset = used(bytes, random);
            int count =
                random.chance(1, 2)
                    ? 1
                    : Math.min(bytes.length - offset, (int) random.between(1, 64));
            for (int i = offset; i < offset + count; i++) {
              bytes[i] = zero ? 0 : (byte) (bytes[i] ^ 1 << random.below(8));
            }
            return bytes;
          });
    }
  },
  /** A bit flips among the newest entries of the log. */
  ROT_AT_END(CoveragePoint.ROT) {
    @Override
    boolean mayStrike(List<String> files, String name) {
      int next = files.indexOf(name) + 1;
      return name.endsWith(SEGMENT_END)
          && (next == files.size() || !files.get(next).endsWith(SEGMENT_END));
    }

    @Override
    void strike(SimDisk disk, String name, Xoshiro256 random) {
      disk.alter(
          name,
          bytes -> {
            int end = bytes.length;
            while (end > 1 && bytes[end - 1] == 0) {
              end--;
            }
            bytes[end - 1 - random.below(Math.min(end, SECTOR_BYTES))] ^= 1;
            return bytes;
          });
    }
  },
  /** A whole sector reads as zeros. */
  ZEROED_SECTOR(CoveragePoint.ZEROED_SECTOR) {
    @Override
    void strike(SimDisk disk, String name, Xoshiro256 random) {
      disk.alter(
          name,
          bytes -> {
            int start = sector(bytes, random);
            Arrays.fill(bytes, start, Math.min(bytes.length, start + SECTOR_BYTES), (byte) 0);
            return bytes;
          });
    }
  },
  /** The device acknowledged a write but never performed it. */
  LOST_WRITE(CoveragePoint.LOST_WRITE) {
    @Override
    void strike(SimDisk disk, String name, Xoshiro256 random) {
      disk.loseWrite(name);
    }
  },
  /** A sector with valid data was written at the wrong offset. */
  MISDIRECTED_WRITE(CoveragePoint.MISDIRECTED_WRITE) {
    @Override
    void strike(SimDisk disk, String name, Xoshiro256 random) {
      disk.alter(
          name,
          bytes -> {
            int from = sector(bytes, random);
            int to = sector(bytes, random);
            int count = Math.min(SECTOR_BYTES, bytes.length - Math.max(from, to));
            System.arraycopy(bytes, from, bytes, to, count);
            return bytes;
          });
    }
  },
  /** A file is gone. */
  MISSING_FILE(CoveragePoint.MISSING_FILE) {
    @Override
    void strike(SimDisk disk, String name, Xoshiro256 random) {
      disk.remove(name);
    }
  };

  private static final int SECTOR_BYTES = 512;
  private static final String SEGMENT_END = ".seg";

  private final CoveragePoint mark;

  DiskDamage(CoveragePoint mark) {
    this.mark = mark;
  }

  static DiskDamage ofWord(String word) {
    return valueOf(word.toUpperCase(Locale.ROOT).replace('-', '_'));
  }

  /** The name of this damage in a scenario. */
  String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  CoveragePoint mark() {
    return mark;
  }

  /**
   * Whether this damage can affect the given file.
   *
   * @param files all files, sorted by name
   */
  boolean mayStrike(List<String> files, String name) {
    return true;
  }

  abstract void strike(SimDisk disk, String name, Xoshiro256 random);

  private static int sector(byte[] bytes, Xoshiro256 random) {
    return used(bytes, random) / SECTOR_BYTES * SECTOR_BYTES;
  }

  /** Tries to find an offset that holds data, because files are mostly empty. */
  private static int used(byte[] content, Xoshiro256 random) {
    int offset = random.below(content.length);
    for (int i = 0; i < 20 && content[offset] == 0; i++) {
      offset = random.below(content.length);
    }
    return offset;
  }

  /** Returns a non-empty file that this damage can affect, or null. */
  @Nullable String anyFile(SimDisk disk, Xoshiro256 random) {
    List<String> all = disk.files();
    List<String> files = new ArrayList<>(all);
    files.removeIf(name -> disk.content(name).length == 0 || !mayStrike(all, name));
    return files.isEmpty() ? null : files.get(random.below(files.size()));
  }
}
