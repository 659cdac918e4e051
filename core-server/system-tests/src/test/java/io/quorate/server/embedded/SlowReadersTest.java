package io.quorate.server.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.quorate.client.QuorateClient;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.protocol.Framing;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.server.QuorateServer;
import io.quorate.server.ServerOptions;
import io.quorate.server.statemachine.Requester;
import io.quorate.server.status.NodeObserver;
import io.quorate.server.transport.client.RawClient;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Goal: clients that ask for a large znode and do not read it delay no bystander, with any protocol
 * and the default settings. Method: real sockets. The server counts the large answers that it sends
 * while a read of the bystander waits.
 */
@Tag("slow")
class SlowReadersTest {
  private static final int READERS = Boolean.getBoolean("quorate.long") ? 600 : 20;
  private static final int READS_EACH = 50;
  private static final String LARGE = "/large";
  private static final int GET_DATA = 4;

  private final List<Socket> readers = new ArrayList<>();
  private final AtomicLong overtakenMax = new AtomicLong();

  private final class Overtakings implements NodeObserver {
    private final List<Long> largeAnswerNanos = new ArrayList<>();
    private final ServerOptions options;

    Overtakings(ServerOptions options) {
      this.options = options;
    }

    @Override
    public void answered(
        Requester caller, ClientMessage request, OpResult result, long arrivedNanos) {
      if (result instanceof OpResult.Data) {
        largeAnswerNanos.add(options.clock().monotonicNanos());
      } else if (result instanceof OpResult.Existence) {
        long overtaken = largeAnswerNanos.stream().filter(at -> at - arrivedNanos > 0).count();
        overtakenMax.accumulateAndGet(overtaken, Math::max);
      }
    }
  }

  @AfterEach
  void closeReaders() throws IOException {
    for (Socket reader : readers) {
      reader.close();
    }
  }

  @ParameterizedTest
  @CsvSource({"false, false", "true, false", "false, true", "true, true"})
  void bystander_isAnsweredBeforeTheSlowReaders(boolean zooKeeper, boolean tls)
      throws IOException, InterruptedException, GeneralSecurityException {
    try (EmbeddedEnsemble ensemble =
        EmbeddedEnsemble.builder()
            .servers(1)
            .tls(tls)
            .starter((config, options) -> QuorateServer.start(config, observed(options)))
            .start()) {
      QuorateClient bystander = ensemble.client("bystander");
      bystander.create(LARGE, new byte[1_000_000]);
      SocketFactory sockets = tls ? trustingSockets() : SocketFactory.getDefault();
      int port = ensemble.server(1).running().clientAddress().getPort();
      for (int i = 0; i < READERS; i++) {
        Socket reader = sockets.createSocket("127.0.0.1", port);
        readers.add(reader);
        reader.setReceiveBufferSize(4 << 10);
        reader.getOutputStream().write(zooKeeper ? zooKeeperHello() : nativeHello());
        DataInputStream welcome = new DataInputStream(reader.getInputStream());
        welcome.readNBytes(welcome.readInt());
      }

      byte[] reads = reads(zooKeeper);
      for (Socket reader : readers) {
        reader.getOutputStream().write(reads);
      }
      for (int i = 0; i < 20; i++) {
        bystander.exists(LARGE);
        bystander.create("/small" + i, null);
      }

      assertThat(overtakenMax.get()).isLessThan(10);
    }
  }

  private ServerOptions observed(ServerOptions options) {
    return new ServerOptions(
        options.faults(),
        options.meters(),
        new Overtakings(options),
        options.disk(),
        options.clock(),
        options.needsAdminPort());
  }

  private static SocketFactory trustingSockets() throws GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
    return context.getSocketFactory();
  }

  private static byte[] nativeHello() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    bytes.writeBytes(Framing.magic());
    bytes.writeBytes(RawClient.frames(new ClientMessage.OpenSession(60_000, "reader")));
    return bytes.toByteArray();
  }

  /** The length, then version, last zxid, timeout, session and an empty password. */
  private static byte[] zooKeeperHello() {
    ByteBuffer hello = ByteBuffer.allocate(48).putInt(44);
    return hello.putInt(0).putLong(0).putInt(60_000).putLong(0).putInt(16).array();
  }

  private static byte[] reads(boolean zooKeeper) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (int xid = 1; xid <= READS_EACH; xid++) {
      if (zooKeeper) {
        ByteBuffer frame = ByteBuffer.allocate(17 + LARGE.length()).putInt(13 + LARGE.length());
        frame.putInt(xid).putInt(GET_DATA).putInt(LARGE.length()).put(LARGE.getBytes(UTF_8));
        bytes.writeBytes(frame.array());
      } else {
        bytes.writeBytes(
            RawClient.frames(new ClientMessage.Read(xid, new ReadOp.Get(LARGE), 0, false)));
      }
    }
    return bytes.toByteArray();
  }
}
