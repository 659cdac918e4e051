package io.quorate.server.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.fuzz.FuzzInput;
import io.quorate.server.fuzz.FuzzTarget;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.Recovered;
import io.quorate.server.replication.SnapshotMeta;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;

/**
 * Fuzzes a snapshot file that arrives from another server in pieces of any size. Half of the files
 * have valid checksums. The existing log must stay unchanged until the snapshot is accepted.
 */
public final class ReceivedSnapshotTarget implements FuzzTarget {
  @Override
  public List<byte[]> seeds() {
    Bench bench = new Bench(1);
    FileStorage storage = bench.storage();
    storage.recover();
    List<LogEntry> entries = bench.entries(3, 20);
    storage.append(entries);
    storage.sync();
    Bench.snapshot(storage, entries.get(0));
    Bench.snapshot(storage, entries.get(2));
    return Stream.of(0, 2)
        .map(
            i -> FuzzInput.seed(Bench.snapshotFile(storage, entries.get(i).zxid()), i / 2, 100 * i))
        .toList();
  }

  @Override
  public boolean run(FuzzInput input) {
    boolean sealed = input.oneIn(2);
    int pieceBytesMax = input.below(256);
    byte[] file = input.rest();
    if (sealed) {
      Seals.sealSnapshot(ByteBuffer.wrap(file));
    }
    Bench bench = new Bench(1);
    FileStorage storage = bench.storage();
    storage.recover();
    List<LogEntry> entries = bench.entries(2, 20);
    storage.append(entries);
    storage.sync();
    storage.stageBegin();
    int offset = 0;
    for (byte[] piece : FuzzInput.pieces(file, pieceBytesMax)) {
      storage.stagePiece(offset, piece);
      offset += piece.length;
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
}
