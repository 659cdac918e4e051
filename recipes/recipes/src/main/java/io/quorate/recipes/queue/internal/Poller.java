package io.quorate.recipes.queue.internal;

import io.quorate.client.ClientClosedException;
import io.quorate.client.ConnectionState;
import io.quorate.client.GrantLostException;
import io.quorate.client.QuorateException;
import io.quorate.client.Subscription;
import io.quorate.client.UnavailableException;
import io.quorate.recipes.internal.async.Futures;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Answers the polls of one handle in their order. The handle counts as a consumer until it has had
 * no poll and no item for a while.
 */
public final class Poller implements Taker.Receiver {
  private static final Duration LINGER = Duration.ofSeconds(30);

  private static final class Poll {
    final CompletableFuture<@Nullable ItemDelivery> answer = new CompletableFuture<>();
    long sinceNanos;
    boolean hasLooked;
    boolean isOverdue;
    Subscription timer = () -> {};
  }

  private final QueueCore core;
  private final Taker taker;

  // Confined to the I/O thread.
  private final Set<Poll> waiting = new LinkedHashSet<>();
  private boolean isLingering;
  private boolean wasUsed;

  public Poller(QueueCore core, BiFunction<String, Throwable, QuorateException> itemFailed) {
    this.core = core;
    taker = new Taker(core, this, itemFailed);
  }

  /** Returns a future that completes on the I/O thread, with null if no item came in time. */
  public CompletableFuture<@Nullable ItemDelivery> poll(Duration timeout) {
    core.endSetup();
    Poll poll = new Poll();
    taker.post(() -> accept(poll, timeout));
    var unused =
        poll.answer.whenComplete(
            (delivery, failure) -> {
              if (poll.answer.isCancelled()) {
                taker.post(() -> withdraw(poll));
              }
            });
    return poll.answer;
  }

  /**
   * Ends the registration for good. No poll may wait or follow.
   *
   * @return a future that completes when all items are settled, and their results are stored
   */
  public CompletableFuture<Void> close() {
    return taker.close();
  }

  private void accept(Poll poll, Duration timeout) {
    if (taker.isClosing()) {
      poll.answer.completeExceptionally(
          new ClientClosedException("Cannot poll " + core + ", because its client is closed."));
      return;
    }
    poll.sinceNanos = core.nanoTime();
    poll.timer = after(timeout, () -> onTimeout(poll));
    waiting.add(poll);
    taker.changeDemand(1);
    taker.look();
    wasUsed = true;
    if (!isLingering) {
      isLingering = true;
      after(LINGER, this::onLingered);
    }
  }

  private Subscription after(Duration delay, Runnable event) {
    return core.io.spi().schedule(delay, () -> taker.post(event));
  }

  private void onLingered() {
    isLingering = wasUsed || !waiting.isEmpty() || !taker.isIdle();
    wasUsed = false;
    if (isLingering) {
      after(LINGER, this::onLingered);
    } else {
      taker.unregister();
    }
  }

  private void onTimeout(Poll poll) {
    poll.isOverdue = true;
    if (poll.hasLooked && core.io.state() != ConnectionState.CONNECTED) {
      onUnanswered(poll);
    } else if (waiting.contains(poll)) {
      poll.timer = after(core.io.requestTimeout(), () -> onUnanswered(poll));
    }
  }

  private void onUnanswered(Poll poll) {
    withdraw(poll);
    poll.answer.completeExceptionally(
        core.io.spi().unavailable("It is unknown whether " + core + " has an item, and "));
  }

  private void withdraw(Poll poll) {
    poll.timer.close();
    if (waiting.remove(poll)) {
      taker.changeDemand(-1);
    }
  }

  @Override
  public void receive(List<ItemDelivery> deliveries) {
    Iterator<Poll> polls = waiting.iterator();
    for (ItemDelivery delivery : deliveries) {
      Poll poll = polls.next();
      polls.remove();
      poll.timer.close();
      if (!poll.answer.complete(delivery)) {
        delivery.giveBack();
      }
    }
  }

  @Override
  public void onNothingFound(long sentNanos) {
    waiting.forEach(poll -> poll.hasLooked |= sentNanos - poll.sinceNanos >= 0);
  }

  @Override
  public void afterStep() {
    boolean holdsBack = taker.holdsBack();
    for (Poll poll : List.copyOf(waiting)) {
      if (poll.isOverdue && (poll.hasLooked || holdsBack)) {
        withdraw(poll);
        poll.answer.complete(null);
        taker.post(() -> {});
      }
    }
  }

  /** A poll outlasts a lost connection or session, but no refusal. */
  @Override
  public void onFailure(Throwable failure) {
    if (failure instanceof UnavailableException
        || failure instanceof GrantLostException
        || Futures.isSessionEnd(failure)) {
      return;
    }
    for (Poll poll : List.copyOf(waiting)) {
      withdraw(poll);
      poll.answer.completeExceptionally(failure);
    }
  }
}
