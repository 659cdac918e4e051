package io.quorate.client;

import io.quorate.client.connection.ClientIo;
import io.quorate.client.connection.ConnectionSecurity;
import io.quorate.client.connection.ServerAddress;
import io.quorate.client.connection.SessionIo;
import io.quorate.data.internal.ServerStatus;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Asks one server for its status, on a separate connection with its own I/O thread. */
final class StatusRequest implements SessionIo.Events {
  private static final long XID = 1;

  private final InetSocketAddress server;
  private final OptionalInt member;
  private final ClientIo io;
  private final CompletableFuture<ServerStatus> future = new CompletableFuture<>();
  private SessionIo.@Nullable Link link;

  private StatusRequest(InetSocketAddress server, OptionalInt member, ConnectionSecurity security) {
    this.server = server;
    this.member = member;
    io = new ClientIo("quorate-status", security);
  }

  static CompletableFuture<ServerStatus> send(
      InetSocketAddress server, OptionalInt member, ConnectionSecurity security, Duration timeout) {
    StatusRequest request = new StatusRequest(server, member, security);
    request.io.execute(() -> request.start(timeout));
    return request.future;
  }

  private void start(Duration timeout) {
    link = io.connect(server, this);
    var unused =
        io.schedule(
            timeout.toNanos(), () -> down("no answer within " + timeout.toMillis() + " ms"));
  }

  @Override
  public void up() {
    SessionIo.Link to = link;
    if (to != null) {
      to.write(new ClientMessage.StatusQuery(XID, member));
      to.flush();
    }
  }

  @Override
  public void received(ServerMessage message) {
    if (message instanceof ServerMessage.Status answer) {
      ServerStatus status = answer.status();
      if (member.orElse(status.serverId()) == status.serverId()) {
        future.complete(status);
        end();
      } else {
        down("its release cannot ask other members");
      }
    } else if (message instanceof ServerMessage.Refused refused) {
      down(refused.code() + ": " + refused.reason());
    } else {
      down("unexpected answer " + message.getClass().getSimpleName());
    }
  }

  @Override
  public void idle() {}

  @Override
  public void down(String cause) {
    ServerAddress name = new ServerAddress(server.getHostString(), server.getPort());
    future.completeExceptionally(new UnavailableException("no status from " + name + ": " + cause));
    end();
  }

  /** The end of the I/O thread alone does not always close the socket. */
  private void end() {
    if (link != null) {
      link.close();
    }
    io.shutDown();
  }
}
