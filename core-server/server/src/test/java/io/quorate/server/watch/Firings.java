package io.quorate.server.watch;

import io.quorate.server.tree.AppliedChange;
import io.quorate.server.watch.WatchRegistry.Firing;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Fires watches in one go, which the server does in slices. */
final class Firings {
  private Firings() {}

  /**
   * @return one element for each connection with events, sorted by connection id. Its events are in
   *     the order of the changes. For each change, the watches on the path come first, then the
   *     recursive ones from the path upwards, each in the order of registration.
   */
  static List<Firing> of(WatchRegistry registry, List<AppliedChange> changes) {
    registry.begin(changes);
    registry.fireSome(Integer.MAX_VALUE);
    List<Firing> firings = new ArrayList<>();
    for (Firing next = registry.takeFiring(); next != null; next = registry.takeFiring()) {
      firings.add(next);
    }
    firings.sort(Comparator.comparingLong(Firing::connectionId));
    return firings;
  }
}
