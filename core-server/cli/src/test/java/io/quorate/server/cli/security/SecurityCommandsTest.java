package io.quorate.server.cli.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.embedded.CertificateAuthority;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.transport.Await;
import io.quorate.server.zookeeper.ZooCfgFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command line with TLS, passwords and tokens. */
@Tag("slow")
class SecurityCommandsTest {
  @TempDir private Path directory;

  @Test
  void printedUsers_canLogIn() throws IOException {
    String token = directory.resolve("token").toString();
    String lines =
        CommandRun.withInput("correct horse\n", "", "user", "ann").out()
            + CommandRun.of("", "user", "robot", "--new-token", token).out();
    Path users = Files.writeString(directory.resolve("users"), lines);
    assertThat(lines)
        .startsWith("ann pbkdf2-sha512:210000:")
        .doesNotContain("horse", Files.readString(Path.of(token)).strip());

    try (EmbeddedEnsemble ensemble =
        EmbeddedEnsemble.builder()
            .servers(1)
            .tls(true)
            .setting("auth.users.file", users.toString())
            .start()) {
      String servers = ensemble.connectString();
      String tls = ensemble.certificate("CN=ops").toString();

      assertThat(
              CommandRun.of(
                      servers,
                      "whoami",
                      "--tls",
                      tls,
                      "--timeout",
                      "60s",
                      "--auth",
                      "password:ann:correct horse")
                  .out())
          .contains("x509:CN=ops", "user:ann");
      assertThat(CommandRun.of(servers, "whoami", "--tls", tls, "--token-file", token).out())
          .contains("user:robot");
      assertThat(CommandRun.of(servers, "status", "--tls", tls).exitCode()).isZero();
      assertThat(CommandRun.of(servers, "status").out()).contains("this port requires TLS");

      Files.writeString(users, "ann\n");
      Await.until(
          "a failing status",
          () -> CommandRun.of(servers, "status", "--tls", tls).exitCode() == ExitCodes.FAILED);
      assertThat(CommandRun.of(servers, "status", "--tls", tls).out()).contains(users + ":1:");
    }
  }

  @Test
  void shortPassword_isRefused() {
    CommandRun run = CommandRun.withInput("short\n", "", "user", "ann");
    assertThat(run.exitCode()).isEqualTo(ExitCodes.USAGE);
    assertThat(run.out()).isEmpty();
  }

  @Test
  void checkConfig_readsTheCertificate() throws IOException {
    Path config =
        Files.writeString(
            directory.resolve("q.conf"),
            "server.id = 1\n"
                + "data.dir = data\n"
                + "ensemble.servers = 1@127.0.0.1:2888\n"
                + "tls.certificate = gone.pem\n");
    CommandRun run = CommandRun.of("", "server", "--config", config.toString(), "--check-config");
    assertThat(run.exitCode()).isEqualTo(ExitCodes.CONFIG);
    assertThat(run.err()).contains("gone.pem: expected a file, found none");
  }

  @Test
  void zooCfgWhoseServersTrustTheAuthorityOfTheClients_needsASecret() throws IOException {
    Path tls = new CertificateAuthority("CN=Shop CA").issue(directory, "CN=server", "127.0.0.1");
    Files.writeString(directory.resolve("myid"), "1");
    String text =
        """
        dataDir=%1$s
        secureClientPort=2281
        server.1=127.0.0.1:2888:3888
        server.2=127.0.0.1:2889:3889
        sslQuorum=true
        ssl.keyStore.location=%1$s/tls-combined.pem
        ssl.trustStore.location=%1$s/ca.crt
        ssl.quorum.keyStore.location=%1$s/tls-combined.pem
        ssl.quorum.trustStore.location=%1$s/ca.crt
        """
            .formatted(tls);
    Path file = ZooCfgFiles.write(directory.resolve("zoo.cfg"), text);
    String[] check = {"server", "--zoo-cfg", file.toString(), "--check-config"};

    CommandRun refused = CommandRun.of("", check);
    assertThat(refused.exitCode()).isEqualTo(ExitCodes.CONFIG);
    assertThat(refused.err()).contains("a client could join", "quorate.peer.secret.file");

    ZooCfgFiles.write(file, text + "quorate.peer.secret=known to the servers only\n");
    assertThat(CommandRun.of("", check).exitCode()).isZero();
  }

  @Test
  void server_refusesToLoseTheLoginsThatJavaEnvRequires() throws IOException {
    Files.writeString(
        directory.resolve("java.env"), "JVMFLAGS=-Dzookeeper.enforce.auth.enabled=true");
    Path file =
        ZooCfgFiles.write(directory.resolve("zoo.cfg"), "clientPort=2181\ndataDir=" + directory);

    CommandRun refused =
        CommandRun.of("", "server", "--zoo-cfg", file.toString(), "--check-config");

    assertThat(refused.exitCode()).isEqualTo(ExitCodes.CONFIG);
    assertThat(refused.err()).contains("java.env", "SERVER_JVMFLAGS");

    ZooCfgFiles.write(file, "clientPort=2181\nquorate.options.copied=yes\ndataDir=" + directory);
    assertThat(
            CommandRun.of("", "server", "--zoo-cfg", file.toString(), "--check-config").exitCode())
        .isZero();
  }
}
