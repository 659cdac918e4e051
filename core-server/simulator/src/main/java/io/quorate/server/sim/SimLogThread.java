package io.quorate.server.sim;

import io.quorate.server.base.RandomSource;
import io.quorate.server.divergence.Divergence;
import io.quorate.server.node.StorageWorker;
import io.quorate.server.replication.Effect;
import io.quorate.server.replication.Input;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.Recovered;
import io.quorate.server.storage.Storage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Simulates the log thread, which executes the node's storage work in batches. */
final class SimLogThread {
  private static final long MILLI = SimConfig.MILLI;

  private final Machine machine;
  private final Simulation simulation;
  private final Scheduler scheduler;
  private final SimConfig config;
  private final int id;
  private final Xoshiro256 random;

  private @Nullable StorageWorker worker;
  private final List<Effect.Storage> submitted = new ArrayList<>();
  private boolean storageBusy;
  private long lastDoneNanos;
  private long progressNanos;

  /** Identifies the pending work of the log thread. Work with another ticket is cancelled. */
  private long workTicket;

  SimLogThread(Machine machine) {
    this.machine = machine;
    simulation = machine.simulation();
    scheduler = machine.scheduler();
    config = machine.config();
    id = machine.id();
    random = machine.random();
  }

  void start(Storage storage) {
    worker = new StorageWorker(storage, machine.clock(), event -> {});
    storageBusy = false;
    submitted.clear();
  }

  Recovered recover(@Nullable Divergence rebuilt, RandomSource incarnations) {
    return worker.recover(rebuilt, incarnations);
  }

  boolean hasWork() {
    return storageBusy || !submitted.isEmpty();
  }

  /** For how long it has had work and completed none. */
  long stalledNanos() {
    return storageBusy ? scheduler.now() - progressNanos : 0;
  }

  /** Draws a new delay for the pending work, because the speed of the disk has changed. */
  void reschedule() {
    if (storageBusy) {
      workLater(machine.incarnation());
    }
  }

  void submit(long ofIncarnation, List<Effect.Storage> effects) {
    machine.crashes().beforeEffect(ofIncarnation);
    boolean leads = machine.leads();
    for (Effect.Storage effect : effects) {
      if (effect instanceof Effect.Append append) {
        for (Checker checker : simulation.checkers()) {
          checker.logged(machine, append.entries());
          if (leads) {
            checker.proposed(machine, append.entries());
          }
        }
      } else if (effect instanceof Effect.Truncate cut) {
        // Check now, not when the disk does the work. That may be much later, and entries that are
        // committed in between rely on other servers.
        for (Checker checker : simulation.checkers()) {
          checker.truncating(machine, cut.afterZxid());
        }
      }
    }
    submitted.addAll(effects);
    if (!storageBusy) {
      storageBusy = true;
      progressNanos = scheduler.now();
      workLater(ofIncarnation);
    }
  }

  /** Lets the log thread process all pending work as one batch, and repeats while there is more. */
  private void work(long ofIncarnation) {
    if (mustWaitForRoom()) {
      scheduler.coverage().hit(CoveragePoint.DISK_FULL_WAITS);
      machine.node().storageDone(List.of(new Input.SpaceMeasured(0)));
      machine.process().turn();
      workAfter(ofIncarnation, 100 * MILLI);
      return;
    }
    List<Effect.Storage> batch = List.copyOf(submitted);
    submitted.clear();
    scheduler
        .trace()
        .add(
            scheduler.now(),
            Trace.Kind.DISK,
            id,
            batch.size(),
            machine.disk().files().operations());
    List<Input> done = worker.execute(batch);
    if (!done.isEmpty()) {
      progressNanos = scheduler.now();
      // Keep the order, however long each handover takes.
      lastDoneNanos = Math.max(lastDoneNanos, scheduler.now() + random.below(300_000));
      machine
          .process()
          .later(
              ofIncarnation,
              lastDoneNanos - scheduler.now(),
              () -> {
                machine.node().storageDone(done);
                machine.process().turn();
              });
    }
    if (submitted.isEmpty()) {
      storageBusy = false;
      if (random.chance(1, 4)) {
        worker.settle(); // it stays idle
      }
    } else {
      workLater(ofIncarnation);
    }
  }

  /**
   * Whether the log thread must wait for space instead of failing. It does not wait if the reserve
   * should have been enough.
   */
  private boolean mustWaitForRoom() {
    long needed = 0;
    for (Effect.Storage effect : submitted) {
      if (effect instanceof Effect.Append append) {
        needed = Math.max(needed, 2L * config.segmentBytes());
        for (LogEntry entry : append.entries()) {
          needed += 256 + entry.payload().length;
        }
      }
    }
    return needed > machine.disk().files().usableBytes()
        && config.diskReserveBytes() > 0
        && !machine.disk().reserveMustHold();
  }

  private void workLater(long ofIncarnation) {
    workAfter(ofIncarnation, machine.disk().delay());
  }

  private void workAfter(long ofIncarnation, long nanos) {
    long ticket = ++workTicket;
    machine
        .process()
        .later(
            ofIncarnation,
            nanos,
            () -> {
              if (ticket == workTicket) {
                work(ofIncarnation);
              }
            });
  }
}
