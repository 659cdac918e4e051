package io.quorate.spring;

import static io.quorate.spring.Applications.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.Quorate;
import io.quorate.client.GrantLostException;
import io.quorate.client.QuorateClient;
import io.quorate.client.SessionLoss;
import io.quorate.recipes.Grant;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.lock.internal.AbstractGrant;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.PriorityOrdered;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.stereotype.Component;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionStatus;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The rules of {@link Locked} beyond {@link MatrixTest}, against a real server. */
@QuorateEnsemble(servers = 1)
class LockedTest {
  @RegisterExtension final Applications applications = new Applications();

  private final EmbeddedEnsemble ensemble;

  LockedTest(EmbeddedEnsemble ensemble) {
    this.ensemble = ensemble;
  }

  /** The parameter of a method. */
  public record Order(String customer) {}

  static class Work {
    @Locked("/locks/lock-#{#key}")
    public Object prefixed(Object key, Callable<?> body) throws Exception {
      return body.call();
    }

    @Locked("/locks/#{'a-' + #key}")
    public void joined(Object key) {}

    @Locked("/locks/${region}/#{#order.customer}/no-#{#p1}.a/#{@names.prefix()}")
    public String named(Order order, int number, Supplier<String> body) {
      return body.get();
    }

    @Locked(value = "/locks/#{#key}", timeout = "${wait:200ms}")
    public Object value(Object key, Callable<?> body) throws Exception {
      return body.call();
    }

    @Locked(value = "/locks/#{#key}", joinTransaction = true)
    public Object inTransaction(Object key, Callable<?> body) throws Exception {
      return body.call();
    }

    @Locked(value = "/locks/#{#key}", timeout = "200ms")
    public CompletableFuture<String> future(String key, CompletableFuture<String> work) {
      return work;
    }

    @Locked(value = "/locks/cached", cached = true)
    public long cached(LongSupplier body) {
      return body.getAsLong();
    }

    @Locked(value = "/locks/#{#key}", timeout = "1m")
    public Mono<String> mono(String key, Mono<String> work) {
      return work;
    }

    @Locked(value = "/locks/#{#key}", skip = true)
    public Mono<String> monoIfFree(String key) {
      return Mono.just("ran");
    }

    @Locked(value = "/locks/#{#key}", timeout = "50ms")
    public Mono<String> impatient(String key) {
      return Mono.just("ran");
    }

    @Locked(value = "/locks/#{#key}", skip = true, holdAtLeast = "1h")
    public Optional<String> hourly(String key) {
      return Optional.of("ran");
    }

    @Locked(value = "/locks/#{#key}", skip = true, holdAtLeast = "300ms")
    public Optional<String> often(String key) {
      return Optional.of("ran");
    }
  }

  /** A bean that a path uses. */
  @Component("names")
  public static class Names {
    public String prefix() {
      return "x";
    }
  }

  private ConfigurableApplicationContext start() {
    return applications.start(ensemble, Work.class, Names.class, "region=eu");
  }

  private static boolean isFree(QuorateClient other, String path) throws InterruptedException {
    try (Grant grant = Quorate.on(other).lock(path).tryAcquire().orElse(null)) {
      return grant != null;
    }
  }

  private static void awaitFree(QuorateClient other, String path) throws InterruptedException {
    Quorate.on(other).lock(path).acquire(TIMEOUT).close();
  }

  /** ShedLock #1284 and #1753. */
  @Test
  void path_resolvesPropertiesParametersAndBeans() {
    ConfigurableApplicationContext shop = start();
    CurrentGrant current = shop.getBean(CurrentGrant.class);

    assertThat(shop.getBean(Work.class).named(new Order("ann"), 7, () -> current.get().path()))
        .isEqualTo("/locks/eu/ann/no-7.a/x");
    assertThatThrownBy(current::get).hasMessageContaining("No @Locked");
  }

  @Test
  void cachedLock_isKeptBetweenCalls_untilAnotherClientAsks() throws InterruptedException {
    ConfigurableApplicationContext shop = start();
    Work work = shop.getBean(Work.class);
    LongSupplier token = () -> shop.getBean(CurrentGrant.class).get().fencingToken();

    long first = work.cached(token);
    assertThat(work.cached(token)).isGreaterThan(first);
    assertThat(shop.getBean(Quorate.class).lock("/locks/cached").holder()).isPresent();

    awaitFree(ensemble.client("other"), "/locks/cached");
    assertThat(work.cached(token)).isGreaterThan(first);
  }

