package io.quorate.recipes.group;

import java.util.List;
import java.util.Optional;

/**
 * A consistent snapshot of the members of a group.
 *
 * @param <T> the type of the values
 * @param list in the order in which they joined
 * @param zxid the id of the last transaction that this snapshot includes
 */
public record Members<T>(List<Member<T>> list, long zxid) {

  /**
   * Copies the list.
   *
   * @param list the members in the order in which they joined
   * @param zxid the id of the last transaction that this snapshot includes
   */
  public Members {
    list = List.copyOf(list);
  }

  /**
   * {@return the member with an id; empty if there is none}
   *
   * @param id the id of the member
   */
  public Optional<Member<T>> find(String id) {
    return list.stream().filter(member -> member.id().equals(id)).findFirst();
  }

  /** {@return the ids in the order in which the members joined} */
  public List<String> ids() {
    return list.stream().map(Member::id).toList();
  }
}
