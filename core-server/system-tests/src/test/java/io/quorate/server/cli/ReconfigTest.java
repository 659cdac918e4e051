package io.quorate.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.zookeeper.CreateMode.PERSISTENT;
import static org.apache.zookeeper.ZooDefs.CONFIG_NODE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.process.ServerProcesses;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.admin.ZooKeeperAdmin;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Goal: tools that change ZooKeeper's members work unchanged. Method: their sequences of requests,
 * against servers with a {@code zoo.cfg}.
 */
@Tag("slow")
class ReconfigTest {
  private static final String RECONFIG = "reconfigEnabled=true\nstandaloneEnabled=false";

  private ZooCfgServers servers;

  @BeforeEach
  void prepare(@TempDir Path directory) {
    servers = new ZooCfgServers(directory);
  }

  @AfterEach
  void close() throws InterruptedException {
    servers.close();
  }

  private static String reconfig(
      ZooKeeperAdmin client, @Nullable String joining, @Nullable String leaving) throws Exception {
    return new String(client.reconfigure(joining, leaving, null, -1, null), UTF_8);
  }

  private String members(int id) {
    return CommandRun.of(servers.client(id), "member", "list").out();
  }

  // --- the Kubernetes operator of Pravega ---

  private void startPod(int id) throws Exception {
    servers.start(id, RECONFIG, "skipACL=yes", "dynamicConfigFile=" + servers.dynamicFile(id));
  }

  private void writeDynamicFile(int id, String text) throws Exception {
    Files.createDirectories(servers.dataDir(id));
    Files.writeString(servers.dynamicFile(id), text.replaceFirst("version=.*", ""));
  }

  /** A new pod adds itself as an observer, and starts with the answer as its file. */
  private void addPod(ZooKeeperAdmin client, int id) throws Exception {
    writeDynamicFile(id, reconfig(client, servers.line(id, "observer"), null));
    startPod(id);
    servers.await(id, "srvr", "Mode: observer");
    promotePod(client, id);
  }

  /** The readiness probe promotes a pod for as long as its file calls it an observer. */
  private void promotePod(ZooKeeperAdmin client, int id) throws Exception {
    servers.await(id, "ruok", "imok");
    awaitInFile(id, id, "observer");
    reconfig(client, null, String.valueOf(id));
    servers.await(id, "srvr", "not currently serving");
    assertThat(servers.ask(id, "ruok")).isEqualTo("imok");
    reconfig(client, servers.line(id, "participant"), null);
    servers.awaitVoters(id);
    awaitInFile(id, id, "participant");
  }

  /** After a restart, a follower may serve before it is connected to the other follower. */
  private void removePod(int id) throws Exception {
    ZooKeeperAdmin client = servers.anonymous(id);
    ServerProcesses.await(
        "server %d to reach a quorum of the remaining servers".formatted(id),
        () -> {
          try {
            client.reconfigure(null, String.valueOf(id), null, -1, null);
            return true;
          } catch (KeeperException.NewConfigNoQuorum e) {
            return false;
          } catch (KeeperException | InterruptedException e) {
            throw new AssertionError("the removal of server " + id + " has failed", e);
          }
        });
  }

  private void awaitInFile(int pod, int id, String role) {
    ServerProcesses.await(
        "the file of server %d to list server %d as %s".formatted(pod, id, role),
        () -> servers.dynamicText(pod).matches("(?s).*server\\." + id + "=[^\n]*" + role + ".*"));
  }

