package io.quorate.server.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.data.Acl;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.zookeeper.protocol.Handshake;
import io.quorate.server.zookeeper.protocol.OpCode;
import io.quorate.server.zookeeper.protocol.ZooKeeperRequest;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: without a quorum, clients that allow read-only mode can still read, and no client can
 * write. Normal service resumes when the quorum returns. Method: one of two servers is cut off, and
 * an unmodified client stays connected to it.
 */
@Tag("slow")
class ReadOnlyModeTest {
  /** Longer than the whole test, so that the other server does not expire the session. */
  private static final int TIMEOUT_MILLIS = 30_000;

  private static EmbeddedEnsemble ensemble;

  @BeforeAll
  static void start() {
    // The isolated server is an observer, so no election can interfere.
    ensemble =
        EmbeddedEnsemble.builder()
            .servers(1)
            .observers(1)
            .setting("zookeeper.read.only", "on")
            .setting("zookeeper.words", "*")
            .start();
  }

  @AfterAll
  static void stop() {
    ensemble.close();
  }

  private static InetSocketAddress address(int id) {
    String[] address = ensemble.connectString(id).split(":");
    return new InetSocketAddress(address[0], Integer.parseInt(address[1]));
  }

  private static Handshake.Hello hello(Boolean readOnly) {
    return new Handshake.Hello(0, TIMEOUT_MILLIS, 0, new byte[Handshake.PASSWORD_BYTES], readOnly);
  }

  private static void awaitState(BlockingQueue<WatchedEvent> events, KeeperState wanted)
      throws InterruptedException {
    WatchedEvent event = events.poll(20, TimeUnit.SECONDS);
    while (event != null && event.getState() != wanted) {
      event = events.poll(20, TimeUnit.SECONDS);
    }
    assertThat(event).as("a connection that is " + wanted).isNotNull();
  }

  @Test
  void lastServer_letsReadWhoAsksForIt_untilTheQuorumReturns() throws Exception {
    int left = ensemble.observers().get(0);
    InetSocketAddress server = address(left);
    BlockingQueue<WatchedEvent> events = new LinkedBlockingQueue<>();
    try (ZooKeeper client =
        new ZooKeeper(ensemble.connectString(left), TIMEOUT_MILLIS, events::add, true)) {
      awaitState(events, KeeperState.SyncConnected);
      client.create("/a", "x".getBytes(UTF_8), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      client.create("/e", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
      long session = client.getSessionId();
      assertThat(WordClient.ask(server, "isro")).isEqualTo("rw");
      assertThat(WordClient.ask(server, "srvr")).contains("Mode: observer\n");

      ensemble.isolate(left);
      ensemble.await("nobody leads", () -> !WordClient.ask(server, "isro").equals("rw"));
      assertThat(WordClient.ask(server, "ruok")).isEqualTo("imok");

      awaitState(events, KeeperState.ConnectedReadOnly);
      assertThat(client.getData("/a", true, null)).isEqualTo("x".getBytes(UTF_8));
      assertThat(client.getEphemerals()).containsExactly("/e");
      assertThatThrownBy(() -> client.setData("/a", null, -1))
          .isInstanceOf(KeeperException.NotReadOnlyException.class);
      assertThat(WordClient.ask(server, "isro")).isEqualTo("ro");
      assertThat(WordClient.ask(server, "srvr"))
          .contains("\nREAD-ONLY mode; serving only read-only clients\n", "Mode: read-only\n");
      newSessions(server);

      ensemble.heal();
      awaitState(events, KeeperState.SyncConnected);
      assertThat(client.getSessionId()).isEqualTo(session);
      client.setData("/a", "y".getBytes(UTF_8), 0);
      assertThat(client.exists("/e", false)).isNotNull();
      assertThat(events.poll(20, TimeUnit.SECONDS))
          .as("the watch that was left while reading only")
          .extracting(WatchedEvent::getType, WatchedEvent::getPath)
          .containsExactly(EventType.NodeDataChanged, "/a");
    }
  }

  private static void newSessions(InetSocketAddress server) {
    try (WireClient reader = new WireClient(server, hello(true))) {
      assertThat(reader.welcome().readOnly()).isTrue();
      assertThat(reader.welcome().sessionId()).as("no zxid of an entry").isBetween(1L, 1L << 32);
      for (ZooKeeperRequest refused :
          List.of(
              new ZooKeeperRequest.Create(OpCode.CREATE, "/b", null, Acl.OPEN, 0, 0),
              new ZooKeeperRequest.Read(OpCode.SYNC, "/", false),
              new ZooKeeperRequest.Multi(List.of()))) {
        assertThat(reader.ask(refused).header().error()).isEqualTo(-119);
      }
      assertThat(reader.ask(new ZooKeeperRequest.Read(OpCode.EXISTS, "/a", true)).header().error())
          .isZero();
      assertThat(reader.takeEvents()).isEmpty();
      reader.ask(new ZooKeeperRequest.Plain(OpCode.CLOSE_SESSION));
      assertThat(reader.isClosedByServer()).isTrue();
    }
    List<Handshake.Hello> refused =
        List.of(
            hello(false),
            hello(null),
            new Handshake.Hello(
                Long.MAX_VALUE, TIMEOUT_MILLIS, 0, new byte[Handshake.PASSWORD_BYTES], true));
    for (Handshake.Hello hello : refused) {
      assertThatThrownBy(() -> new WireClient(server, hello))
          .as("who does not ask for it, or has seen more: %s", hello)
          .isInstanceOf(UncheckedIOException.class);
    }
  }
}
