package io.quorate.server.embedded;

import io.quorate.server.config.Secret;
import io.quorate.server.config.ServerConfig;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

/** The certificates of an ensemble and of its clients, from an authority of their own. */
final class EnsembleTls {
  private final CertificateAuthority authority = new CertificateAuthority("CN=Embedded ensemble");
  private final Path files;

  /** The directories with the certificates of clients, by subject. */
  private final Map<String, Path> certificates = new HashMap<>();

  EnsembleTls(EnsembleDirectory root) {
    files = root.path().resolve("tls");
  }

  /** Issues the certificate of the servers, and returns a configuration that uses it. */
  ServerConfig secure(ServerConfig config) {
    authority.issue(files, "CN=server", EnsembleDirectory.LOOPBACK, "localhost");
    return config.with(
        "peer.secret",
        Objects.requireNonNullElse(
            config.ensemble().secret(), Secret.of(UUID.randomUUID().toString())),
        "tls.certificate",
        files.resolve("tls-combined.pem"),
        "tls.trust",
        files.resolve("ca.crt"));
  }

  /** Returns the directory with a client's certificate, which is issued once. Any thread. */
  synchronized Path ofClient(String subject) {
    Path next = files.resolve("client-" + certificates.size());
    return certificates.computeIfAbsent(subject, any -> authority.issue(next, subject));
  }
}
