package io.quorate.server.transport.client;

import io.quorate.server.admin.MonitorPage;
import io.quorate.server.web.HttpProblem;
import org.jspecify.annotations.Nullable;

/** The HTTP pages for the monitors of another system. Thread-safe. */
public interface Monitors {
  /** For a protocol without such pages. */
  Monitors NONE = new Monitors() {};

  /** Returns the page for a path at the admin port; null if the path is not one of these. */
  default @Nullable MonitorPage atAdminPort(String path) {
    return null;
  }

  /** Returns the page for any path at the port for metrics. */
  default MonitorPage atMetricsPort(String path) {
    return MonitorPage.of(
        HttpProblem.Code.NO_SUCH_ENDPOINT.because("This port serves only /metrics.").response());
  }
}
