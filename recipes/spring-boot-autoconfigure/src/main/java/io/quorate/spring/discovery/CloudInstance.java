package io.quorate.spring.discovery;

import io.quorate.recipes.discovery.Instance;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.util.StringUtils;

/** An instance in the form of Spring Cloud. */
class CloudInstance extends DefaultServiceInstance {
  private final Instance instance;

  CloudInstance(String service, Instance instance) {
    super(
        instance.id(),
        service,
        instance.host(),
        instance.port(),
        instance.scheme().equals("https"),
        metadata(instance));
    this.instance = instance;
  }

  /** Spring Cloud LoadBalancer reads the zone and the weight from the metadata. */
  private static Map<String, String> metadata(Instance instance) {
    Map<String, String> metadata = new LinkedHashMap<>(instance.attributes());
    if (!instance.zone().isEmpty()) {
      metadata.putIfAbsent("zone", instance.zone());
    }
    metadata.putIfAbsent("weight", String.valueOf(instance.effectiveWeight()));
    return metadata;
  }

  /** Converts an instance of any registry. */
  static Instance toInstance(ServiceInstance other) {
    if (other instanceof CloudInstance ours) {
      return ours.instance;
    }
    Instance instance =
        Instance.at(other.getHost(), other.getPort()).scheme(other.isSecure() ? "https" : "http");
    if (StringUtils.hasText(other.getInstanceId())) {
      instance = instance.id(other.getInstanceId().replace('/', '-'));
    }
    return OwnInstance.withAttributes(
        instance, Objects.requireNonNullElse(other.getMetadata(), Map.of()));
  }

  @Override
  public URI getUri() {
    return instance.uri();
  }
}
