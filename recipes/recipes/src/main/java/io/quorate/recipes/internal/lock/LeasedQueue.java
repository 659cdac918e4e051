package io.quorate.recipes.internal.lock;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.quorate.client.ChildrenPage;
import io.quorate.client.NoNodeException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.data.WriteOp;
import io.quorate.data.ZnodePath;
import io.quorate.recipes.LockHolder;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.RecipePaths;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The steps of a lock or an election whose owner has no client, such as a request of the HTTP API.
 * It uses the names, the order and the rule of an {@link Acquisition}. But each step can run in
 * another process, and only {@link #enqueue} needs the session of the owner.
 */
public final class LeasedQueue {
  private final String what;
  private final String path;
  private final String prefix;

  /**
   * A request in the queue.
   *
   * @param order the queue with this request; null if it has to be read
   */
  public record Place(Ephemeral znode, @Nullable Order order) {}

  /**
   * The first request of the queue.
   *
   * @param recalled whether a client has asked for its release
   */
  public record Holder(Ephemeral znode, boolean recalled) {}

  private LeasedQueue(String what, String path, String prefix) {
    this.what = what;
    this.path = path;
    this.prefix = prefix;
  }

  public static LeasedQueue ofLock(String path) {
    return new LeasedQueue("lock " + path, RecipePaths.valid(path, "a lock"), RequestNames.LOCK);
  }

  public static LeasedQueue ofElection(String path) {
    return new LeasedQueue(
        "leadership of " + path, RecipePaths.valid(path, "an election"), RequestNames.PARTICIPANT);
  }

  public String path() {
    return path;
  }

  /** Returns the number of ephemeral znodes that one request has, with its aliases. */
  public int znodesPerRequest() {
    return 1 + RequestNames.aliasLabels(prefix).size();
  }

  /** Creates a request in the session of {@code client}, and reads the queue with it. */
  public CompletableFuture<Place> enqueue(QuorateClient client, byte[] owner) {
    return AcquireRequest.enqueue(client, path, prefix, owner)
        .thenApply(
            done -> {
              ChildrenPage page = done.children(1);
              Order order = new Order(LockQueue.of(page.names()));
              return new Place(Ephemeral.of(done.created(0)), page.more() ? null : order);
            });
  }

  /** Reads the queue. The result is valid for requests that were made before this call. */
  public CompletableFuture<Order> read(QuorateClient client) {
    return LockQueue.read(client, path).thenApply(Order::new);
  }

  /** Returns the first request; empty if there is none, or if it has just left. */
  public CompletableFuture<Optional<Holder>> holder(QuorateClient client) {
    return read(client)
        .thenCompose(
            order ->
                order.view.requests().isEmpty()
                    ? completedFuture(Optional.empty())
                    : holderNamed(client, order.view.requests().get(0).name()));
  }

  /** Reads a request that the caller has seen first in this queue; empty if it has left. */
  public CompletableFuture<Optional<Holder>> holderNamed(QuorateClient client, String name) {
    String first = ZnodePath.child(path, name);
    return client
        .existsAsync(first)
        .thenApply(
            found ->
                found.map(
                    stat ->
                        new Holder(
                            new Ephemeral(first, stat.czxid(), stat.ephemeralOwner()),
                            stat.version() > 0)));
  }

  /** Deletes an ephemeral znode with its aliases. Returns false if it was gone already. */
  public static CompletableFuture<Boolean> remove(QuorateClient client, Ephemeral znode) {
    return remove(client, znode, List.of())
        .thenCompose(
            removed ->
                removed
                    ? completedFuture(true)
                    : removeAliases(client, znode).thenApply(done -> false));
  }

  /** Returns false if the znode is gone or a condition fails. */
  private static CompletableFuture<Boolean> remove(
      QuorateClient client, Ephemeral znode, List<Op> conditions) {
    List<Op> alone = new ArrayList<>(conditions);
    alone.add(Op.checkCzxid(znode.path(), znode.czxid()));
    alone.add(Op.delete(znode.path()));
    List<Op> all = new ArrayList<>(alone);
    znode.aliases().forEach(alias -> all.add(Op.delete(alias.path())));
    CompletableFuture<Boolean> removed =
        client
            .multiAsync(all)
            .thenApply(done -> true)
            .exceptionallyCompose(
                failure ->
                    Futures.unwrap(failure) instanceof NoNodeException alias
                            && alias.opIndex() >= alone.size()
                        ? client
                            .multiAsync(alone)
                            .thenCompose(done -> removeAliases(client, znode))
                            .thenApply(done -> true)
                        : failedFuture(failure));
    return Futures.orIfGone(removed, false);
  }

  /**
   * Returns the aliases without a request among the znodes of a session. Other libraries wait for
   * them.
   */
  public static List<String> orphansAmong(List<String> paths) {
    Set<String> used = new HashSet<>();
    for (String path : paths) {
      RequestNames.aliasesOf(ZnodePath.name(path))
          .forEach(alias -> used.add(ZnodePath.child(ZnodePath.parent(path), alias)));
    }
    return paths.stream()
        .filter(path -> RequestNames.isAlias(ZnodePath.name(path)) && !used.contains(path))
        .toList();
  }

  /** Deletes one of the {@link #orphansAmong} the znodes of a session. */
  public static CompletableFuture<Boolean> removeOrphan(
      QuorateClient client, String path, long sessionId) {
    return client
        .existsAsync(path)
        .thenCompose(
            found ->
                found
                    .filter(stat -> stat.ephemeralOwner() == sessionId)
                    .map(
                        stat ->
                            remove(client, new Ephemeral(path, stat.czxid(), sessionId), List.of()))
                    .orElse(completedFuture(false)));
  }

  private static CompletableFuture<?> removeAliases(QuorateClient client, Ephemeral znode) {
    return Futures.all(
        znode.aliases().stream().map(alias -> remove(client, alias, List.of())).toList());
  }

  @Override
  public String toString() {
    return what;
  }

  /** The queue as it was read. Thousands of requests can share it. */
  public final class Order {
    private final LockQueue view;

    private Order(LockQueue view) {
      this.view = view;
    }

    private @Nullable QueueEntry blockerOf(Ephemeral request) {
      return view.blockerOf(Objects.requireNonNull(view.find(request.name())));
    }

    private String first() {
      return ZnodePath.child(path, view.requests().get(0).name());
    }

    /**
     * Returns false if a request or one of its aliases is missing. Other libraries would not wait.
     */
    public boolean containsAllOf(Ephemeral request) {
      return view.find(request.name()) != null;
    }

    /** Returns whether a request that this contains is granted. */
    public boolean grants(Ephemeral request) {
      return blockerOf(request) == null;
    }

    /** Returns how long a request waits. Even a short one lets a cached holder release the lock. */
    public Duration effectiveTimeout(Ephemeral request, Duration timeout) {
      Duration minimum = view.minimumWaitFor(Objects.requireNonNull(blockerOf(request)));
      return timeout.compareTo(minimum) < 0 ? minimum : timeout;
    }

    /**
     * Deletes a waiting request, but only while the holder is still there. So nobody can have seen
     * the request as granted. Returns false if the queue has to be read again.
     */
    public CompletableFuture<Boolean> withdraw(QuorateClient client, Ephemeral request) {
      return remove(client, request, List.of(Op.check(first(), WriteOp.ANY_VERSION)));
    }

    /**
     * Returns a sentence about the first request, even if its data is large. The future does not
     * fail.
     */
    public CompletableFuture<String> describeHolder(QuorateClient client) {
      return client
          .getAsync(first())
          .handle(
              (znode, failure) ->
                  failure == null
                      ? "It is held by %.1000s.".formatted(LockHolder.of(znode))
                      : "The holder is unknown: " + Futures.unwrap(failure).getMessage());
    }
  }
}
