package io.quorate.recipes.group;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;

/**
 * Divides items among members, as of one zxid. Pure.
 *
 * <p>The share of a member is the number of items divided by the number of members. If there is a
 * remainder, the oldest members get one item more. So a share depends only on the list of members.
 * When a member joins or leaves, only the items of its share move.
 *
 * @param members ids, the oldest first
 * @param owners id of the owner by item. An owner can have left the members
 */
record Division(SortedSet<String> items, List<String> members, Map<String, String> owners) {

  /** Returns how many items a member should have; 0 if it is no member. */
  int share(String member) {
    return share(members.indexOf(member));
  }

  private int share(int place) {
    return place < 0
        ? 0
        : items.size() / members.size() + (place < items.size() % members.size() ? 1 : 0);
  }

  /**
   * Returns the free items that a member should take. The free items are given out in order, and
   * each member gets as many as it lacks. So two members that see the same state never want the
   * same item.
   */
  List<String> meantFor(String member) {
    int place = members.indexOf(member);
    if (place < 0) {
      return List.of();
    }
    Map<String, Integer> counts = counts();
    int first = 0;
    for (int i = 0; i < place; i++) {
      first += lacks(i, counts);
    }
    List<String> free = free();
    int from = Math.min(first, free.size());
    return free.subList(from, Math.min(from + lacks(place, counts), free.size()));
  }

  /** Returns the items without an owner, in order. */
  List<String> free() {
    List<String> free = new ArrayList<>(items);
    free.removeIf(owners::containsKey);
    return free;
  }

  private int lacks(int place, Map<String, Integer> counts) {
    return Math.max(0, share(place) - counts.getOrDefault(members.get(place), 0));
  }

  private Map<String, Integer> counts() {
    Map<String, Integer> counts = new HashMap<>();
    owners.values().forEach(owner -> counts.merge(owner, 1, Integer::sum));
    return counts;
  }

  /** Returns whether every member has its share. Then every item has an owner. */
  boolean isDone() {
    Map<String, Integer> counts = counts();
    return !members.isEmpty()
        && members.stream().allMatch(member -> counts.getOrDefault(member, 0) == share(member));
  }
}
