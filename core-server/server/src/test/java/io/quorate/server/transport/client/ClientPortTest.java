package io.quorate.server.transport.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.WatchKind;
import io.quorate.data.internal.WriteOp;
import io.quorate.protocol.Framing;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.metrics.ServerMeters;
import io.quorate.server.request.ClientConnection;
import io.quorate.server.transport.Await;
import io.quorate.server.transport.EventLoops;
import io.quorate.server.transport.client.PortMeters.Cause;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The client port over loopback sockets. */
@Tag("slow")
class ClientPortTest {
  private static final ClientMessage OPEN = new ClientMessage.OpenSession(5_000, "test");
  private static final ServerMessage OPENED =
      new ServerMessage.SessionOpened(7, new byte[Framing.SECRET_BYTES], 5_000, 7, 100, 1, 0);

  /** Short deadlines. The first one is long enough to survive a pause of the test's thread. */
  private static final Object[] SOON = {
    "client.handshake.timeout", "1s",
    "client.idle.timeout", "50ms",
    "client.linger.timeout", "50ms",
  };

  private static ServerMessage answer(long xid) {
    return new ServerMessage.Response(xid, xid, new OpResult.Done());
  }

  /** A client with an open session. */
  private static ClientConnection open(TestClientPort port, RawClient client) throws IOException {
    client.begin(OPEN);
    ClientConnection connection = port.inbox.nextOpened();
    assertThat(port.inbox.nextMessage()).isEqualTo(OPEN);
    connection.send(OPENED);
    connection.flush();
    assertThat(client.read()).isInstanceOf(ServerMessage.SessionOpened.class);
    return connection;
  }

  @Test
  @Tag("smoke")
  void conversation_goesBothWaysInOrder() throws IOException {
    try (TestClientPort port = new TestClientPort();
        RawClient client = port.connect()) {
      ClientConnection connection = open(port, client);
      assertThat(connection.remoteAddress()).contains("127.0.0.1");
      int count = 1_000;
      ClientMessage[] syncs = new ClientMessage[count];
      for (int i = 0; i < count; i++) {
        syncs[i] = new ClientMessage.Sync(i + 1);
      }
      client.send(syncs);
      for (int i = 0; i < count; i++) {
        assertThat(port.inbox.nextMessage()).isEqualTo(syncs[i]);
        connection.send(answer(i + 1));
        if (i % 100 == 99) {
          connection.flush();
        }
      }
      for (int i = 0; i < count; i++) {
        assertThat(client.read()).isEqualTo(answer(i + 1));
      }
      client.close();
      port.inbox.expectClosed(connection);
    }
  }

  @Test
  void connectionClosedByTheNode_deliversWhatWasSentBefore() throws IOException {
    try (TestClientPort port = new TestClientPort();
        RawClient client = port.connect()) {
      ClientConnection connection = open(port, client);
      connection.send(answer(1));
      connection.close();
      connection.send(answer(2));
      connection.flush();
      assertThat(client.read()).isEqualTo(answer(1));
      assertThat(client.readToEnd()).isEmpty();
      client.close();
      port.inbox.expectClosed(connection);
    }
  }

  @Test
  void clientThatDoesNotCloseAfterTheLastWord_isClosedAfterTheLinger() throws IOException {
    try (TestClientPort port = new TestClientPort("client.linger.timeout", "50ms");
        RawClient client = port.connect()) {
      ClientConnection connection = open(port, client);
      connection.close();
      port.inbox.expectClosed(connection);
      Await.until("the connection is not counted", () -> port.connections() == 0);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "'\u0016\u0003\u0001\u0002', TLS", // TLS record
    "'\u0016', TLS",
    "GET / HTTP/1.1, UNKNOWN_PROTOCOL",
    "'\u00d1Qxy', UNKNOWN_PROTOCOL",
    "'\u00d1QP\u0001', UNKNOWN_PROTOCOL", // a peer at the wrong port
    "'\u00ff', UNKNOWN_PROTOCOL",
  })
  void otherProtocols_areRecognisedAndClosed(String first, Cause cause) throws IOException {
    try (TestClientPort port = new TestClientPort();
        RawClient client = port.connect()) {
      client.write(first.getBytes(StandardCharsets.ISO_8859_1));
      assertThat(client.readToEnd()).isEmpty();
      port.awaitClosed(cause);
      assertThat(port.inbox.isQuiet()).isTrue();
    }
  }

