package io.quorate.samples.benchmark;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.Provider;
import java.security.Security;
import java.security.cert.CertificateFactory;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** TLS on a socket for the raw load. The handshake needs a blocking socket. */
final class TlsChannel implements ByteChannel {
  /**
   * The system property with the authority of the servers. Without it, the load uses plain text.
   */
  static final String TRUST = "benchmark.trust";

  private static final @Nullable SSLContext CONTEXT =
      context(() -> Security.getProvider("SunJSSE"));

  private final SocketChannel socket;
  private final SSLEngine engine;
  private final ByteBuffer sending = ByteBuffer.allocate(1 << 15);
  private final ByteBuffer received = ByteBuffer.allocate(1 << 15);

  private TlsChannel(SocketChannel socket, SSLEngine engine) throws IOException {
    this.socket = socket;
    this.engine = engine;
    engine.setUseClientMode(true);
    engine.beginHandshake();
    while (engine.getHandshakeStatus() != SSLEngineResult.HandshakeStatus.NOT_HANDSHAKING) {
      switch (engine.getHandshakeStatus()) {
        case NEED_TASK -> engine.getDelegatedTask().run();
        case NEED_WRAP -> write(ByteBuffer.allocate(0));
        default -> {
          if (!unwrap(ByteBuffer.allocate(1 << 15)) && socket.read(received) < 0) {
            throw new EOFException("the server closed the connection");
          }
        }
      }
    }
  }

  /** Returns the channel for the requests: the socket itself, or TLS on it. */
  static ByteChannel on(SocketChannel socket) throws IOException {
    return CONTEXT == null ? socket : new TlsChannel(socket, CONTEXT.createSSLEngine());
  }

  /** Returns a context that trusts the authority in {@link #TRUST}; null for plain text. */
  static @Nullable SSLContext context(Supplier<Provider> library) {
    String trust = System.getProperty(TRUST, "");
    if (trust.isEmpty()) {
      return null;
    }
    Provider provider = library.get();
    try (InputStream in = Files.newInputStream(Path.of(trust))) {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      store.setCertificateEntry(
          "servers", CertificateFactory.getInstance("X.509").generateCertificate(in));
      TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX", provider);
      factory.init(store);
      SSLContext context = SSLContext.getInstance("TLS", provider);
      context.init(null, factory.getTrustManagers(), null);
      return context;
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException(trust, e);
    }
  }

  /** Decrypts one record; returns false if there is no complete one. */
  private boolean unwrap(ByteBuffer into) throws IOException {
    SSLEngineResult result = engine.unwrap(received.flip(), into);
    received.compact();
    return result.bytesConsumed() > 0;
  }

  @Override
  public int read(ByteBuffer into) throws IOException {
    int before = into.position();
    boolean ended = socket.read(received) < 0;
    while (received.position() > 0 && unwrap(into)) {
      // Each call decrypts a record.
    }
    return ended ? -1 : into.position() - before;
  }

  @Override
  public int write(ByteBuffer from) throws IOException {
    SSLEngineResult result = engine.wrap(from, sending.clear());
    if (result.getStatus() == SSLEngineResult.Status.CLOSED && from.hasRemaining()) {
      throw new EOFException("the server closed the connection");
    }
    sending.flip();
    while (sending.hasRemaining()) {
      socket.write(sending);
    }
    return result.bytesConsumed();
  }

  @Override
  public boolean isOpen() {
    return socket.isOpen();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
