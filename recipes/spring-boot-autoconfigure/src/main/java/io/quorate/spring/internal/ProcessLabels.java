package io.quorate.spring.internal;

import java.util.Map;
import java.util.TreeMap;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** The labels by which the stages of a rollout choose this process. For the starter's own use. */
public final class ProcessLabels {
  private ProcessLabels() {}

  public static Map<String, String> of(Environment environment) {
    Map<String, String> labels = new TreeMap<>();
    String zone = environment.getProperty("quorate.registration.zone", "");
    if (!zone.isEmpty()) {
      labels.put("zone", zone);
    }
    Binder.get(environment)
        .bind("quorate.labels", Bindable.mapOf(String.class, String.class))
        .ifBound(labels::putAll);
    return labels;
  }
}