  @Test
  void magicByteByByte_isRecognised() throws IOException {
    try (TestClientPort port = new TestClientPort();
        RawClient client = port.connect()) {
      for (byte next : Framing.magic()) {
        client.write(new byte[] {next});
      }
      for (byte next : RawClient.frames(OPEN)) {
        client.write(new byte[] {next});
      }
      port.inbox.nextOpened();
      assertThat(port.inbox.nextMessage()).isEqualTo(OPEN);
    }
  }

  @Test
  void otherVersionOfTheProtocol_isToldWhichOneIsServed() throws IOException {
    try (TestClientPort port = new TestClientPort();
        RawClient client = port.connect()) {
      client.write(new byte[] {(byte) 0xD1, 'Q', 'R', 9});
      ServerMessage.Refused refused = client.readRefused();
      assertThat(refused.code()).isEqualTo(ErrorCode.UNIMPLEMENTED);
      assertThat(refused.reason()).contains("version 1 expected, found 9");
      assertThat(client.readToEnd()).isEmpty();
      assertThat(port.inbox.isQuiet()).isTrue();
    }
  }

  @Test
  void noFirstBytes_areNotWaitedForLong() throws IOException {
    try (TestClientPort port = new TestClientPort("client.handshake.timeout", "100ms");
        RawClient silent = port.connect();
        RawClient slow = port.connect()) {
      slow.write(new byte[] {(byte) 0xD1, 'Q'});
      assertThat(silent.readToEnd()).isEmpty();
      assertThat(slow.readToEnd()).isEmpty();
      Await.until("both counted", () -> port.closed(Cause.SILENT) == 2);
    }
  }

  @Test
  void noFirstMessage_isRefused() throws IOException {
    try (TestClientPort port = new TestClientPort(SOON);
        RawClient client = port.connect()) {
      client.write(Framing.magic(), new byte[] {0, 0});
      ClientConnection connection = port.inbox.nextOpened();
      assertThat(client.readRefused().reason()).contains("within 1000 ms");
      port.inbox.expectClosed(connection);
    }
  }

  @Test
  void connectionWithoutASession_mayNotBeIdleForEver() throws IOException {
    try (TestClientPort port = new TestClientPort(SOON);
        RawClient client = port.connect()) {
      client.begin(new ClientMessage.StatusQuery(1, OptionalInt.empty()));
      ClientConnection connection = port.inbox.nextOpened();
      port.inbox.nextMessage();
      connection.send(answer(1));
      connection.flush();
      assertThat(client.read()).isEqualTo(answer(1));
      assertThat(client.readRefused().reason()).contains("without a session");
      port.inbox.expectClosed(connection);
    }
  }

  @Test
  void connectionWithASession_mayBeIdle() throws IOException {
    try (TestClientPort port = new TestClientPort(SOON);
        RawClient client = port.connect();
        RawClient other = port.connect()) {
      ClientConnection connection = open(port, client);
      other.write(Framing.magic());
      ClientConnection second = port.inbox.nextOpened();
      other.readRefused(); // so the deadline of the first one has passed, too
      port.inbox.expectClosed(second);
      client.send(new ClientMessage.Sync(1));
      assertThat(port.inbox.nextMessage()).isEqualTo(new ClientMessage.Sync(1));
      assertThat(connection.id()).isNotEqualTo(second.id());
    }
  }

