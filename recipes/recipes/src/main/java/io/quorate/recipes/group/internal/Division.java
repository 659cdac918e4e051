package io.quorate.recipes.group.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.Znode;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.process.Fitness;
import io.quorate.recipes.internal.znodes.RecipePaths;
import io.quorate.recipes.internal.znodes.ZnodeReader;
import io.quorate.recipes.lock.internal.Claim;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Divides items among members. A change of one owner takes constant time, apart from a logarithm.
 * Not thread-safe.
 *
 * <p>The share of a member is the number of items divided by the number of members. If there is a
 * remainder, the oldest members get one item more. When a member joins or leaves, only the items of
 * its share move. A member can limit its share, and the others then divide the rest. If all members
 * have a limit, none counts.
 */
public final class Division {

  /** The znode with the {@link ItemList}. */
  public static final String ITEMS = Claim.ITEMS;

  /** Begins the name of each member's ephemeral znode, which has its {@link Fitness}. */
  public static final String MEMBER = Claim.MEMBER;

  /** Begins the name of each owned item's ephemeral znode, which has the id of the owner. */
  public static final String ITEM = Claim.ITEM;

  /** Each member reads all of them after an interruption. */
  public static final int ITEMS_MAX = 10_000;

  private static final int ID_BYTES_MAX = 3 * RecipePaths.NAME_CHARS_MAX;

  /** Begins the name of a member's ephemeral znode with the most items that it wants. */
  public static final String LIMIT = "limit-";

  private final SortedSet<String> items;
  private final SortedMap<String, String> owners = new TreeMap<>();
  private final SortedSet<String> free;

  /** The number of items by owner. */
  private final Map<String, Integer> counts = new HashMap<>();

  /** The znodes of the members and of their limits, by name. */
  private final Map<String, Znode> seats = new HashMap<>();

  /** By member, the oldest first; null after a change of the seats. */
  private @Nullable Map<String, Integer> shares;

  /** Creates a division without members and owners. */
  public Division(SortedSet<String> items) {
    this.items = items;
    this.free = new TreeSet<>(items);
  }

  /** Reads the members and the owners from the children of a partitioner's path, by their names. */
  public static Division of(SortedSet<String> items, Map<String, Znode> children) {
    Division division = new Division(items);
    children.forEach(division::update);
    return division;
  }

  /**
   * Takes over one child of the partitioner's path.
   *
   * @param znode null if it was deleted
   */
  public void update(String name, @Nullable Znode znode) {
    if (name.startsWith(MEMBER) || name.startsWith(LIMIT)) {
      seats.compute(name, (same, old) -> znode);
      shares = null;
    } else if (name.startsWith(ITEM) && items.contains(name.substring(ITEM.length()))) {
      setOwner(name.substring(ITEM.length()), znode == null ? null : textOf(znode));
    }
  }

  private void setOwner(String item, @Nullable String owner) {
    String earlier = owner == null ? owners.remove(item) : owners.put(item, owner);
    if (earlier != null) {
      counts.computeIfPresent(earlier, (same, count) -> count == 1 ? null : count - 1);
    }
    if (owner == null) {
      free.add(item);
    } else {
      free.remove(item);
      counts.merge(owner, 1, Integer::sum);
    }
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

  public SortedSet<String> items() {
    return items;
  }

  /** Returns the id of the owner by item. An owner can have left the members. */
  public SortedMap<String, String> owners() {
    return new TreeMap<>(owners);
  }

  /** Returns the items without an owner, in order. */
  public List<String> free() {
    return List.copyOf(free);
  }

  public boolean isFree(String item) {
    return free.contains(item);
  }

  /** Returns the ids of the members that get items, the oldest first. */
  public List<String> members() {
    return List.copyOf(shares().keySet());
  }

  /** Returns how many items a member should have; 0 if it is no member. */
  public int share(String member) {
    return shares().getOrDefault(member, 0);
  }

  /** Returns the shares by member, the oldest first. The result never changes. */
  public Map<String, Integer> shares() {
    if (shares == null) {
      List<String> names =
          seats.keySet().stream()
              .filter(name -> name.startsWith(MEMBER))
              .sorted(
                  Comparator.comparingLong(
                      it -> Objects.requireNonNull(seats.get(it)).stat().czxid()))
              .toList();
      List<String> able = Fitness.able(names, it -> textOf(seats.get(it)));
      shares = divide(able.stream().map(it -> it.substring(MEMBER.length())).toList());
    }
    return shares;
  }

  private Map<String, Integer> divide(List<String> members) {
    Map<String, Integer> all = new LinkedHashMap<>();
    spread(items.size(), members, all);
    List<String> unlimited = new ArrayList<>();
    Map<String, Integer> limited = new HashMap<>();
    all.forEach(
        (member, share) -> {
          String limit = textOf(seats.get(LIMIT + member));
          if (limit.matches("\\d{1,9}")) {
            limited.put(member, Math.min(share, Integer.parseInt(limit)));
          } else {
            unlimited.add(member);
          }
        });
    if (!unlimited.isEmpty()) {
      all.putAll(limited);
      spread(items.size() - limited.values().stream().mapToInt(it -> it).sum(), unlimited, all);
    }
    return Collections.unmodifiableMap(all);
  }

  private static void spread(int count, List<String> members, Map<String, Integer> shares) {
    for (int place = 0; place < members.size(); place++) {
      shares.put(
          members.get(place), count / members.size() + (place < count % members.size() ? 1 : 0));
    }
  }

  /**
   * Returns the free items that a member should take. The free items are given out in order, and
   * each member gets as many as it lacks. So two members that see the same state never want the
   * same item.
   */
  public List<String> meantFor(String member) {
    int first =
        shares().keySet().stream().takeWhile(it -> !it.equals(member)).mapToInt(this::lacks).sum();
    return free.stream().skip(first).limit(lacks(member)).toList();
  }

  private int lacks(String member) {
    return Math.max(0, share(member) - counts.getOrDefault(member, 0));
  }

  /** Returns whether every member has its share. Then every item has an owner. */
  public boolean isDone() {
    return !shares().isEmpty()
        && shares().keySet().stream()
            .allMatch(member -> counts.getOrDefault(member, 0) == share(member));
  }
}
