package io.quorate.server.sim;

import io.quorate.server.replication.HardState;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.Recovered;
import io.quorate.server.replication.SnapshotMeta;
import io.quorate.server.storage.Storage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a server's storage and reports each call before and after the real storage executes it. The
 * simulator therefore knows the durable log even if the server dies during a call.
 */
final class ObservedStorage implements Storage {
  private final Storage storage;
  private final Machine machine;
  private final Simulation simulation;
  private final Scheduler scheduler;

  ObservedStorage(Storage storage, Machine machine) {
    this.storage = storage;
    this.machine = machine;
    simulation = machine.simulation();
    scheduler = machine.scheduler();
  }

  @Override
  public Recovered recover(long trustedZxid) {
    Recovered found = storage.recover(trustedZxid);
    recovered(found);
    return found;
  }

  @Override
  public void saveHardState(HardState hardState) {
    storage.saveHardState(hardState);
    for (Checker checker : simulation.checkers()) {
      checker.promised(machine, hardState);
    }
    machine.record().promised(hardState);
  }

  @Override
  public void append(List<LogEntry> entries) {
    simulation.oracle().saw(entries);
    storage.append(entries);
    machine.log().wrote(entries);
  }

  @Override
  public void sync() {
    storage.sync();
    machine.log().synced();
    scheduler
        .trace()
        .add(
            scheduler.now(),
            Trace.Kind.DURABLE,
            machine.id(),
            machine.log().lastZxid(),
            machine.log().lastHash());
  }

  @Override
  public void settle() {
    storage.settle();
  }

  @Override
  public void truncateAfter(long afterZxid, long afterHash) {
    machine.crashes().changesHistory(CoveragePoint.DEATH_AT_TRUNCATION);
    machine.record().truncating(afterZxid);
    storage.truncateAfter(afterZxid, afterHash);
    scheduler.coverage().hit(CoveragePoint.TRUNCATION);
    machine.record().truncated(afterZxid);
    traceLog("truncated");
  }

  @Override
  public void repair(List<LogEntry> entries) {
    storage.repair(entries);
    machine.record().repaired(entries);
    scheduler.coverage().hit(CoveragePoint.REPAIRED);
    scheduler
        .trace()
        .add(scheduler.now(), Trace.Kind.DURABLE, machine.id(), entries.size(), 0, "repaired");
  }

  @Override
  public List<LogEntry> read(long afterZxid, int maxBytes) {
    return storage.read(afterZxid, maxBytes);
  }

  @Override
  public @Nullable Piece readSnapshotPiece(long snapshotZxid, long offset, int maxBytes) {
    return storage.readSnapshotPiece(snapshotZxid, offset, maxBytes);
  }

  @Override
  public void stageBegin() {
    machine.disk().staging();
    storage.stageBegin();
  }

  @Override
  public void stagePiece(long offset, byte[] bytes) {
    storage.stagePiece(offset, bytes);
  }

  @Override
  public @Nullable SnapshotMeta stageSeal() {
    return storage.stageSeal();
  }

  @Override
  public void stageDrop() {
    storage.stageDrop();
  }

  @Override
  public void stageAppend(List<LogEntry> entries) {
    simulation.oracle().saw(entries);
    storage.stageAppend(entries);
  }

  @Override
  public Recovered stageSwitch() {
    machine.crashes().changesHistory(CoveragePoint.DEATH_AT_INSTALLATION);
    machine.record().switching();
    Recovered installed = storage.stageSwitch();
    scheduler.coverage().hit(CoveragePoint.SNAPSHOT_INSTALLED);
    for (Checker checker : simulation.checkers()) {
      checker.replacing(machine, installed);
    }
    machine.record().switched(installed);
    traceLog("installed");
    return installed;
  }

  @Override
  public Recovered stageAdopt() {
    machine.crashes().changesHistory(CoveragePoint.DEATH_AT_INSTALLATION);
    Recovered found = storage.stageAdopt();
    recovered(found);
    return found;
  }

  @Override
  public long retain(List<Long> pinned) {
    List<Long> intactBefore = machine.disk().intactSnapshots();
    long baseZxid = storage.retain(pinned);
    List<Long> intact = machine.disk().intactSnapshots();
    for (Checker checker : simulation.checkers()) {
      checker.retained(machine, intactBefore, intact, baseZxid);
    }
    return baseZxid;
  }

  @Override
  public long usableBytes() {
    return storage.usableBytes();
  }

  @Override
  public void verifySnapshots() {
    storage.verifySnapshots();
  }

  @Override
  public SnapshotSink createSnapshot(SnapshotMeta meta) {
    return storage.createSnapshot(meta);
  }

  @Override
  public @Nullable SnapshotSource openSnapshot(long zxid) {
    return storage.openSnapshot(zxid);
  }

  @Override
  public void close() {
    storage.close();
  }

  private void recovered(Recovered found) {
    if (machine.record().findsItselfWiped(found)) {
      return;
    }
    for (Checker checker : simulation.checkers()) {
      checker.recovered(machine, found);
    }
    machine.record().recovered(found);
    traceLog("recovered");
  }

  private void traceLog(String event) {
    scheduler
        .trace()
        .add(
            scheduler.now(),
            Trace.Kind.DURABLE,
            machine.id(),
            machine.log().lastZxid(),
            machine.log().lastHash(),
            event);
  }
}
