package io.quorate.spring;

import static io.quorate.spring.Applications.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.Quorate;
import io.quorate.recipes.leader.LeaderLatch;
import io.quorate.recipes.lock.internal.work.GrantScope;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.task.TaskExecutor;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ReflectionUtils;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Goal: a method with {@link Locked} or {@link LeaderOnly} is protected, or the start fails with a
 * message that names it. Method: a generated bean for each cell, in a context of its own. It is
 * called once with the grant, and once while another client has it.
 */
@QuorateEnsemble(servers = 1)
@Tag("slow")
public class MatrixTest {
  private static final String IMPORTS =
      """
      import io.quorate.spring.*;
      import io.quorate.spring.MatrixTest.*;
      import io.reactivex.rxjava3.core.*;
      import java.util.*;
      import java.util.concurrent.*;
      import org.springframework.beans.factory.annotation.Autowired;
      import org.springframework.context.event.EventListener;
      import org.springframework.scheduling.annotation.*;
      import org.springframework.transaction.event.TransactionalEventListener;
      import reactor.core.publisher.*;
      """;

  private static final String SCHEDULED =
      "@Scheduled(fixedDelay = 1, initialDelay = 1, timeUnit = TimeUnit.DAYS)";

  enum Advice {
    LOCKED("@Locked(value = \"${path}\", skip = true)"),
    LEADER_ONLY("@LeaderOnly");

    final String annotation;

    Advice(String annotation) {
      this.annotation = annotation;
    }
  }

  enum Caller {
    BEAN(""),
    ASYNC("@Async"),
    SCHEDULER(SCHEDULED),
    SCHEDULER_ASYNC(SCHEDULED + " @Async"),
    EVENT("@EventListener(Ping.class)"),
    EVENT_ASYNC("@EventListener(Ping.class) @Async"),
    AFTER_COMMIT("@TransactionalEventListener(Ping.class)");

    final String annotations;

    Caller(String annotations) {
      this.annotations = annotations;
    }
  }

  enum Result {
    VOID("void", "probe.work();"),
    OBJECT("String", "return probe.work();"),
    OPTIONAL("Optional<String>", "return Optional.of(probe.work());"),
    PAGE(
        "org.springframework.data.domain.Page<String>",
        "probe.work(); return org.springframework.data.domain.Page.empty();"),
    COMPLETABLE_FUTURE("CompletableFuture<String>", "return probe.later();"),
    COMPLETION_STAGE("CompletionStage<String>", "return probe.later();"),
    MONO("Mono<String>", "return probe.reactive();"),
    FLUX("Flux<String>", "return probe.reactive().flux();"),
    PUBLISHER("org.reactivestreams.Publisher<String>", "return probe.reactive();"),
    FLOW(
        "Flow.Publisher<String>",
        "return reactor.adapter.JdkFlowAdapter.publisherToFlowPublisher(probe.reactive());"),
    MAYBE("Maybe<String>", "return Maybe.fromPublisher(probe.reactive());"),
    // The remaining types are refused. A Future works with @Async.
    FUTURE("Future<String>", "return probe.later();"),
    PRIMITIVE("int", "return 1;"),
    SINGLE("Single<String>", "return null;"),
    STREAM("java.util.stream.Stream<String>", "return null;"),
    CALLABLE("Callable<String>", "return null;"),
    LIST_OF_FUTURES("List<CompletableFuture<String>>", "return null;"),
    MONO_OF_FLUX("Mono<Flux<String>>", "return null;"),
    DEFERRED("org.springframework.web.context.request.async.DeferredResult<?>", "return null;"),
    EMITTER("org.springframework.web.servlet.mvc.method.annotation.SseEmitter", "return null;");

    final String type;
    final String body;

    Result(String type, String body) {
      this.type = type;
      this.body = body;
    }
  }

