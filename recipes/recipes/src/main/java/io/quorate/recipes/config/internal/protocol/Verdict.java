package io.quorate.recipes.config.internal.protocol;

import static java.util.stream.Collectors.toSet;

import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What an application says about new values.
 *
 * @param fault null if they are valid
 * @param canTry whether it can use a candidate while it runs, and return to the stored values
 * @param keys the changed keys by their use. A whole value stands for its fields that are not
 *     listed. For stored values, {@link Use#START} has the keys whose use it cannot show
 * @param unchecked the keys that it reads, but has not validated
 * @param fallbacks the values that it would get in place of removed keys
 */
public record Verdict(
    @Nullable Fault fault,
    boolean canTry,
    Map<Use, Set<Key>> keys,
    Set<Key> unchecked,
    List<Fallback> fallbacks) {
  /** The values are valid, and no key has changed. */
  public static final Verdict VALID = new Verdict(null, true, Map.of(), Set.of(), List.of());

  private static final int FALLBACKS_MAX = 10;

  /**
   * The replacement of a removed key.
   *
   * @param text the value or its source
   */
  public record Fallback(Key key, String text) {
    /** A number with an optional unit, or a switch. Any other local value could be a secret. */
    private static final Pattern PLAIN =
        Pattern.compile("true|false|-?\\d{1,9}(\\.\\d{1,3})? ?[a-zA-Z]{0,2}|PT[\\d.HMS]{2,12}");

    /** A password can consist of digits. */
    private static final Pattern SECRET =
        Pattern.compile("(?i)pass|secret|credential|(token|key|pin)$");

    public Fallback {
      Objects.requireNonNull(key, "key");
      text = Texts.name(text);
    }

    /** Shows a plain value, and otherwise only its source. */
    public static Fallback of(Key key, @Nullable Object value, String source) {
      boolean isPlain =
          (value instanceof Enum || PLAIN.matcher(String.valueOf(value)).matches())
              && !SECRET.matcher(key.name()).find();
      return new Fallback(
          key, value == null ? "no value" : (isPlain ? value : "the value") + " from " + source);
    }
  }

  public Verdict {
    Map<Use, Set<Key>> sorted = new EnumMap<>(Use.class);
    keys.forEach((use, some) -> sorted.put(use, new TreeSet<>(some)));
    sorted.values().removeIf(Set::isEmpty);
    keys = sorted;
    unchecked = new TreeSet<>(unchecked);
    fallbacks = List.copyOf(fallbacks.subList(0, Math.min(fallbacks.size(), FALLBACKS_MAX)));
  }

  /** See {@link Fault}. */
  public static Verdict rejected(@Nullable Key key, String problem) {
    return rejected(new Fault(key, problem));
  }

  public static Verdict rejected(Fault fault) {
    return new Verdict(fault, false, Map.of(), Set.of(), List.of());
  }

  /** Returns the verdict of an application that treats all changed values alike. */
  public static Verdict of(Collection<String> paths, Use use, boolean canTry, boolean validates) {
    Set<Key> all = paths.stream().map(Key::of).collect(toSet());
    return new Verdict(null, canTry, Map.of(use, all), validates ? Set.of() : all, List.of());
  }

  /** Returns a copy that also lists these keys. */
  public Verdict with(Use use, Collection<Key> more) {
    Map<Use, Set<Key>> all = new HashMap<>(keys);
    all.put(use, Stream.concat(keys(use).stream(), more.stream()).collect(toSet()));
    return new Verdict(fault, canTry, all, unchecked, fallbacks);
  }

  /** Returns a copy for a process that can give no evidence. */
  public Verdict withoutTrial() {
    return new Verdict(fault, false, keys, unchecked, fallbacks);
  }

  /** Returns a copy with these fallbacks. */
  public Verdict with(List<Fallback> replacements) {
    return new Verdict(fault, canTry, keys, unchecked, replacements);
  }

  public Set<Key> keys(Use use) {
    return keys.getOrDefault(use, Set.of());
  }

  public Stream<Key> allKeys() {
    return keys.values().stream().flatMap(Set::stream);
  }

  /** Returns empty if the application says nothing about the key. */
  public Optional<Use> useOf(Key key) {
    return listed(key).or(() -> listed(Key.of(key.path())));
  }

  private Optional<Use> listed(Key key) {
    return keys.keySet().stream().filter(use -> keys(use).contains(key)).findFirst();
  }

  /** Returns whether the application would get another value. */
  public boolean affects() {
    return keys.keySet().stream().anyMatch(Use::needsEvidence);
  }

  /** Returns whether the application reads a changed key. */
  public boolean reads() {
    return keys.keySet().stream().anyMatch(Use::reads);
  }

  public boolean rejects() {
    return fault != null;
  }

  /** Returns a copy with other names for the keys. */
  public Verdict map(UnaryOperator<Key> rename) {
    Map<Use, Set<Key>> renamed = new HashMap<>();
    keys.forEach((use, some) -> renamed.put(use, some.stream().map(rename).collect(toSet())));
    Key faulty = fault == null ? null : fault.key();
    return new Verdict(
        fault == null || faulty == null ? fault : new Fault(rename.apply(faulty), fault.problem()),
        canTry,
        renamed,
        unchecked.stream().map(rename).collect(toSet()),
        fallbacks.stream().map(it -> new Fallback(rename.apply(it.key()), it.text())).toList());
  }
}
