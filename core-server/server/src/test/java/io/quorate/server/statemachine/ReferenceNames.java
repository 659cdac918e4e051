package io.quorate.server.statemachine;

import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.WriteOp;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The rules for stamped and moved names in the models, written to be obviously correct. */
public final class ReferenceNames {
  private static final Pattern TIMED = Pattern.compile("([^@]*@)([0-9]{13})(.*)");

  private ReferenceNames() {}

  /** Returns the path of a stamped znode. */
  public static String stamped(WriteOp.CreateStamped op, long zxid, int index, long time) {
    int name = op.path().lastIndexOf('/') + 1;
    return op.path().substring(0, name)
        + op.path()
            .substring(name)
            .replace("{time}", digits(Math.max(time + op.afterMillis(), op.notBeforeMillis())))
            .replace("{serial}", String.format(Locale.ROOT, "%016x%03x", zxid, index));
  }

  /** Returns the names that a move takes from the sorted names of small, movable children. */
  public static List<String> chosen(WriteOp.Move op, List<String> movable, long time) {
    List<String> chosen = new ArrayList<>();
    for (WriteOp.Move.Range range : op.ranges()) {
      chosen.addAll(
          movable.stream()
              .filter(name -> !chosen.contains(name) && name.startsWith(range.prefix()))
              .filter(name -> range.before().isEmpty() || name.compareTo(range.before()) < 0)
              .takeWhile(name -> !op.onlyDue() || timeOf(name) <= time)
              .limit(op.limit() - chosen.size())
              .toList());
    }
    return chosen;
  }

  /** Returns the first of the sorted names for each range. */
  public static List<String> remaining(WriteOp.Move op, List<String> movable) {
    return op.ranges().stream()
        .flatMap(range -> movable.stream().filter(name -> name.startsWith(range.prefix())).limit(1))
        .toList();
  }

  /** Returns the name of a child after its move. */
  public static String moved(WriteOp.Move op, String old, long time) {
    String name =
        op.prefix() + (old.length() < op.dropChars() ? "" : old.substring(op.dropChars()));
    Matcher parts = TIMED.matcher(name);
    return op.dueAfterMillis() >= 0 && parts.matches()
        ? parts.group(1)
            + digits(Math.max(timeOf(name), time + op.dueAfterMillis()))
            + parts.group(3)
        : name;
  }

  /** Returns the address in the data of a marker; null for other data. */
  public static String address(byte[] data) {
    String text = data == null ? "" : new String(data, java.nio.charset.StandardCharsets.UTF_8);
    return text.matches("[\\p{Graph}&&[^/]]{0,64}") ? text : null;
  }

  /** Formats a result with its data, because arrays compare by identity. */
  public static String text(OpResult.Moved moved) {
    List<String> children =
        moved.children().stream()
            .map(it -> it.name() + " " + it.ctimeMillis() + " " + Arrays.toString(it.data()))
            .toList();
    return List.of(moved.timeMillis(), moved.blocked(), children, moved.remaining()).toString();
  }

  private static long timeOf(String name) {
    Matcher parts = TIMED.matcher(name);
    return parts.matches() ? Long.parseLong(parts.group(2)) : 0;
  }

  private static String digits(long time) {
    return String.format(Locale.ROOT, "%013d", Math.min(time, 9_999_999_999_999L));
  }
}
