package io.quorate.server.sim;

import io.quorate.server.codec.SnapshotCodec;
import io.quorate.server.node.SnapshotPort;
import io.quorate.server.node.SnapshotThread;
import io.quorate.server.replication.SnapshotMeta;
import io.quorate.server.statemachine.StateMachine;
import io.quorate.server.statemachine.StateView;
import io.quorate.server.storage.Storage;
import java.nio.ByteBuffer;
import java.util.Iterator;

/**
 * Simulates the snapshot thread. A write takes several steps, and the log thread may run between
 * them.
 */
final class SimSnapshotThread implements SnapshotPort {

  private final Machine machine;
  private final Scheduler scheduler;
  private final Xoshiro256 random;

  private final Storage storage;
  private final long ofIncarnation;
  private long lastDoneNanos;

  SimSnapshotThread(Machine machine, Storage storage) {
    this.machine = machine;
    scheduler = machine.scheduler();
    random = machine.random();
    this.storage = storage;
    ofIncarnation = machine.incarnation();
  }

  /** Runs the actions one at a time, in order. */
  private void next(Runnable action) {
    lastDoneNanos = Math.max(lastDoneNanos, scheduler.now()) + machine.disk().delay();
    scheduler.at(lastDoneNanos, () -> machine.process().run(ofIncarnation, action));
  }

  @Override
  public void write(StateView view, SnapshotMeta meta) {
    machine.crashes().beforeEffect(ofIncarnation);
    next(
        () -> {
          Storage.SnapshotSink sink = storage.createSnapshot(meta);
          Iterator<ByteBuffer> blocks = SnapshotCodec.blocks(view);
          writeNext(sink, blocks, view, meta);
        });
  }

  private void writeNext(
      Storage.SnapshotSink sink, Iterator<ByteBuffer> blocks, StateView view, SnapshotMeta meta) {
    if (blocks.hasNext()) {
      sink.write(blocks.next());
      next(() -> writeNext(sink, blocks, view, meta));
      return;
    }
    SnapshotThread.verify(view, meta);
    boolean counted = sink.commit();
    if (counted) {
      scheduler.coverage().hit(CoveragePoint.SNAPSHOT_TAKEN);
    }
    machine
        .process()
        .later(
            ofIncarnation,
            random.below(300_000),
            () -> {
              if (counted) {
                machine.node().snapshotWritten(meta);
              } else {
                machine.node().snapshotDropped();
              }
              machine.process().turn();
            });
  }

  @Override
  public void load(SnapshotMeta meta) {
    machine.crashes().beforeEffect(ofIncarnation);
    next(
        () -> {
          StateMachine state =
              SnapshotThread.loadNow(storage, meta, machine.settings().versions().newest());
          if (state == null) {
            return;
          }
          machine
              .process()
              .later(
                  ofIncarnation,
                  random.below(300_000),
                  () -> {
                    machine.node().stateLoaded(state);
                    machine.process().turn();
                  });
        });
  }
}
