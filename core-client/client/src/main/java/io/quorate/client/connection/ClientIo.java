package io.quorate.client.connection;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.ScheduledFuture;
import io.quorate.data.internal.Credential;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * Connects through sockets, on one I/O thread. Uses epoll where it is available, otherwise NIO.
 *
 * <p>Other threads look up host names, because a lookup can take seconds. Each attempt looks up the
 * name again, because its addresses can change. An attempt tries all addresses in turn. The next
 * one starts with the address after the last, because a name can stand for several servers.
 */
public class ClientIo implements SessionIo {
  private final MultiThreadIoEventLoopGroup group;
  private final EventLoop loop;
  private final Bootstrap bootstrap;
  private final ExecutorService lookupThreads;
  private final ConnectionSecurity security;

  /** Completes when the I/O thread ends. */
  private final CompletableFuture<Void> over = new CompletableFuture<>();

  private final JvmAnchor anchor = new JvmAnchor(over);

  // Confined to the I/O thread.
  /** The unfinished lookups by host name. A second attempt waits for the same result. */
  private final Map<String, CompletableFuture<List<InetAddress>>> lookups = new HashMap<>();

  /** The addresses tried so far by host name, with the most recent one at the end. */
  private final Map<String, LinkedHashSet<InetAddress>> tried = new HashMap<>();

  public ClientIo(String threadName, ConnectionSecurity security) {
    this.security = security;
    boolean epoll = Epoll.isAvailable();
    IoHandlerFactory handlers = epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
    this.group =
        new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory(threadName, true), handlers);
    this.loop = group.next();
    this.bootstrap =
        new Bootstrap()
            .group(loop)
            .channel(epoll ? EpollSocketChannel.class : NioSocketChannel.class)
            .option(ChannelOption.TCP_NODELAY, true)
            .option(ChannelOption.SO_KEEPALIVE, true);
    this.lookupThreads =
        Executors.newCachedThreadPool(new DefaultThreadFactory(threadName + "-lookup", true));
  }

  @Override
  public void execute(Runnable task) {
    loop.execute(task);
  }

  @Override
  public Runnable schedule(long delayNanos, Runnable task) {
    try {
      ScheduledFuture<?> scheduled = loop.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
      return () -> cancel(scheduled);
    } catch (RejectedExecutionException e) {
      return () -> {};
    }
  }

  private static void cancel(ScheduledFuture<?> scheduled) {
    try {
      scheduled.cancel(false);
    } catch (RejectedExecutionException e) {
      // The loop is ending, and drops its timers itself.
    }
  }

  @Override
  public long tickIntervalMaxNanos() {
    return TimeUnit.MILLISECONDS.toNanos(250);
  }

  @Override
  public Runnable keepJvmAlive(String why) {
    return anchor.hold(why);
  }

  @Override
  public boolean inThread() {
    return loop.inEventLoop();
  }

  @Override
  public boolean isEnding() {
    return loop.isShuttingDown();
  }

  @Override
  public Link connect(String server, Events events) {
    ServerAddress address = ServerAddress.parse(server);
    return connect(address.host(), address.port(), lookUp(address.host()), events);
  }

  /** Starts to connect to one address of a server. Looks the name up only if it is unresolved. */
  public Link connect(InetSocketAddress server, Events events) {
    String host = server.getHostString();
    CompletableFuture<List<InetAddress>> addresses =
        server.isUnresolved()
            ? lookUp(host)
            : CompletableFuture.completedFuture(List.of(server.getAddress()));
    return connect(host, server.getPort(), addresses, events);
  }

  private Link connect(
      String host, int port, CompletableFuture<List<InetAddress>> addresses, Events events) {
    LinkedHashSet<InetAddress> before = tried.computeIfAbsent(host, any -> new LinkedHashSet<>());
    ServerConnection connection = new ServerConnection(bootstrap, host, port, before, events);
    CompletableFuture<ServerConnection.Target> target =
        security.tls() == null && security.login() == null
            ? addresses.thenApply(this::target)
            : addresses.thenApplyAsync(this::target, lookupThreads);
    var unused = target.whenCompleteAsync(connection::found, loop);
    return connection;
  }

  /** Reads the present certificates and token. */
  private ServerConnection.Target target(List<InetAddress> addresses) {
    Supplier<SSLContext> tls = security.tls();
    Supplier<Credential> login = security.login();
    return new ServerConnection.Target(
        addresses, tls == null ? null : tls.get(), login == null ? null : login.get());
  }

  private CompletableFuture<List<InetAddress>> lookUp(String host) {
    CompletableFuture<List<InetAddress>> underWay = lookups.get(host);
    if (underWay != null) {
      return underWay;
    }
    CompletableFuture<List<InetAddress>> begun;
    try {
      begun = CompletableFuture.supplyAsync(() -> addressesOf(host), lookupThreads);
    } catch (RuntimeException | Error e) {
      return CompletableFuture.failedFuture(e);
    }
    lookups.put(host, begun);
    var unused = begun.whenCompleteAsync((found, failure) -> lookups.remove(host), loop);
    return begun;
  }

  private static List<InetAddress> addressesOf(String host) {
    try {
      return List.of(InetAddress.getAllByName(host));
    } catch (UnknownHostException e) {
      return List.of();
    }
  }

  @Override
  public void shutDown() {
    over.complete(null);
    lookupThreads.shutdownNow();
    var unused = group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }
}
