package io.quorate.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.client.QuorateClient;
import io.quorate.data.CreateMode;
import io.quorate.data.Identity;
import io.quorate.server.QuorateServer;
import io.quorate.server.ServerOptions;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.ServerList;
import io.quorate.server.embedded.FreePorts;
import io.quorate.server.node.RemovedException;
import io.quorate.server.process.ServerProcesses;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.admin.ZooKeeperAdmin;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Goal: operators and ZooKeeper's clients change the members of a running ensemble. Method: servers
 * in this JVM with real sockets and files, the commands, and ZooKeeper's admin client.
 */
@Tag("slow")
class MemberCommandTest {
  private static final int MACHINES = 5;
  private static final String SUPER = "super:secret";

  @TempDir private Path directory;
  private final List<Integer> ports = FreePorts.find(2 * MACHINES);
  private final Map<Integer, QuorateServer> servers = new TreeMap<>();
  private final Map<Integer, Throwable> stops = new ConcurrentHashMap<>();
  private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
  private Object[] settings = {};

  @AfterEach
  void close() {
    servers.values().forEach(QuorateServer::close);
    assertThat(stops.values()).allMatch(RemovedException.class::isInstance);
  }

  private String peer(int id) {
    return id + "@127.0.0.1:" + ports.get(id - 1);
  }

  private String client(int id) {
    return "127.0.0.1:" + ports.get(MACHINES + id - 1);
  }

  private String all() {
    return IntStream.rangeClosed(1, MACHINES)
        .mapToObj(this::client)
        .collect(Collectors.joining(","));
  }

  /** Starts a server whose configuration lists the servers 1 to {@code listed}. */
  private void start(int id, int listed) {
    List<Integer> ids = IntStream.rangeClosed(1, listed).boxed().toList();
    ServerConfig config =
        ServerConfig.of(
                "server.id", id,
                "data.dir", directory.resolve("server-" + id),
                "peer.port", ports.get(id - 1),
                "client.port", ports.get(MACHINES + id - 1),
                "admin.port", "off",
                "ensemble.founding.delay", "0s",
                "log.segment.bytes", "64KiB",
                "ensemble.servers", String.join(",", ids.stream().map(this::peer).toList()),
                "zookeeper.client.addresses",
                    String.join(",", ids.stream().map(one -> one + "@" + client(one)).toList()))
            .with(settings);
    stops.remove(id);
    servers.put(
        id,
        QuorateServer.start(
            config, ServerOptions.of((where, cause) -> stops.put(id, cause), meters)));
  }

  private void found(int size) {
    IntStream.rangeClosed(1, size).forEach(id -> start(id, size));
    ServerProcesses.await(
        "all to serve", () -> servers.values().stream().allMatch(QuorateServer::serves));
  }

  private CommandRun member(String... args) {
    return CommandRun.of(
        all(), Stream.concat(Stream.of("member"), Stream.of(args)).toArray(String[]::new));
  }

  private String succeed(String... args) {
    CommandRun run = member(args);
    assertThat(run.exitCode()).as(run.err()).isZero();
    return run.out();
  }

  private void refuse(int exitCode, String message, String... args) {
    CommandRun run = member(args);
    assertThat(run.err()).contains(message);
    assertThat(run.exitCode()).isEqualTo(exitCode);
  }

  private void awaitRemoval(int id) {
    ServerProcesses.await("server " + id + " to stop", () -> stops.containsKey(id));
    assertThat(stops.get(id))
        .hasMessageContaining("server " + id + " was removed from the ensemble");
    servers.remove(id).close();
  }

  private void awaitWaitingAsRemoved(int id) {
    ServerProcesses.await(
        "server " + id + " to wait",
        () -> CommandRun.of(client(id), "status").out().contains("until it is added again"));
    assertThat(stops).isEmpty();
  }

