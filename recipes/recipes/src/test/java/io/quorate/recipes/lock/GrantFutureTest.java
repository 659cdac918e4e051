package io.quorate.recipes.lock;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.seeds.SeededTest;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Goal: each grant is either received by the application or released, and never both. */
class GrantFutureTest {
  private static final class Request {
    final AtomicInteger releases = new AtomicInteger();
    volatile boolean isReceived;
    volatile boolean isDone;
    final GrantFuture<Object> future = GrantFuture.ofRequest(() -> isDone = true);

    void arrive() {
      future.grant(this, new Offer(this, () -> {}, releases::incrementAndGet, task -> {}));
    }
  }

  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final Executor executor = tasks::add;

  private void runTasks() {
    for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
      task.run();
    }
  }

  private static Object use(Object value) {
    if (value instanceof Request request) {
      request.isReceived = true;
    }
    return "used";
  }

  private CompletableFuture<?> derive(
      CompletableFuture<Object> from, CompletableFuture<Object> other, Random random) {
    return switch (random.nextInt(14)) {
      case 0 -> from.thenApply(GrantFutureTest::use);
      case 1 -> from.thenApplyAsync(GrantFutureTest::use, executor);
      case 2 -> from.thenAcceptAsync(GrantFutureTest::use, executor);
      case 3 -> from.thenComposeAsync(value -> completedFuture(use(value)), executor);
      case 4 -> from.handleAsync((value, failure) -> use(value), executor);
      case 5 -> from.whenCompleteAsync((value, failure) -> use(value), executor);
      case 6 -> from.exceptionally(failure -> "failed");
      case 7 -> from.exceptionallyComposeAsync(failure -> completedFuture("failed"), executor);
      case 8 -> from.copy();
      case 9 -> from.minimalCompletionStage().toCompletableFuture();
      case 10 -> from.thenCombineAsync(other, (one, two) -> List.of(use(one), use(two)), executor);
      case 11 -> from.applyToEitherAsync(other, GrantFutureTest::use, executor);
      case 12 ->
          from.thenAcceptBoth(
              other, (one, two) -> Stream.of(one, two).forEach(GrantFutureTest::use));
      default ->
          from.thenApplyAsync(
              GrantFutureTest::use,
              task -> {
                throw new IllegalStateException("The executor is full.");
              });
    };
  }

  @SeededTest(6)
  @SuppressWarnings("unchecked") // a future is only read as one of Object
  void anyOrderOfArrivalsAndEnds_receivesOrReleasesEachGrant(long seed) throws Exception {
    Random random = new Random(seed);
    for (int round = 0; round < 100; round++) {
      List<Request> requests = List.of(new Request(), new Request());
      List<CompletableFuture<Object>> all = new ArrayList<>();
      requests.forEach(request -> all.add(request.future));
      List<CompletableFuture<Object>> continued = new ArrayList<>();
      for (int i = random.nextInt(6); i > 0; i--) {
        CompletableFuture<Object> from = all.get(random.nextInt(all.size()));
        all.add(
            (CompletableFuture<Object>) derive(from, all.get(random.nextInt(all.size())), random));
        continued.add(from);
      }
      List<Runnable> steps = new ArrayList<>(Collections.nCopies(3, this::runTasks));
      requests.forEach(request -> steps.add(request::arrive));
      all.stream().filter(it -> !continued.contains(it)).forEach(it -> steps.add(end(it, random)));
      Collections.shuffle(steps, random);

      // In every other round, a second thread takes some of the steps.
      int split = round % 2 * steps.size() / 2;
      Thread second = new Thread(() -> steps.subList(0, split).forEach(Runnable::run));
      second.start();
      steps.subList(split, steps.size()).forEach(Runnable::run);
      second.join();
      runTasks();

      for (Request request : requests) {
        assertThat(request.releases).as("round " + round).hasValue(request.isReceived ? 0 : 1);
      }
    }
  }

  private static Runnable end(CompletableFuture<Object> future, Random random) {
    return switch (random.nextInt(3)) {
      case 0 -> () -> future.cancel(true);
      case 1 -> () -> future.complete("default");
      default -> () -> future.completeExceptionally(new TimeoutException());
    };
  }

  @Test
  void request_staysWhileAnotherDependentWantsIt() {
    Request request = new Request();
    CompletableFuture<Object> kept = request.future.thenApply(GrantFutureTest::use);

    request.future.thenApply(GrantFutureTest::use).cancel(true);
    request.arrive();

    assertThat(kept).isCompletedWithValue("used");
    assertThat(request.releases).hasValue(0);
  }

  @Test
  void request_staysWhileAThreadWaitsForIt() throws InterruptedException {
    Request request = new Request();
    Thread waiter = new Thread(() -> use(request.future.join()));
    waiter.start();
    while (waiter.getState() != Thread.State.WAITING) {
      Thread.onSpinWait();
    }

    request.future.thenApply(GrantFutureTest::use).cancel(true);
    request.arrive();
    waiter.join();

    assertThat(request.isReceived).isTrue();
    assertThat(request.releases).hasValue(0);
  }

  @Test
  void endOfAChain_withdrawsANestedRequest_andStillRunsTheCleanUp() {
    Request outer = new Request();
    Request inner = new Request();
    CompletableFuture<Object> cleanedUp = new CompletableFuture<>();
    CompletableFuture<Object> last =
        outer
            .future
            .thenCompose(grant -> inner.future)
            .whenComplete((grant, failure) -> cleanedUp.complete(true))
            .thenApply(GrantFutureTest::use);
    outer.arrive();

    last.cancel(true);

    assertThat(inner.isDone).isTrue();
    assertThat(cleanedUp).isDone();
    assertThat(outer.releases).hasValue(0);
  }

  @Test
  void releasedGrant_cannotBeRead() {
    Request request = new Request();
    request.arrive();

    assertThat(request.future.cancel(true)).isTrue();

    assertThatThrownBy(request.future::join).isInstanceOf(CancellationException.class);
    assertThat(CompletableFuture.anyOf(request.future)).isCompletedExceptionally();
  }

  @Test
  void eachWayToDeriveAFuture_isOverridden() throws NoSuchMethodException {
    for (Method method : CompletionStage.class.getMethods()) {
      if (!Modifier.isStatic(method.getModifiers())
          && !method.getName().equals("toCompletableFuture")) {
        assertThat(
                GrantFuture.class
                    .getMethod(method.getName(), method.getParameterTypes())
                    .getDeclaringClass())
            .isEqualTo(GrantFuture.class);
      }
    }
  }
}
