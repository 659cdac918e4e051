package io.quorate.server.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.recipes.config.DocumentSyntaxException;
import io.quorate.recipes.config.Secrets;
import io.quorate.recipes.config.internal.ConfigLayout;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.StringTokenizer;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.yaml.snakeyaml.error.YAMLException;

/**
 * Finds the properties that an application gets, and their origins. The servers do not contain
 * Spring Boot, so this class repeats its rules for profiles, relaxed names and lists. A test
 * compares the two.
 */
final class EffectiveProperties {
  private static final String ON_PROFILE = "spring.config.activate.onprofile";
  private static final int EXPRESSION_CHARS_MAX = 500;

  private final List<String> profiles;
  private final Set<String> warnings = new LinkedHashSet<>();

  /** By their uniform names. */
  private final SortedMap<String, Property> properties = new TreeMap<>();

  /**
   * @param document its position in the file, counted from 1
   */
  record Setting(String name, String value, String key, int document) {}

  /**
   * @param overridden highest priority first
   */
  record Property(Setting setting, boolean isEncrypted, Deque<Setting> overridden) {}

  /**
   * @param sources keys, highest priority first
   */
  record Result(List<Property> properties, List<String> sources, Set<String> warnings) {}

  private EffectiveProperties(List<String> profiles) {
    this.profiles = profiles;
  }

  static Result of(
      ConfigLayout layout, Set<String> keys, Function<String, byte[]> values, Budget budget) {
    EffectiveProperties result = new EffectiveProperties(layout.profiles());
    Deque<String> sources = new ArrayDeque<>();
    // The single properties of a folder form one document.
    Map<String, List<ConfigLayout.Source>> files = new LinkedHashMap<>();
    for (ConfigLayout.Source source : layout.sources(keys)) {
      String key = source.key();
      String file = source.property() == null ? key : key.substring(0, key.indexOf('/') + 1);
      files.computeIfAbsent(file, any -> new ArrayList<>()).add(source);
      sources.push(key);
      budget.spend(values.apply(key).length);
    }
    files.forEach(
        (key, parts) -> {
          try {
            if (key.endsWith("/")) {
              result.add(
                  key,
                  parts.stream()
                      .map(
                          it ->
                              new Setting(
                                  String.valueOf(it.property()),
                                  new String(values.apply(it.key()), UTF_8),
                                  it.key(),
                                  1)));
              return;
            }
            int count = 0;
            for (Map<String, String> document :
                new PropertyFiles(budget).read(key, values.apply(key))) {
              int number = ++count;
              budget.spend((long) key.length() * document.size());
              result.add(
                  key,
                  document.entrySet().stream()
                      .map(it -> new Setting(it.getKey(), it.getValue(), key, number)));
            }
          } catch (DocumentSyntaxException e) {
            result.warnings.add("The application will refuse " + e.getMessage());
          } catch (IOException | IllegalArgumentException | YAMLException e) {
            result.warnings.add(
                key
                    + " is encrypted, broken, or has a wrong profile expression. Its properties may"
                    + " be missing here.");
          }
        });
    return new Result(
        List.copyOf(result.properties.values()), List.copyOf(sources), result.warnings);
  }

  private void add(String key, Stream<Setting> document) {
    SortedMap<String, Setting> settings = new TreeMap<>();
    document.forEach(setting -> settings.put(uniform(setting.name()), setting));
    List<String> conditions = take(settings, ON_PROFILE);
    if (!conditions.isEmpty() && conditions.stream().noneMatch(this::matches)) {
      return;
    }
    if (!take(settings, "spring.config.activate.oncloudplatform").isEmpty()) {
      warnings.add("A document of " + key + " depends on the cloud platform. It is left out here.");
      return;
    }
    if (!take(settings, "spring.profiles").isEmpty()) {
      warnings.add(
          "The application will refuse "
              + key
              + ". Replace spring.profiles with spring.config.activate.on-profile.");
      return;
    }
    // A list replaces the whole earlier list, also in its form with commas.
    Map<String, Property> replaced = new HashMap<>();
    for (String name : settings.keySet()) {
      String list = name.contains("[0]") ? name.substring(0, name.indexOf("[0]")) : name;
      replaced.putAll(elements(properties, list));
      elements(properties, list).clear();
      Optional.ofNullable(properties.remove(list)).ifPresent(old -> replaced.put(name, old));
    }
    settings.forEach(
        (name, setting) -> {
          Property old = replaced.get(name);
          Deque<Setting> overridden = old == null ? new ArrayDeque<>() : old.overridden();
          if (old != null) {
            overridden.push(old.setting());
          }
          properties.put(
              name, new Property(setting, Secrets.isEncrypted(setting.value()), overridden));
          if (name.startsWith("spring.profiles.") || name.startsWith("spring.config.import")) {
            warnings.add(
                "%s sets %s, which this page does not follow.".formatted(key, setting.name()));
          }
        });
  }

  /** Gives maxSize, max_size and max-size one name. Text in brackets stays as it is. */
  private static String uniform(String name) {
    StringBuilder uniform = new StringBuilder();
    boolean inBrackets = false;
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      inBrackets = c == '[' || (inBrackets && c != ']');
      if (inBrackets || (c != '-' && c != '_')) {
        uniform.append(inBrackets ? c : Character.toLowerCase(c));
      }
    }
    return uniform.toString();
  }

  private static <T> SortedMap<String, T> elements(SortedMap<String, T> all, String list) {
    return all.subMap(list + "[0", list + "[:"); // the colon follows the digits
  }

  /** Removes a list in either form, and returns its elements. */
  private static List<String> take(SortedMap<String, Setting> settings, String list) {
    List<String> values =
        Stream.concat(
                Stream.ofNullable(settings.remove(list))
                    .flatMap(it -> Stream.of(it.value().split(",", -1))),
                elements(settings, list).values().stream().map(Setting::value))
            .filter(it -> !it.isBlank())
            .toList();
    elements(settings, list).clear();
    return values;
  }

  private boolean matches(String expression) {
    if (expression.length() > EXPRESSION_CHARS_MAX) {
      throw new IllegalArgumentException("The profile expression is too long.");
    }
    return matches(new StringTokenizer(expression, "()&|!", true));
  }

  /** Evaluates a profile expression up to its closing bracket. */
  private boolean matches(StringTokenizer tokens) {
    Set<String> operators = new HashSet<>();
    List<Boolean> operands = new ArrayList<>();
    boolean negates = false;
    for (String token = ""; !token.equals(")") && tokens.hasMoreTokens(); ) {
      token = tokens.nextToken().strip();
      switch (token) {
        case "", ")" -> {}
        case "!" -> negates = !negates;
        case "&", "|" -> operators.add(token);
        default -> {
          operands.add(negates != (token.equals("(") ? matches(tokens) : profiles.contains(token)));
          negates = false;
        }
      }
    }
    if (operands.isEmpty() || operators.size() > 1 || negates) {
      throw new IllegalArgumentException("The profile expression is malformed.");
    }
    return operators.contains("&") ? !operands.contains(false) : operands.contains(true);
  }
}
