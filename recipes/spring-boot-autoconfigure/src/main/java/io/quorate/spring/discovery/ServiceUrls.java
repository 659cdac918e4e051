package io.quorate.spring.discovery;

import io.quorate.recipes.discovery.Instance;
import java.net.URI;
import java.util.Objects;

/** URLs whose host is the name of a service. */
final class ServiceUrls {
  private ServiceUrls() {}

  /** Returns the name of the service that a URL such as {@code http://pay/orders} calls. */
  static String serviceOf(URI url) {
    // URI has no host if the name contains an underscore.
    String service = url.getHost() != null ? url.getHost() : url.getAuthority();
    if (service == null) {
      throw new IllegalArgumentException(
          "Expected a URL with the name of a service, such as http://pay/orders, found " + url);
    }
    return service;
  }

  /** Returns the URL of a call at one instance. */
  static URI at(Instance instance, URI url) {
    URI base = instance.uri();
    return URI.create(
        "%s://%s%s%s%s"
            .formatted(
                // A caller that asks for TLS must never send plain text.
                "https".equalsIgnoreCase(url.getScheme()) ? "https" : base.getScheme(),
                base.getRawAuthority(),
                Objects.requireNonNullElse(base.getRawPath(), "").replaceAll("/$", ""),
                url.getRawPath(),
                url.getRawQuery() == null ? "" : "?" + url.getRawQuery()));
  }
}
