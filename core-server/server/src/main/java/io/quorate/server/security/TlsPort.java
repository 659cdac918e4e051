package io.quorate.server.security;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslContext;
import io.quorate.server.base.Invariant;
import io.quorate.server.config.Need;
import io.quorate.server.config.TlsConfig;
import io.quorate.tls.Certificates;
import io.quorate.tls.Reloadable;
import io.quorate.tls.TlsHandshake;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * Starts TLS on the connections of one port, with the newest certificates. A connection is closed
 * when the certificate of the other side expires or loses its authority. Thread-safe.
 */
public final class TlsPort {
  /** The longest chain that JDK 17 accepts. BoringSSL has no such limit. */
  private static final int CHAIN_MAX = 10;

  private final Need mode;
  private final @Nullable Reloadable<Certificates> certificates;
  private final Need remoteCertificate;
  private final TlsConfig config;
  private final @Nullable BoringSsl boringSsl;
  private final Revocations revocations;
  private final Supplier<String> hazard;

  /** A handshake takes milliseconds, which the event loop of the node does not have. */
  private final AddressQueues cryptography;

  /**
   * @param certificates null if the server has none
   * @param remoteCertificate whether the side that connects must present a certificate
   * @param hazard returns why no handshake may succeed at present; empty if they may
   * @param boringSsl null if the JDK does all handshakes
   * @throws IllegalArgumentException if the JVM supports none of the configured cipher suites
   */
  TlsPort(
      Need mode,
      @Nullable Reloadable<Certificates> certificates,
      Need remoteCertificate,
      TlsConfig config,
      Revocations revocations,
      Supplier<String> hazard,
      @Nullable BoringSsl boringSsl,
      String threadName) {
    this.revocations = revocations;
    this.hazard = hazard;
    this.mode = mode;
    this.certificates = certificates;
    this.remoteCertificate = remoteCertificate;
    this.config = config;
    this.boringSsl = boringSsl;
    cryptography = new AddressQueues(threadName, 1, AddressQueues.Order.NEWEST_FIRST);
    if (certificates != null && engine(certificates.get()).getEnabledCipherSuites().length == 0) {
      throw new IllegalArgumentException(
          "tls.ciphers: expected cipher suites that this JVM enables, found " + config.ciphers());
    }
    prepare();
  }

  /** Loads the newest certificates into BoringSSL. Until then, the JDK serves with them. */
  void prepare() {
    boolean isUsed = mode != Need.OFF || config.clientPort() >= 0;
    if (boringSsl != null && certificates != null && isUsed) {
      boringSsl.prepare(certificates.get());
    }
  }

  /** Returns the TLS mode of this port: off, optional or required. */
  public Need mode() {
    return mode;
  }

  /**
   * Appends the handlers for the handshake of an accepted connection. Of the two callbacks, one is
   * called on the event loop.
   *
   * @param failed gets the reason; the connection then closes
   */
  public void accept(Channel channel, Runnable succeeded, Consumer<String> failed) {
    begin(channel, false, succeeded, failed);
  }

  /** As {@link #accept}, for a connection to another server. The caller checks its host name. */
  public void connect(Channel channel, Runnable succeeded, Consumer<String> failed) {
    begin(channel, true, succeeded, failed);
  }

  private void begin(
      Channel channel, boolean clientMode, Runnable succeeded, Consumer<String> failed) {
    Reloadable<Certificates> files =
        Invariant.present(certificates, "a port with TLS has a certificate");
    Certificates current = files.get();
    SslContext fast = boringSsl == null ? null : boringSsl.contextFor(current);
    SSLEngine engine = fast == null ? engine(current) : fast.newEngine(channel.alloc());
    engine.setUseClientMode(clientMode);
    if (remoteCertificate == Need.REQUIRED) {
      engine.setNeedClientAuth(true);
    } else {
      engine.setWantClientAuth(remoteCertificate == Need.OPTIONAL);
    }
    AtomicBoolean finished = new AtomicBoolean();
    Executor steps =
        step -> {
          if (finished.get() && engine.getSession().getProtocol().equals("TLSv1.2")) {
            var unused =
                channel.close(); // a renegotiation, which has neither a deadline nor a limit
          } else {
            runLater(channel, step);
          }
        };
    TlsHandshake.Outcome outcome =
        new TlsHandshake.Outcome() {
          @Override
          public void succeeded() throws CertificateException {
            List<X509Certificate> chain = TlsHandshake.remoteChain(channel);
            String refusal = hazard.get();
            if (!refusal.isEmpty()) {
              throw new CertificateException(refusal);
            }
            if (chain.size() > CHAIN_MAX) {
              throw new CertificateException(
                  "expected at most %d certificates, found %d".formatted(CHAIN_MAX, chain.size()));
            }
            if (!chain.isEmpty()) {
              RemoteChain remote = new RemoteChain(files, chain, clientMode);
              remote.check();
              revocations.watch(channel, new Proof(Remote.identity(chain.get(0)), remote::lapse));
            }
            finished.set(true);
            succeeded.run();
          }

          @Override
          public void failed(String reason) {
            failed.accept(BoringSsl.explain(reason));
          }
        };
    channel.pipeline().addLast(TlsHandshake.handlers(engine, steps, outcome));
  }

  /** The certificates of the other side of a connection. One thread at a time may use it. */
  private static final class RemoteChain {
    private final Reloadable<Certificates> files;
    private final List<X509Certificate> chain;
    private final boolean ofServer;

    // The last successful check stays true until the files change or a certificate expires.
    private @Nullable Certificates checkedWith;
    private Instant checkedUntil = Instant.MIN;

    RemoteChain(Reloadable<Certificates> files, List<X509Certificate> chain, boolean ofServer) {
      this.files = files;
      this.chain = chain;
      this.ofServer = ofServer;
    }

    void check() throws CertificateException {
      Certificates current = files.get();
      Instant now = Instant.now();
      if (current.equals(checkedWith) && now.isBefore(checkedUntil)) {
        return;
      }
      if (ofServer) {
        current.checkServer(chain);
      } else {
        current.checkClient(chain);
      }
      checkedWith = current;
      checkedUntil =
          chain.stream()
              .map(certificate -> certificate.getNotAfter().toInstant())
              .filter(end -> !end.isBefore(now))
              .min(Comparator.naturalOrder())
              .orElse(now);
    }

    @Nullable String lapse() {
      try {
        check();
        return null;
      } catch (CertificateException e) {
        return String.valueOf(e.getMessage());
      }
    }
  }

  private void runLater(Channel channel, Runnable step) {
    cryptography.add(
        channel,
        () -> {
          step.run();
          return Duration.ZERO;
        });
  }

  private SSLEngine engine(Certificates current) {
    SSLEngine engine = current.context().createSSLEngine();
    engine.setEnabledProtocols(config.protocols().toArray(String[]::new));
    engine.setEnabledCipherSuites(
        Stream.of(engine.getEnabledCipherSuites()).filter(this::allows).toArray(String[]::new));
    return engine;
  }

  private boolean allows(String cipher) {
    if (!config.ciphers().isEmpty()) {
      return config.ciphers().contains(cipher);
    }
    boolean forwardSecrecy =
        cipher.startsWith("TLS_ECDHE_") || !cipher.contains("_WITH_"); // TLS 1.3
    return forwardSecrecy && (cipher.contains("_GCM_") || cipher.contains("_CHACHA20_"));
  }
}
