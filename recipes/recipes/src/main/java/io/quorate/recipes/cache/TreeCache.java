package io.quorate.recipes.cache;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.UnavailableException;
import io.quorate.client.Znode;
import io.quorate.recipes.ZnodeChange;
import io.quorate.recipes.internal.Setup;
import io.quorate.recipes.internal.follow.ChangeListeners;
import io.quorate.recipes.internal.follow.FollowedTree;
import io.quorate.recipes.internal.znodes.RecipePaths;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a current copy of a znode and everything below it in memory.
 *
 * <p>Do not change the arrays that it returns. The number of children in a stat can be outdated;
 * {@link #children} is right. {@link LiveCopy} has the rules for threads.
 */
public final class TreeCache implements LiveCopy {
  private final FollowedTree tree;
  private final ChangeListeners<TreeChange> listeners;
  private final Setup setup = new Setup();
  private int depth = Integer.MAX_VALUE;

  // ---- guarded by this
  private final TreeMap<String, Znode> znodes = new TreeMap<>();
  private long zxid;

  /** Created by the first request after a change. */
  private @Nullable TreeSnapshot snapshot;

  /**
   * Only for {@code Quorate.treeCache}.
   *
   * @param client the client that sends the requests
   * @param path the root of the subtree
   * @hidden
   */
  public TreeCache(QuorateClient client, String path) {
    this.tree =
        new FollowedTree(
            client, "tree cache", RecipePaths.validOrRoot(path, "a tree cache"), this::update);
    this.listeners = new ChangeListeners<>(client, tree, this::present, TreeChange::merge);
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
    tree.begin(depth);
    return this;
  }

  /**
   * {@return a consistent snapshot of all znodes}
   *
   * @throws UnavailableException if nothing is loaded yet
   */
  public TreeSnapshot snapshot() {
    tree.requireReady();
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
    tree.requireReady();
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
    tree.requireReady();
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
    listeners.add(listener);
    return this;
  }

  @Override
  public String path() {
    return tree.path();
  }

  @Override
  public Duration age() {
    return tree.age();
  }

  @Override
  public Optional<QuorateException> problem() {
    return tree.problem();
  }

  @Override
  public TreeCache onProblem(Consumer<? super QuorateException> listener) {
    tree.onProblem(listener);
    return this;
  }

  @Override
  public void await(Duration timeout) throws InterruptedException {
    tree.await(timeout);
  }

  @Override
  public CompletableFuture<Void> awaitAsync() {
    return tree.awaitAsync();
  }

  @Override
  public void close() {
    tree.close();
  }

  @Override
  public String toString() {
    return tree.toString();
  }

  private synchronized @Nullable TreeChange present() {
    List<ZnodeChange> all =
        znodes.entrySet().stream()
            .map(each -> new ZnodeChange(each.getKey(), null, each.getValue()))
            .toList();
    return all.isEmpty() ? null : new TreeChange(zxid, all);
  }

  private synchronized void update(long now, Map<String, Znode> all, List<ZnodeChange> changes) {
    zxid = now;
    snapshot = null;
    for (ZnodeChange change : changes) {
      if (change.now() == null) {
        znodes.remove(change.path());
      } else {
        znodes.put(change.path(), change.now());
      }
    }
    listeners.tellAfterUpdate(changes.isEmpty() ? null : new TreeChange(now, changes));
  }
}