  @Test
  void interruptBeforeTheGrant_isThrownIfDeclared_andOtherwiseKept() throws InterruptedException {
    Work work = start().getBean(Work.class);

    try (Grant other = Quorate.on(ensemble.client("other")).lock("/locks/a-7").acquire(TIMEOUT)) {
      Thread.currentThread().interrupt();
      assertThatThrownBy(() -> work.joined(7)).isInstanceOf(CancellationException.class);
      assertThat(Thread.interrupted()).isTrue();

      Thread.currentThread().interrupt();
      assertThatThrownBy(() -> work.value("a-7", () -> "ran"))
          .isInstanceOf(InterruptedException.class);
    }
  }

  @Test
  void argumentWithoutAText_failsTheCall() {
    Work work = start().getBean(Work.class);

    for (Object key : new Object[] {null, "", new Object(), new int[1], List.of(new Object())}) {
      assertThatThrownBy(() -> work.value(key, () -> "ran"))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("/locks/#{#key}");
      assertThatThrownBy(() -> work.joined(key)).isInstanceOf(IllegalArgumentException.class);
    }
  }

  static class MisspeltParameter {
    @Locked("/locks/#{#invoce}")
    public void run(String invoice) {}
  }

  static class MisspeltProperty {
    @Locked("/locks/#{#order.custmer}")
    public void run(Order order) {}
  }

  static class ParameterWithoutHash {
    @Locked("/locks/#{invoice}")
    public void run(String invoice) {}
  }

  static class ParameterWithoutBraces {
    @Locked("/locks/#invoice")
    public void run(String invoice) {}
  }

  static class UnknownPlaceholder {
    @Locked("/locks/${app.region}")
    public void run() {}
  }

  static class TwoKeysInOneSegment {
    @Locked("/locks/#{#a}-#{#b}")
    public void run(String a, String b) {}
  }

  static class PathFromAnExpression {
    @Locked("#{'/locks/' + #key}")
    public void run(String key) {}
  }

  static class UnknownBean {
    @Locked("/locks/#{@nobody}")
    public void run() {}
  }

  static class RelativePath {
    @Locked("report")
    public void run() {}
  }

  static class ObjectWithoutText {
    @Locked("/locks/#{#names}")
    public void run(Names names) {}
  }

  static class TimeoutWithoutUnit {
    @Locked(value = "/locks/a", timeout = "5")
    public void run() {}
  }

  static class NegativeHold {
    @Locked(value = "/locks/a", holdAtLeast = "-1s")
    public void run() {}
  }

  static class InitCallback implements InitializingBean {
    @Locked("/locks/a")
    @Override
    public void afterPropertiesSet() {}
  }

  static class SelfCallWithAnotherLock {
    @Locked("/locks/#{#key}")
    public void run(String key) {
      if (key.length() > 1) {
        run(key.substring(1));
      }
    }
  }

  static class FutureWithATimeout {
    @Locked("/locks/a")
    public CompletableFuture<?> run(Runnable work) {
      return limited(CompletableFuture.runAsync(work));
    }

    private static CompletableFuture<?> limited(CompletableFuture<?> work) {
      return work.orTimeout(1, TimeUnit.SECONDS);
    }
  }

  static class FutureInATimedMono {
    @Locked("/locks/a")
    public Mono<?> run(Runnable work) {
      return Mono.defer(() -> Mono.fromFuture(CompletableFuture.runAsync(work))).timeout(TIMEOUT);
    }
  }

  static class FutureOfALeader {
    @LeaderOnly
    public Mono<?> run(Runnable work) {
      return Mono.fromFuture(() -> CompletableFuture.runAsync(work));
    }
  }

  static class FutureInAFlux {
    @Locked("/locks/a")
    public Flux<?> run(Flux<Runnable> works) {
      return works.flatMap(work -> Mono.fromFuture(CompletableFuture.runAsync(work)));
    }
  }

  @Test
  void futureInThePipelineOfALeader_preventsTheStart() {
    assertThatThrownBy(
            () ->
                applications.start(
                    ensemble, FutureOfALeader.class, "quorate.leader.path=/leaders/a"))
        .hasStackTraceContaining("A leader that steps down cancels its pipelines");
  }

