package io.quorate.server.sim;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Gives access to the numbers of a {@link SimConfig} by name, so that a scenario lists only those
 * that matter. For example, {@code diskDelayNanos} is called {@code disk-delay-nanos}.
 */
final class ConfigParameters {
  private static final RecordComponent[] COMPONENTS = SimConfig.class.getRecordComponents();

  private ConfigParameters() {}

  /** Names of all numbers, in the order of the record. */
  static List<String> names() {
    List<String> names = new ArrayList<>();
    for (RecordComponent component : COMPONENTS) {
      if (isNumber(component)) {
        names.add(name(component));
      }
    }
    return names;
  }

  private static boolean isNumber(RecordComponent component) {
    return component.getType() == int.class || component.getType() == long.class;
  }

  private static String name(RecordComponent component) {
    return component.getName().replaceAll("([A-Z])", "-$1").toLowerCase(Locale.ROOT);
  }

  static long get(SimConfig config, String name) {
    for (RecordComponent component : COMPONENTS) {
      if (isNumber(component) && name(component).equals(name)) {
        return ((Number) value(config, component)).longValue();
      }
    }
    throw new IllegalArgumentException("no limit " + name + ", there are " + names());
  }

  /** The same configuration with other numbers. */
  static SimConfig with(SimConfig config, TreeMap<String, Long> numbers) {
    Object[] values = new Object[COMPONENTS.length];
    Class<?>[] types = new Class<?>[COMPONENTS.length];
    for (int i = 0; i < COMPONENTS.length; i++) {
      types[i] = COMPONENTS[i].getType();
      Long number = numbers.get(name(COMPONENTS[i]));
      if (number == null || !isNumber(COMPONENTS[i])) {
        values[i] = value(config, COMPONENTS[i]);
      } else if (types[i] == int.class) {
        values[i] = Math.toIntExact(number);
      } else {
        values[i] = number;
      }
    }
    try {
      return SimConfig.class.getDeclaredConstructor(types).newInstance(values);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("a record has a constructor of its components", e);
    }
  }

  static SimConfig with(SimConfig config, String name, long number) {
    return with(config, new TreeMap<>(Map.of(name, number)));
  }

  private static Object value(SimConfig config, RecordComponent component) {
    try {
      return component.getAccessor().invoke(config);
    } catch (IllegalAccessException | InvocationTargetException e) {
      throw new IllegalStateException("a record has accessors", e);
    }
  }
}
