package io.quorate.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.OverloadedException;
import io.quorate.client.QuorateClient;
import io.quorate.data.CreateMode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Goal: no client can kill a server by making it hold too much, and the other clients keep working.
 *
 * <p>Method: one server process with a small heap and few file descriptors. Each test attacks it
 * over plain sockets, without credentials, and then creates a znode as another client.
 */
@Tag("slow")
class HostileClientsTest {
  private static final int HEAP_MIB = 64;
  private static final int DESCRIPTORS = 400;

  /** One server with few file descriptors. */
  private static final class SmallHost implements ServerProcesses.Hosts {
    @Override
    public int count() {
      return 1;
    }

    @Override
    public String ofPeer(int server) {
      return ServerProcesses.LOOPBACK;
    }

    @Override
    public List<String> runner(int server) {
      return List.of("sh", "-c", "ulimit -n " + DESCRIPTORS + "; exec \"$0\" \"$@\"");
    }
  }

  private static ServerProcesses server;
  private static QuorateClient other;

  /** Has a large znode, so it can get no more memory when the server has little left. */
  private static QuorateClient owner;

  private final List<RawZooKeeper> attackers = new ArrayList<>();

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException, InterruptedException {
    server =
        new ServerProcesses(
            directory,
            List.of("-Xmx" + HEAP_MIB + "m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"),
            "log.segment.bytes = 1MiB\n",
            new SmallHost());
    server.awaitAllServing();
    other = client();
    owner = client();
    owner.create("/large", new byte[1_000_000]);
  }

  @AfterAll
  static void stop() throws InterruptedException {
    other.close();
    owner.close();
    server.close();
  }

  @AfterEach
  void closeAttackers() throws IOException {
    attackers.forEach(RawZooKeeper::close);
    assertThat(server.isAlive(1)).as("the server is alive; its log:%n%s", server.log(1)).isTrue();
  }

  /**
   * Returns a client with long timeouts, because the server may collect garbage on a busy machine.
   */
  private static QuorateClient client() {
    return QuorateClient.builder(server.connectString())
        .sessionTimeout(Duration.ofSeconds(30))
        .requestTimeout(Duration.ofSeconds(60))
        .build();
  }

  private RawZooKeeper attacker() throws IOException {
    RawZooKeeper attacker = new RawZooKeeper(server.clientPort(1));
    attackers.add(attacker);
    return attacker;
  }

  /** Checks that another client can still work, for example take a lock. */
  private static void otherClientWorks() throws InterruptedException {
    String path = other.create("/other-", null, CreateMode.EPHEMERAL_SEQUENTIAL).path();
    other.delete(path);
  }

  @Test
  void watchesWithLongPaths_areRefusedBeforeTheyFillTheHeap()
      throws IOException, InterruptedException {
    String name = "x".repeat(1 << 15);
    RawZooKeeper attacker = attacker();
    attacker.open();

    for (int i = 0; i < 2 * HEAP_MIB * 32 && attacker.isOpen(); i++) {
      attacker.exists("/" + i + name, true);
    }

    otherClientWorks();
  }

  @Test
  void largeAnswersThatNobodyReads_doNotFillTheDirectMemory()
      throws IOException, InterruptedException {
    for (int i = 0; i < HEAP_MIB + 10; i++) {
      RawZooKeeper attacker = attacker();
      attacker.open();
      for (int request = 0; request < 6; request++) {
        attacker.get("/large");
      }
    }

    otherClientWorks();
  }

  @Test
  void framesThatNeverEnd_doNotFillTheDirectMemory() throws IOException, InterruptedException {
    for (int i = 0; i < HEAP_MIB + 10; i++) {
      RawZooKeeper attacker = attacker();
      attacker.open();
      attacker.beginFrame(1_000_000, 999_999);
    }

    otherClientWorks();
  }

  @Test
  void znodesOfOneClient_doNotFillTheHeap_orStopTheOthers() throws InterruptedException {
    byte[] data = new byte[1_000_000];
    int created = 0;
    try (QuorateClient greedy = client()) {
      try {
        for (; created < HEAP_MIB; created++) {
          greedy.create("/greedy-" + created, data);
        }
      } catch (OverloadedException e) {
        assertThat(e).hasMessageContaining("this client may use");
      }
      assertThat(created).isBetween(HEAP_MIB / 4, HEAP_MIB - 1);

      otherClientWorks();

      for (int i = 0; i < created; i++) {
        greedy.delete("/greedy-" + i);
      }
    }
  }

  @Test
  void connectionsBeyondTheDescriptorLimit_leaveDescriptorsForTheLog()
      throws IOException, InterruptedException {
    for (int i = 0; i < DESCRIPTORS; i++) {
      attacker().open();
    }

    for (int i = 0; i < 4; i++) { // each begins a segment of the log
      owner.set("/large", new byte[1_000_000]);
    }
    otherClientWorks();
  }
}
