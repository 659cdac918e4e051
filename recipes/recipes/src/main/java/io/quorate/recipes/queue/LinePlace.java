package io.quorate.recipes.queue;

import io.quorate.client.ClientClosedException;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.Waits;
import io.quorate.recipes.internal.lock.AcquireRequest;
import io.quorate.recipes.internal.lock.Decision;
import io.quorate.recipes.internal.lock.Ephemeral;
import io.quorate.recipes.internal.lock.LocalQueues;
import io.quorate.recipes.internal.lock.QueueListing;
import io.quorate.recipes.internal.lock.SequentialNames;
import io.quorate.recipes.internal.lock.ZnodeGrant;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A place in a line of clients. The first client in the line works for all others. A lost place is
 * taken again while it is needed. Confined to the serial executor.
 */
final class LinePlace {
  private static final String PREFIX = "p-";

  private final QueueCore core;
  private final String folder;
  private final BooleanSupplier needed;
  private final Runnable whenFirst;
  private final Runnable whenNotFirst;
  private final Consumer<Throwable> whenRefused;
  private @Nullable CompletableFuture<ZnodeGrant> place;
  private boolean first;
  private int failures;

  LinePlace(
      QueueCore core,
      String folder,
      BooleanSupplier needed,
      Runnable whenFirst,
      Runnable whenNotFirst,
      Consumer<Throwable> whenRefused) {
    this.core = core;
    this.folder = core.path(folder);
    this.needed = needed;
    this.whenFirst = whenFirst;
    this.whenNotFirst = whenNotFirst;
    this.whenRefused = whenRefused;
  }

  boolean isJoined() {
    return place != null;
  }

  boolean isFirst() {
    return first;
  }

  void join() {
    if (place != null) {
      return;
    }
    AcquireRequest request =
        new AcquireRequest(
                "a place in " + folder, folder, PREFIX, LinePlace::decide, core.lineMeters)
            .unlisted();
    CompletableFuture<ZnodeGrant> mine = LocalQueues.alone(core.client, request, Waits.ENDLESS);
    place = mine;
    Futures.then(
        mine,
        core.executor,
        grant -> {
          if (mine == place) {
            failures = 0;
            first = true;
            Runnable joinAgain =
                () -> {
                  if (mine == place) {
                    leave();
                    joinIfNeeded();
                  }
                };
            grant.onLost(loss -> core.executor.execute(joinAgain));
            whenFirst.run();
          }
        },
        failure -> {
          if (mine == place) {
            place = null;
            if (!(failure instanceof ClientClosedException)) {
              var unused = core.after(core.pause(failures++), this::joinIfNeeded);
            }
            whenRefused.accept(failure);
          }
        });
  }

  private static CompletableFuture<Decision> decide(QueueListing line, Ephemeral own) {
    return CompletableFuture.completedFuture(
        SequentialNames.inOrder(PREFIX, line.names()).stream()
            .map(SequentialNames.Numbered::name)
            .takeWhile(name -> !name.equals(own.name()))
            .reduce((earlier, later) -> later)
            .map(Decision::waitFor)
            .orElse(Decision.grant()));
  }

  private void joinIfNeeded() {
    if (needed.getAsBoolean()) {
      join();
    }
  }

  void leave() {
    CompletableFuture<ZnodeGrant> left = place;
    place = null;
    if (left != null && !left.cancel(false)) {
      var unused = left.thenCompose(ZnodeGrant::releaseAsync);
    }
    if (first) {
      first = false;
      whenNotFirst.run();
    }
  }
}
