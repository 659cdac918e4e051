package io.quorate.server.embedded;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/** Issues certificates for tests. Its key exists only in memory. Thread-safe. */
public final class CertificateAuthority {
  private static final Duration LIFETIME = Duration.ofDays(365);

  private final X500Principal name;
  private final KeyPair keys = newKeys();
  private final AtomicLong serial = new AtomicLong();
  private final String certificate;

  /**
   * Creates an authority with a new key. Its certificate is valid for 365 days.
   *
   * @param subject for example {@code CN=Test CA}
   * @throws IllegalArgumentException if the subject is not an X.500 name
   */
  public CertificateAuthority(String subject) {
    name = new X500Principal(subject);
    certificate = sign(name, keys.getPublic(), Instant.now().plus(LIFETIME), List.of());
  }

  /** {@return the certificate of this authority as PEM} */
  public String certificate() {
    return certificate;
  }

  /**
   * Writes a new certificate as PEM files: {@code tls.crt}, {@code tls.key}, both together in
   * {@code tls-combined.pem}, and this authority in {@code ca.crt}.
   *
   * @param directory receives the files; created if it is missing
   * @param subject for example {@code CN=billing}
   * @param hosts the names and addresses of a server
   * @return the directory
   * @throws UncheckedIOException if a file cannot be written
   */
  public Path issue(Path directory, String subject, String... hosts) {
    return issue(directory, subject, Instant.now().plus(LIFETIME), hosts);
  }

  /**
   * Writes a certificate like {@link #issue(Path, String, String...)}, with another expiry.
   *
   * @param directory receives the files; created if it is missing
   * @param subject for example {@code CN=billing}
   * @param expiry the end of the validity, which may be in the past
   * @param hosts the names and addresses of a server
   * @return the directory
   * @throws UncheckedIOException if a file cannot be written
   */
  public Path issue(Path directory, String subject, Instant expiry, String... hosts) {
    KeyPair own = newKeys();
    String chain = sign(new X500Principal(subject), own.getPublic(), expiry, List.of(hosts));
    String key = pem("PRIVATE KEY", own.getPrivate().getEncoded());
    try {
      Files.createDirectories(directory);
      Files.writeString(directory.resolve("ca.crt"), certificate);
      Files.writeString(directory.resolve("tls.crt"), chain);
      Files.writeString(directory.resolve("tls.key"), key);
      Files.writeString(directory.resolve("tls-combined.pem"), key + chain);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return directory;
  }

  private String sign(X500Principal subject, PublicKey key, Instant expiry, List<String> hosts) {
    Instant start = Collections.min(List.of(Instant.now(), expiry)).minus(Duration.ofDays(1));
    X509v3CertificateBuilder builder =
        new JcaX509v3CertificateBuilder(
            name,
            BigInteger.valueOf(serial.incrementAndGet()),
            Date.from(start),
            Date.from(expiry),
            subject,
            key);
    try {
      if (key.equals(keys.getPublic())) {
        builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(true));
        builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign));
      }
      if (!hosts.isEmpty()) {
        GeneralName[] names =
            hosts.stream()
                .map(
                    host ->
                        new GeneralName(
                            IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName,
                            host))
                .toArray(GeneralName[]::new);
        boolean critical = subject.getName().isEmpty(); // RFC 5280, 4.2.1.6
        builder.addExtension(Extension.subjectAlternativeName, critical, new GeneralNames(names));
      }
      return pem(
          "CERTIFICATE",
          builder
              .build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate()))
              .getEncoded());
    } catch (IOException | OperatorCreationException e) {
      throw new IllegalStateException("The certificate for " + subject + " cannot be signed.", e);
    }
  }

  private static KeyPair newKeys() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(256);
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("This JVM has no elliptic curves.", e);
    }
  }

  private static String pem(String label, byte[] der) {
    String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
    return "-----BEGIN " + label + "-----\n" + text + "\n-----END " + label + "-----\n";
  }
}
