package io.quorate.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Files as OpenSSL and keytool write them. */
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
}
