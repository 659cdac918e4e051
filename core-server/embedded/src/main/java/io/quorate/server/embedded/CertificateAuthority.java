package io.quorate.server.embedded;

import io.quorate.server.security.Authority;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/** Issues certificates for tests. Its key exists only in memory. Thread-safe. */
public final class CertificateAuthority {
  private static final Duration LIFETIME = Duration.ofDays(365);

  private final Authority authority;

  /**
   * Creates an authority with a new key. Its certificate is valid for 365 days.
   *
   * @param subject for example {@code CN=Test CA}
   * @throws IllegalArgumentException if the subject is not an X.500 name
   */
  public CertificateAuthority(String subject) {
    authority = new Authority(new X500Principal(subject), Instant.now().plus(LIFETIME));
  }

  /** {@return the certificate of this authority as PEM} */
  public String certificate() {
    return authority.certificate();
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
    Authority.Issued issued = authority.issue(new X500Principal(subject), List.of(hosts), expiry);
    try {
      Files.createDirectories(directory);
      Files.writeString(directory.resolve("ca.crt"), certificate());
      Files.writeString(directory.resolve("tls.crt"), issued.certificate());
      Files.writeString(directory.resolve("tls.key"), issued.key());
      Files.writeString(directory.resolve("tls-combined.pem"), issued.key() + issued.certificate());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return directory;
  }
}
