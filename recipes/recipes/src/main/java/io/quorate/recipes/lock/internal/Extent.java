package io.quorate.recipes.lock.internal;

import io.quorate.data.internal.NumberRange;
import org.jspecify.annotations.Nullable;

/**
 * The part of its queue that a request reads. If each waiter read all of it, ten times the waiters
 * would cost a hundred times the bytes.
 */
public enum Extent {
  /** The nearest earlier entries. */
  NEAR(32),
  /** More of them, for a larger limit or a longer row of readers. */
  FARTHER(256),
  /** All earlier entries. */
  AHEAD(Integer.MAX_VALUE),
  /** The later entries as well. */
  ALL(Integer.MAX_VALUE);

  /** How many numbers before the own one it covers. */
  private final int reach;

  Extent(int reach) {
    this.reach = reach;
  }

  /** Returns false for a part that can show that the request waits, but never that it holds. */
  boolean hasAllEarlier() {
    return reach == Integer.MAX_VALUE;
  }

  Extent wider() {
    return switch (this) {
      case NEAR -> FARTHER;
      case FARTHER -> AHEAD;
      case AHEAD, ALL -> ALL;
    };
  }

  /** Returns the numbers of this part, with the request and its aliases; null for all. */
  @Nullable NumberRange around(String request) {
    QueueEntry own = QueueEntry.parse(request);
    if (this == ALL || own == null) {
      return null;
    }
    int last = own.number() + RequestNames.aliasLabels(own.label()).size();
    if (own.number() < 0 || last < 0) {
      return null; // The numbers have wrapped, so the highest ones can be earlier.
    }
    return new NumberRange(own.number() - reach, last);
  }
}
