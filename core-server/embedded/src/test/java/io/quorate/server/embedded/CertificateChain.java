package io.quorate.server.embedded;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.NamedParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * A certificate with its key and its issuers. Unlike {@link CertificateAuthority}, it supports
 * intermediate authorities and other keys than P-256.
 */
final class CertificateChain {
  private static final Duration DAY = Duration.ofDays(1);
  private static final AtomicLong SERIALS = new AtomicLong();

  enum KeyType {
    P256,
    P521,
    ED25519
  }

  private final X500Principal name;
  private final KeyType type;
  private final KeyPair keys;

  /** As PEM, from this certificate to the root. */
  private final List<String> certificates = new ArrayList<>();

  private CertificateChain(String subject, KeyType type) throws GeneralSecurityException {
    this.name = new X500Principal(subject);
    this.type = type;
    AlgorithmParameterSpec curve =
        switch (type) {
          case P256 -> new ECGenParameterSpec("secp256r1");
          case P521 -> new ECGenParameterSpec("secp521r1");
          case ED25519 -> NamedParameterSpec.ED25519;
        };
    KeyPairGenerator generator =
        KeyPairGenerator.getInstance(type == KeyType.ED25519 ? "Ed25519" : "EC");
    generator.initialize(curve);
    keys = generator.generateKeyPair();
  }

  /** Creates a self-signed authority. */
  static CertificateChain root(KeyType type) throws Exception {
    CertificateChain root = new CertificateChain("CN=Root CA", type);
    root.certificates.add(root.sign(root, true));
    return root;
  }

  /** Issues the certificate of an intermediate authority. */
  CertificateChain intermediate(String subject) throws Exception {
    return issue(new CertificateChain(subject, type), true);
  }

  /** Issues a certificate for a client, or for a server at {@link SecurityFixture#HOST}. */
  CertificateChain leaf(String subject, KeyType keyType) throws Exception {
    return issue(new CertificateChain(subject, keyType), false);
  }

  private CertificateChain issue(CertificateChain subject, boolean isAuthority) throws Exception {
    subject.certificates.add(sign(subject, isAuthority));
    subject.certificates.addAll(certificates);
    return subject;
  }

  private String sign(CertificateChain subject, boolean isAuthority) throws Exception {
    Instant now = Instant.now();
    X509v3CertificateBuilder builder =
        new JcaX509v3CertificateBuilder(
            name,
            BigInteger.valueOf(SERIALS.incrementAndGet()),
            Date.from(now.minus(DAY)),
            Date.from(now.plus(DAY.multipliedBy(365))),
            subject.name,
            subject.keys.getPublic());
    builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(isAuthority));
    if (!isAuthority) {
      GeneralName host = new GeneralName(GeneralName.iPAddress, SecurityFixture.HOST);
      builder.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(host));
    }
    String algorithm =
        switch (type) {
          case P256 -> "SHA256withECDSA";
          case P521 -> "SHA512withECDSA";
          case ED25519 -> "Ed25519";
        };
    ContentSigner signer = new JcaContentSignerBuilder(algorithm).build(keys.getPrivate());
    return pem("CERTIFICATE", builder.build(signer).getEncoded());
  }

  /**
   * Writes the whole chain to {@code tls.crt}, the key to {@code tls.key}, and the root to {@code
   * ca.crt}. Returns the directory.
   */
  Path write(Path directory) throws IOException {
    Files.createDirectories(directory);
    Files.writeString(directory.resolve("tls.crt"), String.join("", certificates));
    Files.writeString(
        directory.resolve("tls.key"), pem("PRIVATE KEY", keys.getPrivate().getEncoded()));
    Files.writeString(directory.resolve("ca.crt"), certificates.get(certificates.size() - 1));
    return directory;
  }

  private static String pem(String label, byte[] der) {
    String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
    return "-----BEGIN " + label + "-----\n" + text + "\n-----END " + label + "-----\n";
  }
}
