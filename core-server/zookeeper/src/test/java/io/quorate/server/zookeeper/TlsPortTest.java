package io.quorate.server.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.Identity;
import io.quorate.server.config.FourLetterWord;
import io.quorate.server.config.HostPort;
import io.quorate.server.embedded.CertificateAuthority;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.security.Users;
import io.quorate.server.zookeeper.protocol.ClientFrames;
import io.quorate.server.zookeeper.protocol.Handshake;
import io.quorate.tls.TlsFiles;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HexFormat;
import javax.net.SocketFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** ZooKeeper's protocol and its four-letter words follow the security rules of the client port. */
@Tag("slow")
class TlsPortTest {
  private static final String SECRET = "pl4nted";
  private static final String SUPER_DIGEST = Identity.digest("root", SECRET + "-super").id();

  private final CertificateAuthority authority = new CertificateAuthority("CN=Shop CA");
  private final CertificateAuthority partner = new CertificateAuthority("CN=Partner CA");
  @TempDir private Path directory;
  private Path trust;
  private Path clientFiles;
  private EmbeddedEnsemble ensemble;

  @BeforeEach
  void start() throws IOException {
    Path server = authority.issue(directory.resolve("server"), "CN=server", "127.0.0.1");
    trust =
        Files.writeString(
            directory.resolve("trust"), authority.certificate() + partner.certificate());
    clientFiles = partner.issue(directory.resolve("client"), "CN=client");
    Files.writeString(clientFiles.resolve("ca.crt"), authority.certificate());
    Path users =
        Files.writeString(
            directory.resolve("users"), Users.passwordLine("ann", SECRET + "-password", 10) + "\n");
    ensemble =
        EmbeddedEnsemble.builder()
            .servers(1)
            .setting("tls.certificate", server.resolve("tls.crt").toString())
            .setting("tls.key", server.resolve("tls.key").toString())
            .setting("tls.password", SECRET + "-key")
            .setting("tls.trust", trust.toString())
            .setting("auth.users.file", users.toString())
            .setting("auth.super.digest", SUPER_DIGEST)
            .setting("peer.secret", SECRET + "-of-the-peers")
            .setting("zookeeper.words", "*")
            .start();
  }

  @AfterEach
  void close() {
    ensemble.close();
  }

  @Test
  void word_needsTls() throws IOException {
    assertThat(ask(SocketFactory.getDefault(), "srvr")).isEmpty();
    assertThat(ask(tls(), "srvr")).contains("Mode: ");
  }

  @Test
  void words_showNoSecret() throws IOException, InterruptedException {
    ensemble
        .client(
            ensemble
                .clientBuilder("ann")
                .tls(clientFiles)
                .password("ann", SECRET + "-password")
                .credential("digest", "root:" + SECRET + "-super"))
        .create("/a", (SECRET + "-data").getBytes(UTF_8));

    StringBuilder answers = new StringBuilder();
    for (FourLetterWord word : EnumSet.complementOf(EnumSet.of(FourLetterWord.STMK))) {
      answers.append(ask(tls(), word.text()));
    }

    assertThat(answers)
        .contains("clientPort=")
        .doesNotContain(SECRET, HexFormat.of().formatHex(SECRET.getBytes(UTF_8)), SUPER_DIGEST)
        .doesNotContain(Files.readAllLines(directory.resolve("server/tls.key")).get(2));
  }

  @Test
  void removedAuthority_endsTheConnectionsOfItsClients() throws IOException {
    try (Socket client = connect(tls())) {
      client
          .getOutputStream()
          .write(ClientFrames.encode(new Handshake.Hello(0, 40_000, 0, new byte[16], false)));
      assertThat(client.getInputStream().read()).isZero();

      Files.writeString(trust, authority.certificate());

      client.getInputStream().readAllBytes(); // fails after 30 s, before the session ends
    }
  }

  private SocketFactory tls() {
    return TlsFiles.at(clientFiles).load().get().context().getSocketFactory();
  }

  private Socket connect(SocketFactory sockets) throws IOException {
    HostPort server = HostPort.parse(ensemble.connectString());
    Socket socket = sockets.createSocket(server.host(), server.port());
    socket.setSoTimeout(30_000);
    return socket;
  }

  private String ask(SocketFactory sockets, String word) throws IOException {
    try (Socket socket = connect(sockets)) {
      socket.getOutputStream().write(word.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }
}
