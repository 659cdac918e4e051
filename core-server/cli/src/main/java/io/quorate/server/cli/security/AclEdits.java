package io.quorate.server.cli.security;

import io.quorate.client.BadVersionException;
import io.quorate.client.ChildrenPage;
import io.quorate.client.NoNodeException;
import io.quorate.client.QuorateClient;
import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.job.internal.JobFailures;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** Changes the access control lists of znodes that other clients are using. */
record AclEdits(QuorateClient client) {
  /** Number of znodes that are changed at once. */
  private static final int BATCH = 256;

  /** The children of a znode whose names follow {@code after}. */
  private record Listing(String parent, String after) {}

  /** Returns a list that also has the permissions of {@code grants}. */
  static List<Acl> with(List<Acl> acl, List<Acl> grants) {
    List<Acl> result = new ArrayList<>(acl);
    for (Acl grant : grants) {
      int own = permissions(result, grant.identity());
      if ((grant.permissions() & ~(own | permissions(result, Identity.ANYONE))) != 0) {
        result.removeIf(it -> it.permissions() == 0 || it.identity().equals(grant.identity()));
        result.add(new Acl(own | grant.permissions(), grant.identity()));
      }
    }
    return result;
  }

  private static int permissions(List<Acl> acl, Identity identity) {
    return acl.stream()
        .filter(entry -> entry.identity().equals(identity))
        .mapToInt(Acl::permissions)
        .reduce(0, (a, b) -> a | b);
  }

  /** Returns a list without the entries for all clients. */
  static List<Acl> withoutAnyone(List<Acl> acl) {
    List<Acl> named = acl.stream().filter(it -> !it.identity().equals(Identity.ANYONE)).toList();
    return named.isEmpty() ? Acl.CLOSED : named;
  }

  /** Edits a znode and its descendants. A missing znode is no error. */
  void subtree(String root, UnaryOperator<List<Acl>> edit) throws InterruptedException {
    if (client.join(editAsync(root, edit))) {
      descendants(root, edit);
    }
  }

  /**
   * Lists the children of a znode only after its change. A new child is then either listed, or
   * inherits the new list. The walk of {@code Subtree} lists ahead, and would miss some.
   */
  void descendants(String root, UnaryOperator<List<Acl>> edit) throws InterruptedException {
    Deque<Listing> stack = new ArrayDeque<>(List.of(new Listing(root, "")));
    while (!stack.isEmpty()) {
      Listing listing = stack.pop();
      ChildrenPage page;
      try {
        page = client.childrenPage(listing.parent(), listing.after(), BATCH);
      } catch (NoNodeException e) {
        continue;
      }
      if (page.more()) {
        stack.push(new Listing(listing.parent(), page.last()));
      }
      List<String> paths =
          page.names().stream().map(name -> ZnodePath.child(listing.parent(), name)).toList();
      List<Boolean> areParents =
          client.join(Futures.all(paths.stream().map(path -> editAsync(path, edit)).toList()));
      for (int i = 0; i < paths.size(); i++) {
        if (areParents.get(i)) {
          stack.push(new Listing(paths.get(i), ""));
        }
      }
    }
  }

  /** Returns whether the znode has children after the change. */
  private CompletableFuture<Boolean> editAsync(String path, UnaryOperator<List<Acl>> edit) {
    CompletableFuture<Boolean> attempt =
        client
            .getAclAsync(path)
            .thenCompose(
                old -> {
                  List<Acl> edited = edit.apply(old.acl());
                  List<Acl> acl =
                      JobFailures.isCauseAt(path) ? JobFailures.restrict(edited) : edited;
                  return acl.equals(old.acl())
                      ? CompletableFuture.completedFuture(old.stat())
                      : client.setAclAsync(path, acl, old.stat().aversion());
                })
            .thenApply(stat -> stat.numChildren() > 0);
    return Futures.recover(
        BadVersionException.class, Futures.orIfGone(attempt, false), () -> editAsync(path, edit));
  }
}
