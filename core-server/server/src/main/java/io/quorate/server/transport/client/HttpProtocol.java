package io.quorate.server.transport.client;

import io.netty.channel.ChannelHandler;

/** The HTTP API, as the client port sees it. It lives in a module above the recipes. */
public interface HttpProtocol extends AutoCloseable {
  /** Returns the handler for a connection that begins like an HTTP request. */
  ChannelHandler connection(ClientPort port, Admission admission);

  /** Loads what the first request needs. Otherwise that request would wait for a second. */
  void prepare();

  @Override
  void close();
}
