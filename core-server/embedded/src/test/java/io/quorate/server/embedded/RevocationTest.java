package io.quorate.server.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.quorate.client.ConnectionState;
import io.quorate.client.CreateOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateClientBuilder;
import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.Identity;
import io.quorate.server.security.Users;
import io.quorate.server.transport.Await;
import io.quorate.tls.TlsFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A client loses its identity when its credential ends, even on an open connection. {@code
 * SaslTest} and {@code PeerTlsTest} cover SASL and the peer port.
 */
@Tag("slow")
class RevocationTest extends SecurityFixture {
  /** The library throws an unchecked exception for it. */
  private static final String KEY_THAT_BREAKS_THE_PARSER =
      "{\"kty\":\"RSA\",\"n\":\"AQAB\",\"e\":\"AQAB\",\"oth\":[{}]}";

  private static final Duration SHORT = Duration.ofSeconds(3);
  private static final Duration LONG = Duration.ofHours(1);

  private final ECKey keptKey = newKey();
  private final ECKey removedKey = newKey();
  private final CertificateAuthority removedAuthority = new CertificateAuthority("CN=Old CA");

  /** The ways in which a credential can end. */
  private enum End {
    USER_REMOVED,
    PASSWORD_CHANGED,
    TOKEN_REMOVED,
    SIGNING_KEY_REMOVED,
    AUTHORITY_REMOVED,
    SIGNED_TOKEN_EXPIRES,
    CERTIFICATE_EXPIRES
  }

  /** The states of the server's files after an operator has revoked something. */
  private enum Edit {
    CLEAN,
    DAMAGED,
    DELETED,
    UNREADABLE
  }

  /** A client with its files and an ephemeral znode. */
  private final class Holder {
    private final Path files;
    private final QuorateClient client;
    private final AtomicInteger interruptions = new AtomicInteger();
    private final long session;
    private Instant expiry = Instant.MIN;

    /** Issues credentials until the client is connected, because short ones can expire before. */
    Holder(String name, End end) throws Exception {
      files = Files.createDirectory(directory.resolve(name));
      Consumer<Instant> issue = until -> issue(end, false, until);
      issue.accept(Instant.now().plus(SHORT));
      QuorateClientBuilder builder = builder().sessionTimeout(Duration.ofSeconds(40)).tls(files);
      client =
          ensemble.client(
              switch (end) {
                case USER_REMOVED -> builder.password("removed", "old");
                case PASSWORD_CHANGED -> builder.password("changed", "old");
                case TOKEN_REMOVED, SIGNING_KEY_REMOVED, SIGNED_TOKEN_EXPIRES ->
                    builder.tokenFile(files.resolve("token"));
                case AUTHORITY_REMOVED, CERTIFICATE_EXPIRES -> builder;
              });
      client.onStateChange(
          state -> interruptions.addAndGet(state == ConnectionState.SUSPENDED ? 1 : 0));
      var created =
          client.createAsync(
              "/" + name, null, CreateOptions.of(CreateMode.EPHEMERAL).withAcl(Acl.OPEN));
      Await.until(
          client::describeConnection,
          () -> {
            if (!created.isDone() && Instant.now().isAfter(expiry)) {
              issue.accept(Instant.now().plus(SHORT));
            }
            return created.isDone();
          });
      created.get();
      session = client.sessionId();
    }

    void issue(End end, boolean renewed, Instant until) {
      expiry = until;
      Instant later = Instant.now().plus(LONG);
      Path token = files.resolve("token");
      switch (end) {
        case USER_REMOVED, PASSWORD_CHANGED -> {}
        case TOKEN_REMOVED -> write(token, renewed ? "new" : "old");
        case SIGNING_KEY_REMOVED -> write(token, signed(renewed ? keptKey : removedKey, later));
        case SIGNED_TOKEN_EXPIRES -> write(token, signed(keptKey, until));
        case AUTHORITY_REMOVED -> (renewed ? authority : removedAuthority).issue(files, "CN=app");
        case CERTIFICATE_EXPIRES -> authority.issue(files, "CN=app", until);
      }
      write(files.resolve("ca.crt"), authority.certificate());
    }

    void awaitRefusal() {
      Await.until(
          () -> "a refusal of " + files.getFileName() + ", found " + client.describeConnection(),
          () ->
              client.state() != ConnectionState.CONNECTED
                  && client.describeConnection().matches("(?s).*(AUTH_FAILED|certificate).*"));
    }

