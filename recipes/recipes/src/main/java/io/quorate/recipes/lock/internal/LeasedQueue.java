package io.quorate.recipes.lock.internal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.quorate.client.ChildrenPage;
import io.quorate.client.Op;
import io.quorate.client.OperationException;
import io.quorate.client.QuorateClient;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.znodes.RemoteTree;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * The steps of a lock or an election whose owner has no client, such as a request of the HTTP API.
 * {@link LockQueue} decides, as it does for an {@link Acquisition}. But each step can run in
 * another process, and only {@link #enqueue} needs the session of the owner.
 */
public final class LeasedQueue {
  /** The time after which the owner of several tokens must start no further grant. */
  public static final Duration TURN = Turn.LENGTH;

  private final String what;
  private final String path;
  private final String prefix;

  /**
   * A request in the queue.
   *
   * @param isGranted false if the caller has to read the queue to find out
   */
  public record Place(Ephemeral znode, boolean isGranted) {}

  private LeasedQueue(String what, String path, String prefix) {
    this.what = what;
    this.path = path;
    this.prefix = prefix;
  }

  public static LeasedQueue ofLock(String path) {
    return new LeasedQueue(
        "lock " + path, RequestNames.validPath(path, "a lock"), RequestNames.LOCK);
  }

  public static LeasedQueue ofElection(String path) {
    return new LeasedQueue(
        "leadership of " + path,
        RequestNames.validPath(path, "an election"),
        RequestNames.PARTICIPANT);
  }

  public String path() {
    return path;
  }

  /** Returns whether a path has the form of a request for any lock or leadership. */
  private static boolean isRequest(String znode) {
    return !RequestNames.aliasesOf(ZnodePath.name(znode)).isEmpty();
  }

  /** Returns whether a path has the form of the requests that {@link #enqueue} creates. */
  public boolean contains(String znode) {
    return ZnodePath.parent(znode).equals(path) && ZnodePath.name(znode).startsWith(prefix);
  }

  /** Creates a request in the session of {@code client}, and reads the queue with it. */
  public CompletableFuture<Place> enqueue(QuorateClient client, byte[] owner) {
    return AcquireRequest.enqueue(client, path, prefix, owner)
        .thenApply(
            done -> {
              ChildrenPage page = done.names();
              Ephemeral znode = Ephemeral.of(done.znode());
              return new Place(
                  znode, !page.more() && LockQueue.of(page.names()).grants(znode.name()));
            });
  }

  /**
   * Makes room for more tokens. Call it directly after {@link #enqueue}, with the same client.
   *
   * @param tokens the number that the request should own, at least two
   * @return the zxid for {@link #countTokens}
   */
  public CompletableFuture<Long> reserveTokens(QuorateClient client, int tokens) {
    return TokenRange.widen(client, path, tokens - 1L).thenApply(Collections::max);
  }

  /**
   * Returns how many tokens a request owns, beginning with its czxid.
   *
   * @param client uses the server that has answered {@link #reserveTokens}
   */
  public static CompletableFuture<Long> countTokens(
      QuorateClient client, Ephemeral request, long reservedZxid) {
    return TokenRange.read(client, request, reservedZxid)
        .thenApply(range -> Math.max(1, range.limit() - request.czxid()));
  }

  /**
   * Deletes a waiting request, but only while it is still blocked. So nobody can have seen it as
   * granted. Returns false if the queue has to be read again.
   *
   * @param queue a result of {@link LockQueue#read} in which the request waits
   */
  public CompletableFuture<Boolean> withdraw(
      QuorateClient client, LockQueue queue, Ephemeral request) {
    QueueEntry blocker = queue.firstBlockerOf(Objects.requireNonNull(queue.find(request.name())));
    List<Op> ops = new ArrayList<>();
    ops.add(Op.check(ZnodePath.child(path, blocker.name()), WriteOp.ANY_VERSION));
    ops.addAll(request.deletion());
    return Futures.orIfGone(client.multiAsync(ops).thenApply(done -> true), false);
  }

  /** Deletes a request with its aliases. Returns false if the servers have refused that. */
  public static CompletableFuture<Boolean> delete(QuorateClient client, Ephemeral request) {
    return Futures.recover(
        OperationException.class,
        client.multiAsync(request.deletion()).thenApply(done -> true),
        () -> completedFuture(false));
  }

  /** Returns whether a request and all its aliases are among some paths. */
  public static boolean isComplete(Ephemeral request, List<String> paths) {
    return isRequest(request.path())
        && RequestNames.isComplete(request.name(), paths.stream().map(ZnodePath::name).toList());
  }

  /**
   * Returns whether an existing request still waits. It reads page by page, so the queue can have
   * any length.
   *
   * @param client a view without a read limit
   */
  public CompletableFuture<Boolean> waits(QuorateClient client, Ephemeral request) {
    // A writer that becomes a reader can move to a page that the first pass has already read.
    return waits(client, request, "")
        .thenCompose(waits -> waits ? completedFuture(true) : waits(client, request, ""));
  }

  private CompletableFuture<Boolean> waits(QuorateClient client, Ephemeral request, String after) {
    return Futures.orIfGone(
        client
            .childrenPageAsync(path, after, LockQueue.NAMES_PER_PAGE)
            .thenCompose(
                page ->
                    RemoteTree.read(
                            client,
                            tree -> LockQueue.hasBlocker(tree, path, page.names(), request.name()))
                        .thenCompose(
                            blocked ->
                                blocked || !page.more()
                                    ? completedFuture(blocked)
                                    : waits(client, request, page.last()))),
        true);
  }

  @Override
  public String toString() {
    return what;
  }

  /** A lease never writes to its request, so each change is a recall. */
  public static boolean isRecalled(ZnodeStat request) {
    return request.version() > 0;
  }
}
