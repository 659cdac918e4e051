package io.quorate.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.CreateOptions;
import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.data.internal.ErrorCode;
import io.quorate.server.config.HostPort;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.faults.CapturedLog;
import io.quorate.server.zookeeper.protocol.OpCode;
import io.quorate.server.zookeeper.protocol.ZooKeeperReply;
import io.quorate.server.zookeeper.protocol.ZooKeeperRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.security.sasl.SaslException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The answers to SASL requests on the wire. */
@Tag("slow")
class SaslTest {
  private static final ZooKeeperRequest EXISTS =
      new ZooKeeperRequest.Read(OpCode.EXISTS, "/", false);

  @TempDir private Path directory;
  private final CapturedLog log = new CapturedLog();
  private EmbeddedEnsemble ensemble;

  private void start(String... settings) throws IOException {
    Path jaas =
        Files.writeString(
            directory.resolve("jaas"),
            "Server { Any required user_ann=\"pl4nted-a\" user_bob=\"pl4nted-b\"; };");
    EmbeddedEnsemble.Builder builder =
        EmbeddedEnsemble.builder().servers(1).setting("zookeeper.sasl.jaas", jaas.toString());
    for (int i = 0; i < settings.length; i += 2) {
      builder.setting(settings[i], settings[i + 1]);
    }
    ensemble = builder.start();
  }

  @AfterEach
  void close() {
    try (log) {
      ensemble.close();
      assertThat(log.text()).doesNotContain("pl4nted");
    }
  }

  private InetSocketAddress address() {
    HostPort server = HostPort.parse(ensemble.connectString());
    return new InetSocketAddress(server.host(), server.port());
  }

  private WireClient connect() {
    return new WireClient(address(), WireClient.newSession(30_000));
  }

  /** Returns the second request of a login. */
  private static ZooKeeperRequest begin(WireClient client, String user, String password)
      throws SaslException {
    ZooKeeperReply.Token challenge =
        (ZooKeeperReply.Token) client.ask(new ZooKeeperRequest.Sasl(new byte[0])).body();
    return new ZooKeeperRequest.Sasl(
        SaslTarget.client(user, password).evaluateChallenge(challenge.token()));
  }

  private static int logIn(WireClient client, String user, String password) throws SaslException {
    return client.ask(begin(client, user, password)).header().error();
  }

  private static String whoAmI(WireClient client) {
    return client.ask(new ZooKeeperRequest.Plain(OpCode.WHO_AM_I)).body().toString();
  }

  /** ZOOKEEPER-4839. Both clients also ask to act as bob. */
  @Test
  void interleavedLogins_keepTheirOwnNames() throws IOException {
    start();
    try (WireClient ann = connect();
        WireClient bob = connect()) {
      ZooKeeperRequest ofAnn = begin(ann, "ann", "pl4nted-a");
      assertThat(logIn(bob, "bob", "pl4nted-b")).isZero();
      assertThat(ann.ask(ofAnn).header().error()).isZero();

      assertThat(whoAmI(ann)).contains("sasl:ann").doesNotContain("bob");
      assertThat(whoAmI(bob)).contains("sasl:bob").doesNotContain("ann");
    }
  }

  @Tag("smoke")
  @ParameterizedTest
  @CsvSource({"off, off, -115", "on, off, -124", "on, on, -124", "off, on, 0"})
  void wrongPassword_isAnsweredAsZooKeeperDoes(String required, String allowsFailed, int error)
      throws IOException {
    start(
        "auth.required",
        required,
        "auth.open.root",
        "on",
        "zookeeper.sasl.allow.failed",
        allowsFailed);
    try (WireClient client = connect()) {
      assertThat(logIn(client, "ann", "pl4nted-b")).isEqualTo(error);
      if (error == 0) {
        assertThat(whoAmI(client)).doesNotContain("sasl");
      } else {
        assertThatThrownBy(() -> client.ask(EXISTS)).isInstanceOf(UncheckedIOException.class);
      }
    }
  }

  @Test
  void unfinishedLogin_givesNoIdentity() throws IOException {
    start("auth.required", "on", "auth.open.root", "on");
    try (WireClient client = connect()) {
      begin(client, "ann", "pl4nted-a");
      assertThat(client.ask(EXISTS).header().error()).isEqualTo(-124);
    }
  }

  @Test
  void userSuper_matchesEverySaslEntry() throws Exception {
    start("zookeeper.sasl.super.password", "pl4nted-s");
    ensemble
        .client("owner")
        .create(
            "/a",
            null,
            CreateOptions.DEFAULT.withAcl(List.of(new Acl(Acl.ALL, new Identity("sasl", "ann")))));
    ZooKeeperRequest get = new ZooKeeperRequest.Read(OpCode.GET_DATA, "/a", false);
    try (WireClient bob = connect();
        WireClient root = connect()) {
      logIn(bob, "bob", "pl4nted-b");
      logIn(root, "super", "pl4nted-s");
      assertThat(bob.ask(get).header().error()).isEqualTo(ErrorCode.NO_AUTH.wireNumber());
      assertThat(root.ask(get).header().error()).isZero();
    }
  }

  @Test
  void fileWithoutTheSection_leavesSaslOff() throws IOException {
    start("zookeeper.sasl.section", "Other");
    try (WireClient client = connect()) {
      assertThat(client.ask(new ZooKeeperRequest.Sasl(new byte[0])).body())
          .isEqualTo(new ZooKeeperReply.Token(null));
    }
    log.await("has no section Other");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "Server { Any required user_ann=\"pl4nted-a\" user_bob=\"changed\"; };   | false",
        "Server { Any user_ann=\"pl4nted-a\" /* user_bob=\"pl4nted-b\" */ };     | true",
        "'Server { Any required user_ann=\"pl4nted-a\"\n# user_bob=\"pl4nted-b\"\n; };' | true"
      })
  void revokedUser_losesItsConnection_alsoIfTheFileIsBroken(String text, boolean broken)
      throws Exception {
    start();
    try (WireClient ann = connect();
        WireClient bob = connect();
        WireClient again = connect()) {
      logIn(ann, "ann", "pl4nted-a");
      logIn(bob, "bob", "pl4nted-b");

      Files.writeString(directory.resolve("jaas"), text);

      log.await("Closed the connection of sasl:bob");
      assertThat(bob.isClosedByServer()).isTrue();
      assertThat(whoAmI(ann)).contains("sasl:ann");
      assertThat(logIn(again, "bob", "pl4nted-b")).isEqualTo(ErrorCode.AUTH_FAILED.wireNumber());
    }
    assertThat(ensemble.clientBuilder("ops").spi().statusAsync(address()).get().alarm())
        .matches(broken ? ".*jaas.*expected a JAAS configuration, found a syntax error.*" : "");
  }

  @Test
  void deletedFile_refusesEveryUser() throws IOException {
    start();
    Files.delete(directory.resolve("jaas"));
    try (WireClient client = connect()) {
      assertThat(logIn(client, "ann", "pl4nted-a")).isEqualTo(ErrorCode.AUTH_FAILED.wireNumber());
    }
  }
}
