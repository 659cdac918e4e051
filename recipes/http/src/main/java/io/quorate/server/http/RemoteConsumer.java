package io.quorate.server.http;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.quorate.client.Deadline;
import io.quorate.client.Subscription;
import io.quorate.recipes.CodecException;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.queue.ItemFailedException;
import io.quorate.recipes.queue.internal.Envelope;
import io.quorate.recipes.queue.internal.ItemDelivery;
import io.quorate.recipes.queue.internal.Poller;
import io.quorate.recipes.queue.internal.QueueCore;
import io.quorate.server.web.HttpProblem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Passes the items of a work queue to an HTTP client, and its results back.
 *
 * <p>Each delivery and each loss has a number. A poll names the last number that has arrived, so
 * the next one repeats a lost answer. The takes of the recipe outlast a poll for a moment, so an
 * idle consumer writes nothing.
 */
final class RemoteConsumer {
  /** How long the takes and the unsent items wait for the next poll. */
  private static final Duration GRACE = Duration.ofSeconds(1);

  private static final Duration LONG_TAKE = Duration.ofDays(1);

  /** Covers the repetition of the largest request. */
  private static final int RESULTS_REMEMBERED = 256;

  /** An answer ends with the item that reaches this size. */
  private static final long ANSWER_BYTES = 512 << 10;

  /** The heap for a delivery without its payload, which it has twice. */
  private static final long DELIVERY_BYTES = 2 << 10;

  record Offer(
      long delivery,
      String id,
      @Nullable String key,
      int priority,
      int attempt,
      long putMillis,
      String identity,
      String znode,
      String fencingToken,
      @Nullable Long holdMillis,
      @Nullable String value,
      @Nullable String valueBase64) {}

  record Loss(long delivery, String reason) {}

  record Polled(
      long safeForMillis, long cursor, List<Offer> items, List<Loss> lost, List<Loss> refused) {}

  private record Held(long number, ItemDelivery item, Envelope envelope) {
    long bytes() {
      return DELIVERY_BYTES + 2L * envelope.payload().length;
    }
  }

  private record Result(String outcome, CompletableFuture<Void> stored) {}

  private final HostedSessions.Session session;
  private final Poller poller;
  private final Duration ttl;
  private final Set<CompletableFuture<?>> takes = new LinkedHashSet<>();

  /** The deliveries without a result, also the lost ones. */
  private final NavigableMap<Long, Held> held = new TreeMap<>();

  /** The losses by their own numbers. */
  private final Map<Long, Loss> losses = new HashMap<>();

  private final Map<Long, Result> results = new LinkedHashMap<>();
  private long lastNumber;

  /** The client cannot know any delivery with a higher number. */
  private long lastSent;

  /** Ends the wait of the last poll. */
  private CompletableFuture<Void> wakeUp = completedFuture(null);

  private long polls;
  private int limit;
  private Duration patience = Duration.ZERO;
  private boolean isClosing;
  private Subscription expiry = () -> {};
  private Subscription grace = () -> {};

  /**
   * @param session must be connected
   */
  RemoteConsumer(HostedSessions.Session session, QueueCore queue) {
    this.session = session;
    poller = new Poller(queue, ItemFailedException::new);
    ttl = session.client.sessionTimeout();
  }

  void start() {
    Subscription sessionLosses = session.client.onSessionLost(loss -> session.close());
    renew();
    var unused =
        session.ended.thenRun(
            () -> {
              isClosing = true;
              sessionLosses.close();
              expiry.close();
              grace.close();
              cancelTakes(0);
              wakeUp.complete(null);
            });
  }

  /** The end of the session looks like a crash to the other consumers, which return its items. */
  private void renew() {
    expiry.close();
    expiry = session.queue.after(ttl, session::close);
  }

  // ---- polls