  static Stream<Arguments> mistakes() {
    return Stream.of(
        Arguments.of(MisspeltParameter.class, "uses #invoce, but the parameters are [invoice"),
        Arguments.of(MisspeltProperty.class, "uses custmer, but Order has no such"),
        Arguments.of(ParameterWithoutHash.class, "Write a parameter as #{#name}"),
        Arguments.of(ParameterWithoutBraces.class, "Write a parameter as #{#name}"),
        Arguments.of(UnknownPlaceholder.class, "app.region"),
        Arguments.of(TwoKeysInOneSegment.class, "Separate them with a slash"),
        Arguments.of(PathFromAnExpression.class, "begins with an expression"),
        Arguments.of(UnknownBean.class, "no such bean"),
        Arguments.of(RelativePath.class, "Expected a path such as /locks/report"),
        Arguments.of(ObjectWithoutText.class, "has no toString"),
        Arguments.of(TimeoutWithoutUnit.class, "with a unit"),
        Arguments.of(NegativeHold.class, "from zero"),
        Arguments.of(FutureWithATimeout.class, "calls orTimeout"),
        Arguments.of(FutureInATimedMono.class, "calls fromFuture"),
        Arguments.of(FutureInAFlux.class, "Return a Mono"),
        Arguments.of(InitCallback.class, "without the proxy"),
        Arguments.of(SelfCallWithAnotherLock.class, "calls it directly"));
  }

  @ParameterizedTest
  @MethodSource("mistakes")
  void mistake_failsAlsoALazyStart(Class<?> bean, String message) {
    assertThat(applications.refusal(ensemble, bean, "spring.main.lazy-initialization=true"))
        .contains("@Locked cannot protect " + bean.getName(), message);
  }

  @Test
  void withoutQuorate_theStartFails() {
    assertThat(applications.refusal(ensemble, Cycle.class, "quorate.enabled=false"))
        .contains("quorate.enabled is false");
  }

  static class EarlyProcessor implements BeanPostProcessor, PriorityOrdered {
    @Override
    public int getOrder() {
      return 0;
    }
  }

  static class NeedsItEarly {
    @Bean
    static EarlyProcessor early(SameLock bean) {
      return new EarlyProcessor();
    }
  }

  @Test
  void beanThatIsCreatedBeforeTheProcessor_failsTheStart() {
    assertThat(applications.refusal(ensemble, NeedsItEarly.class, SameLock.class))
        .contains("has no proxy");
  }

  static class Cycle {
    @Lazy @Autowired Cycle self;
    @Autowired CurrentGrant current;

    public String outer() {
      return self.inner();
    }

    @Locked("/locks/cycle")
    public String inner() {
      return current.get().path();
    }
  }

  static class EagerCycle {
    @Autowired EagerCycle self;

    @Locked("/locks/cycle")
    public void run() {}
  }

  @Test
  void circularReference_failsTheStart() {
    assertThat(
            applications.refusal(
                ensemble, EagerCycle.class, "spring.main.allow-circular-references=true"))
        .contains("Inject it with @Lazy");
  }

  @Test
  void childContextWithoutTheStarter_failsItsStart() {
    try (GenericApplicationContext child = new GenericApplicationContext(start())) {
      child.registerBean(SameLock.class);

      assertThatThrownBy(child::refresh).hasMessageContaining("does not load the starter");
    }
  }

  @EnableAsync
  static class Background {
    @Autowired CurrentGrant current;

    @Bean
    static ThreadPoolTaskExecutor taskExecutor() {
      ThreadPoolTaskExecutor executor = new ThreadPoolTaskExecutor();
      executor.setWaitForTasksToCompleteOnShutdown(true);
      executor.setAwaitTerminationSeconds(60);
      return executor;
    }

    @Async
    @Locked("/locks/background")
    public CompletableFuture<Boolean> run(CountDownLatch begun, Runnable work) {
      begun.countDown();
      work.run();
      return CompletableFuture.completedFuture(
          current.scopes().stream().allMatch(it -> it.grant().isHeld()));
    }
  }

  @Test
  void shutdown_keepsTheLock_whileAnExecutorWaitsForItsTasks() throws Exception {
    ConfigurableApplicationContext shop = applications.start(ensemble, Background.class);
    ThreadPoolExecutor pool = shop.getBean(ThreadPoolTaskExecutor.class).getThreadPoolExecutor();
    CountDownLatch begun = new CountDownLatch(1);
    CompletableFuture<Boolean> held =
        shop.getBean(Background.class)
            .run(begun, () -> ensemble.await("the shutdown", pool::isShutdown));
    begun.await();

    shop.close();

    assertThat(held).succeedsWithin(TIMEOUT).isEqualTo(true);
  }

