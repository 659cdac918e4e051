package io.quorate.recipes.group;

import io.quorate.recipes.internal.RecipePaths;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collection;
import java.util.Collections;
import java.util.HexFormat;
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
    MessageDigest digest = sha256();
    for (String item : items) {
      RecipePaths.validName(item, "name of an item");
      digest.update(item.getBytes(StandardCharsets.UTF_8));
      digest.update((byte) '/'); // in no name
    }
    return new ItemSet(
        Collections.unmodifiableSortedSet(items),
        "%d items, SHA-256 %s".formatted(items.size(), HexFormat.of().formatHex(digest.digest())));
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }
}
