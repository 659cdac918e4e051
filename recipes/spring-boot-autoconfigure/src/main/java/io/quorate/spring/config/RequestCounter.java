package io.quorate.spring.config;

import io.micrometer.common.KeyValue;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.transport.ReceiverContext;
import io.quorate.recipes.RequestCounts;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.Environment;

/**
 * Counts the HTTP requests of the application for the stages of a rollout. It reads Micrometer's
 * observations and no timer, because some registries reset their counts. Thread-safe.
 */
final class RequestCounter implements ObservationHandler<Observation.Context> {
  private final LongAdder served = new LongAdder();
  private final LongAdder failed = new LongAdder();
  private final String name;

  /** The probes of the actuator would make an idle process look busy. */
  private final String actuator;

  RequestCounter(Environment environment) {
    name =
        environment.getProperty(
            "management.observations.http.server.requests.name", "http.server.requests");
    actuator =
        environment
            .getProperty("management.endpoints.web.base-path", "/actuator")
            .replaceFirst("^/?$", "/health");
  }

  @Override
  public boolean supportsContext(Observation.Context context) {
    return context instanceof ReceiverContext;
  }

  @Override
  public void onStop(Observation.Context context) {
    if (name.equals(context.getName()) && !tag(context, "uri").startsWith(actuator)) {
      served.increment();
      failed.add(tag(context, "outcome").equals("SERVER_ERROR") ? 1 : 0);
    }
  }

  private static String tag(Observation.Context context, String key) {
    KeyValue tag = context.getLowCardinalityKeyValue(key);
    return tag == null ? "" : tag.getValue();
  }

  /** Returns null before the first request. */
  @Nullable RequestCounts counts() {
    RequestCounts now = new RequestCounts(served.sum(), failed.sum());
    return now.served() == 0 ? null : now;
  }
}
