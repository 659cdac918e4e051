package io.quorate.server.sim;

import io.quorate.data.internal.Zxid;
import io.quorate.server.replication.HardState;
import io.quorate.server.storage.file.FileStorage;
import io.quorate.server.storage.file.SimDisk;
import io.quorate.server.storage.file.SnapshotFiles;
import io.quorate.server.storage.file.StorageOptions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The disk of a {@link Machine} and its faults: it can be slow, full, damaged or replaced. */
final class MachineDisk {
  /** More than any run uses up. */
  private static final long EPOCHS_LEFT = 2_000;

  private final Machine machine;
  private final Simulation simulation;
  private final Scheduler scheduler;
  private final SimConfig config;
  private final int id;
  private final Xoshiro256 random;

  private final UnsyncedData.Chooser survivors;
  private SimDisk disk;

  /**
   * Counts how often the disk was filled, so that the end of one filling does not undo a later one.
   */
  private int fillings;

  /** Whether the filling left all voters enough space, and only their own logs have grown since. */
  private boolean reserveMustHold;

  /** Whether a history from the leader is being installed, or may have left temporary files. */
  private boolean stages;

  private long slowNanos;
  private long sickUntilNanos;
  private long sickSyncNanos;
  private long refusedWritesAtStart;

  /** An earlier content of the disk, and the hard state that it contains. */
  private record Image(Map<String, byte[]> files, @Nullable HardState hardState) {}

  private @Nullable Image image;

  MachineDisk(Machine machine) {
    this.machine = machine;
    simulation = machine.simulation();
    scheduler = machine.scheduler();
    config = machine.config();
    id = machine.id();
    random = machine.random();
    survivors = new UnsyncedData.Chooser(scheduler.random("disk/" + id));
    disk = new SimDisk(survivors);
  }

  SimDisk files() {
    return disk;
  }

  void processStarted() {
    stages = false;
    refusedWritesAtStart = disk.refusedWrites();
  }

  /** Whether a write of the current process has failed for lack of space. */
  boolean hasRefusedWrites() {
    return disk.refusedWrites() > refusedWritesAtStart;
  }

  boolean reserveMustHold() {
    return reserveMustHold;
  }

  void cutPower(UnsyncedData unsynced) {
    survivors.follow(unsynced);
    disk.crash();
    survivors.follow(UnsyncedData.ANY);
    scheduler.coverage().hit(CoveragePoint.UNSYNCED_LOST);
  }

  void erase() {
    disk = new SimDisk(survivors);
    fillings++;
    reserveMustHold = false;
  }

  /**
   * Fills the disk for the given time.
   *
   * @param reserveMustHold whether the process must survive this
   */
  void fill(long usableBytes, boolean reserveMustHold, long nanos) {
    this.reserveMustHold = reserveMustHold && !stages && machine.log().lastZxid() != 0;
    int mine = ++fillings;
    disk.fillUpTo(usableBytes);
    scheduler.coverage().hit(CoveragePoint.DISK_FILLED);
    scheduler.after(
        nanos,
        () -> {
          if (mine == fillings) {
            free();
          }
        });
  }

  void free() {
    fillings++;
    reserveMustHold = false;
    disk.setCapacityBytes(Long.MAX_VALUE);
  }

  /** Notes that a history from the leader is being staged. The reserve does not cover its space. */
  void staging() {
    stages = true;
    reserveMustHold = false;
  }

  void slowDown(long nanos) {
    slowNanos = nanos;
  }

  /**
   * Makes each operation that begins in the given time slow.
   *
   * @param syncNanos the longest additional time of an operation; 0 if none ends in that time
   */
  void sicken(long syncNanos, long nanos) {
    sickSyncNanos = syncNanos;
    sickUntilNanos = scheduler.now() + nanos;
  }

  /** Restores the normal speed for current and future disk operations. */
  void heal() {
    slowNanos = 0;
    sickUntilNanos = 0;
    machine.process().logThread().reschedule();
  }

  long delay() {
    long nanos =
        random.around(config.diskDelayNanos()) + (slowNanos == 0 ? 0 : random.around(slowNanos));
    long sickNanos = Math.max(0, sickUntilNanos - scheduler.now());
    return sickNanos == 0 || sickSyncNanos == 0
        ? nanos + sickNanos
        : nanos + Math.min(sickNanos, random.between(sickSyncNanos * 3 / 4, sickSyncNanos));
  }

  /**
   * Whether too many files are open. Only the log segments, the superblock and one snapshot may be.
   */
  boolean hasFilesLeftOpen() {
    return disk.openFiles() > disk.files().size() + 1;
  }

  List<Long> intactSnapshots() {
    return SnapshotFiles.intact(disk);
  }

  /**
   * Kills the process and damages its disk. Does nothing if the process is dead or has not
   * recovered yet. After a power failure, the identifiers of the last entries may be unsynced, and
   * damage would then look like a torn tail (ADR 0002).
   */
  void damage(DiskDamage damage, Xoshiro256 faults, long downTimeNanos) {
    String name = damage.anyFile(disk, faults);
    if (name == null || !machine.isUp()) {
      return;
    }
    machine.die(false);
    damage.strike(disk, name, faults);
    scheduler.trace().add(scheduler.now(), Trace.Kind.FAULT, id, 0, 0, damage + " in " + name);
    scheduler.coverage().hit(damage.mark());
    machine.record().damaged();
    machine.settings().forgetMembers(); // it may lose its identity
    machine.restartAfter(downTimeNanos);
  }

  /**
   * Replaces the disk with the image from the previous call. The current content becomes the next
   * image, so two copies of the directory alternate. If some server could not detect that the image
   * is old, the superblock is removed from it, as an operator would have to do.
   */
  void restoreOldImage(long downTimeNanos) {
    Image old = image;
    Map<String, byte[]> files = new TreeMap<>();
    for (String name : disk.files()) {
      files.put(name, disk.content(name));
    }
    image = new Image(files, machine.record().hardState());
    if (old == null) {
      return;
    }
    boolean proven =
        old.hardState() != null && simulation.allKnowLaterIncarnation(machine, old.hardState());
    scheduler.coverage().hit(proven ? CoveragePoint.OLD_COPY : CoveragePoint.OLD_IMAGE);
    machine.wipe(downTimeNanos);
    old.files()
        .forEach(
            (name, content) -> {
              if (proven || !name.startsWith("superblock")) {
                disk.put(name, content);
              }
            });
  }

  /** Makes the server promise one of the last possible epochs before it knows any ensemble. */
  void ageEpoch() {
    FileStorage fresh =
        new FileStorage(disk, id, new StorageOptions((int) config.segmentBytes(), 1), text -> {});
    fresh.recover();
    fresh.saveHardState(new HardState(0, 0, Zxid.EPOCH_LIMIT - EPOCHS_LEFT, 0, null));
    fresh.close();
  }
}
