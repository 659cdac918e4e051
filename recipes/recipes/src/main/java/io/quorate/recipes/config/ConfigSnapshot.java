package io.quorate.recipes.config;

import io.quorate.data.internal.Zxid;
import io.quorate.recipes.config.internal.format.RecordBinding;
import io.quorate.recipes.config.internal.secret.Decryption;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A consistent snapshot of all keys of a {@link ConfigTree}. Immutable.
 *
 * @param zxid the id of the last transaction that this snapshot includes; 0 if it is from the local
 *     copy
 * @param values the texts by key, for example {@code db/url}, in the order of the keys
 * @param secretKeys the keys whose texts were decrypted
 */
public record ConfigSnapshot(long zxid, SortedMap<String, String> values, Set<String> secretKeys) {
  /**
   * Copies the collections.
   *
   * @param zxid the id of the last transaction that this snapshot includes
   * @param values the texts by key
   * @param secretKeys the keys whose texts were decrypted
   */
  public ConfigSnapshot {
    secretKeys = Set.copyOf(secretKeys);
    values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
  }

  /**
   * {@return the text of a key; empty if there is none}
   *
   * @param key for example {@code db/url}
   */
  public Optional<String> get(String key) {
    return Optional.ofNullable(values.get(key));
  }

  /**
   * Creates a record. The name of each component is its key. If a component {@code db} is a record
   * itself, its component {@code url} has the key {@code db/url}.
   *
   * <p>A component can be a String, int, long, boolean, double, Duration ({@code PT1.5S}, {@code
   * 250ms}, {@code 10s}, {@code 5m}, {@code 2h}, {@code 1d}), an enum, a {@code List<String>}
   * (separated by commas), a record, or an Optional of these types. White space around a text is
   * ignored. A number must fit exactly into its type, as with {@link io.quorate.recipes.Json}.
   *
   * @param <R> the type of the record
   * @param type the class of the record
   * @return the new record
   * @throws ConfigBindException if a key is missing, or its text does not fit the type
   * @throws UnsupportedOperationException if a component has another type
   */
  public <R extends Record> R bind(Class<R> type) {
    try {
      return RecordBinding.bind(type, values);
    } catch (ConfigBindException e) {
      // The constructor of a record can quote any of its components.
      String key = e.key();
      boolean seesSecret =
          secretKeys.stream()
              .anyMatch(
                  each -> key.equals(type.getSimpleName()) || (each + "/").startsWith(key + "/"));
      Throwable cause = e.getCause();
      if (cause == null || !seesSecret) {
        throw e;
      }
      throw new ConfigBindException(
          key, e.expected(), "a value with a secret", Decryption.withoutMessage(cause));
    }
  }

  @Override
  public String toString() {
    return "ConfigSnapshot(" + values.size() + " keys at " + Zxid.format(zxid) + ")";
  }
}
