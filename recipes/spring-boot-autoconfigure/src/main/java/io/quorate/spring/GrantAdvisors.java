package io.quorate.spring;

import io.quorate.Quorate;
import io.quorate.recipes.lock.internal.work.GrantScope;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.Pointcut;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.interceptor.ExposeInvocationInterceptor;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.config.TaskManagementConfigUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/** Creates the advisors of advised methods, and refuses each method that they cannot protect. */
final class GrantAdvisors {
  private final ConfigurableListableBeanFactory beans;
  private final Environment environment;
  private final CurrentGrant current;
  private final Supplier<Quorate> quorate;
  private final Map<AdvisedMethod, List<Advisor>> advisors = new ConcurrentHashMap<>();

  private final Map<AdvisedMethod, Supplier<Leadership>> elections = new ConcurrentHashMap<>();

  /** Null until a method needs Reactor. Guarded by this. */
  private @Nullable ReactorTasks reactorTasks;

  GrantAdvisors(
      ConfigurableListableBeanFactory beans, Environment environment, CurrentGrant current) {
    this.beans = beans;
    this.environment = environment;
    this.current = current;
    this.quorate = SingletonSupplier.of(() -> beans.getBean(Quorate.class));
  }

  /**
   * Returns the advisors of a method, the outermost first.
   *
   * @throws IllegalStateException if they cannot protect it
   */
  List<Advisor> of(AdvisedMethod method) {
    try {
      return advisors.computeIfAbsent(method, this::create);
    } catch (IllegalArgumentException e) {
      throw method.refusal(String.valueOf(e.getMessage()), e);
    }
  }

  private List<Advisor> create(AdvisedMethod method) {
    if (method.isAsync()
        && beans.containsBean(TaskManagementConfigUtils.ASYNC_EXECUTION_ASPECT_BEAN_NAME)) {
      throw new IllegalArgumentException(
          "With AspectJ weaving, @Async would move the work out of the lock. Use proxy mode.");
    }
    List<MethodInterceptor> chain = new ArrayList<>();
    if (method.has(QueueListener.class)) {
      chain.add(ListenerMethod.of(method, environment).interceptor(current));
    }
    if (method.has(ScheduledJob.class)) {
      chain.add(interceptor(method, JobMethod.of(method, environment), null));
    }
    if (method.has(LeaderOnly.class)) {
      // The fence makes the calls of a leader wait for each other, as a lock does.
      boolean isLock = method.has(Fenced.class) && !method.has(Locked.class);
      chain.add(
          interceptor(
              method, leaderSource(method), isLock ? freshReads(method, LeaderOnly.class) : null));
    }
    if (method.has(Locked.class)) {
      chain.add(interceptor(method, lockSource(method), freshReads(method, Locked.class)));
    }
    if (chain.isEmpty()) {
      throw new IllegalArgumentException(
          "It needs @Locked, @LeaderOnly, @ScheduledJob or @QueueListener on the same method.");
    }
    if (method.has(Fenced.class)) {
      if (!ClassUtils.isPresent(FencedCall.JDBC, beans.getBeanClassLoader())) {
        throw new IllegalArgumentException("It needs spring-jdbc on the class path.");
      }
      chain.add(new FencedCall(method, beans, environment, current));
    }
    if (ResultShape.of(method) == ResultShape.REACTIVE) {
      // Aspects inside the lock look for the call on their thread, which is now another one.
      chain.add(ExposeInvocationInterceptor.INSTANCE);
    }
    Pointcut pointcut = new Only(method);
    return chain.stream().<Advisor>map(each -> new DefaultPointcutAdvisor(pointcut, each)).toList();
  }

  /** Returns null if the application has no transactions. */
  private @Nullable FreshReads freshReads(AdvisedMethod method, Class<? extends Annotation> lock) {
    return CallInterceptor.HAS_TRANSACTIONS ? new FreshReads(method, lock, beans) : null;
  }

  private MethodInterceptor interceptor(
      AdvisedMethod method, GrantSource source, @Nullable FreshReads reads) {
    return ResultShape.of(method) == ResultShape.REACTIVE
        ? new ReactiveInterceptor(method, source, current, reactorTasks(), reads)
        : new CallInterceptor(method, source, current, reads);
  }