  @Test
  void key_namesTheSameLockInEveryWay(QuorateClient client) throws Exception {
    Work work = start().getBean(Work.class);
    Quorate other = Quorate.on(client);
    QuorateLockRegistry registry = new QuorateLockRegistry(other, "/locks");
    Predicate<Object> free =
        key -> registry.obtain(key).tryLock() || other.lock("/locks", key).asLock().tryLock();

    for (Object key :
        List.of(
            "order:7",
            "a/b",
            "..",
            ".kept",
            "~",
            "%",
            "#",
            "ä \ud800",
            "0000000001",
            "x".repeat(9_999),
            7,
            new Order("ann"))) {
      assertThat(work.value(key, () -> free.test(key))).as("%s", key).isEqualTo(false);
      assertThat(work.prefixed(key, () -> free.test("lock-" + key))).as("%s", key).isEqualTo(false);
    }
  }

  static class SameLock {
    @Locked("/locks/same")
    public int outer() {
      return inner();
    }

    @Locked(value = "/locks/same", timeout = "1s")
    public int inner() {
      return 1;
    }
  }

  interface Repository {
    @Locked("/locks/#{#id}")
    String find(String id);
  }

  static class WithoutClasses {
    @Bean
    Repository lambda(CurrentGrant current) {
      return id -> current.get().path();
    }

    @Bean
    Repository mapper(CurrentGrant current) {
      return (Repository)
          Proxy.newProxyInstance(
              Repository.class.getClassLoader(),
              new Class<?>[] {Repository.class},
              (proxy, method, arguments) ->
                  method.getName().equals("find")
                      ? current.get().path()
                      : method.invoke(this, arguments));
    }

    /** Spring Data builds its repositories like this. */
    @Bean
    Repository repository(CurrentGrant current) {
      ProxyFactory factory = new ProxyFactory(new ArrayList<>());
      factory.setInterfaces(Repository.class);
      factory.addAdvice((MethodInterceptor) call -> current.get().path());
      return (Repository) factory.getProxy();
    }
  }

  @Test
  void beanThatOnlyHasAnInterface_isLocked() {
    assertThat(
            applications
                .start(ensemble, WithoutClasses.class)
                .getBeansOfType(Repository.class)
                .values())
        .extracting(repository -> repository.find("7"))
        .containsExactly("/locks/7", "/locks/7", "/locks/7");
  }

  /** ShedLock #136. */
  @Test
  void selfCall_isAllowedThroughTheProxy_orUnderTheSameLock() {
    ConfigurableApplicationContext shop = applications.start(ensemble, Cycle.class, SameLock.class);

    assertThat(shop.getBean(Cycle.class).outer()).isEqualTo("/locks/cycle");
    assertThat(shop.getBean(SameLock.class).outer()).isOne();
  }

  /** ShedLock #1496 and #1497. */
  @Test
  void nestedCalls_shareTheLock_untilTheOutermostEnds(QuorateClient other) throws Exception {
    Work work = start().getBean(Work.class);

    Object freeAfterInner =
        work.value(
            "a",
            () -> {
              work.value("b", () -> work.value("a", () -> "ran"));
              work.mono("a", Mono.just("ran")).block(TIMEOUT);
              return isFree(other, "/locks/a");
            });

    assertThat(freeAfterInner).isEqualTo(false);
    Mono<String> inner = work.mono("a", Mono.just("ran"));
    assertThat(work.mono("a", Mono.delay(Duration.ofMillis(1)).then(inner)).block(TIMEOUT))
        .isEqualTo("ran");
    awaitFree(other, "/locks/a");
  }

  @Test
  void parallelNestedCalls_excludeEachOther(QuorateClient other) throws Exception {
    Work work = start().getBean(Work.class);
    CompletableFuture<String> first = new CompletableFuture<>();

    work.value(
        "p",
        () -> {
          work.mono("p", Mono.fromFuture(first)).subscribe();
          work.mono("p", Mono.never()).subscribe().dispose();
          CompletableFuture<String> later = work.mono("p", work.monoIfFree("p")).toFuture();
          assertThat(work.monoIfFree("p").block(TIMEOUT)).isNull();
          assertThatThrownBy(work.impatient("p")::block).isInstanceOf(WaitTimeoutException.class);
          assertThat(later).isNotDone();
          first.complete("ran");
          return assertThat(later).succeedsWithin(TIMEOUT).isEqualTo("ran");
        });

    assertThat(work.mono("p", work.monoIfFree("p").then(work.monoIfFree("p"))).block(TIMEOUT))
        .isEqualTo("ran");
    awaitFree(other, "/locks/p");
  }