  /** Waits for an item or a loss after the cursor. An earlier poll stops waiting. */
  CompletableFuture<Polled> poll(ApiRequest request, Parameters in) {
    request.requireRecent();
    request.requireCurrent();
    long cursor = in.longNumber("cursor", 0);
    if (cursor > lastSent) {
      throw HttpProblem.Code.INVALID_REQUEST.because(
          "Expected the cursor of an answer to this consumer, at most %d, found %d.",
          lastSent, cursor);
    }
    renew();
    grace.close();
    wakeUp.complete(null);
    CompletableFuture<List<Loss>> refused = settle(in.elements("results"));
    losses.keySet().removeIf(number -> number <= cursor);

    CompletableFuture<Void> due = new CompletableFuture<>();
    wakeUp = due;
    long poll = ++polls;
    long waitMillis = in.number("waitMillis");
    setDemand(in.number("limit"), waitMillis == 0 ? Duration.ZERO : LONG_TAKE);
    if (held.higherKey(cursor) != null
        || !losses.isEmpty()
        || (waitMillis == 0 && takes.isEmpty())) {
      due.complete(null);
    }
    // Without a wait, the answer follows the end of the takes.
    long longest = ttl.toMillis() / 4;
    Subscription timer =
        session.queue.after(
            Duration.ofMillis(waitMillis == 0 ? longest : Math.min(waitMillis, longest)),
            () -> due.complete(null));
    var unused = request.left().thenRun(() -> due.complete(null));
    return session
        .queue
        .nextAfter(due)
        .thenCompose(woken -> refused)
        .whenComplete(
            (stored, failure) -> {
              timer.close();
              if (poll == polls) {
                grace = session.queue.after(GRACE, this::rest);
              }
            })
        .thenApply(stored -> answer(request, cursor, stored));
  }

  private Polled answer(ApiRequest request, long after, List<Loss> refused) {
    request.requireCurrent();
    if (session.ended.isDone()) {
      throw session.ended.join();
    }
    List<Offer> items = new ArrayList<>();
    long cursor = lastNumber;
    long bytes = 0;
    for (Held next : held.tailMap(after, false).values()) {
      if (bytes >= ANSWER_BYTES) {
        cursor = next.number() - 1;
        break;
      }
      items.add(offerOf(next, request));
      bytes += next.envelope().payload().length;
    }
    lastSent = Math.max(lastSent, cursor);
    return new Polled(
        session.safeForMillis(request, ttl), cursor, items, List.copyOf(losses.values()), refused);
  }

  private static Offer offerOf(Held held, ApiRequest request) {
    ItemDelivery item = held.item();
    Deadline holdUntil = item.holdUntil();
    EncodedValue payload = EncodedValue.of(held.envelope().payload());
    return new Offer(
        held.number(),
        item.id(),
        held.envelope().key(),
        item.ticket().priority(),
        item.ticket().attempt(),
        item.putMillis(),
        item.identity(),
        item.znode(),
        Long.toString(item.fencingToken()),
        holdUntil == null ? null : request.age().get().plus(holdUntil.remaining()).toMillis(),
        payload.value(),
        payload.valueBase64());
  }

  // ---- takes

  private void setDemand(int items, Duration wait) {
    cancelTakes(wait.equals(patience) ? Math.max(0, items - held.size()) : 0);
    limit = items;
    patience = wait;
    take();
  }

  private void take() {
    while (!isClosing && takes.size() + held.size() < limit) {
      CompletableFuture<@Nullable ItemDelivery> take = poller.poll(patience);
      takes.add(take);
      var unused = take.whenComplete((item, failure) -> onTaken(take, item, failure));
    }
  }

  private void cancelTakes(int kept) {
    for (CompletableFuture<?> take : takes.stream().skip(kept).toList()) {
      takes.remove(take);
      take.cancel(false);
    }
  }

  private void onTaken(
      CompletableFuture<?> take, @Nullable ItemDelivery item, @Nullable Throwable failure) {
    if (!takes.remove(take)) {
      return;
    }
    if (failure != null) {
      wakeUp.completeExceptionally(failure);
    } else if (item != null) {
      hold(item);
    } else if (takes.isEmpty()) {
      wakeUp.complete(null);
    }
  }

