package io.quorate.recipes.sim;

import io.quorate.Quorate;
import io.quorate.client.GrantLostException;
import io.quorate.recipes.Grant;
import io.quorate.recipes.history.GrantWeight;
import io.quorate.recipes.lock.DistributedLock;
import io.quorate.recipes.lock.DistributedReadWriteLock;
import io.quorate.recipes.lock.DistributedSemaphore;
import io.quorate.recipes.lock.MultiGrant;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Acquires locks, read-write locks and permits in turn, works for a moment and releases them. At
 * the end it must acquire each of them once, however long that takes.
 */
final class LockJob implements Job {
  private static final String PLAIN = "/locks/plain";
  private static final String SECOND = "/locks/second";
  private static final String SHORT = "/locks/short";
  private static final String DELAYED = "/locks/delayed";
  private static final String CATALOG = "/locks/catalog";
  private static final String POOL = "/locks/pool";
  private static final int PERMITS = 3;
  private static final Duration WITHOUT_END = Duration.ofDays(1);

  /** One request for a grant. */
  private interface Wish {
    void begin(Duration timeout);
  }

  private final ClientContext context;
  private final RandomStream random;
  private final Quorate quorate;
  private final DistributedReadWriteLock catalog;
  private final DistributedSemaphore pool;

  /** The requests that must be granted before the job ends. */
  private final ArrayDeque<Wish> last = new ArrayDeque<>();

  private boolean settled;

  LockJob(ClientContext context) {
    this.context = context;
    this.random = context.random("locks");
    this.quorate = context.recipes();
    this.catalog = quorate.readWriteLock(CATALOG);
    this.pool = quorate.semaphore(POOL, PERMITS);
    last.addAll(
        List.of(
            this::plain,
            this::delayed,
            this::ending,
            this::both,
            this::write,
            this::read,
            timeout -> permits(PERMITS, timeout)));
  }

  @Override
  public void begin() {
    next();
  }

  @Override
  public void settle() {
    // The current request finishes, and the next one notices that the run is settling.
  }

  @Override
  public boolean isSettled() {
    return settled;
  }

  private void next() {
    context.after(random.between(1, 150) * RandomStream.MILLI, this::wish);
  }

  private void wish() {
    if (context.isSettling()) {
      if (last.isEmpty()) {
        settled = true;
      } else {
        last.getFirst().begin(WITHOUT_END);
      }
      return;
    }
    Duration timeout = random.oneIn(8) ? Duration.ZERO : random.millis(50, 6_000);
    switch (random.below(11)) {
      case 0 -> write(timeout);
      case 1, 2 -> read(timeout);
      case 3, 4 -> permits(1 + random.below(PERMITS), timeout);
      case 5 -> both(timeout);
      case 6 -> ending(timeout);
      case 7 -> delayed(timeout);
      case 8 -> call(timeout);
      default -> plain(timeout);
    }
  }

  private void plain(Duration timeout) {
    ask(PLAIN, GrantWeight.ALL, quorate.lock(PLAIN).acquireAsync(timeout));
  }

  private void delayed(Duration timeout) {
    DistributedLock lock = quorate.lock(DELAYED).lockDelay(Duration.ofMillis(300));
    ask(DELAYED, GrantWeight.ALL, lock.acquireAsync(timeout));
  }

  private void ending(Duration timeout) {
    DistributedLock lock = quorate.lock(SHORT).maxHold(Duration.ofSeconds(2));
    ask(SHORT, GrantWeight.ALL, lock.acquireAsync(timeout));
  }

  private void read(Duration timeout) {
    ask(CATALOG, GrantWeight.READER, catalog.readLock().acquireAsync(timeout));
  }

  private void permits(int count, Duration timeout) {
    ask(POOL, new GrantWeight(count, PERMITS), pool.withPermits(count).acquireAsync(timeout));
  }

  private void write(Duration timeout) {
    ask(CATALOG, GrantWeight.WRITER, catalog.writeLock().acquireAsync(timeout));
  }

  /** Works under a lock that is released automatically. */
  private void call(Duration timeout) {
    long wished = context.monitor().nowNanos();
    CompletableFuture<Void> called =
        quorate
            .lock(PLAIN)
            .callAsync(
                timeout,
                grant -> {
                  RecordedGrant held =
                      new RecordedGrant(context, PLAIN, GrantWeight.ALL, grant, wished);
                  held.store();
                  CompletableFuture<Void> worked = new CompletableFuture<>();
                  context.after(
                      random.between(0, 150) * RandomStream.MILLI,
                      () -> {
                        held.releasing();
                        worked.complete(null);
                      });
                  return worked;
                });
    context.then(
        called,
        done -> next(),
        failure -> {
          if (!(failure instanceof GrantLostException)) {
            context.failed("call", failure);
          }
          next();
        });
    if (random.oneIn(2)) {
      context.cancelAtRandom(called, random);
    }
  }

  private void both(Duration timeout) {
    long wished = context.monitor().nowNanos();
    when(
        quorate.lockAll(SECOND, PLAIN).acquireAsync(timeout),
        (MultiGrant both) -> {
          List<RecordedGrant> held = new ArrayList<>();
          held.add(
              new RecordedGrant(context, PLAIN, GrantWeight.ALL, both.grants().get(0), wished));
          held.add(
              new RecordedGrant(context, SECOND, GrantWeight.ALL, both.grants().get(1), wished));
          work(
              held,
              () -> {
                held.forEach(RecordedGrant::releasing);
                return both.releaseAsync();
              });
        });
  }

  // ---- what is the same for all

  private void ask(String subject, GrantWeight share, CompletableFuture<? extends Grant> asked) {
    long wished = context.monitor().nowNanos();
    when(
        asked,
        grant -> {
          RecordedGrant held = new RecordedGrant(context, subject, share, grant, wished);
          work(List.of(held), held::release);
        });
  }

  private <G> void when(CompletableFuture<G> asked, Consumer<? super G> granted) {
    context.then(
        asked,
        grant -> {
          if (context.isSettling()) {
            last.pollFirst();
          }
          granted.accept(grant);
        },
        failure -> {
          context.failed("acquire", failure);
          next();
        });
    if (!context.isSettling() && random.oneIn(5)) {
      context.cancelAtRandom(asked, random);
    }
  }

  /**
   * Does not check that the grants are still held. The process could be paused right after such a
   * check.
   */
  private void work(List<RecordedGrant> held, Supplier<CompletableFuture<?>> end) {
    held.forEach(RecordedGrant::store);
    boolean guards = held.get(0).isExclusive() && random.oneIn(2);
    long nanos = random.between(0, random.oneIn(12) ? 3_000 : 150) * RandomStream.MILLI;
    context.after(
        nanos,
        () -> {
          held.forEach(RecordedGrant::store);
          CompletableFuture<Void> written =
              guards ? held.get(0).guard() : CompletableFuture.completedFuture(null);
          context.afterwards(written, () -> context.afterwards(end.get(), this::next));
        });
  }

  @Override
  public String toString() {
    return "locks (" + last.size() + " left)";
  }
}