  @Tag("smoke")
  @Test
  void oneServer_growsToThree_andIsReplaced() throws InterruptedException {
    found(1);
    try (QuorateClient client = QuorateClient.builder(all()).build()) {
      client.create("/mine", null, CreateMode.EPHEMERAL);
      assertThat(succeed("add", peer(2), "--client", client(2)))
          .contains("ensemble.servers = " + peer(1) + ", " + peer(2));
      assertThat(succeed("list")).containsPattern("2 +learner .* not connected");
      refuse(ExitCodes.UNAVAILABLE, "stored, but not complete", "promote", "2", "--timeout", "1s");
      client.create("/while-the-learner-is-down", null);
      start(2, 2);
      assertThat(succeed("promote", "2")).contains("Voters: 2, of which 0 may fail");

      start(3, 3); // before it is added
      succeed("add", peer(3) + ":observer", "--client", client(3));
      assertThat(succeed("list")).containsPattern("3 +observer");
      succeed("promote", "3");

      succeed("replace", "1", peer(4), "--client", client(4));
      assertThat(succeed("list")).containsPattern("1 +leaving +" + peer(1).substring(2) + " ");
      refuse(ExitCodes.FAILED, "server 4 is to replace the voters [1]", "remove", "4");
      assertThat(succeed("replace", "4", peer(1), "--client", client(1)))
          .contains("Keep its data directory")
          .doesNotContain("empty");
      refuse(
          ExitCodes.USAGE, "an observer cannot replace it", "replace", "1", peer(4) + ":observer");
      succeed("replace", "1", peer(4), "--client", client(4));
      start(4, 4);
      awaitRemoval(1);
      assertThat(client.exists("/mine")).isPresent();
    }
    assertThat(meters.find("quorate.server.peer.linked").tag("server", "4").gauges())
        .extracting(gauge -> gauge.getId().getTag("peer"))
        .containsExactlyInAnyOrder("2", "3");

    // Servers 2 and 4 find each other, although the file of server 2 does not list server 4.
    servers.values().forEach(QuorateServer::kill);
    start(2, 2);
    start(4, 4);
    assertThat(CommandRun.of(all(), "ls", "/").out()).contains("while-the-learner-is-down");
  }

  @Test
  void deadServer_isRemoved_andStopsWhenItComesBack() {
    found(3);
    servers.remove(1).kill();
    ServerProcesses.await(
        "the others to notice", () -> member("list").out().contains("not connected"));
    refuse(
        ExitCodes.FAILED,
        "too few voters that are up: expected at least 2, found 1",
        "remove",
        "2");
    refuse(ExitCodes.FAILED, "server 9 is not a member", "remove", "9");
    refuse(ExitCodes.FAILED, "the id is taken", "add", "2@127.0.0.1:1", "--client", client(4));
    refuse(
        ExitCodes.FAILED, "server 2 votes already", "replace", "1", peer(2), "--client", client(2));
    assertThat(succeed("replace", "1", "1@127.0.0.1:7", "--client", client(5)))
        .contains("ensemble.servers = 1@127.0.0.1:7, " + peer(2))
        .contains("zookeeper.client.addresses = 1@" + client(5) + ", 2@" + client(2));
    assertThat(succeed("list")).containsPattern("1 +voter +127.0.0.1:7 ");
    refuse(ExitCodes.USAGE, "--client is missing", "add", peer(4));
    refuse(
        ExitCodes.USAGE,
        "every address once",
        "add",
        "4" + peer(3).substring(1),
        "--client",
        client(4));
    assertThat(succeed("remove", "1")).contains("ensemble.servers = " + peer(2) + ", " + peer(3));
    start(1, 3);
    awaitRemoval(1);
  }

  @Test
  void removedServer_learnsOfItsRemoval_fromMembersWhoseFilesNoLongerListIt() {
    found(3);
    servers.remove(3).kill();
    succeed("remove", "3");
    servers.values().forEach(QuorateServer::kill);
    found(2);

    start(3, 3);

    awaitRemoval(3);
  }

  @Test
  void server_removesItself_withoutAddressesOfTheOthers() {
    settings = new Object[] {"zookeeper.client.addresses", List.of()};
    found(3);
    CompletableFuture<Void> stopped = CompletableFuture.runAsync(() -> awaitRemoval(1));
    CommandRun run = CommandRun.of(client(1), "member", "remove", "1");
    assertThat(run.out()).as(run.err()).contains("Server 1 is removed.");
    stopped.join();
  }

