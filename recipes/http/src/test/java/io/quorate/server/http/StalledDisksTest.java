package io.quorate.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Grant;
import io.quorate.server.http.Caller.Reply;
import io.quorate.server.storage.Disk;
import io.quorate.server.storage.file.ForwardingDisk;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A grant stays alive while its holder has writes that wait for the disks. */
class StalledDisksTest extends HttpFixture {
  private volatile CompletableFuture<Void> stall = CompletableFuture.completedFuture(null);
  private final AtomicInteger stalledSyncs = new AtomicInteger();

  @Override
  Disk wrap(Disk disk) {
    return new ForwardingDisk(disk) {
      @Override
      protected File wrap(String name, File file) {
        return new ForwardingFile(file) {
          @Override
          public void sync() throws IOException {
            stalledSyncs.addAndGet(stall.isDone() ? 0 : 1);
            stall.join();
            super.sync();
          }
        };
      }
    };
  }

  private void stallDisks() {
    CompletableFuture<Void> begun = new CompletableFuture<>();
    stall = begun;
    closing(() -> begun.complete(null));
  }

  /** The other servers have neither seen the grants nor a session of the user. */
  @Test
  void eachRenewal_isAnsweredAtEachServer() {
    Caller http = start(3);
    String ofLock = http.lease();
    Reply lock = http.acquire("/lock", ofLock, "a", 0);
    String ofTerm = http.lease();
    Reply term = http.post("elections/acquire", "path", "/term", "lease", ofTerm, "owner", "a");
    String ofInstance = http.lease();
    http.post("services/register", "service", "s", "host", "h", "port", 1, "lease", ofInstance)
        .ok();
    http.post("znodes/create", "path", "/data").ok();

    stallDisks();
    List<CompletableFuture<Reply>> writes =
        IntStream.range(0, 10)
            .mapToObj(
                i ->
                    http.postAsync(
                        i == 0 ? "znodes/set" : "config/set", "path", "/data", "value", "x"))
            .toList();
    Await.until("a write at the disks", () -> stalledSyncs.get() > 0);

    for (int server = 1; server <= 3; server++) {
      at(server).about("locks/renew", ofLock, lock).ok();
      at(server).about("elections/renew", ofTerm, term).ok();
      at(server).post("leases/renew", "lease", ofInstance).ok();
      assertThat(at(server).post("leases/renew", "lease", "1".repeat(48)).code())
          .isEqualTo("lease-ended");
    }
    stall.complete(null);
    writes.forEach(CompletableFuture::join);
  }

  @Test
  @Tag("slow")
  void javaLock_outlastsItsSafeTime_whileItsReadWaitsBehindAWrite() throws InterruptedException {
    Caller http = start(1);
    Duration timeout = Duration.ofSeconds(4);
    QuorateClient client =
        QuorateClient.builder("127.0.0.1:" + http.port).sessionTimeout(timeout).build();
    client.create("/data", null);
    Grant grant = Quorate.on(client).lock("/lock").acquire();

    stallDisks();
    closing(client);
    var unused = client.setAsync("/data", bytes("x"));
    long endNanos = System.nanoTime() + timeout.toNanos();
    Await.until("a session timeout", () -> !grant.isHeld() || System.nanoTime() - endNanos > 0);

    assertThat(grant.isHeld()).isTrue();
  }
}
