package io.quorate.samples.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/**
 * Clients in ZooKeeper's protocol for a {@link Swarm}, on a few threads. ZooKeeper's library needs
 * two threads for each client.
 *
 * <p>They have the timing of that library. A client pings after a third of its session timeout, and
 * gives a server as long to answer a ping or a handshake. It pauses for up to a second before the
 * next attempt.
 */
final class ZooKeeperSwarm implements SwarmMain.Clients {
  private static final int TIMEOUT_MILLIS = (int) SwarmMain.SESSION_TIMEOUT.toMillis();
  private static final long THIRD_MILLIS = TIMEOUT_MILLIS / 3;
  private static final int PAUSE_MILLIS_MAX = 1_000;
  private static final int FRAME_BYTES_MAX = 1 << 10;

  private static final int CREATE = 1;
  private static final int PING = 11;
  private static final int SET_WATCHES2 = 105;
  private static final int ADD_WATCH = 106;

  private static final int CREATE_XID = 1;
  private static final int ADD_WATCH_XID = 2;
  private static final int PING_XID = -2;
  private static final int SET_WATCHES_XID = -8;

  private static final int EPHEMERAL = 1;
  private static final int ALL_PERMISSIONS = 31;
  private static final int PERSISTENT_WATCH = 0;

  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(
          SwarmMain.THREADS, new DefaultThreadFactory("swarm", true), NioIoHandler.newFactory());
  private final List<InetSocketAddress> servers;
  private final SwarmMain.Census census;

  ZooKeeperSwarm(List<String> servers, SwarmMain.Census census)
      throws IOException, InterruptedException {
    this.servers = servers.stream().map(RawConnection::parse).toList();
    this.census = census;
    try (RawConnection first = RawConnection.open(servers.get(0), 1)) {
      first.create(SwarmMain.ROOT.getBytes(UTF_8), new byte[0]);
      for (boolean waits = first.send(any -> false); waits; waits = first.send(any -> false)) {
        first.receive(new Recorder());
      }
    }
  }

  @Override
  public void start(int number) {
    Client client = new Client(number);
    client.loop.execute(client::connect);
  }

  private static ByteBuf putText(ByteBuf out, String text) {
    return out.writeInt(text.length()).writeBytes(text.getBytes(UTF_8));
  }

  /** One session. Confined to its event loop. */
  @ChannelHandler.Sharable
  private final class Client extends SimpleChannelInboundHandler<ByteBuf> {
    private final EventLoop loop = loops.next();
    private final int number;
    private final SplittableRandom random;
    private final byte[] password = new byte[16];
    private int server;
    private long sessionId;
    private long lastZxid;
    private boolean awaitsPong;
    private boolean isAttached;
    private boolean isRegistered;
    private boolean isLost;

    Client(int number) {
      this.number = number;
      random = new SplittableRandom(number);
      server = number % servers.size();
    }

    void connect() {
      Channel channel =
          new Bootstrap()
              .group(loop)
              .channel(NioSocketChannel.class)
              .option(ChannelOption.TCP_NODELAY, true)
              .handler(
                  new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel opened) {
                      addHandlers(opened);
                    }
                  })
              .connect(servers.get(server))
              .channel();
      var timer =
          loop.scheduleWithFixedDelay(
              () -> pingOrGiveUp(channel), THIRD_MILLIS, THIRD_MILLIS, TimeUnit.MILLISECONDS);
      channel.closeFuture().addListener(closed -> timer.cancel(false));
      channel.closeFuture().addListener(closed -> tryNextServer());
    }

    private void addHandlers(Channel channel) {
      SSLContext tls = SwarmMain.TLS;
      if (tls != null) {
        SSLEngine engine = tls.createSSLEngine();
        engine.setUseClientMode(true);
        channel.pipeline().addLast(new SslHandler(engine));
      }
      int header = Integer.BYTES;
      channel
          .pipeline()
          .addLast(new LengthFieldBasedFrameDecoder(FRAME_BYTES_MAX, 0, header, 0, header), this);
    }

    private void pingOrGiveUp(Channel channel) {
      if (isAttached && !awaitsPong) {
        awaitsPong = true;
        send(channel, out -> out.writeInt(PING_XID).writeInt(PING));
      } else {
        var unused = channel.close();
      }
    }

    private void tryNextServer() {
      if (isAttached) {
        isAttached = false;
        census.connected(false);
      }
      if (!isLost) {
        server = (server + 1 + random.nextInt(servers.size() - 1)) % servers.size();
        var unused =
            loop.schedule(this::connect, random.nextInt(PAUSE_MILLIS_MAX), TimeUnit.MILLISECONDS);
      }
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
      send(
          context.channel(),
          out -> {
            out.writeInt(0).writeLong(lastZxid).writeInt(TIMEOUT_MILLIS).writeLong(sessionId);
            out.writeInt(password.length).writeBytes(password).writeBoolean(false);
          });
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf in) {
      awaitsPong = false;
      if (!isAttached) {
        answeredHandshake(context.channel(), in);
        return;
      }
      int xid = in.readInt();
      if (xid > 0) {
        lastZxid = Math.max(lastZxid, in.readLong());
      }
      if (xid == ADD_WATCH_XID) {
        noteRegistered();
      }
    }

    private void answeredHandshake(Channel channel, ByteBuf in) {
      boolean hasExpired = in.skipBytes(Integer.BYTES).readInt() <= 0;
      if (hasExpired) {
        isLost = true;
        census.lost();
        noteRegistered();
        var unused = channel.close();
        return;
      }
      sessionId = in.readLong();
      in.skipBytes(Integer.BYTES).readBytes(password);
      isAttached = true;
      census.connected(true);
      if (isRegistered) {
        send(channel, this::putWatches);
      } else {
        send(channel, this::putCreate);
        send(
            channel,
            out ->
                putText(out.writeInt(ADD_WATCH_XID).writeInt(ADD_WATCH), SwarmMain.WATCHED)
                    .writeInt(PERSISTENT_WATCH));
      }
    }

    private void noteRegistered() {
      if (!isRegistered) {
        isRegistered = true;
        census.registered();
      }
    }

    private void putCreate(ByteBuf out) {
      putText(out.writeInt(CREATE_XID).writeInt(CREATE), SwarmMain.ROOT + "/" + number);
      out.writeInt(SwarmMain.DATA_BYTES).writeZero(SwarmMain.DATA_BYTES);
      putText(putText(out.writeInt(1).writeInt(ALL_PERMISSIONS), "world"), "anyone");
      out.writeInt(EPHEMERAL);
    }

    /** Of the five lists of watches, only that of the persistent ones has an entry. */
    private void putWatches(ByteBuf out) {
      out.writeInt(SET_WATCHES_XID).writeInt(SET_WATCHES2).writeLong(lastZxid);
      putText(out.writeInt(0).writeInt(0).writeInt(0).writeInt(1), SwarmMain.WATCHED).writeInt(0);
    }

    private void send(Channel channel, Consumer<ByteBuf> body) {
      ByteBuf frame = channel.alloc().buffer().writeInt(0);
      body.accept(frame);
      var unused = channel.writeAndFlush(frame.setInt(0, frame.readableBytes() - Integer.BYTES));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      var unused = context.close(); // a killed server resets its connections
    }
  }
}
