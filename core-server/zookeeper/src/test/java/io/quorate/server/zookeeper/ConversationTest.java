package io.quorate.server.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.data.Acl;
import io.quorate.data.internal.ErrorCode;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.zookeeper.protocol.ClientFrames;
import io.quorate.server.zookeeper.protocol.Handshake;
import io.quorate.server.zookeeper.protocol.OpCode;
import io.quorate.server.zookeeper.protocol.ReplyCodec;
import io.quorate.server.zookeeper.protocol.ZooKeeperReply;
import io.quorate.server.zookeeper.protocol.ZooKeeperRequest;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.cli.CliCommand;
import org.apache.zookeeper.cli.CliException;
import org.apache.zookeeper.cli.DelQuotaCommand;
import org.apache.zookeeper.cli.ListQuotaCommand;
import org.apache.zookeeper.cli.SetQuotaCommand;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Covers what random requests do not reach: the start and the end of a connection, and frames that
 * are not requests. Each test also runs against ZooKeeper, to prove that ZooKeeper behaves the
 * same.
 */
@Tag("slow")
class ConversationTest {
  private static final int TIMEOUT_MILLIS = 10_000;

  @TempDir private static Path directory;
  private static ApacheServer apache;
  private static EmbeddedEnsemble ensemble;

  enum Server {
    ZOOKEEPER,
    QUORATE;

    InetSocketAddress address() {
      if (this == ZOOKEEPER) {
        return apache.address();
      }
      String[] address = ensemble.connectString().split(":");
      return new InetSocketAddress(address[0], Integer.parseInt(address[1]));
    }

    WireClient connect() {
      return new WireClient(address(), WireClient.newSession(TIMEOUT_MILLIS));
    }
  }

  @BeforeAll
  static void start() throws IOException, InterruptedException {
    apache = new ApacheServer(directory);
    ensemble = EmbeddedEnsemble.start(1);
  }

  @AfterAll
  static void stop() {
    ensemble.close();
    apache.close();
  }

  private static ZooKeeperRequest.Create ephemeral(String path) {
    return new ZooKeeperRequest.Create(OpCode.CREATE, path, null, Acl.OPEN, 1, 0);
  }

  private static ZooKeeperRequest.Create persistent(String path) {
    return new ZooKeeperRequest.Create(OpCode.CREATE, path, null, Acl.OPEN, 0, 0);
  }

  @ParameterizedTest
  @EnumSource(Server.class)
  void helloWithoutTheReadOnlyByte_isAnsweredWithoutIt(Server server) {
    Handshake.Hello old =
        new Handshake.Hello(0, TIMEOUT_MILLIS, 0, new byte[Handshake.PASSWORD_BYTES], null);
    try (WireClient client = new WireClient(server.address(), old)) {
      assertThat(client.welcome().readOnly()).isNull();
      assertThat(client.welcome().password()).hasSize(Handshake.PASSWORD_BYTES);
    }
    try (WireClient client = server.connect()) {
      assertThat(client.welcome().readOnly()).isFalse();
      assertThat(client.welcome().timeoutMillis()).isEqualTo(TIMEOUT_MILLIS);
    }
  }

  @ParameterizedTest
  @EnumSource(Server.class)
  void whoAsksForMuchAtOnce_getsIt_andNobodyElseWaitsForThat(Server server) {
    int reads = 80; // 900 KB each, far more than a client's buffer
    try (WireClient greedy = server.connect();
        WireClient modest = server.connect()) {
      greedy.ask(
          new ZooKeeperRequest.Create(OpCode.CREATE, "/large", new byte[900_000], Acl.OPEN, 0, 0));
      ZooKeeperRequest read = new ZooKeeperRequest.Read(OpCode.GET_DATA, "/large", false);
      for (int i = 0; i < reads; i++) {
        greedy.send(ClientFrames.encode(100 + i, read));
      }

      assertThat(modest.ask(read).header().error()).isZero();

      for (int i = 0; i < reads; i++) {
        ByteBuffer answer = ByteBuffer.wrap(greedy.next());
        assertThat(ClientFrames.readHeader(answer).xid()).isEqualTo(100 + i);
        assertThat(answer.remaining()).isGreaterThan(900_000);
      }
      greedy.ask(new ZooKeeperRequest.Delete("/large", -1));
    }
  }

