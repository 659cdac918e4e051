package io.quorate.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import io.quorate.protocol.SocketFailure;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * Starts TLS on a connection. Later handlers get no data before the handshake has succeeded, and
 * see a later failure of TLS as an {@link IOException}.
 *
 * <p>The handshake has no deadline of its own. Confined to the event loop of the connection.
 */
public final class TlsHandshake extends ChannelInboundHandlerAdapter {
  /** The first byte of every TLS connection. */
  public static final int FIRST_BYTE = 0x16;

  /** The only versions that Quorate speaks. */
  public static final List<String> PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");

  /** Time for the last bytes of a closing connection to leave. */
  private static final long CLOSE_MILLIS_MAX = 200;

  /** A client's certificate chain has at most 32 KiB in the JDK. */
  private static final int HANDSHAKE_BYTES_MAX = 64 << 10;

  /** Netty reads at most 64 KiB at once, and a record has at most 17 KiB. */
  private static final int BYTES_WITHOUT_DATA_MAX = 128 << 10;

  private static final int REASON_CHARS_MAX = 500;

  /** How the JDK and BoringSSL report that the other side has refused a certificate. */
  private static final Pattern CERTIFICATE_ALERT =
      Pattern.compile(
          "(?i)((\\(\\w+\\) )?Received fatal alert: |error:.*:\\w+_ALERT_)"
              + "(?=\\w*certificate|unknown_ca$)\\w+");

  /** Receives the result of a handshake. */
  public interface Outcome {
    /**
     * The connection is encrypted.
     *
     * @throws CertificateException to refuse the other side; {@link #failed} follows
     */
    void succeeded() throws CertificateException;

    /** The handshake has failed, and the connection closes. The reason is one printable line. */
    void failed(String reason);
  }

  private final Outcome outcome;
  private boolean established;
  private boolean failed;

  /** Received since the last decrypted data. */
  private long bytesWithoutData;

  private TlsHandshake(Outcome outcome) {
    this.outcome = outcome;
  }

  /**
   * Returns the handlers that must come first in the pipeline.
   *
   * @param cryptography runs the expensive steps of the handshake
   */
  public static ChannelHandler[] handlers(
      SSLEngine engine, Executor cryptography, Outcome outcome) {
    engine.setEnabledProtocols(
        Stream.of(engine.getEnabledProtocols()).filter(PROTOCOLS::contains).toArray(String[]::new));
    SslHandler tls = new SslHandler(engine, cryptography);
    tls.setHandshakeTimeoutMillis(0);
    tls.setCloseNotifyFlushTimeoutMillis(CLOSE_MILLIS_MAX);
    TlsHandshake handshake = new TlsHandshake(outcome);
    return new ChannelHandler[] {handshake.new InputLimit(), tls, handshake};
  }

  /**
   * Closes a connection that sends many bytes but no data. The SslHandler would keep them all while
   * a step of the handshake waits for its thread, and would answer any number of key updates.
   */
  private final class InputLimit extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
      bytesWithoutData += ((ByteBuf) bytes).readableBytes();
      if (bytesWithoutData <= (established ? BYTES_WITHOUT_DATA_MAX : HANDSHAKE_BYTES_MAX)) {
        context.fireChannelRead(bytes);
        return;
      }
      ReferenceCountUtil.release(bytes);
      context.fireExceptionCaught(
          new SSLException("the other side sent " + bytesWithoutData + " bytes without any data"));
      var unused = context.close();
    }
  }

  /** Returns whether a connection uses TLS. */
  public static boolean isUsedBy(Channel channel) {
    return channel.pipeline().get(SslHandler.class) != null;
  }

  /** Returns the certificate chain of the other side; empty if it has none, or without TLS. */
  public static List<X509Certificate> remoteChain(Channel channel) {
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    try {
      return tls == null
          ? List.of()
          : Stream.of(tls.engine().getSession().getPeerCertificates())
              .map(X509Certificate.class::cast)
              .toList();
    } catch (SSLPeerUnverifiedException e) {
      return List.of();
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (!(event instanceof SslHandshakeCompletionEvent completion)) {
      context.fireUserEventTriggered(event);
    } else if (established || failed) {
      return; // a renegotiation or an update of the keys
    } else if (!completion.isSuccess()) {
      fail(completion.cause()); // the SslHandler sends an alert and closes the connection
    } else {
      try {
        established = true;
        outcome.succeeded();
      } catch (CertificateException e) {
        established = false;
        exceptionCaught(context, e);
      }
    }
  }

  private void fail(Throwable cause) {
    if (!failed) {
      failed = true;
      outcome.failed(reason(cause));
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object data) {
    if (established) {
      bytesWithoutData = 0;
      context.fireChannelRead(data);
    } else {
      ReferenceCountUtil.release(data);
    }
  }

  /** The SslHandler reports nothing if its first write fails before this handler is added. */
  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    context
        .channel()
        .closeFuture()
        .addListener(
            closed -> {
              if (!established) {
                fail(new ClosedChannelException());
              }
            });
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (cause instanceof Error) {
      context.fireExceptionCaught(cause);
    } else if (established) {
      context.fireExceptionCaught(new IOException(reason(cause), cause));
    } else {
      fail(cause);
      var unused = context.close();
    }
  }

  private static String reason(Throwable failure) {
    Throwable cause =
        failure instanceof DecoderException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    if (cause instanceof NotSslRecordException) {
      return "the other side does not speak TLS"; // Netty's message would quote the data
    }
    if (cause instanceof ClosedChannelException) {
      return "the other side closed the connection; check that its port uses TLS";
    }
    if (cause.getCause() instanceof CertificateException refusal) {
      cause = refusal; // BoringSSL does not pass its message on.
    }
    // A certificate of a stranger can contain any text.
    String reason = SocketFailure.reason(cause).replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]", "?");
    if (CERTIFICATE_ALERT.matcher(reason).matches()) {
      return "the other side requires a valid certificate and did not get one; its log has the"
          + " reason ("
          + reason
          + ")";
    }
    return reason.substring(0, Math.min(reason.length(), REASON_CHARS_MAX));
  }
}