  private synchronized ReactorTasks reactorTasks() {
    if (reactorTasks == null) {
      reactorTasks = new ReactorTasks();
    }
    return reactorTasks;
  }

  synchronized void close() {
    if (reactorTasks != null) {
      reactorTasks.close();
    }
  }

  private GrantSource lockSource(AdvisedMethod method) {
    if (!exists(Quorate.class)) {
      throw new IllegalArgumentException(
          "The application has no client, because quorate.enabled is false. In a test, use"
              + " @EmbeddedQuorate.");
    }
    MergedAnnotation<Locked> found = method.annotation(Locked.class);
    Locked locked = found.synthesize();
    Method annotated = found.getSource() instanceof Method source ? source : method.method();
    String template = environment.resolveRequiredPlaceholders(locked.value());
    return new LockSource(
        quorate, locked, new LockPath(template, method, annotated, beans), environment);
  }

  private GrantSource leaderSource(AdvisedMethod method) {
    if (method.isScheduled(it -> !it.cron().isEmpty())) {
      throw new IllegalArgumentException(
          "With @Scheduled(cron), a period is lost while the leader changes. Replace both"
              + " annotations with @ScheduledJob(path = ..., cron = ...).");
    }
    boolean enabled = exists(Quorate.class);
    String name = method.annotation(LeaderOnly.class).getString("value");
    if (enabled && !exists(Leadership.class)) {
      throw new IllegalArgumentException(
          "It needs an election. Set the property quorate.leader.path, for example to"
              + " /leaders/shop.");
    }
    Supplier<Leadership> leadership =
        SingletonSupplier.of(
            () ->
                name.isEmpty()
                    ? beans.getBean(Leadership.class)
                    : beans.getBean(name, Leadership.class));
    if (enabled) {
      elections.put(method, leadership);
    }
    return new GrantSource() {
      @Override
      public boolean skips() {
        return true;
      }

      @Override
      public Request request(MethodInvocation call) {
        return new Request() {
          @Override
          public String path() {
            return enabled ? leadership.get().path() : "";
          }

          @Override
          public @Nullable GrantScope acquire(List<GrantScope> enclosing)
              throws InterruptedException {
            return enabled
                ? GrantSource.await(quorate.get().client(), acquireAsync(enclosing))
                : null;
          }

          @Override
          public CompletableFuture<@Nullable GrantScope> acquireAsync(List<GrantScope> enclosing) {
            return enabled
                ? leadership.get().acquireAsync(enclosing)
                : CompletableFuture.completedFuture(null);
          }
        };
      }
    };
  }

  static boolean isOurs(Advisor advisor) {
    return advisor instanceof PointcutAdvisor found && found.getPointcut() instanceof Only;
  }

  private boolean exists(Class<?> type) {
    return BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, type, true, false).length > 0;
  }

  /** Creates the beans that the calls need, so that a fault shows at the start. */
  void prepare() {
    elections.forEach(
        (method, election) ->
            prepare(
                method,
                () -> {
                  var unused = election.get();
                }));
    Set<Object> unready = new HashSet<>();
    advisors.forEach(
        (method, chain) -> {
          if (method.has(Fenced.class)) {
            FencedCall call = (FencedCall) chain.get(chain.size() - 1).getAdvice();
            prepare(method, () -> call.prepare(unready));
          }
        });
  }

  private static void prepare(AdvisedMethod method, Runnable step) {
    try {
      step.run();
    } catch (RuntimeException e) {
      throw method.refusal(String.valueOf(e.getMessage()), e);
    }
  }

  /** Matches one method, under each of its declarations. */
  private static final class Only extends StaticMethodMatcherPointcut {
    private final AdvisedMethod advised;

    Only(AdvisedMethod advised) {
      this.advised = advised;
    }

    @Override
    public boolean matches(Method method, Class<?> targetClass) {
      return AopUtils.getMostSpecificMethod(method, advised.beanType()).equals(advised.method());
    }
  }
}
