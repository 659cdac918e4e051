package io.quorate.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.client.QuorateClient;
import io.quorate.client.WatchScope;
import io.quorate.data.CreateMode;
import io.quorate.server.QuorateServer;
import io.quorate.server.statemachine.NextBuild;
import io.quorate.server.statemachine.StateVersions;
import io.quorate.server.status.Vitals;
import io.quorate.server.transport.Await;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryOneTime;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Goal: the console of one server shows the health and the sessions of all servers. */
@Tag("slow")
class EnsembleTest extends ConsoleFixture {
  @Tag("smoke")
  @Test
  void overview_namesTheServerThatIsGone() {
    start(3);
    Await.until(
        "three reports",
        () -> !each(get("overview").path("servers"), "/report/release").contains(""));
    Await.until(
        "agreement", () -> get("overview").path("summary").asText().equals("All 3 servers agree."));
    assertThat(get("overview").path("electionMillis").asLong()).isPositive();

    servers.get(2).kill();

    Await.until("a warning", () -> get("overview").path("summary").asText().startsWith("2 of 3"));
    assertThat(each(get("overview").path("warnings"), "/text"))
        .anyMatch(text -> text.startsWith("Server 3 is not connected"));
  }

  @Test
  void overview_showsThePendingStepOfAnUpgrade() {
    builds = id -> id == 3 ? StateVersions.OF_THIS_BUILD : NextBuild.VERSIONS;
    start(3);

    Await.until(
        "the pending step",
        () ->
            each(get("overview").path("warnings"), "/text").stream()
                .anyMatch(text -> text.matches("The upgrade .* waits for the servers \\[3]\\.")));
    assertThat(each(get("overview").path("warnings"), "/next"))
        .anyMatch(text -> text.contains("'quorate upgrade finalize'"));
  }

  @Test
  void sessionsOfOtherServers_showTheirConnectionsAndWatches() throws Exception {
    start(3);
    QuorateClient reader =
        connect(QuorateClient.builder(addressOf(3)).clientName("reader")).client();
    reader.create("/a", bytes(""));
    reader.create("/a/own", bytes(""), CreateMode.EPHEMERAL);
    reader.watch("/a", WatchScope.RECURSIVE, event -> {}).await();
    for (int pid = 1; pid <= 3; pid++) {
      connect(QuorateClient.builder(addressOf(pid)).clientName("batch pid " + pid)).client().sync();
    }
    CuratorFramework curator = CuratorFrameworkFactory.newClient(addressOf(2), new RetryOneTime(1));
    clients.add(curator);
    curator.start();
    new InterProcessMutex(curator, "/mutex").acquire();
    connect("last").client().sync();

    JsonNode groups = get("sessions").path("sessions");
    assertThat(each(groups, "/name")).filteredOn(name -> name.startsWith("batch pid ")).hasSize(3);
    assertThat(get("sessions").path("addresses").toString()).contains("127.0.0.1");
    assertThat(each(groups, "/connection/protocol")).containsOnlyOnce("ZooKeeper");
    String id = get("sessions?q=READER").at("/sessions/0/id").asText();
    JsonNode session = get("session?id=" + id);
    assertThat(session.at("/session/connection/server").asInt()).isEqualTo(3);
    assertThat(session.at("/session/connection/watches").asInt()).isEqualTo(1);
    assertThat(each(session.path("owned"), "")).containsExactly("/a/own");
    String holder = get("recipe?path=/mutex").at("/locks/0/requests/0/owner/session").asText();
    assertThat(get("application?id=" + holder).at("/processes/0/roles/0/role").asText())
        .isEqualTo("holds");
  }

  @Test
  void withoutAQuorum_theTreeCanStillBeRead() throws InterruptedException {
    start(3);
    try (QuorateClient client = QuorateClient.connect(addressOf(1))) {
      client.create("/a", bytes("kept"));
    }
    servers.get(1).kill();
    servers.get(2).kill();

    Await.until("no leader", () -> get("overview").path("leader").asInt() == -1);
    assertThat(get("znode?path=/a").at("/value/text").asText()).isEqualTo("kept");
  }

  /** The link was measured before the request, so it can still look healthy. */
  @Test
  void serverThatDoesNotAnswer_isNotHealthy() {
    start(3);
    QuorateServer leader = servers.get(get("overview").path("leader").asInt() - 1);
    ServerReport own = ServerReport.of(leader, new LoadHistory());

    Overview overview = Overview.of(leader.id(), new TreeMap<>(Map.of(leader.id(), own)));

    assertThat(overview.summary()).isEqualTo("1 of 3 servers is healthy.");
    assertThat(overview.warnings()).hasSize(2);
  }

  @Test
  void overview_warnsBeforeMemoryAndDiskAreFull() {
    start(1);
    ServerReport own = ServerReport.of(servers.get(0), new LoadHistory());
    ServerReport full =
        new ServerReport(own.status(), own.vitals(), "", 5 << 20, 56, 100, own.console(), 0, "");

    assertThat(Overview.of(1, new TreeMap<>(Map.of(1, full))).warnings())
        .map(Overview.Warning::text)
        .contains(
            "Server 1 uses 56% of its memory budget.",
            "Server 1 has only 5 MiB of free disk space.");
  }

  @Test
  void samples_showTheLoadOfTheServer() throws InterruptedException {
    start(1);
    QuorateClient client = connect("writer").client();
    LoadHistory history = new LoadHistory();
    history.add(servers.get(0).load());
    client.create("/a", bytes(""));
    client.create("/b", bytes("")); // The turn that answered the first write has ended now.
    history.add(servers.get(0).load());

    Vitals.Sample sample = history.samples().get(0);
    assertThat(sample.writes()).isPositive();
    assertThat(sample.writeMillis()).isPositive();
    assertThat(sample.syncMillis()).isPositive();
  }

  @Test
  void everyFileOfThePage_isServed() {
    start(1);
    List<String> files =
        Pattern.compile("(?:src|href)=\"([^\"]+)\"")
            .matcher(send("GET /", "", "").body())
            .results()
            .map(file -> file.group(1))
            .toList();

    assertThat(files)
        .hasSizeGreaterThan(5)
        .allMatch(file -> send("GET /" + file, "", "").status() == 200);
    assertThat(send("GET /console/../Console.class", "", "").status()).isEqualTo(404);
  }
}
