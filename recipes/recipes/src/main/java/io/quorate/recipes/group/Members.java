package io.quorate.recipes.group;

import java.util.List;
import java.util.Optional;

/**
 * The members of a group as they were together at one zxid.
 *
 * @param list in the order in which they joined
 */
public record Members<T>(List<Member<T>> list, long zxid) {

  public Members {
    list = List.copyOf(list);
  }

  public Optional<Member<T>> find(String id) {
    return list.stream().filter(member -> member.id().equals(id)).findFirst();
  }

  /** Returns the ids in the order in which the members joined. */
  public List<String> ids() {
    return list.stream().map(Member::id).toList();
  }
}