  /** In the source, ADVICE stands for the annotation, and WORK for the body. */
  enum Kind {
    PUBLIC("class Bean extends Base { ADVICE public void run() WORK }"),
    PROTECTED("class Bean extends Base { ADVICE protected void run() WORK }"),
    PACKAGE_PRIVATE("class Bean extends Base { ADVICE void run() WORK }"),
    INHERITED("class Top extends Base { ADVICE public void run() WORK } class Bean extends Top {}"),
    OVERRIDDEN(
        "class Top extends Base { ADVICE public void run() WORK }"
            + " class Bean extends Top { public void run() { super.run(); } }"),
    ON_INTERFACE(
        "interface Job { ADVICE void run(); }"
            + " class Bean extends Base implements Job { public void run() WORK }"),
    ON_IMPLEMENTATION(
        "interface Job { void run(); }"
            + " class Bean extends Base implements Job { ADVICE public void run() WORK }"),
    INHERITED_FOR_INTERFACE(
        "interface Job { ADVICE void run(); } class Top extends Base { public void run() WORK }"
            + " class Bean extends Top implements Job {}"),
    DEFAULT_METHOD(
        "interface Job { Probe probe(); ADVICE default void run() { probe().work(); } }"
            + " class Bean extends Base implements Job { public Probe probe() { return probe; } }"),
    GENERIC(
        "interface Job<T> { void run(T t); } class Bean extends Base implements Job<String> {"
            + " ADVICE public void run(String s) WORK }"),
    // The remaining kinds are refused.
    FINAL("class Bean extends Base { ADVICE public final void run() WORK }"),
    FINAL_FOR_INTERFACE(
        "interface Job { ADVICE void run(); }"
            + " class Bean extends Base implements Job { public final void run() WORK }"),
    PRIVATE("class Bean extends Base { ADVICE private void run() WORK }"),
    STATIC("class Bean extends Base { ADVICE static void run() {} }"),
    SUSPENDING(
        "class Bean { ADVICE public Object run(kotlin.coroutines.Continuation c) { return c; } }"),
    POST_CONSTRUCT(
        "class Bean extends Base { ADVICE @jakarta.annotation.PostConstruct void run() WORK }"),
    PRE_DESTROY("class Bean extends Base { ADVICE @jakarta.annotation.PreDestroy void run() {} }"),
    SELF_CALL("class Bean extends Base { ADVICE public void run() WORK void go() { run(); } }"),
    SELF_CALL_IN_LAMBDA(
        "class Bean extends Base { ADVICE public void run() WORK Runnable r = () -> run(); }"),
    SELF_CALL_ON_A_CAPTURED_COPY(
        "class Bean extends Base { ADVICE public void run() WORK void go() { Bean me = this;"
            + " Runnable r = () -> { toString(); me.run(); }; } }"),
    SELF_REFERENCE(
        "class Bean extends Base { ADVICE public void run() WORK Runnable r = this::run; }"),
    SELF_CALL_IN_INNER_CLASS(
        "class Bean extends Base { ADVICE public void run() WORK"
            + " Object o = new Object() { void go() { run(); } }; }"),
    SELF_CALL_IN_STATIC_METHOD(
        "class Bean extends Base { ADVICE public void run() WORK void go() { on(1, this); } static"
            + " void on(long n, Bean bean) { bean.run(); } }"),
    BEAN_METHOD(
        "class Bean { ADVICE @org.springframework.context.annotation.Bean Object run() { return 1;"
            + " } }"),
    TEMPLATE_METHOD(
        "abstract class Top<T> extends Base { abstract void run(T t); void go(T t) { run(t); } }"
            + " class Bean extends Top<String> { ADVICE public void run(String s) WORK }");

    final String source;

    Kind(String source) {
      this.source = source;
    }
  }

  enum Proxying {
    NONE,
    JDK,
    CGLIB,
    TRANSACTIONAL,
    ASYNC_CLASS,
    LAZY,
    PROTOTYPE,
    FACTORY_BEAN,
    // The remaining constants are refused.
    FROZEN,
    FINAL_CLASS,
    FINISHED_OBJECT
  }

