package io.quorate.spring;

import static io.quorate.spring.Applications.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.ClientClosedException;
import io.quorate.client.ConnectionState;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Grant;
import io.quorate.recipes.lock.DistributedLock;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscription;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import reactor.core.CoreSubscriber;
import reactor.core.Disposable;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** No other client gets a lock or the leadership while work still runs under it. */
@QuorateEnsemble(servers = 1)
@Tag("slow")
@SuppressWarnings("FutureReturnValueIgnored") // The tests observe the locks, not the results.
class RunningWorkTest {
  @RegisterExtension final Applications applications = new Applications();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Stubborn work = new Stubborn();
  private final EmbeddedEnsemble ensemble;

  RunningWorkTest(EmbeddedEnsemble ensemble) {
    this.ensemble = ensemble;
  }

  /** Work that ignores interrupts. */
  static class Stubborn implements Runnable {
    final CompletableFuture<Boolean> begun = new CompletableFuture<>();
    final CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();

    @Override
    public void run() {
      begun.complete(true);
      mayEnd.join();
    }

    Mono<Object> mono() {
      return Mono.fromRunnable(this).subscribeOn(Schedulers.boundedElastic());
    }
  }

  @EnableAsync
  static class Methods {
    @Locked("/work/a")
    public void locked(Runnable work) {
      work.run();
    }

    @Locked("/work/a")
    public CompletableFuture<?> future(Supplier<CompletableFuture<?>> work) {
      return work.get();
    }

    @Locked("/work/b")
    public void other(Runnable work) {
      work.run();
    }

    @Async
    @Locked("/work/a")
    public Future<?> async(Supplier<Future<?>> work) {
      return work.get();
    }

    @Locked("/work/#{#key}")
    public Mono<?> mono(String key, Mono<?> work) {
      return work;
    }

    @Locked("/work/a")
    public Flux<?> flux(Flux<?> work) {
      return work;
    }
  }

  static class Leading {
    @LeaderOnly
    public void run(Runnable work) {
      work.run();
    }

    @LeaderOnly
    public Mono<?> mono(Mono<?> work) {
      return work;
    }
  }

  static class OwnClient {
    @Bean
    QuorateClient client(Environment environment) {
      return QuorateClient.connect(environment.getRequiredProperty("quorate.connect"));
    }
  }

  enum Kind {
    LOCKED,
    FUTURE,
    ASYNC,
    MONO,
    FLUX,
    REGISTRY,
    AS_LOCK,
    ACQUIRE,
    RUN,
    CALL_ASYNC,
    ACQUIRE_ASYNC,
    TRY_ACQUIRE_ASYNC,
    READ_LOCK,
    MULTI_LOCK,
    LEADER_TASK,
    LEADER_ONLY,
    LEADER_ONLY_MONO
  }

  @AfterEach
  void endWork() {
    work.mayEnd.complete(true);
    threads.shutdown();
  }

  private void begin(Kind kind, ApplicationContext shop) throws InterruptedException {
    Methods methods = shop.getBean(Methods.class);
    Quorate quorate = shop.getBean(Quorate.class);
    DistributedLock lock = quorate.lock("/work/a");
    switch (kind) {
      case LOCKED -> methods.locked(work);
      case FUTURE -> methods.future(() -> CompletableFuture.runAsync(work, threads)).cancel(true);
      case ASYNC -> methods.async(() -> threads.submit(work));
      case MONO -> methods.mono("a", work.mono()).block();
      case FLUX -> methods.flux(work.mono().flux()).blockLast();
      case REGISTRY -> new QuorateLockRegistry(quorate, "/work").executeLocked("a", work::run);
      case AS_LOCK -> {
        lock.asLock().lock();
        try {
          work.run();
        } finally {
          lock.asLock().unlock();
        }
      }
      case ACQUIRE -> {
        try (Grant grant = lock.acquire()) {
          work.run();
        }
      }
      case RUN -> lock.run(TIMEOUT, grant -> work.run());
      case CALL_ASYNC ->
          lock.callAsync(TIMEOUT, grant -> CompletableFuture.runAsync(work, threads));
      case ACQUIRE_ASYNC -> lock.acquireAsync().thenAcceptAsync(this::workUnder, threads);
      case TRY_ACQUIRE_ASYNC ->
          quorate
              .readWriteLock("/work/a")
              .writeLock()
              .tryAcquireAsync(TIMEOUT)
              .thenApply(Optional::orElseThrow)
              .thenAcceptAsync(this::workUnder, threads);
      case READ_LOCK ->
          quorate.readWriteLock("/work/a").readLock().run(TIMEOUT, grant -> work.run());
      case MULTI_LOCK -> quorate.lockAll("/work/a", "/work/b").run(TIMEOUT, grants -> work.run());
      case LEADER_TASK ->
          quorate
              .leader("/work/a", "me")
              .handOver(Duration.ZERO)
              .whileLeading(threads, term -> work.run())
              .start();
      case LEADER_ONLY -> shop.getBean(Leading.class).run(work);
      case LEADER_ONLY_MONO -> shop.getBean(Leading.class).mono(work.mono()).block();
    }
  }

