package io.quorate.server.install;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import javax.security.auth.login.Configuration;
import org.apache.kerby.kerberos.kerb.server.SimpleKdcServer;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.testcontainers.containers.GenericContainer;

/** The image under podman. Numbers in comments are issues of 31z4/zookeeper-docker. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ImageTest {
  private static final String RUN =
      "podman run --name server --read-only --read-only-tmpfs=false --cap-drop ALL ";

  private final Shell shell = new Shell("user");

  @BeforeAll
  void build() {
    shell.run("base-images amd64; docker build -t quorate:local .");
    shell.run("setsid podman system service --time 0 $DOCKER_HOST >/dev/null 2>&1 &");
    shell.await("podman --remote --url $DOCKER_HOST version");
    System.out.println(shell.run("podman run --rm quorate:local du -sm /opt/java /opt/quorate"));
  }

  @AfterEach
  void removeContainers() {
    shell.attempt("podman ps -aq | xargs -r -n 1 podman logs");
    shell.run("podman rm --all --force --time 0 --volumes");
  }

  private void start(String arguments) {
    shell.run(RUN + "-d " + arguments);
    shell.await("podman healthcheck run server");
  }

  private String inside(String command) {
    return shell.run("podman exec server " + command);
  }

  /** 105 and 106: an arbitrary user, and a read-only root. */
  @ParameterizedTest
  @CsvSource({"'', 1000", "--user 4711:0, 4711"})
  void withoutVariables_runsOneServer(String option, String user) {
    start(option + " quorate:local");

    assertThat(inside("id -u")).isEqualTo(user);
    assertThat(inside("zkServer.sh status")).isEqualTo("Mode: standalone");
    assertThat(inside("sh -c 'nc -z localhost 8080 && echo srvr | nc -w 2 localhost 2181'"))
        .contains("Mode: standalone");
    assertThat(inside("env QUORATE_OPTS=-Xlog:class+load quorate version"))
        .contains("QuorateMain source: shared objects file");
    assertThat(inside("grep /cds/quorate.jsa /proc/1/maps")).isNotEmpty();
    inside("quorate create /a kept");
    shell.run("podman stop server");
    assertThat(shell.run("podman inspect server --format '{{.State.ExitCode}}'")).isEqualTo("0");
    assertThat(shell.run("podman logs server")).doesNotContain("slower sockets", "is not used");
    shell.run("podman start server");
    assertThat(inside("quorate get /a --timeout 60s")).isEqualTo("kept");
  }

  @Test
  void healthCheck_failsForAFrozenServer() {
    start("quorate:local");
    shell.run("kill -STOP $(podman inspect server --format '{{.State.Pid}}')");
    shell.await("! podman healthcheck run server");
  }

  /** langfuse-k8s 311: the heap was larger than the limit. */
  @ParameterizedTest
  @CsvSource({
    "-m 512m, 284, false",
    "-m 2g, 1512, false",
    "-m 1g -e JVMFLAGS=-Xms768m, 768, false",
    "-m 512m -e QUORATE_SERVER_OPTS=-Xms64m, 284, false",
    "-m 512m -e JVMFLAGS=-Xmx1g, 1024, true",
    "-m 1g -e QUORATE_SERVER_OPTS=-XX:MaxRAMPercentage=25, 256, false"
  })
  void heap_followsTheLimit(String options, long mebibytes, boolean warns) {
    start(options + " -p 8080:8080 quorate:local");

    assertThat(
            shell.run(
                "curl -fsS localhost:8080/metrics | awk '/^jvm_memory_max.*Old/ { print $NF / 2^20"
                    + " }'"))
        .isEqualTo(String.valueOf(mebibytes));
    assertThat(shell.run("podman logs server").contains("do not fit into the memory"))
        .isEqualTo(warns);
  }

  @Test
  void fullServer_refusesWritesAndIsNotKilled() throws InterruptedException {
    start("-m 384m -p 2181:2181 quorate:local");
    try (Quorate quorate = Quorate.connect("localhost")) {
      assertThatThrownBy(
              () -> {
                for (int i = 0; ; i++) {
                  quorate.client().create("/" + i, new byte[100_000]);
                }
              })
          .hasMessageContaining("memory");
      assertThat(quorate.client().get("/0").data()).hasSize(100_000);
    }
    inside("quorate list --count /");
  }

  @Test
  void everyLine_canBeJson() {
    String json = "-e QUORATE_LOG_FORMAT=json -e JVMFLAGS=-Dunknown=1 -e ZOO_INIT_LIMIT=5 ";
    start(json + "-e QUORATE_COLOUR=red quorate:local");
    shell.run("podman stop server");
    assertThat(shell.run("podman logs server 2>&1 | jq -er .message"))
        .contains(
            "-Dunknown is not used", "initLimit", "QUORATE_COLOUR", "server 1 of 1", "closes");

    shell.fail("podman run %s -e QUORATE_CLIENT_PORT=x quorate:local >log 2>&1".formatted(json));
    assertThat(shell.run("grep -v healthcheck log | jq -er .message"))
        .contains("QUORATE_CLIENT_PORT: expected");
  }

  /** 1: the volume belongs to root. */
  @Test
  void unusableVolumes_areExplained() {
    assertThat(shell.fail("mkdir of-root; " + RUN + "--rm -v $PWD/of-root:/data quorate:local"))
        .contains("Make its user the owner");
    start("--tmpfs /data:size=100m,mode=777 quorate:local");
    assertThat(shell.run("podman logs server")).contains("storage.disk.reserve is 512 MiB");
  }

  @Test
  void ownName_mayResolveLate() {
    shell.run(
        "echo 127.0.0.1 localhost >hosts; "
            + RUN
            + "-d -v $PWD/hosts:/etc/hosts -e 'ZOO_SERVERS=server.1=late:2888:3888;2181'"
            + " -e QUORATE_PEER_SECRET=only-for-this-test quorate:local");
    shell.await("podman logs server 2>&1 | grep 'an address of the name late'");
    shell.run("echo 127.0.0.1 late >>hosts");
    shell.await("podman healthcheck run server");
  }

  /** Lets a real ZooKeeper write a znode to the directories {@code data} and {@code datalog}. */
  private void writeWithZooKeeper(Path volumes, String path) throws Exception {
    FileTxnSnapLog files =
        new FileTxnSnapLog(volumes.resolve("datalog").toFile(), volumes.resolve("data").toFile());
    ZooKeeperServer server = new ZooKeeperServer(files, 2000, "");
    ServerCnxnFactory port = ServerCnxnFactory.createFactory(0, 10);
    port.startup(server);
    try (ZooKeeper client =
        new ZooKeeper("localhost:" + port.getLocalPort(), 30_000, event -> {})) {
      client.create(
          path, "kept".getBytes(UTF_8), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    } finally {
      port.shutdown();
    }
    shell.run("chown -R 1000:1000 " + volumes);
  }

  @Test
  void singleServer_importsTheVolumeOfZooKeeper() throws Exception {
    Path volumes = shell.directory.resolve("single");
    writeWithZooKeeper(volumes, "/a");
    String data = "-v $PWD/single/data:/data ";
    assertThat(shell.fail(RUN + "--rm " + data + "quorate:local")).contains("/datalog has no log");

    start(
        data
            + "-v $PWD/single/datalog:/datalog quorate:local /docker-entrypoint.sh zkServer.sh"
            + " start-foreground");
    assertThat(inside("quorate get /a")).isEqualTo("kept");
    inside("quorate set /a changed");
    shell.run("podman restart server");
    assertThat(inside("quorate get /a --timeout 60s")).isEqualTo("changed");

    shell.run("podman stop server");
    shell.run("rm single/datalog/version-2/log.7fffffffffffffff");
    writeWithZooKeeper(volumes, "/after-a-rollback");
    assertThat(shell.fail("podman start --attach server")).contains("ZooKeeper may have written");
  }

  /** Bitnami's image runs as user 1001, and its Compose file mounts the directory above. */
  @Test
  void volumeOfBitnami_isImported_byItsOwner() throws Exception {
    writeWithZooKeeper(shell.directory.resolve("bitnami/zookeeper"), "/a");
    shell.run("chown -R 1001:0 bitnami");
    String options = "-v $PWD/bitnami:/bitnami -e ALLOW_ANONYMOUS_LOGIN=yes quorate:local";
    assertThat(shell.fail(RUN + "--rm " + options)).contains("cannot write to", "user: \"1001\"");
    shell.run("chmod 700 bitnami/zookeeper");
    assertThat(shell.fail(RUN + "--rm " + options)).contains("cannot read", "user: \"1001\"");

    start("--user 1001:0 " + options);
    assertThat(inside("quorate get /a")).isEqualTo("kept");
    assertThat(shell.directory.resolve("bitnami/zookeeper/data/quorate")).isDirectory();
  }

  /** 118: each server has 0.0.0.0 as its own address, and clients failed after an election. */
  @Test
  void composeFileOfZooKeeper_changesOneLine() throws Exception {
    StringBuilder file = new StringBuilder("services:\n");
    for (int id = 1; id <= 3; id++) {
      writeWithZooKeeper(shell.directory.resolve("zoo/" + id), "/a");
      String servers =
          "server.1=zoo1:2888:3888;2181 server.2=zoo2:2888:3888;2181 server.3=zoo3:2888:3888;2181";
      file.append(
          """
            zoo%1$d:
              image: quorate:local
              hostname: zoo%1$d
              volumes: ["./%1$d/data:/data", "./%1$d/datalog:/datalog"]
              environment:
                ZOO_MY_ID: %1$d
                ZOO_SERVERS: %2$s
                QUORATE_PEER_SECRET: only for this test
                ZOO_4LW_COMMANDS_WHITELIST: ruok, mntr
              healthcheck: { test: "echo ruok | nc -w 2 localhost 2181 | grep imok" }
          """
              .formatted(id, servers.replace("zoo" + id, "0.0.0.0")));
    }
    shell.write("zoo/compose.yaml", file.toString());
    shell.run("cd zoo; docker compose up --detach");
    String modes =
        shell.await("for n in 1 2 3; do podman exec zoo-zoo$n-1 zkServer.sh status; done");
    assertThat(modes.lines())
        .containsExactlyInAnyOrder("Mode: leader", "Mode: follower", "Mode: follower");
    shell.run("podman healthcheck run zoo-zoo1-1");
    int leader = modes.lines().toList().indexOf("Mode: leader") + 1;
    shell.run("podman kill zoo-zoo%d-1".formatted(leader));
    assertThat(
            shell.run(
                "podman exec zoo-zoo%d-1 quorate get /a --linearizable --timeout 60s"
                    .formatted(leader % 3 + 1)))
        .isEqualTo("kept");
  }

  @Test
  void composeSection_startsThreeServersAndTheShop() throws IOException {
    shell.run(Shell.section("Compose"));

    shell.await("quorate status --connect localhost:2181,localhost:2182,localhost:2183");
    shell.await("curl -fsS -u demo:quorate-demo localhost:9181/console/api/recipes | grep /locks/");
    shell.run("docker compose down --volumes");
  }

  @Test
  void laptopSection_runs() throws IOException {
    assertThat(shell.run(String.join("\n", Shell.section("Laptop")) + "\nkill $!; wait"))
        .contains("hello");
  }

  @Test
  void testcontainers_needsThreeLines() throws Exception {
    String source =
        Files.readString(Path.of("src/test/java/io/quorate/server/install/ImageTest.java"))
            .replaceAll("\\s", "");
    assertThat(source)
        .contains(
            String.join("", Shell.block("docs/operations/containers.md", "Testcontainers"))
                .replaceAll("\\s", ""));

    var server = new GenericContainer<>("quorate:local").withExposedPorts(2181);
    server.start();
    Quorate quorate = Quorate.connect(server.getHost() + ":" + server.getMappedPort(2181));

    try (server;
        quorate) {
      quorate.lock("/locks/a").acquire().close();
    }
  }

  /** The runtime of the image has only some modules of the JDK. */
  @ParameterizedTest
  @CsvSource({"Digest, sasl:ann", "Kerberos, sasl:kafka/broker@SHOP"})
  void runtime_hasTlsSaslAndTheConsole(String login, String identity) throws Exception {
    shell.run("rm -rf quorate-ensemble; quorate init localhost");
    Path conf = shell.directory.resolve("quorate-ensemble/localhost");
    SimpleKdcServer kdc = startKdc(conf);
    String kerberos =
        "com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true"
            + " refreshKrb5Config=true keyTab=\"%s/keytab\" principal=\"%s\"";
    String digest = "org.apache.zookeeper.server.auth.DigestLoginModule required ";
    boolean isKerberos = login.equals("Kerberos");
    Files.writeString(
        conf.resolve("jaas.conf"),
        "Server { %s; };\nClient { %s; };"
            .formatted(
                isKerberos
                    ? kerberos.formatted("/conf", "zookeeper/localhost@SHOP")
                    : digest + "user_ann=\"secret\"",
                isKerberos
                    ? kerberos.formatted(conf, "kafka/broker@SHOP")
                    : digest + "username=\"ann\" password=\"secret\""));
    System.setProperty("java.security.auth.login.config", conf.resolve("jaas.conf").toString());
    Configuration.setConfiguration(null);
    shell.run("chown -R 1000 " + conf);
    start(
        "--network host -v %s:/conf:ro -e QUORATE_DATA_DIR=/data/quorate -e QUORATE_ZOOKEEPER_SASL_JAAS=/conf/jaas.conf -e QUORATE_SERVER_OPTS=-Djava.security.krb5.conf=/conf/krb5.conf quorate:local"
            .formatted(conf));

    ZKClientConfig config = new ZKClientConfig();
    Map.of(
            "zookeeper.client.secure", "true",
            "zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty",
            "zookeeper.ssl.trustStore.location", conf.resolve("ca.crt").toString(),
            "zookeeper.ssl.trustStore.type", "PEM",
            "zookeeper.fips-mode", "false",
            "zookeeper.server.principal", "zookeeper/localhost@SHOP")
        .forEach(config::setProperty);
    try (ZooKeeper client = new ZooKeeper("localhost:2181", 30_000, event -> {}, config)) {
      assertThatThrownBy(() -> client.getData("/", false, null))
          .isInstanceOf(KeeperException.NoAuthException.class);
      assertThat(client.whoAmI())
          .extracting(each -> each.getAuthScheme() + ":" + each.getUser())
          .contains(identity);
    } finally {
      kdc.stop();
      System.clearProperty("java.security.auth.login.config");
      Configuration.setConfiguration(null);
    }

    shell.run(
        """
        . quorate-ensemble/admin/env
        quorate config set /config/a '{"b": 1}'
        for page in '' console/{app.js,lib/preact.js} console/api/{overview,recipes,sessions,changes,'znode?path=/config/a'}; do
          curl -fsS -o /dev/null --cacert $QUORATE_TLS --oauth2-bearer $(cat $QUORATE_TOKEN_FILE) "https://localhost:9181/$page"
        done
        """);
    inside(
        "quorate backup https://localhost:9181 /data/backup --tls /conf/ca.crt --token-file"
            + " /conf/backup.token");
    inside("quorate init --dir /data/ensemble n1 n2 n3");
    assertThat(shell.run("podman logs server")).doesNotContain("ERROR", "NoClassDefFound");
  }

  private static SimpleKdcServer startKdc(Path directory) throws Exception {
    SimpleKdcServer kdc = new SimpleKdcServer();
    kdc.setWorkDir(directory.toFile());
    kdc.setKdcRealm("SHOP");
    kdc.setKdcHost("127.0.0.1");
    kdc.setAllowUdp(false);
    kdc.init();
    kdc.start();
    kdc.createAndExportPrincipals(
        directory.resolve("keytab").toFile(), "zookeeper/localhost@SHOP", "kafka/broker@SHOP");
    return kdc;
  }
}
