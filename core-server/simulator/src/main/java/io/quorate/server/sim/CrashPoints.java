package io.quorate.server.sim;

import io.quorate.server.storage.file.CrashError;
import io.quorate.server.storage.file.SimDisk;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Crashes and I/O errors that wait until a process reaches a certain disk operation or effect. */
final class CrashPoints {
  private static final long MILLI = SimConfig.MILLI;

  private final Machine machine;
  private final Scheduler scheduler;
  private final int id;
  private final Xoshiro256 random;

  private boolean ioErrorInjected;

  /** The incarnation in which the disk had an I/O error, or -1. */
  private long incarnationOfIoError = -1;

  private long effectsUntilDeath = -1;
  private long downTimeAfterDeath;

  /** What the next crash does to unsynced data. Null if that is random. */
  private @Nullable UnsyncedData deathToCome;

  private int deathsToCome;
  private boolean diesChanging;

  CrashPoints(Machine machine) {
    this.machine = machine;
    scheduler = machine.scheduler();
    id = machine.id();
    random = machine.random();
  }

  /** Cancels all scheduled crashes. */
  void disarm() {
    effectsUntilDeath = -1;
    deathsToCome = 0;
    diesChanging = false;
    machine.disk().files().setHook((operation, name) -> {});
  }

  /**
   * Schedules a crash at a disk operation. If {@code unsynced} is random, a sync may fail instead.
   */
  void dieAtDiskOperation(int operations, UnsyncedData unsynced, long downTimeNanos) {
    expectDeath(unsynced, downTimeNanos);
    if (deathToCome == null && random.chance(1, 6)) {
      failAfter(SimDisk.Operation.SYNC, operations);
    } else {
      machine.disk().files().crashBefore(operations);
    }
  }

  private void expectDeath(UnsyncedData unsynced, long downTimeNanos) {
    downTimeAfterDeath = downTimeNanos;
    deathToCome = unsynced.equals(UnsyncedData.ANY) ? null : unsynced;
  }

  /**
   * Makes one operation of this kind fail after the given number of operations. The process then
   * halts.
   */
  void failAfter(SimDisk.Operation failing, int operations) {
    long target = machine.disk().files().operations() + operations;
    machine
        .disk()
        .files()
        .setHook(
            (operation, name) -> {
              if (operation == failing && machine.disk().files().operations() >= target) {
                ioErrorInjected = true;
                incarnationOfIoError = machine.incarnation();
                scheduler.coverage().hit(CoveragePoint.IO_ERROR);
                machine.disk().files().setHook((other, file) -> {});
                throw new IOException("injected: input/output error at " + failing);
              }
            });
  }

  /** Kills the process now and shortly after each of its next starts, also during recovery. */
  void dieAgainAndAgain(int times) {
    deathsToCome = times;
    machine.dieAndRestart(random.chance(1, 2), random.between(1, 100) * MILLI);
  }

  /** Kills the process when it next truncates its log or installs a history from the leader. */
  void dieAtNextChangeOfHistory() {
    diesChanging = true;
  }

  void changesHistory(CoveragePoint mark) {
    if (diesChanging) {
      diesChanging = false;
      downTimeAfterDeath = random.between(1, 600) * MILLI;
      machine.disk().files().crashBefore(random.below(8));
      scheduler.coverage().hit(mark);
    }
  }

  void dieAtEffect(int effects, UnsyncedData unsynced, long downTimeNanos) {
    expectDeath(unsynced, downTimeNanos);
    effectsUntilDeath = effects;
  }

  /** Called by the ports before each effect of a node. */
  void beforeEffect(long ofIncarnation) {
    if (ofIncarnation == incarnationOfIoError) {
      throw new Violation("S9 NothingAfterAnIoError", id, "goes on after its disk failed");
    }
    if (ofIncarnation == machine.incarnation()
        && effectsUntilDeath >= 0
        && effectsUntilDeath-- == 0) {
      scheduler.coverage().hit(CoveragePoint.DEATH_BETWEEN_EFFECTS);
      throw new CrashError("between effects");
    }
  }

  void processStarted() {
    effectsUntilDeath = -1;
    if (deathsToCome > 0) {
      deathsToCome--;
      downTimeAfterDeath = random.between(1, 50) * MILLI;
      machine.disk().files().crashBefore(random.below(20));
    }
  }

  /** Kills the process, which has reached its crash point, and restarts it later. */
  void crashed(CrashError e) {
    if (effectsUntilDeath != -1 || !e.getMessage().equals("between effects")) {
      scheduler.coverage().hit(CoveragePoint.DEATH_AT_DISK_OPERATION);
    }
    if (machine.node() == null) {
      scheduler.coverage().hit(CoveragePoint.DEATH_IN_RECOVERY);
    }
    scheduler.note("n" + id + " dies: " + e.getMessage());
    machine.die(
        deathToCome == null ? UnsyncedData.afterPowerCut(random.chance(2, 3)) : deathToCome);
    machine.restartAfter(downTimeAfterDeath);
  }

  void processDied() {
    effectsUntilDeath = -1;
  }

  boolean hasInjectedIoError() {
    return ioErrorInjected;
  }

  void forgetIoError() {
    ioErrorInjected = false;
  }
}
