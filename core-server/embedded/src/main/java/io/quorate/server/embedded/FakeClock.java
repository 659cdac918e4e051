package io.quorate.server.embedded;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateClientBuilder;
import io.quorate.client.Subscription;
import io.quorate.client.connection.ClientPlatform;
import io.quorate.client.connection.ConnectionSecurity;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A clock for tests that can skip time.
 *
 * <p>Clients from {@link #clientBuilder} use it. You can also pass it to code that takes a {@link
 * Clock}. To a client, a skip looks like a pause of its JVM, so a long skip makes it lose its
 * session. Use {@code EmbeddedEnsemble.advance} to let time pass without this effect. Thread-safe.
 */
public final class FakeClock extends Clock {
  private final AtomicLong aheadNanos = new AtomicLong();
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

  /** Creates a clock that shows the real time until the first skip. */
  public FakeClock() {}

  /**
   * Moves the clock forward.
   *
   * @param duration the time to skip
   * @throws IllegalArgumentException if the time is negative
   */
  public void skip(Duration duration) {
    if (duration.isNegative()) {
      throw new IllegalArgumentException("the clock can only move forward, found " + duration);
    }
    aheadNanos.addAndGet(duration.toNanos());
    listeners.forEach(Runnable::run);
  }

  /** {@return {@link System#nanoTime} plus all skipped time} */
  public long nanoTime() {
    return System.nanoTime() + aheadNanos.get();
  }

  @Override
  public Instant instant() {
    return Instant.now().plusNanos(aheadNanos.get());
  }

  @Override
  public ZoneId getZone() {
    return ZoneOffset.UTC;
  }

  @Override
  public Clock withZone(ZoneId zone) {
    InstantSource time = this::instant;
    return time.withZone(zone);
  }

  /**
   * {@return a builder for clients that use this clock}
   *
   * @param servers see {@link QuorateClient#builder}
   */
  public QuorateClientBuilder clientBuilder(String servers) {
    return QuorateClient.builder(servers).spi().platform(this::platform);
  }

  private ClientPlatform platform(ConnectionSecurity security) {
    SkippingIo io = new SkippingIo(security, this);
    return new ClientPlatform(
        this::nanoTime, () -> ThreadLocalRandom.current().nextLong(), io, null);
  }

  /** Calls the listener after each skip, on the same thread. */
  Subscription onSkip(Runnable listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }
}