  @ParameterizedTest
  @EnumSource(Server.class)
  void sessionGoesOnElsewhere_withItsEphemerals(Server server) {
    try (WireClient before = server.connect()) {
      before.ask(ephemeral("/moves"));
      try (WireClient after = new WireClient(server.address(), before.again())) {
        assertThat(after.welcome().sessionId()).isEqualTo(before.welcome().sessionId());
        assertThat(before.isClosedByServer()).isTrue();
        assertThat(after.ask(new ZooKeeperRequest.Read(OpCode.GET_EPHEMERALS, "", false)).body())
            .isEqualTo(new ZooKeeperReply.Names(List.of("/moves")));
        assertThat(after.ask(new ZooKeeperRequest.SetData("/moves", null, 0)).header().error())
            .isZero();
        after.ask(new ZooKeeperRequest.Plain(OpCode.CLOSE_SESSION));
        assertThat(after.isClosedByServer()).isTrue();
      }
    }
    try (WireClient other = server.connect()) {
      assertThat(
              other.ask(new ZooKeeperRequest.Read(OpCode.EXISTS, "/moves", false)).header().error())
          .isEqualTo(ErrorCode.NO_NODE.wireNumber());
    }
  }

  @ParameterizedTest
  @EnumSource(Server.class)
  void wrongPassword_andUnknownSession_areAnsweredWithZeros(Server server) {
    try (WireClient client = server.connect()) {
      byte[] wrong = client.welcome().password().clone();
      wrong[3] ^= 1;
      long id = client.welcome().sessionId();
      for (Handshake.Hello hello :
          List.of(
              new Handshake.Hello(0, TIMEOUT_MILLIS, id, wrong, false),
              new Handshake.Hello(0, TIMEOUT_MILLIS, 4711, wrong, false),
              new Handshake.Hello(0, TIMEOUT_MILLIS, id, new byte[3], false))) {
        try (WireClient thief = new WireClient(server.address(), hello)) {
          assertThat(thief.welcome().sessionId()).isZero();
          assertThat(thief.welcome().timeoutMillis()).isZero();
          assertThat(thief.welcome().password()).isEqualTo(new byte[Handshake.PASSWORD_BYTES]);
          assertThat(thief.isClosedByServer()).isTrue();
        }
      }
    }
  }

  /** The C and Java clients do this. The server must accept it and keep the order. */
  @ParameterizedTest
  @EnumSource(Server.class)
  void requestsInOnePacket_areAnsweredInTheirOrder(Server server) {
    try (WireClient client = server.connect()) {
      ByteBuffer packet = ByteBuffer.allocate(8_000);
      for (int xid = 1; xid <= 100; xid++) {
        ZooKeeperRequest request =
            switch (xid % 4) {
              case 0 -> ephemeral("/p" + xid);
              case 1 -> new ZooKeeperRequest.Read(OpCode.GET_CHILDREN2, "/", true);
              case 2 -> new ZooKeeperRequest.Read(OpCode.EXISTS, "/p" + (xid - 2), true);
              default -> new ZooKeeperRequest.Watches("/", 1, false);
            };
        packet.put(ClientFrames.encode(xid, request));
      }
      byte[] bytes = new byte[packet.flip().remaining()];
      packet.get(bytes);
      client.send(bytes);
      for (int xid = 1; xid <= 100; ) {
        ReplyCodec.Header header = ClientFrames.readHeader(ByteBuffer.wrap(client.next()));
        if (header.xid() != ReplyCodec.NOTIFICATION_XID) {
          assertThat(header.xid()).isEqualTo(xid++);
          assertThat(header.error()).isIn(0, ErrorCode.NO_NODE.wireNumber());
        }
      }
    }
  }

  @ParameterizedTest
  @EnumSource(Server.class)
  void bodyThatCantBeRead_isAnError_andTheConnectionGoesOn(Server server) {
    try (WireClient client = server.connect()) {
      client.send(HexFormat.of().parseHex("0000000c" + "00000007" + "00000004" + "0000ffff"));
      ReplyCodec.Header header = ClientFrames.readHeader(ByteBuffer.wrap(client.next()));
      assertThat(header.xid()).isEqualTo(7);
      assertThat(header.error()).isEqualTo(ErrorCode.MALFORMED.wireNumber());
      assertThat(client.ask(new ZooKeeperRequest.Read(OpCode.EXISTS, "/", false)).header().error())
          .isZero();
    }
  }

