package io.quorate.server.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.fuzz.FuzzInput;
import io.quorate.server.fuzz.FuzzTarget;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.Recovered;
import io.quorate.server.storage.StorageException;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Fuzzes a data directory with a superblock, an identity, segments and snapshots. Up to three files
 * are damaged, swapped or deleted, and then storage recovers.
 *
 * <p>Without {@code sealed}, storage must return all durable data or report what is missing, and
 * must invent nothing. With {@code sealed}, the checksums are recomputed, so the files are valid
 * but different. Storage then only has to start or refuse. In both cases, a second start must find
 * the same data as the first, and must keep later writes.
 */
public final class DirectoryTarget implements FuzzTarget {
  private static final int FILES_MAX = 3;
  private static final int ENTRIES = 50;

  private final boolean sealed;

  private DirectoryTarget(boolean sealed) {
    this.sealed = sealed;
  }

  /** Checksums show the damage. */
  public static DirectoryTarget damaged() {
    return new DirectoryTarget(false);
  }

  /** The checksums are recomputed after the damage. */
  public static DirectoryTarget sealed() {
    return new DirectoryTarget(true);
  }

  @Override
  public List<byte[]> seeds() {
    if (!sealed) {
      return FuzzInput.randomSeeds(120, 200);
    }
    SimDisk disk = prepare().disk;
    List<String> names = disk.files();
    return IntStream.range(0, names.size())
        .mapToObj(i -> FuzzInput.seed(disk.content(names.get(i)), 0, 0, i, 0))
        .toList();
  }

  @Override
  public long allocatedBytesMax() {
    return 64 << 20;
  }

  @Override
  public boolean run(FuzzInput input) {
    Bench bench = prepare();
    SimDisk disk = bench.disk;
    List<LogEntry> entries = new Bench(1).entries(ENTRIES, 100);
    if (input.oneIn(8)) {
      // Delete at most one file, because only the snapshots reveal a lost end of the log.
      disk.remove(input.pick(disk.files()));
    }
    for (int left = input.below(FILES_MAX); left >= 0; left--) {
      damageFile(disk, input, left == 0);
    }
    CheckReport report = StoreChecker.check(disk);
    assertThat(report.summary().lines()).isNotEmpty();
    FileStorage storage = bench.storage();
    Recovered recovered;
    try {
      recovered = storage.recover();
    } catch (StorageException e) {
      assertThat(e.getMessage()).containsPattern("history-|superblock|data directory belongs");
      assertThat(report.sound()).as("the checker's word, while: " + e.getMessage()).isFalse();
      return false;
    }
    if (!sealed) {
      nothingLostInSilence(bench, entries, recovered, report);
    }
    goesOn(bench, storage, recovered);
    return true;
  }

  private static Bench prepare() {
    Bench bench = new Bench(1);
    List<LogEntry> entries = bench.entries(ENTRIES, 100);
    FileStorage storage = bench.storage();
    storage.recover();
    storage.saveHardState(Bench.hardState(2));
    storage.append(entries.subList(0, ENTRIES - 5));
    storage.sync();
    Bench.snapshot(storage, entries.get(30));
    Bench.snapshot(storage, entries.get(40));
    storage.append(entries.subList(ENTRIES - 5, ENTRIES));
    storage.sync();
    bench.disk.kill();
    return bench;
  }

  private void damageFile(SimDisk disk, FuzzInput input, boolean isLast) {
    List<String> names = disk.files();
    String name = input.pick(names);
    if (input.oneIn(20)) {
      disk.put(name, disk.content(input.pick(names)));
      return;
    }
    byte[] damaged = sealed && isLast ? input.rest() : input.damage(disk.content(name));
    disk.put(name, sealed ? Seals.seal(name, damaged) : damaged);
  }

  private static void nothingLostInSilence(
      Bench bench, List<LogEntry> entries, Recovered recovered, CheckReport report) {
    List<Long> written = Bench.hashes(entries);
    List<Long> found = Bench.hashes(recovered);
    assertThat(Collections.indexOfSubList(written, found))
        .as("a run of what was written")
        .isNotNegative();
    // A log that begins later is one that was purged up to a snapshot.
    boolean whole = recovered.log().lastHash() == entries.get(ENTRIES - 1).chainHash();
    if (!whole || recovered.hardState() == null) {
      assertThat(bench.reports).as("words about the loss").isNotEmpty();
      assertThat(report.findings()).as("findings").isNotEmpty();
    }
    if (recovered.hardState() != null) {
      assertThat(recovered.hardState()).isEqualTo(Bench.hardState(2));
    }
  }

  /** Checks that writes still work and that the next start finds them. */
  private static void goesOn(Bench bench, FileStorage storage, Recovered recovered) {
    List<Long> expected = Bench.hashes(recovered);
    if (recovered.holes().isEmpty()) {
      assertThat(Bench.readAll(storage, recovered)).hasSize(expected.size());
    }
    long last = recovered.log().lastZxid();
    if (last < Long.MAX_VALUE - 2) {
      List<LogEntry> more = bench.after(last, recovered.log().lastHash()).entries(2, 20);
      storage.append(more);
      storage.sync();
      expected.addAll(Bench.hashes(more));
    }
    storage.close();
    Recovered again = bench.storage().recover();
    assertThat(Bench.hashes(again)).isEqualTo(expected);
    assertThat(again.holes()).hasSameSizeAs(recovered.holes());
    assertThat(again.hardState()).isEqualTo(recovered.hardState());
  }
}
