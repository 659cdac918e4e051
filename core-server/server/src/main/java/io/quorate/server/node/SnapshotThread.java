package io.quorate.server.node;

import io.quorate.data.internal.Zxid;
import io.quorate.server.base.FaultHandler;
import io.quorate.server.base.NodeClock;
import io.quorate.server.codec.SnapshotLoader;
import io.quorate.server.replication.SnapshotMeta;
import io.quorate.server.request.EarlyPolicies;
import io.quorate.server.statemachine.StateMachine;
import io.quorate.server.statemachine.StateView;
import io.quorate.server.statemachine.UnreadableStateException;
import io.quorate.server.status.Observers;
import io.quorate.server.storage.Storage;
import io.quorate.server.storage.StorageException;
import io.quorate.server.threads.Worker;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The thread that writes snapshots from views and loads states from snapshots, one at a time. */
public final class SnapshotThread implements SnapshotPort, AutoCloseable {
  private final int stateMachineVersionMax;
  private final Storage storage;
  private final Consumer<Consumer<Node>> node;
  private final FaultHandler faults;
  private final SnapshotPacer pacer;
  private final NodeClock clock;
  private final Observers observers;
  private final String name;
  private final Worker executor;

  /** Ends the work in hand early. */
  private volatile boolean closing;

  /**
   * @param bytesPerSecondMax how fast a snapshot is written at most
   * @param node calls the node on its own thread
   * @param observers told of each snapshot, on this thread
   */
  public SnapshotThread(
      int nodeId,
      int stateMachineVersionMax,
      long bytesPerSecondMax,
      Storage storage,
      Consumer<Consumer<Node>> node,
      NodeClock clock,
      FaultHandler faults,
      Observers observers) {
    this.stateMachineVersionMax = stateMachineVersionMax;
    this.clock = clock;
    this.observers = observers;
    pacer = new SnapshotPacer(bytesPerSecondMax, clock);
    this.storage = storage;
    this.node = node;
    this.faults = faults;
    name = "quorate-" + nodeId + "-snapshot";
    executor = new Worker(name);
  }

  @Override
  public void write(StateView view, SnapshotMeta meta) {
    CapturedState state = new CapturedState(meta, view);
    run(
        () -> {
          try {
            boolean counts = writeNow(storage, state, this);
            node.accept(counts ? owned -> owned.snapshotWritten(meta) : Node::snapshotDropped);
          } catch (AlteredStateException e) {
            node.accept(owned -> owned.snapshotDiffers(meta, e.digest()));
          }
        });
  }

  @Override
  public void load(SnapshotMeta meta) {
    // The snapshot that is being written belongs to the old history.
    pacer.hurry();
    run(
        () -> {
          pacer.calm();
          long startNanos = clock.monotonicNanos();
          StateMachine state = loadNow(storage, meta, stateMachineVersionMax);
          if (state != null) {
            long nanos = clock.monotonicNanos() - startNanos;
            observers.forEach(each -> each.snapshotLoaded(nanos));
            node.accept(owned -> owned.stateLoaded(state));
          }
        });
  }

  /** Verifies the snapshots that the recovery did not read. */
  public void verifyFound() {
    run(storage::verifySnapshots);
  }

  private void run(Runnable work) {
    if (closing) {
      return;
    }
    executor.execute(
        () -> {
          try {
            work.run();
          } catch (Throwable e) {
            if (!closing) {
              faults.fatal(name, e);
            }
          }
        });
  }

  /**
   * Writes a snapshot on the calling thread. Returns false if its history was replaced or its view
   * was revoked meanwhile.
   *
   * @throws AlteredStateException if the written state does not have the digest of {@code meta};
   *     the snapshot is deleted then
   */
  public static boolean writeNow(Storage storage, StateView view, SnapshotMeta meta) {
    return writeNow(storage, new CapturedState(meta, view), null);
  }

  private static boolean writeNow(
      Storage storage, CapturedState state, @Nullable SnapshotThread owner) {
    SnapshotMeta meta = state.meta();
    Storage.SnapshotSink sink = storage.createSnapshot(meta);
    if (sink == null) {
      return false;
    }

    long startNanos = owner == null ? 0 : owner.clock.monotonicNanos();
    long written = 0;
    try {
      for (ByteBuffer block = state.nextBlock(); block != null; block = state.nextBlock()) {
        if (owner != null
            && (owner.closing || !owner.pacer.await(written, startNanos, state::isUrgent))) {
          sink.abort();
          return false;
        }
        written += block.remaining();
        sink.write(block);
      }
      state.verify();
    } catch (ViewRevokedException e) {
      sink.abort();
      return false;
    } catch (AlteredStateException e) {
      sink.abort();
      throw e;
    }
    boolean counts = sink.commit();
    if (counts && owner != null) {
      owner.tellWritten(meta.zxid(), written, startNanos);
    }
    return counts;
  }

  private void tellWritten(long zxid, long bytes, long startNanos) {
    long nanos = clock.monotonicNanos() - startNanos;
    observers.forEach(each -> each.snapshotWritten(zxid, bytes, nanos));
  }

  /**
   * Compares the digest with one computed from the data of the view. Called after the view was
   * written, so that it also finds memory that was altered during that time.
   *
   * @throws AlteredStateException if they differ
   */
  public static void verify(StateView view, SnapshotMeta meta) {
    long digest = view.digestAnew();
    if (digest != meta.digest()) {
      throw new AlteredStateException(meta, digest);
    }
  }

  /**
   * Loads a stored snapshot on the calling thread, and checks its digest. Returns null if its
   * history was replaced meanwhile; the node then asks for the new one.
   *
   * @param stateMachineVersionMax the newest version of the state machine that the server supports
   */
  public static @Nullable StateMachine loadNow(
      Storage storage, SnapshotMeta meta, int stateMachineVersionMax) {
    SnapshotLoader loader = new SnapshotLoader(stateMachineVersionMax);
    try (Storage.SnapshotSource source = storage.openSnapshot(meta.zxid())) {
      if (source == null) {
        return null;
      }
      for (ByteBuffer block = source.next(); block != null; block = source.next()) {
        loader.accept(block);
      }
    }
    StateMachine state;
    try {
      state = loader.finish();
    } catch (UnreadableStateException e) {
      throw unreadable(meta, String.valueOf(e.getMessage()));
    }
    if (EarlyPolicies.areIn(state)) {
      throw unreadable(meta, "this build would ignore the policies in " + EarlyPolicies.FOLDER);
    }
    if (state.appliedZxid() != meta.zxid() || state.digest() != meta.digest()) {
      throw new StorageException(
          "snapshot of 0x%x with digest %x holds the state of 0x%x with digest %x"
              .formatted(meta.zxid(), meta.digest(), state.appliedZxid(), state.digest()));
    }
    return state;
  }

  private static NodeHaltedException unreadable(SnapshotMeta meta, String problem) {
    return new NodeHaltedException(
        "The snapshot at %s is intact, but %s. %s"
            .formatted(Zxid.format(meta.zxid()), problem, UnreadableStateException.WAY_OUT));
  }

  /** Gives up the present work, and waits for the end of the thread. */
  @Override
  public void close() {
    closing = true;
    pacer.hurry();
    executor.call(() -> true).join();
    executor.close();
  }
}
