package io.quorate.client;

import io.quorate.data.ZnodeStat;
import java.util.List;

/**
 * A page of the children of a znode, as they were at one instant.
 *
 * @param names in name order
 * @param more whether there are children after the last name
 * @param stat the stat of the parent
 */
public record ChildrenPage(List<String> names, boolean more, ZnodeStat stat) {
  /**
   * Copies the list.
   *
   * @param names in name order
   * @param more whether there are children after the last name
   * @param stat the stat of the parent
   */
  public ChildrenPage {
    names = List.copyOf(names);
  }

  /** {@return the last name, after which the next page starts; empty if the page is empty} */
  public String last() {
    return names.isEmpty() ? "" : names.get(names.size() - 1);
  }
}
