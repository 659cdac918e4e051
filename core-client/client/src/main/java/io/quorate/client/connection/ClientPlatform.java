package io.quorate.client.connection;

import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The clock, the random numbers, the network and the threads of a client.
 *
 * @param clock monotonic nanoseconds from any origin
 * @param random random bits for jitter
 * @param threads runs callbacks; null for threads of the client itself
 */
public record ClientPlatform(
    LongSupplier clock, LongSupplier random, SessionIo io, @Nullable Executor threads) {

  /** Returns the clock and the random numbers of the JVM, and connections through sockets. */
  public static ClientPlatform ofJvm(ConnectionSecurity security) {
    return ofJvm(new ClientIo("quorate-client", security));
  }

  /** Returns the clock and the random numbers of the JVM, and connections through {@code io}. */
  public static ClientPlatform ofJvm(SessionIo io) {
    return new ClientPlatform(
        System::nanoTime, () -> ThreadLocalRandom.current().nextLong(), io, null);
  }
}
