package io.quorate.samples.languages;

import static io.quorate.samples.languages.Examples.awaitSuccess;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.samples.clients.Program;
import io.quorate.server.process.ServerProcesses;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Python's threads take turns, and its locks reuse their leases. */
@Tag("programs")
class PythonTurnsTest {
  private static ServerProcesses servers;

  @BeforeAll
  static void startServers(@TempDir Path data) throws IOException {
    servers = new ServerProcesses(data, Examples.JVM, Examples.SETTINGS);
    servers.awaitAllServing();
  }

  @AfterAll
  static void stopServers() throws InterruptedException {
    servers.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "threads_of_two_clients_share_requests_with_growing_tokens",
        "guard_passes_only_during_its_own_grant",
        "guard_of_a_forked_child_ends_with_the_grant",
        "waiters_that_give_up_leave_no_turn_behind",
        "locks_share_leases_and_the_end_revokes_them",
        "older_server_costs_only_time"
      })
  void check_passes(String check, @TempDir Path directory) throws Exception {
    try (Examples examples = new Examples(directory, servers.connectString())) {
      Program program = examples.start(Language.PYTHON, Drivers.SOURCES.resolve("turns.py"), check);

      assertThat(awaitSuccess(program)).endsWith("passed");
    }
  }
}
