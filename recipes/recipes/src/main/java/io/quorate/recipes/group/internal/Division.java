package io.quorate.recipes.group.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.Znode;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.Fitness;
import io.quorate.recipes.internal.RecipePaths;
import io.quorate.recipes.internal.ZnodeReader;
import io.quorate.recipes.internal.lock.Claim;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Divides items among members, as of one zxid. Pure.
 *
 * <p>The share of a member is the number of items divided by the number of members. If there is a
 * remainder, the oldest members get one item more. So a share depends only on the list of members.
 * When a member joins or leaves, only the items of its share move.
 *
 * @param members the ids of the members that get items, the oldest first
 * @param owners id of the owner by item. An owner can have left the members
 */
public record Division(SortedSet<String> items, List<String> members, Map<String, String> owners) {

  /** The znode with the {@link ItemList}. */
  public static final String ITEMS = Claim.ITEMS;

  /** Begins the name of each member's ephemeral znode, which has its {@link Fitness}. */
  public static final String MEMBER = Claim.MEMBER;

  /** Begins the name of each owned item's ephemeral znode, which has the id of the owner. */
  public static final String ITEM = Claim.ITEM;

  /** Each member reads all of them after an interruption. */
  public static final int ITEMS_MAX = 10_000;

  private static final int ID_BYTES_MAX = 3 * RecipePaths.NAME_CHARS_MAX;

  /** Reads the members and the owners from the children of a partitioner's path, by their names. */
  public static Division of(SortedSet<String> items, Map<String, Znode> children) {
    List<String> members = new ArrayList<>();
    Map<String, String> owners = new TreeMap<>();
    children.forEach(
        (name, znode) -> {
          if (name.startsWith(MEMBER)) {
            members.add(name);
          } else if (name.startsWith(ITEM) && items.contains(name.substring(ITEM.length()))) {
            owners.put(name.substring(ITEM.length()), textOf(znode));
          }
        });
    members.sort(
        Comparator.comparingLong(it -> Objects.requireNonNull(children.get(it)).stat().czxid()));
    List<String> able = Fitness.able(members, it -> textOf(children.get(it)));
    return new Division(
        items, able.stream().map(it -> it.substring(MEMBER.length())).toList(), owners);
  }

  public static boolean isAt(ZnodeReader tree, String path) {
    return tree.stat(ZnodePath.child(path, ITEMS)) != null;
  }

  public static Division read(ZnodeReader tree, String path) {
    tree.prefetch(path, ITEMS_MAX);
    Map<String, Znode> children = new HashMap<>();
    for (String name : tree.children(path)) {
      int bytesMax = name.equals(ITEMS) ? Integer.MAX_VALUE : ID_BYTES_MAX;
      children.computeIfAbsent(name, any -> tree.getIfSmall(ZnodePath.child(path, name), bytesMax));
    }
    return of(ItemList.of(path, children.get(ITEMS)).items(), children);
  }

  private static String textOf(@Nullable Znode znode) {
    byte[] data = znode == null ? null : znode.data();
    return data == null ? "" : new String(data, UTF_8);
  }

  /** Returns how many items a member should have; 0 if it is no member. */
  public int share(String member) {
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
  public List<String> meantFor(String member) {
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
  public List<String> free() {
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
  public boolean isDone() {
    Map<String, Integer> counts = counts();
    return !members.isEmpty()
        && members.stream().allMatch(member -> counts.getOrDefault(member, 0) == share(member));
  }
}
