package io.quorate.server.backup;

import io.quorate.data.Identity;
import io.quorate.data.internal.Zxid;
import io.quorate.server.admin.BackupSource;
import io.quorate.server.audit.JournalRecorder;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.node.AlteredStateException;
import io.quorate.server.node.CapturedState;
import io.quorate.server.node.NodeRunner;
import io.quorate.server.node.ViewRevokedException;
import io.quorate.server.replication.SnapshotMeta;
import io.quorate.server.status.NodeStatus;
import io.quorate.server.storage.file.SnapshotWriter;
import io.quorate.server.threads.Threads;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes backups of a running server. A backup has the format of a snapshot.
 *
 * <p>The state goes to a temporary file at the speed of the disk, so a slow client keeps no old
 * data in memory. If the disk has no room for this file, the state goes directly to the client.
 */
public final class LiveBackups implements BackupSource {
  private static final Logger LOG = LoggerFactory.getLogger(LiveBackups.class);

  /** The servers usually agree on a state within half a second. */
  private static final long AGREEMENT_SECONDS_MAX = 5;

  private final Supplier<NodeRunner> runner;
  private final JournalRecorder recorder;
  private final ServerConfig config;
  private final LastBackup last;

  /**
   * @param runner returns the present node, which a rebuild replaces
   */
  public LiveBackups(
      Supplier<NodeRunner> runner, JournalRecorder recorder, ServerConfig config, LastBackup last) {
    this.last = last;
    this.config = config;
    this.runner = runner;
    this.recorder = recorder;
  }

  @Override
  public void write(List<Identity> client, OutputStream out) throws IOException {
    NodeRunner node = runner.get();
    Instant begun = Instant.now();
    try (CapturedState state = awaitState(node)) {
      SnapshotMeta meta = state.meta();
      recorder.backupBegun(client, meta.zxid());
      if (hasRoomFor(node.status().more().stateBytes())) {
        spool(state, out);
      } else {
        write(state, out, "The disk has no room for a copy. Free space, or read the backup faster");
      }
      last.sent(begun);
      LOG.info(
          "backup sent; server={} zxid={} client={}",
          node.status().replica().nodeId(),
          Zxid.format(meta.zxid()),
          client);
    }
  }

  @Override
  public boolean saved() throws IOException {
    return last.saved();
  }

  /** The copy must not bring the disk near its reserve, where the server would refuse writes. */
  private boolean hasRoomFor(long bytes) throws IOException {
    long usable = Files.getFileStore(config.dataDir()).getUsableSpace();
    return usable - 2 * bytes > 2 * config.storage().diskReserveBytes();
  }

  private void spool(CapturedState state, OutputStream out) throws IOException {
    CompletableFuture<Void> filled = CompletableFuture.completedFuture(null);
    try (Spool spool = new Spool(config.dataDir())) {
      filled = Threads.start("quorate-" + config.serverId() + "-spool", () -> fill(spool, state));
      spool.copyTo(out);
    } finally {
      filled.join(); // the caller closes the state, which the thread must not read any more
    }
  }

  private static void fill(Spool spool, CapturedState state) {
    IOException failure = new IOException("an error has ended the copy; see the log");
    try (state) {
      write(state, spool, "Try again when clients write less, or give the server a larger heap");
      failure = null;
    } catch (IOException e) {
      failure = e;
    } catch (AlteredStateException e) {
      failure = new IOException(e.toString(), e);
    } finally {
      spool.end(failure);
    }
  }

  /**
   * @param advice for the error if the view is revoked
   */
  private static void write(CapturedState state, OutputStream out, String advice)
      throws IOException {
    try {
      SnapshotWriter writer = new SnapshotWriter(out, state.meta());
      for (ByteBuffer block = state.nextBlock(); block != null; block = state.nextBlock()) {
        writer.write(block);
      }
      state.verify();
      writer.finish();
    } catch (ViewRevokedException e) {
      throw new IOException(e.getMessage() + ". " + advice, e);
    }
  }

  private static CapturedState awaitState(NodeRunner node) throws IOException {
    NodeStatus status = node.status();
    if (!status.serving()) {
      throw new IOException("it does not serve: " + status.more().reason());
    }
    CompletableFuture<CapturedState> state = new CompletableFuture<>();
    node.post(owned -> owned.backUp(state));
    try {
      return state.orTimeout(AGREEMENT_SECONDS_MAX, TimeUnit.SECONDS).join();
    } catch (CompletionException e) {
      throw new IOException(
          "no majority has confirmed its state within %d s; see quorate status"
              .formatted(AGREEMENT_SECONDS_MAX),
          e);
    }
  }

  @Override
  public void denied(List<Identity> client) {
    recorder.backupDenied(client);
  }
}
