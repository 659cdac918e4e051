package io.quorate.server.storage.file;

import io.quorate.server.base.RandomSource;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The sparse content of one simulated file, in sectors. It tracks the visible content, the durable
 * content and the writes in between.
 *
 * <p>Each sector and the length keep every version since the last sync. A crash picks one version
 * for each sector independently. Stored sector arrays are never modified.
 */
final class SimFile {
  static final int SECTOR_BYTES = 512;
  private static final byte[] ZEROS = new byte[SECTOR_BYTES];

  private final TreeMap<Long, byte[]> seen = new TreeMap<>();
  private final TreeMap<Long, byte[]> durable = new TreeMap<>();
  private final TreeMap<Long, List<byte[]>> unsynced = new TreeMap<>();

  /** The content that each sector had before the last sync. */
  private final TreeMap<Long, byte[]> replaced = new TreeMap<>();

  private final List<Long> unsyncedLengths = new ArrayList<>();
  private long seenLength;
  private long durableLength;

  long length() {
    return seenLength;
  }

  int read(long offset, ByteBuffer into) {
    int count = (int) Math.max(0, Math.min(into.remaining(), seenLength - offset));
    for (int done = 0; done < count; ) {
      long at = offset + done;
      int within = (int) (at % SECTOR_BYTES);
      int part = Math.min(count - done, SECTOR_BYTES - within);
      into.put(seen.getOrDefault(at / SECTOR_BYTES, ZEROS), within, part);
      done += part;
    }
    return count;
  }

  void write(long offset, ByteBuffer from) {
    long at = offset;
    while (from.hasRemaining()) {
      int within = (int) (at % SECTOR_BYTES);
      int part = Math.min(from.remaining(), SECTOR_BYTES - within);
      byte[] sector = seen.getOrDefault(at / SECTOR_BYTES, ZEROS).clone();
      from.get(sector, within, part);
      put(at / SECTOR_BYTES, sector);
      at += part;
    }
    if (at > seenLength) {
      setLength(at);
    }
  }

  private void put(long number, byte[] sector) {
    seen.put(number, sector);
    unsynced.computeIfAbsent(number, key -> new ArrayList<>()).add(sector);
  }

  private void setLength(long length) {
    seenLength = length;
    unsyncedLengths.add(length);
  }

  void sync() {
    for (Map.Entry<Long, List<byte[]>> entry : unsynced.entrySet()) {
      byte[] newest = entry.getValue().get(entry.getValue().size() - 1);
      byte[] old = durable.put(entry.getKey(), newest);
      replaced.put(entry.getKey(), old == null ? ZEROS : old);
    }
    durableLength = seenLength;
    forgetUnsynced();
  }

  /**
   * Simulates a failed sync. A random part reaches the disk. The rest is marked clean, and stays
   * readable until the machine stops.
   */
  void failSync(RandomSource random) {
    settle(random, false);
  }

  /** Simulates a power failure. A random part of the unsynced data survives. */
  void crash(RandomSource random, boolean tornSectors) {
    settle(random, tornSectors);
    seen.clear();
    seen.putAll(durable);
    seenLength = durableLength;
    long beyond = (seenLength + SECTOR_BYTES - 1) / SECTOR_BYTES;
    seen.tailMap(beyond).clear();
    durable.tailMap(beyond).clear();
  }

  private void settle(RandomSource random, boolean tornSectors) {
    for (Map.Entry<Long, List<byte[]>> entry : unsynced.entrySet()) {
      List<byte[]> versions = entry.getValue();
      int chosen = (int) random.nextBelow(versions.size() + 1L);
      if (chosen < versions.size()) {
        byte[] old = durable.getOrDefault(entry.getKey(), ZEROS);
        byte[] sector = versions.get(chosen);
        boolean torn = tornSectors && random.nextBelow(8) == 0;
        durable.put(entry.getKey(), torn ? tear(old, sector, random) : sector);
      }
    }
    int chosen = (int) random.nextBelow(unsyncedLengths.size() + 1L);
    if (chosen < unsyncedLengths.size()) {
      durableLength = unsyncedLengths.get(chosen);
    }
    forgetUnsynced();
  }

  private static byte[] tear(byte[] old, byte[] sector, RandomSource random) {
    int cut = (int) random.nextBelow(SECTOR_BYTES);
    byte[] torn = sector.clone();
    if (random.nextBelow(2) == 0) {
      System.arraycopy(old, cut, torn, cut, SECTOR_BYTES - cut);
    } else {
      System.arraycopy(old, 0, torn, 0, cut);
    }
    return torn;
  }

  private void forgetUnsynced() {
    unsynced.clear();
    unsyncedLengths.clear();
  }

  /**
   * Restores the previous content of one sector, as if the device had lost an acknowledged write.
   */
  void loseWrite(RandomSource random) {
    if (!replaced.isEmpty()) {
      List<Long> numbers = new ArrayList<>(replaced.keySet());
      long number = numbers.get((int) random.nextBelow(numbers.size()));
      byte[] old = replaced.remove(number);
      seen.put(number, old);
      durable.put(number, old);
    }
  }

  /** Everything, as bytes. */
  byte[] content() {
    byte[] bytes = new byte[Math.toIntExact(seenLength)];
    read(0, ByteBuffer.wrap(bytes));
    return bytes;
  }

  /** Replaces everything, durably: damage, or a prepared file. */
  void replace(byte[] bytes) {
    seen.clear();
    durable.clear();
    replaced.clear();
    forgetUnsynced();
    seenLength = 0;
    write(0, ByteBuffer.wrap(bytes));
    seenLength = bytes.length;
    sync();
  }
}
