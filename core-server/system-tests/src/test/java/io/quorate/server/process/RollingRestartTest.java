package io.quorate.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real server processes are restarted under the load of native and ZooKeeper clients. */
@Tag("slow")
class RollingRestartTest {

  @TempDir private Path directory;

  @Test
  @Timeout(600)
  void sigterm_handsOver_failsNoNativeRequest_andEndsNoSession() throws Exception {
    try (RollingRestart ensemble = new RollingRestart(directory, RollingRestart.THIS_BUILD)) {
      ensemble.startLoad();

      ensemble.roll(Signal.TERM);

      assertThat(ensemble.finishLoad()).matches(RollingRestart.Result::isClean);
      ServerProcesses servers = ensemble.servers;
      assertThat(servers.log(1) + servers.log(2) + servers.log(3))
          .contains("hands over, because this server is shutting down");
    }
  }

  @Test
  void sigterm_doesNotWaitForHangingServers() throws Exception {
    try (ServerProcesses servers = new ServerProcesses(directory)) {
      servers.awaitAllServing();
      int leader = servers.leader();
      Signal.STOP.send(servers.pid(RollingRestart.after(leader)));
      Signal.STOP.send(servers.pid(RollingRestart.after(RollingRestart.after(leader))));

      Signal.TERM.send(servers.pid(leader));

      ServerProcesses.await("the end of the leader", () -> !servers.isAlive(leader));
      assertThat(servers.log(leader)).contains("Shutting down on request");
    }
  }
}
