package io.quorate.server.cli.znode;

import io.quorate.client.ChildrenPage;
import io.quorate.client.CzxidMismatchException;
import io.quorate.client.NoAuthException;
import io.quorate.client.NoNodeException;
import io.quorate.client.NotEmptyException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.report.Topics;
import io.quorate.recipes.job.internal.JobFailures;
import io.quorate.recipes.lock.internal.DeletionGuard;
import io.quorate.recipes.lock.internal.RequestNames;
import io.quorate.recipes.queue.internal.QueueReader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A znode and all znodes below it, which may not fit into memory. Other clients may delete znodes
 * meanwhile, except for the root.
 */
public record Subtree(QuorateClient client, String root) {
  /** Number of requests that are sent at once. */
  private static final int BATCH = 256;

  /** Returns a walk that fails at the first znode that the client may not read. */
  public Walk walk() {
    return new Walk(null, UnaryOperator.identity());
  }

  /** Returns a walk that skips the subtrees below the root that the client may not read. */
  public Walk walk(Consumer<String> unreadable) {
    return new Walk(unreadable, UnaryOperator.identity());
  }

  /** As above, but also skips the folders of queues, which can have millions of items. */
  public Walk walkAroundItems(Consumer<String> unreadable) {
    return new Walk(unreadable, QueueReader::withoutFolders);
  }

  /** As above, but also skips the aliases of requests, which are most of the znodes of a lock. */
  public Walk walkRecipes(Consumer<String> unreadable) {
    return new Walk(
        unreadable,
        names ->
            QueueReader.withoutFolders(names).stream()
                .filter(name -> !RequestNames.isAlias(name))
                .toList());
  }

  /** The paths of the subtree in name order, parents first. */
  public final class Walk {
    private final Deque<Listing> stack = new ArrayDeque<>(List.of(list(root, "")));

    private final @Nullable Consumer<String> unreadable;

    /** Chooses the children to visit. */
    private final UnaryOperator<List<String>> choice;

    private boolean hasChildren;

    private Walk(@Nullable Consumer<String> unreadable, UnaryOperator<List<String>> choice) {
      this.choice = choice;
      this.unreadable = unreadable;
    }

    /** Returns whether the znode that {@link #next} has returned last has children. */
    public boolean hasChildren() {
      return hasChildren;
    }

    /** Returns the next path; null after the last. */
    public @Nullable String next() throws InterruptedException {
      while (!stack.isEmpty()) {
        Listing listing = stack.pop();
        ChildrenPage page;
        try {
          page = client.join(listing.page());
        } catch (NoNodeException e) {
          requireBelowRoot(listing.path(), e);
          continue;
        } catch (NoAuthException e) {
          // A reader of a job sees the names of its causes, which have no children.
          if (JobFailures.isCauseAt(listing.path()) && !listing.path().equals(root)) {
            hasChildren = false;
            return listing.path();
          }
          if (unreadable == null || listing.path().equals(root)) {
            throw e;
          }
          unreadable.accept(listing.path());
          continue;
        }
        if (page.more()) {
          stack.push(list(listing.path(), page.last()));
        }
        List<String> names = choice.apply(page.names());
        for (int i = names.size() - 1; i >= 0; i--) {
          stack.push(list(ZnodePath.child(listing.path(), names.get(i)), ""));
        }
        if (listing.after().isEmpty()) {
          hasChildren = !page.names().isEmpty();
          return listing.path();
        }
      }
      return null;
    }
  }

  /** A request for the children of a znode whose names follow {@code after}. */
  private record Listing(String path, String after, CompletableFuture<ChildrenPage> page) {}

  private Listing list(String path, String after) {
    return new Listing(path, after, client.childrenPageAsync(path, after, BATCH));
  }

