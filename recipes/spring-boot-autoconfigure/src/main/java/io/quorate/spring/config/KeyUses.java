package io.quorate.spring.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.client.Znode;
import io.quorate.recipes.config.internal.format.ConfigLayout;
import io.quorate.recipes.config.internal.format.Documents;
import io.quorate.recipes.config.internal.protocol.Key;
import io.quorate.recipes.config.internal.protocol.Use;
import io.quorate.recipes.config.internal.protocol.Verdict;
import io.quorate.recipes.config.internal.reader.Values;
import io.quorate.text.SavedText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.PropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.PropertySource;

/** Finds out what each key of one change means for this application, from what it has read. */
final class KeyUses {
  /** The text that a release gives to a key in one of its documents, or takes from it. */
  record Written(String text, boolean isRemoved) {
    static Written of(List<String> before, List<String> after) {
      List<String> added = new ArrayList<>(after);
      List<String> removed = new ArrayList<>(before);
      before.forEach(added::remove);
      after.forEach(removed::remove);
      return new Written(
          Stream.of(added, removed, after).flatMap(List::stream).findFirst().orElse(""),
          added.isEmpty() && !removed.isEmpty());
    }
  }

  private final TrialEnvironment trial;
  private final Check check;
  private final Predicate<String> isReloaded;
  private final Predicate<String> wasAsked;
  private final Predicate<String> wasAskedAtStart;

  /**
   * @param isReloaded whether a library puts a key into effect after a change
   */
  KeyUses(TrialEnvironment trial, Check check, AskedKeys asked, Predicate<String> isReloaded) {
    this.trial = trial;
    this.check = check;
    this.isReloaded = isReloaded;
    this.wasAsked = asked.ever();
    this.wasAskedAtStart = asked.atStart();
  }

  /** Returns the use of a key whose value changes in this process. */
  Use of(String key) {
    if (check.used.contains(key)) {
      return Use.LIVE;
    }
    // A key that only later code has read is live if that code reads it again. A stage shows that.
    if (wasAsked.test(key) && !wasAskedAtStart.test(key)) {
      return Use.LIVE;
    }
    if (wasAsked.test(key) || check.known.contains(key) || check.validated.contains(key)) {
      return isReloaded.test(key) ? Use.LIVE : Use.START;
    }
    return Use.UNREAD;
  }

  /**
   * Describes a proposed change.
   *
   * @param effective the keys whose values change in this process
   * @param written the keys that the release changes
   * @param isAsAtStart whether a key returns to the value with which the process has started
   * @param isTrial whether the process has started with a candidate, which may have failed
   */
  Verdict verdict(
      Set<String> effective,
      SortedMap<Key, Written> written,
      Predicate<String> isAsAtStart,
      boolean isTrial,
      @Nullable ClassLoader libraries) {
    Map<Key, Use> uses = new TreeMap<>();
    Predicate<String> isReferenced = AskedKeys.among(trial.referencedKeys());
    written.forEach(
        (key, change) -> {
          String name = key.field();
          Use use = name.isEmpty() ? Use.SAME : of(name);
          if (use == Use.UNREAD && isReferenced.test(name)) {
            use = Use.SAME; // The key that refers to it needs the evidence.
          } else if (use.needsEvidence() && !effective.contains(name)) {
            use = rawValue(name).equals(Optional.of(change.text())) ? Use.SAME : Use.OVERRIDDEN;
          }
          uses.put(key, use);
        });
    // A placeholder, a profile or an import can change further keys.
    Set<String> direct = written.keySet().stream().map(Key::field).collect(Collectors.toSet());
    String cause = written.isEmpty() ? "" : written.firstKey().path();
    effective.stream()
        .filter(name -> !direct.contains(name) && of(name).needsEvidence())
        .forEach(name -> uses.put(new Key(cause, name), of(name)));
    if (isTrial && uses.containsValue(Use.START)) {
      // The release can turn off the code that has read a removed key.
      written.forEach(
          (key, change) ->
              uses.replace(key, Use.UNREAD, change.isRemoved() ? Use.SAME : Use.UNREAD));
    }
    uses.replaceAll(
        (key, use) ->
            use == Use.START && !isTrial && isAsAtStart.test(key.field()) ? Use.LIVE : use);
    judgeNewKeys(uses, effective, libraries);

    Map<Use, Set<Key>> keys = new HashMap<>();
    uses.forEach((key, use) -> keys.computeIfAbsent(use, any -> new HashSet<>()).add(key));
    List<Key> affecting =
        uses.keySet().stream()
            .filter(key -> uses.getOrDefault(key, Use.SAME).needsEvidence())
            .toList();
    return new Verdict(
        null,
        true,
        keys,
        affecting.stream()
            .filter(key -> !check.validated.contains(key.field()))
            .collect(Collectors.toSet()),
        affecting.stream()
            .filter(key -> written.containsKey(key) && written.get(key).isRemoved())
            .map(check::fallbackOf)
            .toList());
  }

