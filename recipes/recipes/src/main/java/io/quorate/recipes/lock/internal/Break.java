package io.quorate.recipes.lock.internal;

import io.quorate.client.CreateOptions;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.znodes.RemoteTree;
import io.quorate.recipes.internal.znodes.ZnodeReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Takes a lock, permits, a leadership or a {@link Claim} away from one holder. The futures fail
 * with a {@link GrantedRequest.RefusedException} if that holder has left.
 */
public record Break(QuorateClient client, String path) {
  /**
   * An expiry counts from the proposal of its transaction, but the holder can renew its safe time
   * until the commit. So a placeholder has this much more time until the commit is known.
   */
  private static final Duration TIME_TO_COMMIT = Duration.ofMinutes(10);

  /** A holder chooses its name, and must not make the label too long. */
  private static final int NAME_CHARS_MAX = 256;

  /**
   * Replaces a holder by {@linkplain Placeholder#BROKEN placeholders}, which outlast its safe time.
   *
   * @return how long the next holder waits, which is the session timeout of this one
   */
  public CompletableFuture<Duration> safely(GrantedRequest holding) {
    if (!holding.listens()) {
      return holding.refuse(
          "would not notice a break. Stop its process, and the lock is free when its session"
              + " expires. An unsafe break removes it at once.");
    }
    return unlessChanged(
        client
            .getLifetimeAsync(holding.path())
            .thenCompose(lifetime -> replace(holding, lifetime.sessionTimeout())));
  }

  /**
   * Replaces a claim by a znode that outlasts the safe time of its holder.
   *
   * @return how long the next holder waits
   */
  public CompletableFuture<Duration> safely(Claim claim) {
    return unlessChanged(
        client
            .getLifetimeAsync(claim.path())
            .thenCompose(lifetime -> replace(claim, lifetime.sessionTimeout())));
  }

  private CompletableFuture<Duration> replace(Claim claim, Duration timeout) {
    List<Op> ops = claim.ephemeral().deletion(List.of());
    ops.add(0, Op.label(path, "break", describe(claim.ephemeral())));
    CreateOptions expiring = CreateOptions.DEFAULT.withExpiry(timeout.plus(TIME_TO_COMMIT));
    ops.add(Op.create(claim.path(), "(broken)".getBytes(StandardCharsets.UTF_8), expiring));
    return client
        .multiAsync(ops)
        .thenCompose(done -> startPause(List.of(claim.path()), done.zxid(), timeout));
  }

  private CompletableFuture<Duration> replace(GrantedRequest holding, Duration timeout) {
    Ephemeral request = holding.request();
    List<Op> ops = request.deletion();
    ops.add(0, Op.label(path, "break", describe(request)));
    ops.addAll(Placeholder.BROKEN.create(request, null, timeout.plus(TIME_TO_COMMIT)));
    return client
        .multiAsync(ops)
        .thenCompose(
            done -> startPause(Placeholder.BROKEN.pathsFor(request), done.zxid(), timeout));
  }

  private CompletableFuture<Duration> startPause(
      List<String> placeholders, long czxid, Duration timeout) {
    List<Op> ops = new ArrayList<>();
    for (String placeholder : placeholders) {
      ops.add(Op.checkCzxid(placeholder, czxid));
      // An expiry of zero would mean "never".
      ops.add(Op.setExpiry(placeholder, timeout.plusMillis(1)));
    }
    // The lock is broken even if this fails.
    return client
        .multiAsync(ops)
        .handle((done, failure) -> failure == null ? timeout : timeout.plus(TIME_TO_COMMIT));
  }

  /**
   * Deletes a holder of any library, its placeholders and those of former holders. The next holder
   * begins at once, while this one may still work.
   *
   * @param holding null to delete only the placeholders of former holders
   */
  public CompletableFuture<?> unsafely(@Nullable GrantedRequest holding) {
    return unlessChanged(
        RemoteTree.read(client, tree -> deletions(tree, holding))
            .thenCompose(
                ops -> {
                  if (ops.isEmpty()) {
                    throw new GrantedRequest.RefusedException(
                        path
                            + " does not wait for a former holder. To remove a present holder, pass"
                            + " its token.");
                  }
                  // It shows the console that these deletions are a break.
                  String marker = ZnodePath.child(path, RequestNames.UNSAFE_BREAK);
                  ops.add(Op.create(marker, null));
                  ops.add(Op.delete(marker));
                  ops.add(
                      0,
                      Op.label(
                          path,
                          "unsafe-break",
                          holding == null ? "" : describe(holding.request())));
                  return client.multiAsync(ops);
                }));
  }

  /** Deletes a claim, or the placeholder of a broken one. The next holder begins at once. */
  public CompletableFuture<?> remove(Claim claim) {
    List<Op> ops = claim.ephemeral().deletion(List.of());
    ops.add(0, Op.label(path, "unsafe-break", describe(claim.ephemeral())));
    return unlessChanged(client.multiAsync(ops));
  }

  private List<Op> deletions(ZnodeReader tree, @Nullable GrantedRequest holding) {
    LockQueue queue = LockQueue.inspect(tree, path);
    List<Op> ops = new ArrayList<>();
    List<String> names = new ArrayList<>();
    if (holding != null) {
      ops.addAll(holding.request().deletion(List.of()));
      names.addAll(RequestNames.aliasesOf(holding.entry().name()));
      queue = queue.without(Set.of(holding.entry()));
    }
    for (QueueEntry placeholder : queue.placeholders()) {
      names.add(placeholder.name());
      names.addAll(RequestNames.aliasesOf(placeholder.name()));
    }
    for (String name : names) {
      String child = ZnodePath.child(path, name);
      ZnodeStat stat = tree.stat(child);
      if (stat != null) {
        ops.add(Op.checkCzxid(child, stat.czxid()));
        ops.add(Op.delete(child));
      }
    }
    return ops;
  }

  /** Returns the text for the audit log. */
  private static String describe(Ephemeral request) {
    String name = ZnodePath.name(request.path());
    return name.substring(0, Math.min(name.length(), NAME_CHARS_MAX))
        + " with token "
        + request.czxid();
  }

  private <T> CompletableFuture<T> unlessChanged(CompletableFuture<T> attempt) {
    return attempt.exceptionallyCompose(
        failure ->
            CompletableFuture.failedFuture(
                Futures.isGone(Futures.unwrap(failure))
                    ? new GrantedRequest.RefusedException(
                        "The holders of " + path + " have just changed. Look at them again.")
                    : failure));
  }
}
