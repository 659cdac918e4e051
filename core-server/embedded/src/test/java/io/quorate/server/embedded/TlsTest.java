package io.quorate.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.CreateOptions;
import io.quorate.client.NoAuthException;
import io.quorate.client.QuorateClient;
import io.quorate.data.Acl;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.embedded.CertificateChain.KeyType;
import io.quorate.server.transport.Await;
import io.quorate.tls.ExampleFiles;
import io.quorate.tls.TlsFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each mistake with TLS has a helpful message, and a bystander keeps working. */
@Tag("slow")
class TlsTest extends SecurityFixture {
  private static final Instant YESTERDAY = Instant.now().minus(Duration.ofDays(1));

  /** The header of a TLS record and the start of a ClientHello. */
  private static final byte[] HALF_A_HELLO = {0x16, 3, 1, 2, 0, 1, 0, 1, (byte) 0xFC, 3, 3};

  private QuorateClient bystander;
  private long session;

  private void startWithBystander(Object... more) throws InterruptedException {
    startWithTls(more);
    bystander = ensemble.client(builder().tls(certificate("bystander")));
    bystander.create("/bystander", null);
    session = bystander.sessionId();
  }

  @AfterEach
  void bystanderIsUndisturbed() throws InterruptedException {
    if (bystander != null) {
      bystander.set("/bystander", new byte[1]);
      assertThat(bystander.sessionId()).isEqualTo(session);
    }
  }

  @Tag("smoke")
  @Test
  void oneSetting_encryptsTheEmbeddedEnsemble() throws InterruptedException {
    ensemble = EmbeddedEnsemble.builder().tls(true).start();
    QuorateClient client = ensemble.client(builder());
    byte[] large = new byte[1 << 20];
    client.create("/a", large, CreateOptions.DEFAULT.withAcl(Acl.CREATOR_ALL));

    ensemble.killLeader();

    assertThat(client.get("/a").data()).isEqualTo(large);
    QuorateClient other = ensemble.client(builder().tls(ensemble.certificate("CN=other")));
    other.sync();
    assertThatThrownBy(() -> other.get("/a")).isInstanceOf(NoAuthException.class);
    assertThat(log.text()).contains("tls=true").doesNotContain("tls=false");
  }

  @Test
  void wrongHostName() throws Exception {
    startWithBystander();
    assertRefused(
        QuorateClient.builder("localhost:" + address().getPort()).tls(trustOnly()),
        "the certificate CN=server is not accepted: No name matching localhost found");
  }

  @Test
  void expiredCertificateOfAClient() throws Exception {
    startWithBystander();
    assertRefused(
        builder().tls(authority.issue(directory.resolve("old"), "CN=old", YESTERDAY)),
        "requires a valid certificate");
    log.await("the certificate CN=old expired at ");
  }

  @Test
  void expiredCertificateOfTheServer_isReplacedWithoutARestart() throws Exception {
    startWithBystander();
    assertThat(gauge("quorate.server.tls.expiry.seconds"))
        .isGreaterThan(Duration.ofDays(300).toSeconds());
    assertThat(log.text()).doesNotContain("valid only until");

    authority.issue(directory.resolve("server"), "CN=server", YESTERDAY, HOST);
    log.await("WARN The certificate CN=server is valid only until ");
    assertThat(gauge("quorate.server.tls.expiry.seconds")).isNegative();
    assertRefused(builder().tls(trustOnly()), "the certificate CN=server expired at ");

    authority.issue(directory.resolve("server"), "CN=server", HOST);
    ensemble.client(builder().tls(trustOnly())).sync();
  }

  @Test
  void certificateThatExpiresSoon_causesAWarning() {
    start(
        1,
        tls(
            authority.issue(
                directory, "CN=server", Instant.now().plus(Duration.ofHours(2)), HOST)));
    log.await("WARN The certificate CN=server is valid only until ");
    assertThat(gauge("quorate.server.tls.expiry.seconds")).isBetween(0.0, 7_200.0);
  }