  @Test
  void firstMessageAboveItsLimit_isRefusedBeforeItCame() throws IOException {
    try (TestClientPort port = new TestClientPort();
        RawClient client = port.connect()) {
      client.write(
          Framing.magic(),
          new byte[] {0, 0, (byte) (Framing.BODY_BYTES_BEFORE_SESSION_MAX >> 8), 1});
      ClientConnection connection = port.inbox.nextOpened();
      ServerMessage.Refused refused = client.readRefused();
      assertThat(refused.code()).isEqualTo(ErrorCode.REQUEST_TOO_LARGE);
      assertThat(refused.reason()).contains("8192 bytes expected before a session is open");
      client.close();
      port.inbox.expectClosed(connection);
    }
  }

  @Test
  void laterMessageAboveItsLimit_isRefusedEvenThoughTheClientKeepsSending() throws IOException {
    try (TestClientPort port = new TestClientPort();
        RawClient client = port.connect()) {
      ClientConnection connection = open(port, client);
      client.write(new byte[] {0x7F, 0, 0, 0});
      for (int i = 0; i < 16; i++) {
        client.tryWrite(new byte[64 << 10]);
      }
      assertThat(client.readRefused().code()).isEqualTo(ErrorCode.REQUEST_TOO_LARGE);
      client.close();
      port.inbox.expectClosed(connection);
    }
  }

  @Test
  void messageLongerThanTheFirstLimit_passesOnceTheSessionIsOpen() throws IOException {
    try (TestClientPort port = new TestClientPort();
        RawClient client = port.connect()) {
      open(port, client);
      ClientMessage large =
          new ClientMessage.AddWatch(
              1, 1, "/" + "p".repeat(Framing.BODY_BYTES_BEFORE_SESSION_MAX), WatchKind.PERSISTENT);
      client.send(large);
      assertThat(port.inbox.nextMessage()).isEqualTo(large);
    }
  }

  @Test
  void bytesThatAreNoMessage_areRefusedAsMalformed() throws IOException {
    try (TestClientPort port = new TestClientPort();
        RawClient client = port.connect()) {
      client.write(Framing.magic(), new byte[] {0, 0, 0, 2, -1, -1});
      ClientConnection connection = port.inbox.nextOpened();
      assertThat(client.readRefused().code()).isEqualTo(ErrorCode.MALFORMED);
      client.close();
      port.inbox.expectClosed(connection);
      assertThat(port.closed(Cause.MALFORMED)).isEqualTo(1);
    }
  }

  @Test
  void connectionsBeyondTheLimit_areToldSoAndOthersGoOn() throws IOException {
    try (TestClientPort port = new TestClientPort("client.connections.max", 2);
        RawClient first = port.connect();
        RawClient second = port.connect()) {
      ClientConnection one = open(port, first);
      open(port, second);
      try (RawClient third = port.connect()) {
        third.begin(OPEN);
        ServerMessage.Refused refused = third.readRefused();
        assertThat(refused.code()).isEqualTo(ErrorCode.OVERLOADED);
        assertThat(refused.reason()).contains("at most 2 in all");
      }
      first.close();
      port.inbox.expectClosed(one);
      Await.until("room again", () -> port.connections() == 1);
      try (RawClient fourth = port.connect()) {
        open(port, fourth);
      }
    }
  }

  @Test
  void connectionBeyondTheLimit_isToldWhenToReturn() throws IOException {
    try (TestClientPort port = new TestClientPort("client.connections.max", 1);
        RawClient first = port.connect();
        RawClient second = port.connect()) {
      open(port, first);

      second.begin(OPEN);

      assertThat(second.readRefused().retryMillis()).isPositive();
    }
  }

  @Test
  void probes_areAnsweredDuringALogin() throws IOException {
    ClientMessage login =
        new ClientMessage.Auth(0, "password", "ann:wrong".getBytes(StandardCharsets.UTF_8));
    ClientMessage probe = new ClientMessage.Ping(ClientMessage.Ping.PROBE, 0);
    try (TestClientPort port = new TestClientPort();
        RawClient client = port.connect()) {
      client.write(Framing.magic());

      client.write(RawClient.frames(login, OPEN, probe, probe, probe));

      assertThat(List.of(client.read(), client.read(), client.read()))
          .containsOnly(ServerMessage.Pong.OF_PROBE);
      assertThat(client.readRefused().code()).isEqualTo(ErrorCode.AUTH_FAILED);
    }
  }

