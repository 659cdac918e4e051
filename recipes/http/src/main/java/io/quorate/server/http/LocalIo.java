package io.quorate.server.http;

import io.netty.channel.EventLoop;
import io.quorate.client.connection.SessionIo;
import io.quorate.data.Identity;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.protocol.message.ServerMessage.Events;
import io.quorate.server.QuorateServer;
import io.quorate.server.config.AuthConfig;
import io.quorate.server.request.ClientConnection;
import io.quorate.server.request.RequestAdmission;
import io.quorate.server.web.User;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Connects one client with the node of this server, without a socket and without a thread of its
 * own. The node sees the address and the identities of a user, so it checks and audits the client
 * like any other.
 */
class LocalIo implements SessionIo {
  /** The node answers no more requests while the client has not taken so many bytes. */
  private static final long UNREAD_BYTES_MAX = 1 << 20;

  private static final long SHORT_MESSAGE_BYTES = 32;

  private final QuorateServer server;
  private final EventLoop loop;
  private final FairScheduler.UserQueue userQueue;
  private final User user;
  private final LongSupplier connectionIds;

  LocalIo(QuorateServer server, FairScheduler scheduler, User user, LongSupplier connectionIds) {
    this.server = server;
    loop = scheduler.loop();
    userQueue = scheduler.of(user);
    this.user = user;
    this.connectionIds = connectionIds;
  }

  @Override
  public void execute(Runnable task) {
    userQueue.execute(task);
  }

  @Override
  public Runnable schedule(long delayNanos, Runnable task) {
    try {
      return userQueue.after(Duration.ofNanos(delayNanos), task)::close;
    } catch (RejectedExecutionException e) {
      return () -> {};
    }
  }

  /** The server decides when the JVM ends. */
  @Override
  public Runnable keepJvmAlive(String why) {
    return () -> {};
  }

  @Override
  public boolean inThread() {
    return loop.inEventLoop();
  }

  @Override
  public boolean isEnding() {
    return loop.isShuttingDown();
  }

  /** The other clients still need the thread. */
  @Override
  public void shutDown() {}

  @Override
  public Link connect(String address, Events events) {
    ServerSide connection = new ServerSide(events);
    server.post(node -> node.requests().opened(connection));
    connection.tell(events::up);
    return new Link() {
      @Override
      public void write(ClientMessage message) {
        int bytes = Math.toIntExact(bytesOf(message));
        connection.post(requests -> requests.received(connection, message, bytes));
      }

      @Override
      public void flush() {}

      @Override
      public void read(boolean wanted) {}

      @Override
      public void close() {
        connection.end();
      }
    };
  }

  /** Estimates the size of a message, for the limits of its user. */
  private static long bytesOf(ClientMessage message) {
    if (message instanceof ClientMessage.Write write) {
      return write.op().bytes();
    }
    if (message instanceof ClientMessage.Read read) {
      return read.op().bytes();
    }
    return SHORT_MESSAGE_BYTES
        + (message instanceof ClientMessage.AddWatch watch ? watch.path().length() : 0);
  }

  /** The connection as the node sees it. */
  private final class ServerSide implements ClientConnection {
    private final long id = connectionIds.getAsLong();
    private final String address = user.address();
    private final List<Identity> verified =
        user.identities().equals(List.of(AuthConfig.SERVER)) ? user.identities() : user.verified();
    private final AtomicLong unreadBytes = new AtomicLong();
    private final Events events;

    /** Confined to the node thread. */
    private boolean ended;

    ServerSide(Events events) {
      this.events = events;
    }

    void post(Consumer<RequestAdmission> call) {
      server.post(
          node -> {
            if (!ended) {
              call.accept(node.requests());
            }
          });
    }

    void end() {
      post(
          requests -> {
            ended = true;
            requests.closed(this);
          });
    }

    void tell(Runnable event) {
      try {
        execute(
            () -> {
              event.run();
              events.idle();
            });
      } catch (RejectedExecutionException e) {
        end(); // the API is closed
      }
    }

    @Override
    public boolean isListening() {
      return !ended;
    }

    @Override
    public long id() {
      return id;
    }

    @Override
    public String remoteAddress() {
      return address + " (" + user.via() + ")";
    }

    @Override
    public String hostAddress() {
      return address;
    }

    @Override
    public List<Identity> verifiedIdentities() {
      return verified;
    }

    @Override
    public boolean takesMore() {
      return unreadBytes.get() < UNREAD_BYTES_MAX;
    }

    @Override
    public void taken(int bytes) {}

    @Override
    public void send(ServerMessage message) {
      long bytes = message instanceof ServerMessage.Response answer ? answer.result().bytes() : 0;
      unreadBytes.addAndGet(bytes);
      tell(
          () -> {
            long before = unreadBytes.getAndAdd(-bytes);
            if (before >= UNREAD_BYTES_MAX && before - bytes < UNREAD_BYTES_MAX) {
              post(requests -> requests.resumed(this));
            }
            events.received(message);
          });
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
      end();
      tell(() -> events.down("closed by the server"));
    }
  }
}
