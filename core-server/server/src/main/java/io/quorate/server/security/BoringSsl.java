package io.quorate.server.security;

import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslProvider;
import io.quorate.server.config.TlsConfig;
import io.quorate.tls.Certificates;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.util.List;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts TLS connections with BoringSSL where it can replace the JDK. After a failover, thousands
 * of clients need a handshake within their session timeout, and the JDK is too slow for that.
 * Thread-safe.
 */
final class BoringSsl {
  private static final Logger LOG = LoggerFactory.getLogger(BoringSsl.class);

  /** The suites for EC keys with forward secrecy and authenticated encryption. */
  private static final List<String> CIPHERS =
      List.of(
          "TLS_AES_128_GCM_SHA256",
          "TLS_AES_256_GCM_SHA384",
          "TLS_CHACHA20_POLY1305_SHA256",
          "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
          "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
          "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256");

  /** The key exchanges that are cheap enough for the node thread. */
  private static final List<String> GROUPS = List.of("X25519MLKEM768", "x25519", "secp256r1");

  private static final String ADVICE =
      "A client needs the key exchange X25519 or P-256, and its certificate an RSA, P-256 or P-384"
          + " key. For other clients, set tls.ciphers, which selects the TLS of the JDK";

  /** The limit of the JDK. */
  private static final int CHAIN_BYTES_MAX = 32 << 10;

  private final TlsConfig config;
  private final boolean asksForCertificates;
  private volatile @Nullable Prepared prepared;

  private record Prepared(Certificates certificates, @Nullable SslContext context) {}

  BoringSsl(TlsConfig config, boolean asksForCertificates) {
    this.config = config;
    this.asksForCertificates = asksForCertificates;
  }

  /** Adds advice to the reason for a failed handshake, if BoringSSL may be its cause. */
  static String explain(String reason) {
    return reason.endsWith("PEER_DID_NOT_RETURN_A_CERTIFICATE")
            || reason.endsWith("NO_SHARED_GROUP")
        ? reason + ". " + ADVICE
        : reason;
  }

  /**
   * Builds the context for new certificates. That takes too long for the node thread, so one other
   * thread calls this.
   */
  void prepare(Certificates current) {
    Prepared before = prepared;
    if (before == null || !before.certificates().equals(current)) {
      SslContext context = fits(current) ? build(current) : null;
      prepared = new Prepared(current, context);
      LOG.info(
          "The client port uses {}.",
          context == null ? "the TLS of the JDK" : "BoringSSL. " + ADVICE);
    }
  }

  /** Returns the prepared context; null if the JDK must do the handshakes. */
  @Nullable SslContext contextFor(Certificates current) {
    Prepared now = prepared;
    return now != null && now.certificates().equals(current) ? now.context() : null;
  }

  /**
   * BoringSSL cannot restrict the suites of TLS 1.3, and ignores the policy of the JVM. It also
   * signs on the node thread, which has time only for P-256.
   */
  private boolean fits(Certificates current) {
    SSLParameters allowed = current.context().createSSLEngine().getSSLParameters();
    return config.ciphers().isEmpty()
        && List.of(allowed.getCipherSuites()).containsAll(CIPHERS)
        && List.of(allowed.getProtocols()).containsAll(config.protocols())
        && isOnCurve(current.chain().get(0), 256)
        && (!asksForCertificates || current.authorities().stream().allMatch(BoringSsl::hasKnownKey))
        && OpenSsl.isAvailable();
  }

  private static boolean hasKnownKey(X509Certificate certificate) {
    return certificate.getPublicKey().getAlgorithm().equals("RSA")
        || isOnCurve(certificate, 256)
        || isOnCurve(certificate, 384);
  }

  private static boolean isOnCurve(X509Certificate certificate, int bits) {
    return certificate.getPublicKey() instanceof ECPublicKey key
        && key.getParams().getOrder().bitLength() == bits;
  }

  private @Nullable SslContext build(Certificates current) {
    try {
      return current
          .forServer()
          .sslProvider(SslProvider.OPENSSL)
          .protocols(config.protocols())
          .ciphers(CIPHERS)
          .option(OpenSslContextOption.GROUPS, GROUPS.toArray(String[]::new))
          .option(OpenSslContextOption.MAX_CERTIFICATE_LIST_BYTES, CHAIN_BYTES_MAX)
          .build();
    } catch (SSLException e) {
      LOG.warn(
          "BoringSSL cannot use the chain of this server. Using the slower TLS of the JDK.", e);
      return null;
    }
  }
}
