package io.quorate.server.cli.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.backup.LastBackup;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.FileAssertions;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.config.ConfigParser;
import io.quorate.server.config.Environment;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.embedded.FreePorts;
import io.quorate.server.security.Authority;
import io.quorate.server.transport.Await;
import io.quorate.tls.Certificates;
import io.quorate.tls.TlsFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code quorate init} and {@code quorate certificate} write files that a real server accepts. */
class InitCommandTest {
  @TempDir private Path root;

  private CommandRun run(String words) {
    return CommandRun.of("", (words + " --dir " + root).split(" "));
  }

  private String succeed(String words) {
    CommandRun run = run(words);
    assertThat(run.exitCode()).as(run.err()).isZero();
    return run.out();
  }

  @Test
  void eachHost_getsASecureConfiguration_andNoOtherSecret() throws IOException {
    assertThat(succeed("init n1 10.0.0.2 fd00::3")).contains("n1 10.0.0.2 fd00__3");

    List<String> hosts = List.of("n1", "10.0.0.2", "fd00::3");
    for (String host : hosts) {
      Path directory = root.resolve(host.replace(':', '_'));
      ServerConfig config = ConfigParser.read(directory.resolve("quorate.conf"));
      assertThat(config.self().address().host()).isEqualTo(host);
      assertThat(config.unencryptedPorts()).isEmpty();
      assertThat(config.auth().required()).isTrue();
      assertThat(directory.toFile().list())
          .containsExactlyInAnyOrder(
              "quorate.conf",
              "tls.crt",
              "tls.key",
              "ca.crt",
              "peer.secret",
              "users",
              "backup.token");
    }
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        FileAssertions.assertPrivate(file);
      }
    }
    assertThat(run("init n1").err()).contains("is not empty");
  }

  @Test
  void hostsOnLoopback_shareNeitherAnAddressNorADirectory() throws IOException {
    assertThat(succeed("init 127.0.0.11 127.0.0.12")).contains("quorate server --config");

    for (String host : List.of("127.0.0.11", "127.0.0.12")) {
      ServerConfig config = ConfigParser.read(root.resolve(host + "/quorate.conf"));
      assertThat(List.of(config.client().bind(), config.admin().bind())).containsOnly(host);
      assertThat(config.dataDir()).isEqualTo(root.resolve(host + "/data"));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "init",
        "init n1 N1",
        "init n1:2888",
        "init ../n1",
        "init ..",
        "init admin",
        "init localhost n2",
        "init 0.0.0.0",
        "init n1 --days 0",
        "init n1 --kubernetes q",
        "init --kubernetes Q",
        "init n1 --namespace shop",
        "certificate issue billing",
        "certificate renew"
      })
  void wrongArguments_writeNothing(String words) {
    assertThat(run(words).exitCode()).isEqualTo(ExitCodes.USAGE);
    assertThat(root).isEmptyDirectory();
  }

  @Test
  void renewal_keepsTheKey_andEndsWithTheAuthority() throws IOException {
    succeed("init --kubernetes q --days 1");
    succeed("certificate issue billing");
    String key = Files.readString(root.resolve("servers/tls.key"));

    assertThat(succeed("certificate renew --days 9999")).hasLineCount(2);

    assertThat(root.resolve("servers/tls.key")).hasContent(key);
    assertThat(Authority.expiryOf(Files.readString(root.resolve("servers/tls.crt"))))
        .isAfter(Instant.now().plus(Duration.ofDays(3000)))
        .isEqualTo(Authority.expiryOf(Files.readString(root.resolve("authority/ca.crt"))));
    assertThat(run("certificate issue billing").err()).contains("exists");
    Files.copy(
        root.resolve("servers/tls.key"),
        root.resolve("authority/ca.key"),
        StandardCopyOption.REPLACE_EXISTING);
    assertThat(run("certificate renew").err()).contains("expected the key of");
  }

  @Test
  void rotation_keepsEveryCertificateTrusted_andLaterOnesComeFromTheNewAuthority()
      throws Exception {
    succeed("init n1");
    succeed("certificate issue billing");
    assertThat(run("certificate rotate 2").err()).contains("expected step 1");
    String first = Files.readString(root.resolve("billing/tls.crt"));
    for (int step = 1; step <= 3; step++) {
      String trustedBefore = Files.readString(root.resolve("n1/ca.crt"));
      String usedBefore = Files.readString(root.resolve("billing/tls.crt"));

      if (step == 2) {
        assertThat(run("certificate rotate 2 --days 0").exitCode()).isNotZero();
        assertThat(run("certificate rotate 3").err()).contains("Repeat step 2");
      }
      succeed("certificate rotate " + step);
      succeed("certificate rotate " + step);
      succeed("certificate issue app" + step);

      String trusted = Files.readString(root.resolve("n1/ca.crt"));
      assertThat(trusts(trusted, usedBefore)).isTrue();
      for (String name : List.of("n1", "billing", "app1", "app" + step)) {
        String certificate = Files.readString(root.resolve(name + "/tls.crt"));
        assertThat(List.of(trustedBefore, trusted))
            .as(name)
            .allMatch(it -> trusts(it, certificate));
        assertThat(root.resolve(name + "/ca.crt")).hasContent(trusted);
      }
    }
    assertThat(trusts(Files.readString(root.resolve("n1/ca.crt")), first)).isFalse();
  }

  private static boolean trusts(String authorities, String certificate) {
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      PKIXParameters parameters =
          new PKIXParameters(
              factory
                  .generateCertificates(new ByteArrayInputStream(authorities.getBytes(UTF_8)))
                  .stream()
                  .map(it -> new TrustAnchor((X509Certificate) it, null))
                  .collect(Collectors.toSet()));
      parameters.setRevocationEnabled(false);
      CertPathValidator.getInstance("PKIX")
          .validate(
              factory.generateCertPath(
                  List.of(
                      factory.generateCertificate(
                          new ByteArrayInputStream(certificate.getBytes(UTF_8))))),
              parameters);
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  /** Java compares a host with the common name of a certificate that has no other names. */
  @Test
  void certificateOfAnApplication_doesNotPassForAServer() {
    succeed("init n1");
    succeed("certificate issue n2");
    Certificates ofApplication = Certificates.read(TlsFiles.at(root.resolve("n2")));

    assertThatThrownBy(() -> ofApplication.checkServer(List.of(ofApplication.firstToExpire())))
        .isInstanceOf(CertificateException.class);
  }

  private CommandRun as(String token, int port, String words) {
    return CommandRun.in(
        new Environment(
            Map.of(
                "QUORATE_CONNECT",
                "localhost:" + port,
                "QUORATE_TLS",
                root.resolve("admin/ca.crt").toString(),
                "QUORATE_TOKEN_FILE",
                token.isEmpty() ? "" : root.resolve(token).toString()),
            ""),
        (words + " --timeout 60s").split(" "));
  }

  @Test
  void server_admitsEachLoginToItsRole_andCountsOnlyStoredBackups()
      throws IOException, InterruptedException {
    succeed("init localhost");
    succeed("certificate issue billing");
    succeed("certificate renew");
    List<Integer> ports = FreePorts.find(2);
    Path data = root.resolve("data");
    Path ready = root.resolve("ready");
    Map<String, String> variables =
        Map.of(
            "QUORATE_DATA_DIR", data.toString(),
            "QUORATE_ENSEMBLE_SERVERS", "1@localhost:0",
            "QUORATE_PEER_PORT", "0",
            "QUORATE_ADMIN_READY_FILE", ready.toString(),
            "QUORATE_CLIENT_PORT", String.valueOf(ports.get(0)),
            "QUORATE_ADMIN_PORT", String.valueOf(ports.get(1)));
    CommandRun server =
        CommandRun.begin(
            new Environment(variables, ""), "server", "--config", root + "/localhost/quorate.conf");
    try {
      int port = ports.get(0);
      assertThat(as("admin/token", port, "tenant add billing --owner x509:CN=billing").err())
          .isEmpty();
      assertThat(as("", port, "create /billing/a --tls " + root.resolve("billing")).err())
          .isEmpty();

      // A login in an option replaces that of the environment.
      assertThat(as("admin/token", port, "whoami --tls " + root.resolve("billing")).out())
          .contains("x509:CN=billing")
          .doesNotContain("user:admin");
      assertThat(as("admin/token", port, "whoami --tls " + root.resolve("admin")).out())
          .contains("user:admin");
      assertThat(as("admin/token", port, "--tls " + root.resolve("billing") + " whoami").out())
          .contains("x509:CN=billing")
          .doesNotContain("user:admin");
      Map<String, String> withAuth =
          Map.of(
              "QUORATE_CONNECT", "localhost:" + port,
              "QUORATE_TLS", root.resolve("admin").toString(),
              "QUORATE_AUTH", "token:" + Files.readString(root.resolve("admin/token")).strip());
      for (String login : List.of("--tls=%s/billing", "--token-file=%s/monitoring/token")) {
        assertThat(
                CommandRun.in(new Environment(withAuth, ""), "whoami", login.formatted(root)).out())
            .containsAnyOf("x509:CN=billing", "user:monitoring")
            .doesNotContain("user:admin");
      }

      Instant expiry = Authority.expiryOf(Files.readString(root.resolve("localhost/tls.crt")));
      assertThat(as("admin/token", port, "status").out())
          .contains("CERTIFICATE-UNTIL", LocalDate.ofInstant(expiry, ZoneOffset.UTC).toString());
      Path backups = Files.createDirectory(root.resolve("backups"));
      Path old = Files.createFile(backups.resolve("quorate-20200101T000000Z-a1.backup"));
      String backup = "backup https://localhost:" + ports.get(1) + " ";
      assertThat(as("monitoring/token", port, backup + backups + " --keep-days 7").err())
          .contains("role operator");
      assertThat(as("admin/token", port, backup + "- --tls " + root.resolve("billing")).err())
          .contains("role operator");
      assertThat(old).exists();
      assertThat(data.resolve("last-backup")).doesNotExist();

      String file =
          as("localhost/backup.token", port, backup + backups + " --keep-days 7").out().strip();
      assertThat(CommandRun.of("", "restore", backups.toString(), "--dry-run").err())
          .contains("several ensembles");
      Files.delete(old);
      assertThat(new LastBackup(data).ageSeconds()).isFinite();
      assertThat(CommandRun.of("", "restore", backups.toString(), "--dry-run").out())
          .contains("reading " + file);
      assertThat(
              as("localhost/backup.token", port, "backup " + root.resolve("without-url"))
                  .exitCode())
          .isZero();
      assertThat(root.resolve("without-url")).isNotEmptyFile();
      Await.until(
          "the file says that the server is ready",
          () -> textOf(ready).equals("Mode: standalone\n"));
    } finally {
      server.stop();
    }
    assertThat(ready).hasContent("the server has stopped");
  }

  private static String textOf(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
