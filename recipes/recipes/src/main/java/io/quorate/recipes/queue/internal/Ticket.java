package io.quorate.recipes.queue.internal;

import io.quorate.recipes.internal.znodes.RecipePaths;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The name of an item's znode, which contains all that is needed to schedule the item.
 *
 * <pre>{@code 5b@1798761600000-00000001000000a4000[-kKEY][-iID|-gID][-aATTEMPTS]}</pre>
 *
 * <p>The first three characters are the lane. It has nine minus the priority, followed by {@code b}
 * for a new item or {@code a} for a retry. The lanes of suspects begin with {@code s} instead. Then
 * come the time at which the item is due, and its serial number. The servers assign both.
 *
 * @param serial never changes, and no other item has it
 * @param key the {@link #token} of the key; null without a key
 * @param id the {@link #token} of the producer's id; null without such an id
 * @param isIdGenerated whether the id follows {@code -g}, and has no record
 * @param attempts the used attempts, or {@link #NEVER_RETURNED}
 */
public record Ticket(
    Kind kind,
    int priority,
    long dueMillis,
    String serial,
    @Nullable String key,
    @Nullable String id,
    boolean isIdGenerated,
    int attempts) {
  public static final int PRIORITY_MAX = 9;
  public static final int USUAL_PRIORITY = 4;

  /** No handler has given the item back, so it has no record of a return. */
  static final int NEVER_RETURNED = -1;

  static final int SERIAL_CHARS = 19;
  static final int TOKEN_CHARS = 32;
  static final String SUSPECTS = "s";

  private static final int TIME_DIGITS = 13;
  private static final int TIME_AT = 3;
  private static final int SERIAL_AT = TIME_AT + TIME_DIGITS + 1;
  private static final int PLAIN_CHARS = SERIAL_AT + SERIAL_CHARS;
  private static final Pattern FORM =
      Pattern.compile(
          "(?:\\d[ab]|s\\d)@\\d{13}-[0-9a-f]{19}(?:-k([0-9a-f]{32}))?(?:-([ig])([0-9a-f]{32}))?"
              + "(?:-a(\\d{1,9}))?");

  /** Why an item is ready. */
  public enum Kind {
    RETRY,
    FRESH,
    /** Its consumer has died, perhaps because of this item. */
    SUSPECT
  }

  /** Reads a name. A foreign znode gets a ticket too, so that it can become a dead letter. */
  public static Ticket of(String name) {
    Matcher parts = FORM.matcher(name);
    if (!parts.matches()) {
      String serial = token(name).substring(0, SERIAL_CHARS);
      return new Ticket(Kind.FRESH, USUAL_PRIORITY, 0, serial, null, null, false, NEVER_RETURNED);
    }
    boolean isSuspect = name.startsWith(SUSPECTS);
    String attempts = parts.group(4);
    return new Ticket(
        isSuspect ? Kind.SUSPECT : name.charAt(1) == 'a' ? Kind.RETRY : Kind.FRESH,
        PRIORITY_MAX - (name.charAt(isSuspect ? 1 : 0) - '0'),
        Long.parseLong(name, TIME_AT, TIME_AT + TIME_DIGITS, 10),
        name.substring(SERIAL_AT, PLAIN_CHARS),
        parts.group(1),
        parts.group(3),
        "g".equals(parts.group(2)),
        attempts == null ? NEVER_RETURNED : Integer.parseInt(attempts));
  }

  /** Returns the name of a new item, in which the servers fill in the time and the serial. */
  static String template(NewItem item, @Nullable String key, @Nullable String id) {
    return lane(Kind.FRESH, item.priority())
        + "{time}-{serial}"
        + tokens(key, id, item.isIdGenerated());
  }

  /** Returns a text of fixed length that stands for a key or an id in names. */
  static String token(String text) {
    return RecipePaths.sha256(text).substring(0, TOKEN_CHARS);
  }

  static String lane(Kind kind, int priority) {
    int rank = PRIORITY_MAX - priority;
    return switch (kind) {
      case RETRY -> rank + "a@";
      case FRESH -> rank + "b@";
      case SUSPECT -> SUSPECTS + rank + "@";
    };
  }

  /** Returns the serial in the name that the servers have made from a {@link #template}. */
  static String serialAt(String path, int templateAt) {
    return path.substring(templateAt + SERIAL_AT, templateAt + PLAIN_CHARS);
  }

  static String time(long millis) {
    String digits = Long.toString(millis);
    return "0".repeat(TIME_DIGITS - digits.length()) + digits;
  }

  private static String tokens(@Nullable String key, @Nullable String id, boolean isIdGenerated) {
    return (key == null ? "" : "-k" + key) + (id == null ? "" : (isIdGenerated ? "-g" : "-i") + id);
  }

  String name() {
    return lane(kind, priority)
        + time(dueMillis)
        + "-"
        + serial
        + tokens(key, id, isIdGenerated)
        + (hasReturned() ? "-a" + attempts : "");
  }

  boolean hasIdRecord() {
    return id != null && !isIdGenerated;
  }

  boolean hasReturned() {
    return attempts != NEVER_RETURNED;
  }

  public int usedAttempts() {
    return Math.max(0, attempts);
  }

  /** Returns the number of the next delivery, or of the present one. */
  public int attempt() {
    return usedAttempts() + 1;
  }

  Ticket returned(Kind as, int used) {
    return new Ticket(as, priority, dueMillis, serial, key, id, isIdGenerated, used);
  }
}
