package io.quorate.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;

/** Handshakes that go wrong in ways that the JDK does not notice. */
class TlsHandshakeTest implements TlsHandshake.Outcome {
  private final List<String> outcomes = new ArrayList<>();

  @Override
  public void succeeded() {
    outcomes.add("succeeded");
  }

  @Override
  public void failed(String reason) {
    outcomes.add(reason);
  }

  private static SSLEngine engine(boolean connects) throws GeneralSecurityException {
    SSLEngine engine = SSLContext.getDefault().createSSLEngine();
    engine.setUseClientMode(connects);
    return engine;
  }

  @Test
  void bytesThatArriveWhileAStepWaits_areLimited() throws GeneralSecurityException, SSLException {
    ByteBuffer hello = ByteBuffer.allocate(1 << 15);
    engine(true).wrap(ByteBuffer.allocate(0), hello);
    EmbeddedChannel server =
        new EmbeddedChannel(TlsHandshake.handlers(engine(false), neverRuns -> {}, this));
    server.writeInbound(Unpooled.wrappedBuffer(hello.flip()));

    for (int i = 0; i < 10 && server.isOpen(); i++) {
      server.writeInbound(Unpooled.wrappedBuffer(new byte[16 << 10]));
    }

    assertThat(server.isOpen()).isFalse();
    assertThat(outcomes).singleElement().asString().endsWith("bytes without any data");
  }

  /** Without an outcome, a server would never dial this peer again. */
  @Test
  void firstWriteThatFails_isReportedOnce() throws GeneralSecurityException {
    EmbeddedChannel client =
        new EmbeddedChannel(
            new ChannelOutboundHandlerAdapter() {
              @Override
              public void write(
                  ChannelHandlerContext context, Object bytes, ChannelPromise promise) {
                ReferenceCountUtil.release(bytes);
                promise.setFailure(new IOException("Connection reset"));
              }
            });

    client.pipeline().addLast(TlsHandshake.handlers(engine(true), Runnable::run, this));
    client.finishAndReleaseAll();

    assertThat(outcomes).hasSize(1).doesNotContain("succeeded");
  }
}
