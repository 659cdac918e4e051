package io.quorate.samples.benchmark;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLContext;
import org.conscrypt.Conscrypt;
import org.jspecify.annotations.Nullable;

/**
 * The clients of a {@link Swarm}. Reads an {@link Order} from each line, and answers with a number.
 * Each client has an ephemeral znode and watches one value.
 */
final class SwarmMain {
  static final Duration SESSION_TIMEOUT = Duration.ofSeconds(10);
  static final String ROOT = "/swarm";
  static final String WATCHED = "/swarm-config";
  static final int DATA_BYTES = 200;

  /** On a single I/O thread, the clients of a killed server would mostly wait for each other. */
  static final int THREADS = 2;

  /**
   * The TLS of all clients; null for plain text. It uses BoringSSL, because two threads do the
   * handshakes of thousands of machines. Those of JDK 17 take 3 ms each, and the swarm would
   * measure its own threads. The servers keep their default TLS.
   */
  static final @Nullable SSLContext TLS =
      TlsChannel.context(() -> Conscrypt.newProviderBuilder().provideTrustManager(true).build());

  /** One such part of the fleet starts at a time, as in a rolling deployment. */
  private static final int PARTS = 15;

  private static final Duration WAIT_MAX = Duration.ofMinutes(3);

  /** Clients that have noticed the kill can be back before the others have noticed it. */
  private static final Duration QUIET = Duration.ofSeconds(2);

  enum Order {
    /** Answers with the seconds until all clients have registered. */
    REGISTER,
    /** Waits for longer than a session timeout. Answers with the sessions lost so far. */
    REST,
    START_CLOCK,
    /** Answers with the seconds on the clock when the last client has got its connection. */
    COME_BACK
  }

  /** Starts clients. They report to the {@link Census}. */
  interface Clients {
    void start(int number);
  }

  /** Counts the states of the clients. A client no longer counts after it has lost its session. */
  static final class Census {
    private final AtomicInteger registered = new AtomicInteger();
    private final AtomicInteger connected = new AtomicInteger();
    private final AtomicInteger lost = new AtomicInteger();
    private volatile long changedNanos;

    /** A client has its znode and its watch, or has lost its session before. */
    void registered() {
      registered.incrementAndGet();
    }

    void connected(boolean isConnected) {
      changedNanos = System.nanoTime();
      connected.addAndGet(isConnected ? 1 : -1);
    }

    /** The servers have ended the session of a disconnected client, or it has given up. */
    void lost() {
      changedNanos = System.nanoTime();
      lost.incrementAndGet();
    }
  }

  private final Census census = new Census();
  private final int size;
  private final Clients clients;
  private long clockNanos;

  private SwarmMain(Side side, String servers, int size) throws IOException, InterruptedException {
    this.size = size;
    clients =
        side == Side.QUORATE || side == Side.QUORATE_TLS
            ? new QuorateSwarm(servers, census)
            : new ZooKeeperSwarm(List.of(servers.split(",", -1)), census);
  }

  /** Arguments: the side, the connect string and the number of clients. */
  public static void main(String... args) throws IOException, InterruptedException {
    try (BufferedReader orders =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
      SwarmMain swarm = new SwarmMain(Side.valueOf(args[0]), args[1], Integer.parseInt(args[2]));
      for (String order = orders.readLine(); order != null; order = orders.readLine()) {
        System.out.println(swarm.obey(Order.valueOf(order)));
      }
    }
  }

  private double obey(Order order) {
    return switch (order) {
      case REGISTER -> register();
      case REST -> {
        long endNanos = System.nanoTime() + SESSION_TIMEOUT.plus(QUIET).toNanos();
        await(
            "a connection for each client", () -> System.nanoTime() - endNanos > 0 && areAllBack());
        yield census.lost.get();
      }
      case START_CLOCK -> {
        clockNanos = System.nanoTime();
        census.changedNanos = clockNanos;
        yield 0;
      }
      case COME_BACK -> {
        await("a client that notices the kill", () -> census.changedNanos != clockNanos);
        await("a connection for each client", this::areAllBack);
        yield (census.changedNanos - clockNanos) / 1e9;
      }
    };
  }

  private double register() {
    long startNanos = System.nanoTime();
    for (int i = 0; i < size; i++) {
      int started = i;
      await("a registration", () -> started - census.registered.get() < Math.max(1, size / PARTS));
      clients.start(i);
    }
    await("all registrations", () -> census.registered.get() == size);
    return (System.nanoTime() - startNanos) / 1e9;
  }

  private boolean areAllBack() {
    return census.connected.get() + census.lost.get() == size
        && System.nanoTime() - census.changedNanos > QUIET.toNanos();
  }

  private void await(String what, BooleanSupplier condition) {
    long endNanos = System.nanoTime() + WAIT_MAX.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - endNanos > 0) {
        throw new IllegalStateException(
            "Expected %s, but of %d clients %s have registered, %s are connected and %s are lost."
                .formatted(what, size, census.registered, census.connected, census.lost));
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
    }
  }
}
