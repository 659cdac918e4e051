package io.quorate.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.Consistency;
import io.quorate.client.Deadline;
import io.quorate.client.InsufficientSpaceException;
import io.quorate.client.QuorateClient;
import io.quorate.server.storage.Disk;
import io.quorate.server.transport.Await;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: when disks fill up, servers hand over the leadership, refuse writes and later recover. No
 * process ends.
 *
 * <p>Method: three servers whose disks report the free space that the test sets.
 */
@Tag("slow")
class DiskReserveTest extends ServerFixture {
  /** Below the reserve of 512 MiB, above a quarter of it. */
  private static final long LOW = 200L << 20;

  private final FaultyDisk[] disks = new FaultyDisk[VOTERS];

  @Override
  Disk disk(int id, Disk disk) {
    disks[id - 1] = new FaultyDisk(disk);
    return disks[id - 1];
  }

  @BeforeEach
  void start() {
    start(0);
  }

  @Test
  void leaderLowOnDisk_isReplaced_andAMajorityLowRefusesWhatGrows() throws InterruptedException {
    QuorateClient client = client();
    client.create("/a", new byte[] {1});
    int leader = ensemble.leader();

    disks[leader - 1].sayUsable(LOW);
    int next = leaderAfter(leader);
    client.create("/b", null);

    disks[next - 1].sayUsable(LOW);
    ensemble.await("a refusal", () -> isRefused(client));
    Await.until(
        () -> "the status says so; found " + status(next).more(),
        () -> status(next).more().shortage().startsWith("refuses writes that need "));
    assertThat(client.get("/a").data()).hasSize(1);
    client.delete("/b");
    // The server with room may lead by now. It accepts writes until it hears from the others.
    ensemble.await("still refusals", () -> isRefused(client));

    disks[next - 1].sayUsable(Long.MAX_VALUE);
    ensemble.await("writes again", () -> !isRefused(client));
  }

  /** Whether a write that may grow the state is refused, because two disks are low. */
  private static boolean isRefused(QuorateClient client) {
    try {
      client.set("/a", new byte[] {2});
      return false;
    } catch (InsufficientSpaceException e) {
      // The server subtracts what it has logged since it measured the disk.
      assertThat(e).hasMessageContaining("found " + LOW / 1_000_000);
      return true;
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void allDisksFull_everyClientReads_andHearsWhyItCannotWrite() throws InterruptedException {
    QuorateClient client = client();
    client.create("/a", new byte[] {1});

    for (FaultyDisk disk : disks) {
      disk.sayUsable(0);
    }

    ensemble.await(
        "a refusal of new sessions",
        () -> status(ensemble.leader()).more().shortage().startsWith("refuses writes that need "));
    Deadline before = client.safeUntil();
    Await.until(() -> "the session is renewed", () -> before.isBefore(client.safeUntil()));
    assertThat(client.get("/a").data()).hasSize(1);
    assertThat(client.get("/a", Consistency.LINEARIZABLE).data()).hasSize(1);
    assertRefused(client);
    assertThat(client.get("/a").data()).hasSize(1);
    try (QuorateClient late = client()) {
      assertThat(late.get("/a").data()).hasSize(1);
      assertRefused(late);
      assertThat(late.get("/a", Consistency.LINEARIZABLE).data()).hasSize(1);
    }
  }

  private static void assertRefused(QuorateClient client) {
    assertThatThrownBy(() -> client.set("/a", null))
        .isInstanceOf(InsufficientSpaceException.class)
        .hasMessageContaining("found 0");
  }
}
