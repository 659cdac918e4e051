package io.quorate.samples.traffic;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Sends calls through each client at a fixed rate, and records their results. Thread-safe. */
final class Load implements AutoCloseable {
  static final List<String> CLIENTS = List.of("gateway", "feign", "rest-client", "grpc");

  private static final long PERIOD_MILLIS = 250;
  private static final Duration PATIENCE = Duration.ofMinutes(5);

  /** The number of calls in a row that must succeed before the traffic counts as steady. */
  private static final int STEADY_CALLS = 12 * CLIENTS.size();

  /** A finished call. The answer is the port of the instance, "closing", or the error. */
  record Call(String client, Instant sent, boolean failed, String answer) {
    /** Whether the instance had begun to close its beans before it answered. */
    boolean isLate() {
      return answer.equals("closing");
    }
  }

  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final List<CompletableFuture<Call>> calls = new ArrayList<>();
  private @Nullable Application caller;

  Load() {
    var unused = timer.scheduleWithFixedDelay(this::send, 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
  }

  synchronized void sendTo(Application next) {
    caller = next;
  }

  /** Sends no further calls, and waits for the open ones. */
  synchronized void pause() {
    caller = null;
    calls.forEach(CompletableFuture::join);
  }

  private synchronized void send() {
    if (caller == null) {
      return;
    }
    Instant now = Instant.now();
    for (String client : CLIENTS) {
      calls.add(
          caller
              .send("GET", "/" + client)
              .handle(
                  (response, e) ->
                      e == null
                          ? new Call(client, now, response.statusCode() != 200, response.body())
                          : new Call(client, now, true, e.toString())));
    }
  }

  /** Returns the number of the oldest call that a fault can still hit. */
  synchronized int firstOpen() {
    return (int) calls.stream().takeWhile(CompletableFuture::isDone).count();
  }

  private synchronized int sent() {
    return calls.size();
  }

  /** Waits for the calls from this number up to now. */
  List<Call> since(int first) {
    List<CompletableFuture<Call>> wanted;
    synchronized (this) {
      wanted = List.copyOf(calls.subList(first, calls.size()));
    }
    return wanted.stream().map(CompletableFuture::join).toList();
  }

  /** Waits until the calls of so many seconds are sent. */
  void continueFor(int seconds) {
    long last = sent() + TimeUnit.SECONDS.toMillis(seconds) / PERIOD_MILLIS * CLIENTS.size();
    await(last + " calls", () -> sent() >= last);
  }

  /** Waits until calls succeed, and each client reaches each instance. */
  void awaitSteady(List<Application> instances) {
    int first = sent();
    await(
        "each client to reach each instance",
        () -> {
          List<Call> last = since(Math.max(first, sent() - STEADY_CALLS));
          return last.size() >= STEADY_CALLS
              && last.stream().noneMatch(Call::failed)
              && instances.stream()
                  .allMatch(instance -> clientsOf(instance, last) == CLIENTS.size());
        });
  }

  private static long clientsOf(Application instance, List<Call> calls) {
    return calls.stream()
        .filter(call -> call.answer().equals("" + instance.port()))
        .map(Call::client)
        .distinct()
        .count();
  }

  static void await(String what, BooleanSupplier condition) {
    long endNanos = System.nanoTime() + PATIENCE.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - endNanos > 0) {
        throw new IllegalStateException("Waited %d s for %s".formatted(PATIENCE.toSeconds(), what));
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PERIOD_MILLIS));
    }
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
