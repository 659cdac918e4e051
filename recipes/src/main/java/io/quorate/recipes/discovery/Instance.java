package io.quorate.recipes.discovery;

import io.quorate.recipes.internal.Numbers;
import io.quorate.recipes.internal.RecipePaths;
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
 * @param host name or address, without brackets
 * @param port 0 to 65535
 * @param scheme of {@link #uri}
 * @param zone where it runs; empty if unknown
 * @param weight its share of the work, relative to the others. With 0, it gets work only if there
 *     is no other instance
 * @param draining whether it gets no new work. Callers still see it
 * @param attributes any further data, in order of the names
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
    Map<String, String> attributes) {

  /** Largest weight. */
  public static final int WEIGHT_MAX = 1_000_000;

  private static final int PORT_MAX = 65_535;

  public Instance {
    RecipePaths.validName(id, "id of an instance");
    if (host.isBlank()) {
      throw new IllegalArgumentException("expected a host, found '" + host + "'");
    }
    Numbers.inRange("a port", port, 0, PORT_MAX);
    if (scheme.isBlank()) {
      throw new IllegalArgumentException("expected a scheme, found '" + scheme + "'");
    }
    Objects.requireNonNull(zone, "zone");
    Numbers.inRange("a weight", weight, 0, WEIGHT_MAX);
    Objects.requireNonNull(health, "health");
    attributes = Collections.unmodifiableMap(new TreeMap<>(attributes));
  }

  /**
   * Creates an instance with the weight 1 that is {@link Health#UP}. Its id is {@code host:port},
   * so a restarted process replaces its earlier instance.
   */
  public static Instance at(String host, int port) {
    return new Instance(host + ":" + port, host, port, "http", "", 1, Health.UP, false, Map.of());
  }

  /**
   * Reads the data of an instance's znode, as Quorate, Curator or Spring Cloud write it.
   *
   * @throws io.quorate.recipes.CodecException if the data is no instance
   */
  public static Instance parse(String id, byte[] data) {
    return InstancePayload.decode(id, data);
  }

  public Instance id(String newId) {
    return new Instance(newId, host, port, scheme, zone, weight, health, draining, attributes);
  }

  public Instance scheme(String newScheme) {
    return new Instance(id, host, port, newScheme, zone, weight, health, draining, attributes);
  }

  public Instance zone(String newZone) {
    return new Instance(id, host, port, scheme, newZone, weight, health, draining, attributes);
  }

  public Instance weight(int newWeight) {
    return new Instance(id, host, port, scheme, zone, newWeight, health, draining, attributes);
  }

  public Instance health(Health newHealth) {
    return new Instance(id, host, port, scheme, zone, weight, newHealth, draining, attributes);
  }

  public Instance draining(boolean drains) {
    return new Instance(id, host, port, scheme, zone, weight, health, drains, attributes);
  }

  /** Returns a copy with this attribute. */
  public Instance with(String name, String value) {
    TreeMap<String, String> all = new TreeMap<>(attributes);
    all.put(name, value);
    return new Instance(id, host, port, scheme, zone, weight, health, draining, all);
  }

  /** Returns whether it takes work. It does unless it is draining or {@link Health#DOWN}. */
  public boolean isAvailable() {
    return !draining && health != Health.DOWN;
  }

  /** Returns {@code scheme://host:port}. */
  public URI uri() {
    try {
      return new URI(scheme, null, host, port, null, null, null);
    } catch (URISyntaxException e) {
      throw new IllegalStateException("instance " + id + " has no URI: " + e.getMessage(), e);
    }
  }
}
