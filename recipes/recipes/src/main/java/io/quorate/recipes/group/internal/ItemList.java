package io.quorate.recipes.group.internal;

import io.quorate.client.Znode;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.UnreadableRecordException;
import io.quorate.recipes.internal.Numbers;
import io.quorate.recipes.internal.stored.StoredFormat;
import io.quorate.recipes.internal.stored.StoredLines;
import io.quorate.recipes.internal.znodes.RecipePaths;
import io.quorate.recipes.internal.znodes.ZnodeReader;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The stored items of a partitioner, one in each line.
 *
 * @param items those that this build can read. A list of a newer version has none
 * @param unknownFields see {@link StoredLines#fields}
 * @param problem null if this build can read the whole list
 */
public record ItemList(
    SortedSet<String> items,
    List<String> unknownFields,
    @Nullable UnreadableRecordException problem) {
  private static final StoredFormat FORMAT =
      new StoredFormat("The list of items of", 1, "Replace it with setItems.");

  /**
   * Reads a list. The valid lines of a damaged one still count, so all builds divide the same
   * items.
   *
   * @param path the path of the partitioner
   */
  public static ItemList of(String path, @Nullable Znode stored) {
    SortedSet<String> items = new TreeSet<>();
    StoredLines lines;
    try {
      lines = StoredLines.decode(FORMAT, path, stored == null ? null : stored.data());
    } catch (UnreadableRecordException e) {
      return new ItemList(items, List.of(), e);
    }
    String fault = null;
    int count = 0;
    for (String line : lines.elements()) {
      if (!isItem(line)) {
        fault = fault == null ? "the line '" + line + "' is no item" : fault;
      } else if (count++ < Division.ITEMS_MAX) {
        items.add(line);
      } else {
        fault = "it has more than " + Division.ITEMS_MAX + " items";
        break;
      }
    }
    return new ItemList(
        items, lines.fields(), fault == null ? null : FORMAT.damaged(path, fault, null));
  }

  /** Returns why the list of a partitioner cannot be read; empty if it can. */
  public static String problemAt(ZnodeReader tree, String path) {
    UnreadableRecordException problem =
        of(path, tree.get(ZnodePath.child(path, Division.ITEMS))).problem;
    return problem == null ? "" : String.valueOf(problem.getMessage());
  }

  private static boolean isItem(String line) {
    return !line.contains("/")
        && line.length() <= RecipePaths.NAME_CHARS_MAX
        && ZnodePath.isValid("/" + Division.ITEM + line);
  }

  /** Returns whether a newer build has written the list. */
  public boolean isNewer() {
    return problem != null && problem.isNewer();
  }

  /** Returns the data of a list with other items and the same unknown fields. */
  public byte[] rewrite(Collection<String> names) {
    Numbers.inRange("the number of items", names.size(), 0, Division.ITEMS_MAX);
    names.forEach(name -> RecipePaths.validName(name, "name of an item"));
    return new StoredLines(List.copyOf(names), unknownFields).encode();
  }
}
