package io.quorate.server.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.CommandRun;
import io.quorate.server.config.Environment;
import io.quorate.server.embedded.FreePorts;
import io.quorate.server.transport.Await;
import io.quorate.server.zookeeper.migration.SourceServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** {@code quorate server --container} never starts empty or outdated beside data of ZooKeeper. */
@ExtendWith(RestoredProperties.class)
@EnabledOnOs(value = OS.LINUX, disabledReason = "--container is for the Linux image")
class ContainerCommandTest {
  private static final Path WRITTEN = Path.of("../zookeeper/src/test/resources/zookeeper");

  private final int port = FreePorts.find(1).get(0);
  private final Map<String, String> variables = new HashMap<>();

  @TempDir private Path data;

  @BeforeEach
  void mountVolume() throws IOException {
    SourceServer.copy(WRITTEN, data);
    Stream.of("ZOO_CONF_DIR", "ZOO_DATA_DIR", "ZOO_DATA_LOG_DIR")
        .forEach(name -> variables.put(name, data.toString()));
    variables.put("QUORATE_CLIENT_BIND", "127.0.0.1");
    variables.put("QUORATE_CLIENT_PORT", String.valueOf(port));
    variables.put("QUORATE_ADMIN_PORT", "off");
  }

  private String refusal() {
    CommandRun run = CommandRun.in(new Environment(variables, "n1"), "server", "--container");
    assertThat(run.exitCode()).isNotZero();
    return run.err();
  }

  private String withServer(String... command) throws InterruptedException {
    CommandRun server = CommandRun.begin(new Environment(variables, "n1"), "server", "--container");
    try {
      String[] patient =
          Stream.concat(Stream.of("--timeout", "60s"), Stream.of(command)).toArray(String[]::new);
      return CommandRun.of("127.0.0.1:" + port, patient).out().strip();
    } finally {
      server.stop();
    }
  }

  @Test
  void singleServer_importsOnce_andNoticesLaterWritesOfZooKeeper()
      throws IOException, InterruptedException {
    assertThat(withServer("get", "/a")).isEqualTo("kept");
    withServer("set", "/a", "changed");
    assertThat(withServer("get", "/a")).isEqualTo("changed");

    Files.delete(data.resolve("version-2/log.7fffffffffffffff"));
    assertThat(refusal()).contains("ZooKeeper may have written");
  }

  /** The server ends its process, so it needs one of its own. */
  @Tag("slow")
  @Test
  void zooKeeperThatStillRunsInAnotherContainer_stopsTheServer() throws Exception {
    ProcessBuilder builder = CommandRun.process("server", "--container").redirectErrorStream(true);
    builder.environment().putAll(variables);
    Path output = data.resolve("output");
    try (SourceServer running = new SourceServer(data);
        ZooKeeper zk = running.client()) {
      assertThat(zk.exists("/a", false)).isNotNull();
      Process server = builder.redirectOutput(output.toFile()).start();
      try {
        assertThat(CommandRun.of("127.0.0.1:" + port, "get", "/a", "--timeout", "60s").out())
            .startsWith("kept");
        zk.setData("/a", null, -1);

        assertThat(server.waitFor(60, TimeUnit.SECONDS)).isTrue();
      } finally {
        server.destroyForcibly();
      }
    }
    assertThat(output).content().contains("ZooKeeper may have written");
    assertThat(refusal()).contains("ZooKeeper may have written");
  }

  @Test
  void deletedLogsOfZooKeeper_areNoWrites() throws IOException, InterruptedException {
    Files.write(data.resolve("version-2/log.ff"), new byte[0]);
    withServer("set", "/a", "changed");

    Files.delete(data.resolve("version-2/log.ff"));

    assertThat(withServer("get", "/a")).isEqualTo("changed");
  }

  @Test
  void lostDataDirectory_isNotReplacedByTheOldImport() throws IOException, InterruptedException {
    withServer("set", "/a", "changed");
    Files.move(data.resolve("quorate"), data.resolve("unmounted"));

    CommandRun server = CommandRun.begin(new Environment(variables, "n1"), "server", "--container");
    try {
      Await.until(server::out, () -> server.out().contains("has imported this data before"));
    } finally {
      server.stop();
    }
  }

  @Test
  void snapshotWithoutItsLog_isNotImported() {
    variables.put("ZOO_DATA_LOG_DIR", data.resolve("not-mounted").toString());

    assertThat(refusal()).contains("has no log");
    assertThat(data.resolve("quorate")).doesNotExist();
  }

  private Environment member(int id, Path volume, List<Integer> ports) {
    Map<String, String> all = new HashMap<>(variables);
    all.keySet().stream()
        .filter(name -> name.endsWith("_DIR"))
        .toList()
        .forEach(name -> all.put(name, volume.toString()));
    all.put("ZOO_MY_ID", String.valueOf(id));
    all.put(
        "ZOO_SERVERS",
        "server.1=127.0.0.1:%d:1;2181 server.2=127.0.0.1:%d:1;2182"
            .formatted(ports.get(0), ports.get(1)));
    all.put("QUORATE_CLIENT_PORT", String.valueOf(ports.get(1 + id)));
    return new Environment(all, "");
  }

  @Tag("slow")
  @Test
  void ensemble_comparesItsVolumes(@TempDir Path first) throws IOException, InterruptedException {
    List<Integer> ports = FreePorts.find(4);
    SourceServer.copy(WRITTEN, first);
    CommandRun one = CommandRun.begin(member(1, first, ports), "server", "--container");
    CommandRun two = CommandRun.begin(member(2, data, ports), "server", "--container");
    try {
      assertThat(CommandRun.of("127.0.0.1:" + ports.get(3), "get", "/a", "--timeout", "60s").out())
          .startsWith("kept");
    } finally {
      one.stop();
      two.stop();
    }
    assertThat(one.out()).contains("server 1 has the newest transaction");
  }

  @Test
  void secondServer_foundsNoEmptyEnsemble(@TempDir Path empty) throws InterruptedException {
    List<Integer> ports = FreePorts.find(4);
    CommandRun one = CommandRun.begin(member(1, empty, ports), "server", "--container");
    Await.until(one::err, () -> one.out().contains("server 1 of"));
    CommandRun two = CommandRun.begin(member(2, data, ports), "server", "--container");
    try {
      Await.until(
          two::out, () -> two.out().contains("without comparing their data. Only on that host"));
    } finally {
      two.stop();
      one.stop();
    }
  }

  @Test
  void ensemble_needsOneFormat_andProtection() {
    variables.put("ZOO_SERVERS", "server.1=n1:2888:3888;2181 server.2=n2:2888:3888;2181");
    variables.put("QUORATE_ENSEMBLE_SERVERS", "1@n1:2888, 2@n2:2888");
    assertThat(refusal()).contains("but also found ZOO_SERVERS");

    variables.remove("ZOO_SERVERS");
    assertThat(refusal()).contains("insecure = yes", "peer.secret");
  }
}
