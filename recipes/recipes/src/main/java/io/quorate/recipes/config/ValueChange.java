package io.quorate.recipes.config;

import org.jspecify.annotations.Nullable;

/**
 * The old and the new data of one value. Do not change the arrays.
 *
 * @param key the path of the value below the root
 * @param before null if the change creates the value
 * @param after null if the change deletes the value
 */
public record ValueChange(String key, byte @Nullable [] before, byte @Nullable [] after) {
  /** {@return {@code create}, {@code change} or {@code delete}} */
  public String kind() {
    return before == null ? "create" : after == null ? "delete" : "change";
  }
}