  @Test
  @Tag("programs") // it takes too long for the first tier
  void operator_growsRestartsShrinksAndGrowsAgain() throws Exception {
    writeDynamicFile(1, servers.line(1, "participant"));
    startPod(1);
    servers.awaitVoters(1);
    ZooKeeperAdmin client = servers.anonymous(1);
    client.create("/kept", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, PERSISTENT);
    addPod(client, 2);
    addPod(client, 3);
    awaitInFile(1, 3, "participant");

    servers.close();
    for (int id = 1; id <= 3; id++) {
      startPod(id);
    }
    servers.awaitVoters(1, 2, 3);

    // A pod removes itself through any server, and is killed as soon as it has the answer.
    for (int id = 3; id >= 2; id--) {
      servers.awaitVoters(id);
      removePod(id);
      assertThat(members(1))
          .containsPattern("\n1 +voter")
          .doesNotContainPattern("\n" + id + " +(voter|leaving)");
      if (id == 2) {
        awaitInFile(2, 2, "observer");
      }
      servers.stop(id);
    }
    servers.awaitVoters(1);

    client = servers.anonymous(1);
    startPod(2); // on its old volume
    promotePod(client, 2);
    Files.move(servers.dataDir(3), servers.dataDir(3).resolveSibling("deleted"));
    addPod(client, 3);
    assertThat(servers.anonymous(3).exists("/kept", false)).isNotNull();
  }

  @Test
  void removedServer_stops_whenAnotherMachineGetsItsId() throws Exception {
    String lines = servers.line(1) + "\n" + servers.line(2) + ":observer";
    servers.start(1, RECONFIG, lines);
    CommandRun removed = servers.start(2, RECONFIG, lines);
    servers.await(2, "srvr", "Mode: observer");
    ZooKeeperAdmin client = servers.superUser(1);
    reconfig(client, null, "2");
    servers.await(2, "srvr", "not currently serving");

    reconfig(client, "server.2=" + servers.peer(3) + ":3888", null);

    ServerProcesses.await("server 2 to end", () -> removed.exitCode() >= 0);
    assertThat(removed.out()).contains("another machine has its id");
  }

  @Test
  void memberRemove_ends_whenItsOnlyServerWaitsAsRemoved() throws Exception {
    servers.start(1, RECONFIG, servers.line(1), servers.line(2));
    servers.start(2, RECONFIG, servers.line(1), servers.line(2));
    servers.awaitVoters(1, 2);

    CommandRun run =
        CommandRun.of(servers.client(2), "member", "remove", "2", "--auth", "digest:super:secret");

    assertThat(run.out()).as(run.err()).contains("Server 2 is removed.");
  }

  @Test
  void removal_isNotConfirmed_whileTheServerVotes() throws Exception {
    servers.start(1, RECONFIG, servers.line(1), servers.line(2));
    servers.start(2, RECONFIG, servers.line(1), servers.line(2));
    servers.awaitVoters(1, 2);
    ZooKeeperAdmin client = servers.superUser(1);

    // Server 2 votes until its successor runs.
    assertThatThrownBy(() -> reconfig(client, servers.line(3), "2"))
        .isInstanceOf(KeeperException.OperationTimeoutException.class);

    servers.start(3, RECONFIG, servers.line(1), servers.line(2), servers.line(3));
    servers.awaitVoters(3);
    reconfig(client, servers.line(3), "2");
    servers.stop(2);
    client.create("/written", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, PERSISTENT);
  }

  @Test
  void memberRemove_fails_whenItsOnlyServerFallsSilentAsAVoter() throws Exception {
    servers.start(1, RECONFIG, servers.line(1), servers.line(2));
    servers.start(2, RECONFIG, servers.line(1), servers.line(2));
    servers.awaitVoters(1, 2);
    String admin = "--auth=digest:super:secret";
    CommandRun.of(servers.client(1), "member", "add", "3@" + servers.peer(3), admin);
    String before = configAt(1);

    // Server 2 keeps its vote, because the learner never starts.
    CommandRun run =
        CommandRun.begin(servers.client(2), "member", "remove", "2", admin, "--timeout=5s");
    ServerProcesses.await("the request", () -> !configAt(1).equals(before));
    servers.stop(2);

    ServerProcesses.await("the end of the command", () -> run.exitCode() >= 0);
    assertThat(run.exitCode()).as(run.out()).isEqualTo(ExitCodes.UNAVAILABLE);
  }

