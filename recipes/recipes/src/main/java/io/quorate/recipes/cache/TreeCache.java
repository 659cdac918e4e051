package io.quorate.recipes.cache;

import io.quorate.client.QuorateClient;
import io.quorate.client.UnavailableException;
import io.quorate.client.Znode;
import io.quorate.recipes.ZnodeChange;
import io.quorate.recipes.internal.RecipePaths;
import io.quorate.recipes.internal.Setup;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a current copy of a znode and everything below it in memory.
 *
 * <p>Do not change the arrays that it returns. The number of children in a stat can be outdated;
 * {@link #children} is right. {@link LocalCopy} has the rules for threads.
 */
public final class TreeCache extends LocalCopy<TreeCache, TreeChange> {
  private final Setup setup = new Setup();
  private int depth = Integer.MAX_VALUE;

  // ---- guarded by this
  private final TreeMap<String, Znode> znodes = new TreeMap<>();
  private long zxid;

  /** Created by the first request after a change. */
  private @Nullable TreeSnapshot snapshot;

  /**
   * Use {@code Quorate.treeCache}.
   *
   * @param client the client that sends the requests
   * @param path the root of the subtree
   */
  public TreeCache(QuorateClient client, String path) {
    super(client, "tree cache", RecipePaths.validOrRoot(path, "a tree cache"), TreeChange::merge);
  }

  /**
   * Copies only so many levels below the path.
   *
   * @param levels 0 for the znode at the path alone, 1 for its children as well
   * @return this
   * @throws IllegalArgumentException if {@code levels} is negative
   */
  public TreeCache depth(int levels) {
    setup.allow(this, "depth");
    if (levels < 0) {
      throw new IllegalArgumentException("a depth is 0 or more, found " + levels);
    }
    this.depth = levels;
    return this;
  }

  /**
   * Begins to copy in the background.
   *
   * @return this
   */
  public TreeCache start() {
    setup.start(this);
    begin(depth);
    return this;
  }

  /**
   * {@return a consistent snapshot of all znodes}
   *
   * @throws UnavailableException if nothing is loaded yet
   */
  public TreeSnapshot snapshot() {
    requireReady();
    synchronized (this) {
      TreeSnapshot now = snapshot;
      if (now == null) {
        now = new TreeSnapshot(zxid, znodes);
        snapshot = now;
      }
      return now;
    }
  }

  /**
   * {@return the znode at a path; empty if there is none}
   *
   * @param path the full path of the znode
   * @throws UnavailableException if nothing is loaded yet
   */
  public Optional<Znode> get(String path) {
    requireReady();
    synchronized (this) {
      return Optional.ofNullable(znodes.get(path));
    }
  }

  /**
   * {@return the names of the children, in name order; empty if there is no such znode}
   *
   * @param path the full path of the znode
   * @throws UnavailableException if nothing is loaded yet
   */
  public List<String> children(String path) {
    requireReady();
    synchronized (this) {
      return TreeSnapshot.children(znodes, path);
    }
  }

  /**
   * Adds a listener for changes. It gets the changes of one transaction together. If a znode
   * changes several times in quick succession, it may hear only of the last change.
   *
   * @param listener first gets each existing znode as created, and then each change
   * @return this
   */
  public TreeCache onChange(Consumer<? super TreeChange> listener) {
    addListener(listener);
    return this;
  }

  @Override
  protected synchronized @Nullable TreeChange present() {
    List<ZnodeChange> all =
        znodes.entrySet().stream()
            .map(each -> new ZnodeChange(each.getKey(), null, each.getValue()))
            .toList();
    return all.isEmpty() ? null : new TreeChange(zxid, all);
  }

  @Override
  protected synchronized @Nullable TreeChange update(
      long now, Map<String, Znode> all, List<ZnodeChange> changes) {
    zxid = now;
    snapshot = null;
    for (ZnodeChange change : changes) {
      if (change.now() == null) {
        znodes.remove(change.path());
      } else {
        znodes.put(change.path(), change.now());
      }
    }
    return changes.isEmpty() ? null : new TreeChange(now, changes);
  }
}
