package io.quorate.recipes.group;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * The difference between two calls of a listener. It merges several changes if they came faster
 * than the listener handled them.
 *
 * @param <T> the type of the values
 * @param was the members before, none at the first call
 * @param now the members after
 */
public record MembersChange<T>(Members<T> was, Members<T> now) {

  /** {@return new members, and members that joined again} */
  public List<Member<T>> joined() {
    return without(was, now, Member::joinedZxid);
  }

  /** {@return members that left or joined again, with their last value} */
  public List<Member<T>> left() {
    return without(now, was, Member::joinedZxid);
  }

  /** {@return members with a new value that were there before} */
  public List<Member<T>> changed() {
    Set<Member<T>> joined = Set.copyOf(joined());
    return without(was, now, Member::changedZxid).stream()
        .filter(it -> !joined.contains(it))
        .toList();
  }

  /** Returns the members of {@code all} that are not among the others with the same zxid. */
  private static <T> List<Member<T>> without(
      Members<T> others, Members<T> all, Function<Member<T>, Long> zxid) {
    Set<List<?>> known = new HashSet<>();
    others.list().forEach(member -> known.add(List.of(member.id(), zxid.apply(member))));
    return all.list().stream()
        .filter(member -> !known.contains(List.of(member.id(), zxid.apply(member))))
        .toList();
  }

  boolean isEmpty() {
    // A member that has not changed is the same object in both lists.
    return was.list().equals(now.list());
  }
}
