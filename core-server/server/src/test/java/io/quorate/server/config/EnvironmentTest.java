package io.quorate.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Settings from environment variables, and the id from the host name. */
class EnvironmentTest {
  private static final String FILE =
      "server.id = 1\ndata.dir = data\nensemble.servers = 1@127.0.0.1:2888\n";

  @TempDir private Path directory;

  private static Environment on(String host, String... variables) {
    Map<String, String> all = new HashMap<>();
    for (String variable : variables) {
      all.put(variable.split("=", 2)[0], variable.split("=", 2)[1]);
    }
    return new Environment(all, host);
  }

  private ServerConfig read(String text, String... variables) throws IOException {
    Path file = Files.writeString(directory.resolve("quorate.conf"), text);
    return ConfigParser.read(file, on("", variables), Map.of());
  }

  @Test
  void everySetting_hasAVariable() {
    assertThat(Settings.ALL)
        .allSatisfy(
            key ->
                assertThat(on("", Environment.variableFor(key.name()) + "=1").settings())
                    .extracting(ConfigParser.Given::name)
                    .containsExactly(key.name()));
  }

  @Test
  void variable_replacesTheFile_alsoForASecret() throws IOException {
    Path secret = Files.writeString(directory.resolve("secret"), "the secret of the variable\n");

    ServerConfig config =
        read(
            FILE + "client.port = 1\npeer.secret = the secret of the file",
            "QUORATE_CLIENT_PORT=2",
            "QUORATE_PEER_SECRET_FILE=" + secret,
            "QUORATE_DATA_DIR=relative");

    assertThat(config.client().port()).isEqualTo(2);
    assertThat(config.ensemble().secret()).isEqualTo(Secret.of("the secret of the variable"));
    assertThat(config.dataDir()).isEqualTo(Path.of("relative").toAbsolutePath());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          QUORATE_AUTH_REQURED=on   | such as QUORATE_AUTH_REQUIRED
          QUORATE_TLS_ENABLED=true  | QUORATE_TLS_ENABLED: expected a known setting
          QUORATE_CLIENT_PORT=      | environment: QUORATE_CLIENT_PORT: expected a whole number
          QUORATE_BIND=0.0.0.0      | environment: QUORATE_BIND: expected loopback
          """)
  void wrongVariable_preventsTheStart(String variable, String message) {
    assertThatThrownBy(() -> read(FILE, variable)).hasMessageContaining(message);
  }

  @Test
  void variablesOfKubernetesAndOfTools_areNoSettings() {
    Environment environment =
        on(
            "",
            "QUORATE_PORT=tcp://10.96.0.7:2181",
            "QUORATE_CLIENT_PORT=tcp://10.96.0.8:2181",
            "QUORATE_CLIENT_SERVICE_HOST=10.96.0.8",
            "QUORATE_SERVICE_PORT_TCP_CLIENT=2181",
            "QUORATE_ADMIN_PORT_9181_TCP_ADDR=10.96.0.9",
            "QUORATE_LOG=WARN",
            "QUORATE_SERVER_OPTS=-Xmx1g",
            "QUORATE_TLS=ca.crt",
            "QUORATE_VERSION=1");

    assertThat(environment.settings()).isEmpty();
    assertThat(environment.unused()).containsExactly("QUORATE_VERSION");
  }

  @Test
  void bind_setsTheAddressesThatAreNotSet() throws IOException {
    ServerConfig config =
        read(
            FILE
                + "admin.bind = 127.0.0.1\n"
                + "bind = 0.0.0.0\n"
                + "insecure = yes\n"
                + "peer.secret = sixteen bytes or more");

    assertThat(config.unencryptedPorts()).containsExactly("client", "peer");
  }

  private static ServerConfig onHost(String host, String servers) {
    return ConfigParser.read(
        null,
        on(
            host,
            "QUORATE_ENSEMBLE_SERVERS=" + servers,
            "QUORATE_BIND=0.0.0.0",
            "QUORATE_INSECURE=yes",
            "QUORATE_PEER_SECRET=sixteen bytes or more"),
        Map.of("data.dir", "/data"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          q-1     | 1@q-0.q.svc:2888, 2@q-1.q.svc:2888, 11@q-10.q.svc:2888 | 2
          N2.shop | 1@n1:2888, 7@n2:2888                                   | 7
          zk.b    | 1@zk.a:2888, 2@zk.b:2888, 3@zk:2888                    | 2
          """)
  void id_comesFromTheHostName(String host, String servers, int id) {
    assertThat(onHost(host, servers).serverId()).isEqualTo(id);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          n3 | 1@n1:2888, 2@n2:2888     | found neither
          10 | 1@10.0.0.1:2888          | found neither
          zk | 1@zk.a:2888, 2@zk.b:2888 | found 1@zk.a:2888, 2@zk.b:2888
          """)
  void unclearHostName_isRefused(String host, String servers, String found) {
    assertThatThrownBy(() -> onHost(host, servers)).hasMessageContainingAll("server.id", found);
  }
}
