package io.quorate.spring.config;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Records the keys for which the application and Spring ask the environment. Thread-safe. */
final class AskedKeys implements Consumer<String> {
  /** An application can build keys from its input. */
  private static final int KEYS_MAX = 50_000;

  private final Set<String> all = ConcurrentHashMap.newKeySet();
  private final Set<String> required = ConcurrentHashMap.newKeySet();
  private final PlaceholderCalls placeholders = new PlaceholderCalls();
  private volatile @Nullable Predicate<String> watched;

  @Override
  public void accept(String key) {
    if (!all.contains(key) && all.size() < KEYS_MAX) {
      all.add(key);
    }
    Predicate<String> now = watched;
    if (now != null && placeholders.hasNoDefault(key, now)) {
      required.add(key);
    }
  }

  /**
   * Begins to find the {@link #required} keys among some. That is too slow for each request, so
   * pass null when the application has started.
   */
  void watch(@Nullable Predicate<String> keys) {
    watched = keys;
  }

  /** Returns the keys as their readers spell them. */
  Set<String> all() {
    return all;
  }

  /** Returns the keys of placeholders without a default. The next start needs them too. */
  Set<String> required() {
    return required;
  }
}
