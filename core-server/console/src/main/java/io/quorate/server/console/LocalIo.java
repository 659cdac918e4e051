package io.quorate.server.console;

import io.quorate.client.connection.ClientIo;
import io.quorate.client.connection.ConnectionSecurity;
import io.quorate.data.Identity;
import io.quorate.protocol.NativeCodec;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.QuorateServer;
import io.quorate.server.request.ClientConnection;
import io.quorate.server.request.RequestAdmission;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Connects a client with the node of this server, without a socket. The node sees the address and
 * the identities of a user, so it checks and audits the client like any other.
 */
final class LocalIo extends ClientIo {
  private final QuorateServer server;
  private final User user;
  private final LongSupplier connectionIds;

  LocalIo(QuorateServer server, User user, LongSupplier connectionIds) {
    super("quorate-" + server.id() + "-console-client", ConnectionSecurity.NONE);
    this.server = server;
    this.user = user;
    this.connectionIds = connectionIds;
  }

  @Override
  public Link connect(String address, Events events) {
    ServerSide connection = new ServerSide(events);
    server.post(node -> node.requests().opened(connection));
    connection.tell(events::up);
    return new Link() {
      @Override
      public void write(ClientMessage message) {
        int bytes = NativeCodec.encode(message).length;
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

  /** The connection as the node sees it. */
  private final class ServerSide implements ClientConnection {
    private final long id = connectionIds.getAsLong();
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
        end(); // the client is closed
      }
    }

    @Override
    public long id() {
      return id;
    }

    @Override
    public String remoteAddress() {
      return hostAddress() + " (console)";
    }

    @Override
    public String hostAddress() {
      return user.address();
    }

    @Override
    public List<Identity> verifiedIdentities() {
      return user.verified();
    }

    @Override
    public void taken(int bytes) {}

    @Override
    public void send(ServerMessage message) {
      tell(() -> events.received(message));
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
