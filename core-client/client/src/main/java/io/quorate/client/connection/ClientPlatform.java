package io.quorate.client.connection;

import java.security.SecureRandom;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The clock, the random numbers, the network and the threads of a client.
 *
 * @param clock monotonic nanoseconds from any origin
 * @param random random bits for jitter
 * @param secrets random bits that nobody can predict
 * @param threads runs callbacks; null for threads of the client itself
 */
public record ClientPlatform(
    LongSupplier clock,
    LongSupplier random,
    LongSupplier secrets,
    SessionIo io,
    @Nullable Executor threads) {
  /** Loads the JVM's generator of secrets only on demand, because that slows down a start. */
  public ClientPlatform(
      LongSupplier clock, LongSupplier random, SessionIo io, @Nullable Executor threads) {
    this(clock, random, () -> new SecureRandom().nextLong(), io, threads);
  }

  /** Returns an {@link ElapsedClock}, the random numbers of the JVM, and sockets. */
  public static ClientPlatform ofJvm(ConnectionSecurity security) {
    return new ClientPlatform(
        ElapsedClock.ofJvm(),
        () -> ThreadLocalRandom.current().nextLong(),
        new ClientIo("quorate-client", security),
        null);
  }

  /** Returns a platform for a client inside a server, whose clock must ignore the wall clock. */
  public static ClientPlatform ofJvm(SessionIo io) {
    return new ClientPlatform(
        System::nanoTime, () -> ThreadLocalRandom.current().nextLong(), io, null);
  }
}
