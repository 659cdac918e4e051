package io.quorate.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A page of the children of a znode with their data, as they were at one instant.
 *
 * @param children in name order
 * @param more whether there are children after the last one
 */
public record ChildrenData(List<Child> children, boolean more) {
  /**
   * One child.
   *
   * @param name its name, without the path
   * @param znode null if the child exceeds 16 KiB, belongs to {@code /zookeeper} or may not be
   *     read. {@link QuorateClient#get(String)} then returns it or throws the reason
   */
  public record Child(String name, @Nullable Znode znode) {}

  /**
   * Copies the list.
   *
   * @param children in name order
   * @param more whether there are children after the last one
   */
  public ChildrenData {
    children = List.copyOf(children);
  }

  /** {@return the last name, after which the next page starts; empty if the page is empty} */
  public String last() {
    return children.isEmpty() ? "" : children.get(children.size() - 1).name();
  }
}
