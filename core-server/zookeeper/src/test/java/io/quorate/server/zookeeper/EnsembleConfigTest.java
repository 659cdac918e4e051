package io.quorate.server.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.config.ServerList;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.transport.Await;
import io.quorate.server.zookeeper.protocol.ClientFrames;
import io.quorate.server.zookeeper.protocol.OpCode;
import io.quorate.server.zookeeper.protocol.ReplyCodec;
import io.quorate.server.zookeeper.protocol.ZooKeeperReply;
import io.quorate.server.zookeeper.protocol.ZooKeeperRequest;
import java.io.StringReader;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.imps.EnsembleTracker;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.quorum.flexible.QuorumMaj;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Goal: clients can learn the addresses of the servers, and unsupported requests are refused as in
 * ZooKeeper. Method: uses ZooKeeper's own parser, Curator, and frames that are also sent to a real
 * server.
 */
@Tag("slow")
class EnsembleConfigTest {
  private static final int TIMEOUT_MILLIS = 10_000;

  @TempDir private static Path directory;
  private static ApacheServer apache;
  private static EmbeddedEnsemble ensemble;

  enum Server {
    ZOOKEEPER,
    QUORATE;

    InetSocketAddress address() {
      String[] ours = ensemble.connectString(1).split(":");
      return this == ZOOKEEPER
          ? apache.address()
          : new InetSocketAddress(ours[0], Integer.parseInt(ours[1]));
    }
  }

  @BeforeAll
  static void start() throws Exception {
    apache = new ApacheServer(directory);
    ensemble = EmbeddedEnsemble.builder().servers(1).observers(1).start();
  }

  @AfterAll
  static void stop() {
    ensemble.close();
    apache.close();
  }

  private static Set<String> addresses() {
    return new TreeSet<>(Arrays.asList(ensemble.connectString().split(",")));
  }

  @Test
  void getConfig_isReadByZooKeepersOwnReader() throws Exception {
    try (ZooKeeper client = new ZooKeeper(ensemble.connectString(1), TIMEOUT_MILLIS, event -> {})) {
      Stat stat = new Stat();
      String text = new String(client.getConfig(false, stat), UTF_8);
      assertThat(stat.getDataLength()).isEqualTo(text.length());
      assertThat(stat.getVersion()).isEqualTo(-1);
      assertThat(client.exists("/zookeeper/config", false)).isEqualTo(stat);

      Properties properties = new Properties();
      properties.load(new StringReader(text));
      QuorumMaj read = new QuorumMaj(properties);
      assertThat(read.getVotingMembers()).containsOnlyKeys(1L);
      assertThat(read.getObservingMembers()).containsOnlyKeys(2L);
      assertThat(read.getVersion()).isZero();
      Set<String> told = new TreeSet<>();
      read.getAllMembers()
          .values()
          .forEach(
              server ->
                  told.add(
                      server.clientAddr.getAddress().getHostAddress()
                          + ":"
                          + server.clientAddr.getPort()));
      assertThat(told).isEqualTo(addresses());
    }
  }

  @Test
  void curator_learnsTheOtherServers() throws Exception {
    try (CuratorFramework curator =
        CuratorFrameworkFactory.newClient(
            ensemble.connectString(1), TIMEOUT_MILLIS, TIMEOUT_MILLIS, new RetryNTimes(10, 50))) {
      curator.start();
      Await.until(
          () -> "Curator to know " + addresses() + ", found " + known(curator),
          () -> known(curator).equals(addresses()));
    }
  }

  /** Curator behaves the same with a ZooKeeper whose list has no client addresses. */
  @Test
  void curator_keepsWhatItHas_ifItIsNotToldWhereClientsConnect() throws Exception {
    String text =
        ServerList.parse("server.1=127.0.0.1:2888\nserver.2=127.0.0.1:2889\nversion=0").toString();
    Properties properties = new Properties();
    properties.load(new StringReader(text));
    assertThat(EnsembleTracker.configToConnectionString(new QuorumMaj(properties))).isEmpty();
  }

  private static Set<String> known(CuratorFramework curator) {
    String connect = curator.getZookeeperClient().getCurrentConnectionString();
    return new TreeSet<>(Arrays.asList(connect.split(",")));
  }

  private static WireClient connect(Server server) {
    return new WireClient(server.address(), WireClient.newSession(TIMEOUT_MILLIS));
  }

  /** A client that needs SASL notices by itself that the login has failed. */
  @ParameterizedTest
  @EnumSource(Server.class)
  void sasl_isAnsweredWithNothing(Server server) {
    try (WireClient client = connect(server)) {
      WireClient.Answer answer = client.ask(new ZooKeeperRequest.Sasl("abc".getBytes(UTF_8)));
      assertThat(answer.header()).isEqualTo(new ReplyCodec.Header(1, 0, 0));
      assertThat(answer.body()).isEqualTo(new ZooKeeperReply.Token(null));
      assertThat(client.ask(new ZooKeeperRequest.Read(OpCode.EXISTS, "/", false)).header().error())
          .isZero();
      // An expiry later would add a log entry while another test counts them.
      client.ask(new ZooKeeperRequest.Plain(OpCode.CLOSE_SESSION));
    }
  }

  @ParameterizedTest
  @EnumSource(Server.class)
  void reconfig_isDisabled_andTakesAPlaceInTheLog(Server server) {
    try (WireClient client = connect(server)) {
      long before =
          client.ask(new ZooKeeperRequest.Read(OpCode.EXISTS, "/", false)).header().zxid();
      String nobody = "00000000".repeat(3) + "f".repeat(16);
      client.send(HexFormat.of().parseHex("0000001c" + "00000002" + "00000010" + nobody));
      ReplyCodec.Header header = ClientFrames.readHeader(ByteBuffer.wrap(client.next()));
      assertThat(header.error()).isEqualTo(-123);
      assertThat(header.zxid()).isEqualTo(before + 1);
    }
  }
}
