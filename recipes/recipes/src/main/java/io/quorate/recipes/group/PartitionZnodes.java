package io.quorate.recipes.group;

import io.quorate.client.MultiResult;
import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.UnreadableRecordException;
import io.quorate.recipes.ZnodeChange;
import io.quorate.recipes.group.internal.Division;
import io.quorate.recipes.group.internal.ItemList;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.znodes.Attempts;
import io.quorate.recipes.internal.znodes.Parents;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The znodes of a partitioner, as one member has last seen them. {@link Division} has their names.
 * Thread-safe, but only one thread may {@link #update} it.
 */
final class PartitionZnodes {
  private final String path;
  private final String id;

  // ---- guarded by this
  private ItemList list = ItemList.of("", null);
  private @Nullable Division division;
  private long zxid;
  private long ownCzxid;
  private boolean hasItems;

  PartitionZnodes(String path, String id) {
    this.path = path;
    this.id = id;
  }

  String member() {
    return ZnodePath.child(path, Division.MEMBER + id);
  }

  String claim(String item) {
    return ZnodePath.child(path, Division.ITEM + item);
  }

  String itemList() {
    return ZnodePath.child(path, Division.ITEMS);
  }

  /** Returns the division, which is a new object only if the list of the items has changed. */
  synchronized Division update(long now, Map<String, Znode> znodes, List<ZnodeChange> changes) {
    String itemList = itemList();
    Division next = division;
    Stream<String> changed = changes.stream().map(ZnodeChange::path);
    if (next == null || changes.stream().anyMatch(change -> change.path().equals(itemList))) {
      list = ItemList.of(path, znodes.get(itemList));
      next = new Division(list.items());
      changed = znodes.keySet().stream();
    }
    for (String at : changed.filter(at -> !at.equals(path)).toList()) {
      next.update(ZnodePath.name(at), znodes.get(at));
    }
    // It computes the shares on demand, which other threads must not do beside the member.
    var unused = next.shares();
    Znode own = znodes.get(member());
    division = next;
    zxid = now;
    ownCzxid = own == null ? 0 : own.stat().czxid();
    hasItems = znodes.containsKey(itemList) && !list.isNewer();
    return next;
  }

  synchronized ItemList list() {
    return list;
  }

  synchronized boolean isLoaded() {
    return division != null;
  }

  /** Returns whether a list of items is stored that this build can read. */
  synchronized boolean hasItems() {
    return hasItems;
  }

  /** Returns whether the znode with the id of this member is the one with this czxid. */
  synchronized boolean isMember(long czxid) {
    return czxid != 0 && czxid == ownCzxid;
  }

  synchronized ItemOwners owners(Duration age) {
    return division == null
        ? new ItemOwners(new TreeMap<>(), List.of(), List.of(), 0, age)
        : new ItemOwners(division.owners(), division.free(), division.members(), zxid, age);
  }

  /**
   * Changes the stored items, and returns the zxid of that write.
   *
   * @param replacesAll whether the change needs no stored item, so that it can repair a damaged
   *     list
   */
  CompletableFuture<Long> writeItems(
      QuorateClient client, boolean replacesAll, Consumer<Set<String>> change) {
    String at = itemList();
    return new Attempts(client, "the items of " + path)
        .repeat(
            inTime ->
                Futures.<@Nullable Znode>orIfGone(inTime.getAsync(at), null)
                    .thenCompose(
                        stored ->
                            inTime.multiAsync(
                                Parents.replace(at, stored, changed(stored, replacesAll, change)))))
        .thenApply(MultiResult::zxid);
  }

  private byte[] changed(
      @Nullable Znode stored, boolean replacesAll, Consumer<Set<String>> change) {
    ItemList before = ItemList.of(path, stored);
    UnreadableRecordException problem = before.problem();
    if (problem != null && (problem.isNewer() || !replacesAll)) {
      throw problem;
    }
    Set<String> names = new TreeSet<>(before.items());
    change.accept(names);
    return before.rewrite(names);
  }
}
