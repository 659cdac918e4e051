package io.quorate.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads files in the formats that OpenSSL and keytool write. */
class CertificatesTest {
  @TempDir private Path directory;

  private TlsFiles files(String certificate, String key, String password) {
    return new TlsFiles(
        ExampleFiles.copy(certificate, directory),
        key.isEmpty() ? null : ExampleFiles.copy(key, directory),
        password,
        null,
        "");
  }

  private static String subject(Certificates certificates) {
    return certificates.firstToExpire().getSubjectX500Principal().getName();
  }

  @ParameterizedTest
  @CsvSource({
    "rsa.crt, rsa.key, '', CN=rsa",
    "rsa.crt, rsa-pkcs1.key, '', CN=rsa",
    "ec.crt, ec.key, '', CN=ec",
    "ec.crt, ec-sec1.key, '', CN=ec",
    "ec.crt, ec-encrypted.key, changeit, CN=ec",
    "ed25519.crt, ed25519.key, '', CN=ed25519",
    "rsa.crt, rsa-3des.key, changeit, CN=rsa",
    "ec.crt, ec-aes128-sha1.key, changeit, CN=ec",
    "ec.crt, ec-aes192-sha512.key, changeit, CN=ec",
    "ec.crt, ec-pkcs12-3des.key, changeit, CN=ec",
    "ec.crt, ec-umlauts.key, größe, CN=ec",
    "ec.crt, ec-traditional-aes.key, changeit, CN=ec",
    "ec.crt, ec-traditional-3des.key, changeit, CN=ec",
    "ec.crt, ec-with-parameters.key, '', CN=ec",
    "pss.crt, pss.key, '', CN=pss",
    "ec.p12, '', changeit, CN=ec",
    "ec.jks, '', changeit, CN=ec",
  })
  void everyFormat_isRead(String certificate, String key, String password, String subject) {
    assertThat(subject(Certificates.read(files(certificate, key, password)))).isEqualTo(subject);
  }

  @ParameterizedTest
  @CsvSource({
    "ec.crt, '', '', 'ec.crt: expected the private key of', it contains no private key",
    "ec.key, '', '', 'ec.key: expected a certificate', it contains no certificate",
    "ec.crt, ec-encrypted.key, hunter2, ec-encrypted.key, the password does not decrypt the key",
    "rsa.crt, rsa-3des.key, hunter2, rsa-3des.key, the password does not decrypt the key",
    "ec.crt, ec-traditional-aes.key, hunter2, aes.key, the password does not decrypt the key",
    "rsa.crt, rsa-3des.key, '', 'the key is encrypted, and there is no password', openssl pkey",
    "ec.crt, ec-scrypt.key, changeit, encryption is not supported, openssl pkcs8 -topk8",
    "ec.crt, ec-camellia.key, changeit, encryption is not supported, openssl pkcs8 -topk8",
    "ec.crt, ec-slow.key, changeit, ec-slow.key, 5000001 rounds instead of 1 to 5000000",
    "ec.crt, ec-pkcs12-slow.key, changeit, slow.key, 5000001 rounds instead of 1 to 5000000",
    "ec.crt, openssh.key, '', OPENSSH PRIVATE KEY, ssh-keygen -p -m PKCS8",
    "ec.crt, rsa.key, '', rsa.key, the key belongs to another certificate",
    "ec.crt, rsa-pkcs1.key, '', rsa-pkcs1.key, the key belongs to another certificate",
    "ec.p12, '', hunter2, ec.p12, the password is wrong",
    "ec.jks, '', hunter2, ec.jks, the password is wrong",
    "create, '', '', create, 'it is neither PEM, PKCS12 nor JKS'",
  })
  void wrongFile_isNamedWithTheReason(
      String certificate, String key, String password, String file, String reason) {
    TlsFiles files = files(certificate, key, password);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> Certificates.read(files))
        .withMessageContainingAll(file, reason)
        .withMessageNotContaining("hunter2");
    assertThat(files.toString()).doesNotContain("hunter2");
  }

  @ParameterizedTest
  @CsvSource({"ec.crt, ''", "ec.p12, changeit", "ec.jks, changeit", "ec.jks, ''"})
  void trustFile_acceptsOnlyItsOwnCertificate(String trust, String password)
      throws CertificateException {
    Certificates trusting =
        Certificates.read(
            new TlsFiles(null, null, "", ExampleFiles.copy(trust, directory), password));
    X509Certificate other = Certificates.read(files("rsa.crt", "rsa.key", "")).firstToExpire();

    trusting.checkClient(List.of(Certificates.read(files("ec.crt", "ec.key", "")).firstToExpire()));
    assertThatThrownBy(() -> trusting.checkClient(List.of(other)))
        .hasMessage("the certificate CN=rsa is self-signed and not trusted");
  }

  @Test
  void changedFiles_countOnceCertificateAndKeyFit() throws IOException {
    TlsFiles files = files("ec.crt", "ec.key", "");
    Reloadable<Certificates> certificates = files.load();

    Files.write(files.certificate(), ExampleFiles.read("rsa.crt"));
    assertThat(subject(certificates.refresh())).isEqualTo("CN=ec");
    Files.delete(files.key());
    assertThat(subject(certificates.refresh())).isEqualTo("CN=ec");
    Files.write(files.key(), ExampleFiles.read("rsa.key"));
    assertThat(subject(certificates.refresh())).isEqualTo("CN=rsa");
  }

  @ParameterizedTest
  @CsvSource({
    "leaf intermediate ed25519, ec.key",
    "ed25519 intermediate leaf, ec.key",
    "intermediate leaf, ec-sec1.key",
    "leaf ed25519 intermediate, ec-encrypted.key",
    "leaf leaf intermediate, ec.key",
  })
  void chainInAnyOrder_isPresentedWithTheLeafFirst(String order, String key) throws Exception {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    Stream.of(order.split(" ")).forEach(name -> file.writeBytes(ExampleFiles.read(name + ".crt")));
    Path chain = Files.write(directory.resolve("chain.crt"), file.toByteArray());
    SSLContext server =
        Certificates.read(
                new TlsFiles(chain, ExampleFiles.copy(key, directory), "changeit", null, ""))
            .context();
    SSLContext client =
        Certificates.read(
                new TlsFiles(null, null, "", ExampleFiles.copy("ed25519.crt", directory), ""))
            .context();

    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (ServerSocket port = server.getServerSocketFactory().createServerSocket(0, 1, loopback);
        SSLSocket socket =
            (SSLSocket) client.getSocketFactory().createSocket(loopback, port.getLocalPort());
        SSLSocket accepted = (SSLSocket) port.accept()) {
      CompletableFuture<?> handshake = CompletableFuture.runAsync(accepted::getSession);
      socket.startHandshake();
      handshake.get();

      assertThat(socket.getSession().getPeerCertificates())
          .extracting(each -> ((X509Certificate) each).getSubjectX500Principal().getName())
          .startsWith("CN=leaf", "CN=intermediate");
    }
  }

  @Test
  void certificateOrKeyInDer_isRefusedWithTheReason() throws IOException {
    TlsFiles files = files("ec.crt", "ec.key", "");

    convertToDer(files.key());
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Certificates.read(files))
        .withMessageContainingAll("ec.key", "no private key in PEM format");

    convertToDer(files.certificate());
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Certificates.read(files))
        .withMessageContainingAll("ec.crt", "openssl x509 -inform DER");
  }

  private static void convertToDer(Path file) throws IOException {
    Files.write(
        file, Base64.getMimeDecoder().decode(Files.readString(file).replaceAll("-.*-", "")));
  }
}
