package io.quorate.recipes.lock;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.micrometer.common.KeyValue;
import io.micrometer.observation.Observation;
import io.micrometer.observation.Observation.Context;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.quorate.Quorate;
import io.quorate.client.GrantLostException;
import io.quorate.recipes.Grant;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.lock.internal.LocalQueues;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each way to take a lock reports one wait and one hold. The Spring module tests a real tracer. */
@Tag("slow")
class ObservationTest extends LockTestBase {
  private ObservationRegistry registry;
  private Recorder recorder;
  private Quorate quorate;
  private Thread ioThread;
  private LocalQueues queues;

  private final class Recorder implements ObservationHandler<Context> {
    final BlockingQueue<Context> stopped = new LinkedBlockingQueue<>();
    final Set<String> misplaced = ConcurrentHashMap.newKeySet();
    volatile String failing = "";

    private void called(String step) {
      if (Thread.currentThread().equals(ioThread) || Thread.holdsLock(queues)) {
        misplaced.add(step);
      }
      if (step.equals(failing)) {
        throw new NoClassDefFoundError("a broken handler");
      }
    }

    @Override
    public boolean supportsContext(Context context) {
      called("supports");
      return true;
    }

    @Override
    public void onStart(Context context) {
      called("start");
    }

    @Override
    public void onError(Context context) {
      called("error");
    }

    @Override
    public void onScopeOpened(Context context) {
      called("open");
    }

    @Override
    public void onScopeClosed(Context context) {
      called("close");
    }

    @Override
    public void onStop(Context context) {
      called("stop");
      stopped.add(context);
    }
  }

  @BeforeEach
  void connect() {
    recorder = new Recorder();
    registry = ObservationRegistry.create();
    quorate = Quorate.on(client(ensemble.clientBuilder("traced").observations(registry)));
    get(quorate.lock(path).acquireAsync()).close();
    queues = quorate.client().spi().shared(LocalQueues.class, () -> fail("no queues"));
    registry.observationConfig().observationHandler(recorder);
    ioThread =
        get(
            CompletableFuture.supplyAsync(
                Thread::currentThread, quorate.client().spi().onIoThread().spi().executor()));
  }

  @AfterEach
  void checkThreads() {
    assertThat(recorder.misplaced).isEmpty();
    assertThat(registry.getCurrentObservation()).isNull();
  }

  private Context next(String name, String outcome) throws InterruptedException {
    Context context = take(recorder.stopped);
    assertThat(context.getName()).isEqualTo("quorate.lock." + name);
    assertThat(context.getLowCardinalityKeyValues())
        .contains(KeyValue.of("outcome", outcome))
        .extracting(KeyValue::getKey)
        .containsExactly("outcome", "type");
    assertThat(requireNonNull(context.getHighCardinalityKeyValue("path")).getValue())
        .startsWith(path);
    return context;
  }

  /** Returns the hold. */
  private Context waitAndHold() throws InterruptedException {
    List<Context> both = List.of(next("wait", "granted"), next("hold", "released"));
    assertThat(both).allMatch(it -> requireNonNull(it.getParentObservation()).equals(current()));
    return both.get(1);
  }

  private Observation current() {
    return requireNonNull(registry.getCurrentObservation());
  }

  @Test
  void everyWay_isAChildOfTheCaller_andTheParentOfItsWork() throws Exception {
    try (Observation.Scope scope = Observation.start("caller", registry).openScope()) {
      for (Acquirable<?> each :
          List.of(
              quorate.lock(path),
              quorate.lock(path).cached(),
              quorate.lock(path + "/minimum").minHold(Duration.ofMillis(1)),
              quorate.readWriteLock(path + "/rw").readLock(),
              quorate.readWriteLock(path + "/rw").writeLock(),
              quorate.semaphore(path + "/permits", 2),
              quorate.lockAll(path + "/a", path + "/b"))) {
        each.acquire(LONG).close();
        waitAndHold();
        get(each.acquireAsync()).close();
        waitAndHold();
        each.tryAcquireAsync(LONG).join().orElseThrow().close();
        waitAndHold();
        assertThat(each.call(LONG, it -> current()).getContext()).isSameAs(waitAndHold());
        assertThat(get(each.callAsync(LONG, it -> completedFuture(current()))).getContext())
            .isSameAs(waitAndHold());
      }
      Lock lock = quorate.lock(path).asLock();
      lock.lock();
      try {
        assertThat(current()).isSameAs(scope.getCurrentObservation());
      } finally {
        lock.unlock();
      }
      waitAndHold();
    }
    assertThat(recorder.stopped).isEmpty();
  }