  record Cell(Advice advice, Caller caller, Result result, Kind kind, Proxying proxying) {
    String source() {
      String method =
          "class Bean extends Base { ADVICE %s public %s run() { %s } }"
              .formatted(caller.annotations, result.type, result.body);
      String bean =
          switch (proxying) {
            case TRANSACTIONAL ->
                "@org.springframework.transaction.annotation.Transactional class Bean";
            case ASYNC_CLASS -> "@Async class Bean";
            case FINAL_CLASS -> "final class Bean";
            default -> "class Bean";
          };
      return (kind == Kind.PUBLIC ? method : kind.source)
          .replace("class Bean", bean)
          .replace("ADVICE", advice.annotation)
          .replace("WORK", "{ probe.work(); }");
    }

    boolean isAsync() {
      return caller.annotations.contains("@Async");
    }

    boolean works() {
      return (result.compareTo(Result.FUTURE) < 0 || (result == Result.FUTURE && isAsync()))
          && kind.compareTo(Kind.FINAL) < 0
          && proxying.compareTo(Proxying.FROZEN) < 0;
    }

    /** Leaves out the cells that Spring itself does not support. */
    boolean exists() {
      boolean future = result == Result.FUTURE || result == Result.COMPLETABLE_FUTURE;
      boolean scheduledFuture =
          caller.annotations.contains("@Scheduled")
              && (result == Result.COMPLETABLE_FUTURE || result == Result.COMPLETION_STAGE);
      return (!isAsync() || future || result == Result.VOID)
          && !scheduledFuture
          && (proxying != Proxying.JDK || kind.source.contains("interface Job"))
          && (caller == Caller.BEAN || result.compareTo(Result.FUTURE) <= 0)
          && (kind.compareTo(Kind.FINAL) < 0 || proxying.compareTo(Proxying.TRANSACTIONAL) <= 0)
          && (proxying.compareTo(Proxying.LAZY) < 0 || kind == Kind.PUBLIC);
    }

    String packageName() {
      return toString().replace(' ', '.').toLowerCase(Locale.ROOT).replaceAll("\\w+", "_$0");
    }

    @Override
    public String toString() {
      return "%s %s %s %s %s".formatted(advice, caller, result, kind, proxying);
    }
  }

  static Stream<Cell> cells() {
    Set<Cell> cells = new LinkedHashSet<>();
    for (Advice advice : Advice.values()) {
      for (Caller caller : Caller.values()) {
        for (Result result : Result.values()) {
          cells.add(new Cell(advice, caller, result, Kind.PUBLIC, Proxying.NONE));
        }
      }
      for (Kind kind : Kind.values()) {
        for (Proxying proxying : Proxying.values()) {
          cells.add(new Cell(advice, Caller.BEAN, Result.VOID, kind, proxying));
        }
      }
    }
    return cells.stream().filter(Cell::exists);
  }

  static Stream<Cell> working() {
    return cells().filter(Cell::works);
  }

  static Stream<Cell> refused() {
    return cells().filter(cell -> !cell.works());
  }

  /** The event of the listeners. */
  public record Ping() {}

  /** The superclass of the generated beans. */
  public static class Base {
    @Autowired public Probe probe;
  }

  /** Does the work of a cell, and notes whether it was protected at that moment. */
  public static final class Probe {
    /** Work that ends at once would hide a release that comes too early. */
    private static final Executor LATER =
        CompletableFuture.delayedExecutor(15, TimeUnit.MILLISECONDS);

    private final BlockingQueue<Boolean> runs = new LinkedBlockingQueue<>();
    private final CurrentGrant current;

    Probe(CurrentGrant current) {
      this.current = current;
    }

    public String work() {
      return work(current.scopes().get(0));
    }

    private String work(GrantScope hold) {
      boolean open = hold.join();
      if (open) {
        hold.leave();
      }
      runs.add(open && hold.grant().isHeld());
      return "done";
    }

