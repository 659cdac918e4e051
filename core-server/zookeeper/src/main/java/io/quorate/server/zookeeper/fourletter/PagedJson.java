package io.quorate.server.zookeeper.fourletter;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes one JSON value over several pages. The layout is that of ZooKeeper's AdminServer, because
 * scripts search it with patterns such as {@code "is_leader" : true}.
 */
final class PagedJson {
  /** The closing bracket of each open object or array, the innermost first. */
  private final Deque<Character> open = new ArrayDeque<>();

  private StringBuilder out = new StringBuilder();
  private boolean empty;

  /** Continues on a page. */
  PagedJson on(StringBuilder page) {
    out = page;
    return this;
  }

  /** Begins an object, as an element of an array or as the whole value. */
  PagedJson object() {
    separate();
    return begin('{', '}');
  }

  PagedJson object(Object key) {
    return key(key).begin('{', '}');
  }

  PagedJson array(Object key) {
    return key(key).begin('[', ']');
  }

  /** Adds a member: null, a number, a boolean, a list of such values, or else its text. */
  PagedJson put(Object key, @Nullable Object value) {
    if (value instanceof List<?> list) {
      array(key);
      list.forEach(this::add);
      return end();
    }
    return key(key).scalar(value);
  }

  PagedJson putAll(Map<String, ?> members) {
    members.forEach(this::put);
    return this;
  }

  /** Adds an element to the open array. */
  PagedJson add(Object value) {
    separate();
    return scalar(value);
  }

  /** Ends the innermost object or array. */
  PagedJson end() {
    char bracket = open.pop();
    out.append(bracket == ']' || empty ? " " : newLine()).append(bracket);
    empty = false;
    return this;
  }

  /** Ends objects and arrays until so many are open. */
  PagedJson endTo(int depth) {
    while (open.size() > depth) {
      end();
    }
    return this;
  }

  /** Returns a format that writes each group as an array in the object at this depth. */
  Groups groupsAt(int depth) {
    return new Groups() {
      @Override
      public void begin(Object key, StringBuilder text) {
        endTo(depth).array(key);
      }

      @Override
      public void add(Object element, StringBuilder text) {
        PagedJson.this.add(element);
      }
    };
  }

  private PagedJson begin(char bracket, char closing) {
    out.append(bracket);
    open.push(closing);
    empty = true;
    return this;
  }

  private PagedJson key(Object key) {
    separate();
    out.append(quote(key.toString())).append(" : ");
    return this;
  }

  private PagedJson scalar(@Nullable Object value) {
    boolean plain = value == null || value instanceof Number || value instanceof Boolean;
    out.append(plain ? String.valueOf(value) : quote(String.valueOf(value)));
    return this;
  }

  private void separate() {
    if (!open.isEmpty()) {
      out.append(empty ? "" : ",").append(open.element() == ']' ? " " : newLine());
    }
    empty = false;
  }

  private String newLine() {
    return "\n" + "  ".repeat(Collections.frequency(open, '}'));
  }

  private static String quote(String text) {
    return '"' + new String(JsonStringEncoder.getInstance().quoteAsString(text)) + '"';
  }
}