  /**
   * A new key that nothing has asked for is misspelled, unless a library documents it. Another new
   * key can turn that library on, and then the start that proves the one also proves the other.
   */
  private void judgeNewKeys(
      Map<Key, Use> uses, Set<String> effective, @Nullable ClassLoader libraries) {
    List<Key> fresh =
        uses.keySet().stream()
            .filter(
                key ->
                    uses.get(key) == Use.UNREAD
                        && effective.contains(key.field())
                        && trial.oldValue(key.field()).isEmpty())
            .toList();
    if (!fresh.isEmpty()) {
      Use documented = uses.containsValue(Use.START) ? Use.START : Use.UNREAD;
      check.known.addLibraries(libraries);
      fresh.forEach(
          key -> uses.put(key, check.known.contains(key.field()) ? documented : Use.UNKNOWN));
    }
  }

  private Optional<String> rawValue(String key) {
    return Sources.of(trial.after).stream()
        .flatMap(source -> Stream.ofNullable(Sources.valueOf(source, key)))
        .findFirst()
        .map(String::valueOf);
  }

  /**
   * Returns the keys that a candidate changes, also in the documents of other profiles. A value in
   * which no property changes is one key without a field.
   *
   * @param loaded the results with and without the candidate
   */
  static SortedMap<Key, Written> written(Values values, List<Loading.Result> loaded) {
    SortedMap<Key, Written> keys = new TreeMap<>();
    for (String path : values.proposed()) {
      if (loaded.stream().anyMatch(it -> it.used().covers(path))) {
        Map<String, List<String>> before = properties(path, values.stored().get(path), loaded);
        Map<String, List<String>> after = properties(path, values.znodes().get(path), loaded);
        Set<String> names = new TreeSet<>(before.keySet());
        names.addAll(after.keySet());
        boolean isLoadable = !names.isEmpty() || !ConfigLayout.documentName(path).isEmpty();

        names.removeIf(
            name ->
                Objects.equals(before.get(name), after.get(name))
                    || LiveEnvironment.isOfTheLoading(name));
        names.addAll(names.isEmpty() && isLoadable ? Set.of("") : Set.of());
        names.forEach(
            name ->
                keys.put(
                    new Key(path, name),
                    Written.of(
                        before.getOrDefault(name, List.of()),
                        after.getOrDefault(name, List.of()))));
      }
    }
    return keys;
  }

  private static Map<String, List<String>> properties(
      String path, @Nullable Znode znode, List<Loading.Result> loaded) {
    byte[] data = Documents.dataOf(znode);
    Map<String, List<String>> texts = new HashMap<>();
    if (data == null) {
      return texts;
    }
    String folders = ZnodeResource.SOURCE + "znode ";
    for (PropertySource<?> source : loaded.stream().flatMap(it -> it.added().stream()).toList()) {
      String folder = source.getName().replace(folders, "").replace("*'", "");
      if (source.getName().endsWith("/*'")
          && path.startsWith(folder)
          && source.containsProperty(path.substring(folder.length()).replace('/', '.'))) {
        return Map.of(
            path.substring(folder.length()).replace('/', '.'), List.of(SavedText.decode(data)));
      }
    }
    PropertySourceLoader loader =
        path.matches(".*\\.ya?ml")
            ? new YamlPropertySourceLoader()
            : new PropertiesPropertySourceLoader();
    try {
      ZnodeResource file =
          new ZnodeResource(path, new Snapshot.Value(new String(data, ISO_8859_1), false));
      for (PropertySource<?> source :
          ConfigLayout.documentName(path).isEmpty()
              ? List.<PropertySource<?>>of()
              : loader.load(path, file)) {
        Loading.keysOf(source)
            .forEach(
                key ->
                    texts
                        .computeIfAbsent(key, any -> new ArrayList<>())
                        .add(String.valueOf(source.getProperty(key))));
      }
    } catch (IOException | RuntimeException e) {
      // A broken document has no keys. If this application loads it, the loading has failed
      // already.
    }
    return texts;
  }
}
