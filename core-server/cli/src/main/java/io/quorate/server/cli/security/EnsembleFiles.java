package io.quorate.server.cli.security;

import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.PrivateFiles;
import io.quorate.server.security.Authority;
import io.quorate.text.SavedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import picocli.CommandLine.Option;

/**
 * The directory that {@code quorate init} writes. It has one subdirectory for the certificate
 * authority, and one for each holder of a certificate or a token. Only the owner can read its
 * files.
 */
final class EnsembleFiles {
  static final String AUTHORITY = "authority";
  static final String CERTIFICATE = "tls.crt";

  /** During a rotation, one of these authorities is trusted too. */
  static final String NEXT = "authority.next";

  static final String FORMER = "authority.former";

  private static final Duration AUTHORITY_LIFETIME = Duration.ofDays(3650);
  private static final int SECRET_BYTES = 32;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Directory with the files of the ensemble; default ${DEFAULT-VALUE}.")
  Path root = Path.of("quorate-ensemble");

  @Option(
      names = "--days",
      paramLabel = "N",
      description = "Validity of a certificate; default ${DEFAULT-VALUE}.")
  private int days = 365;

  /** Returns 256 random bits as text. */
  static String newSecret() {
    byte[] random = new byte[SECRET_BYTES];
    new SecureRandom().nextBytes(random);
    return HexFormat.of().formatHex(random);
  }

  Authority createAuthority() throws IOException {
    var unused = validity();
    if (Files.exists(root)) {
      try (Stream<Path> existing = Files.list(root)) {
        if (existing.findAny().isPresent()) {
          throw new CommandFailure(
              root
                  + " is not empty, and nothing was changed. Choose another --dir, or use quorate"
                  + " certificate");
        }
      }
    }
    return createAuthority(AUTHORITY);
  }

  Authority createAuthority(String directory) throws IOException {
    // The name shows which ensemble a certificate belongs to.
    X500Principal name = new X500Principal("CN=Quorate authority " + newSecret().substring(0, 8));
    Authority authority = new Authority(name, Instant.now().plus(AUTHORITY_LIFETIME));
    write(directory + "/ca.key", authority.key());
    write(directory + "/ca.crt", authority.certificate());
    return authority;
  }

  Authority readAuthority() throws IOException {
    Path directory = root.resolve(AUTHORITY);
    if (!Files.isDirectory(directory)) {
      throw new IllegalArgumentException(
          "expected the directory " + directory + " of quorate init, found none. Check --dir");
    }
    try {
      return new Authority(
          textOf(directory.resolve("ca.crt")), textOf(directory.resolve("ca.key")));
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(directory + ": " + e.getMessage());
    }
  }

  boolean has(String authority) {
    return Files.exists(root.resolve(authority).resolve("ca.crt"));
  }

  /** Returns the certificates of all authorities in use. */
  String trusted() throws IOException {
    StringBuilder all = new StringBuilder();
    for (String each : List.of(AUTHORITY, NEXT, FORMER)) {
      all.append(has(each) ? textOf(root.resolve(each).resolve("ca.crt")) : "");
    }
    return all.toString();
  }

  private Duration validity() {
    if (days < 1) {
      throw new IllegalArgumentException("--days: expected at least 1, found " + days);
    }
    return Duration.ofDays(days);
  }

  /** Returns the expiry of a new certificate. It cannot outlive its authority. */
  Instant expiry(Authority authority) {
    Instant end = Authority.expiryOf(authority.certificate());
    if (end.isBefore(Instant.now())) {
      throw new CommandFailure("the authority expired at " + end + "; see docs/operations/tls.md");
    }
    return Collections.min(List.of(Instant.now().plus(validity()), end));
  }

  /**
   * Writes a new certificate with its key and its authority, like a TLS Secret of Kubernetes.
   *
   * @param hosts the names of a server; empty for an application
   * @return its subject
   */
  X500Principal issue(Authority authority, String name, List<String> hosts) throws IOException {
    // A server must not pass for the application with the same name.
    X500Principal subject =
        new X500Principal(hosts.isEmpty() ? "CN=" + name : "CN=server,OU=Quorate");
    Authority.Issued issued = authority.issue(subject, hosts, expiry(authority));
    write(name + "/ca.crt", trusted());
    write(name + "/tls.key", issued.key());
    write(name + "/" + CERTIFICATE, issued.certificate());
    return subject;
  }

  /** Creates or replaces a file atomically, so that a running server never reads half of it. */
  void write(String name, String text) throws IOException {
    Path file = root.resolve(name).toAbsolutePath();
    Path directory = Files.createDirectories(Objects.requireNonNull(file.getParent()));
    Path temporary = PrivateFiles.createTemporary(directory, "new");
    Files.move(Files.writeString(temporary, text), file, StandardCopyOption.ATOMIC_MOVE);
  }

  static String textOf(Path file) throws IOException {
    return SavedText.decode(Files.readAllBytes(file));
  }
}
