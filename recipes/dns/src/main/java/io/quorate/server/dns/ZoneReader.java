package io.quorate.server.dns;

import io.quorate.protocol.LogLimit;
import io.quorate.recipes.discovery.internal.ServiceZnodes;
import io.quorate.server.NodeReader;
import io.quorate.server.QuorateServer;
import io.quorate.server.config.DnsConfig;
import io.quorate.server.node.Node;
import io.quorate.server.request.ServerView;
import io.quorate.server.statemachine.StateView;
import io.quorate.server.status.NodeStatus;
import io.quorate.server.threads.Worker;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a {@link Zone} up to date. It reads views of the state, so it needs no session, and the
 * work of the node does not depend on the number of queries or instances. Thread-safe.
 */
final class ZoneReader implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ZoneReader.class);
  private static final Duration INTERVAL = Duration.ofMillis(200);

  private final QuorateServer server;
  private final DnsConfig config;
  private final Worker worker;
  private final DnsCallers callers;
  private final LogLimit warnings = new LogLimit(10, TimeUnit.MINUTES.toNanos(1));
  private volatile @Nullable Copy copy;
  private volatile int problemCount;
  private volatile DnsMeters meters;

  // Confined to the worker.
  private List<ExposedService> services;
  private final Map<String, Map<String, List<Zone.Entry>>> records = new HashMap<>();
  private List<String> problems = List.of();
  private long nodeStartedNanos;
  private boolean wasStale;

  /**
   * @param currentNanos when the zone was last known to contain all committed changes
   */
  private record Copy(Zone zone, long zxid, long currentNanos) {}

  /**
   * An answer of the node.
   *
   * @param state null if the state is not current
   */
  private record NodeReply(@Nullable StateView state, NodeStatus.Detail status) {
    void close() {
      if (state != null) {
        state.close();
      }
    }
  }

  ZoneReader(QuorateServer server, DnsCallers callers) {
    this.callers = callers;
    this.server = server;
    config = server.config().dns();
    services = config.exposed().stream().map(this::serviceOf).toList();
    worker = new Worker("quorate-" + server.id() + "-dns-zone");
    nodeStartedNanos = server.status().more().startedNanos();
    meters = registerMeters();
  }

  private ExposedService serviceOf(DnsConfig.Exposed exposed) {
    String path = exposed.path();
    return new ExposedService(
        config.nameOf(exposed), path == null ? ServiceZnodes.pathOf(exposed.name()) : path);
  }

  private DnsMeters registerMeters() {
    return new DnsMeters(server, this::ageSeconds, () -> problemCount);
  }

  void start() {
    worker.every(INTERVAL, this::refresh);
  }

  /** Returns the zone; null if it is not loaded yet, or older than {@code dns.stale.max}. */
  @Nullable Zone zone() {
    Copy now = copy;
    return now == null || ageNanos(now) > config.staleMax().toNanos() ? null : now.zone();
  }

  /** Returns the meters. A rebuild of the server replaces them. */
  DnsMeters meters() {
    return meters;
  }

  private long ageNanos(Copy of) {
    return server.options().clock().monotonicNanos() - of.currentNanos();
  }

  private double ageSeconds() {
    Copy now = copy;
    return now == null ? Double.POSITIVE_INFINITY : ageNanos(now) / 1e9;
  }

  private void refresh() {
    NodeReply reply = askNode();
    if (reply != null) {
      try (StateView state = reply.state()) {
        if (reply.status().startedNanos() != nodeStartedNanos) {
          nodeStartedNanos = reply.status().startedNanos();
          startOver();
        }
        if (state != null) {
          read(state, reply.status().caughtUpNanos());
          services.forEach(callers::update);
        }
      }
    }
    logStaleness();
  }

  /** A rebuild removes the meters, and replaces a state that may have been wrong. */
  private void startOver() {
    meters = registerMeters();
    services = config.exposed().stream().map(this::serviceOf).toList();
    records.clear();
  }

  private @Nullable NodeReply askNode() {
    try {
      return NodeReader.read(server, ZoneReader::replyOf, NodeReply::close);
    } catch (TimeoutException e) {
      return null;
    }
  }

  /** Runs on the node thread, in constant time. */
  private static NodeReply replyOf(Node node) {
    ServerView view = node.view();
    NodeStatus.Detail status = node.status().more();
    // A server that has not caught up since its start would show services as empty.
    boolean isCurrent =
        view.service() == ServerView.Service.ALL && status.caughtUpNanos() != status.startedNanos();
    return new NodeReply(isCurrent ? view.state().view() : null, status);
  }

  private void read(StateView state, long currentNanos) {
    Copy before = copy;
    if (before != null && before.zxid() == state.zxid() && !records.isEmpty()) {
      copy = new Copy(before.zone(), before.zxid(), currentNanos);
      return;
    }
    boolean changed = false;
    for (ExposedService service : services) {
      if (service.update(state) || !records.containsKey(service.name())) {
        changed = true;
        records.put(
            service.name(),
            ServiceRecords.of(service.name(), service.instances(), config.ttl().toSeconds()));
      }
    }
    Zone zone =
        before == null || changed ? new Zone(config.zone(), records.values()) : before.zone();
    if (changed) {
      noteProblems();
    }
    copy = new Copy(zone, state.zxid(), currentNanos);
  }

  private void noteProblems() {
    List<String> now = services.stream().flatMap(each -> each.problems().stream()).toList();
    Set<String> known = Set.copyOf(problems);
    for (String problem : now) {
      if (!known.contains(problem) && warnings.permits(System.nanoTime())) {
        LOG.warn(
            "DNS cannot show all instances: {}{} server={}",
            problem,
            warnings.suppressed(),
            server.id());
      }
    }
    problems = now;
    problemCount = now.size();
  }

  private void logStaleness() {
    boolean isStale = copy != null && zone() == null;
    if (isStale && !wasStale) {
      LOG.warn(
          "DNS answers SERVFAIL, because this server has not been up to date for {} s"
              + " (dns.stale.max). Run quorate status to see why. server={}",
          config.staleMax().toSeconds(),
          server.id());
    } else if (wasStale && !isStale) {
      LOG.info("DNS answers queries again; server={}", server.id());
    }
    wasStale = isStale;
  }

  @Override
  public void close() {
    worker.close();
  }
}
