package io.quorate.client;

import io.quorate.data.ZnodeStat;
import java.util.List;

/**
 * The names of all children of a znode.
 *
 * <p>The client reads a long list in pages. Children can be created and deleted between two pages.
 *
 * @param names in name order; contains every child that existed during the whole read
 * @param atOneInstant whether no child was created or deleted during the read
 * @param stat the stat of the parent, from the last page
 */
public record Children(List<String> names, boolean atOneInstant, ZnodeStat stat) {
  /**
   * Copies the list.
   *
   * @param names in name order; contains every child that existed during the whole read
   * @param atOneInstant whether no child was created or deleted during the read
   * @param stat the stat of the parent, from the last page
   */
  public Children {
    names = List.copyOf(names);
  }
}
