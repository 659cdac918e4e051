package io.quorate.recipes.discovery;

import io.quorate.recipes.discovery.internal.InstanceLimits;
import io.quorate.recipes.discovery.internal.InstanceUri;
import io.quorate.recipes.internal.Numbers;
import io.quorate.recipes.internal.znodes.RecipePaths;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * One instance of a service. Immutable: the methods with a parameter return a changed copy.
 *
 * @param id unique within the service, and a valid name of a znode
 * @param host name or address, without brackets. Empty only if Curator registered none
 * @param port 0 to 65535; 0 if Curator registered no valid one
 * @param scheme the scheme of {@link #uri}
 * @param zone where it runs; empty if unknown
 * @param weight its share of the work, relative to the others. With 0, it gets work only if there
 *     is no other instance
 * @param health the health that it reports
 * @param draining whether it gets no new work. Callers still see it
 * @param attributes any further data, in order of the names
 * @param uriText the text of {@link #uri}. For an instance of Curator with a {@code uriSpec}, it is
 *     the result of {@code buildUriSpec()}, which can be any text
 * @param warmth the percentage of its weight that applies; below 100 during a {@linkplain
 *     Registration#warmUp warm-up}
 */
public record Instance(
    String id,
    String host,
    int port,
    String scheme,
    String zone,
    int weight,
    Health health,
    boolean draining,
    Map<String, String> attributes,
    String uriText,
    int warmth) {

  /** Largest weight. */
  public static final int WEIGHT_MAX = 1_000_000;

  /** The attribute that tells operators why an instance is unhealthy. */
  public static final String HEALTH_REASON = "health.reason";

  /**
   * Creates an instance with any URI.
   *
   * @param id unique within the service
   * @param host the name or address
   * @param port 0 to 65535
   * @param scheme the scheme of the URI
   * @param zone where it runs; empty if unknown
   * @param weight 0 to {@link #WEIGHT_MAX}
   * @param health the health that it reports
   * @param draining whether it gets no new work
   * @param attributes any further data
   * @param uriText the text of the URI
   * @param warmth 1 to 100
   * @throws IllegalArgumentException if the id, the port, the scheme or the weight is invalid
   */
  public Instance {
    // Curator has no limit for the length of an id, and does not require an address.
    RecipePaths.validName(
        id.substring(0, Math.min(id.length(), RecipePaths.NAME_CHARS_MAX)), "id of an instance");
    Objects.requireNonNull(host, "host");
    Objects.requireNonNull(uriText, "uriText");
    Numbers.inRange("a port", port, 0, InstanceLimits.PORT_MAX);
    if (scheme.isBlank()) {
      throw new IllegalArgumentException("expected a scheme, found '" + scheme + "'");
    }
    Objects.requireNonNull(zone, "zone");
    Numbers.inRange("a weight", weight, 0, WEIGHT_MAX);
    Numbers.inRange("a warmth", warmth, 1, InstanceLimits.WARM);
    Objects.requireNonNull(health, "health");
    attributes =
        attributes.isEmpty()
            ? Collections.emptyMap()
            : Collections.unmodifiableMap(new TreeMap<>(attributes));
  }

  /**
   * {@return an HTTP instance with the weight 1 that is {@link Health#UP}} Its id is {@code
   * host:port}, so a restarted process replaces its earlier instance.
   *
   * @param host the name or address
   * @param port 0 to 65535
   * @throws IllegalArgumentException if the host or the port is invalid
   */
  public static Instance at(String host, int port) {
    if (host.isBlank()) {
      throw new IllegalArgumentException("expected a host, found '" + host + "'");
    }
    String id = RecipePaths.validName(host + ":" + port, "id of an instance");
    String uri = InstanceUri.of("http", host, port).text();
    return new Instance(
        id, host, port, "http", "", 1, Health.UP, false, Map.of(), uri, InstanceLimits.WARM);
  }

  /**
   * {@return a copy with another id}
   *
   * @param newId unique within the service
   * @throws IllegalArgumentException if the id is not a valid name of a znode
   */
  public Instance id(String newId) {
    RecipePaths.validName(newId, "id of an instance");
    return new Instance(
        newId, host, port, scheme, zone, weight, health, draining, attributes, uriText, warmth);
  }

  /**
   * {@return a copy with another scheme}
   *
   * @param newScheme for example {@code https}
   * @throws IllegalArgumentException if the scheme is blank
   */
  public Instance scheme(String newScheme) {
    InstanceUri was = parts();
    String text = new InstanceUri(newScheme, was.authority(), was.path(), was.rest()).text();
    return new Instance(
        id, host, port, newScheme, zone, weight, health, draining, attributes, text, warmth);
  }

  /**
   * {@return a copy whose {@link #uri} has this path} Curator and Spring Cloud read it, too.
   *
   * @param newPath empty, or a percent-encoded path that begins with a slash, such as {@code /shop}
   * @throws IllegalArgumentException if the path has another form
   */
  public Instance path(String newPath) {
    if (!newPath.isEmpty() && !(newPath.startsWith("/") && isEncodedPath(newPath))) {
      throw new IllegalArgumentException(
          "expected a percent-encoded path that begins with a slash, found '" + newPath + "'");
    }
    InstanceUri was = parts();
    String text = new InstanceUri(was.scheme(), was.authority(), newPath, was.rest()).text();
    return new Instance(
        id, host, port, scheme, zone, weight, health, draining, attributes, text, warmth);
  }

  /** {@return the path of the {@link #uri}, such as {@code /shop}, or an empty text} */
  public String path() {
    return parts().path();
  }

  private static boolean isEncodedPath(String path) {
    try {
      return path.equals(new URI("http://host" + path).getRawPath());
    } catch (URISyntaxException e) {
      return false;
    }
  }

  private InstanceUri parts() {
    InstanceUri parts = InstanceUri.parse(uriText);
    return parts == null ? InstanceUri.of(scheme, host, port) : parts;
  }

  /**
   * {@return a copy with another zone}
   *
   * @param newZone where it runs; empty if unknown
   */
  public Instance zone(String newZone) {
    return new Instance(
        id, host, port, scheme, newZone, weight, health, draining, attributes, uriText, warmth);
  }

  /**
   * {@return a copy with another weight}
   *
   * @param newWeight 0 to {@link #WEIGHT_MAX}
   * @throws IllegalArgumentException if the weight is out of range
   */
  public Instance weight(int newWeight) {
    return new Instance(
        id, host, port, scheme, zone, newWeight, health, draining, attributes, uriText, warmth);
  }

  /**
   * {@return a copy with another warmth}
   *
   * @param percent 1 to 100
   * @throws IllegalArgumentException if the percentage is out of range
   */
  public Instance warmth(int percent) {
    return new Instance(
        id, host, port, scheme, zone, weight, health, draining, attributes, uriText, percent);
  }

  /**
   * {@return the weight times the warmth} A load balancer should use this number, which is 100 by
   * default.
   */
  public int effectiveWeight() {
    return weight * warmth;
  }

  /**
   * {@return a copy with another health, and without a reason}
   *
   * @param newHealth the health that it reports
   */
  public Instance health(Health newHealth) {
    return new Instance(
            id, host, port, scheme, zone, weight, newHealth, draining, attributes, uriText, warmth)
        .without(HEALTH_REASON);
  }

  /**
   * {@return a copy with another health and its reason} The console and the command line show it.
   *
   * @param newHealth the health that it reports
   * @param reason empty for none. All callers can read it, so it must quote no secret
   */
  public Instance health(Health newHealth, String reason) {
    return reason.isEmpty() ? health(newHealth) : health(newHealth).with(HEALTH_REASON, reason);
  }

  /**
   * {@return a copy that drains or does not}
   *
   * @param drains whether it gets no new work
   */
  public Instance draining(boolean drains) {
    return new Instance(
        id, host, port, scheme, zone, weight, health, drains, attributes, uriText, warmth);
  }

  /**
   * {@return a copy with this attribute}
   *
   * @param name the name of the attribute
   * @param value replaces an earlier value
   */
  public Instance with(String name, String value) {
    TreeMap<String, String> all = new TreeMap<>(attributes);
    all.put(name, value);
    return new Instance(
        id, host, port, scheme, zone, weight, health, draining, all, uriText, warmth);
  }

  Instance without(String name) {
    TreeMap<String, String> rest = new TreeMap<>(attributes);
    rest.remove(name);
    return new Instance(
        id, host, port, scheme, zone, weight, health, draining, rest, uriText, warmth);
  }

  /** {@return whether it takes work} It does unless it is draining or {@link Health#DOWN}. */
  public boolean isAvailable() {
    return !draining && health != Health.DOWN;
  }

  /**
   * {@return {@code scheme://host:port} and the {@link #path()}, or the result of Curator's {@code
   * uriSpec}} Characters that a URI forbids, such as spaces, are percent-encoded.
   *
   * @throws IllegalStateException if {@link #uriText} is no URI, for example {@code 10.0.0.7:80}
   */
  public URI uri() {
    try {
      // Curator inserts an IPv6 address without its brackets.
      return InstanceUri.toUri(
          host.contains(":") ? uriText.replace("://" + host, "://[" + host + "]") : uriText);
    } catch (URISyntaxException e) {
      throw new IllegalStateException("instance " + id + " has no URI: " + e.getMessage(), e);
    }
  }
}
