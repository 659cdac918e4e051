package io.quorate.server.transport.client;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.EventLoop;
import io.quorate.tls.Reloadable;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Serves the clients of another system on the client port. */
@FunctionalInterface
public interface ClientProtocol {
  /** Serves no connection. */
  ClientProtocol NONE = (firstByte, port, channel, admission) -> null;

  /** Creates the protocol at the start of a server, and again after each rebuild of its state. */
  interface Factory {
    ClientProtocol start(ServerInfo info);
  }

  /**
   * Creates the handler for a connection; null if no connection of this protocol begins with that
   * byte.
   */
  @Nullable ChannelHandler connection(
      int firstByte, ClientPort port, Channel channel, Admission admission);

  /** Returns the files with which this protocol verifies logins, for the server to reload. */
  default List<Reloadable<?>> files() {
    return List.of();
  }

  /**
   * Creates the pages for the monitors of this system.
   *
   * @param loop the event loop of the port, on which the node can be asked
   */
  default Monitors monitors(ClientPort port, EventLoop loop) {
    return Monitors.NONE;
  }
}
