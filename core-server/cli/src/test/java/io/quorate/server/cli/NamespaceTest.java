package io.quorate.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.QuorateClient;
import io.quorate.server.embedded.EmbeddedEnsemble;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A path behind the servers of a connect string is the namespace. */
class NamespaceTest {
  private static EmbeddedEnsemble ensemble;
  private static QuorateClient root;

  @BeforeAll
  static void start() {
    ensemble = EmbeddedEnsemble.start(1);
    root = ensemble.client("root");
  }

  @AfterAll
  static void stop() {
    ensemble.close();
  }

  private static String run(String namespace, String... args) {
    CommandRun run = CommandRun.of(ensemble.connectString() + namespace, args);
    assertThat(run.exitCode()).as(run.out() + run.err()).isZero();
    return run.out();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "%s/one | / | /one/a",
        "%1$s, %1$s/two/deep | / | /two/deep/a",
        "%s/three | /inner | /three/inner/a",
        "%s/ | /four | /four/a",
      })
  void client_worksBelowThePath(String servers, String namespace, String path) throws Exception {
    try (QuorateClient client =
        QuorateClient.builder(servers.formatted(ensemble.connectString()))
            .namespace(namespace)
            .build()) {
      client.create("/a", new byte[1]);
    }

    assertThat(root.get(path).data()).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "a:1/app,b:2/app | once, behind the last server",
        "a:1/app/ | is not a znode path",
        "/app | expected servers",
      })
  void wrongConnectString_isExplained(String servers, String message) {
    assertThatThrownBy(() -> QuorateClient.connect(servers)).hasMessageContaining(message);
  }

  @Test
  void commands_workBelowThePath_exceptThoseForTheEnsemble() throws Exception {
    run("/cli", "create", "/a", "value");

    assertThat(root.get("/cli/a").data()).asString(UTF_8).isEqualTo("value");
    assertThat(run("/cli", "ls", "/")).doesNotContain("zookeeper");
    assertThat(run("/cli", "status")).contains("leader");
    assertThat(run("/cli", "member", "list")).contains("leader");
  }
}
