package io.quorate.server.config;

import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the settings in {@link ServerConfig} and its sections, and fills these records. */
public final class Settings {
  /** All settings in the order of their components. */
  static final List<ConfigKey> ALL = keysOf(ServerConfig.class, "This server");

  private Settings() {}

  /** A record in a configuration record is a section with settings of its own. */
  private static List<ConfigKey> keysOf(Class<?> section, String heading) {
    List<ConfigKey> keys = new ArrayList<>();
    for (RecordComponent component : section.getRecordComponents()) {
      if (component.getType().isRecord()) {
        String inner = component.getAnnotation(Setting.class).doc();
        keys.addAll(keysOf(component.getType(), inner));
      } else {
        keys.add(new ConfigKey(component, heading));
      }
    }
    return List.copyOf(keys);
  }

  /** The setting of that name; null if there is none. */
  public static @Nullable ConfigKey named(String name) {
    return ALL.stream().filter(key -> key.name().equals(name)).findFirst().orElse(null);
  }

  /** The known name with the fewest letters different, if these are few. */
  static @Nullable String nearestName(String name) {
    int fewest = Math.max(2, name.length() / 3);
    return ALL.stream()
        .map(ConfigKey::name)
        .filter(known -> distance(name, known) <= fewest)
        .min(Comparator.comparingInt(known -> distance(name, known)))
        .orElse(null);
  }

  /** Whether a name is close to that of a setting, or begins with the same word. */
  static boolean resemblesOne(String name) {
    String firstWord = name.split("\\.", 2)[0] + ".";
    return nearestName(name) != null
        || name.equals(ConfigParser.BIND)
        || ALL.stream().anyMatch(key -> key.name().startsWith(firstWord));
  }

  /** Levenshtein: insertions, deletions and replacements from one to the other. */
  private static int distance(String a, String b) {
    int[] row = new int[b.length() + 1];
    Arrays.setAll(row, j -> j);
    for (int i = 1; i <= a.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j <= b.length(); j++) {
        int above = row[j];
        int replaced = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        row[j] = Math.min(replaced, Math.min(above, row[j - 1]) + 1);
        diagonal = above;
      }
    }
    return row[b.length()];
  }

  /** The value of each setting by name; null for those without one. */
  static Map<String, @Nullable Object> valuesOf(Record section) {
    Map<String, @Nullable Object> values = new HashMap<>();
    for (RecordComponent component : section.getClass().getRecordComponents()) {
      Object value = valueOf(component, section);
      if (value instanceof Record inner) {
        values.putAll(valuesOf(inner));
      } else {
        values.put(component.getAnnotation(Setting.class).name(), value);
      }
    }
    return values;
  }

  private static @Nullable Object valueOf(RecordComponent component, Record section) {
    try {
      return component.getAccessor().invoke(section);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(component.toString(), e);
    }
  }

  /** The record with these values, by the names of the settings. */
  static <R> R create(Class<R> section, Map<String, @Nullable Object> values) {
    RecordComponent[] components = section.getRecordComponents();
    Object[] arguments =
        Stream.of(components)
            .map(
                component ->
                    component.getType().isRecord()
                        ? create(component.getType(), values)
                        : values.get(component.getAnnotation(Setting.class).name()))
            .toArray();
    Class<?>[] types = Stream.of(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
    try {
      return section.getDeclaredConstructor(types).newInstance(arguments);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(section.toString(), e);
    }
  }
}
