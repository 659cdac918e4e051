package io.quorate.server.admin;

import io.quorate.server.base.JsonText;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Writes records as JSON. A component can be a number, a boolean, a text, a record or a list.
 *
 * <p>A component whose name ends in {@code zxid} or {@code digest}, or is {@code clusterId} or
 * {@code startId}, becomes a text with hexadecimal digits, because many JSON parsers keep only 53
 * bits of a number.
 */
public final class RecordJson {
  private RecordJson() {}

  public static String of(Record record) {
    return Arrays.stream(record.getClass().getRecordComponents())
        .map(component -> JsonText.quote(component.getName()) + ":" + member(record, component))
        .collect(Collectors.joining(",", "{", "}"));
  }

  private static String member(Record record, RecordComponent component) {
    String name = component.getName().toLowerCase(Locale.ROOT);
    Object value;
    try {
      Method accessor = component.getAccessor();
      accessor.setAccessible(true); // the record may be private to its package
      value = accessor.invoke(record);
    } catch (IllegalAccessException | InvocationTargetException e) {
      throw new IllegalArgumentException("cannot read " + component, e);
    }
    if (value instanceof Long bits && name.endsWith("zxid")) {
      return JsonText.quote("0x" + Long.toHexString(bits));
    }
    if (value instanceof Long bits
        && (name.endsWith("digest") || name.matches("(cluster|start)id"))) {
      return JsonText.quote(String.format(Locale.ROOT, "%016x", bits));
    }
    return value(value);
  }

  private static String value(Object value) {
    if (value instanceof Record record) {
      return of(record);
    }
    if (value instanceof List<?> list) {
      return list.stream().map(RecordJson::value).collect(Collectors.joining(",", "[", "]"));
    }
    return value instanceof Number || value instanceof Boolean
        ? value.toString()
        : JsonText.quote(value.toString());
  }
}
