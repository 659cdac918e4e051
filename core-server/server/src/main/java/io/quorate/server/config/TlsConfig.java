package io.quorate.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.server.config.Setting.Form;
import io.quorate.tls.TlsFiles;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The certificates of a server, and the ports that use them. */
public record TlsConfig(
    @Setting(
            name = "tls.certificate",
            doc =
                "Certificate chain (PEM) or key store (PKCS12, JKS) of this server. With it, all"
                    + " ports require TLS by default.")
        @Nullable Path certificate,
    @Setting(name = "tls.key", doc = "Private key as PEM, unless tls.certificate contains it.")
        @Nullable Path key,
    @Setting(
            name = "tls.password",
            min = "1",
            doc = "Password of the key store or the encrypted key.")
        @Nullable Secret password,
    @Setting(
            name = "tls.trust",
            doc = "Trusted CAs for clients and other servers (PEM, PKCS12, JKS).")
        @Nullable Path trust,
    @Setting(name = "tls.trust.password", min = "1", doc = "Password of the trust store.")
        @Nullable Secret trustPassword,
    @Setting(
            name = "tls.protocols",
            value = "TLSv1.3, TLSv1.2",
            doc = "TLS versions. Older ones are not supported.")
        List<String> protocols,
    @Setting(
            name = "tls.ciphers",
            doc =
                "IANA names of cipher suites. Default: all with forward secrecy and authenticated"
                    + " encryption. Setting it turns BoringSSL off.")
        List<String> ciphers,
    @Setting(
            name = "client.tls",
            doc =
                "TLS on client.port; optional also accepts plain text. Default: required if there"
                    + " is a certificate.")
        @Nullable Need client,
    @Setting(
            name = "client.tls.port",
            value = "off",
            min = "off",
            max = "65535",
            doc = "A second client port, which requires TLS.")
        int clientPort,
    @Setting(
            name = "client.tls.bind",
            form = Form.HOST,
            doc = "Listen address of client.tls.port. Default: client.bind.")
        @Nullable String clientBind,
    @Setting(
            name = "client.tls.auth",
            value = "optional",
            doc = "Whether TLS clients need a trusted certificate.")
        Need clientCertificates,
    @Setting(
            name = "client.tls.handshakes.max",
            value = "1_000",
            min = "1",
            max = "1_000_000",
            doc = "Maximum unfinished TLS handshakes.")
        int handshakesMax,
    @Setting(name = "admin.tls", doc = "Like client.tls, for admin.port.") @Nullable Need admin,
    @Setting(
            name = "peer.tls",
            doc =
                "Mutual TLS between servers; optional falls back to plain text. Default: required"
                    + " if there is a certificate.")
        @Nullable Need peer,
    @Setting(name = "peer.tls.certificate", doc = "Replaces tls.certificate between servers.")
        @Nullable Path peerCertificate,
    @Setting(name = "peer.tls.key", doc = "Private key of peer.tls.certificate.")
        @Nullable Path peerKey,
    @Setting(name = "peer.tls.password", min = "1", doc = "Password of peer.tls.certificate.")
        @Nullable Secret peerPassword,
    @Setting(name = "peer.tls.trust", doc = "Replaces tls.trust between servers.")
        @Nullable Path peerTrust,
    @Setting(name = "peer.tls.trust.password", min = "1", doc = "Password of peer.tls.trust.")
        @Nullable Secret peerTrustPassword,
    @Setting(
            name = "insecure",
            value = "no",
            doc =
                "Allows plain text and clients without a login beyond loopback. Also lets every"
                    + " client read the status on the client port, and the metrics unless"
                    + " auth.viewers or auth.required is set.")
        boolean insecure) {

  /** Returns the TLS mode of the client port. */
  public Need clientMode() {
    return orDefault(client, certificate);
  }

  /** Returns the TLS mode of the admin port. */
  public Need adminMode() {
    return orDefault(admin, certificate);
  }

  /** Returns the TLS mode of the links between the servers. */
  public Need peerMode() {
    return orDefault(peer, peerFiles().certificate());
  }

  private static Need orDefault(@Nullable Need given, @Nullable Path certificate) {
    return given != null ? given : certificate == null ? Need.OFF : Need.REQUIRED;
  }

  /** Returns the files for the client port and the admin port. */
  public TlsFiles files() {
    return new TlsFiles(certificate, key, reveal(password), trust, reveal(trustPassword));
  }

  /** Returns the files for the links between the servers. */
  public TlsFiles peerFiles() {
    boolean ownKey = peerCertificate != null;
    boolean ownTrust = peerTrust != null;
    return new TlsFiles(
        ownKey ? peerCertificate : certificate,
        ownKey ? peerKey : key,
        reveal(ownKey ? peerPassword : password),
        ownTrust ? peerTrust : trust,
        reveal(ownTrust ? peerTrustPassword : trustPassword));
  }

  private static String reveal(@Nullable Secret secret) {
    return secret == null ? "" : new String(secret.bytes(), UTF_8);
  }
}
