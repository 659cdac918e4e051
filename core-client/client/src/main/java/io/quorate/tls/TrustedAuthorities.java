package io.quorate.tls;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** Lets the JDK check the certificate of the other side, and explains a refusal. */
final class TrustedAuthorities extends X509ExtendedTrustManager {
  private final X509ExtendedTrustManager jdk;

  /**
   * @param trusted null for the authorities of the JVM
   */
  TrustedAuthorities(@Nullable List<X509Certificate> trusted) {
    try {
      TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
      factory.init(trusted == null ? null : storeOf(trusted));
      jdk = (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("The JVM cannot check certificates.", e);
    }
  }

  /** The aliases are numbers, because two authorities can have the same name (ZOOKEEPER-4992). */
  private static KeyStore storeOf(List<X509Certificate> trusted)
      throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    for (X509Certificate certificate : trusted) {
      store.setCertificateEntry(Integer.toString(store.size()), certificate);
    }
    return store;
  }

  private interface Check {
    void run() throws CertificateException;
  }

  private void check(X509Certificate[] chain, Check check) throws CertificateException {
    X509Certificate leaf = chain[0];
    try {
      leaf.checkValidity(); // the JDK skips this for a certificate that is itself trusted
      if (jdk.getAcceptedIssuers().length == 0) { // the JDK would throw an unchecked exception
        throw new CertificateException("the trust file has no valid certificate");
      }
      check.run();
    } catch (CertificateException e) {
      throw new CertificateException(
          "the certificate %s %s"
              .formatted(leaf.getSubjectX500Principal().getName(), problem(chain, e)),
          e);
    }
  }

  private static String problem(X509Certificate[] chain, CertificateException failure) {
    X509Certificate leaf = chain[0];
    if (failure instanceof CertificateExpiredException) {
      return "expired at " + leaf.getNotAfter().toInstant();
    }
    if (failure instanceof CertificateNotYetValidException) {
      return "is not valid before " + leaf.getNotBefore().toInstant() + "; check the clocks";
    }
    if (!(failure.getCause() instanceof CertPathBuilderException)) {
      return "is not accepted: " + failure.getMessage();
    }
    return leaf.getIssuerX500Principal().equals(leaf.getSubjectX500Principal())
        ? "is self-signed and not trusted"
        : "comes from the authority %s, which is not trusted"
            .formatted(chain[chain.length - 1].getIssuerX500Principal().getName());
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    check(chain, () -> jdk.checkClientTrusted(chain, type));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    check(chain, () -> jdk.checkClientTrusted(chain, type, socket));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    check(chain, () -> jdk.checkClientTrusted(chain, type, engine));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    check(chain, () -> jdk.checkServerTrusted(chain, type));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    check(chain, () -> jdk.checkServerTrusted(chain, type, socket));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    check(chain, () -> jdk.checkServerTrusted(chain, type, engine));
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return jdk.getAcceptedIssuers();
  }
}
