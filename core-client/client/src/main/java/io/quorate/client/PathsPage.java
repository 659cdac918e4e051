package io.quorate.client;

import java.util.List;

/**
 * A page of a list of paths.
 *
 * @param paths in path order
 * @param more whether there are paths after the last one
 */
record PathsPage(List<String> paths, boolean more) {
  public PathsPage {
    paths = List.copyOf(paths);
  }

  /** Returns the last path, after which the next page starts; empty if the page is empty. */
  public String last() {
    return paths.isEmpty() ? "" : paths.get(paths.size() - 1);
  }
}
