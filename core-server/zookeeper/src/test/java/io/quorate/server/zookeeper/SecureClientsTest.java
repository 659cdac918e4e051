package io.quorate.server.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import javax.security.auth.login.Configuration;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryNTimes;
import org.apache.kerby.kerberos.kerb.server.SimpleKdcServer;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * ZooKeeper's Java client, its shell and Curator, with TLS and SASL, while the leader is killed.
 */
@Tag("slow")
class SecureClientsTest {
  private static final int TIMEOUT_MILLIS = 30_000;
  private static final String JAAS_FILE = "java.security.auth.login.config";

  private static final String DIGEST =
      """
      Server { org.apache.kafka.common.security.plain.PlainLoginModule required user_ann="pl4nted"; };
      Ann { org.apache.zookeeper.server.auth.DigestLoginModule required username="ann" password="pl4nted"; };
      """;

  @TempDir private Path directory;
  private EmbeddedEnsemble ensemble;

  /** Starts three servers that require TLS and SASL. The clients of this JVM use the same file. */
  private void start(String jaas, String... settings) throws IOException {
    Path file = Files.writeString(directory.resolve("jaas.conf"), jaas);
    System.setProperty(JAAS_FILE, file.toString());
    Configuration.setConfiguration(null);
    EmbeddedEnsemble.Builder builder =
        EmbeddedEnsemble.builder()
            .tls(true)
            .setting("zookeeper.sasl.jaas", file.toString())
            .setting("auth.required", "on")
            .setting("auth.open.root", "on")
            .setting("auth.required.schemes", "sasl");
    for (int i = 0; i < settings.length; i += 2) {
      builder.setting(settings[i], settings[i + 1]);
    }
    ensemble = builder.start();
  }

  @AfterEach
  void close() {
    System.clearProperty(JAAS_FILE);
    System.clearProperty("java.security.krb5.conf");
    Configuration.setConfiguration(null);
    if (ensemble != null) {
      ensemble.close();
    }
  }

  private Map<String, String> properties(String section) {
    Path files = ensemble.certificate("CN=app");
    return Map.of(
        "zookeeper.client.secure", "true",
        "zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty",
        "zookeeper.ssl.keyStore.location", files.resolve("tls-combined.pem").toString(),
        "zookeeper.ssl.trustStore.location", files.resolve("ca.crt").toString(),
        "zookeeper.ssl.trustStore.type", "PEM",
        "zookeeper.fips-mode", "false", // otherwise the client refuses DIGEST-MD5
        "zookeeper.server.principal", "zookeeper/localhost@SHOP",
        "zookeeper.sasl.client", String.valueOf(!section.isEmpty()),
        "zookeeper.sasl.clientconfig", section);
  }

  private ZKClientConfig config(String section) {
    ZKClientConfig config = new ZKClientConfig();
    properties(section).forEach(config::setProperty);
    return config;
  }

  private ZooKeeper connect(String section) throws IOException {
    return new ZooKeeper(ensemble.connectString(), TIMEOUT_MILLIS, event -> {}, config(section));
  }

  /** Repeats a call that has lost its connection, as every user of this client does. */
  private static <T> T retry(Callable<T> call) throws Exception {
    while (true) {
      try {
        return call.call();
      } catch (KeeperException.ConnectionLossException e) {
        continue;
      }
    }
  }

  private void assertKeepsItsZnode(ZooKeeper client, String... identities) throws Exception {
    assertThat(
            retry(
                () -> {
                  client.exists("/", false);
                  return client.whoAmI();
                }))
        .extracting(each -> each.getAuthScheme() + ":" + each.getUser())
        .containsExactlyInAnyOrder(identities);
    client.create("/mine", new byte[] {7}, ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.EPHEMERAL);

    for (int round = 0; round < 2; round++) {
      int killed = ensemble.killLeader();
      assertThat(retry(() -> client.getData("/mine", false, null))).containsExactly(7);
      ensemble.restart(killed);
      ensemble.awaitServing();
    }

    assertThat(retry(() -> client.getACL("/mine", null)))
        .extracting(each -> each.getId().getScheme())
        .containsExactly("x509", "sasl");
  }

  @Tag("smoke")
  @Test
  void javaClient_withCertificateAndDigestMd5() throws Exception {
    start(DIGEST);
    try (ZooKeeper client = connect("Ann")) {
      client.addAuthInfo("x509", null);
      assertKeepsItsZnode(client, "ip:127.0.0.1", "x509:CN=app", "sasl:ann");
    }
    try (ZooKeeper withoutSasl = connect("")) {
      assertThatThrownBy(() -> retry(() -> withoutSasl.exists("/", false)))
          .isInstanceOf(KeeperException.SessionClosedRequireAuthException.class);
    }
  }