  /** The turns of a busy server are long, and clients give up if they wait in the backlog. */
  @Test
  void waitingConnections_areAcceptedInOneTurn() throws IOException {
    List<RawClient> crowd = new ArrayList<>();
    try (TestClientPort port = new TestClientPort()) {
      CompletableFuture<Double> acceptedAtFirstMessage = new CompletableFuture<>();
      port.inbox.onReceived = () -> acceptedAtFirstMessage.complete(port.connections());
      CompletableFuture<Boolean> resumed = port.pause();
      try {
        for (int i = 0; i < 30; i++) {
          crowd.add(port.connect());
          crowd.get(i).begin(OPEN);
        }
      } finally {
        resumed.complete(true);
      }

      assertThat(acceptedAtFirstMessage.join()).isEqualTo(30);
    } finally {
      for (RawClient client : crowd) {
        client.close();
      }
    }
  }

  /** The survivors of a failover must take the clients of the dead server. */
  @ParameterizedTest
  @ValueSource(strings = {"client.connections.max", "client.connections.per.address.max"})
  void clientsWithASession_canUseAReserve(String limit) throws IOException {
    ClientMessage attach = new ClientMessage.AttachSession(7, new byte[16], 0);
    try (TestClientPort port = new TestClientPort(limit, 1);
        RawClient first = port.connect();
        RawClient newcomer = port.connect();
        RawClient moving = port.connect();
        RawClient tooMany = port.connect()) {
      open(port, first);
      newcomer.begin(OPEN);
      assertThat(newcomer.readRefused().code()).isEqualTo(ErrorCode.OVERLOADED);

      newcomer.close();
      Await.until("room in the reserve", () -> port.connections() == 3);
      moving.begin(attach);
      port.inbox.nextOpened();
      assertThat(port.inbox.nextMessage()).isInstanceOf(ClientMessage.AttachSession.class);

      tooMany.begin(attach);
      assertThat(tooMany.readRefused().code()).isEqualTo(ErrorCode.OVERLOADED);
    }
  }

  @Test
  void fullServer_tellsEachClientOfACrowdWhy() throws IOException {
    ClientMessage attach = new ClientMessage.AttachSession(7, new byte[16], 0);
    List<RawClient> clients = new ArrayList<>();
    try (TestClientPort port =
        new TestClientPort("client.connections.max", 80, "port.pending.connections.max", 16)) {
      for (int i = 0; i < 160; i++) {
        clients.add(port.connect());
        clients.get(i).begin(attach);
        port.inbox.nextOpened();
        port.inbox.nextMessage();
      }
      CompletableFuture<Boolean> resumed = port.pause();
      try {
        for (int i = 160; i < 184; i++) {
          clients.add(port.connect());
          clients.get(i).begin(attach);
        }
      } finally {
        resumed.complete(true);
      }

      for (RawClient late : clients.subList(160, 184)) {
        assertThat(late.readRefused().code()).isEqualTo(ErrorCode.OVERLOADED);
      }
    } finally {
      for (RawClient client : clients) {
        client.close();
      }
    }
  }

  @Test
  void silentConnections_giveWayToAClient() throws IOException {
    try (TestClientPort port =
            new TestClientPort(
                "client.connections.max",
                1,
                "client.connections.reserve.max",
                0,
                "port.pending.connections.max",
                1,
                "client.handshake.timeout",
                Duration.ofMinutes(10));
        RawClient oldest = port.connect();
        RawClient silent = port.connect();
        RawClient client = port.connect()) {
      open(port, client);

      assertThat(oldest.readToEnd()).isEmpty();
      silent.begin(OPEN);
      assertThat(silent.readRefused().code()).isEqualTo(ErrorCode.OVERLOADED);
    }
  }

