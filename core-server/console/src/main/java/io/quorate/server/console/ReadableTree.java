package io.quorate.server.console;

import io.quorate.client.Znode;
import io.quorate.data.Acl;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.znodes.ZnodeReader;
import io.quorate.server.session.SessionInfo;
import io.quorate.server.statemachine.StateView;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.tree.ZnodeCursor;
import io.quorate.server.web.HttpProblem;
import io.quorate.server.web.User;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The state at one zxid, without the znodes that a user may not read.
 *
 * @param refusals counts how often it has hidden a znode, so that a view can say that it is partial
 */
record ReadableTree(StateView state, User user, Budget budget, AtomicInteger refusals)
    implements ZnodeReader, AutoCloseable {
  /** Recipes are not sought at longer paths, and their ancestors are not looked up. */
  static final int PATH_CHARS_MAX = 1 << 10;

  /** A recipe with more children appears incomplete. */
  private static final int CHILDREN_MAX = 100_000;

  ReadableTree(StateView state, User user, Budget budget) {
    this(state, user, budget, new AtomicInteger());
  }

  /** Returns null if the znode does not exist, or if the user may not read it. */
  @Nullable FoundZnode at(String path) {
    checkLimits();
    FoundZnode znode = state.tree().at(path);
    return znode != null && mayRead(path, znode) ? znode : null;
  }

  private boolean mayRead(String path, FoundZnode znode) {
    boolean isReadable = state.mayRead(path, znode, acl -> user.may(Acl.READ, acl));
    if (!isReadable) {
      refusals.incrementAndGet();
    }
    return isReadable;
  }

  /** Returns a znode, or throws an {@link HttpProblem} that says why the user cannot see it. */
  FoundZnode require(String path) {
    FoundZnode znode = at(path);
    if (znode == null) {
      throw state.tree().exists(path)
          ? HttpProblem.Code.FORBIDDEN.because(
              "The access control list of %s does not let you read it.", path)
          : HttpProblem.Code.NOT_FOUND.because("%s does not exist.", path);
    }
    return znode;
  }

  /** Whether the user may read a znode or, if it does not exist, its nearest ancestor. */
  boolean reveals(String path) {
    String existing = Attachments.subjectOf(path);
    while (path.length() <= PATH_CHARS_MAX
        && ZnodePath.isValid(existing)
        && !state.tree().exists(existing)) {
      existing = ZnodePath.parent(existing);
    }
    return at(existing) != null;
  }

  /** Returns the names of the first children; none if the user cannot see the parent. */
  @Override
  public List<String> children(String path) {
    FoundZnode parent = at(path);
    List<String> names = new ArrayList<>();
    for (boolean more = true; parent != null && more && names.size() < CHILDREN_MAX; ) {
      String after = names.isEmpty() ? "" : names.get(names.size() - 1);
      OpResult.ChildNames page = parent.children(after, CHILDREN_MAX - names.size());
      page.names().forEach(name -> budget.spend(name.length()));
      names.addAll(page.names());
      more = page.more();
    }
    return names;
  }

  /** A search reads many pages and keeps none, so they do not count against the budget. */
  @Override
  public List<String> page(String path, String afterName, int max) {
    FoundZnode parent = at(path);
    return parent == null ? List.of() : parent.children(afterName, max).names();
  }

  @Override
  public @Nullable Znode get(String path) {
    FoundZnode znode = at(path);
    return znode == null ? null : new Znode(znode.data().data(), znode.stat(), state.zxid());
  }

  @Override
  public @Nullable ZnodeStat stat(String path) {
    FoundZnode znode = at(path);
    return znode == null ? null : znode.stat();
  }

  /**
   * Visits the readable znodes at and below a path, parents first.
   *
   * @param visitor returns whether it wants to see the children of the znode
   */
  void walk(String root, BiPredicate<String, FoundZnode> visitor) {
    walk(root, () -> true, visitor);
  }

  /** As above, but asks before each znode whether to go on. */
  void walk(String root, BooleanSupplier goesOn, BiPredicate<String, FoundZnode> visitor) {
    ZnodeCursor cursor = state.tree().cursor();
    for (boolean more = cursor.next(); more && goesOn.getAsBoolean(); ) {
      checkLimits();
      String path = cursor.path();
      boolean descends;
      if (path.equals(Attachments.AREA) && !Attachments.contains(root)) {
        descends = false;
      } else if (ZnodePath.isInSubtree(path, root)) {
        FoundZnode znode = cursor.znode();
        // A closed root must not hide the subtrees that the user may read.
        descends =
            mayRead(path, znode)
                ? visitor.test(path, znode)
                : Attachments.subjectOf(path).equals(ZnodePath.ROOT);
      } else {
        descends = ZnodePath.isInSubtree(root, path);
      }
      more = descends ? cursor.next() : cursor.skipSubtree();
    }
  }

  private void checkLimits() {
    budget.checkTime();
    if (state.pin().isRevoked()) {
      throw HttpProblem.Code.UNAVAILABLE.because(
          "The data has changed too much while this view was read. Try again.");
    }
  }

  /** Returns null if the session is not open. */
  @Nullable SessionInfo session(long id) {
    return state.sessions().info(id);
  }

  /** Returns the data of a znode, which is empty if there is none. */
  static byte[] dataOf(FoundZnode znode) {
    byte[] data = znode.data().data();
    return data == null ? new byte[0] : data;
  }

  @Override
  public void close() {
    state.close();
  }
}