  private String configAt(int id) {
    return CommandRun.of(servers.client(id), "get", CONFIG_NODE).out();
  }

  @Test
  void loneServerOnLoopback_grows() throws Exception {
    servers.start(1, RECONFIG, servers.line(1));
    servers.awaitVoters(1);

    reconfig(servers.superUser(1), servers.line(2), null);
    servers.start(2, RECONFIG, servers.line(1), servers.line(2));

    servers.awaitVoters(2);
  }

  // --- kazoo's tests ---

  @Test
  void observerAtAllAddresses_isAddedAndRemoved_byTheSuperUserOnly() throws Exception {
    writeDynamicFile(1, servers.line(1, "participant"));
    String[] settings = {RECONFIG, "dynamicConfigFile=" + servers.dynamicFile(1)};
    servers.start(1, settings);
    servers.awaitVoters(1);
    ZooKeeperAdmin stranger = servers.anonymous(1);
    String joining = "server.100=0.0.0.0:1234:2345:observer;0.0.0.0:3456";

    assertThatThrownBy(() -> reconfig(stranger, "server.999=0.0.0.0:1:2:observer;3", null))
        .isInstanceOf(KeeperException.NoAuthException.class);
    assertThatThrownBy(() -> reconfig(stranger, "some thing", null))
        .isInstanceOf(KeeperException.BadArgumentsException.class);
    assertThatThrownBy(() -> stranger.reconfigure(joining, null, null, 7, null))
        .isInstanceOf(KeeperException.BadVersionException.class);
    assertThat(reconfig(servers.superUser(1), joining, null)).contains(joining);

    awaitInFile(1, 100, "observer");
    servers.close();
    servers.start(1, settings);
    servers.awaitVoters(1);
    assertThat(reconfig(servers.superUser(1), null, "100")).doesNotContain("server.100");
  }

  // --- setData ---

  private static void setAndRead(ZooKeeperAdmin client, byte @Nullable [] data) throws Exception {
    CompletableFuture<WatchedEvent> fired = new CompletableFuture<>();
    client.getConfig(fired::complete, null);
    Stat written = client.setData(CONFIG_NODE, data, -1);
    assertThat(fired.get(1, TimeUnit.MINUTES).getPath()).isEqualTo(CONFIG_NODE);
    Stat read = new Stat();
    assertThat(client.getConfig(false, read)).isEqualTo(data);
    assertThat(read).isEqualTo(written).isEqualTo(client.exists(CONFIG_NODE, false));
    assertThat(read.getDataLength()).isEqualTo(data == null ? 0 : data.length);
  }

  @Test
  void setData_onASingleServer_isLikeAnyOtherWrite() throws Exception {
    servers.start(1);
    servers.awaitVoters(1);
    ZooKeeperAdmin client = servers.superUser(1);
    assertThatThrownBy(() -> servers.anonymous(1).setData(CONFIG_NODE, new byte[1], -1))
        .isInstanceOf(KeeperException.NoAuthException.class);

    setAndRead(client, client.getConfig(false, null));
    setAndRead(client, "server.1=a:1:2;3\nserver.2=b:1:2;3\nversion=1".getBytes(UTF_8));
    setAndRead(client, null);
    setAndRead(client, new byte[] {0, -1, 0});

    assertThatThrownBy(() -> client.setData(CONFIG_NODE, null, 3))
        .isInstanceOf(KeeperException.BadVersionException.class);
    List<OpResult> results =
        client.multi(
            List.of(
                Op.check(CONFIG_NODE, 4),
                Op.setData(CONFIG_NODE, new byte[1], 4),
                Op.setData(CONFIG_NODE, new byte[2], -1)));
    assertThat(((OpResult.SetDataResult) results.get(2)).getStat())
        .isEqualTo(client.exists(CONFIG_NODE, false))
        .extracting(Stat::getVersion, Stat::getDataLength)
        .containsExactly(6, 2);

    List<CompletableFuture<Integer>> codes = new ArrayList<>();
    for (ZooKeeperAdmin writer : List.of(client, servers.superUser(1))) {
      for (int i = 0; i < 20; i++) {
        CompletableFuture<Integer> done = new CompletableFuture<>();
        writer.setData(CONFIG_NODE, null, -1, (code, path, ctx, stat) -> done.complete(code), null);
        codes.add(done);
      }
    }
    assertThat(codes).extracting(CompletableFuture::join).containsOnly(0);
    assertThat(members(1).lines()).hasSize(2);
  }

