package io.quorate.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.zookeeper.CreateMode.PERSISTENT;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.process.ServerProcesses;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Goal: a server keeps the id that its operator wrote. Method: servers with a {@code zoo.cfg},
 * whose files change between their starts.
 */
@Tag("slow")
class ServerIdsTest {
  private ZooCfgServers servers;

  @BeforeEach
  void prepare(@TempDir Path directory) {
    servers = new ZooCfgServers(directory);
  }

  @AfterEach
  void close() throws InterruptedException {
    servers.close();
  }

  @Test
  void largeIds_stayTheSame_whenTheFilesListAnotherServer() throws Exception {
    String two = servers.line(1001) + "\n" + servers.line(1002) + "\nreconfigEnabled=true";
    servers.start(1001, two);
    servers.start(1002, two);
    servers.awaitVoters(1001, 1002);
    servers.close();

    for (int id = 1001; id <= 1003; id++) {
      servers.start(id, two, servers.line(1003));
    }
    servers.awaitVoters(1001, 1002);
    byte[] list = servers.superUser(1001).reconfigure(servers.line(1003), null, null, -1, null);
    servers.awaitVoters(1003);

    assertThat(new String(list, UTF_8)).contains("server.1001=", "server.1002=", "server.1003=");
    assertThat(servers.ask(1003, "conf")).contains("serverId=1003", "server.1002=");
    assertThat(CommandRun.of(servers.client(1002), "status").out()).containsPattern("\\b1002 ");
    assertThat(CommandRun.of(servers.client(1002), "member", "list").out())
        .containsPattern("1001 +voter");
  }

  @Test
  void serverZero_leadsAndFollows_andOwnsItsDirectory() throws Exception {
    int largest = Integer.MAX_VALUE;
    String lines = servers.line(0) + "\n" + servers.line(largest);
    servers.start(0, lines);
    servers.start(largest, lines);
    servers.await(0, "srvr", "Mode: leader"); // the founder
    servers.awaitVoters(largest);
    servers.anonymous(largest).create("/a", null, OPEN_ACL_UNSAFE, PERSISTENT);
    assertThat(CommandRun.of(servers.client(largest), "member", "list").out())
        .containsPattern("\n0 +voter .* leader")
        .containsPattern(largest + " +voter");
    servers.close();

    servers.start(0, lines);
    servers.start(largest, lines);
    servers.awaitVoters(0, largest);
    assertThat(servers.anonymous(0).exists("/a", false)).isNotNull();
    servers.close();

    servers.rename(0, 7);
    CommandRun other = servers.start(7, servers.line(7), servers.line(largest));
    ServerProcesses.await("server 7 to end", () -> other.exitCode() >= 0);
    assertThat(other.err()).contains("belongs to node 0");
  }
}
