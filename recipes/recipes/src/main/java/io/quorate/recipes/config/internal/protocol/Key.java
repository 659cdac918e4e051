package io.quorate.recipes.config.internal.protocol;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import java.util.Objects;

/**
 * The part of a release for which a process can give evidence.
 *
 * @param path the value. A report has its index in the release, which is short and needs no
 *     namespace
 * @param field a property or a JSON field; empty for the whole value
 */
@JsonFormat(shape = JsonFormat.Shape.ARRAY)
@JsonPropertyOrder({"path", "field"})
public record Key(String path, String field) implements Comparable<Key> {
  public Key {
    Objects.requireNonNull(path, "path");
    Objects.requireNonNull(field, "field");
  }

  public static Key of(String path) {
    return new Key(path, "");
  }

  /** Returns the name that users read and type. */
  public String name() {
    return Texts.reason(field.isEmpty() ? path : field);
  }

  @Override
  public int compareTo(Key other) {
    return path.equals(other.path) ? field.compareTo(other.field) : path.compareTo(other.path);
  }
}
