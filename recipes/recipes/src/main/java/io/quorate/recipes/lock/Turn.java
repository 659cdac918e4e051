package io.quorate.recipes.lock;

import io.quorate.client.QuorateClient;
import io.quorate.data.ZnodePath;
import io.quorate.recipes.Contender;
import io.quorate.recipes.Decision;
import io.quorate.recipes.Grant;
import io.quorate.recipes.LockPolicy;
import io.quorate.recipes.ZnodeReader;
import io.quorate.recipes.internal.AcquireRequest;
import io.quorate.recipes.internal.Ephemeral;
import io.quorate.recipes.internal.QueuePolicy;
import io.quorate.recipes.internal.QueueView;
import io.quorate.recipes.internal.RequestNames;
import io.quorate.recipes.internal.ZnodeGrant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Lets a {@link LockPolicy} choose whose turn it is to queue for the lock.
 *
 * <p>A request first waits below {@code turns} until the policy grants it a turn. Then it queues
 * for the lock like a request without a policy. So the lock has at most one owner, and its tokens
 * grow, whatever the policy decides.
 */
record Turn(QuorateClient client, String lock, LockPolicy policy) implements QueuePolicy {
  private static final String PREFIX = RequestNames.TURN;
  private static final String FOLDER = "turns";

  AcquireRequest request() {
    String label = policy.label();
    if (!label.matches("[A-Za-z0-9._]{0,100}")) {
      throw new IllegalArgumentException(
          "A label has up to 100 letters, digits, dots and underscores, found '" + label + "'");
    }
    return new AcquireRequest("lock " + lock, ZnodePath.child(lock, FOLDER), PREFIX + label + ".")
        .policy(Turn::labelOf, this)
        .heldIn(lock, RequestNames::labelOf)
        .unlisted();
  }

  private static @Nullable String labelOf(String name) {
    return name.startsWith(PREFIX) ? name.substring(0, name.lastIndexOf('.') + 1) : null;
  }

  /** Returns the prefix for the queue of the lock. It names the turn, for {@link #afterHolder}. */
  static String lockPrefix(Grant turn) {
    return lockPrefix(ZnodePath.name(((ZnodeGrant) turn).node().path()));
  }

  private static String lockPrefix(String turn) {
    return turn + "." + RequestNames.LOCK;
  }

  @Override
  public CompletableFuture<Decision> decide(QueueView queue, Ephemeral own) {
    List<Contender> all = queue.contenders().stream().map(Turn::withoutPrefix).toList();
    return CompletableFuture.supplyAsync(
            () -> policy.decide(all.get(queue.index()), all),
            client.spi().newSerialExecutor("the policy of lock " + lock))
        .thenCompose(
            decision ->
                decision instanceof Decision.Granted
                    ? afterHolder(queue)
                    : CompletableFuture.completedFuture(decision));
  }

  private static Contender withoutPrefix(Contender contender) {
    String label = contender.label();
    return new Contender(
        contender.name(),
        label.substring(PREFIX.length(), Math.max(PREFIX.length(), label.length() - 1)),
        contender.number());
  }

  /** Grants the turn, unless the owner of another turn still has the lock or queues for it. */
  private CompletableFuture<Decision> afterHolder(QueueView queue) {
    return QueueView.read(client, lock, "", RequestNames::labelOf)
        .thenApply(
            locks ->
                queue.contenders().stream()
                    .filter(turn -> hasQueued(turn, locks))
                    .findFirst()
                    .map(Decision::waitFor)
                    .orElse(Decision.grant()));
  }

  private static boolean hasQueued(Contender turn, QueueView locks) {
    return locks.contenders().stream().anyMatch(each -> each.label().startsWith(turn.name() + "."));
  }

  /**
   * Returns the paths of the requests that wait for their turn, in the order in which they came.
   *
   * @param names the children of the lock
   */
  static List<String> waiting(ZnodeReader tree, String lock, List<String> names) {
    if (!names.contains(FOLDER)) {
      return List.of();
    }
    String folder = ZnodePath.child(lock, FOLDER);
    Set<String> queued =
        QueueView.of(names, "", RequestNames::labelOf).contenders().stream()
            .map(Contender::label)
            .collect(Collectors.toSet());
    return QueueView.of(tree.children(folder), "", Turn::labelOf).contenders().stream()
        .filter(turn -> !queued.contains(lockPrefix(turn.name())))
        .map(turn -> ZnodePath.child(folder, turn.name()))
        .toList();
  }

  /** Ends the turn when the lock is released or lost. Returns the lock. */
  static Grant endWith(Grant lock, Grant turn) {
    ((ZnodeGrant) lock)
        .closeAtEnd(
            () -> {
              // In this order, so that the lock is free when the policy decides again.
              var unusedLock = lock.releaseAsync();
              var unusedTurn = turn.releaseAsync();
            });
    return lock;
  }
}
