package io.quorate.recipes.config.internal.format;

import io.quorate.data.internal.ZnodePath;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Selects the values below a root that one application reads, in the order of Spring Cloud Config
 * Server. Keys are paths relative to the root.
 *
 * <p>The application {@code shop} with the profile {@code prod} reads these files and folders. A
 * later one overrides an earlier one.
 *
 * <ol>
 *   <li>{@code application.yml}, {@code application/}
 *   <li>{@code shop.yml}, {@code shop/}
 *   <li>{@code application-prod.yml}, {@code application,prod/}
 *   <li>{@code shop-prod.yml}, {@code shop,prod/}
 * </ol>
 *
 * <p>A folder has documents, and single properties that override them. A document such as {@code
 * shop/application-prod.yml} belongs to its profile.
 *
 * @param application the name of the application, or several names separated by commas
 * @param profiles the active profiles; a later one overrides an earlier one
 */
public record ConfigLayout(String application, List<String> profiles) {
  private static final List<String> EXTENSIONS = List.of(".yaml", ".yml", ".xml", ".properties");

  /**
   * A value that the application reads.
   *
   * @param key the path of the value below the root
   * @param profile the profile that selects the value; empty if it applies to all profiles
   * @param property the name of a single property; null for a document
   */
  public record Source(String key, String profile, @Nullable String property) {}

  /**
   * Copies the list.
   *
   * @param application the name of the application
   * @param profiles the active profiles; none means the profile {@code default}
   */
  public ConfigLayout {
    profiles = profiles.isEmpty() ? List.of("default") : List.copyOf(profiles);
  }

  /**
   * {@return the name without its extension; empty if applications read no such document}
   *
   * @param file for example {@code shop-prod.yml}
   */
  public static String documentName(String file) {
    return EXTENSIONS.stream().anyMatch(file::endsWith)
        ? file.substring(0, file.lastIndexOf('.'))
        : "";
  }

  /**
   * Refuses a document that its name keeps from all applications, such as {@code
   * shop,prod/shop-prod.yml}. Only the folder of a profile has a comma.
   */
  public static void requireLoadable(String path) {
    String name = ZnodePath.name(path);
    String folder = ZnodePath.name(ZnodePath.parent(path));
    String key = folder + "/" + name;
    if (documentName(name).contains(",")) {
      throw new IllegalArgumentException(
          "No application can load %s, because of the comma in its name. Name it %s."
              .formatted(path, name.replace(',', '-')));
    }
    if (folder.contains(",")
        && !documentName(name).isEmpty()
        && possibleReaders(List.of(key)).allMatch(it -> it.sources(List.of(key)).isEmpty())) {
      throw new IllegalArgumentException(
          "No application can load %s. A folder names one profile, and its documents name none. Name it %s."
              .formatted(path, name.replaceFirst("-.*\\.", ".")));
    }
  }

  /** Returns the applications with one profile or none that the names of some keys could mean. */
  public static Stream<ConfigLayout> possibleReaders(Collection<String> keys) {
    Set<String> applications = new TreeSet<>();
    Set<String> profiles = new TreeSet<>(Set.of("default"));
    for (String part :
        keys.stream().flatMap(key -> Stream.of(key.split("/", 3)).limit(2)).toList()) {
      String name = documentName(part).isEmpty() ? part : documentName(part);
      applications.add(name);
      for (int i = 1; i < name.length() - 1; i++) {
        if (name.charAt(i) == '-' || name.charAt(i) == ',') {
          applications.add(name.substring(0, i));
          profiles.add(name.substring(i + 1));
        }
      }
    }
    return applications.stream()
        .filter(name -> !name.contains(","))
        .flatMap(
            name ->
                profiles.stream()
                    .filter(it -> !it.contains(","))
                    .map(it -> new ConfigLayout(name, List.of(it))));
  }

  /** {@return the children of the root that can have values for the application} */
  public List<String> children() {
    return levels()
        .flatMap(
            profile ->
                names()
                    .flatMap(
                        name ->
                            Stream.concat(files(name, profile), Stream.of(folder(name, profile)))))
        .distinct()
        .toList();
  }

  /**
   * {@return the values that the application reads} A later one overrides an earlier one.
   *
   * @param keys of the existing values, without folders
   */
  public List<Source> sources(Collection<String> keys) {
    SortedSet<String> existing = new TreeSet<>(keys);
    List<Source> sources = new ArrayList<>();
    for (String profile : levels().toList()) {
      for (String name : names().toList()) {
        Stream<String> files = files(name, profile);
        if (!profile.isEmpty()) {
          files = Stream.concat(files, filesIn(name, profile));
        }
        files
            .filter(existing::contains)
            .forEach(key -> sources.add(new Source(key, profile, null)));
        sources.addAll(content(folder(name, profile), profile, existing));
      }
    }
    return sources;
  }

  /**
   * {@return the values that the application reads if it imports one folder} A later one overrides
   * an earlier one.
   *
   * @param folder the key of the folder
   * @param keys of the existing values, without folders
   */
  public List<Source> sourcesIn(String folder, Collection<String> keys) {
    List<Source> sources = content(folder, "", new TreeSet<>(keys));
    for (String profile : profiles) {
      filesIn(folder, profile)
          .filter(keys::contains)
          .forEach(key -> sources.add(new Source(key, profile, null)));
    }
    return sources;
  }

  private List<Source> content(String folder, String profile, SortedSet<String> keys) {
    List<String> standard = filesIn(folder, "").filter(keys::contains).toList();
    List<Source> sources = new ArrayList<>();
    List<Source> properties = new ArrayList<>();
    standard.forEach(key -> sources.add(new Source(key, profile, null)));
    // 0 is the character after the slash.
    for (String key : keys.subSet(folder + "/", folder + "0")) {
      String name = key.substring(folder.length() + 1);
      if (standard.contains(key) || ConfigZnodes.isSkipped(name)) {
        continue;
      }
      // Most XML files, such as logback.xml, contain no properties.
      if (name.contains("/") || name.endsWith(".xml") || documentName(name).isEmpty()) {
        properties.add(new Source(key, profile, name.replace('/', '.')));
      } else if (names().noneMatch(each -> name.startsWith(each + "-"))) {
        sources.add(new Source(key, profile, null));
      }
    }
    sources.addAll(properties);
    return sources;
  }

  private Stream<String> levels() {
    return Stream.concat(Stream.of(""), profiles.stream()).distinct();
  }

  private Stream<String> names() {
    return Stream.of(("application," + application).split(",", -1))
        .map(String::strip)
        .filter(name -> !name.isEmpty())
        .distinct();
  }

  private Stream<String> filesIn(String folder, String profile) {
    return names().flatMap(name -> files(folder + "/" + name, profile));
  }

  private static Stream<String> files(String name, String profile) {
    return EXTENSIONS.stream().map(end -> name + (profile.isEmpty() ? "" : "-" + profile) + end);
  }

  private static String folder(String name, String profile) {
    return profile.isEmpty() ? name : name + "," + profile;
  }
}
