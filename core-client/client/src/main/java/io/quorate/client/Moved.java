package io.quorate.client;

import java.util.List;

/**
 * The result of a {@link Move}.
 *
 * @param timeMillis the log time of the transaction, since 1970
 * @param blocked whether the marker has prevented the move
 * @param children the moved children, in the order in which they were moved
 * @param remaining for each range that has a movable child left under its prefix, the first such
 *     name. This ignores {@link Move.Range#before} and {@link Move#onlyDue}. Empty if blocked
 */
public record Moved(
    long timeMillis, boolean blocked, List<Child> children, List<String> remaining) {
  /**
   * Copies the lists.
   *
   * @param timeMillis the log time of the transaction, since 1970
   * @param blocked whether the marker has prevented the move
   * @param children the moved children
   * @param remaining the first names that are left
   */
  public Moved {
    children = List.copyOf(children);
    remaining = List.copyOf(remaining);
  }

  /**
   * One moved child.
   *
   * @param name its new name
   * @param ctimeMillis the time of its creation, which a move keeps
   * @param data empty without {@link Move#withData}, or if the data is null
   */
  public record Child(String name, long ctimeMillis, byte[] data) {}
}
