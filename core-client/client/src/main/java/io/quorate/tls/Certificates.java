package io.quorate.tls;

import io.netty.handler.ssl.SslContextBuilder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** The contents of {@link TlsFiles}, ready for handshakes. Immutable. */
public final class Certificates {
  private final @Nullable OwnCertificate own;
  private final List<X509Certificate> chain;
  private final TrustedAuthorities authorities;
  private final SSLContext context;

  private Certificates(@Nullable OwnCertificate own, TrustedAuthorities authorities) {
    this.own = own;
    this.chain = own == null ? List.of() : own.chain();
    this.authorities = authorities;
    try {
      context = SSLContext.getInstance("TLS");
      context.init(
          own == null ? null : new KeyManager[] {own}, new TrustManager[] {authorities}, null);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("Every Java platform has TLS.", e);
    }
  }

  /**
   * Reads the files.
   *
   * @throws IllegalArgumentException if one is unreadable or invalid; the message names it
   */
  public static Certificates read(TlsFiles files) {
    List<String> problems = new ArrayList<>();
    OwnCertificate own = attempt(() -> own(files), problems);
    TrustedAuthorities authorities = attempt(() -> authorities(files), problems);
    if (authorities == null || !problems.isEmpty()) {
      throw new IllegalArgumentException(String.join("; ", problems));
    }
    return new Certificates(own, authorities);
  }

  /**
   * Returns the successor of these certificates for files of which some are invalid. An invalid
   * certificate or key leaves the previous pair in use. Of an invalid trust file, only the readable
   * certificates count. The authority of this side's own certificate also stays trusted, so that
   * the servers still reach each other.
   */
  Certificates salvage(TlsFiles files) {
    List<String> reported = new ArrayList<>();
    OwnCertificate changed = attempt(() -> own(files), reported);
    OwnCertificate next = changed == null ? own : changed;
    TrustedAuthorities trusted = attempt(() -> authorities(files), reported);
    if (trusted != null) {
      return new Certificates(next, trusted);
    }
    Path file = Objects.requireNonNull(files.trust());
    List<X509Certificate> readable =
        attempt(() -> Pem.intactCertificates(Reloadable.read(file)), reported);
    List<X509Certificate> kept = new ArrayList<>(readable == null ? List.of() : readable);
    List<X509Certificate> ownChain = next == null ? List.of() : next.chain();
    Stream.of(authorities.getAcceptedIssuers())
        .filter(authority -> ownChain.stream().anyMatch(each -> vouchesFor(authority, each)))
        .forEach(kept::add);
    return new Certificates(next, new TrustedAuthorities(kept));
  }

  private static <T> @Nullable T attempt(Supplier<@Nullable T> reader, List<String> problems) {
    try {
      return reader.get();
    } catch (IllegalArgumentException e) {
      problems.add(String.valueOf(e.getMessage()));
      return null;
    }
  }

  private static @Nullable OwnCertificate own(TlsFiles files) {
    Path certificate = files.certificate();
    return certificate == null
        ? null
        : ownKey(certificate, files.key(), files.password().toCharArray());
  }

  private static TrustedAuthorities authorities(TlsFiles files) {
    Path trust = files.trust();
    return new TrustedAuthorities(trust == null ? null : trusted(trust, files.trustPassword()));
  }

  private static OwnCertificate ownKey(Path certificate, @Nullable Path key, char[] password) {
    if (!Pem.isPem(Reloadable.read(certificate))) {
      return parse(
          certificate,
          "a certificate with its key",
          bytes -> firstKey(keyStore(bytes, password), password));
    }
    List<X509Certificate> chain =
        parse(certificate, "a certificate", bytes -> requireAny(new Pem(bytes).certificates()));
    return parse(
        key == null ? certificate : key,
        "the private key of " + certificate,
        bytes -> OwnCertificate.among(chain, new Pem(bytes).key(password)));
  }

  private static OwnCertificate firstKey(KeyStore store, char[] password)
      throws GeneralSecurityException {
    for (String alias : new TreeSet<>(Collections.list(store.aliases()))) {
      if (store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) {
        return new OwnCertificate(
            (PrivateKey) store.getKey(alias, password),
            Stream.of(store.getCertificateChain(alias)).map(X509Certificate.class::cast).toList());
      }
    }
    throw new GeneralSecurityException("it contains no private key");
  }