    void assertKeepsItsSession() throws InterruptedException {
      assertThat(client.get("/" + files.getFileName()).stat().ephemeralOwner()).isEqualTo(session);
      assertThat(client.sessionId()).isEqualTo(session);
    }
  }

  private static ECKey newKey() {
    try {
      return new ECKeyGenerator(Curve.P_256).generate();
    } catch (JOSEException e) {
      throw new AssertionError(e);
    }
  }

  private static String signed(ECKey key, Instant expiry) {
    JWTClaimsSet claims =
        new JWTClaimsSet.Builder()
            .issuer("shop")
            .audience("quorate")
            .subject("system:serviceaccount:shop:app")
            .expirationTime(Date.from(expiry))
            .build();
    SignedJWT token = new SignedJWT(new JWSHeader(JWSAlgorithm.ES256), claims);
    try {
      token.sign(new ECDSASigner(key));
    } catch (JOSEException e) {
      throw new AssertionError(e);
    }
    return token.serialize();
  }

  private static void write(Path file, String... lines) {
    try {
      Files.write(file, List.of(lines));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String keySet(Object... keys) {
    return Stream.of(keys)
        .map(Object::toString)
        .collect(Collectors.joining(",", "{\"keys\":[", "]}"));
  }

  private List<Path> serverFiles() {
    return Stream.of("users", "jwks", "trust").map(directory::resolve).toList();
  }

  private void startServer() {
    writeOriginalFiles();
    startWithTls(
        "auth.users.file",
        directory.resolve("users"),
        "auth.jwt.keys",
        directory.resolve("jwks"),
        "auth.jwt.issuer",
        "shop",
        "tls.trust",
        directory.resolve("trust"),
        "auth.operators",
        "user:app; x509:CN=app",
        "admin.port",
        0);
  }

  private void writeOriginalFiles() {
    write(
        directory.resolve("users"),
        Users.passwordLine("removed", "old", 10),
        Users.passwordLine("changed", "old", 10),
        Users.tokenLine("app", "old"),
        Users.tokenLine("app", "new"));
    write(directory.resolve("jwks"), keySet(removedKey.toPublicJWK(), keptKey.toPublicJWK()));
    write(directory.resolve("trust"), removedAuthority.certificate(), authority.certificate());
  }

  private void revoke(Edit edit) throws IOException {
    boolean damaged = edit == Edit.DAMAGED;
    if (edit == Edit.CLEAN || damaged) {
      write(
          directory.resolve("users"),
          damaged ? "<<<<<<< HEAD" : "",
          Users.passwordLine("changed", "new", 10),
          Users.tokenLine("app", "new"));
      write(
          directory.resolve("jwks"),
          damaged
              ? keySet("{\"kty\":\"EC\"}", KEY_THAT_BREAKS_THE_PARSER, keptKey.toPublicJWK())
              : keySet(keptKey.toPublicJWK()));
      write(
          directory.resolve("trust"),
          damaged ? removedAuthority.certificate().substring(0, 100) : "",
          authority.certificate());
      if (damaged) {
        write(directory.resolve("server/tls.key"), "a damaged key must not delay the trust file");
      }
      return;
    }
    for (Path file : serverFiles()) {
      Files.delete(file);
      if (edit == Edit.UNREADABLE) {
        Files.createDirectory(file); // permissions would not stop root
      }
    }
  }

  private String alarm() {
    return ensemble
        .server(1)
        .status()
        .toServerStatus(ensemble.server(1).running().options().clock())
        .alarm();
  }

  private Socket connect(Path files, InetSocketAddress server) throws IOException {
    Socket socket = TlsFiles.at(files).load().get().context().getSocketFactory().createSocket();
    socket.setReceiveBufferSize(4 << 10);
    socket.setSoTimeout(30_000);
    socket.connect(server);
    return socket;
  }

  @Test
  void endedProof_closesItsConnections_andARenewedOneKeepsTheSession() throws Exception {
    assertThat(Identity.VERIFIED_SCHEMES).as("a new scheme needs an End").hasSize(3);
    startServer();
    List<Holder> revoked = new ArrayList<>();
    Map<End, Holder> renewing = new EnumMap<>(End.class);
    QuorateClient untouched = ensemble.client(builder().tls(certificate("untouched")));
    untouched.sync();
    AtomicInteger changes = new AtomicInteger();
    untouched.onStateChange(state -> changes.addAndGet(state == ConnectionState.CONNECTED ? 0 : 1));
    for (End end : End.values()) {
      revoked.add(new Holder("revoked-" + end, end));
      if (end != End.USER_REMOVED && end != End.PASSWORD_CHANGED) {
        Holder holder = new Holder("renewing-" + end, end);
        holder.issue(end, true, Instant.now().plus(LONG));
        renewing.put(end, holder);
      }
    }
    revoke(Edit.CLEAN);
    revoked.forEach(Holder::awaitRefusal);
    for (Map.Entry<End, Holder> each : renewing.entrySet()) {
      Await.until("a reconnect: " + each.getKey(), () -> each.getValue().interruptions.get() > 0);
      each.getValue().assertKeepsItsSession();
    }
    assertThat(changes).hasValue(0);
    assertThat(alarm()).isEmpty();
    log.await("Closed the connection of user:removed");
  }

  @Test
  void damagedFile_revokesAllTheSame_andRaisesAnAlarm() throws Exception {
    assertRevokesAndRaisesAnAlarm(Edit.DAMAGED);
  }

  @ParameterizedTest
  @EnumSource(names = {"DELETED", "UNREADABLE"})
  void missingFile_revokesEverything_andRaisesAnAlarm(Edit edit) throws Exception {
    assertRevokesAndRaisesAnAlarm(edit);
  }

  private void assertRevokesAndRaisesAnAlarm(Edit edit) throws Exception {
    startServer();
    List<Holder> revoked = new ArrayList<>();
    for (End end : List.of(End.USER_REMOVED, End.SIGNING_KEY_REMOVED, End.AUTHORITY_REMOVED)) {
      revoked.add(new Holder("revoked-" + end, end));
    }

    revoke(edit);

    revoked.forEach(Holder::awaitRefusal);
    Await.until("the alarm", () -> !alarm().isEmpty());
    QuorateClientBuilder ofTheServersAuthority = builder().tls(certificate("ops"));
    assertThat(ofTheServersAuthority.spi().statusAsync(address()).get().alarm())
        .contains(serverFiles().stream().map(Path::toString).toList());
    assertThat(gauge("quorate.server.alarm")).isEqualTo(1);
    if (edit == Edit.DAMAGED) {
      assertThat(alarm()).contains("users:1", "tls.key");
      for (String valid : List.of("new", signed(keptKey, Instant.now().plus(LONG)))) {
        ensemble.client(builder().tls(trustOnly()).credential("token", valid)).sync();
      }
    } else if (edit == Edit.DELETED) {
      writeOriginalFiles();
      Await.until("the end of the alarm", () -> alarm().isEmpty());
      for (Holder holder : revoked) {
        holder.assertKeepsItsSession();
      }
    }
  }

  @Test
  void backup_endsWithItsToken() throws Exception {
    startServer();
    QuorateClient writer = ensemble.client(builder().tls(trustOnly()));
    for (int i = 0; i < 16; i++) { // more than the buffers of the sockets hold
      writer.create("/" + i, new byte[1_000_000]);
    }
    try (Socket socket = connect(trustOnly(), ensemble.server(1).running().adminAddress())) {
      socket
          .getOutputStream()
          .write("GET /backup HTTP/1.1\r\nAuthorization: Bearer old\r\n\r\n".getBytes(UTF_8));
      assertThat(new String(socket.getInputStream().readNBytes(12), UTF_8)).endsWith("200");

      revoke(Edit.CLEAN);

      log.await("failed: the connection was closed");
    }
  }

  @Test
  void lostRole_endsWithTheRestart_althoughTheSessionContinues() throws Exception {
    startWithTls("auth.admins", "x509:CN=ops");
    QuorateClient ops =
        ensemble.client(builder().sessionTimeout(Duration.ofSeconds(40)).tls(certificate("ops")));
    assertThat(ops.whoAmI()).extracting(Identity::scheme).contains(Identity.SUPER);
    long session = ops.sessionId();

    settings.remove(1);
    ensemble.restart(1);

    assertThat(ops.whoAmI()).extracting(Identity::scheme).doesNotContain(Identity.SUPER);
    assertThat(ops.sessionId()).isEqualTo(session);
  }
}
