package io.quorate.server.console;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One place where two values differ, short enough for a row of a table.
 *
 * @param lead the name of a JSON field with a colon, or the text in front of the place
 * @param before null if the field or the text was added
 * @param after null if the field or the text was removed
 * @param tail the text behind the place
 */
record Highlight(String lead, @Nullable String before, @Nullable String after, String tail) {
  private static final int CONTEXT_CHARS = 24;

  // JSON beyond these limits is compared as text, because the names of its fields can be huge.
  private static final int FIELDS_MAX = 2_000;
  private static final int NAME_CHARS_MAX = 200;

  /** Returns the places in their order; none if the values are equal or binary. */
  static List<Highlight> between(byte[] before, byte[] after) {
    String old = Value.textOf(before, before.length);
    String now = Value.textOf(after, after.length);
    if (old == null || now == null || old.equals(now)) {
      return List.of();
    }
    Map<String, String> oldFields = fieldsOf(old);
    Map<String, String> newFields = fieldsOf(now);
    return oldFields == null || newFields == null || oldFields.equals(newFields)
        ? ofLines(old, now)
        : ofFields(oldFields, newFields);
  }

  private static List<Highlight> ofFields(Map<String, String> old, Map<String, String> now) {
    Set<String> names = new LinkedHashSet<>(now.keySet());
    names.addAll(old.keySet());
    List<Highlight> found = new ArrayList<>();
    for (String name : names) {
      String before = old.get(name);
      String after = now.get(name);
      if (!Objects.equals(before, after)) {
        found.add(ofField(name.isEmpty() ? "" : name + ": ", before, after));
      }
    }
    return found;
  }

  private static Highlight ofField(String lead, @Nullable String before, @Nullable String after) {
    if (before == null || after == null) {
      return new Highlight(lead, shown(unquoted(before)), shown(unquoted(after)), "");
    }
    String old = unquoted(before);
    String now = unquoted(after);
    // The quotes stay if they are the only difference, as between 1 and "1".
    Highlight place = old.equals(now) ? new Highlight("", before, after, "") : ofText(old, now);
    return new Highlight(lead + place.lead, place.before, place.after, place.tail);
  }

  private static String unquoted(@Nullable String value) {
    return value == null
        ? ""
        : value.length() > 2 && value.startsWith("\"")
            ? value.substring(1, value.length() - 1)
            : value;
  }

  private static List<Highlight> ofLines(String old, String now) {
    String[] oldLines = old.split("\n", -1);
    String[] newLines = now.split("\n", -1);
    if (oldLines.length != newLines.length) {
      return List.of(ofText(old, now));
    }
    List<Highlight> found = new ArrayList<>();
    for (int i = 0; i < oldLines.length; i++) {
      if (!oldLines[i].equals(newLines[i])) {
        found.add(ofText(oldLines[i], newLines[i]));
      }
    }
    return found;
  }

  /** Leaves out the whole words that both texts have at their beginning and at their end. */
  private static Highlight ofText(String old, String now) {
    int shorter = Math.min(old.length(), now.length());
    int head = 0;
    while (head < shorter && old.charAt(head) == now.charAt(head)) {
      head++;
    }
    for (int left = CONTEXT_CHARS; left > 0 && splitsAWord(old, head, now, head); left--) {
      head--;
    }
    int oldEnd = old.length();
    int newEnd = now.length();
    while (Math.min(oldEnd, newEnd) > head && old.charAt(oldEnd - 1) == now.charAt(newEnd - 1)) {
      oldEnd--;
      newEnd--;
    }
    for (int left = CONTEXT_CHARS; left > 0 && splitsAWord(old, oldEnd, now, newEnd); left--) {
      if (oldEnd < old.length()) {
        oldEnd++;
        newEnd++;
      }
    }
    String lead = old.substring(old.lastIndexOf('\n', head - 1) + 1, head);
    String tail = old.substring(oldEnd).lines().findFirst().orElse("");
    return new Highlight(
        lead.length() > CONTEXT_CHARS ? "…" + lead.substring(lead.length() - CONTEXT_CHARS) : lead,
        shown(old.substring(head, oldEnd)),
        shown(now.substring(head, newEnd)),
        tail.length() > CONTEXT_CHARS ? tail.substring(0, CONTEXT_CHARS) + "…" : tail);
  }

  private static boolean splitsAWord(String old, int inOld, String now, int inNew) {
    return splitsAWord(old, inOld) || splitsAWord(now, inNew);
  }

  private static boolean splitsAWord(String text, int at) {
    return at > 0
        && at < text.length()
        && isInWord(text.charAt(at - 1))
        && isInWord(text.charAt(at));
  }

  private static boolean isInWord(char c) {
    return Character.isLetterOrDigit(c) || Character.isSurrogate(c) || "._-".indexOf(c) >= 0;
  }

  private static @Nullable String shown(String text) {
    return text.isEmpty() ? null : Value.shortened(text).replace("\r", "␍").replace("\n", "↵");
  }

  /** Returns the leaves of JSON by names such as {@code a.b[2]}; null if the text is no JSON. */
  private static @Nullable Map<String, String> fieldsOf(String text) {
    Map<String, String> fields = new LinkedHashMap<>();
    try (JsonParser parser = ConsoleJson.MAPPER.createParser(text)) {
      JsonToken last = parser.nextToken();
      if (last == null || !last.isStructStart()) {
        return null;
      }
      for (JsonToken token; (token = parser.nextToken()) != null; last = token) {
        boolean isEmpty = token.isStructEnd() && last.isStructStart();
        if (token.isScalarValue() || isEmpty) {
          String name = nameOf(parser.getParsingContext());
          if (name.length() > NAME_CHARS_MAX || fields.size() == FIELDS_MAX) {
            return null;
          }
          String value = (isEmpty ? last.asString() : "") + parser.getText();
          fields.put(name, token == JsonToken.VALUE_STRING ? '"' + value + '"' : value);
        }
      }
      return fields;
    } catch (IOException e) {
      return null;
    }
  }

  private static String nameOf(JsonStreamContext leaf) {
    StringBuilder name = new StringBuilder();
    for (JsonStreamContext at = leaf; !at.inRoot(); at = at.getParent()) {
      String dot = at.getParent().inRoot() ? "" : ".";
      name.insert(0, at.inArray() ? "[" + at.getCurrentIndex() + "]" : dot + at.getCurrentName());
    }
    return name.toString();
  }
}
