package io.quorate.server.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.fuzz.Damage;
import io.quorate.server.fuzz.FuzzTarget;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.Recovered;
import io.quorate.server.replication.SnapshotMeta;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * Fuzzes a snapshot file that arrives from another server in pieces of any size. Half of the files
 * have valid checksums. The existing log must stay unchanged until the snapshot is accepted.
 */
public final class ReceivedSnapshotTarget implements FuzzTarget {
  private final List<byte[]> valid;

  public ReceivedSnapshotTarget() {
    Bench bench = new Bench(1);
    FileStorage storage = bench.storage();
    storage.recover();
    List<LogEntry> entries = bench.entries(3, 20);
    storage.append(entries);
    storage.sync();
    Bench.snapshot(storage, entries.get(0));
    Bench.snapshot(storage, entries.get(2));
    valid =
        List.of(
            Bench.snapshotFile(storage, entries.get(0).zxid()),
            Bench.snapshotFile(storage, entries.get(2).zxid()));
  }

  @Override
  public String name() {
    return "received-snapshot";
  }

  @Override
  public int casesInBuild() {
    return 300;
  }

  @Override
  public boolean run(Damage damage) {
    byte[] file = damage.of(valid);
    if (damage.random().nextBoolean()) {
      Seals.sealSnapshot(ByteBuffer.wrap(file));
    }
    Bench bench = new Bench(1);
    FileStorage storage = bench.storage();
    storage.recover();
    List<LogEntry> entries = bench.entries(2, 20);
    storage.append(entries);
    storage.sync();
    storage.stageBegin();
    int piece = 1 + damage.random().nextInt(file.length + 1);
    for (int from = 0; from < file.length; from += piece) {
      storage.stagePiece(from, Arrays.copyOfRange(file, from, Math.min(file.length, from + piece)));
    }
    SnapshotMeta meta = storage.stageSeal();
    if (meta == null) {
      storage.stageDrop();
      storage.close();
      assertThat(Bench.hashes(bench.storage().recover())).isEqualTo(Bench.hashes(entries));
      return false;
    }
    Recovered switched = storage.stageSwitch();
    storage.close();
    assertThat(switched.snapshot()).isEqualTo(meta);
    assertThat(bench.storage().recover().snapshot()).isEqualTo(meta);
    return true;
  }

  @Override
  public String toString() {
    return name();
  }
}
