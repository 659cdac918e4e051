package io.quorate.recipes.internal.stored;

import io.quorate.recipes.UnreadableRecordException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Stores a record as a JSON object, by the rule of this package. Each component is required unless
 * it is {@code @Nullable}. Immutable.
 *
 * <p>Jackson is loaded at the first use, so that no configuration value waits for that.
 *
 * @param <T> a record that is no part of the API, and contains no type of the API
 */
public final class StoredJson<T> implements RecordCodec<T> {
  /** A record whose format has more than one version. */
  public interface Versioned {
    /** Returns the lowest version that can express this value, so that most builds can read it. */
    int neededVersion();
  }

  private final StoredFormat format;
  private final Class<T> type;
  private final Map<String, List<String>> identities;

  public StoredJson(StoredFormat format, Class<T> type) {
    this(format, type, Map.of());
  }

  private StoredJson(StoredFormat format, Class<T> type, Map<String, List<String>> identities) {
    this.format = format;
    this.type = type;
    this.identities = Map.copyOf(identities);
  }

  /**
   * Returns a codec that tells a changed nested object from its replacement. A replacement does not
   * inherit the unknown fields.
   *
   * @param field the name of the nested object
   * @param keys its fields that no change alters
   */
  public StoredJson<T> identifying(String field, String... keys) {
    Map<String, List<String>> all = new HashMap<>(identities);
    all.put(field, List.of(keys));
    return new StoredJson<>(format, type, all);
  }

  @Override
  public byte[] encode(T value) {
    return StoredMapper.write(value, versionOf(value));
  }

  @Override
  public T decode(String path, byte @Nullable [] data) {
    return StoredMapper.read(format, path, Objects.requireNonNullElse(data, new byte[0]), type);
  }

  /**
   * Encodes a changed record with the fields of the stored one that this build does not know.
   *
   * @throws UnreadableRecordException if the stored record cannot be read
   */
  public byte[] rewrite(String path, byte @Nullable [] stored, T changed) {
    byte[] understood = encode(decode(path, stored));
    byte[] next = encode(changed);
    try {
      return new UnknownFields(identities).carry(Objects.requireNonNull(stored), understood, next);
    } catch (IllegalArgumentException e) {
      throw format.damaged(path, "an unknown field has invalid JSON", e);
    }
  }

  private int versionOf(T value) {
    return value instanceof Versioned versioned ? versioned.neededVersion() : 1;
  }

  /**
   * Returns a top-level text or number of any version, as far as the data is JSON. Use it only to
   * name the author of an unreadable record, or to find its version.
   */
  public static @Nullable String peek(byte @Nullable [] data, String field) {
    return data == null ? null : StoredMapper.peek(data, field);
  }

  /**
   * As {@link #rewrite}, for a record with a parser of its own.
   *
   * @param understood the stored record, decoded and encoded again
   * @throws IllegalArgumentException if an unknown field has invalid JSON
   */
  public static byte[] keepUnknownFields(byte[] stored, byte[] understood, byte[] changed) {
    return new UnknownFields(Map.of()).carry(stored, understood, changed);
  }
}
