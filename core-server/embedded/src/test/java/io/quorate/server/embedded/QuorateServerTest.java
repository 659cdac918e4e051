package io.quorate.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.data.CreateMode;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.WriteOp;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.QuorateServer;
import io.quorate.server.ServerOptions;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.storage.StorageException;
import io.quorate.server.transport.Await;
import io.quorate.server.transport.RecordedFaults;
import io.quorate.server.transport.client.RawClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: a server that stops or cannot start reports the reason and leaves nothing open. Method:
 * plain sockets show what clients receive.
 */
@Tag("slow")
class QuorateServerTest extends ServerFixture {
  private final RecordedFaults warnings = new RecordedFaults();

  /** If set, servers start with this data directory instead of their own. */
  private @Nullable Path dataDir;

  /** Whether the start of a server fails after its node is already running. */
  private boolean frontendFails;

  @Override
  QuorateServer startServer(ServerConfig config, ServerOptions options) {
    ServerConfig own = dataDir == null ? config : config.with("data.dir", dataDir);
    return super.startServer(
        frontendFails ? own.with("dns.port", 0, "dns.services", "pay") : own, options);
  }

  @BeforeEach
  void start() {
    start(0);
  }

  @AfterEach
  void assertNothingIsLeft() {
    closeEnsemble();
    warnings.close();
    warnings.assertNone();
    Await.until(
        () -> "no thread of a server is left: " + serverThreads(), () -> serverThreads().isEmpty());
  }

  private static List<String> serverThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .map(Thread::getName)
        .filter(name -> name.startsWith("quorate-") && !name.contains("lookup"))
        .toList();
  }

  private InetSocketAddress clientAddress(int id) {
    return ensemble.server(id).running().clientAddress();
  }

  private static ServerMessage.SessionOpened open(RawClient client) throws IOException {
    client.begin(new ClientMessage.OpenSession(10_000, "test"));
    ServerMessage answer = client.read();
    assertThat(answer).isInstanceOf(ServerMessage.SessionOpened.class);
    return (ServerMessage.SessionOpened) answer;
  }

  private static void create(RawClient client, long number, String path) throws IOException {
    client.send(
        new ClientMessage.Write(
            number,
            number,
            number - 1,
            new WriteOp.Create(path, new byte[1], CreateMode.PERSISTENT)));
    ServerMessage answer = client.read();
    assertThat(answer).isInstanceOf(ServerMessage.Response.class);
    assertThat(((ServerMessage.Response) answer).xid()).isEqualTo(number);
    assertThat(((ServerMessage.Response) answer).result()).isInstanceOf(OpResult.Created.class);
  }

  @Test
  void leaderThatIsKilled_isReplacedAndItsSessionsMove() throws IOException {
    int leader = ensemble.leader();
    ServerMessage.SessionOpened session;
    try (RawClient client = new RawClient(clientAddress(leader))) {
      session = open(client);
      create(client, 1, "/before");
      ensemble.kill(leader);
      client.readToEnd();
    }
    try (RawClient client = new RawClient(clientAddress(ensemble.leader()))) {
      client.begin(new ClientMessage.AttachSession(session.sessionId(), session.secret(), 0));
      assertThat(client.read()).isInstanceOf(ServerMessage.SessionAttached.class);
      // A repeated request number gets the first answer and is not executed again.
      create(client, 1, "/before");
      create(client, 2, "/after");
    }
    ensemble.restart(leader);
    ensemble.awaitEqualStates();
  }

  @Test
  void closingServer_tellsItsClients() throws IOException, InterruptedException {
    try (RawClient client = new RawClient(clientAddress(1))) {
      open(client);
      Thread closer = new Thread(() -> ensemble.stop(1));
      closer.start();
      assertThat(client.readRefused().code()).isEqualTo(ErrorCode.CLOSING);
      client.close();
      closer.join(10_000);
      assertThat(closer.isAlive()).isFalse();
    }
  }

  @Test
  void portInUse_isNamedAndNothingStaysOpen() throws IOException {
    InetSocketAddress address = clientAddress(1);
    ensemble.stop(1);
    try (ServerSocket taken = new ServerSocket()) {
      taken.setReuseAddress(true);
      taken.bind(address);
      assertThatThrownBy(() -> ensemble.restart(1))
          .isInstanceOf(UncheckedIOException.class)
          .hasMessageContaining("client port " + ensemble.connectString(1));
    }
    ensemble.restart(1);
    ensemble.awaitServing();
  }

  @Test
  void startThatFailsWhenTheNodeRuns_leavesNothingOpen() {
    ensemble.stop(1);
    frontendFails = true;
    assertThatThrownBy(() -> ensemble.restart(1))
        .hasMessage("dns.port is set, but quorate-dns is not on the class path.");
    frontendFails = false;
    ensemble.restart(1);
    ensemble.awaitServing();
  }

  @Test
  void dataDirectoryInUse_isNamed() {
    ensemble.stop(1);
    dataDir = dataDir(2);
    assertThatThrownBy(() -> ensemble.restart(1))
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("in use");
    dataDir = null;
    ensemble.restart(1);
    ensemble.awaitServing();
  }
}
