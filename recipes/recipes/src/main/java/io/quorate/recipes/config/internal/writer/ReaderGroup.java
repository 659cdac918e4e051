package io.quorate.recipes.config.internal.writer;

import io.quorate.recipes.config.ReaderStatus;
import java.util.Comparator;

/**
 * The processes that must give their own evidence. Each client can claim any application, so the
 * verified identity belongs to the name.
 */
record ReaderGroup(String application, String identity) implements Comparable<ReaderGroup> {
  @Override
  public int compareTo(ReaderGroup other) {
    return Comparator.comparing(ReaderGroup::application)
        .thenComparing(ReaderGroup::identity)
        .compare(this, other);
  }

  @Override
  public String toString() {
    return (application.isEmpty() ? "the unnamed application" : application)
        + (identity.equals(ReaderStatus.UNAUTHENTICATED) ? "" : " [" + identity + "]");
  }
}
