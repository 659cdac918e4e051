package io.quorate.recipes.group;

import io.quorate.client.ClientClosedException;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.client.Znode;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.Codec;
import io.quorate.recipes.CodecException;
import io.quorate.recipes.ZnodeChange;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.internal.follow.ChangeListeners;
import io.quorate.recipes.internal.follow.FollowedTree;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The members of a group as one client sees them. Thread-safe. */
final class GroupView<T> {
  private record Wait<T>(int count, CompletableFuture<Members<T>> result) {}

  final FollowedTree tree;
  final ChangeListeners<MembersChange<T>> listeners;

  private final QuorateClient client;
  private final Codec<T> codec;
  private final Members<T> nobody = new Members<>(List.of(), 0);
  private volatile Members<T> stored = nobody;
  private volatile Subscription losses = () -> {};

  /** The exception for later waits; null until this view or its client is closed. */
  private volatile @Nullable RuntimeException end;

  /** Also those that are over. */
  private final Set<Long> ownSessions = ConcurrentHashMap.newKeySet();

  // ---- confined to the executor of the tree
  private final Map<String, Member<T>> byId = new HashMap<>();
  private final List<Wait<T>> waits = new ArrayList<>();

  /** What the listeners know; null before the first load. */
  private @Nullable Members<T> told;

  GroupView(QuorateClient client, String path, Codec<T> codec) {
    this.client = client;
    this.codec = codec;
    this.tree = new FollowedTree(client, "group", path, this::update);
    this.listeners =
        new ChangeListeners<>(
            client,
            tree,
            () -> told == null ? null : new MembersChange<>(nobody, told),
            (first, next) -> new MembersChange<>(first.was(), next.now()));
  }

  void start() {
    losses = client.onSessionLost(loss -> tree.execute(() -> onSessionLost(loss.sessionId())));
    endWaitsIfClosed(tree.awaitAsync());
    tree.begin(1);
  }

  void close() {
    losses.close();
    tree.close();
    RuntimeException closed = new IllegalStateException(tree + " is closed");
    end = closed;
    tree.execute(() -> endWaits(closed));
  }

  /** Returns the members without those of this client whose session may be over. */
  Members<T> alive() {
    Members<T> all = stored;
    return new Members<>(all.list().stream().filter(this::isAlive).toList(), all.zxid());
  }

  private boolean isAlive(Member<T> member) {
    // In this order: the deadline may be that of the session before.
    boolean safe = !client.safeUntil().hasPassed();
    boolean ofThisSession = client.sessionId() == member.sessionId();
    return ofThisSession ? safe : !ownSessions.contains(member.sessionId());
  }

  CompletableFuture<Members<T>> whenAtLeast(int count) {
    Members<T> present = alive();
    if (tree.isReady() && end == null && present.list().size() >= count) {
      return CompletableFuture.completedFuture(present);
    }
    CompletableFuture<Members<T>> result = new CompletableFuture<>();
    tree.execute(
        () -> {
          waits.add(new Wait<>(count, result));
          RuntimeException ended = end;
          if (ended != null) {
            endWaits(ended);
          } else if (tree.isReady()) {
            serveWaits();
          }
        });
    return Waits.forCaller(client, result, members -> {});
  }

  private void serveWaits() {
    if (!waits.isEmpty()) {
      Members<T> now = alive();
      waits.stream()
          .filter(it -> it.count() <= now.list().size())
          .forEach(it -> it.result().complete(now));
      waits.removeIf(it -> it.result().isDone());
    }
  }

  private void endWaits(RuntimeException why) {
    end = why;
    waits.forEach(it -> it.result().completeExceptionally(why));
    waits.clear();
  }

  private void update(long zxid, Map<String, Znode> znodes, List<ZnodeChange> changes) {
    ownSessions.add(client.sessionId());
    for (ZnodeChange change : changes) {
      if (!change.path().equals(tree.path())) {
        Znode now = change.now();
        // A persistent znode shows no living process. It can be the parent of another recipe.
        boolean isMember = now != null && now.stat().ephemeralOwner() != 0;
        byId.compute(
            ZnodePath.name(change.path()),
            (id, was) -> isMember ? member(id, Objects.requireNonNull(now)) : null);
      }
    }
    stored =
        new Members<>(
            byId.values().stream().sorted(Comparator.comparingLong(Member::joinedZxid)).toList(),
            zxid);
    listeners.tellAfterUpdate(untold());
    // By then, the tree counts as loaded.
    tree.execute(this::serveWaits);
  }

  private void onSessionLost(long sessionId) {
    ownSessions.add(sessionId);
    listeners.tell(tree.isReady() ? untold() : null);
    // Only a request tells a closed client from one that will get a new session.
    endWaitsIfClosed(client.existsAsync(tree.path()));
  }

  private void endWaitsIfClosed(CompletableFuture<?> request) {
    Futures.then(
        request,
        tree::execute,
        answer -> {},
        failure -> {
          if (failure instanceof ClientClosedException closed) {
            endWaits(closed);
          }
        });
  }

  /** Returns what the listeners do not know yet; null if they know everything. */
  private @Nullable MembersChange<T> untold() {
    MembersChange<T> change = new MembersChange<>(told == null ? nobody : told, alive());
    if (told != null && change.isEmpty()) {
      return null;
    }
    told = change.now();
    return change;
  }

  private Member<T> member(String id, Znode znode) {
    T value = null;
    CodecException problem = null;
    try {
      value = FollowedTree.decode(codec, znode);
    } catch (CodecException e) {
      problem = e;
    } catch (RuntimeException | Error e) {
      problem = new CodecException(e.toString(), e);
    }
    return new Member<>(
        id,
        value,
        problem,
        znode.stat().czxid(),
        znode.stat().mzxid(),
        znode.stat().ephemeralOwner());
  }
}