  @Test
  void wrongAddresses_doNotSeparateTheServers() throws InterruptedException {
    found(2);
    try (QuorateClient client = QuorateClient.builder(all()).build()) {
      client.set(
          ServerList.PATH, "server.1=127.0.0.1:1\nserver.2=127.0.0.1:2\nversion=0".getBytes(UTF_8));
    }
    succeed("add", peer(3) + ":observer"); // so the new addresses are committed
    servers.values().forEach(QuorateServer::kill);
    found(2);
  }

  @Test
  void recoveredEnsemble_ignoresTheMembersOfItsSource() throws Exception {
    found(2);
    succeed("add", peer(3), "--client", client(3));
    servers.values().forEach(QuorateServer::close);
    servers.clear();
    Path data = directory.resolve("server-1");
    Path old = Files.move(data, directory.resolve("old"));
    CommandRun recover =
        CommandRun.of(
            "",
            "recover",
            old.toString(),
            directory.resolve("server-2").toString(),
            "--data-dir",
            data.toString(),
            "--accept-data-loss");
    assertThat(recover.exitCode()).as(recover.err()).isZero();
    settings = new Object[] {"zookeeper.client.addresses", List.of()};
    found(1);
    assertThat(succeed("list").lines()).hasSize(2);
    try (ZooKeeperAdmin admin = new ZooKeeperAdmin(client(1), 10_000, event -> {})) {
      assertThat(admin.getConfig(false, null)).isEmpty();
    }
  }

  @Test
  void zooKeeperClient_cannotChangeTheMembersUnlessAllowed() throws Exception {
    settings = new Object[] {"auth.super.digest", Identity.digest(SUPER.getBytes(UTF_8)).id()};
    found(2);
    byte[] list = ("server.1=" + peer(1).substring(2) + "\nversion=0").getBytes(UTF_8);
    try (ZooKeeperAdmin admin = new ZooKeeperAdmin(client(1), 10_000, event -> {})) {
      admin.addAuthInfo("digest", SUPER.getBytes(UTF_8));
      admin.setData(ServerList.PATH, list, -1);
      assertThatThrownBy(() -> admin.reconfigure(null, "2", null, -1, null))
          .isInstanceOf(KeeperException.ReconfigDisabledException.class);
    }
    assertThat(succeed("list")).containsPattern("2 +voter");
  }

  @Test
  void reconfig_needsThePermission_andFiresWatches() throws Exception {
    settings =
        new Object[] {
          "zookeeper.reconfig",
          "on",
          "auth.super.digest",
          Identity.digest(SUPER.getBytes(UTF_8)).id()
        };
    found(3);
    refuse(ExitCodes.FAILED, "needs the role admin", "remove", "3");
    String joining = "server.4=%s:3888:participant;%s".formatted(peer(4).substring(2), client(4));
    try (ZooKeeperAdmin admin = new ZooKeeperAdmin(client(2), 10_000, event -> {})) {
      CompletableFuture<WatchedEvent> fired = new CompletableFuture<>();
      admin.getConfig(fired::complete, null);
      assertThatThrownBy(() -> admin.reconfigure(joining, null, null, -1, null))
          .isInstanceOf(KeeperException.NoAuthException.class);
      admin.addAuthInfo("digest", SUPER.getBytes(UTF_8));
      assertThatThrownBy(() -> admin.reconfigure(joining, null, null, 7, null))
          .isInstanceOf(KeeperException.BadVersionException.class);
      assertThatThrownBy(() -> admin.reconfigure("server.4=nonsense", null, null, -1, null))
          .isInstanceOf(KeeperException.BadArgumentsException.class);
      assertThatThrownBy(() -> admin.reconfigure(null, "1,2,3", null, -1, null))
          .isInstanceOf(KeeperException.BadArgumentsException.class);
      assertThat(fired).isNotDone();

      start(4, 4);
      Stat stat = new Stat();
      String text = new String(admin.reconfigure(joining, "1", null, 0, stat), UTF_8);
      assertThat(text)
          .contains(joining)
          .doesNotContain("server.1")
          .endsWith("version=" + Long.toHexString(stat.getMzxid()));
      assertThat(fired.get(1, TimeUnit.MINUTES).getPath()).isEqualTo(ServerList.PATH);
      awaitWaitingAsRemoved(1);
    }
    assertThat(succeed("remove", "4", "--auth", "digest:" + SUPER)).contains("Voters: 2");
    awaitWaitingAsRemoved(4);
  }
}
