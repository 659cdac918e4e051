package io.quorate.server.dns;

import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.recipes.discovery.internal.Callers;
import io.quorate.server.QuorateServer;
import io.quorate.server.config.AuthConfig;
import io.quorate.server.config.DnsConfig;
import io.quorate.server.http.HttpApi;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reports DNS clients as callers of the services that they ask for, so that a drain outlasts their
 * caches.
 *
 * <p>A query only sets a flag. So any number of queries costs one session, and one znode for each
 * exposed service. Thread-safe.
 */
final class DnsCallers {
  private static final Duration IDLE_AFTER_TTL = Duration.ofMinutes(1);

  /** Covers the refresh of the zone, and a call that began with the last cached answer. */
  private static final Duration DELAY_AFTER_TTL = Duration.ofSeconds(1);

  private final QuorateServer server;
  private final Duration ttl;

  /** By both names of each service. Only the constructor changes the map. */
  private final Map<String, Demand> demands = new HashMap<>();

  private @Nullable QuorateClient client;

  private static final class Demand {
    volatile boolean isAsked;
    long askedNanos;
    @Nullable Subscription report;
  }

  DnsCallers(QuorateServer server) {
    this.server = server;
    DnsConfig config = server.config().dns();
    ttl = config.ttl();
    for (DnsConfig.Exposed exposed : config.exposed()) {
      Demand demand = new Demand();
      demands.put(config.nameOf(exposed), demand);
      demands.put(ServiceRecords.rfc2782(config.nameOf(exposed)), demand);
    }
  }

  /** Notes a query, without blocking. */
  void asked(String name) {
    Demand demand = demands.get(name);
    if (demand != null) {
      demand.isAsked = true;
    }
  }

  /** Files or withdraws the report about a service. */
  synchronized void update(ExposedService service) {
    Demand demand = Objects.requireNonNull(demands.get(service.name()));
    long now = server.options().clock().monotonicNanos();
    if (demand.isAsked) {
      demand.isAsked = false;
      demand.askedNanos = now;
      if (demand.report == null) {
        demand.report =
            Callers.announce(
                client(),
                service.path(),
                "DNS clients of server " + server.id(),
                ttl.plus(DELAY_AFTER_TTL));
      }
    }
    Subscription report = demand.report;
    if (report != null && now - demand.askedNanos > ttl.plus(IDLE_AFTER_TTL).toNanos()) {
      report.close();
      demand.report = null;
    }
  }

  /** It stops with the HTTP API and is never closed, because cached answers outlive this server. */
  private QuorateClient client() {
    if (client == null) {
      client =
          HttpApi.of(server)
              .localClient(AuthConfig.SERVER)
              .clientName("dns of server " + server.id())
              .build();
    }
    return client;
  }
}
