package io.quorate.spring;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.interceptor.AsyncExecutionInterceptor;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.SmartInstantiationAwareBeanPostProcessor;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * Puts a proxy around each bean with an {@link AdvisedMethod}. It fails the start if such a method
 * could run unprotected.
 */
final class AnnotationsPostProcessor
    implements SmartInstantiationAwareBeanPostProcessor,
        SmartInitializingSingleton,
        ApplicationListener<ContextRefreshedEvent>,
        DisposableBean,
        Ordered {

  /** These must run inside the lock. They are names, because transactions are optional. */
  private static final Set<String> INNER_ADVICE =
      Set.of(
          "org.springframework.transaction.interceptor.TransactionInterceptor",
          "org.springframework.cache.interceptor.CacheInterceptor");

  private final ConfigurableListableBeanFactory beans;
  private final GrantAdvisors advisors;
  private final Map<Class<?>, List<AdvisedMethod>> methods = new ConcurrentHashMap<>();

  private final Set<Class<?>> scanned = ConcurrentHashMap.newKeySet();
  private final Environment environment;

  /** By path. */
  private final Map<String, BeanJob> jobs = new ConcurrentHashMap<>();

  record BeanJob(String bean, JobMethod method) {}

  private final Map<List<Object>, BeanListener> listeners = new ConcurrentHashMap<>();

  record BeanListener(String bean, ListenerMethod method) {}

  AnnotationsPostProcessor(
      ConfigurableListableBeanFactory beans, Environment environment, CurrentGrant current) {
    this.beans = beans;
    this.environment = environment;
    this.advisors = new GrantAdvisors(beans, environment, current);
  }

  /** Comes before the processors that look for listeners, because they must find the proxy. */
  @Override
  public int getOrder() {
    return Ordered.LOWEST_PRECEDENCE - 1;
  }

  @Override
  public void destroy() {
    advisors.close();
  }

  /** Refuses a bean before Spring calls its init methods. */
  @Override
  public boolean postProcessAfterInstantiation(Object bean, String name) {
    check(advisedMethods(bean), name);
    return true;
  }

  /** In a cycle, Spring would give the bean without its proxy to the scheduler and to listeners. */
  @Override
  public Object getEarlyBeanReference(Object bean, String name) {
    List<AdvisedMethod> advised = advisedMethods(bean);
    if (!advised.isEmpty()) {
      throw advised
          .get(0)
          .refusal("The bean is part of a circular reference. Inject it with @Lazy.", null);
    }
    return bean;
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    List<AdvisedMethod> advised = advisedMethods(bean);
    if (advised.isEmpty() || isProtected(bean)) {
      return bean;
    }
    closeClientAfter(name);
    List<Advisor> added = check(advised, name);
    AdvisedMethod first = advised.get(0);
    if (bean instanceof Advised proxy && proxy.isFrozen()) {
      throw first.refusal("The bean already has a frozen proxy. Do not freeze it.", null);
    }
    for (AdvisedMethod method : advised) {
      if (method.has(Fenced.class)) {
        OneNewTransaction.arrange(bean, method, beans);
      }
    }
    if (bean instanceof Advised proxy) {
      requireReachable(bean, advised);
      int position = position(proxy, advised);
      for (Advisor advisor : added) {
        proxy.addAdvisor(position++, advisor);
      }
      return bean;
    }
    Class<?> type = bean.getClass();
    boolean interfacesOnly = Proxy.isProxyClass(type) || ClassUtils.isLambdaClass(type);
    if (!interfacesOnly && (Modifier.isFinal(type.getModifiers()) || type.isSealed())) {
      throw first.refusal(
          "Spring cannot extend a final class, a sealed class or a record. Use an open class.",
          null);
    }
    ProxyFactory factory = new ProxyFactory(bean);
    // An application may inject the bean by its class.
    factory.setProxyTargetClass(!interfacesOnly);
    factory.addAdvisors(added);
    return factory.getProxy(
        type.getClassLoader() == null ? beans.getBeanClassLoader() : type.getClassLoader());
  }

  private List<AdvisedMethod> advisedMethods(Object bean) {
    if (bean instanceof AopInfrastructureBean) {
      return List.of(); // The target of a scoped proxy is a bean of its own.
    }
    List<AdvisedMethod> advised = advisedMethods(AopProxyUtils.ultimateTargetClass(bean));
    // A repository declares methods that its target class does not have.
    return advised.isEmpty() && Proxy.isProxyClass(bean.getClass())
        ? advisedMethods(bean.getClass())
        : advised;
  }

  private List<AdvisedMethod> advisedMethods(Class<?> type) {
    return methods.computeIfAbsent(ClassUtils.getUserClass(type), AdvisedMethod::of);
  }

  private static boolean isProtected(@Nullable Object bean) {
    return bean instanceof Advised proxy
        && (Stream.of(proxy.getAdvisors()).anyMatch(GrantAdvisors::isOurs)
            || isProtected(AopProxyUtils.getSingletonTarget(bean)));
  }

  /** Lets a bean finish its calls at shutdown before their grants end. */
  private void closeClientAfter(String name) {
    for (Class<?> type : List.of(QuorateClient.class, Quorate.class)) {
      for (String needed : beans.getBeanNamesForType(type, false, false)) {
        beans.registerDependentBean(needed, name);
      }
    }
  }

  /** Returns the advisors for the methods of one class. */
  private List<Advisor> check(List<AdvisedMethod> advised, String name) {
    List<Advisor> all = new ArrayList<>();
    for (AdvisedMethod method : advised) {
      try {
        method.requireInterceptable(callbacks(name));
      } catch (IllegalArgumentException e) {
        throw method.refusal(String.valueOf(e.getMessage()), null);
      }
      all.addAll(advisors.of(method));
      if (method.has(ScheduledJob.class)) {
        addJob(new BeanJob(name, JobMethod.of(method, environment)));
      }
      if (method.has(QueueListener.class)) {
        requireSingleton(name, method, "listener");
        listeners.computeIfAbsent(
            List.of(name, method.method()),
            key -> new BeanListener(name, ListenerMethod.of(method, environment)));
      }
    }
    Class<?> type = advised.isEmpty() ? null : advised.get(0).beanType();
    // In a bean that has only interfaces, "this" is the proxy.
    if (type != null && !type.isInterface() && !scanned.contains(type)) {
      SelfCalls.requireNone(type, advised);
      advised.forEach(EarlyResults::requireNone);
      scanned.add(type);
    }
    return all;
  }

  private void addJob(BeanJob job) {
    AdvisedMethod method = job.method().advised();
    requireSingleton(job.bean(), method, "job");
    BeanJob first = jobs.computeIfAbsent(job.method().path(), path -> job);
    Method other = first.method().advised().method();
    if (!first.bean().equals(job.bean()) || !other.equals(method.method())) {
      throw method.refusal(
          "The method %s of the bean '%s' has the same path."
              .formatted(other.getName(), first.bean()),
          null);
    }
  }

  private void requireSingleton(String bean, AdvisedMethod method, String what) {
    if (!beans.containsBeanDefinition(bean) || !beans.isSingleton(bean)) {
      throw method.refusal("The bean is no singleton. Move the " + what + " to one.", null);
    }
  }

  Collection<BeanListener> listeners() {
    return listeners.values();
  }

  Collection<BeanJob> jobs() {
    return jobs.values();
  }

  private List<String> callbacks(String name) {
    if (!beans.containsBeanDefinition(name)
        || !(beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition)) {
      return List.of();
    }
    return Stream.of(definition.getInitMethodNames(), definition.getDestroyMethodNames())
        .filter(Objects::nonNull)
        .flatMap(Stream::of)
        .flatMap(
            method ->
                method.equals(AbstractBeanDefinition.INFER_METHOD)
                    ? Stream.of("close", "shutdown")
                    : Stream.of(method))
        .toList();
  }

  private static void requireReachable(Object proxy, List<AdvisedMethod> advised) {
    for (AdvisedMethod method : advised) {
      if (AopUtils.isJdkDynamicProxy(proxy)
          && !method.isInOneOf(List.of(proxy.getClass().getInterfaces()))) {
        throw method.refusal(
            "The bean has a proxy for its interfaces, but none of them declares this method.",
            null);
      }
    }
  }

  /**
   * Returns the place of our advisors: outside transactions and caches, and otherwise innermost. So
   * advice that changes the thread or retries, such as {@code @Async}, stays outside the lock.
   */
  private static int position(Advised proxy, List<AdvisedMethod> advised) {
    Advisor[] present = proxy.getAdvisors();
    // Without an implementation in the target, one of the advisors answers the call itself.
    boolean noTarget = advised.get(0).beanType().isInterface();
    int position = noTarget ? 0 : present.length;
    for (int i = present.length - 1; i >= 0; i--) {
      if (present[i].getAdvice() instanceof AsyncExecutionInterceptor) {
        return Math.max(position, i + 1);
      }
      if (isInner(present[i].getAdvice().getClass())) {
        position = Math.min(position, i);
      }
    }
    return position;
  }

  private static boolean isInner(@Nullable Class<?> advice) {
    return advice != null
        && (INNER_ADVICE.contains(advice.getName()) || isInner(advice.getSuperclass()));
  }

  /** Checks the beans that this processor has not seen: lazy ones, and those created too early. */
  @Override
  public void afterSingletonsInstantiated() {
    for (String name : beans.getBeanDefinitionNames()) {
      boolean pending =
          !beans.containsSingleton(name) && !beans.getBeanDefinition(name).isAbstract();
      Class<?> type = pending ? beans.getType(name, false) : null;
      if (type != null && !advisedMethods(type).isEmpty()) {
        check(advisedMethods(type), name);
        if (beans.isSingleton(name)) {
          beans.getBean(name);
        }
      }
    }
    requireProxies(beans);
    advisors.prepare();
    if (methods.values().stream().anyMatch(advised -> !advised.isEmpty())) {
      // An executor can wait for its tasks while Spring destroys it.
      Stream.of(beans.getBeanNamesForType(Executor.class, false, false))
          .forEach(this::closeClientAfter);
    }
  }

  /** Checks the parents and children of our context, whose beans this processor never sees. */
  @Override
  public void onApplicationEvent(ContextRefreshedEvent event) {
    for (ApplicationContext context = event.getApplicationContext();
        context != null;
        context = context.getParent()) {
      if (context instanceof ConfigurableApplicationContext other
          && other.getBeanFactory() != beans) {
        requireProxies(other.getBeanFactory());
      }
    }
  }

  private void requireProxies(ConfigurableListableBeanFactory factory) {
    for (String name : factory.getSingletonNames()) {
      Object bean = factory.getSingleton(name);
      List<AdvisedMethod> advised = bean == null ? List.of() : advisedMethods(bean);
      if (bean != null && !advised.isEmpty() && !isProtected(bean) && !isMock(bean)) {
        String reason =
            factory == beans
                ? "It was registered as a finished object, or a BeanPostProcessor depends on it."
                    + " Let Spring create it, and inject it there with @Lazy."
                : "Its application context does not load the starter. Enable auto-configuration"
                    + " there.";
        throw advised
            .get(0)
            .refusal("The bean '%s' has no proxy. %s".formatted(name, reason), null);
      }
    }
  }

  /** A {@code @MockitoBean} has no proxy, but it does not run the real method either. */
  private boolean isMock(Object bean) {
    try {
      Class<?> mockito = ClassUtils.forName("org.mockito.Mockito", beans.getBeanClassLoader());
      Method details = mockito.getMethod("mockingDetails", Object.class);
      return (boolean)
          details.getReturnType().getMethod("isMock").invoke(details.invoke(null, bean));
    } catch (ReflectiveOperationException e) {
      return false;
    }
  }
}
