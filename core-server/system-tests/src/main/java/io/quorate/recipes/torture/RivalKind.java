package io.quorate.recipes.torture;

import io.quorate.recipes.history.Entry;
import java.util.List;
import java.util.Locale;

/** A program that competes with the Java clients for their locks or their election. */
enum RivalKind {
  /** The library in {@code recipes/python}. */
  PYTHON("locks", "leaders"),
  /** The library in {@code recipes/node}. */
  NODE("locks", "leaders"),
  QUORATE_LOCK("locks"),
  QUORATE_ELECT("leaders");

  /** The top-level znodes below which it must get grants. */
  @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
  final List<String> roots;

  private final String label = name().toLowerCase(Locale.ROOT).replace('_', '-');

  RivalKind(String... roots) {
    this.roots = List.of(roots);
  }

  /** Whether a process of this kind has recorded the entry. */
  boolean recorded(Entry entry) {
    return entry.who().startsWith(this + "/");
  }

  @Override
  public String toString() {
    return label;
  }
}
