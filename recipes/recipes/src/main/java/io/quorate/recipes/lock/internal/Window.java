package io.quorate.recipes.lock.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Gives each call a request of its own, but lets only the first few wait at the servers. Readers
 * need that, because several of them hold at the same time.
 */
final class Window extends LocalQueue<AcquireRequest, ZnodeGrant> {
  /** Enough to use each round trip for several grants, and few enough for short queues. */
  static final int REQUESTS_MAX = 8;

  /** The requests of the first waiters, in their order. */
  private final List<Request> requests = new ArrayList<>();

  Window(
      LocalQueues queues,
      String path,
      Consumer<LocalQueue<AcquireRequest, ZnodeGrant>> whenUnused) {
    super(queues, path, whenUnused);
  }

  @Override
  void advance() {
    for (Request request : List.copyOf(requests)) {
      if (request.waiter.hasLeft) {
        withdraw(request.acquisition);
        requests.remove(request);
      }
    }
    for (var waiter :
        waiters.stream().limit(REQUESTS_MAX - withdrawing).skip(requests.size()).toList()) {
      unblocked.remove(waiter); // its own request finds that out
      Request request = new Request(waiter, unsent() - 1);
      requests.add(request);
      request.acquisition.begin();
    }
    if (requests.stream().anyMatch(request -> request.isBlocked)) {
      blockAll();
    }
  }

  private int unsent() {
    return waiters.size() - requests.size();
  }

  @Override
  boolean hasRequest() {
    return !requests.isEmpty();
  }

  @Override
  boolean needsTick() {
    return lastTicket > REQUESTS_MAX;
  }

  @Override
  void onTick() {
    if (hasRequest()) {
      requests.get(requests.size() - 1).acquisition.showWaiting(unsent());
    }
  }

  @Override
  CompletableFuture<String> explain(Waiter<AcquireRequest, ZnodeGrant> waiter) {
    return readHolder(
        LockQueue.Group.of(RequestType.of(waiter.request.prefix)),
        requests.stream()
            .filter(request -> request.waiter.ticket <= waiter.ticket)
            .reduce((earlier, later) -> later)
            .map(request -> request.acquisition)
            .orElse(null));
  }

  /** The request of one waiter. */
  private final class Request implements Acquisition.Listener {
    private final Waiter<AcquireRequest, ZnodeGrant> waiter;
    private final Acquisition acquisition;
    private boolean isBlocked;

    Request(Waiter<AcquireRequest, ZnodeGrant> waiter, int waiting) {
      this.waiter = waiter;
      this.acquisition = new Acquisition(waiter.client, waiter.request, waiting, this);
    }

    @Override
    public void onBlocked() {
      update(
          () -> {
            if (!waiter.hasLeft) {
              isBlocked = true;
              blockAll();
              block(waiter);
            }
          });
    }

    @Override
    public void onGranted(ZnodeGrant grant) {
      update(
          () -> {
            if (requests.remove(this)) {
              grant(waiter, grant);
            } else {
              var unused = grant.release();
            }
          });
    }

    @Override
    public void onFailed(Throwable failure) {
      update(() -> fail(waiter, failure));
    }
  }
}