  private static List<X509Certificate> trusted(Path file, String password) {
    return parse(
        file,
        "trusted certificates",
        bytes -> {
          if (Pem.isPem(bytes)) {
            return requireAny(new Pem(bytes).certificates());
          }
          // JKS can be read without its password.
          KeyStore store = keyStore(bytes, password.isEmpty() ? null : password.toCharArray());
          List<X509Certificate> all = new ArrayList<>();
          for (String alias : Collections.list(store.aliases())) {
            if (store.getCertificate(alias) instanceof X509Certificate certificate) {
              all.add(certificate);
            }
          }
          if (all.isEmpty()) {
            throw new GeneralSecurityException(
                "it needs a password, or has no certificate from keytool -importcert");
          }
          return all;
        });
  }

  private static KeyStore keyStore(byte[] bytes, char @Nullable [] password)
      throws GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12"); // reads JKS as well
    try {
      store.load(new ByteArrayInputStream(bytes), password);
    } catch (IOException e) {
      throw new GeneralSecurityException(
          e.getCause() instanceof UnrecoverableKeyException
              ? "the password is wrong"
              : "it is neither PEM, PKCS12 nor JKS. Convert a DER certificate with: openssl x509"
                  + " -inform DER -in FILE",
          e);
    }
    return store;
  }

  private static List<X509Certificate> requireAny(List<X509Certificate> certificates)
      throws GeneralSecurityException {
    if (certificates.isEmpty()) {
      throw new GeneralSecurityException("it contains no certificate");
    }
    return certificates;
  }

  private interface Parser<T> {
    T parse(byte[] bytes) throws GeneralSecurityException, IOException;
  }

  private static <T> T parse(Path file, String expected, Parser<T> parser) {
    byte[] bytes = Reloadable.read(file);
    try {
      return parser.parse(bytes);
    } catch (GeneralSecurityException | IOException | RuntimeException e) {
      // The JDK's parsers throw unchecked exceptions for some damaged files.
      throw new IllegalArgumentException(
          "%s: expected %s, but %s".formatted(file, expected, e.getMessage()), e);
    }
  }

  public SSLContext context() {
    return context;
  }

  /** Returns a builder for accepted connections, with the key and the authorities of this side. */
  public SslContextBuilder forServer() {
    return SslContextBuilder.forServer(Objects.requireNonNull(own).key(), chain)
        .trustManager(authorities);
  }

  /** Returns the trusted authorities. */
  public List<X509Certificate> authorities() {
    return List.of(authorities.getAcceptedIssuers());
  }

  /** Returns the certificates of this side, beginning with its own; empty if it has none. */
  public List<X509Certificate> chain() {
    return chain;
  }

  /**
   * Returns the certificate that expires first, of this side's chain and its trusted root.
   *
   * @throws java.util.NoSuchElementException if this side has no certificate
   */
  public X509Certificate firstToExpire() {
    Comparator<X509Certificate> byExpiry = Comparator.comparing(X509Certificate::getNotAfter);
    // While an authority is renewed, the trust file has several certificates with its name.
    Optional<X509Certificate> root =
        Stream.of(authorities.getAcceptedIssuers())
            .filter(
                each ->
                    chain.stream()
                        .anyMatch(
                            own ->
                                own.getIssuerX500Principal()
                                    .equals(each.getSubjectX500Principal())))
            .max(byExpiry);
    return Stream.concat(chain.stream(), root.stream()).min(byExpiry).orElseThrow();
  }

  /**
   * Checks that a client's certificate is trusted and valid now. Call this after each handshake,
   * because the JDK skips the check when it resumes a session.
   */
  public void checkClient(List<X509Certificate> clientChain) throws CertificateException {
    authorities.checkClientTrusted(
        clientChain.toArray(X509Certificate[]::new),
        clientChain.get(0).getPublicKey().getAlgorithm());
  }

  /** Checks that a server's certificate is trusted and valid now, but not its host name. */
  public void checkServer(List<X509Certificate> serverChain) throws CertificateException {
    // The JDK uses this type of key exchange for TLS 1.3.
    authorities.checkServerTrusted(serverChain.toArray(X509Certificate[]::new), "UNKNOWN");
  }

  /** Returns an authority of {@code other} whose certificates this side accepts as well. */
  public Optional<X509Certificate> acceptedAuthorityOf(Certificates other) {
    List<X509Certificate> trusted = List.of(authorities.getAcceptedIssuers());
    return Stream.of(other.authorities.getAcceptedIssuers())
        .filter(theirs -> trusted.stream().anyMatch(ours -> vouchesFor(ours, theirs)))
        .findFirst();
  }

  /** Returns whether an authority has the key of a certificate, or has signed it. */
  private static boolean vouchesFor(X509Certificate authority, X509Certificate certificate) {
    if (authority.getPublicKey().equals(certificate.getPublicKey())) {
      return true;
    }
    if (!authority.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
      return false;
    }
    try {
      certificate.verify(authority.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }
}