  @Test
  void javaClient_withKerberos() throws Exception {
    SimpleKdcServer kdc = new SimpleKdcServer();
    kdc.setWorkDir(directory.toFile());
    kdc.setKdcRealm("SHOP");
    kdc.setKdcHost("127.0.0.1");
    kdc.setAllowUdp(false);
    kdc.setKdcTcpPort(FreePorts.find(1).get(0));
    kdc.init(); // sets java.security.krb5.conf
    kdc.start();
    try {
      Path keytab = directory.resolve("keytab");
      kdc.createAndExportPrincipals(
          keytab.toFile(), "zookeeper/localhost@SHOP", "kafka/broker1@SHOP", "super/host@SHOP");
      String section =
          """
          %s { com.sun.security.auth.module.Krb5LoginModule required
            useKeyTab=true storeKey=true refreshKrb5Config=true keyTab="%s" principal="%s"; };
          """;
      assertThatThrownBy(() -> start(section.formatted("Server", keytab, "zookeeper/other@SHOP")))
          .hasMessageContaining("with keys of zookeeper/other@SHOP, found no keys");
      start(
          section.formatted("Server", keytab, "zookeeper/localhost@SHOP")
              + section.formatted("Kafka", keytab, "kafka/broker1@SHOP")
              + section.formatted("Super", keytab, "super/host@SHOP"),
          "zookeeper.kerberos.remove.host",
          "on");
      try (ZooKeeper client = connect("Kafka")) {
        assertKeepsItsZnode(client, "ip:127.0.0.1", "x509:CN=app", "sasl:kafka@SHOP");
      }
      try (ZooKeeper client = connect("Super")) {
        retry(() -> client.exists("/", false));
        assertThat(client.whoAmI()).extracting(each -> each.getUser()).contains("super/host@SHOP");
      }
    } finally {
      kdc.stop();
    }
  }

  @Test
  void javaClientWithoutAnyWayToAnIdentity_getsNoSession() throws Exception {
    ensemble =
        EmbeddedEnsemble.builder()
            .servers(1)
            .setting("auth.required", "on")
            .setting("auth.open.root", "on")
            .start();
    try (ZooKeeper client = new ZooKeeper(ensemble.connectString(), TIMEOUT_MILLIS, event -> {})) {
      assertThatThrownBy(() -> client.exists("/", false))
          .isInstanceOf(KeeperException.ConnectionLossException.class);
      assertThat(client.getSessionId()).isZero();
    }
  }

  @Test
  void curator_keepsItsLock() throws Exception {
    start(DIGEST);
    try (CuratorFramework curator =
        CuratorFrameworkFactory.builder()
            .connectString(ensemble.connectString())
            .zkClientConfig(config("Ann"))
            .retryPolicy(new RetryNTimes(100, 50))
            .build()) {
      curator.start();
      InterProcessMutex mutex = new InterProcessMutex(curator, "/mutex");
      assertThat(mutex.acquire(30, TimeUnit.SECONDS)).isTrue();

      ensemble.killLeader();

      assertThat(new InterProcessMutex(curator, "/mutex").acquire(200, TimeUnit.MILLISECONDS))
          .isFalse();
      mutex.release();
      assertThat(new InterProcessMutex(curator, "/mutex").acquire(30, TimeUnit.SECONDS)).isTrue();
    }
  }

  private String shell(String... words) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                ProcessHandle.current().info().command().orElse("java"),
                "-XX:TieredStopAtLevel=1"));
    properties("Ann").forEach((name, value) -> command.add("-D" + name + "=" + value));
    command.addAll(
        List.of(
            "-D" + JAAS_FILE + "=" + System.getProperty(JAAS_FILE),
            "-cp",
            System.getProperty("java.class.path")));
    command.addAll(
        List.of(
            "org.apache.zookeeper.ZooKeeperMain",
            "-server",
            ensemble.connectString(ensemble.leader())));
    command.addAll(List.of(words));
    return new String(
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .start()
            .getInputStream()
            .readAllBytes(),
        UTF_8);
  }

  @Test
  void shell_findsItsZnodeAfterTheLeader() throws Exception {
    start(DIGEST);
    assertThat(shell("create", "/shell", "from-the-shell", "sasl:ann:cdrwa"))
        .contains("Created /shell");
    ensemble.killLeader();
    assertThat(shell("get", "/shell")).contains("\nfrom-the-shell\n");
  }
}