  @Test
  void clientThatDoesNotRead_isRefusedWhenTooMuchWaits() throws IOException {
    try (TestClientPort port = new TestClientPort("client.outbound.bytes.max", 1 << 20);
        RawClient lazy = port.connect()) {
      ClientConnection connection = open(port, lazy);
      ServerMessage bulky =
          new ServerMessage.Events(
              1,
              List.of(
                  new ServerMessage.Fired(
                      1,
                      io.quorate.data.internal.WatchEvent.Type.values()[0],
                      "/" + "x".repeat(100_000))));
      Await.until(
          "the limit is reached",
          () -> {
            connection.send(bulky);
            connection.flush();
            // The client was cut off by its own limit, not by the total limit.
            assertThat(port.waitingBytes()).isLessThan(2 << 20);
            return port.closed(Cause.TOO_SLOW) > 0;
          });
      port.inbox.expectClosed(connection);
    }
  }

  @Test
  void manySlowReaders_areCutOffTogetherBeforeAnyReachesItsOwnLimit() throws IOException {
    long total = 2 << 20;
    int readers = 8;
    List<RawClient> clients = new ArrayList<>();
    try (TestClientPort port =
        new TestClientPort(
            "client.socket.bytes.max", total, "client.outbound.bytes.max", 2 << 20)) {
      List<ClientConnection> connections = new ArrayList<>();
      for (int i = 0; i < readers; i++) {
        RawClient client = port.connect();
        clients.add(client);
        connections.add(open(port, client));
      }
      ServerMessage bulky =
          new ServerMessage.Events(
              1,
              List.of(
                  new ServerMessage.Fired(
                      1,
                      io.quorate.data.internal.WatchEvent.Type.values()[0],
                      "/" + "x".repeat(20_000))));
      // Kernel buffers take some megabytes from each client. The total limit applies before any
      // client reaches its own 2 MiB.
      Await.until(
          "somebody is cut off",
          () -> {
            for (ClientConnection connection : connections) {
              connection.send(bulky);
              connection.flush();
            }
            assertThat(port.waitingBytes()).isLessThan(total * 3 / 2);
            return port.closed(Cause.TOO_SLOW) >= 3;
          });
    } finally {
      for (RawClient client : clients) {
        client.close();
      }
    }
  }

  @Test
  void clientWithTooManyOpenRequests_isNotReadUntilTheyAreAnswered() throws IOException {
    try (TestClientPort port = new TestClientPort("client.pending.requests.max", 20);
        RawClient client = port.connect()) {
      ClientConnection connection = open(port, client);
      int count = 5_000;
      String path = "/" + "p".repeat(1_000);
      Thread writer =
          new Thread(
              () -> {
                try {
                  for (int i = 1; i <= count; i++) {
                    client.send(new ClientMessage.AddWatch(i, i, path, WatchKind.PERSISTENT));
                  }
                } catch (IOException e) {
                  throw new UncheckedIOException(e);
                }
              });
      writer.start();
      Await.until("more than one request waits", () -> port.inbox.pending() > 1);
      int mostWaiting = 0;
      for (int i = 1; i <= count; i++) {
        assertThat(port.inbox.nextMessage())
            .isEqualTo(new ClientMessage.AddWatch(i, i, path, WatchKind.PERSISTENT));
        mostWaiting = Math.max(mostWaiting, 1 + port.inbox.pending());
        connection.send(answer(i));
        connection.flush();
      }
      for (int i = 1; i <= count; i++) {
        assertThat(client.read()).isEqualTo(answer(i));
      }
      // The limit, and what one read of the socket (64 KiB) holds beyond it.
      assertThat(mostWaiting).isBetween(2, 100);
    }
  }

  /** Sends on a thread of its own, as fast as it is read; ends with the connection. */
  private static void flood(RawClient client, int count, int bytes) {
    String path = "/" + "p".repeat(bytes);
    Thread writer =
        new Thread(
            () -> {
              try {
                for (int i = 1; i <= count; i++) {
                  client.send(new ClientMessage.AddWatch(i, i, path, WatchKind.PERSISTENT));
                }
              } catch (IOException e) {
                // The test is over, or has failed on its own thread.
              }
            });
    writer.start();
  }

