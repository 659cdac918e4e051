package io.quorate.server.admin;

import io.quorate.data.internal.ServerStatus;
import io.quorate.server.base.NodeClock;
import io.quorate.server.status.HealthFinding;
import io.quorate.server.status.HealthFinding.Severity;
import io.quorate.server.status.HealthRules;
import io.quorate.server.status.NodeStatus;
import io.quorate.server.status.Observation;
import io.quorate.server.status.Vitals;
import java.util.Comparator;
import java.util.List;

/** Words the findings of {@link HealthRules} as the answers of {@code /live} and {@code /ready}. */
final class Probes {
  private final NodeStatus node;
  private final ServerStatus status;
  private final Vitals vitals;

  /** The answer to a probe, with its reason in one line. */
  record Verdict(boolean ok, String reason) {}

  /**
   * @param logBusyNanos duration of the log thread's present operation so far; 0 if it is idle
   */
  Probes(NodeStatus node, long logBusyNanos, NodeClock clock) {
    this.node = node;
    status = node.toServerStatus(clock);
    vitals = node.toVitals(clock, logBusyNanos);
  }

  /** Returns whether the process makes progress. */
  Verdict live() {
    return verdict(Severity.NOT_LIVE, "live");
  }

  /** Returns whether clients should connect. */
  Verdict ready() {
    String shortage = node.more().shortage();
    return verdict(Severity.NOT_READY, shortage.isEmpty() ? "ready" : "ready, but " + shortage);
  }

  private Verdict verdict(Severity failing, String success) {
    return HealthRules.findings(List.of(Observation.of("this server", status, vitals))).stream()
        .filter(finding -> finding.isAtLeast(failing))
        .min(Comparator.comparing(HealthFinding::kind))
        .map(finding -> new Verdict(false, reason(finding)))
        .orElse(new Verdict(true, success));
  }

  private String reason(HealthFinding finding) {
    return switch (finding.kind()) {
      case NODE_HANGS, NODE_STALLS ->
          "the node thread has made no progress for " + vitals.turnAgeMillis() + " ms";
      case NOT_SERVING -> "not serving: " + status.reason();
      case WRITES_HELD -> "alarm: " + node.more().alarm();
      case LAGS ->
          "lags %d commands behind leader %d, not up to date for %d ms"
              .formatted(status.lagCommands(), status.leaderId(), status.lagMillis());
      default -> finding.text();
    };
  }
}
