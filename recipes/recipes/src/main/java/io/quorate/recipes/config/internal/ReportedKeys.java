package io.quorate.recipes.config.internal;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Combines what the verdicts of several processes say about the keys of one release. */
public record ReportedKeys(List<Verdict> verdicts) {
  private static final int PATH_CHARS_MAX = 70;

  public static ReportedKeys of(List<ReaderProcess> processes) {
    return new ReportedKeys(processes.stream().flatMap(ReaderProcess::verdicts).toList());
  }

  /** Returns the key for a field of a value. */
  public static String field(String name, String path) {
    return RolloutTexts.clean(name, RolloutTexts.NAME_CHARS_MAX - in(path).length()) + in(path);
  }

  private static String in(String path) {
    return " in " + RolloutTexts.clean(path, PATH_CHARS_MAX);
  }

  /** Returns the end of a {@link #field}, or else the whole key. */
  private static String placeOf(String key) {
    return key.substring(Math.max(0, key.lastIndexOf(" in /")));
  }

  public List<String> unproven() {
    return all(Verdict::unprovenKeys);
  }

  /** Returns the keys that no process has validated, including the unknown ones. */
  public List<String> unvalidated() {
    Set<String> found = new TreeSet<>(all(Verdict::unvalidatedKeys));
    all(Verdict::validatedKeys).forEach(found::remove);
    found.addAll(unknown());
    return List.copyOf(found);
  }

  /**
   * Returns the new keys for which no process has a use. A reader of a value may use each of its
   * fields that it does not call unknown.
   */
  public List<String> unknown() {
    Map<String, Integer> objections = new TreeMap<>();
    Map<String, Integer> users = new HashMap<>();
    for (Verdict verdict : verdicts) {
      Set<String> used =
          Stream.concat(verdict.validatedKeys().stream(), verdict.unvalidatedKeys().stream())
              .flatMap(key -> Stream.of(key, in(key)))
              .collect(Collectors.toSet());
      used.forEach(it -> users.merge(it, 1, Integer::sum));
      verdict
          .unknownKeys()
          .forEach(key -> objections.merge(key, used.contains(placeOf(key)) ? 1 : 0, Integer::sum));
    }
    objections
        .entrySet()
        .removeIf(it -> users.getOrDefault(placeOf(it.getKey()), 0) > it.getValue());
    return List.copyOf(objections.keySet());
  }

  /** Whether a process may know one of the {@link #unknown} keys, but had no room to say so. */
  boolean mayLackConfirmations() {
    List<String> unknown = RolloutTexts.names(unknown());
    return verdicts.stream()
        .filter(it -> !it.unknownKeys().containsAll(unknown))
        .anyMatch(it -> isFull(it.validatedKeys()) || isFull(it.unvalidatedKeys()));
  }

  /** Whether a process may have found more unknown keys than it could report. */
  boolean mayLackUnknownKeys() {
    return verdicts.stream().anyMatch(it -> isFull(it.unknownKeys()));
  }

  private static boolean isFull(List<String> keys) {
    return keys.size() == RolloutTexts.KEYS_MAX;
  }

  private List<String> all(Function<Verdict, List<String>> which) {
    return verdicts.stream().map(which).flatMap(List::stream).distinct().sorted().toList();
  }
}