  /**
   * Both authorities have the same name (ZOOKEEPER-4992), and the client could resume its session.
   */
  @Test
  void removedAuthority() throws Exception {
    startWithBystander();
    CertificateAuthority twin = new CertificateAuthority("CN=Shop CA");
    Path guest = twin.issue(directory.resolve("guest"), "CN=guest");
    Files.writeString(guest.resolve("ca.crt"), authority.certificate());
    SSLContext resuming = TlsFiles.at(guest).load().get().context();
    Path trust = directory.resolve("server/ca.crt");
    Files.writeString(trust, authority.certificate() + twin.certificate());
    ensemble.client(builder().tls(resuming)).sync();
    ensemble.client(builder().tls(certificate("other"))).sync();

    Files.writeString(trust, authority.certificate());

    Await.until(
        "a refusal",
        () ->
            builder()
                .tls(resuming)
                .spi()
                .statusAsync(address())
                .handle((status, failure) -> failure != null)
                .join());
    assertRefused(builder().tls(resuming), "requires a valid certificate");
  }

  @Test
  void unknownAuthority() throws Exception {
    startWithBystander();
    Path stranger =
        new CertificateAuthority("CN=Other CA").issue(directory.resolve("stranger"), "CN=stranger");
    assertRefused(
        builder().tls(stranger),
        "the certificate CN=server comes from the authority CN=Shop CA, which is not trusted");

    Files.writeString(stranger.resolve("ca.crt"), authority.certificate());
    assertRefused(builder().tls(stranger), "requires a valid certificate");
    log.await(
        "the certificate CN=stranger comes from the authority CN=Other CA, which is not trusted");
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.3", "TLSv1.2"})
  void selfSignedCertificate(String protocol) throws Exception {
    startWithBystander("tls.protocols", protocol);
    TlsFiles own =
        new TlsFiles(
            ExampleFiles.copy("rsa.crt", directory),
            ExampleFiles.copy("rsa.key", directory),
            "",
            trustOnly(),
            "");
    assertRefused(builder().tls(own.load().get().context()), "requires a valid certificate");
    log.await("the certificate CN=rsa is self-signed and not trusted");
  }

  @Test
  void keyThatBoringSslDoesNotAccept_isExplained() throws Exception {
    startWithBystander("client.tls.auth", "required");

    assertRefused(builder().tls(withEd25519Key()), "requires a valid certificate");
    log.await("PEER_DID_NOT_RETURN_A_CERTIFICATE. A client needs");
  }

  @Test
  void configuredCiphers_letTheJdkReadEveryKey() throws Exception {
    startWithBystander("client.tls.auth", "required", "tls.ciphers", "TLS_AES_128_GCM_SHA256");

    assertRefused(builder().tls(withEd25519Key()), "requires a valid certificate");
    log.await("the certificate CN=ed25519 ");
  }

  private SSLContext withEd25519Key() throws IOException {
    Path certificate = ExampleFiles.copy("ed25519.crt", directory);
    Path key = ExampleFiles.copy("ed25519.key", directory);
    return new TlsFiles(certificate, key, "", trustOnly(), "").load().get().context();
  }

  @ParameterizedTest
  @EnumSource(names = {"ED25519", "P521"})
  void authorityWithAKeyThatBoringSslDoesNotAccept_selectsTheJdk(KeyType type) throws Exception {
    CertificateChain root = CertificateChain.root(type);
    startWithAuthority(root);
    log.await("The client port uses the TLS of the JDK");

    Path files = root.leaf("CN=client", type).write(directory.resolve("client"));
    ensemble.client(builder().tls(files)).sync();
  }

  /**
   * Netty verifies only the first ten certificates. Both chains end with the root, so the first ten
   * are valid, and only the limit of the server can refuse the longer chain.
   */
  @Test
  void chainOfMoreThanTenCertificates_isRefused() throws Exception {
    CertificateChain root = CertificateChain.root(KeyType.P256);
    startWithAuthority(root);
    log.await("The client port uses BoringSSL");

    ensemble.client(builder().tls(clientWithChain(root, 10))).sync();

    try (QuorateClient refused = builder().tls(clientWithChain(root, 11)).build()) {
      log.await("expected at most 10 certificates, found 11");
      assertThat(refused.sessionId()).isZero();
    }
  }

  /** Starts a server that has a P-256 key and requires client certificates. */
  private void startWithAuthority(CertificateChain root) throws Exception {
    Path files = root.leaf("CN=server", KeyType.P256).write(directory.resolve("server"));
    start(1, tls(files, "client.tls.auth", "required"));
  }

  /** Returns the files of a client. The length includes its own certificate and the root. */
  private Path clientWithChain(CertificateChain root, int length) throws Exception {
    CertificateChain issuer = root;
    for (int i = 0; i < length - 2; i++) {
      issuer = issuer.intermediate("CN=Intermediate CA " + i);
    }
    return issuer.leaf("CN=client", KeyType.P256).write(directory.resolve("client-" + length));
  }

  @Test
  void missingCertificate_isRefusedIfRequired() throws Exception {
    startWithBystander("client.tls.auth", "required");
    assertRefused(builder().tls(trustOnly()), "requires a valid certificate");
  }

  @Test
  void plainTextToATlsPort() throws Exception {
    startWithBystander("admin.port", 0);
    assertRefused(builder(), "this port requires TLS, but the client sends plain text");
    log.await("it sends plain text, but this port requires TLS");

    InetSocketAddress admin = ensemble.server(1).running().adminAddress();
    String request = "GET /status HTTP/1.1\r\n\r\n";
    assertThat(exchange(new Socket(HOST, admin.getPort()), request))
        .contains("This port requires TLS. Use https://");
    assertThat(exchange(trustOnly(), admin, request)).startsWith("HTTP/1.1 200");
  }

  @Test
  void tlsToAPlainPort() throws Exception {
    start(1);
    assertRefused(
        builder().tls(trustOnly()),
        "TLS handshake failed: the other side closed the connection; check that its port uses TLS");
    log.await("it uses TLS, but client.tls is off");
    ensemble.client(builder()).sync();
  }

  @Test
  void secondPort_requiresTls() throws Exception {
    int port = FreePorts.find(1).get(0);
    startWithTls("client.tls", "off", "client.tls.port", port);
    ensemble.client(builder()).sync();
    ensemble.client(QuorateClient.builder(HOST + ":" + port).tls(trustOnly())).sync();
    assertRefused(QuorateClient.builder(HOST + ":" + port), "this port requires TLS");
  }

  @Test
  void optionalTls_servesBothOnOnePort() throws Exception {
    startWithBystander("client.tls", "optional");
    ensemble.client(builder()).sync();
  }

  @Test
  void cipherWithoutForwardSecrecy_andOldProtocol_areRefused() throws Exception {
    TlsFiles rsa =
        new TlsFiles(
            ExampleFiles.copy("rsa.crt", directory),
            ExampleFiles.copy("rsa.key", directory),
            "",
            directory.resolve("rsa.crt"),
            "");
    start(1, "tls.certificate", rsa.certificate(), "tls.key", rsa.key());
    SSLSocket socket =
        (SSLSocket)
            rsa.load().get().context().getSocketFactory().createSocket(HOST, address().getPort());
    socket.setEnabledCipherSuites(
        new String[] {"TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256", "TLS_RSA_WITH_AES_128_GCM_SHA256"});
    assertThatThrownBy(() -> exchange(socket, "srvr")).isInstanceOf(IOException.class);
    log.await("no cipher suites in common");

    // The JDK does not send such a hello any more: TLS 1.1, no session, one suite, no compression.
    try (Socket old = new Socket(HOST, address().getPort())) {
      old.getOutputStream()
          .write(
              HexFormat.of()
                  .parseHex("160302002d010000290302" + "00".repeat(32) + "000002c0130100"));
      log.await("TLSv1.1");
    }
  }

  @Test
  void halfAHandshake() throws Exception {
    startWithBystander("client.handshake.timeout", "1s");
    try (Socket socket = new Socket(HOST, address().getPort())) {
      socket.getOutputStream().write(HALF_A_HELLO);
      assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }
    log.await("the handshake did not finish within 1000 ms");
  }

  @Test
  void silentConnections_countAsHandshakes() throws Exception {
    startWithBystander("client.tls.handshakes.max", 1, "client.handshake.timeout", "10m");
    try (Socket silent = new Socket(HOST, address().getPort())) {
      ensemble.client(builder().tls(trustOnly())).sync();
      assertThat(silent.getInputStream().read()).isEqualTo(-1);
    }
  }

  private SSLSocket connectedSocket() throws IOException {
    SSLContext context = TlsFiles.at(trustOnly()).load().get().context();
    SSLSocket socket =
        (SSLSocket) context.getSocketFactory().createSocket(HOST, address().getPort());
    socket.startHandshake();
    return socket;
  }

  /** With TLS 1.3, each further call of startHandshake sends a key update. */
  @Test
  void endlessKeyUpdates_endTheConnection() throws Exception {
    startWithBystander("client.handshake.timeout", "10m");
    try (SSLSocket socket = connectedSocket()) {
      assertThatThrownBy(
              () -> {
                for (int i = 0; i < 1_000_000; i++) {
                  socket.startHandshake();
                }
              })
          .isInstanceOf(IOException.class);
    }
  }

  @Test
  void renegotiation_endsTheConnection() throws Exception {
    startWithBystander("tls.protocols", "TLSv1.2", "client.handshake.timeout", "10m");
    try (SSLSocket socket = connectedSocket()) {
      socket.setSoTimeout(20_000);
      socket.startHandshake();
      try {
        assertThat(socket.getInputStream().read()).isEqualTo(-1);
      } catch (IOException e) {
        assertThat(e).isNotInstanceOf(SocketTimeoutException.class);
      }
    }
  }

  @Test
  void fiveThousandOpenHandshakes() throws Exception {
    startWithBystander("client.handshake.timeout", "10m");
    List<Socket> crowd = new ArrayList<>();
    try (Socket slow =
        new Socket(HOST, address().getPort(), InetAddress.getByName("127.0.0.2"), 0)) {
      slow.getOutputStream().write(HALF_A_HELLO);
      for (int i = 0; i < 5_000; i++) {
        crowd.add(new Socket(HOST, address().getPort()));
        crowd.get(i).getOutputStream().write(HALF_A_HELLO);
      }
      log.await("more than 1000 handshakes are open (client.tls.handshakes.max)");
      Await.until(
          "the limit and the bystander", () -> gauge("quorate.server.connections") == 1_001);

      ensemble.client(builder().tls(trustOnly())).sync();

      slow.setSoTimeout(1);
      assertThatThrownBy(() -> slow.getInputStream().read())
          .as("the oldest handshake is still open, because it is from another address")
          .isInstanceOf(SocketTimeoutException.class);
    } finally {
      for (Socket socket : crowd) {
        socket.close();
      }
    }
  }

  @Test
  void serverBeyondLoopback_needsTlsOrInsecure() {
    ServerConfig open = ServerConfig.of("client.bind", "0.0.0.0", "admin.bind", "0.0.0.0");

    assertThatIllegalArgumentException()
        .isThrownBy(open::requireConsistent)
        .withMessageContainingAll(
            "client.bind: expected loopback, unless client.tls is required",
            "admin.bind",
            "insecure = yes");
    assertThatIllegalArgumentException()
        .isThrownBy(open.with(tls(directory, "client.tls", "optional"))::requireConsistent);
    assertThat(open.with("insecure", "yes").requireConsistent().unencryptedPorts())
        .containsExactly("client", "admin");
    assertThat(
            open.with(tls(directory, "peer.bind", "0.0.0.0"))
                .with("auth.required", "on")
                .requireConsistent()
                .unencryptedPorts())
        .isEmpty();
  }
}