  /** Returns the attachments of a topic about the subtree, as far as they are readable. */
  public List<String> attachments(Attachments topic) throws InterruptedException {
    List<String> found = new ArrayList<>();
    String folder = topic.folder(Attachments.absolute(client.namespace(), root));
    Walk walk = new Subtree(client, folder).walk(unreadable -> {});
    try {
      for (String path = walk.next(); path != null; path = walk.next()) {
        if (Attachments.isEntry(path)) {
          found.add(path);
        }
      }
    } catch (NoNodeException | NoAuthException e) {
      // The subtree has no attachment that this client can list.
    }
    return found;
  }

  /** Fails if {@link #delete} would stop at a holder that this client can see now. */
  public void requireNoHolder() throws InterruptedException {
    Deque<CompletableFuture<?>> checks = new ArrayDeque<>();
    Walk walk = walkAroundItems(unreadable -> {});
    try {
      for (String path = walk.next(); path != null; path = walk.next()) {
        if (DeletionGuard.applies(path)) {
          checks.add(DeletionGuard.conditions(client, path));
        }
        if (checks.size() > BATCH) {
          client.join(checks.remove());
        }
      }
      for (CompletableFuture<?> check : checks) {
        client.join(check);
      }
    } catch (NoNodeException | NoAuthException e) {
      // The deletion reports that, and checks each znode again.
    }
  }

  /** Deletes one znode, unless the next holder of a lock or a similar recipe waits for it. */
  static CompletableFuture<?> deleteUnlessHeld(QuorateClient client, String path, int version) {
    if (!DeletionGuard.applies(path)) {
      return client.deleteAsync(path, version);
    }
    return DeletionGuard.conditions(client, path)
        .thenCompose(
            conditions -> {
              List<Op> ops = new ArrayList<>(conditions);
              ops.add(Op.delete(path, version));
              return Futures.recover(
                  CzxidMismatchException.class,
                  client.multiAsync(ops).thenApply(done -> true),
                  () -> deleteUnlessHeld(client, path, version).thenApply(done -> true));
            });
  }

  /**
   * Deletes the subtree, leaves first, and returns the number of znodes that this has deleted. It
   * fails at the znode of a holder.
   */
  public long delete() throws InterruptedException {
    for (String list : attachments(Topics.APPLIED)) {
      client.join(Futures.orIfGone(client.deleteAsync(list), null));
    }
    long deleted = 0;
    Deque<String> parents = new ArrayDeque<>();
    List<String> batch = List.of(root);
    while (!batch.isEmpty()) {
      // A holder that has come meanwhile keeps its siblings, such as the state of its job.
      client.join(
          Futures.all(batch.stream().map(it -> DeletionGuard.conditions(client, it)).toList()));
      List<CompletableFuture<?>> deletions = new ArrayList<>();
      batch.forEach(path -> deletions.add(deleteUnlessHeld(client, path, WriteOp.ANY_VERSION)));
      for (int i = 0; i < batch.size(); i++) {
        try {
          client.join(deletions.get(i));
          deleted++;
        } catch (NotEmptyException e) {
          parents.push(batch.get(i));
        } catch (NoNodeException e) {
          requireBelowRoot(batch.get(i), e);
        }
      }
      batch = parents.isEmpty() ? List.of() : children(parents.getFirst());
      if (batch.isEmpty() && !parents.isEmpty()) {
        batch = List.of(parents.pop());
      }
    }
    return deleted;
  }

  private List<String> children(String path) throws InterruptedException {
    try {
      return client.childrenPage(path, "", BATCH).names().stream()
          .map(name -> ZnodePath.child(path, name))
          .toList();
    } catch (NoNodeException e) {
      requireBelowRoot(path, e);
      return List.of();
    }
  }

  private void requireBelowRoot(String path, NoNodeException missing) {
    if (path.equals(root)) {
      throw missing;
    }
  }

  /** Returns whether a znode exists, even if the user cannot read it. */
  static boolean exists(QuorateClient client, String path) throws InterruptedException {
    try {
      return client.exists(path).isPresent();
    } catch (NoAuthException e) {
      return true;
    }
  }
}