    public CompletableFuture<String> later() {
      GrantScope hold = current.scopes().get(0);
      return CompletableFuture.supplyAsync(() -> work(hold), LATER);
    }

    public Mono<String> reactive() {
      GrantScope hold = current.scopes().get(0);
      return Mono.delay(Duration.ofMillis(15)).map(tick -> work(hold));
    }
  }

  @Configuration(proxyBeanMethods = false)
  @EnableAsync(proxyTargetClass = true)
  @EnableScheduling
  @EnableTransactionManagement(proxyTargetClass = true)
  static class Features {
    @Bean
    PlatformTransactionManager transactionManager() {
      return new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
    }

    /** Uses another thread, but lets the test know when a skipped call is over. */
    @Bean
    TaskExecutor taskExecutor() {
      return task -> CompletableFuture.runAsync(task, it -> new Thread(it).start()).join();
    }
  }

  @TempDir private static Path directory;
  private static URLClassLoader classes;
  private static Quorate own;
  private static Quorate rival;

  @BeforeAll
  static void compile(EmbeddedEnsemble ensemble) throws IOException {
    own = Quorate.on(ensemble.client("application"));
    rival = Quorate.on(ensemble.client("rival"));
    String classPath =
        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    List<String> arguments =
        new ArrayList<>(List.of("-proc:none", "-cp", classPath, "-d", directory.toString()));
    Path continuation = directory.resolve("Continuation.java");
    Files.writeString(continuation, "package kotlin.coroutines; public interface Continuation {}");
    arguments.add(continuation.toString());
    for (Cell cell : cells().toList()) {
      String source = "package %s;\n%s%s".formatted(cell.packageName(), IMPORTS, cell.source());
      arguments.add(Files.writeString(directory.resolve(cell + ".java"), source).toString());
    }
    String[] all = arguments.toArray(String[]::new);
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, all)).isZero();
    classes = new URLClassLoader(new URL[] {directory.toUri().toURL()});
    ((ch.qos.logback.classic.Logger) LoggerFactory.getLogger("ROOT"))
        .setLevel(ch.qos.logback.classic.Level.ERROR);
  }

  @AfterAll
  static void closeClasses() throws IOException {
    classes.close();
  }

  private static AnnotationConfigApplicationContext start(Cell cell) throws ClassNotFoundException {
    String path = "/" + cell.packageName();
    AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    context.setClassLoader(classes);
    context
        .getEnvironment()
        .getPropertySources()
        .addFirst(
            new MapPropertySource(
                "cell", Map.of("path", path, "quorate.leader.hand-over", TIMEOUT)));
    context.register(Features.class, AnnotationsAutoConfiguration.class);
    context.getBeanFactory().registerSingleton("quorate", own);
    context.registerBean(Probe.class, () -> new Probe(context.getBean(CurrentGrant.class)));
    if (cell.advice == Advice.LEADER_ONLY) {
      context.registerBean(ApplicationStart.class, () -> new ApplicationStart(context));
      context.registerBean(
          QuorateProperties.class,
          () ->
              Binder.get(context.getEnvironment())
                  .bindOrCreate("quorate", QuorateProperties.class));
      context.registerBean(QuorateEvents.class, () -> new QuorateEvents(own, context));
      context.registerBean(Leadership.class, () -> new Leadership(own, path));
    }
    register(context, cell.proxying, classes.loadClass(cell.packageName() + ".Bean"));
    context.refresh();
    return context;
  }

  private static void register(GenericApplicationContext context, Proxying how, Class<?> type) {
    Supplier<Object> target =
        () -> {
          Object bean = BeanUtils.instantiateClass(type);
          context.getAutowireCapableBeanFactory().autowireBean(bean);
          return bean;
        };
    RootBeanDefinition definition = new RootBeanDefinition(type);
    switch (how) {
      case NONE, TRANSACTIONAL, ASYNC_CLASS, FINAL_CLASS -> {}
      case LAZY -> definition.setLazyInit(true);
      case PROTOTYPE -> definition.setScope(BeanDefinition.SCOPE_PROTOTYPE);
      case JDK, CGLIB, FROZEN ->
          definition =
              new RootBeanDefinition(
                  Object.class,
                  () -> {
                    ProxyFactory factory = new ProxyFactory(target.get());
                    factory.setProxyTargetClass(how != Proxying.JDK);
                    factory.setFrozen(how == Proxying.FROZEN);
                    return factory.getProxy(classes);
                  });
      case FACTORY_BEAN ->
          definition = new RootBeanDefinition(Factory.class, () -> new Factory(type, target));
      case FINISHED_OBJECT -> {
        context.getBeanFactory().registerSingleton("bean", BeanUtils.instantiateClass(type));
        return;
      }
    }
    context.registerBeanDefinition("bean", definition);
  }

  record Factory(Class<?> getObjectType, Supplier<Object> target) implements FactoryBean<Object> {
    @Override
    public Object getObject() {
      return target.get();
    }
  }

  private static void call(ApplicationContext context, Cell cell) throws Exception {
    switch (cell.caller) {
      case BEAN, ASYNC -> await(invoke(context.getBean("bean"), cell));
      case SCHEDULER, SCHEDULER_ASYNC ->
          context.getBean(ScheduledTaskHolder.class).getScheduledTasks().stream()
              .forEach(task -> task.getTask().getRunnable().run());
      case EVENT, EVENT_ASYNC -> context.publishEvent(new Ping());
      case AFTER_COMMIT ->
          new TransactionTemplate(context.getBean(PlatformTransactionManager.class))
              .executeWithoutResult(status -> context.publishEvent(new Ping()));
    }
  }

  private static Object invoke(Object bean, Cell cell) throws ReflectiveOperationException {
    boolean generic = cell.kind == Kind.GENERIC;
    Class<?>[] parameters = generic ? new Class<?>[] {Object.class} : new Class<?>[0];
    Method run = ReflectionUtils.findMethod(bean.getClass(), "run", parameters);
    run.setAccessible(true);
    Object result = generic ? run.invoke(bean, "text") : run.invoke(bean);
    if (!Set.of(Result.VOID, Result.OBJECT, Result.PAGE).contains(cell.result)) {
      assertThat(result).as("the result, also of a skipped call (ShedLock #353)").isNotNull();
    }
    return result;
  }

  private static void await(Object result) {
    ReactiveAdapter adapter =
        result == null
            ? null
            : ReactiveAdapterRegistry.getSharedInstance().getAdapter(null, result);
    if (adapter != null) {
      Flux.from(adapter.toPublisher(result)).blockLast(TIMEOUT);
    }
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("working")
  void runsOnlyWithTheGrant_andKeepsItUntilItsWorkEnds(Cell cell) throws Exception {
    String path = "/" + cell.packageName();
    try (AnnotationConfigApplicationContext context = start(cell)) {
      BlockingQueue<Boolean> runs = context.getBean(Probe.class).runs;
      call(context, cell);
      assertThat(runs.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();

      try (AutoCloseable taken = takeOver(cell.advice, path)) {
        call(context, cell);
        own.client().sync();
        assertThat(runs).isEmpty();
      }
    }
  }

  private static AutoCloseable takeOver(Advice advice, String path) throws InterruptedException {
    if (advice == Advice.LOCKED) {
      return rival.lock(path).acquire(TIMEOUT);
    }
    LeaderLatch other = rival.leader(path, "rival").start();
    while (other.participants().size() < 2) {
      rival.client().sync();
    }
    other.depose();
    other.await(TIMEOUT);
    return other;
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("refused")
  void failsTheStart(Cell cell) {
    assertThat(Applications.messages(catchThrowable(() -> start(cell).close())))
        .containsPattern("@(Locked|LeaderOnly) cannot protect \\S+\\.Bean\\.run\\. [A-Z\\w]");
  }
}
