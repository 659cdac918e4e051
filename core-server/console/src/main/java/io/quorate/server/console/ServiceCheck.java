package io.quorate.server.console;

import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Instances;
import io.quorate.recipes.discovery.internal.Callers;
import io.quorate.recipes.discovery.internal.Roster;
import java.util.Set;

/**
 * Judges a service, for its views, the findings and the meters.
 *
 * @param all without their attributes and other texts
 * @param preferred the instances that get calls
 * @param unreadable the number of znodes that the user may not read
 * @param isComplete false if the service has too many children to read
 */
record ServiceCheck(
    Instances all,
    Set<Instance> preferred,
    int unreadable,
    boolean isComplete,
    boolean hasCallers) {
  static ServiceCheck of(ReadableTree tree, String path) {
    int refusals = tree.refusals().get();
    Roster roster = Roster.brief(path);
    roster.refresh(tree);
    int unreadable = tree.refusals().get() - refusals;
    Instances all = roster.instances();
    return new ServiceCheck(
        all,
        Set.copyOf(all.preferred()),
        unreadable,
        roster.isComplete(),
        Callers.exist(tree, path));
  }

  /** Whether it is certain that no instance gets calls. */
  boolean isDown() {
    return isComplete && unreadable == 0 && preferred.isEmpty();
  }

  /** Returns the number of missing instances that get calls. */
  long missingInUse() {
    return all.missing().stream().filter(preferred::contains).count();
  }
}
