package io.quorate.tls;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The files with the certificates of one side of a connection. Each is PEM, PKCS12 or JKS.
 *
 * @param certificate this side's chain, with its own certificate first; null if it has none
 * @param key the private key as PEM; null if it is in {@code certificate}
 * @param password of the key store or the encrypted key; empty without a password
 * @param trust the trusted authorities; null for those of the JVM
 * @param trustPassword of the trust store; empty without a password
 */
public record TlsFiles(
    @Nullable Path certificate,
    @Nullable Path key,
    String password,
    @Nullable Path trust,
    String trustPassword) {

  /**
   * Finds the files of a client.
   *
   * @param path a file with the trusted authorities, or a directory like a TLS secret of Kubernetes
   * @throws IllegalArgumentException if a directory has none of the expected files
   */
  public static TlsFiles at(Path path) {
    if (!Files.isDirectory(path)) {
      return new TlsFiles(null, null, "", path, "");
    }
    Path certificate = ifExists(path.resolve("tls.crt"));
    Path trust = ifExists(path.resolve("ca.crt"));
    if (certificate == null && trust == null) {
      throw new IllegalArgumentException(
          path + ": expected a directory with ca.crt, or with tls.crt and tls.key, found neither");
    }
    return new TlsFiles(certificate, ifExists(path.resolve("tls.key")), "", trust, "");
  }

  private static @Nullable Path ifExists(Path file) {
    return Files.exists(file) ? file : null;
  }

  /** Reads the files of a client. If they become invalid, the last valid ones stay in use. */
  public Reloadable<Certificates> load() {
    return new Reloadable<>(paths(), () -> Certificates.read(this));
  }

  /** Reads the files of a server. If they become invalid, {@link Certificates#salvage} applies. */
  public Reloadable<Certificates> loadForServer() {
    return new Reloadable<>(
        paths(), () -> Certificates.read(this), previous -> previous.salvage(this));
  }

  private List<Path> paths() {
    return Stream.of(certificate, key, trust).filter(Objects::nonNull).toList();
  }

  /** Does not show the passwords. */
  @Override
  public String toString() {
    return "TlsFiles[certificate=%s, key=%s, trust=%s]".formatted(certificate, key, trust);
  }
}