  @Test
  void clientThatSendsFasterThanTheNodeTakes_isNotReadUntilItTook() throws IOException {
    int total = 16 << 20; // so one connection may have 1 MiB waiting
    try (TestClientPort port = new TestClientPort("client.pending.bytes.max", total);
        RawClient client = port.connect()) {
      ClientConnection connection = open(port, client);
      int count = 400; // 40 MB: more than kernel buffers of both sides hold
      flood(client, count, 100_000);
      Await.until("the bound is passed", () -> port.untakenBytes() > (1 << 20));
      double most = 0;
      for (int i = 1; i <= count; i++) {
        most = Math.max(most, port.untakenBytes());
        assertThat(port.inbox.nextMessage()).isInstanceOf(ClientMessage.AddWatch.class);
        connection.send(answer(i));
        connection.flush();
      }
      // The bound and one frame; a few, if a read of the socket had more than one.
      assertThat(most).isBetween((double) (1 << 20), (double) (1 << 20) + 300_000);
      assertThat(port.untakenBytes()).isZero();
    }
  }

  @Test
  void tinyRequestsAboveTheLimit_stayBytesUntilTheNodeTakesEarlierOnes() throws IOException {
    try (TestClientPort port = new TestClientPort("client.pending.bytes.max", 2_000L);
        RawClient client = port.connect()) {
      open(port, client);
      ClientMessage[] requests = new ClientMessage[500];
      Arrays.setAll(requests, ClientMessage.Sync::new);
      client.send(requests);

      for (ClientMessage request : requests) {
        assertThat(port.inbox.nextMessage()).isEqualTo(request);
        assertThat(port.untakenBytes()).isLessThan(3_000);
      }
    }
  }

  /** The node may skip every client that waits for the log, so each could add a megabyte. */
  @ParameterizedTest
  @CsvSource({"true", "false"})
  void largeRequestBehindAnUnansweredOne_staysBytesDuringAFlood(boolean isAnswered)
      throws IOException {
    try (TestClientPort port = new TestClientPort("client.pending.bytes.max", 2_000L);
        RawClient flooder = port.connect();
        RawClient client = port.connect()) {
      open(port, flooder);
      ClientConnection connection = open(port, client);
      client.send(setData(0));
      port.inbox.nextMessage();
      flooder.send(setData(8_000));
      RecordingInbox.Event flood = port.inbox.next();

      client.send(setData(8_000));

      Await.until("a read", () -> port.waitingBytes() > 0 || !port.inbox.isQuiet());
      for (int i = 0; i < 10; i++) {
        connection.flush(); // lets the event loop read
      }
      assertThat(port.untakenBytes()).isEqualTo(flood.bytes());

      if (isAnswered) {
        connection.send(answer(1));
        connection.flush();
      } else {
        flood.connection().taken(flood.bytes());
      }
      assertThat(port.inbox.next().connection()).isSameAs(connection);
    }
  }

  @Test
  void largeRequest_outlivesSmallerOnesThatHaveStalled() throws IOException {
    List<RawClient> stalled = new ArrayList<>();
    try (TestClientPort port = new TestClientPort("client.socket.bytes.max", 4L << 20);
        RawClient client = port.connect()) {
      open(port, client);
      byte[] frame = RawClient.frames(setData(250_000));
      for (int i = 0; i < 16; i++) {
        RawClient sender = port.connect();
        stalled.add(sender);
        open(port, sender);
        sender.write(Arrays.copyOf(frame, frame.length - 1));
      }
      Await.until("the memory to be almost used up", () -> port.waitingBytes() >= 4_000_000);

      client.send(setData(900_000));

      RecordingInbox.Event event = port.inbox.next();
      while (event.kind().equals("closed")) {
        event = port.inbox.next();
      }
      assertThat(event.message()).isInstanceOf(ClientMessage.Write.class);
    } finally {
      for (RawClient sender : stalled) {
        sender.close();
      }
    }
  }

