package io.quorate.server.replication;

import io.quorate.data.internal.Zxid;
import io.quorate.server.base.RandomSource;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The storage of a node in the test network. Every executed effect is durable at once. It refuses
 * the same operations as real storage.
 */
final class FakeDisk {
  /** The snapshot files of all nodes, by a key that is repeated in their bytes. */
  static final class Vault {
    private final TreeMap<Long, SnapshotMeta> files = new TreeMap<>();

    long put(SnapshotMeta meta) {
      long key = files.size() + 1L;
      files.put(key, meta);
      return key;
    }
  }

  private static final int SNAPSHOT_LONGS = 100;

  private final Vault vault;
  private @Nullable HardState hardState;
  private LogIdentifiers ids = new LogIdentifiers(Zxid.NONE, 0);
  private final List<LogEntry> entries = new ArrayList<>();
  private final TreeMap<Long, Long> snapshots = new TreeMap<>();
  private final TreeSet<Long> damaged = new TreeSet<>();

  private byte[] staged = new byte[0];
  private @Nullable SnapshotMeta stagedMeta;
  private final List<LogEntry> stagedEntries = new ArrayList<>();

  FakeDisk(Vault vault) {
    this.vault = vault;
  }

  LogIdentifiers ids() {
    return ids;
  }

  @Nullable HardState hardState() {
    return hardState;
  }

  void wipe() {
    hardState = null;
    ids = new LogIdentifiers(Zxid.NONE, 0);
    entries.clear();
    snapshots.clear();
    damaged.clear();
  }

  /** Returns a copy of this disk. */
  FakeDisk copy() {
    FakeDisk copy = new FakeDisk(vault);
    copy.restore(this);
    return copy;
  }

  /** Replaces the content with that of the other disk. */
  void restore(FakeDisk other) {
    wipe();
    hardState = other.hardState;
    ids = other.ids.copy();
    entries.addAll(other.entries);
    snapshots.putAll(other.snapshots);
    damaged.addAll(other.damaged);
  }

  /** Replaces the content with this state, as an import would. */
  void importState(SnapshotMeta meta) {
    wipe();
    hardState = new HardState(meta.clusterId(), 0, Zxid.epoch(meta.zxid()), 0, null);
    ids = new LogIdentifiers(meta.zxid(), meta.chainHash());
    storeSnapshot(meta);
  }

  /** Makes the entry unreadable, but keeps its identifier. */
  void damage(long zxid) {
    if (ids.indexOf(zxid) < 0) {
      throw new AssertionError("no entry to damage: " + Zxid.format(zxid));
    }
    damaged.add(zxid);
  }

  boolean isDamaged(long zxid) {
    return damaged.contains(zxid);
  }

  /** Recovers the disk for a new process. Like real storage, it begins a new incarnation. */
  Recovered start(RandomSource random) {
    Recovered begun = recover().inNewIncarnation(random.nextLong());
    hardState = begun.hardState();
    return begun;
  }

  Recovered recover() {
    SnapshotMeta newest =
        snapshots.isEmpty() ? null : vault.files.get(snapshots.lastEntry().getValue());
    List<Recovered.Hole> holes = new ArrayList<>();
    for (long zxid : damaged) {
      holes.add(new Recovered.Hole(zxid, "disk", "damaged"));
    }
    List<LogEntry> records = new ArrayList<>(entries);
    records.removeIf(e -> e.kind() == EntryKind.COMMANDS || damaged.contains(e.zxid()));
    long millis = entries.isEmpty() ? 0 : entries.get(entries.size() - 1).timeMillis();
    return new Recovered(hardState, newest, ids.copy(), holes, records, millis);
  }

  void storeSnapshot(SnapshotMeta meta) {
    snapshots.put(meta.zxid(), vault.put(meta));
  }

  /** Executes the effect and returns its completion, or null if it has none. */
  @Nullable Input execute(Effect.Storage effect) {
    if (effect instanceof Effect.SaveHardState save) {
      hardState = save.hardState();
      return new Input.HardStateSaved();
    } else if (effect instanceof Effect.Append append) {
      append(append.entries());
      return new Input.Appended(ids.lastZxid());
    } else if (effect instanceof Effect.Truncate cut) {
      if (!ids.contains(cut.afterZxid(), cut.afterHash())) {
        throw new AssertionError("cut after what is no entry: " + cut);
      }
      ids.truncateAfter(cut.afterZxid());
      entries.removeIf(entry -> entry.zxid() > cut.afterZxid());
      damaged.tailSet(cut.afterZxid(), false).clear();
      return new Input.Truncated();
    } else if (effect instanceof Effect.Repair repair) {
      for (LogEntry entry : repair.entries()) {
        if (ids.contains(entry.zxid(), entry.chainHash())) {
          damaged.remove(entry.zxid());
        }
      }
      return new Input.Repaired();
    } else if (effect instanceof Effect.ReadLog read) {
      return new Input.LogRead(read(read.afterZxid(), read.maxBytes()));
    } else if (effect instanceof Effect.ReadSnapshotChunk read) {
      return readChunk(read);
    } else if (effect instanceof Effect.Retain retain) {
      return retain(retain.pinned());
    }
    return executeStaging(effect);
  }