  @ParameterizedTest
  @EnumSource(Server.class)
  void unknownOperation_isSaidToBe_andTheConnectionEnds(Server server) {
    for (int number : new int[] {10, 99, OpCode.CHECK.number()}) {
      try (WireClient client = server.connect()) {
        String check = "000000022f61" + "ffffffff";
        String length = HexFormat.of().toHexDigits(8 + check.length() / 2);
        client.send(
            HexFormat.of()
                .parseHex(length + "00000007" + HexFormat.of().toHexDigits(number) + check));
        ReplyCodec.Header header = ClientFrames.readHeader(ByteBuffer.wrap(client.next()));
        assertThat(header.error()).isEqualTo(ErrorCode.UNIMPLEMENTED.wireNumber());
        assertThat(client.isClosedByServer()).isTrue();
      }
    }
  }

  @ParameterizedTest
  @EnumSource(Server.class)
  void unknownScheme_failsAndEndsTheConnection(Server server) {
    try (WireClient client = server.connect()) {
      WireClient.Answer answer =
          client.ask(new ZooKeeperRequest.Auth("nonsense", "x".getBytes(UTF_8)));
      assertThat(answer.header().error()).isEqualTo(ErrorCode.AUTH_FAILED.wireNumber());
      assertThat(client.isClosedByServer()).isTrue();
    }
  }

  @ParameterizedTest
  @EnumSource(Server.class)
  void addressAsACredential_changesNothing(Server server) {
    try (WireClient client = server.connect()) {
      ZooKeeperRequest whoAmI = new ZooKeeperRequest.Plain(OpCode.WHO_AM_I);
      ZooKeeperReply before = client.ask(whoAmI).body();
      byte[] another = "10.1.2.3".getBytes(UTF_8);
      assertThat(client.ask(new ZooKeeperRequest.Auth("ip", another)).header().error()).isZero();
      assertThat(client.ask(whoAmI).body()).isEqualTo(before);
    }
  }

  /** The server closes silently, and the client then looks for a server that is up to date. */
  @ParameterizedTest
  @EnumSource(Server.class)
  void newSessionOfAClientThatHasSeenMore_isNotOpened(Server server) {
    Handshake.Hello hello =
        new Handshake.Hello(
            Long.MAX_VALUE, TIMEOUT_MILLIS, 0, new byte[Handshake.PASSWORD_BYTES], false);
    assertThatThrownBy(() -> new WireClient(server.address(), hello))
        .hasCauseInstanceOf(EOFException.class);
  }

  /** A connection that sends a four-letter word is treated differently. */
  @ParameterizedTest
  @EnumSource(Server.class)
  void clientThatEndsItsSide_isGone(Server server) {
    try (WireClient client = server.connect()) {
      client.endItsSide();
      assertThat(client.isClosedByServer()).isTrue();
    }
  }

  @ParameterizedTest
  @EnumSource(Server.class)
  void frameAboveTheLimit_endsTheConnectionWithoutAWord(Server server) {
    try (WireClient client = server.connect()) {
      client.send(HexFormat.of().parseHex("00100000"));
      assertThat(client.isClosedByServer()).isTrue();
    }
  }

  /** A client that reads all the time never sends a ping. */
  @ParameterizedTest
  @EnumSource(Server.class)
  void clientThatOnlyReads_keepsItsSession(Server server) {
    while (!keepsItsSession(server)) {
      // The machine paused this thread for so long that the session may have expired.
    }
  }

  private static boolean reads(WireClient client) {
    try {
      return client.ask(new ZooKeeperRequest.Read(OpCode.EXISTS, "/", false)).header().error() == 0;
    } catch (UncheckedIOException e) {
      return false;
    }
  }

  /** Reads for longer than a session timeout; returns false if a pause was too long to tell. */
  private static boolean keepsItsSession(Server server) {
    try (WireClient client = new WireClient(server.address(), WireClient.newSession(1_000))) {
      long timeoutNanos = 1_000_000L * client.welcome().timeoutMillis();
      long begin = System.nanoTime();
      long last = begin;
      while (last - begin < timeoutNanos * 3 / 2) {
        boolean answered = reads(client);
        long now = System.nanoTime();
        if (now - last > timeoutNanos / 2) {
          return false;
        }
        assertThat(answered).as("answered after %s ms", (now - begin) / 1_000_000).isTrue();
        last = now;
      }
      return true;
    }
  }

