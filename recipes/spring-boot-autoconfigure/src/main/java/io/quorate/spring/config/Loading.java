package io.quorate.spring.config;

import io.quorate.spring.internal.SecretsPostProcessor;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;

/** Repeats Spring Boot's loading on a scratch environment. Logging stays untouched. */
final class Loading {
  private final ApplicationEnvironmentPreparedEvent start;
  private final PostProcessors postProcessors;
  private final ImportRules rules;

  /** The sources that exist before the loading, such as the arguments. */
  private final List<PropertySource<?>> given;

  private final String[] activeProfiles;
  private final String[] defaultProfiles;

  /**
   * The outcome of one run.
   *
   * @param added the sources that the run has added to the given ones
   */
  record Result(
      Lookup lookup,
      ConfigurableEnvironment environment,
      List<PropertySource<?>> added,
      @Nullable RuntimeException failure) {
    /** Returns the part of the snapshot that the run has asked for. */
    Snapshot used() {
      return lookup.snapshot.within(lookup.asked);
    }

    /** Returns the names of the properties that differ in any source. */
    Set<String> difference(Result other) {
      Map<String, List<String>> ours = values();
      Map<String, List<String>> theirs = other.values();
      Set<String> keys = new TreeSet<>(ours.keySet());
      keys.addAll(theirs.keySet());
      keys.removeIf(key -> Objects.equals(ours.get(key), theirs.get(key)));
      keys.addAll(reordered(other));
      return Collections.unmodifiableSet(keys);
    }

    /** Returns the names of the properties that have moved within a document. */
    Set<String> reordered(Result other) {
      Set<String> keys = new TreeSet<>();
      for (PropertySource<?> source : added) {
        int index = other.added.indexOf(source);
        if (index >= 0 && ZnodeResource.isCentral(source)) {
          keys.addAll(reordered(keysOf(source), keysOf(other.added.get(index))));
        }
      }
      return keys;
    }

    /** A bound map has the order of its document. */
    private static List<String> reordered(List<String> now, List<String> before) {
      List<String> ours = now.stream().filter(Set.copyOf(before)::contains).toList();
      List<String> theirs = before.stream().filter(Set.copyOf(now)::contains).toList();
      return IntStream.range(0, ours.size())
          .filter(i -> !ours.get(i).equals(theirs.get(i)))
          .mapToObj(ours::get)
          .toList();
    }

    private Map<String, List<String>> values() {
      Map<String, List<String>> values = new HashMap<>();
      for (PropertySource<?> source : added) {
        for (String key : keysOf(source)) {
          // A list comes from only one source, so it matters which source has an element.
          String owner = key.contains("[") ? source.getName() : "";
          values.computeIfAbsent(key, it -> new ArrayList<>()).add(owner + source.getProperty(key));
        }
      }
      return values;
    }
  }

  Loading(ApplicationEnvironmentPreparedEvent start, ImportRules rules) {
    this.start = start;
    this.postProcessors = new PostProcessors(start);
    this.rules = rules;
    ConfigurableEnvironment environment = start.getEnvironment();
    given = Sources.of(environment).stream().<PropertySource<?>>map(Loading::copy).toList();
    activeProfiles = environment.getActiveProfiles();
    defaultProfiles = environment.getDefaultProfiles();
  }

  static List<String> keysOf(PropertySource<?> source) {
    return source instanceof EnumerablePropertySource<?> listed
        ? List.of(listed.getPropertyNames())
        : List.of();
  }

  /** Post-processors often write into the default properties. */
  private static PropertySource<?> copy(PropertySource<?> source) {
    return source instanceof MapPropertySource map && source.getName().equals("defaultProperties")
        ? new MapPropertySource(map.getName(), new LinkedHashMap<>(map.getSource()))
        : source;
  }

  /** Loads all files and imports, and runs all post-processors, as the start does. */
  Result run(Lookup lookup) {
    return run(lookup, given, false, postProcessors::runAll);
  }

  /**
   * Loads values that are only proposed. It opens only files, and runs only the post-processors
   * that the application has named.
   *
   * @param present the result that is in effect
   */
  Result check(Lookup lookup, Result present, List<Class<?>> named) {
    // Spring Boot adds this source before the loading, and it can name profiles and imports.
    List<PropertySource<?>> base = Sources.of(present.environment());
    base.removeIf(it -> !given.contains(it) && !it.getName().equals("spring.application.json"));
    return run(
        lookup,
        base,
        true,
        scratch -> {
          start.getSpringApplication().getAdditionalProfiles().forEach(scratch::addActiveProfile);
          ConfigDataEnvironmentPostProcessor.applyTo(scratch);
          SecretsPostProcessor.decrypt(scratch, present.environment());
          named.forEach(type -> postProcessors.run(type, scratch));
        });
  }

  private Result run(
      Lookup lookup,
      List<PropertySource<?>> base,
      boolean isCheck,
      Consumer<ConfigurableEnvironment> steps) {
    ConfigurableEnvironment scratch =
        Sources.environment(base.stream().<PropertySource<?>>map(Loading::copy).toList());
    ImportSource.Run run = new ImportSource.Run(binder -> lookup, rules, isCheck);
    scratch.getPropertySources().replace(ImportSource.NAME, new ImportSource(run, key -> {}));
    scratch.setActiveProfiles(activeProfiles);
    scratch.setDefaultProfiles(defaultProfiles);
    scratch.setConversionService(start.getEnvironment().getConversionService());
    RuntimeException failure = null;
    try {
      steps.accept(scratch);
    } catch (RuntimeException e) {
      failure = e;
    }
    List<PropertySource<?>> added = Sources.of(scratch);
    added.removeAll(base);
    return new Result(lookup, scratch, added, failure);
  }
}
