package io.quorate.client.internal;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateClientBuilder;
import io.quorate.client.UnavailableException;
import io.quorate.client.connection.ClientPlatform;
import io.quorate.client.connection.ConnectionSecurity;
import io.quorate.client.connection.ServerAddress;
import io.quorate.data.internal.ServerStatus;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The functions of a builder for tools and tests. Get it from {@link QuorateClientBuilder#spi}.
 *
 * <p>A request for the status uses the builder's TLS settings, login and request timeout. It needs
 * no session, and works without a majority.
 */
public interface BuilderSpi {
  /** Reads the status of the server at {@code host:port}, without TLS and without a login. */
  static CompletableFuture<ServerStatus> statusAsync(String server, Duration timeout) {
    ServerAddress address = ServerAddress.parse(server);
    BuilderSpi spi = QuorateClient.builder(server).requestTimeout(timeout).spi();
    return spi.statusAsync(InetSocketAddress.createUnresolved(address.host(), address.port()));
  }

  /** Reads the status of one server. An unresolved address is looked up in the background. */
  default CompletableFuture<ServerStatus> statusAsync(InetSocketAddress server) {
    return statusAsync(server, OptionalInt.empty());
  }

  /**
   * Reads the status of a member through another server, which asks the member over their own
   * connection. The future fails with {@link UnavailableException} if the member does not answer
   * within a second.
   *
   * @param via the server that passes the request on
   * @param serverId the id of the member; empty for that server itself
   */
  CompletableFuture<ServerStatus> statusAsync(InetSocketAddress via, OptionalInt serverId);

  /**
   * Replaces the clock, the network and the threads of the JVM.
   *
   * @param factory creates the platform for each client, from its TLS settings and its login
   */
  QuorateClientBuilder platform(Function<ConnectionSecurity, ClientPlatform> factory);
}