  /**
   * The children fill more than one page. One child always exists, but alternates between a name
   * that sorts first and one that sorts last.
   */
  @ParameterizedTest
  @EnumSource(Server.class)
  void listingOfManyChildren_ends_andIsOfOneMoment_howeverTheyChange(Server server)
      throws InterruptedException {
    AtomicBoolean over = new AtomicBoolean();
    int count = 2_700;
    List<ZooKeeperRequest> creates = new ArrayList<>(List.of(persistent("/many/a")));
    for (int i = 1; i < count; i++) {
      creates.add(persistent("/many/n" + "-".repeat(200) + i));
    }
    try (WireClient writer = server.connect();
        WireClient reader = server.connect()) {
      writer.ask(persistent("/many"));
      writer.ask(new ZooKeeperRequest.Multi(creates));
      Thread moves =
          new Thread(
              () -> {
                for (int i = 0; !over.get(); i++) {
                  String from = i % 2 == 0 ? "/many/a" : "/many/z";
                  String to = i % 2 == 0 ? "/many/z" : "/many/a";
                  writer.ask(
                      new ZooKeeperRequest.Multi(
                          List.of(new ZooKeeperRequest.Delete(from, -1), persistent(to))));
                }
              });
      moves.start();
      for (int i = 0; i < 20; i++) {
        WireClient.Answer answer =
            reader.ask(new ZooKeeperRequest.Read(OpCode.GET_CHILDREN2, "/many", true));
        ZooKeeperReply.NamesAndStat children = (ZooKeeperReply.NamesAndStat) answer.body();
        assertThat(children.names()).hasSize(count).doesNotHaveDuplicates();
        assertThat(children.stat().numChildren()).isEqualTo(count);
        assertThat(children.names().contains("a")).isNotEqualTo(children.names().contains("z"));
        // The watch was set with the first page, and fires after the answer.
        assertThat(reader.awaitEvent().zxid()).isGreaterThan(answer.header().zxid());
      }
      over.set(true);
      moves.join();
    }
  }

  /** Returns the output of a command in ZooKeeper's own shell. */
  private static String shell(ZooKeeper zk, CliCommand command, String... arguments)
      throws CliException {
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    command.setZk(zk);
    command.setOut(new PrintStream(said, true, UTF_8));
    command.setErr(new PrintStream(OutputStream.nullOutputStream(), true, UTF_8));
    command.parse(arguments).exec();
    return said.toString(UTF_8).strip();
  }

  @ParameterizedTest
  @EnumSource(Server.class)
  void quotasOfTheShell_areListedAndHold(Server server) throws Exception {
    InetSocketAddress address = server.address();
    String connect = address.getHostString() + ":" + address.getPort();
    try (ZooKeeper zk = new ZooKeeper(connect, TIMEOUT_MILLIS, event -> {})) {
      zk.addAuthInfo("digest", "ann:1".getBytes(UTF_8));
      zk.create("/q", null, ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
      shell(zk, new SetQuotaCommand(), "setquota", "-N", "2", "/q");
      shell(zk, new SetQuotaCommand(), "setquota", "-B", "5", "/q");
      zk.create("/q/a", new byte[3], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      assertThatThrownBy(
              () -> zk.create("/q/b", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT))
          .isInstanceOf(KeeperException.QuotaExceededException.class);
      assertThatThrownBy(() -> zk.setData("/q/a", new byte[6], -1))
          .isInstanceOf(KeeperException.QuotaExceededException.class);
      assertThat(shell(zk, new ListQuotaCommand(), "listquota", "/q").lines())
          .containsExactly(
              "Output quota for /q count=-1,bytes=-1=;byteHardLimit=5;countHardLimit=2",
              "Output stat for /q count=2,bytes=3");

      shell(zk, new DelQuotaCommand(), "delquota", "-N", "/q");
      zk.create("/q/b", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      shell(zk, new DelQuotaCommand(), "delquota", "/q");
      zk.setData("/q/a", new byte[6], -1);
      assertThat(zk.exists("/zookeeper/quota/q", false)).isNull();
    }
  }
}
