package io.quorate.client;

import io.quorate.client.connection.SessionIo;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/** Creates real clients with a simulated clock, network and threads. */
public final class ClientOnPlatform {
  private ClientOnPlatform() {}

  /**
   * Returns a builder for a client.
   *
   * @param clock monotonic nanoseconds that start near 0
   * @param threads runs callbacks, but not on the calling thread
   */
  public static QuorateClientBuilder builder(
      String servers, LongSupplier clock, LongSupplier random, SessionIo io, Executor threads) {
    return new QuorateClientBuilder(
        servers, security -> new ClientPlatform(clock, random, io, threads));
  }
}