  @Test
  void setData_neitherStartsNorCancelsAChangeOfTheMembers() throws Exception {
    servers.start(1, RECONFIG, servers.line(1, "participant"));
    servers.awaitVoters(1);
    ZooKeeperAdmin client = servers.superUser(1);
    Stat added = new Stat();
    client.reconfigure(servers.line(2, "participant"), null, null, -1, added);
    String other =
        "%s\n%s\nversion=%x".formatted(servers.line(1), servers.line(3), added.getMzxid());

    assertThatThrownBy(() -> client.setData(CONFIG_NODE, other.getBytes(UTF_8), Integer.MIN_VALUE))
        .isInstanceOf(KeeperException.BadVersionException.class);
    setAndRead(client, other.getBytes(UTF_8));
    client.multi(List.of(Op.setData(CONFIG_NODE, other.getBytes(UTF_8), -1)));
    servers.close();
    String lines = servers.line(1, "participant") + "\n" + servers.line(2, "participant");
    servers.start(1, RECONFIG, lines);
    servers.start(2, RECONFIG, lines);

    servers.awaitVoters(1, 2);
    assertThat(members(2)).containsPattern("2 +voter").doesNotContain("\n3 ");
    ZooKeeperAdmin second = servers.superUser(2);
    assertThat(second.getConfig(false, null)).asString(UTF_8).isEqualTo(other);
    assertThat(second.reconfigure(servers.line(4, "observer"), null, null, added.getMzxid(), null))
        .asString(UTF_8)
        .contains("server.1=", "server.2=", "server.4=")
        .doesNotContain("server.3=");
  }

  // --- skipACL ---

  @Test
  void skipAcl_letsZooKeepersClientsDoEverything_andSaysSo() throws Exception {
    CommandRun run = servers.start(1, "skipACL=yes");
    servers.awaitVoters(1);
    ZooKeeperAdmin client = servers.anonymous(1);
    List<ACL> closed = new ArrayList<>(List.of(new ACL(0, new Id("digest", "ann:hash"))));

    client.create("/closed", null, closed, PERSISTENT);
    client.create("/closed/child", null, closed, PERSISTENT);
    CompletableFuture<WatchedEvent> fired = new CompletableFuture<>();
    client.getData("/closed", fired::complete, null);
    client.setData("/closed", new byte[1], -1);
    client.setACL("/closed", closed, -1);
    client.delete("/closed/child", -1);

    assertThat(fired.get(1, TimeUnit.MINUTES).getPath()).isEqualTo("/closed");
    assertThat(client.getACL("/closed", null)).isEqualTo(closed);
    assertThat(client.whoAmI()).extracting(info -> info.getAuthScheme()).containsExactly("ip");
    assertThatThrownBy(() -> client.create("/a", null, ZooDefs.Ids.CREATOR_ALL_ACL, PERSISTENT))
        .isInstanceOf(KeeperException.InvalidACLException.class);
    assertThat(run.err()).contains("skipACL TURNS ACCESS CONTROL OFF");
  }

  @Test
  void skipAcl_refusesToStartWithRequiredAuthentication() throws Exception {
    CommandRun run = servers.start(1, "skipACL=yes", "quorate.auth.required=on");

    ServerProcesses.await("the start", () -> run.exitCode() >= 0 || !run.out().isEmpty());

    assertThat(run.exitCode()).isEqualTo(ExitCodes.CONFIG);
    assertThat(run.err()).contains("skipACL", "auth.required");
  }
}