  private interface Way {
    Object call(Callable<?> body) throws Exception;
  }

  private static Way through(Lock lock) {
    return body -> {
      assertThat(lock.tryLock(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
      try {
        return body.call();
      } finally {
        lock.unlock();
      }
    };
  }

  @Test
  void allReentrantWays_nestInAnyOrder(QuorateClient other) throws Exception {
    ConfigurableApplicationContext shop = start();
    Work work = shop.getBean(Work.class);
    Quorate quorate = shop.getBean(Quorate.class);
    List<Way> ways =
        List.of(
            body -> work.value("n:1", body),
            through(new QuorateLockRegistry(quorate, "/locks").obtain("n:1")),
            through(quorate.lock("/locks/n:1").asLock()));

    for (Way outer : ways) {
      for (Way inner : ways) {
        Object free =
            outer.call(
                () -> {
                  inner.call(
                      () -> outer.call(() -> work.mono("n:1", Mono.just("ran")).block(TIMEOUT)));
                  return isFree(other, "/locks/n:1");
                });
        assertThat(free).isEqualTo(false);
        awaitFree(other, "/locks/n:1");
      }
    }
  }

  @Test
  void unlock_neverReleasesTheLockOfAMethodOrATransaction(QuorateClient other) throws Exception {
    ConfigurableApplicationContext shop = start();
    Work work = shop.getBean(Work.class);
    Lock lock = shop.getBean(Quorate.class).lock("/locks/u").asLock();
    PlatformTransactionManager manager =
        new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
    TransactionStatus transaction = manager.getTransaction(null);

    assertThat(work.inTransaction("u", () -> catchThrowable(lock::unlock)))
        .isInstanceOf(IllegalMonitorStateException.class);
    through(lock).call(() -> "ran");
    assertThat(isFree(other, "/locks/u")).isFalse();

    assertThat(work.inTransaction("u", lock::tryLock)).isEqualTo(true);
    manager.commit(transaction);
    assertThat(isFree(other, "/locks/u")).isFalse();
    lock.unlock();
    awaitFree(other, "/locks/u");
  }

  @Test
  void otherThreadOfTheSameProcess_doesNotShareTheLock() throws Exception {
    Work work = start().getBean(Work.class);
    CompletableFuture<String> done = CompletableFuture.completedFuture("ran");

    Object failure =
        work.value(
            "mine",
            () ->
                catchThrowable(
                    CompletableFuture.supplyAsync(() -> work.future("mine", done).join())::join));

    assertThat((Throwable) failure).hasCauseInstanceOf(WaitTimeoutException.class);
  }

  @Test
  void exception_releasesTheLock_andArrivesUnchanged(QuorateClient other) throws Exception {
    Work work = start().getBean(Work.class);
    IOException fault = new IOException("no paper");

    assertThatThrownBy(
            () ->
                work.value(
                    "e1",
                    () -> {
                      throw fault;
                    }))
        .isSameAs(fault);
    assertThatThrownBy(work.future("e2", CompletableFuture.failedFuture(fault))::join)
        .cause()
        .isSameAs(fault);
    assertThatThrownBy(work.mono("e3", Mono.error(fault))::block).cause().isSameAs(fault);

    for (String key : List.of("e1", "e2", "e3")) {
      awaitFree(other, "/locks/" + key);
    }
  }

  /** ShedLock #5. */
  @Test
  void cancelledFuture_keepsTheLockWhileItsWorkRuns(QuorateClient other) throws Exception {
    CompletableFuture<String> running = new CompletableFuture<>();

    start().getBean(Work.class).future("cancelled", running).cancel(true);

    assertThat(isFree(other, "/locks/cancelled")).isFalse();
    running.complete("done");
    awaitFree(other, "/locks/cancelled");
  }

  /** Redisson #2224. */
  @Test
  void cancelledSubscription_releasesTheLock_orLeavesItsQueue(QuorateClient other)
      throws Exception {
    Work work = start().getBean(Work.class);
    Quorate onlooker = Quorate.on(other);
    IntSupplier requests = () -> onlooker.requestsAsync("/locks/mono").join().size();

    Disposable holder = work.mono("mono", Mono.never()).subscribe();
    ensemble.await("a holder", () -> requests.getAsInt() == 1);
    work.mono("mono", Mono.never()).subscribe().dispose();
    Disposable waiter = start().getBean(Work.class).mono("mono", Mono.never()).subscribe();
    ensemble.await("a holder and a waiter", () -> requests.getAsInt() == 2);

    waiter.dispose();
    ensemble.await("the holder alone", () -> requests.getAsInt() == 1);
    holder.dispose();
    ensemble.await("a free lock", () -> requests.getAsInt() == 0);
  }

  @Test
  void lostLock_endsEachKindOfCallWithAnException() throws Exception {
    ConfigurableApplicationContext shop = start();
    Work work = shop.getBean(Work.class);
    CompletableFuture<String> running = new CompletableFuture<>();
    CompletableFuture<String> future = work.future("l1", running);
    CountDownLatch subscribed = new CountDownLatch(1);
    CompletableFuture<String> mono =
        work.mono("l2", Mono.<String>never().doOnSubscribe(it -> subscribed.countDown()))
            .toFuture();
    subscribed.await();

    Throwable blocking =
        catchThrowable(
            () ->
                work.value(
                    "l3",
                    () -> {
                      ensemble.expireSession(shop.getBean(QuorateClient.class));
                      return new CountDownLatch(1).await(1, TimeUnit.MINUTES);
                    }));
    running.complete("too late");

    assertThat(blocking).isInstanceOf(GrantLostException.class);
    assertThat(Thread.interrupted()).as("an interrupt that is left").isFalse();
    assertThatThrownBy(future::join).hasCauseInstanceOf(GrantLostException.class);
    assertThatThrownBy(mono::join).hasCauseInstanceOf(GrantLostException.class);
    shop.getBean(Applications.Events.class).next(SessionLoss.class);
  }

  @Test
  void undeclaredLazyResult_failsTheCall() {
    Work work = start().getBean(Work.class);

    assertThatThrownBy(() -> work.value("lazy", () -> Mono.just("later")))
        .hasMessageContaining("Declare the real return type");
  }

  @Test
  void minimumHold_skipsOtherCalls_alsoAfterTheProcessHasEnded(QuorateClient other)
      throws Exception {
    ConfigurableApplicationContext first = start();
    Work second = start().getBean(Work.class);

    assertThat(first.getBean(Work.class).hourly("hourly")).isPresent();

    assertThat(isFree(other, "/locks/hourly")).isFalse();
    assertThat(first.getBean(Work.class).hourly("hourly")).isEmpty();
    assertThat(second.hourly("hourly")).isEmpty();
    first.close();
    assertThat(second.hourly("hourly")).isEmpty();
  }

  @Test
  void nestedCall_extendsTheMinimumHold_butNeverShortensIt(QuorateClient other) throws Exception {
    ConfigurableApplicationContext shop = start();
    Work work = shop.getBean(Work.class);

    work.value("m", () -> List.of(work.often("m"), work.hourly("m"), work.often("m")));
    shop.close();

    assertThat(Quorate.on(other).lock("/locks/m").tryAcquire(Duration.ofMillis(500))).isEmpty();
  }

  @Test
  void manyThreads_shareTurns() throws Exception {
    ConfigurableApplicationContext shop =
        applications.start(ensemble, Work.class, Names.class, "region=eu", "wait=1m");
    Work work = shop.getBean(Work.class);
    CurrentGrant current = shop.getBean(CurrentGrant.class);
    List<AbstractGrant> grants = new ArrayList<>();
    Callable<Object> call =
        () -> work.value("busy", () -> grants.add((AbstractGrant) current.get()));
    ExecutorService threads = Executors.newFixedThreadPool(50);
    try {
      threads.invokeAll(Collections.nCopies(500, call));
    } finally {
      threads.shutdown();
    }

    assertThat(grants)
        .extracting(Grant::fencingToken)
        .hasSize(500)
        .isSorted()
        .doesNotHaveDuplicates();
    assertThat(grants.stream().map(AbstractGrant::node).distinct().count()).isLessThan(500);
  }

  /** ShedLock #2031. */
  @Test
  void minimumHold_endsByItself_afterEachRun(QuorateClient other) throws Exception {
    Work work = start().getBean(Work.class);

    for (int run = 0; run < 2; run++) {
      ensemble.await("a run", () -> work.often("often").isPresent());
      awaitFree(other, "/locks/often");
    }
  }
}
