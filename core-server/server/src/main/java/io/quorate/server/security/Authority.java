package io.quorate.server.security;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;

/**
 * A certificate authority with a P-256 key. Certificates and keys are PEM texts. A running server
 * does not use this class, so its users must add Bouncy Castle to their dependencies. Immutable.
 */
public final class Authority {
  /** Certificates begin in the past, because the clocks of other machines may be behind. */
  private static final Duration BACKDATING = Duration.ofDays(1);

  private static final int SERIAL_BITS = 127;

  private final X500Principal name;
  private final KeyPair keys;
  private final String certificate;

  /** A certificate with its private key. */
  public record Issued(String certificate, String key) {}

  /** Creates an authority with a new key. */
  public Authority(X500Principal name, Instant expiry) {
    this.name = name;
    keys = newKeys();
    certificate = sign(name, keys.getPublic(), List.of(), expiry);
  }

  /**
   * Reads the texts of {@link #certificate} and {@link #key}.
   *
   * @throws IllegalArgumentException if they are invalid, or do not belong together
   */
  public Authority(String certificate, String key) {
    X509Certificate own = parse(certificate);
    this.certificate = certificate;
    name = own.getSubjectX500Principal();
    keys = new KeyPair(own.getPublicKey(), parseKey(key));
    if (!hasSigned(parse(issue(name, List.of(), Instant.now()).certificate()))) {
      throw new IllegalArgumentException("expected the key of " + name + ", found another one");
    }
  }

  public String certificate() {
    return certificate;
  }

  public String key() {
    return pem(keys.getPrivate());
  }

  /** Returns when a certificate expires. */
  public static Instant expiryOf(String certificate) {
    return parse(certificate).getNotAfter().toInstant();
  }

  /**
   * Issues a certificate with a new key.
   *
   * @param hosts the names and addresses of a server; empty for a client
   */
  public Issued issue(X500Principal subject, List<String> hosts, Instant expiry) {
    KeyPair own = newKeys();
    return new Issued(sign(subject, own.getPublic(), hosts, expiry), pem(own.getPrivate()));
  }

  /**
   * Returns a certificate with the same subject, hosts and key, and another expiry.
   *
   * @throws IllegalArgumentException if this authority has not issued the old one
   */
  public String renew(String oldCertificate, Instant expiry) {
    X509Certificate old = parse(oldCertificate);
    if (!hasSigned(old)) {
      throw new IllegalArgumentException(
          "expected a certificate from %s, found one from %s"
              .formatted(name, old.getIssuerX500Principal()));
    }
    return sign(old.getSubjectX500Principal(), old.getPublicKey(), hostsOf(old), expiry);
  }

  /**
   * Issues a certificate with a new key, for the subject and the hosts of one from any authority.
   */
  public Issued replace(String oldCertificate, Instant expiry) {
    X509Certificate old = parse(oldCertificate);
    return issue(old.getSubjectX500Principal(), hostsOf(old), expiry);
  }

  private static List<String> hostsOf(X509Certificate certificate) {
    try {
      return Objects.requireNonNullElse(
              certificate.getSubjectAlternativeNames(), List.<List<?>>of())
          .stream()
          .map(entry -> String.valueOf(entry.get(1)))
          .toList();
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("expected valid host names, found " + e.getMessage(), e);
    }
  }

  private boolean hasSigned(X509Certificate issued) {
    try {
      issued.verify(keys.getPublic());
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  private String sign(X500Principal subject, PublicKey key, List<String> hosts, Instant expiry) {
    Instant start = Collections.min(List.of(Instant.now(), expiry)).minus(BACKDATING);
    BigInteger serial = new BigInteger(SERIAL_BITS, new SecureRandom()).add(BigInteger.ONE);
    X509v3CertificateBuilder builder =
        new JcaX509v3CertificateBuilder(
            name, serial, Date.from(start), Date.from(expiry), subject, key);
    try {
      // Strict verifiers, such as Python's since 3.13, require both key identifiers.
      JcaX509ExtensionUtils identifiers = new JcaX509ExtensionUtils();
      builder.addExtension(
          Extension.subjectKeyIdentifier, false, identifiers.createSubjectKeyIdentifier(key));
      builder.addExtension(
          Extension.authorityKeyIdentifier,
          false,
          identifiers.createAuthorityKeyIdentifier(keys.getPublic()));
      if (key.equals(keys.getPublic())) {
        builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(true));
        builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign));
      } else if (hosts.isEmpty()) {
        // Otherwise Java would accept it for a server whose host equals the common name.
        builder.addExtension(
            Extension.extendedKeyUsage, false, new ExtendedKeyUsage(KeyPurposeId.id_kp_clientAuth));
      } else {
        boolean critical = subject.getName().isEmpty(); // RFC 5280, 4.2.1.6
        builder.addExtension(Extension.subjectAlternativeName, critical, namesOf(hosts));
        KeyPurposeId[] both = {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
        builder.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(both));
      }
      return pem(
          "CERTIFICATE",
          builder
              .build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate()))
              .getEncoded());
    } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
      throw new IllegalStateException("The certificate for " + subject + " cannot be signed.", e);
    }
  }

  private static GeneralNames namesOf(List<String> hosts) {
    return new GeneralNames(
        hosts.stream()
            .map(
                host ->
                    new GeneralName(
                        IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName,
                        host))
            .toArray(GeneralName[]::new));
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

  private static X509Certificate parse(String certificate) {
    try {
      byte[] bytes = certificate.getBytes(StandardCharsets.UTF_8);
      return (X509Certificate)
          CertificateFactory.getInstance("X.509")
              .generateCertificate(new ByteArrayInputStream(bytes));
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("expected a certificate as PEM, found something else", e);
    }
  }

  private static PrivateKey parseKey(String key) {
    try (PemReader reader = new PemReader(new StringReader(key))) {
      PemObject found = reader.readPemObject();
      byte[] encoded = found == null ? new byte[0] : found.getContent();
      return KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(encoded));
    } catch (IOException | GeneralSecurityException | IllegalStateException e) {
      throw new IllegalArgumentException(
          "expected an unencrypted EC key as PKCS #8, found something else", e);
    }
  }

  private static String pem(PrivateKey key) {
    return pem("PRIVATE KEY", key.getEncoded());
  }

  private static String pem(String label, byte[] der) {
    String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
    return "-----BEGIN " + label + "-----\n" + text + "\n-----END " + label + "-----\n";
  }
}