  private static ClientMessage setData(int bytes) {
    return new ClientMessage.Write(1, 1, 0, new WriteOp.SetData("/a", new byte[bytes], -1));
  }

  /**
   * The bound must apply to memory, and small messages need more memory than their size on the
   * wire.
   */
  @Test
  void smallMessages_countForWhatTheyTake() throws IOException {
    try (TestClientPort port = new TestClientPort();
        RawClient client = port.connect()) {
      open(port, client);
      int count = 100;
      flood(client, count, 1);
      for (int i = 0; i < count; i++) {
        Await.until("the next one", () -> port.untakenBytes() > 0);
        assertThat(port.untakenBytes()).isGreaterThanOrEqualTo(256);
        assertThat(port.inbox.nextMessage()).isInstanceOf(ClientMessage.AddWatch.class);
      }
      assertThat(port.untakenBytes()).isZero();
    }
  }

  @Test
  void manyClientsThatSendFasterThanTheNodeTakes_areBoundedTogether() throws IOException {
    int total = 4 << 20; // so 256 KiB for each, for 16 of the 40
    int clients = 40;
    int count = 30;
    List<RawClient> flooding = new ArrayList<>();
    try (TestClientPort port = new TestClientPort("client.pending.bytes.max", total)) {
      for (int i = 0; i < clients; i++) {
        RawClient client = port.connect();
        flooding.add(client);
        open(port, client);
      }
      for (RawClient client : flooding) {
        flood(client, count, 40_000);
      }
      Await.until("the bound is passed", () -> port.untakenBytes() > total);
      double most = 0;
      for (int i = 0; i < clients * count; i++) {
        most = Math.max(most, port.untakenBytes());
        assertThat(port.inbox.nextMessage()).isInstanceOf(ClientMessage.AddWatch.class);
      }
      // Each client may add one read and the frame that this read completes. Without the total
      // bound it would be 40 times 256 KiB.
      assertThat(most).isLessThan(total + clients * ((64 << 10) + 40_000.0));
      assertThat(port.untakenBytes()).isZero();
    } finally {
      for (RawClient client : flooding) {
        client.close();
      }
    }
  }

  @Test
  void closedPort_leavesNoConnectionAndNoThread() throws IOException {
    try (TestClientPort port = new TestClientPort();
        RawClient client = port.connect();
        RawClient silent = port.connect()) {
      open(port, client);
      silent.write(new byte[] {(byte) 0xD1});
      port.close();
      assertThat(port.inbox.open()).isZero();
      client.readToEnd();
      assertThat(silent.readToEnd()).isEmpty();
      Await.until(
          "no thread is left",
          () ->
              Thread.getAllStackTraces().keySet().stream()
                  .noneMatch(thread -> thread.getName().startsWith("test-client")));
    }
  }

  @Test
  void killedPort_breaksItsConnectionsWithoutAWord() throws IOException {
    try (TestClientPort port = new TestClientPort();
        RawClient client = port.connect()) {
      ClientConnection connection = open(port, client);
      connection.send(answer(1));
      port.killListener();
      assertThat(client.readToEnd()).isEmpty();
      port.inbox.expectClosed(connection);
      connection.send(answer(2));
      connection.flush();
      connection.close();
      assertThatThrownBy(port::connect).isInstanceOf(IOException.class);
    }
  }

  @Test
  void portInUse_isNamed() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        EventLoops loops = EventLoops.start("test-client", 1)) {
      ClientListener listener =
          new ClientListener(
              TestClientPort.security(),
              loops,
              new PortMeters(new ServerMeters(new SimpleMeterRegistry(), 1)));
      assertThatThrownBy(() -> listener.bind(taken.getLocalPort()))
          .isInstanceOf(UncheckedIOException.class)
          .hasMessageContaining("client port 127.0.0.1:" + taken.getLocalPort());
    }
  }
}
