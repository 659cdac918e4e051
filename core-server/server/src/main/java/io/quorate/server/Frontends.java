package io.quorate.server;

import io.quorate.server.admin.WebConsole;
import io.quorate.server.transport.client.ClientProtocol;
import io.quorate.server.transport.client.HttpProtocol;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.ServiceLoader;

/**
 * The parts of a server that live in other modules. {@link QuorateServer} finds them with a {@link
 * ServiceLoader}, and starts and closes them. ZooKeeper's protocol needs no access to the server,
 * so its interface is {@link ClientProtocol.Factory}.
 *
 * <p>A direct dependency would be a cycle: most frontends use the recipes, whose tests need a
 * server.
 */
public final class Frontends {
  private Frontends() {}

  /** Serves the HTTP API at the client port. */
  public interface Http {
    HttpProtocol start(QuorateServer server);
  }

  /** Serves the web console at the admin port. It starts after the HTTP API. */
  public interface Console {
    WebConsole start(QuorateServer server);
  }

  /** Answers DNS queries at {@code dns.port}. It starts after the HTTP API. */
  public interface Dns {
    /**
     * @throws java.io.UncheckedIOException if the port cannot be opened
     */
    Port start(QuorateServer server);
  }

  /** An open port of a frontend. */
  public interface Port extends AutoCloseable {
    InetSocketAddress address();

    /** Returns why the port cannot answer yet; empty if it can. */
    String whyNotReady();

    @Override
    void close();
  }

  /** Returns a frontend; empty if its module is not on the class path. */
  static <T> Optional<T> find(Class<T> type) {
    return ServiceLoader.load(type, Frontends.class.getClassLoader()).findFirst();
  }
}
