package io.quorate.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.ImmediateExecutor;
import io.quorate.server.fuzz.FuzzInput;
import io.quorate.server.fuzz.FuzzTarget;
import io.quorate.tls.Certificates;
import io.quorate.tls.ExampleFiles;
import io.quorate.tls.TlsFiles;
import io.quorate.tls.TlsHandshake;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/**
 * A TLS handshake in which one flight of the client is damaged. The server reports at most one
 * outcome, passes on no data of a failed handshake, and frees its buffers.
 *
 * <p>TLS draws its own random numbers, so an input repeats the damage but not the bytes.
 */
public final class HandshakeTarget implements FuzzTarget {
  private final SSLContext context;

  public HandshakeTarget() {
    try {
      Path directory = Files.createTempDirectory("fuzz");
      Path store = ExampleFiles.copy("ec.jks", directory);
      context =
          Certificates.read(new TlsFiles(store, null, ExampleFiles.PASSWORD, store, "")).context();
      Files.delete(store);
      Files.delete(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** One side of the connection. */
  private final class Side extends ChannelInboundHandlerAdapter implements TlsHandshake.Outcome {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final UnpooledByteBufAllocator memory = new UnpooledByteBufAllocator(false);
    private final List<String> outcomes = new ArrayList<>();
    private final List<Throwable> exceptions = new ArrayList<>();

    Side(boolean connects, String protocol) {
      SSLEngine engine = context.createSSLEngine();
      engine.setUseClientMode(connects);
      engine.setNeedClientAuth(true);
      engine.setEnabledProtocols(new String[] {protocol});
      channel.config().setAllocator(memory);
      channel
          .pipeline()
          .addLast(TlsHandshake.handlers(engine, ImmediateExecutor.INSTANCE, this))
          .addLast(this);
    }

    @Override
    public void succeeded() {
      outcomes.add("");
    }

    @Override
    public void failed(String reason) {
      outcomes.add(reason);
    }

    @Override
    public void channelRead(ChannelHandlerContext from, Object data) {
      ((ByteBuf) data).release();
      assertThat(outcomes).containsExactly("");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext from, Throwable cause) {
      exceptions.add(cause);
    }

    byte[] sent() {
      ByteArrayOutputStream all = new ByteArrayOutputStream();
      for (ByteBuf out = channel.readOutbound(); out != null; out = channel.readOutbound()) {
        all.writeBytes(ByteBufUtil.getBytes(out));
        out.release();
      }
      return all.toByteArray();
    }

    void receive(byte[] bytes) {
      if (channel.isOpen()) {
        channel.writeInbound(memory.buffer().writeBytes(bytes));
      }
    }
  }

  @Override
  public List<byte[]> seeds() {
    return FuzzInput.randomSeeds(60, 60);
  }

  @Override
  public long allocatedBytesMax() {
    return 4 * SMALL_BYTES;
  }

  @Override
  public boolean run(FuzzInput input) {
    String protocol = input.pick(TlsHandshake.PROTOCOLS);
    Side client = new Side(true, protocol);
    Side server = new Side(false, protocol);
    var unused = client.channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[100]));
    int damaged = input.below(3);
    for (int flight = 0; flight < 3; flight++) {
      byte[] bytes = client.sent();
      server.receive(flight == damaged && bytes.length > 0 ? input.damage(bytes) : bytes);
      client.receive(server.sent());
    }
    client.channel.finishAndReleaseAll();
    server.channel.finishAndReleaseAll();

    assertThat(server.outcomes).singleElement().asString().doesNotContain("\n");
    assertThat(server.exceptions).allMatch(IOException.class::isInstance);
    assertThat(server.memory.metric().usedHeapMemory() + server.memory.metric().usedDirectMemory())
        .isZero();
    return server.outcomes.get(0).isEmpty();
  }
}
