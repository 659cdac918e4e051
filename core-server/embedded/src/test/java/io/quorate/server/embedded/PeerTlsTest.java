package io.quorate.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.client.CreateOptions;
import io.quorate.client.QuorateClient;
import io.quorate.data.CreateMode;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.replication.PeerStatus;
import io.quorate.server.security.Security;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Mutual TLS between the servers, and the steps of {@code docs/operations/tls.md}. */
@Tag("slow")
class PeerTlsTest extends SecurityFixture {
  private static final String SECRET = "known to the servers only";

  private Path files(int id) {
    return directory.resolve("server-" + id);
  }

  private void startThree() {
    for (int id = 1; id <= 3; id++) {
      settings.put(id, tls(authority.issue(files(id), "CN=server " + id, HOST)));
    }
    start(3, "peer.secret", SECRET);
  }

  /** Restarts a server, and checks that the other two serve without it. */
  private void assertStaysOut(int id, String reason) throws Exception {
    ensemble.restart(id);
    log.await(reason);
    ensemble.client(builder().tls(trustOnly())).create("/a", null);
    assertThat(ensemble.server(id).serves()).isFalse();
  }

  /** Server 3 dials and server 1 accepts. The reverse lookup of the address gives localhost. */
  @ParameterizedTest
  @CsvSource({"1, localhost", "3, localhost", "1, 127.0.0.2", "3, ''"})
  void certificateForAnotherHost_isRefused(int id, String host) throws Exception {
    startThree();
    authority.issue(
        files(id), "CN=127.0.0.1", host.isEmpty() ? new String[0] : new String[] {host});
    assertStaysOut(
        id, "server %d needs a certificate for 127.0.0.1, found one for [%s]".formatted(id, host));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void certificateOfAnotherAuthority_isRefused(int id) throws Exception {
    startThree();
    new CertificateAuthority("CN=Other CA").issue(files(id), "CN=intruder", HOST);
    Files.writeString(files(id).resolve("ca.crt"), authority.certificate());
    assertStaysOut(id, "the certificate CN=intruder comes from the authority CN=Other CA");
  }

  @Tag("smoke")
  @ParameterizedTest
  @CsvSource({
    "3, 'requires TLS, but server 3 sends plain text'",
    "1, 'because peer.tls is off here, found TLS'"
  })
  void serverWithoutTls_isRefused(int id, String reason) throws Exception {
    startThree();
    settings.remove(id);
    assertStaysOut(id, reason);
  }

  /** Server 3 dials and server 1 accepts. */
  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void removedAuthority_endsTheOpenLinksOfItsServers(int id) throws Exception {
    CertificateAuthority old = new CertificateAuthority("CN=Old CA");
    for (int each = 1; each <= 3; each++) {
      settings.put(each, tls((each == id ? old : authority).issue(files(each), "CN=server", HOST)));
      replace(files(each), "ca.crt", authority.certificate() + old.certificate());
    }
    start(3, "peer.secret", SECRET);

    replace(files(2), "ca.crt", authority.certificate());
    replace(files(4 - id), "ca.crt", authority.certificate());

    Await.until(
        "the end of both links",
        () -> ensemble.server(id).status().more().peers().stream().noneMatch(PeerStatus::linkUp));
    ensemble.client(builder().tls(trustOnly())).create("/a", null);
  }

  @Test
  void peerPortThatWouldAdmitAClient_preventsTheStart() throws Exception {
    Path own = authority.issue(files(1), "CN=server", HOST);
    Path separate = new CertificateAuthority("CN=Servers").issue(files(2), "CN=server", HOST);
    Path both =
        Files.writeString(
            directory.resolve("both.crt"),
            Files.readString(separate.resolve("ca.crt")) + authority.certificate());
    ServerConfig alone = ServerConfig.of(tls(own));
    ServerConfig member = alone.with("ensemble.servers", "1@127.0.0.1:2888, 2@127.0.0.1:2889");

    for (ServerConfig unsafe :
        List.of(
            member,
            alone.with("peer.bind", "0.0.0.0"),
            member.with("insecure", "yes"),
            member.with("client.tls.auth", "off"),
            member.with("peer.tls", "optional"),
            member.with("peer.secret", "this ensemble has no secret"),
            member.with("peer.tls.certificate", separate.resolve("tls-combined.pem")),
            member.with("peer.tls.trust", both))) {
      assertThatIllegalArgumentException()
          .as(unsafe.toText())
          .isThrownBy(() -> new Security(unsafe).close())
          .withMessageContainingAll("CN=Shop CA", "peer.secret.file", "peer.tls.trust");
    }
    for (ServerConfig safe :
        List.of(
            alone,
            member.with("peer.secret", SECRET),
            member.with("peer.tls.trust", separate.resolve("ca.crt")))) {
      new Security(safe).close();
    }
  }

  /** An unknown server needs no particular host, and its greeting can stop the ensemble. */
  @Test
  void peerPortThatWouldAdmitEveryPublicCertificate_preventsTheStart() throws Exception {
    Path own = authority.issue(files(1), "CN=server", HOST);
    ServerConfig local = ServerConfig.of("tls.certificate", own.resolve("tls-combined.pem"));
    ServerConfig reachable = local.with("peer.bind", "0.0.0.0").requireConsistent();

    assertThatIllegalArgumentException()
        .isThrownBy(() -> new Security(reachable).close())
        .withMessageContainingAll("every public authority", "peer.secret.file", "peer.tls.trust");
    for (ServerConfig safe :
        List.of(
            local,
            reachable.with("peer.secret", SECRET),
            reachable.with("peer.tls.trust", own.resolve("ca.crt")))) {
      new Security(safe).close();
    }
  }

  @Test
  void clientsAuthorityThatIsAddedToThePeersLater_admitsNobody() throws Exception {
    CertificateAuthority servers = new CertificateAuthority("CN=Servers");
    Path clients = authority.issue(directory.resolve("client-port"), "CN=server", HOST);
    for (int id = 1; id <= 3; id++) {
      servers.issue(files(id), "CN=server", HOST);
      Object[] peerFiles = {
        "peer.tls.certificate", files(id).resolve("tls-combined.pem"),
        "peer.tls.trust", files(id).resolve("ca.crt")
      };
      settings.put(id, tls(clients, peerFiles));
    }
    start(3);
    for (int id = 1; id <= 2; id++) {
      replace(files(id), "ca.crt", servers.certificate() + authority.certificate());
    }
    Await.until("the alarm", () -> gauge("quorate.server.alarm") == 1);

    authority.issue(files(3), "CN=intruder", HOST);
    settings.put(
        3,
        new Object[] {
          "peer.tls.certificate", files(3).resolve("tls-combined.pem"),
          "peer.tls.trust",
              Files.writeString(directory.resolve("servers.crt"), servers.certificate())
        });

    assertStaysOut(3, "no new link is accepted");
  }

  @Test
  void runningEnsemble_switchesToTls_andToANewAuthority() throws Exception {
    start(3, "peer.secret", SECRET);
    for (int id : ensemble.ids()) {
      authority.issue(files(id), "CN=server " + id, HOST);
    }
    try (Writer plain = new Writer(ensemble.client(builder()), "/plain")) {
      restartEach(plain, "client.tls", "optional", "peer.tls", "optional");
    }

    Path client = certificate("app");
    try (Writer encrypted = new Writer(ensemble.client(builder().tls(client)), "/encrypted")) {
      restartEach(encrypted);
      assertRefused(builder(), "this port requires TLS");

      CertificateAuthority next = new CertificateAuthority("CN=Next CA");
      List<Path> all = List.of(files(1), files(2), files(3), client);
      for (Path each : all) {
        replace(each, "ca.crt", authority.certificate() + next.certificate());
      }
      for (Path each : all) {
        Path fresh = next.issue(directory.resolve("fresh"), "CN=renewed", HOST);
        replace(each, "tls.key", Files.readString(fresh.resolve("tls.key")));
        replace(each, "tls.crt", Files.readString(fresh.resolve("tls.crt")));
      }
      for (Path each : all) {
        replace(each, "ca.crt", next.certificate());
      }
      // Only new connections show that the servers have loaded the files.
      for (int id : ensemble.ids()) {
        ensemble
            .client(
                QuorateClient.builder(ensemble.connectString(id))
                    .requestTimeout(Duration.ofSeconds(10))
                    .tls(client))
            .sync();
      }
      ensemble.restart(ensemble.killLeader());
      ensemble.awaitServing();
      encrypted.awaitProgress();
    }
  }

  private static void replace(Path files, String name, String text) throws IOException {
    Files.writeString(files.resolve(name), text);
  }

  private void restartEach(Writer writer, Object... more) {
    for (int id : ensemble.ids()) {
      settings.put(id, tls(files(id), more));
      ensemble.restart(id);
      ensemble.awaitServing();
      writer.awaitProgress();
    }
  }

  /**
   * Writes continuously. On close, it checks that no write has failed or been lost and that the
   * session is alive.
   */
  private static final class Writer implements AutoCloseable {
    private final QuorateClient client;
    private final String path;
    private final AtomicInteger written = new AtomicInteger();
    private final FutureTask<Void> work = new FutureTask<>(this::write);
    private volatile boolean stopped;

    Writer(QuorateClient client, String path) throws InterruptedException {
      this.client = client;
      this.path = path;
      client.create(path, null, CreateOptions.of(CreateMode.EPHEMERAL));
      new Thread(work, "writer").start();
    }

    private Void write() throws InterruptedException {
      while (!stopped) {
        client.set(path, new byte[1]);
        written.incrementAndGet();
      }
      return null;
    }

    void awaitProgress() {
      int before = written.get();
      Await.until("further writes", () -> written.get() > before + 1 || work.isDone());
    }

    @Override
    public void close() throws ExecutionException, InterruptedException {
      stopped = true;
      work.get();
      assertThat(client.get(path).stat().version()).isEqualTo(written.get());
      client.close();
    }
  }
}
