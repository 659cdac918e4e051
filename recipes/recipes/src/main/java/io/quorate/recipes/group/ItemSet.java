package io.quorate.recipes.group;

import io.quorate.recipes.internal.RecipePaths;
import java.util.Collection;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The items of a partitioner.
 *
 * @param names in order
 * @param summary equal only for the same names
 */
record ItemSet(SortedSet<String> names, String summary) {
  /** Each member reads all of them after an interruption. */
  static final int ITEMS_MAX = 10_000;

  /**
   * @throws IllegalArgumentException if there are no items or too many, or for an invalid name
   */
  static ItemSet of(Collection<String> names) {
    SortedSet<String> items = new TreeSet<>(names);
    if (items.isEmpty() || items.size() > ITEMS_MAX) {
      throw new IllegalArgumentException(
          "expected 1 to %d items to divide, found %d".formatted(ITEMS_MAX, items.size()));
    }
    items.forEach(item -> RecipePaths.validName(item, "name of an item"));
    // No name contains a slash.
    String hash = RecipePaths.sha256(String.join("/", items) + "/");
    return new ItemSet(
        Collections.unmodifiableSortedSet(items),
        "%d items, SHA-256 %s".formatted(items.size(), hash));
  }
}
