package io.quorate.recipes.lock.internal;

import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.LockHolder;
import io.quorate.recipes.LockRequest;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.znodes.ZnodeReader;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Reads the clients behind one group of requests in a {@link LockQueue}, and asks them to release.
 */
public record QueueInspector(QuorateClient client, String path, LockQueue.Group group) {
  static final String THIS_CLIENT =
      ", which is this client itself, in another thread or an enclosing call";

  /** How often a read begins again if all the clients that it chose have just left. */
  private static final int ATTEMPTS = 8;

  /** Reads all requests with their clients, in their order. Leaves out clients that have left. */
  public static List<LockRequest> describe(ZnodeReader tree, String path) {
    return describe(tree, path, LockQueue.inspect(tree, path), Integer.MAX_VALUE);
  }

  /** Reads the first {@code max} requests of a queue in the same way. */
  public static List<LockRequest> describe(
      ZnodeReader tree, String path, LockQueue queue, int max) {
    Set<QueueEntry> holders = Set.copyOf(queue.holders());
    Map<RequestType, String> warnings = queue.warningsByType();
    List<QueueEntry> requests = queue.requests();
    Set<List<?>> counted = new HashSet<>();
    ArrayDeque<LockRequest> found = new ArrayDeque<>();
    for (int i = Math.min(max, requests.size()) - 1; i >= 0; i--) {
      QueueEntry request = requests.get(i);
      Znode znode = tree.get(ZnodePath.child(path, request.name()));
      boolean holds = holders.contains(request);
      if (znode != null && (holds || znode.stat().ephemeralOwner() != 0)) {
        LockHolder client = LockHolder.of(znode);
        // A window keeps the count only in its newest request, and only while that one waits.
        boolean hasCount =
            counted.add(List.of(client.sessionId(), request.kind()))
                && (!holds || request.type() == RequestType.LOCK);
        found.addFirst(
            new LockRequest(
                request.description(),
                holds,
                hasCount ? client : withoutCount(client),
                request.type().library(),
                warnings.getOrDefault(request.type(), "")));
      }
    }
    return List.copyOf(found);
  }

  /** Counts the calls that wait at the servers, and those inside the described clients. */
  public static long waiting(LockQueue queue, List<LockRequest> described) {
    long inClients = described.stream().mapToLong(each -> each.client().waiting()).sum();
    return inClients + queue.requests().size() - queue.holders().size();
  }

  private static LockHolder withoutCount(LockHolder it) {
    return new LockHolder(
        it.clientName(), it.sessionId(), it.fencingToken(), it.sinceMillis(), 0, it.idle());
  }

  /** Returns the first holder that matches; empty if there is none. */
  public CompletableFuture<Optional<LockHolder>> first(Predicate<QueueEntry> matches) {
    return read(queue -> queue.holders().stream().filter(matches).limit(1).toList())
        .thenApply(all -> all.stream().findFirst());
  }

  /** Returns the clients of the chosen requests. Leaves out clients that have left. */
  public CompletableFuture<List<LockHolder>> read(Function<LockQueue, List<QueueEntry>> choice) {
    return read(choice, ATTEMPTS);
  }

  private CompletableFuture<List<LockHolder>> read(
      Function<LockQueue, List<QueueEntry>> choice, int attempts) {
    return LockQueue.read(client, path)
        .thenCompose(
            queue -> Futures.all(choice.apply(queue.only(group)).stream().map(this::one).toList()))
        .thenCompose(
            chosen -> {
              List<LockHolder> found = chosen.stream().flatMap(Optional::stream).toList();
              return found.isEmpty() && !chosen.isEmpty() && attempts > 1
                  ? read(choice, attempts - 1)
                  : CompletableFuture.completedFuture(found);
            });
  }

  private CompletableFuture<Optional<LockHolder>> one(QueueEntry request) {
    return Futures.orIfGone(
        client
            .getAsync(ZnodePath.child(path, request.name()))
            .thenApply(znode -> Optional.of(LockHolder.of(znode))),
        Optional.empty());
  }

  /**
   * Asks the holders to release what they hold.
   *
   * @return the clients that were asked, in the order of the queue
   */
  public CompletableFuture<List<LockHolder>> recall() {
    return recall(any -> true);
  }

  /** Like {@link #recall()}, for the holders of some types. */
  public CompletableFuture<List<LockHolder>> recall(Predicate<RequestType> types) {
    return GrantedRequest.all(client, path)
        .thenCompose(
            all ->
                Futures.all(
                    all.stream()
                        .filter(it -> group.includes(it.entry()) && types.test(it.entry().type()))
                        .map(it -> it.touch(client))
                        .toList()))
        .thenApply(asked -> asked.stream().flatMap(Optional::stream).toList());
  }

  /**
   * Describes why a request was not granted.
   *
   * @param earlier the entries that were last seen before it. If the first one is still a request,
   *     this takes only one read
   */
  CompletableFuture<String> explain(List<QueueEntry> earlier) {
    List<QueueEntry> ahead = earlier.stream().filter(group::includes).toList();
    if (ahead.isEmpty() || !ahead.get(0).isRequest()) {
      return explain();
    }
    String others =
        ahead.size() == 1 ? "" : ", with " + (ahead.size() - 1) + " more before in the queue";
    return one(ahead.get(0))
        .thenCompose(
            first ->
                first
                    .filter(holder -> holder.sessionId() != 0)
                    .map(holder -> CompletableFuture.completedFuture(heldBy(holder) + others))
                    .orElseGet(this::explain));
  }

  private CompletableFuture<String> explain() {
    return LockQueue.read(client, path).thenCompose(this::explain);
  }

  /** Describes who holds the path according to a queue, or why nobody can have it. */
  public CompletableFuture<String> explain(LockQueue queue) {
    LockQueue own = queue.only(group);
    return own.holders().stream()
        .findFirst()
        .map(this::one)
        .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()))
        .thenApply(
            holder ->
                holder
                    .map(this::heldBy)
                    .or(() -> own.placeholders().stream().findFirst().map(this::waitsFor))
                    .orElse("its holder has just released it"));
  }

  private String waitsFor(QueueEntry placeholder) {
    return "nobody holds it, but it waits for %s (%s)"
        .formatted(
            Objects.requireNonNull(placeholder.placeholder()).description(),
            ZnodePath.child(path, placeholder.name()));
  }

  private String heldBy(LockHolder holder) {
    String text = "held by " + holder;
    if (holder.sessionId() == client.sessionId()) {
      return text + THIS_CLIENT;
    }
    return holder.clientName().equals(client.clientName())
        ? text + ", an earlier session of this client, or another client with its name"
        : text;
  }
}
