package io.quorate.recipes.discovery;

import io.quorate.recipes.internal.Numbers;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An operator's decision about the traffic of one instance, see {@link Traffic}.
 *
 * @param registration identifies the run of the instance that it applies to
 * @param draining whether the instance gets no new requests
 * @param weight replaces the weight of the instance; null to keep that
 * @param author the operator who made the last change
 * @param reason the reason for the last change
 */
public record TrafficOverride(
    String registration, boolean draining, @Nullable Integer weight, String author, String reason) {
  static final int TEXT_CHARS_MAX = 1_000;

  /**
   * Checks the values.
   *
   * @param registration identifies the run of the instance
   * @param draining whether the instance gets no new requests
   * @param weight null, or 0 to {@link Instance#WEIGHT_MAX}
   * @param author 1 to 1,000 characters
   * @param reason at most 1,000 characters
   * @throws IllegalArgumentException if a value is out of range
   */
  public TrafficOverride {
    Objects.requireNonNull(registration, "registration");
    Numbers.inRange("a weight", weight == null ? 0 : weight, 0, Instance.WEIGHT_MAX);
    Numbers.inRange("the length of the author", author.length(), 1, TEXT_CHARS_MAX);
    Numbers.inRange("the length of the reason", reason.length(), 0, TEXT_CHARS_MAX);
  }
}
