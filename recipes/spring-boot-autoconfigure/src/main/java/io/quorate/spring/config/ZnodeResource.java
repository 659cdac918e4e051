package io.quorate.spring.config;

import io.quorate.data.internal.ZnodePath;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;

/** A value that Spring Boot reads like a file. */
final class ZnodeResource extends ByteArrayResource {
  /** How Spring Boot begins the name of the property source of a document. */
  static final String SOURCE = "Config resource '";

  final String path;
  private final Snapshot.@Nullable Value value;

  ZnodeResource(String path, Snapshot.@Nullable Value value) {
    super(value == null ? new byte[0] : value.bytes());
    this.path = path;
    this.value = value;
  }

  static boolean isCentral(PropertySource<?> source) {
    return source.getName().startsWith(SOURCE + "znode /");
  }

  @Override
  public boolean exists() {
    return value != null;
  }

  @Override
  public String getFilename() {
    return ZnodePath.name(path);
  }

  /** Appears as the origin of each property. */
  @Override
  public String getDescription() {
    return this + (value != null && value.isCandidate() ? ", candidate of a rollout" : "");
  }

  /** Appears in the name of the property source, which must stay the same after a change. */
  @Override
  public String toString() {
    return "znode " + path;
  }
}
