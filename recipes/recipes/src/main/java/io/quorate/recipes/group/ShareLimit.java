package io.quorate.recipes.group;

import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.Codec;
import io.quorate.recipes.group.internal.Division;
import io.quorate.recipes.group.internal.KeptZnode;
import io.quorate.recipes.internal.async.Backoff;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Moves items away from a member whose {@code onTaken} fails. After a failure, the member wants
 * only the items that it has. After a backoff it tries one more. The limit ends unless that fails.
 *
 * <p>Confined to the serial executor of the member.
 */
final class ShareLimit {
  private static final Duration PAUSE_FIRST = Duration.ofSeconds(1);
  private static final Duration PAUSE_LONGEST = Duration.ofMinutes(10);

  /** The member may get no further item, for example because it has its whole share. */
  private static final Duration TRIAL = Duration.ofSeconds(10);

  private final QuorateClient client;
  private final String path;
  private final Executor executor;
  private final Backoff pause;

  private @Nullable PersistentNode<String> znode;
  private Subscription timer = () -> {};
  private int timers;
  private boolean isTrying;

  ShareLimit(QuorateClient client, String partitioner, String member, Executor executor) {
    this.client = client;
    this.path = ZnodePath.child(partitioner, Division.LIMIT + member);
    this.executor = executor;
    this.pause = new Backoff(client.spi(), PAUSE_FIRST, PAUSE_LONGEST);
  }

  /**
   * @param kept the number of items that the member still has
   */
  void onFailure(int kept) {
    if (znode == null || isTrying) {
      after(pause.next(), this::tryOneMore);
    }
    isTrying = false;
    show(kept);
  }

  /**
   * @param kept the number of items that the member has now
   */
  void onSuccess(int kept) {
    if (isTrying) {
      var unused = closeAsync();
    } else if (znode != null && kept > Integer.parseInt(znode.get())) {
      show(kept); // While all members have a limit, none counts.
    }
  }

  private void tryOneMore() {
    isTrying = true;
    show(Integer.parseInt(Objects.requireNonNull(znode).get()) + 1);
    after(TRIAL, () -> onSuccess(0));
  }

  /** Replaces the timer, even if its task is waiting for the executor. */
  private void after(Duration delay, Runnable action) {
    stopTimer();
    int mine = timers;
    timer =
        client
            .spi()
            .schedule(
                delay,
                () ->
                    executor.execute(
                        () -> {
                          if (mine == timers) {
                            action.run();
                          }
                        }));
  }

  private void stopTimer() {
    timers++;
    timer.close();
  }

  /** The member has had no failure for a long time. */
  void forgetFailures() {
    if (znode == null) {
      pause.reset();
    }
  }

  private void show(int most) {
    if (znode == null) {
      znode = new KeptZnode<>(client, path, Codec.TEXT, Integer.toString(most)).start();
    } else {
      var unused = znode.setAsync(Integer.toString(most));
    }
  }

  /** Ends the limit. */
  CompletableFuture<Void> closeAsync() {
    PersistentNode<String> shown = znode;
    znode = null;
    isTrying = false;
    stopTimer();
    return shown == null ? CompletableFuture.completedFuture(null) : shown.closeAsync();
  }
}