  private void workUnder(Grant grant) {
    try (grant) {
      work.run();
    }
  }

  /** Ends each wait of the shutdown by an interrupt, as if its timeout had passed. */
  private void closeWithoutWaiting(ConfigurableApplicationContext shop) {
    Thread closer = new Thread(shop::close);
    closer.start();
    ensemble.await(
        "the shutdown",
        () -> {
          if (shop.isClosed()) {
            closer.interrupt();
          }
          return !closer.isAlive();
        });
  }

  private static void assertHeldUntilItEnds(Stubborn running, QuorateClient other)
      throws InterruptedException {
    DistributedLock lock = Quorate.on(other).lock("/work/a");
    try (Grant early = lock.tryAcquire(Duration.ofMillis(60)).orElse(null)) {
      assertThat(early).as("a grant while the work runs").isNull();
    } finally {
      running.mayEnd.complete(true);
    }
    lock.acquire(TIMEOUT).close();
  }

  @ParameterizedTest
  @EnumSource
  void shutdown_closesTheSessionOnlyAfterTheWork(Kind kind, QuorateClient other) throws Exception {
    ConfigurableApplicationContext shop =
        kind.name().startsWith("LEADER_ONLY")
            ? applications.start(
                ensemble,
                Methods.class,
                Leading.class,
                "quorate.leader.path=/work/a",
                "quorate.leader.hand-over=1ms")
            : applications.start(ensemble, Methods.class, OwnClient.class);
    QuorateClient client = shop.getBean(QuorateClient.class);
    threads.submit(
        () -> {
          begin(kind, shop);
          return true;
        });
    assertThat(work.begun).succeedsWithin(TIMEOUT);

    closeWithoutWaiting(shop);

    assertHeldUntilItEnds(work, other);
    ensemble.await("the end of the session", () -> client.state() == ConnectionState.LOST);
  }

  @EnableScheduling
  static class Job {
    @Autowired Stubborn work;

    /** Spring Boot uses this scheduler for virtual threads. It does not wait for its tasks. */
    @Bean
    static SimpleAsyncTaskScheduler taskScheduler() {
      SimpleAsyncTaskScheduler scheduler = new SimpleAsyncTaskScheduler();
      scheduler.setVirtualThreads(Runtime.version().feature() >= 21);
      return scheduler;
    }

    @Scheduled(fixedRate = 1, timeUnit = TimeUnit.DAYS)
    @Locked("/work/a")
    public void run() {
      work.run();
    }
  }

  @Test
  void scheduledMethodThatOutlastsTheShutdown_keepsItsLock(QuorateClient other) throws Exception {
    ConfigurableApplicationContext shop =
        applications.start(ensemble, Job.class, Stubborn.class, "quorate.request-timeout=1s");
    Stubborn job = shop.getBean(Stubborn.class);
    assertThat(job.begun).succeedsWithin(TIMEOUT);

    shop.close();

    assertHeldUntilItEnds(job, other);
  }

  @Test
  void shutdown_refusesNewWork_butLetsRunningWorkTakeFurtherLocks() {
    ConfigurableApplicationContext shop = applications.start(ensemble, Methods.class);
    Quorate quorate = shop.getBean(Quorate.class);
    Callable<String> further = () -> quorate.lock("/work/b").call(TIMEOUT, grant -> "ran");
    Future<String> running =
        threads.submit(
            () -> {
              try (Grant grant = quorate.lock("/work/a").acquire()) {
                work.run();
                quorate.lock("/work/b").acquireAsync().join().close();
                return further.call();
              }
            });
    assertThat(work.begun).succeedsWithin(TIMEOUT);

    closeWithoutWaiting(shop);

    assertThatThrownBy(further::call).isInstanceOf(ClientClosedException.class);
    assertThatThrownBy(quorate.lock("/work/b").acquireAsync()::join)
        .hasCauseInstanceOf(ClientClosedException.class);
    work.mayEnd.complete(true);
    assertThat(running).succeedsWithin(TIMEOUT).isEqualTo("ran");
  }

  @Test
  void close_releasesTheLocksOfTheCallerAndOfEndedThreads(QuorateClient other) throws Exception {
    Quorate quorate = Quorate.on(ensemble.client("closing"));
    Thread ended = new Thread(quorate.lock("/work/a").asLock()::lock);
    ended.start();
    ended.join();
    quorate.lock("/work/b").acquire();

    quorate.close();

    Quorate.on(other).lockAll("/work/a", "/work/b").acquire(TIMEOUT).close();
  }

