package io.quorate.server.dns;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;
import io.quorate.server.base.NodeClock;
import io.quorate.server.threads.FailureLogger;
import io.quorate.server.transport.Channels;
import java.io.IOException;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * Answers the datagrams of one socket.
 *
 * <p>An attacker can forge the sender, and so direct large responses at a victim. Each address
 * therefore gets a limited number of large responses per second. Further responses are truncated,
 * so a real client still gets some records, and can get all of them over TCP.
 */
final class UdpHandler extends SimpleChannelInboundHandler<DatagramPacket> {
  /** A response is large if it has more than this many times the size of its query. */
  static final int AMPLIFICATION_MAX = 4;

  static final int LARGE_PER_SECOND_MAX = 100;

  private final Responder responder;
  private final NodeClock clock;
  private final FailureLogger failureLogger = new FailureLogger("a DNS query");

  /** By the hash of the address, so that forged addresses cannot fill the memory. */
  private final int[] largeResponses = new int[4096];

  private long second;

  UdpHandler(Responder responder, NodeClock clock) {
    this.responder = responder;
    this.clock = clock;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, DatagramPacket packet) {
    if (!context.channel().isWritable()) {
      return; // the client repeats its query
    }
    long now = TimeUnit.NANOSECONDS.toSeconds(clock.monotonicNanos());
    if (now != second) {
      second = now;
      Arrays.fill(largeResponses, 0);
    }
    int slot = Math.floorMod(packet.sender().getAddress().hashCode(), largeResponses.length);
    byte[] query = ByteBufUtil.getBytes(packet.content());
    int smallBytes = AMPLIFICATION_MAX * query.length;
    boolean mayBeLarge = largeResponses[slot] < LARGE_PER_SECOND_MAX;
    byte[] response = responder.overUdp(query, mayBeLarge ? Integer.MAX_VALUE : smallBytes);
    if (response != null) {
      largeResponses[slot] += response.length > smallBytes ? 1 : 0;
      Channels.write(
          context.channel(), new DatagramPacket(Unpooled.wrappedBuffer(response), packet.sender()));
      context.flush();
    }
  }

  /** The socket stays open. A response to a forged address can fail, which is no fault. */
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (!(cause instanceof IOException)) {
      failureLogger.report(cause);
    }
  }
}
