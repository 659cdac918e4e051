package io.quorate.tls;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Presents one certificate in every handshake.
 *
 * <p>The JDK's key manager withholds a certificate whose authority the server does not list. This
 * class always sends it, so the server can log why it rejects it.
 */
final class OwnCertificate extends X509ExtendedKeyManager {
  private static final String ALIAS = "own";

  private final PrivateKey key;
  private final List<X509Certificate> chain;

  /**
   * @throws GeneralSecurityException if the key belongs to another certificate, as it does when
   *     only one of the two files was replaced yet
   */
  OwnCertificate(PrivateKey key, List<X509Certificate> chain) throws GeneralSecurityException {
    this.key = key;
    this.chain = chain;
    Signature signature =
        Signature.getInstance(
            switch (key.getAlgorithm()) {
              case "RSA", "RSASSA-PSS" -> "SHA256withRSA";
              case "EC" -> "SHA256withECDSA";
              default -> key.getAlgorithm();
            });
    signature.initSign(key);
    signature.update((byte) 1);
    byte[] signed = signature.sign();
    signature.initVerify(chain.get(0).getPublicKey());
    signature.update((byte) 1);
    if (!signature.verify(signed)) {
      throw new GeneralSecurityException("the key belongs to another certificate");
    }
  }

  /**
   * Finds the certificate of a key, and puts its issuers behind it. Authorities deliver their
   * chains in either order.
   *
   * @param key as {@link Pem#key} returns it
   */
  static OwnCertificate among(List<X509Certificate> certificates, byte[] key)
      throws GeneralSecurityException {
    GeneralSecurityException failure = null;
    for (X509Certificate leaf : certificates) {
      try {
        return new OwnCertificate(Pem.toKey(key, leaf.getPublicKey()), chainOf(leaf, certificates));
      } catch (GeneralSecurityException e) {
        failure = e;
      }
    }
    throw new GeneralSecurityException(
        "the key belongs to another certificate, or is damaged. To compare them, run openssl pkey"
            + " -pubout -in KEY and openssl x509 -pubkey -noout -in CERTIFICATE",
        failure);
  }

  private static List<X509Certificate> chainOf(X509Certificate leaf, List<X509Certificate> all) {
    Set<X509Certificate> chain = new LinkedHashSet<>();
    for (X509Certificate next = leaf; next != null; ) {
      chain.add(next);
      Principal issuer = next.getIssuerX500Principal();
      next =
          all.stream()
              .filter(
                  each -> !chain.contains(each) && each.getSubjectX500Principal().equals(issuer))
              .findFirst()
              .orElse(null);
    }
    chain.addAll(all); // the other side may need a cross-signed certificate
    return List.copyOf(chain);
  }

  PrivateKey key() {
    return key;
  }

  List<X509Certificate> chain() {
    return chain;
  }

  private @Nullable String aliasFor(String... keyTypes) {
    return Arrays.asList(keyTypes).contains(key.getAlgorithm()) ? ALIAS : null;
  }

  @Override
  public @Nullable String chooseEngineClientAlias(
      String[] types, Principal[] issuers, SSLEngine engine) {
    return aliasFor(types);
  }

  @Override
  public @Nullable String chooseEngineServerAlias(
      String type, Principal[] issuers, SSLEngine engine) {
    return aliasFor(type);
  }

  @Override
  public @Nullable String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
    return aliasFor(types);
  }

  @Override
  public @Nullable String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
    return aliasFor(type);
  }

  @Override
  public String[] getClientAliases(String type, Principal[] issuers) {
    return new String[] {ALIAS};
  }

  @Override
  public String[] getServerAliases(String type, Principal[] issuers) {
    return new String[] {ALIAS};
  }

  @Override
  public X509Certificate[] getCertificateChain(String alias) {
    return chain.toArray(X509Certificate[]::new);
  }

  @Override
  public PrivateKey getPrivateKey(String alias) {
    return key;
  }
}
