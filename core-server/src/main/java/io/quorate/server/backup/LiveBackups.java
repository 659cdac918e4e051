package io.quorate.server.backup;

import io.quorate.data.Identity;
import io.quorate.data.Zxid;
import io.quorate.server.admin.BackupSource;
import io.quorate.server.audit.JournalRecorder;
import io.quorate.server.codec.SnapshotCodec;
import io.quorate.server.node.CapturedState;
import io.quorate.server.node.NodeRunner;
import io.quorate.server.node.SnapshotThread;
import io.quorate.server.replication.SnapshotMeta;
import io.quorate.server.status.NodeStatus;
import io.quorate.server.storage.file.SnapshotWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes backups of a running server. A backup has the format of a snapshot. */
public final class LiveBackups implements BackupSource {
  private static final Logger LOG = LoggerFactory.getLogger(LiveBackups.class);

  /** The servers usually agree on a state within half a second. */
  private static final long AGREEMENT_SECONDS_MAX = 5;

  private final Supplier<NodeRunner> runner;
  private final JournalRecorder recorder;

  /**
   * @param runner returns the present node, which a rebuild replaces
   */
  public LiveBackups(Supplier<NodeRunner> runner, JournalRecorder recorder) {
    this.runner = runner;
    this.recorder = recorder;
  }

  @Override
  public void write(List<Identity> client, OutputStream out) throws IOException {
    NodeRunner node = runner.get();
    try (CapturedState state = awaitState(node)) {
      SnapshotMeta meta = state.meta();
      recorder.backupBegun(client, meta.zxid());
      SnapshotWriter writer = new SnapshotWriter(out, meta);
      for (Iterator<ByteBuffer> blocks = SnapshotCodec.blocks(state.view()); blocks.hasNext(); ) {
        writer.write(blocks.next());
      }
      SnapshotThread.verify(state.view(), meta);
      writer.finish();
      LOG.info(
          "backup sent; server={} zxid={} client={}",
          node.status().replica().nodeId(),
          Zxid.format(meta.zxid()),
          client);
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
