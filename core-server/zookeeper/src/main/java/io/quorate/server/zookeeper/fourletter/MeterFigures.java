package io.quorate.server.zookeeper.fourletter;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.distribution.CountAtBucket;
import io.micrometer.core.instrument.distribution.HistogramSnapshot;
import io.micrometer.core.instrument.search.Search;
import io.quorate.server.transport.client.ServerInfo;
import java.lang.management.ManagementFactory;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads the meters of this server, and gives them ZooKeeper's names. Times are milliseconds. The
 * methods search the registry and ask the system, so they must not run on an event loop.
 * Thread-safe.
 */
final class MeterFigures {
  /** Quantiles describe the last one or two of these periods, or the time since the last scrape. */
  private static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final List<Double> QUANTILES = List.of(0.5, 0.9, 0.99);

  /**
   * @param name in ZooKeeper
   * @param meter without the prefix {@code quorate.server.}
   * @param tags that select among the meters with this name; their values are added
   */
  private record Source(String name, String meter, List<String> tags) {
    Source(String name, String meter, String... tags) {
      this(name, meter, List.of(tags));
    }
  }

  private static final List<Source> COUNTERS =
      List.of(
          new Source("looking_count", "election"),
          new Source("proposal_count", "proposals"),
          new Source("commit_count", "commands.committed"),
          new Source("diff_count", "synchronizations", "way", "diff"),
          new Source("snap_count", "synchronizations", "way", "snap"),
          new Source("digest_mismatches_count", "divergences"),
          new Source("connection_request_count", "connections.accepted"),
          new Source("connection_drop_count", "connections.closed"),
          new Source("connection_rejected", "connections.closed", "cause", "too_many"),
          new Source("sessionless_connections_expired", "connections.closed", "cause", "silent"),
          new Source("unsuccessful_handshake", "connections.closed", "cause", "tls"),
          new Source("large_requests_rejected", "connections.closed", "cause", "too_large"),
          new Source("auth_failed_count", "connections.closed", "cause", "login"),
          new Source("stale_sessions_expired", "sessions.ended", "how", "expiry"),
          new Source("revalidate_count", "sessions.attached"));

  private static final List<Source> SUMMARIES =
      List.of(
          new Source("fsynctime", "log.sync"),
          new Source("snapshottime", "snapshot.write"),
          new Source("startup_snap_load_time", "snapshot.load"),
          new Source("readlatency", "request.latency", "type", "read"),
          new Source("updatelatency", "request.latency", "type", "write"),
          new Source("commit_process_time", "apply"),
          new Source("election_time", "election"),
          new Source("unavailable_time", "election"));

  private final ServerInfo info;

  /** The histograms at the beginning of the previous window, and of this one. */
  private Map<String, HistogramSnapshot> older = Map.of();

  private Map<String, HistogramSnapshot> newer = Map.of();
  private long windowNanos = System.nanoTime();

  MeterFigures(ServerInfo info) {
    this.info = info;
  }

  private Search find(Source source) {
    return info.meters()
        .find("quorate.server." + source.meter())
        .tag("server", String.valueOf(info.config().serverId()))
        .tags(source.tags().toArray(String[]::new));
  }

  Map<String, Object> counters() {
    Map<String, Object> figures = new LinkedHashMap<>();
    for (Source source : COUNTERS) {
      Search meters = find(source);
      figures.put(
          source.name(),
          meters.counters().stream().mapToLong(counter -> (long) counter.count()).sum()
              + meters.timers().stream().mapToLong(Timer::count).sum());
    }
    figures.put("unrecoverable_error_count", 0); // such an error ends the process
    return figures;
  }

  Map<String, Object> gauges() {
    Map<String, Object> figures = new LinkedHashMap<>();
    if (ManagementFactory.getOperatingSystemMXBean()
        instanceof com.sun.management.UnixOperatingSystemMXBean unix) {
      figures.put("open_file_descriptor_count", unix.getOpenFileDescriptorCount());
      figures.put("max_file_descriptor_count", unix.getMaxFileDescriptorCount());
    }
    Gauge leads = find(new Source("", "role", "role", "leader")).gauge();
    TimeGauge age = find(new Source("", "leader.age")).timeGauge();
    if (leads != null && leads.value() > 0 && age != null) {
      figures.put("leader_uptime", (long) age.value(TimeUnit.MILLISECONDS));
    }
    return figures;
  }

  /** Returns all figures for {@code mntr}, which has four for each summary and never NaN. */
  Map<String, Object> forMonitor() {
    Map<String, Object> figures = gauges();
    figures.putAll(counters());
    histograms()
        .forEach(
            (name, times) -> {
              figures.put("avg_" + name, Latency.rounded(times.mean(TimeUnit.MILLISECONDS)));
              figures.put("max_" + name, (long) times.max(TimeUnit.MILLISECONDS));
              figures.put("cnt_" + name, times.count());
              figures.put("sum_" + name, (long) times.total(TimeUnit.MILLISECONDS));
            });
    return figures;
  }

  private Map<String, HistogramSnapshot> histograms() {
    Map<String, HistogramSnapshot> all = new LinkedHashMap<>();
    for (Source source : SUMMARIES) {
      Timer timer = find(source).timer();
      if (timer != null) {
        all.put(source.name(), timer.takeSnapshot());
      }
    }
    return all;
  }

  synchronized void writeSummaries(MetricsText text) {
    Map<String, HistogramSnapshot> now = histograms();
    if (System.nanoTime() - windowNanos > WINDOW_NANOS) {
      windowNanos = System.nanoTime();
      older = newer;
      newer = now;
    }
    now.forEach(
        (name, times) -> {
          text.type(name, "summary");
          for (double rank : QUANTILES) {
            text.sample(name, quantile(rank, times, older.get(name)), "quantile", rank);
          }
          text.sample(name + "_count", times.count());
          text.sample(name + "_sum", times.total(TimeUnit.MILLISECONDS));
        });
  }

  /** Returns an upper bound for a quantile of the times since {@code before}; NaN without any. */
  private static double quantile(
      double rank, HistogramSnapshot now, @Nullable HistogramSnapshot before) {
    long count = now.count() - (before == null ? 0 : before.count());
    if (count <= 0) {
      return Double.NaN;
    }
    CountAtBucket[] buckets = now.histogramCounts();
    for (int i = 0; i < buckets.length; i++) {
      double earlier = before == null ? 0 : before.histogramCounts()[i].count();
      if (buckets[i].count() - earlier >= rank * count) {
        return buckets[i].bucket(TimeUnit.MILLISECONDS);
      }
    }
    return now.max(TimeUnit.MILLISECONDS);
  }
}
