package io.quorate.server.admin;

import io.quorate.server.base.NodeClock;
import io.quorate.server.config.UserRole;
import io.quorate.server.json.JsonLine;
import io.quorate.server.status.NodeStatus;
import io.quorate.server.web.HttpProblem;
import io.quorate.server.web.Response;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The pages {@code /live}, {@code /ready}, {@code /metrics} and {@code /status}. Thread-safe. */
public final class AdminPages {
  public static final String TEXT = "text/plain; charset=utf-8";
  public static final String JSON = "application/json";

  /** Text format of Prometheus. */
  public static final String PROMETHEUS = "text/plain; version=0.0.4; charset=utf-8";

  private static final int OK = 200;

  private static final int UNAVAILABLE = 503;

  private final Supplier<NodeStatus> status;
  private final LongSupplier logBusyNanos;
  private final NodeClock clock;
  private final @Nullable Supplier<String> metrics;
  private final Function<String, @Nullable MonitorPage> monitors;
  private final Supplier<String> whyFrontendWaits;

  /**
   * @param status newest status of the node; must not wait for the node
   * @param logBusyNanos duration of the log thread's present operation so far; 0 if it is idle
   * @param metrics in the text format of Prometheus; null without a registry for it
   * @param monitors returns the page of another system for a path; null leaves the path to this
   *     server's own pages
   * @param whyFrontendWaits returns why a frontend cannot answer; empty if all can
   */
  public AdminPages(
      Supplier<NodeStatus> status,
      LongSupplier logBusyNanos,
      NodeClock clock,
      @Nullable Supplier<String> metrics,
      Function<String, @Nullable MonitorPage> monitors,
      Supplier<String> whyFrontendWaits) {
    this.whyFrontendWaits = whyFrontendWaits;
    this.monitors = monitors;
    this.status = status;
    this.logBusyNanos = logBusyNanos;
    this.clock = clock;
    this.metrics = metrics;
  }

  @Nullable MonitorPage monitorPage(String path) {
    return monitors.apply(path);
  }

  /** Returns the role that a path needs. A new page is protected unless this method opens it. */
  static UserRole roleFor(String path) {
    return switch (path) {
      case "/live", "/ready" -> UserRole.NONE;
      case BackupPage.PATH, BackupPage.SAVED_PATH -> UserRole.OPERATOR;
      default -> UserRole.VIEWER;
    };
  }

  Response page(String path) {
    Supplier<String> scrape = metrics;
    switch (path) {
      case "/live":
        return verdict(probes().live());
      case "/ready":
        return verdict(ready());
      case "/status":
        return new Response(OK, JSON, JsonLine.of(status.get().toServerStatus(clock)) + "\n");
      case "/metrics":
        if (scrape == null) {
          throw HttpProblem.Code.NO_SUCH_ENDPOINT.because(
              "This server has no registry for Prometheus.");
        }
        return new Response(OK, PROMETHEUS, scrape.get());
      default:
        throw HttpProblem.Code.NO_SUCH_ENDPOINT.because(
            "This port has /live, /ready, /metrics, /status and /backup.");
    }
  }

  /** Returns why {@code /ready} fails; empty if it succeeds. */
  public String whyNotReady() {
    Probes.Verdict verdict = ready();
    return verdict.ok() ? "" : verdict.reason();
  }

  private Probes.Verdict ready() {
    Probes.Verdict ofNode = probes().ready();
    String reason = whyFrontendWaits.get();
    return ofNode.ok() && !reason.isEmpty() ? new Probes.Verdict(false, reason) : ofNode;
  }

  private Probes probes() {
    return new Probes(status.get(), logBusyNanos.getAsLong(), clock);
  }

  private static Response verdict(Probes.Verdict verdict) {
    return new Response(verdict.ok() ? OK : UNAVAILABLE, TEXT, verdict.reason() + "\n");
  }
}
