package io.quorate.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.server.faults.CapturedLog;
import io.quorate.server.statemachine.StateView;
import io.quorate.server.storage.Disk;
import io.quorate.server.storage.file.ForwardingDisk;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: a snapshot on a disk that hangs keeps no old state alive, and is repeated later. Method:
 * the disk of server 1 blocks the snapshot thread while a client rewrites all znodes.
 */
@Tag("slow")
class SlowSnapshotTest extends ServerFixture {
  private static final int ZNODES = 20;
  private static final byte[] DATA = new byte[500_000];

  private final AtomicBoolean blocked = new AtomicBoolean();
  private final CompletableFuture<Boolean> unblocked = new CompletableFuture<>();

  @Override
  Disk disk(int id, Disk disk) {
    return id != 1
        ? disk
        : new ForwardingDisk(disk) {
          @Override
          public File create(String name) throws IOException {
            return new ForwardingFile(super.create(name)) {
              @Override
              public void write(long offset, ByteBuffer from) throws IOException {
                if (offset > DATA.length && Thread.currentThread().getName().endsWith("snapshot")) {
                  blocked.set(true);
                  unblocked.join();
                }
                super.write(offset, from);
              }
            };
          }
        };
  }

  @AfterEach
  void unblock() {
    unblocked.complete(true);
  }

  /** Returns a reference to an object that belongs to one version of the last znode. */
  private WeakReference<Object> lastZnode() {
    CompletableFuture<Object> record = new CompletableFuture<>();
    ensemble
        .server(1)
        .running()
        .post(
            node -> {
              try (StateView view = node.view().state().view()) {
                record.complete(recordOf(view.tree().at("/n" + (ZNODES - 1))));
              }
            });
    return new WeakReference<>(record.join());
  }

  private static Object recordOf(Object znode) {
    try {
      var field = znode.getClass().getDeclaredField("record");
      field.setAccessible(true);
      return field.get(znode);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("FoundZnode has changed", e);
    }
  }

  @Test
  void snapshotThatHangs_losesItsViewAndIsRepeated() throws InterruptedException {
    try (CapturedLog log = new CapturedLog()) {
      startSteady(0, "limits.memory.budget", "16MiB", "snapshot.every.commands", "100");
      QuorateClient client = clientOf(1);
      for (int i = 0; i < ZNODES; i++) {
        client.create("/n" + i, DATA);
      }
      while (!blocked.get()) {
        client.set("/", null);
      }
      WeakReference<Object> old = lastZnode();

      for (int i = 0; i < ZNODES; i++) {
        client.set("/n" + i, DATA);
      }

      assertThat(log.text()).contains("WARN Abandoned a snapshot");
      Await.until(
          "the old data to be freed",
          () -> {
            System.gc();
            return old.get() == null;
          });
      unblock();
      ensemble.advance(Duration.ofSeconds(5));
      ensemble.await("a new snapshot", () -> status(1).replica().snapshotZxid() != 0);
    }
  }
}
