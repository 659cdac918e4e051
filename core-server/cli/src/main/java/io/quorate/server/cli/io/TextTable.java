package io.quorate.server.cli.io;

import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** Aligns columns for readers, with two blanks between them, which scripts can split. */
public final class TextTable {
  private TextTable() {}

  /**
   * Returns a line for each row. The first row has the most cells. The last cell of a row can have
   * any length.
   */
  public static List<String> lines(List<List<String>> rows) {
    List<List<String>> cells =
        rows.stream().map(row -> row.stream().map(TextTable::cell).toList()).toList();
    int[] widths = new int[cells.get(0).size()];
    for (List<String> row : cells) {
      for (int i = 0; i < row.size() - 1; i++) {
        widths[i] = Math.max(widths[i], row.get(i).length());
      }
    }
    return cells.stream().map(row -> line(row, widths)).toList();
  }

  /** Returns a line with the headings, and a line for each item. */
  public static <T> List<String> lines(
      List<String> headings, List<T> items, Function<T, List<String>> row) {
    return lines(Stream.concat(Stream.of(headings), items.stream().map(row)).toList());
  }

  /**
   * Escapes control and formatting characters as Java does. Text from a znode can then neither send
   * commands to the terminal nor forge a line.
   */
  public static String printable(String text) {
    StringBuilder safe = new StringBuilder();
    for (char c : text.toCharArray()) {
      if (Character.isISOControl(c) || Character.getType(c) == Character.FORMAT) {
        safe.append("\\u").append(HexFormat.of().toHexDigits(c));
      } else {
        safe.append(c);
      }
    }
    return safe.toString();
  }

  private static String cell(String text) {
    return text.isEmpty() ? "-" : printable(text);
  }

  private static String line(List<String> row, int[] widths) {
    StringBuilder line = new StringBuilder();
    for (int i = 0; i < row.size() - 1; i++) {
      line.append(row.get(i)).append(" ".repeat(widths[i] - row.get(i).length() + 2));
    }
    return line.append(row.get(row.size() - 1)).toString();
  }
}
