package io.quorate.server.transport;

import io.netty.channel.DefaultSelectStrategyFactory;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.internal.PlatformDependent;
import java.util.concurrent.TimeUnit;

/**
 * Threads that serve sockets, with epoll if it is available.
 *
 * <p>The threads are daemons, so they do not keep the process alive. Thread-safe.
 */
public final class EventLoops implements AutoCloseable {
  /** How long {@link #close()} waits for the threads to end. */
  public static final long CLOSE_MILLIS_MAX = 2_000;

  private static final int FEW_EVENTS = 256;

  /** With this value, Netty lets its array of events grow. */
  private static final int ALL_EVENTS = 0;

  private final EventLoopGroup group;
  private final boolean epoll;

  private EventLoops(EventLoopGroup group, boolean epoll) {
    this.group = group;
    this.epoll = epoll;
  }

  /**
   * Creates that many threads. They start when they are needed.
   *
   * @param name prefix of the threads' names
   */
  public static EventLoops start(String name, int threads) {
    return start(name, threads, Epoll.isAvailable());
  }

  /**
   * Creates one thread. With epoll, it runs its tasks after every {@value #FEW_EVENTS} events of
   * sockets. A request that needs several tasks then waits only once behind a burst of events. A
   * timer can overtake input that has arrived before it was due.
   */
  public static EventLoops startWithShortRounds(String name) {
    return start(name, 1, Epoll.isAvailable(), FEW_EVENTS);
  }

  /** Returns why epoll is missing on Linux; empty if it works, and on other systems. */
  public static String whyWithoutEpoll() {
    return Epoll.isAvailable() || !PlatformDependent.normalizedOs().equals("linux")
        ? ""
        : String.valueOf(Epoll.unavailabilityCause().getMessage());
  }

  static EventLoops start(String name, int threads, boolean epoll) {
    return start(name, threads, epoll, ALL_EVENTS);
  }

  private static EventLoops start(String name, int threads, boolean epoll, int eventsMax) {
    IoHandlerFactory handlers =
        epoll
            ? SpreadDescriptors.in(
                EpollIoHandler.newFactory(eventsMax, DefaultSelectStrategyFactory.INSTANCE))
            : NioIoHandler.newFactory();
    DefaultThreadFactory factory = new DefaultThreadFactory(name, true);
    return new EventLoops(new MultiThreadIoEventLoopGroup(threads, factory, handlers), epoll);
  }

  /** All loops; a channel registered here gets one of them in turn. */
  public EventLoopGroup group() {
    return group;
  }

  /** One loop, for a component that wants to be confined to a single thread. */
  public EventLoop next() {
    return group.next();
  }

  /** The kind of listening socket that fits these loops. */
  public Class<? extends ServerSocketChannel> serverChannelType() {
    return epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
  }

  /** The kind of connection that fits these loops. */
  public Class<? extends SocketChannel> channelType() {
    return epoll ? EpollSocketChannel.class : NioSocketChannel.class;
  }

  /** The kind of UDP socket that fits these loops. */
  public Class<? extends DatagramChannel> datagramChannelType() {
    return epoll ? EpollDatagramChannel.class : NioDatagramChannel.class;
  }

  /**
   * Ends the threads, and waits for this for at most {@link #CLOSE_MILLIS_MAX}. Close the sockets
   * before, because a busy thread may leave them open.
   */
  @Override
  public void close() {
    group
        .shutdownGracefully(0, CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS)
        .awaitUninterruptibly(CLOSE_MILLIS_MAX);
  }
}
