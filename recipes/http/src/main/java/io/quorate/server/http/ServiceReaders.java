package io.quorate.server.http;

import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.data.Identity;
import io.quorate.recipes.discovery.internal.Balancer;
import io.quorate.recipes.discovery.internal.Callers;
import io.quorate.server.base.NodeClock;
import io.quorate.server.statemachine.StateView;
import io.quorate.server.threads.Threads;
import io.quorate.server.web.User;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reports the users that read a service as its callers, so that drains leave them time.
 *
 * <p>A report uses the client of its user, with that user's permissions, quotas and rate limits.
 * Further reads write nothing, and no report displaces another.
 */
final class ServiceReaders {
  static final int SERVICES_PER_USER_MAX = 64;
  private static final int READERS_MAX = 10_000;

  private static final Duration IDLE_MAX = Duration.ofMinutes(1);
  private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(1);

  private final LocalClients clients;
  private final NodeClock clock;

  /** By user and by the path of the service. */
  private final Map<User, Map<String, Reader>> readers = new HashMap<>();

  private int count;

  private static final class Reader {
    int requests;
    long lastNanos;

    /** The client that keeps the report. {@link LocalClients} can replace it. */
    @Nullable QuorateClient client;

    Subscription report = () -> {};
  }

  ServiceReaders(FairScheduler scheduler, LocalClients clients, NodeClock clock) {
    this.clients = clients;
    this.clock = clock;
    var unused = Threads.every(scheduler.loop(), SWEEP_INTERVAL, this::withdrawIdle);
  }

  /**
   * Notes a request for the instances of a service. The caller closes the result at its end.
   *
   * @param follows whether it waits for changes. A single read of an unknown service does not
   *     count, so that a typing error raises no alert
   */
  Subscription begin(User user, String path, boolean follows) {
    Reader reader = readerOf(user, path);
    if (reader == null) {
      return () -> {};
    }
    QuorateClient client = clients.of(user);
    if (!client.equals(reader.client)) {
      reader.requests++;
      var unused =
          client
              .existsAsync(path)
              .whenComplete(
                  (stat, refusal) -> {
                    end(reader);
                    if (refusal == null
                        && (follows || stat.isPresent())
                        && !client.equals(reader.client)) {
                      reader.report.close();
                      reader.client = client;
                      reader.report =
                          Callers.announce(
                              client,
                              path,
                              "HTTP client " + Identity.authorOf(user.identities()),
                              Balancer.UNCOUNTED_CALLS);
                    }
                  });
    }
    reader.requests++;
    return () -> end(reader);
  }

  private void end(Reader reader) {
    reader.requests--;
    reader.lastNanos = clock.monotonicNanos();
  }

  /** Returns null beyond the limits. */
  private @Nullable Reader readerOf(User user, String path) {
    Map<String, Reader> own = readers.getOrDefault(user, Map.of());
    Reader reader = own.get(path);
    if (reader == null
        && count < READERS_MAX
        && own.size() < SERVICES_PER_USER_MAX
        && StateView.canHaveHistory(path)) {
      reader = new Reader();
      readers.computeIfAbsent(user, any -> new HashMap<>()).put(path, reader);
      count++;
    }
    return reader;
  }

  private void withdrawIdle() {
    long now = clock.monotonicNanos();
    for (Map<String, Reader> own : readers.values()) {
      for (var each = own.values().iterator(); each.hasNext(); ) {
        Reader reader = each.next();
        if (reader.requests == 0
            && (reader.client == null || now - reader.lastNanos > IDLE_MAX.toNanos())) {
          each.remove();
          count--;
          reader.report.close();
        }
      }
    }
    readers.values().removeIf(Map::isEmpty);
  }
}
