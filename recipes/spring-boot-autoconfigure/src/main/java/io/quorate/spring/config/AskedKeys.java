package io.quorate.spring.config;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.util.function.SingletonSupplier;

/** Records the keys for which the application and Spring ask the environment. Thread-safe. */
final class AskedKeys implements Consumer<String> {
  /** An application can build keys from its input. */
  private static final int KEYS_MAX = 50_000;

  private static final int BINDER_FRAMES_MAX = 20;

  private final Set<String> all = ConcurrentHashMap.newKeySet();
  private final Set<String> atStart = ConcurrentHashMap.newKeySet();
  private final Set<String> unbound = ConcurrentHashMap.newKeySet();
  private final Set<String> required = ConcurrentHashMap.newKeySet();
  private final PlaceholderCalls placeholders = new PlaceholderCalls();
  private volatile @Nullable Predicate<String> watched;

  /**
   * Creates the singletons; null after the start. Requests can arrive on other threads meanwhile.
   */
  private volatile @Nullable Thread starter = Thread.currentThread();

  private volatile @Nullable Reads sinceChange;

  /**
   * The keys that were read after a change.
   *
   * @param changer its reads do not count, because it binds beans whose users keep their old values
   */
  private record Reads(Thread changer, Set<String> keys) {}

  @Override
  public void accept(String key) {
    if (!all.contains(key) && all.size() < KEYS_MAX) {
      all.add(key);
    }
    if (Thread.currentThread().equals(starter)) {
      atStart.add(key);
      if (!unbound.contains(key) && !StackWalker.getInstance().walk(AskedKeys::isBinding)) {
        unbound.add(key);
      }
    }
    Reads reads = sinceChange;
    if (reads != null
        && !reads.keys.contains(key)
        && all.contains(key)
        && !Thread.currentThread().equals(reads.changer)) {
      reads.keys.add(key);
    }
    Predicate<String> now = watched;
    if (now != null && placeholders.hasNoDefault(key, now)) {
      required.add(key);
    }
  }

  private static boolean isBinding(Stream<StackWalker.StackFrame> stack) {
    return stack
        .limit(BINDER_FRAMES_MAX)
        .anyMatch(it -> it.getClassName().startsWith(Binder.class.getPackageName()));
  }

  /** Begins to find the {@link #required} keys among some. That is too slow for each request. */
  void watch(Predicate<String> keys) {
    watched = keys;
  }

  /** All singletons exist. Beans with {@code @RefreshScope} come later. */
  void started() {
    watched = null;
    starter = null;
  }

  /** The calling thread has changed the environment. */
  void changed() {
    sinceChange = new Reads(Thread.currentThread(), ConcurrentHashMap.newKeySet());
  }

  /** Returns a test for the keys that anything has asked for. */
  Predicate<String> ever() {
    return among(all);
  }

  Predicate<String> atStart() {
    return among(atStart);
  }

  /** Returns a test for the keys that the start has read, other than for a properties object. */
  Predicate<String> atStartWithoutBinding() {
    return among(unbound);
  }

  Predicate<String> sinceChange() {
    Reads reads = sinceChange;
    return among(reads == null ? Set.of() : reads.keys);
  }

  /** Returns a test for some keys as their readers spell them. */
  static Predicate<String> among(Set<String> asked) {
    // Only a key in the canonical form also finds its other spellings.
    Supplier<Set<ConfigurationPropertyName>> canonical =
        SingletonSupplier.of(
            () ->
                asked.stream()
                    .filter(ConfigurationPropertyName::isValid)
                    .map(TrialEnvironment::nameOf)
                    .collect(Collectors.toSet()));
    // Code that has asked for the first element of a list takes further ones too.
    return key ->
        Stream.of(key, key.replaceAll("\\[\\d+]", "[0]"))
            .anyMatch(
                it -> asked.contains(it) || canonical.get().contains(TrialEnvironment.nameOf(it)));
  }

  /** Returns the keys of placeholders without a default. The next start needs them too. */
  Set<String> required() {
    return required;
  }
}
