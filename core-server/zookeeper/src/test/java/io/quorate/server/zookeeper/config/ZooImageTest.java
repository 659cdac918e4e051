package io.quorate.server.zookeeper.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.config.Environment;
import io.quorate.server.config.FourLetterWord;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.zookeeper.ZooCfgFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The variables of ZooKeeper's official image. Numbers are issues of 31z4/zookeeper-docker. */
class ZooImageTest {
  private static final String SERVERS =
      "ZOO_SERVERS=server.1=zoo1:2888:3888;2181  server.2=zoo2:2888:3888;2181\n"
          + "server.3=zoo3:2888:3888;2181";

  private final Properties properties = (Properties) System.getProperties().clone();

  @TempDir private Path directory;

  /** Other tests set these for the ZooKeeper servers that they run in this JVM. */
  @BeforeEach
  void hideZooKeeperProperties() {
    System.getProperties().keySet().removeIf(name -> name.toString().startsWith("zookeeper."));
  }

  @AfterEach
  void restoreProperties() {
    System.getProperties().putAll(properties);
  }

  private ZooCfg.Translated read(String... variables) {
    Map<String, String> all = new HashMap<>();
    all.put("ZOO_CONF_DIR", directory.toString());
    all.put("QUORATE_PEER_SECRET", "correct horse battery staple");
    for (String variable : variables) {
      all.put(variable.split("=", 2)[0], variable.split("=", 2)[1]);
    }
    ZooImage image = new ZooImage(new Environment(all, "container"));
    return image.hasFile()
        ? ZooCfg.read(image)
        : ZooCfg.read(image, directory, directory.resolve("log"), directory.resolve("quorate"));
  }

  @Test
  void withoutVariables_hasTheDefaultsOfTheImage() {
    ZooCfg.Translated found = read();

    assertThat(found.notes()).isEmpty();
    assertThat(found.config().dataDir()).isEqualTo(directory.resolve("quorate"));
    assertThat(found.config().toText().lines())
        .contains(
            "client.port = 2181",
            "session.timeout.max = 40s",
            "client.connections.per.address.max = 60");
  }

  @Test
  void mountedStartScript_countsWithoutAZooCfg() throws IOException {
    Files.writeString(
        directory.resolve("java.env"), "JVMFLAGS=-Dzookeeper.enforce.auth.enabled=true");

    assertThatThrownBy(() -> read().options().check(null, true)).hasMessageContaining("java.env");
  }

  @Test
  void backslashInADirectory_isNoEscape() {
    Path path = directory.resolve("all\\users");

    ZooCfg.Translated found =
        ZooCfg.read(
            new ZooImage(Environment.EMPTY), path, Path.of(path + "-log"), Path.of(path + "-ours"));

    assertThat(found.zooKeeperData()).isEqualTo(path);
    assertThat(found.zooKeeperLog()).isEqualTo(Path.of(path + "-log"));
    assertThat(found.config().dataDir()).isEqualTo(Path.of(path + "-ours"));
  }

  /** Curator would leave a forwarded port for the published address. */
  @Test
  void singleServer_publishesNoAddress() {
    assertThat(
            read("ZOO_SERVERS=server.1=localhost:2888:3888;2181")
                .config()
                .zooKeeper()
                .clientAddresses())
        .isEmpty();
  }

  @Test
  void variables_becomeSettings_andThoseOfQuorateWin() {
    ServerConfig config =
        read(
                SERVERS,
                "ZOO_MY_ID=2",
                "ZOO_TICK_TIME=3000",
                "ZOO_4LW_COMMANDS_WHITELIST=ruok, mntr",
                "ZOO_CFG_EXTRA=maxClientCnxns=7 maxCnxns=8",
                "QUORATE_CLIENT_CONNECTIONS_MAX=9")
            .config();

    assertThat(config.self()).hasToString("2@zoo2:2888");
    assertThat(config.client().sessionTimeoutMin()).isEqualTo(Duration.ofSeconds(6));
    assertThat(config.zooKeeper().words()).contains(FourLetterWord.RUOK, FourLetterWord.MNTR);
    assertThat(config.toText().lines())
        .contains("client.connections.per.address.max = 7", "client.connections.max = 9");
  }

  /** 115. */
  @Test
  void existingFiles_win() throws IOException {
    Files.writeString(directory.resolve("myid"), "3\n");
    assertThat(read(SERVERS, "ZOO_MY_ID=2").config().serverId()).isEqualTo(3);

    ZooCfgFiles.write(directory.resolve("zoo.cfg"), "clientPort=2182\ndataDir=" + directory);
    ZooCfg.Translated found = read(SERVERS, "ZOO_LOG4J_PROP=INFO", "ZOO_PORT=tcp://10.96.0.7:2181");
    assertThat(found.config().client().port()).isEqualTo(2182);
    assertThat(found.notes())
        .hasSize(2)
        .anyMatch(note -> note.startsWith("ZOO_SERVERS is not used, because"));
  }

  /** The first case is 49 and 78, where the server ran without a port for clients. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "ZOO_SERVERS=server.1=a:2888:3888 server.2=b:2888:3888",
        "ZOO_SERVERS=a:2888:3888,b:2888:3888",
        "ZOO_ENABLE_AUTH=yes",
        "ZOO_TLS_CLIENT_ENABLE=true",
        "ZOO_SERVER_ID=2",
        "ZOOKEEPER_SERVERS=a:2888:3888;b:2888:3888",
        "QUORATE_BIND=127.0.0.1"
      })
  void variableThatWouldNotWork_preventsTheStart(String variable) {
    assertThatThrownBy(() -> read(variable)).hasMessageContaining("expected");
  }
}