  @Test
  void cancelledPipeline_keepsItsLockWhileItsCodeRuns(QuorateClient other) throws Exception {
    Methods methods = applications.start(ensemble, Methods.class).getBean(Methods.class);
    List<Function<Stubborn, Publisher<?>>> pipelines =
        List.of(
            it -> methods.mono("a", it.mono()),
            it -> methods.mono("a", Mono.fromRunnable(it)),
            it -> methods.mono("a", foreign(it)),
            it -> methods.mono("a", Mono.defer(() -> foreign(it))),
            it -> methods.mono("a", Mono.delay(Duration.ZERO).flatMap(tick -> foreign(it))),
            it -> methods.mono("a", methods.mono("b", foreign(it))),
            it -> methods.mono("a", foreign(() -> {}).then(it.mono())),
            it -> methods.flux(foreign(it).flux()),
            it -> methods.flux(foreign(it).thenReturn(1).repeat()),
            // Kotlin's mono { } has this form.
            it ->
                methods.mono(
                    "a",
                    Mono.create(
                        sink ->
                            threads.execute(
                                () -> {
                                  it.run();
                                  sink.success();
                                }))),
            it -> methods.mono("a", methods.mono("b", it.mono())),
            it ->
                methods.mono(
                    "a",
                    it.mono()
                        .timeout(Mono.fromFuture(it.begun).delayElement(Duration.ofMillis(1)))),
            it ->
                methods.flux(
                    Flux.interval(Duration.ofMillis(1))
                        .take(9)
                        .publishOn(Schedulers.boundedElastic())
                        .doOnNext(tick -> it.run())));

    for (Function<Stubborn, Publisher<?>> pipeline : pipelines) {
      Stubborn running = new Stubborn();
      Disposable subscription = Flux.from(pipeline.apply(running)).onErrorComplete().subscribe();
      assertThat(running.begun).succeedsWithin(TIMEOUT);
      subscription.dispose();
      assertHeldUntilItEnds(running, other);
    }
  }

  /** Libraries have such sources, for example Kotlin's {@code asFlux}. */
  @Test
  void cancelledSourceThatReactorCannotInspect_keepsItsLock(QuorateClient other) throws Exception {
    Methods methods = applications.start(ensemble, Methods.class).getBean(Methods.class);
    Mono<Object> source =
        new Mono<>() {
          @Override
          public void subscribe(CoreSubscriber<? super Object> subscriber) {
            foreign(work).subscribe(subscriber);
          }
        };
    Disposable subscription = methods.mono("a", source.map(String::valueOf)).subscribe();
    assertThat(work.begun).succeedsWithin(TIMEOUT);

    subscription.dispose();

    assertHeldUntilItEnds(work, other);
  }

  private Mono<?> foreign(Runnable task) {
    return Mono.fromFuture(() -> CompletableFuture.runAsync(task, threads));
  }

  @Test
  void cancelledMono_stillRunsItsLaterSteps(QuorateClient other) throws Exception {
    Methods methods = applications.start(ensemble, Methods.class).getBean(Methods.class);
    Stubborn first = new Stubborn();
    Disposable subscription = methods.mono("a", foreign(first).then(foreign(work))).subscribe();
    assertThat(first.begun).succeedsWithin(TIMEOUT);

    subscription.dispose();
    first.mayEnd.complete(true);

    assertThat(work.begun).succeedsWithin(TIMEOUT);
    assertHeldUntilItEnds(work, other);
  }

  @Test
  void fluxThatWorksAheadOfItsSubscriber_keepsItsLock(QuorateClient other) throws Exception {
    Methods methods = applications.start(ensemble, Methods.class).getBean(Methods.class);
    BaseSubscriber<Object> slow =
        new BaseSubscriber<>() {
          @Override
          protected void hookOnSubscribe(Subscription subscription) {
            request(1);
          }
        };
    methods
        .flux(Flux.<Runnable>just(() -> {}, work).concatMap(task -> foreign(task).thenReturn(1)))
        .subscribe(slow);
    assertThat(work.begun).succeedsWithin(TIMEOUT);

    slow.cancel();

    assertHeldUntilItEnds(work, other);
  }

  @Test
  void endlessFlux_releasesItsLockAfterTheLastWantedElement(QuorateClient other) throws Exception {
    Methods methods = applications.start(ensemble, Methods.class).getBean(Methods.class);

    methods.flux(Flux.just(1, 2).concatWith(Flux.never())).take(2).blockLast(TIMEOUT);

    Quorate.on(other).lock("/work/a").acquire(TIMEOUT).close();
  }

  @Test
  void pipelineWithAFallback_keepsItsLockWhileItsCodeRuns(QuorateClient other) throws Exception {
    Methods methods = applications.start(ensemble, Methods.class).getBean(Methods.class);
    Mono<?> timeout = Mono.fromFuture(work.begun).delayElement(Duration.ofMillis(1));

    Object result =
        methods.mono("a", work.mono().timeout(timeout).onErrorReturn("fallback")).block(TIMEOUT);

    assertThat(result).isEqualTo("fallback");
    assertHeldUntilItEnds(work, other);
  }

  @Test
  void interruptOfAShutdown_outlastsANestedCall() {
    ConfigurableApplicationContext shop = applications.start(ensemble, Methods.class);
    Methods methods = shop.getBean(Methods.class);
    CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
    threads.execute(
        () ->
            methods.locked(
                () -> {
                  methods.other(work);
                  interrupted.complete(Thread.currentThread().isInterrupted());
                }));
    assertThat(work.begun).succeedsWithin(TIMEOUT);

    closeWithoutWaiting(shop);
    work.mayEnd.complete(true);

    assertThat(interrupted).succeedsWithin(TIMEOUT).isEqualTo(true);
  }
}
