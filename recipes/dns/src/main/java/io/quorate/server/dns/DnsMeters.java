package io.quorate.server.dns;

import io.micrometer.core.instrument.Counter;
import io.quorate.server.QuorateServer;
import io.quorate.server.metrics.ServerMeters;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/** The meters of the DNS port. Thread-safe. */
final class DnsMeters {
  private final Map<Outcome, Counter> queries = new EnumMap<>(Outcome.class);
  private final Counter truncated;
  private final Counter evicted;

  DnsMeters(QuorateServer server, Supplier<Number> ageSeconds, Supplier<Number> problems) {
    ServerMeters meters = new ServerMeters(server.options().meters(), server.id());
    for (Outcome outcome : Outcome.values()) {
      queries.put(
          outcome,
          meters.counter(
              "quorate.server.dns.queries",
              "Received messages, by their outcome.",
              "outcome",
              outcome.name().toLowerCase(Locale.ROOT)));
    }
    truncated =
        meters.counter("quorate.server.dns.truncated", "Answers that had no room for all records.");
    evicted =
        meters.counter(
            "quorate.server.dns.evicted", "TCP connections that were closed for a new one.");
    meters.gauge(
        "quorate.server.dns.age.seconds",
        "Time since the records were last known to be current; +Inf before they are loaded.",
        ageSeconds);
    meters.gauge(
        "quorate.server.dns.incomplete",
        "Instances of exposed services that lack a record. The log says why.",
        problems);
  }

  void received(Outcome outcome) {
    Objects.requireNonNull(queries.get(outcome)).increment();
  }

  void truncated() {
    truncated.increment();
  }

  void evicted() {
    evicted.increment();
  }
}