  /** OpenFeign/feign#3407: some failures never stopped their observation. */
  @Test
  void waitWithoutAGrant_showsWhy() throws InterruptedException {
    DistributedLock lock = quorate.lock(path);
    Grant taken = recipes("other").lock(path).acquire(LONG);

    assertThat(lock.tryAcquire()).isEmpty();
    assertThat(next("wait", "timed_out").getError()).isNull();
    assertThat(lock.tryAcquireAsync(Duration.ofMillis(1)).join()).isEmpty();
    assertThat(next("wait", "timed_out").getError()).isInstanceOf(WaitTimeoutException.class);
    lock.acquireAsync().cancel(false);
    next("wait", "cancelled");
    Thread.currentThread().interrupt();
    assertThatThrownBy(lock::acquire).isInstanceOf(InterruptedException.class);
    next("wait", "cancelled");
    var unused = lock.acquireAsync();
    quorate.client().close();
    next("wait", "failed");
    taken.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void loss_endsTheHoldOnce(boolean byClose) throws InterruptedException {
    MultiGrant grant = quorate.lockAll(path + "/a", path + "/b").acquire(LONG);
    next("wait", "granted");

    if (byClose) {
      quorate.client().close();
    } else {
      ensemble.expireSession(quorate.client());
    }

    assertThat(next("hold", "lost").getError()).isInstanceOf(GrantLostException.class);
    grant.close();
    assertThat(recorder.stopped).isEmpty();
  }

  @Test
  void downgrade_continuesTheHold() throws InterruptedException {
    WriteGrant write = quorate.readWriteLock(path).writeLock().acquire(LONG);
    next("wait", "granted");
    Grant read = write.downgrade();
    write.close();
    assertThat(recorder.stopped).isEmpty();

    read.close();
    next("hold", "released");
  }

  @Test
  void cancelledDowngrade_endsTheHold() throws InterruptedException {
    WriteGrant write = quorate.readWriteLock(path).writeLock().acquire(LONG);
    next("wait", "granted");
    try (var frozen = ensemble.freeze(quorate.client())) {
      assertThat(frozen).isNotNull();
      write.downgradeAsync().cancel(false);
    }
    next("hold", "released");
  }

  /** micrometer-metrics/micrometer#6727: a scope leaked to the thread that completed the work. */
  @Test
  void asynchronousWork_isHeldUntilItEnds_andLeaksNoScope() throws InterruptedException {
    CompletableFuture<Boolean> work = new CompletableFuture<>();
    var result =
        Observation.start("caller", registry)
            .scoped(() -> quorate.lock(path).callAsync(LONG, it -> work));
    next("wait", "granted");
    await("the work has begun", () -> work.getNumberOfDependents() > 0);
    assertThat(recorder.stopped).isEmpty();

    work.complete(true);

    assertThat(result).succeedsWithin(LONG);
    next("hold", "released");
  }

  @ParameterizedTest
  @ValueSource(strings = {"supports", "start", "open", "close", "error", "stop"})
  void throwingHandler_changesNothingForTheLock(String step) throws InterruptedException {
    recorder.failing = step;
    DistributedLock lock = quorate.lock(path);

    lock.run(LONG, it -> assertThat(lock.tryAcquire(Duration.ofMillis(1))).isEmpty());
    assertThat(lock.callAsync(LONG, it -> completedFuture(true))).succeedsWithin(LONG);

    awaitQueued(quorate.client(), 0);
  }
}