  private void append(List<LogEntry> added) {
    for (LogEntry entry : added) {
      if (!entry.follows(ids.lastHash())) {
        throw new AssertionError("append does not follow: " + entry);
      }
      ids.append(entry.zxid(), entry.chainHash());
      entries.add(entry);
    }
  }

  private List<LogEntry> read(long afterZxid, int maxBytes) {
    List<LogEntry> found = new ArrayList<>();
    int bytes = 0;
    if (afterZxid != ids.baseZxid() && ids.indexOf(afterZxid) < 0) {
      return found;
    }
    for (LogEntry entry : entries) {
      if (entry.zxid() > afterZxid && (found.isEmpty() || bytes < maxBytes)) {
        if (damaged.contains(entry.zxid())) {
          if (found.isEmpty()) {
            throw new AssertionError("reads the damaged entry " + Zxid.format(entry.zxid()));
          }
          break;
        }
        found.add(entry);
        bytes += entry.bodyLength();
      }
    }
    return found;
  }

  private Input readChunk(Effect.ReadSnapshotChunk read) {
    Long key = snapshots.get(read.snapshotZxid());
    if (key == null) {
      return new Input.SnapshotChunkRead(read.offset(), null, 0, 0);
    }
    ByteBuffer file = ByteBuffer.allocate(SNAPSHOT_LONGS * 8);
    while (file.hasRemaining()) {
      file.putLong(key);
    }
    int from = (int) read.offset();
    byte[] piece = new byte[Math.min(read.maxBytes(), file.capacity() - from)];
    file.position(from).get(piece);
    return new Input.SnapshotChunkRead(read.offset(), piece, file.capacity(), key.hashCode());
  }

  private Input retain(List<Long> pinned) {
    if (!snapshots.isEmpty()) {
      long newest = snapshots.lastKey();
      snapshots.keySet().removeIf(zxid -> zxid != newest && !pinned.contains(zxid));
    }
    if (!snapshots.isEmpty() && snapshots.firstKey() > ids.baseZxid()) {
      long upTo = snapshots.firstKey();
      ids.purgeUpTo(upTo);
      entries.removeIf(entry -> entry.zxid() <= upTo);
      damaged.headSet(upTo, true).clear();
    }
    return new Input.LogPurged(ids.baseZxid());
  }

  private @Nullable Input executeStaging(Effect.Storage effect) {
    if (effect instanceof Effect.StageBegin) {
      staged = new byte[0];
      stagedMeta = null;
      stagedEntries.clear();
      return null;
    } else if (effect instanceof Effect.StageChunk chunk) {
      ByteBuffer longer = ByteBuffer.allocate(staged.length + chunk.bytes().length);
      if (chunk.offset() != staged.length) {
        throw new AssertionError("piece out of order at " + chunk.offset());
      }
      staged = longer.put(staged).put(chunk.bytes()).array();
      return new Input.StageStored(chunk.stage(), staged.length);
    } else if (effect instanceof Effect.StageSeal seal) {
      stagedMeta =
          staged.length == SNAPSHOT_LONGS * 8
              ? vault.files.get(ByteBuffer.wrap(staged).getLong())
              : null;
      return new Input.StageSealed(seal.stage(), stagedMeta);
    } else if (effect instanceof Effect.StageDrop) {
      staged = new byte[0];
      stagedMeta = null;
      stagedEntries.clear();
      return null;
    } else if (effect instanceof Effect.StageAppend append) {
      stagedEntries.addAll(append.entries());
      return null;
    } else if (effect instanceof Effect.StageSwitch change) {
      SnapshotMeta meta = stagedMeta;
      if (meta == null) {
        throw new AssertionError("switch without a sealed snapshot");
      }
      if (change.keepsLog()) {
        storeSnapshot(meta);
        return new Input.HistorySwitched(recover());
      }
      snapshots.clear();
      storeSnapshot(meta);
      ids = new LogIdentifiers(meta.zxid(), meta.chainHash());
      entries.clear();
      damaged.clear();
      append(stagedEntries);
      return new Input.HistorySwitched(recover());
    }
    throw new AssertionError("unknown " + effect);
  }
}
