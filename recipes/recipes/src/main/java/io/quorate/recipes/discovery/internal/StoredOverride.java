package io.quorate.recipes.discovery.internal;

import io.quorate.recipes.discovery.TrafficOverride;
import io.quorate.recipes.internal.stored.StoredFormat;
import io.quorate.recipes.internal.stored.StoredJson;
import org.jspecify.annotations.Nullable;

/** The stored form of a {@link TrafficOverride}. */
public record StoredOverride(
    String registration, boolean draining, @Nullable Integer weight, String author, String reason) {
  public static final StoredJson<StoredOverride> JSON =
      new StoredJson<>(
          new StoredFormat(
              "The override", 1, "Replace it with 'quorate service drain' or 'resume'."),
          StoredOverride.class);

  public StoredOverride {
    var unused = new TrafficOverride(registration, draining, weight, author, reason);
  }

  public static StoredOverride of(TrafficOverride it) {
    return new StoredOverride(
        it.registration(), it.draining(), it.weight(), it.author(), it.reason());
  }

  public TrafficOverride toOverride() {
    return new TrafficOverride(registration, draining, weight, author, reason);
  }
}
