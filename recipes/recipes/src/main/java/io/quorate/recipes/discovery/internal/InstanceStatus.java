package io.quorate.recipes.discovery.internal;

import io.quorate.data.internal.Zxid;
import io.quorate.recipes.discovery.Health;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Instances;
import io.quorate.recipes.discovery.TrafficOverride;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * An instance as the console and the command line show it.
 *
 * @param process the name of its client; empty for other libraries
 * @param session in hexadecimal; empty if the instance has none
 * @param sinceMillis when the instance last changed its state, or went missing
 * @param preferred whether it gets calls
 * @param reason why it gets no calls or is unhealthy, and the operator's override; can be empty
 */
public record InstanceStatus(
    String service,
    Instance instance,
    String process,
    String session,
    long sinceMillis,
    boolean missing,
    boolean preferred,
    String reason,
    @Nullable TrafficOverride override) {

  /** Describes an instance of the service with this name. */
  public static InstanceStatus of(String service, Instances.Entry entry, boolean preferred) {
    long session = entry.stat().ephemeralOwner();
    return new InstanceStatus(
        service,
        entry.instance(),
        entry.process(),
        session == 0 ? "" : Zxid.format(session),
        entry.sinceMillis(),
        entry.missing(),
        preferred,
        reasonOf(entry, preferred),
        entry.override());
  }

  private static String reasonOf(Instances.Entry entry, boolean preferred) {
    Instance instance = entry.instance();
    TrafficOverride override = entry.override();
    List<String> reasons = new ArrayList<>();
    if (entry.missing()) {
      reasons.add("missing: it has crashed, or cannot reach the servers");
    }
    if (instance.health() != Health.UP) {
      reasons.add(healthOf(instance));
    }
    if (instance.draining() && (override == null || !override.draining())) {
      reasons.add("draining by itself");
    }
    if (instance.weight() == 0 && !preferred) {
      reasons.add("weight 0");
    }
    if (override != null) {
      reasons.add(describe(override));
    }
    return String.join("; ", reasons);
  }

  /** Returns a text such as {@code down: db fails}. */
  public static String healthOf(Instance instance) {
    String reason = instance.attributes().getOrDefault(Instance.HEALTH_REASON, "");
    return instance.health().name().toLowerCase(Locale.ROOT)
        + (reason.isEmpty() ? "" : ": " + reason);
  }

  /** Returns a text such as {@code drained by user:ann: heap dump}. */
  public static String describe(TrafficOverride it) {
    String change =
        it.weight() == null ? "drained" : it.draining() ? "drained and weight set" : "weight set";
    return change + " by " + it.author() + (it.reason().isEmpty() ? "" : ": " + it.reason());
  }
}