  private void hold(ItemDelivery item) {
    Held next;
    try {
      next = new Held(lastNumber + 1, item, item.envelope());
    } catch (CodecException e) {
      item.bury(e);
      session.queue.execute(this::take);
      return;
    }
    if (!session.hasRoomFor(next.bytes())) {
      item.giveBack();
      cancelTakes(0);
      if (held.isEmpty()) {
        wakeUp.completeExceptionally(session.lackOfRoom());
      }
      return;
    }
    long number = ++lastNumber;
    session.grew(next.bytes());
    held.put(number, next);
    item.onLost(loss -> onLoss(number, loss.reason()));
    wakeUp.complete(null);
  }

  private void onLoss(long number, String reason) {
    Held lost = held.get(number);
    if (lost != null && number > lastSent) {
      giveBack(lost);
      take();
    } else if (lost != null) {
      losses.put(++lastNumber, new Loss(number, reason));
      wakeUp.complete(null);
    }
  }

  /** Leaves the items to other consumers while the client does not poll. */
  private void rest() {
    limit = 0;
    cancelTakes(0);
    List.copyOf(held.tailMap(lastSent, false).values()).forEach(this::giveBack);
  }

  private void giveBack(Held unsent) {
    held.remove(unsent.number());
    session.grew(-unsent.bytes());
    unsent.item().giveBack();
  }

  // ---- results

  /** Stores results, and returns those that the queue has not accepted. */
  CompletableFuture<List<Loss>> settle(List<Parameters> reported) {
    List<CompletableFuture<Optional<Loss>>> refusals = new ArrayList<>();
    for (Parameters in : reported) {
      long number = in.longNumber("delivery", 0);
      refusals.add(
          store(number, in.text("outcome"), in.text("cause"))
              .handle(
                  (stored, failure) ->
                      Optional.ofNullable(failure).map(it -> new Loss(number, reasonOf(it)))));
    }
    if (!wakeUp.isDone()) {
      take(); // in the same write
    }
    return inTime(Futures.all(refusals))
        .thenApply(all -> all.stream().flatMap(Optional::stream).toList());
  }

  private static String reasonOf(Throwable failure) {
    return String.valueOf(ClientFailures.toProblem(failure).getMessage());
  }

  private CompletableFuture<Void> store(long number, String outcome, String cause) {
    Result earlier = results.get(number);
    if (earlier != null && earlier.outcome().equals(outcome)) {
      return earlier.stored();
    }
    Held done = number <= lastSent ? held.remove(number) : null;
    if (done == null) {
      return failedFuture(
          HttpProblem.Code.GRANT_LOST.because(
              "This consumer has no delivery %d, or has sent a result for it before.", number));
    }
    losses.values().removeIf(loss -> loss.delivery() == number);
    ItemDelivery item = done.item();
    CompletableFuture<Void> stored =
        switch (outcome) {
          case "ack" -> item.ack();
          case "fail" -> item.fail(cause);
          case "reject" -> item.reject(cause);
          default -> item.releaseAsync();
        };
    long bytes = done.bytes();
    var unused = stored.whenComplete((nothing, failure) -> session.grew(-bytes));
    results.put(number, new Result(outcome, stored));
    if (results.size() > RESULTS_REMEMBERED) {
      results.remove(results.keySet().iterator().next());
    }
    return stored;
  }

  /** The recipe retries a result for as long as its session lives, but a request cannot wait. */
  private <T> CompletableFuture<T> inTime(CompletableFuture<T> stored) {
    CompletableFuture<T> answer = stored.copy();
    Subscription timer =
        session.queue.after(
            LocalClients.TIMEOUT,
            () ->
                answer.completeExceptionally(
                    HttpProblem.Code.OUTCOME_UNKNOWN.because(
                        "The ensemble has not confirmed the results within %d ms. Repeat them.",
                        LocalClients.TIMEOUT.toMillis())));
    return answer.whenComplete((value, failure) -> timer.close());
  }

  CompletableFuture<Boolean> confirm(long number) {
    Held found = held.get(number);
    return found == null ? completedFuture(false) : found.item().confirmHeldAsync();
  }

  /** Releases the remaining items, so that their attempts do not count, and ends the session. */
  CompletableFuture<?> close() {
    isClosing = true;
    rest();
    for (Held each : held.values()) {
      var unused = each.item().releaseAsync();
    }
    held.clear();
    return inTime(poller.close()).handle((done, failure) -> null).thenRun(session::close);
  }
}
