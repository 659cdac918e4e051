package io.quorate.spring;

import io.quorate.recipes.Grant;
import io.quorate.recipes.lock.internal.work.GrantScope;
import io.quorate.recipes.lock.internal.work.ThreadScopes;
import java.lang.annotation.Annotation;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * A method with {@link ScheduledJob}, {@link QueueListener}, {@link Locked}, {@link LeaderOnly} or
 * {@link Fenced}.
 *
 * @param beanType the class of the bean, which can inherit the method
 */
record AdvisedMethod(Class<?> beanType, Method method) {
  private static final List<Class<? extends Annotation>> ANNOTATIONS =
      List.of(
          ScheduledJob.class, QueueListener.class, LeaderOnly.class, Locked.class, Fenced.class);

  /** Interfaces whose methods Spring calls on the bean itself, not on its proxy. */
  private static final List<Class<?>> CALLBACKS =
      List.of(InitializingBean.class, DisposableBean.class, AutoCloseable.class);

  /** The same for annotations. They are names, because their library is optional. */
  private static final List<String> CALLBACK_ANNOTATIONS =
      List.of(
          "jakarta.annotation.PostConstruct",
          "jakarta.annotation.PreDestroy",
          "jakarta.annotation.Resource",
          "jakarta.inject.Inject",
          Autowired.class.getName(),
          Value.class.getName());

  /** Returns the advised methods of a class. An overriding method inherits the annotations. */
  static List<AdvisedMethod> of(Class<?> type) {
    if (!AnnotationUtils.isCandidateClass(type, ANNOTATIONS)) {
      return List.of();
    }
    if (Proxy.isProxyClass(type)) {
      return Stream.of(type.getInterfaces()).flatMap(each -> of(each).stream()).toList();
    }
    ReflectionUtils.MethodFilter advised =
        method -> ANNOTATIONS.stream().anyMatch(annotations(method)::isPresent);
    // An inherited method can implement an interface that only the subclass has.
    return Stream.concat(Stream.of(type), ClassUtils.getAllInterfacesForClassAsSet(type).stream())
        .filter(each -> AnnotationUtils.isCandidateClass(each, ANNOTATIONS))
        .flatMap(each -> MethodIntrospector.selectMethods(each, advised).stream())
        .map(method -> new AdvisedMethod(type, AopUtils.getMostSpecificMethod(method, type)))
        .distinct()
        .toList();
  }

  private static MergedAnnotations annotations(Method method) {
    return MergedAnnotations.from(method, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY);
  }

  /** Looks also at the interfaces of a subclass that inherits the implementation. */
  <A extends Annotation> MergedAnnotation<A> annotation(Class<A> type) {
    return Stream.concat(Stream.of(method), declarations())
        .map(each -> annotations(each).get(type))
        .filter(MergedAnnotation::isPresent)
        .findFirst()
        .orElse(MergedAnnotation.missing());
  }

  /** Returns the methods of interfaces that this method implements. */
  private Stream<Method> declarations() {
    return ClassUtils.getAllInterfacesForClassAsSet(beanType).stream()
        .flatMap(each -> Stream.of(each.getMethods()))
        .filter(each -> AopUtils.getMostSpecificMethod(each, beanType).equals(method));
  }

  boolean has(Class<? extends Annotation> type) {
    return annotation(type).isPresent();
  }

  boolean isScheduled(Predicate<Scheduled> condition) {
    return AnnotatedElementUtils.getMergedRepeatableAnnotations(method, Scheduled.class).stream()
        .anyMatch(condition);
  }

  boolean isAsync() {
    return has(Async.class) || AnnotatedElementUtils.hasAnnotation(beanType, Async.class);
  }

  /**
   * Checks that Spring calls this method only through a proxy.
   *
   * @param callbacks the names of the init and destroy methods of the bean definition
   * @throws IllegalArgumentException with the reason
   */
  void requireInterceptable(List<String> callbacks) {
    int forbidden = method.getModifiers() & (Modifier.FINAL | Modifier.PRIVATE | Modifier.STATIC);
    if (forbidden != 0) {
      throw new IllegalArgumentException(
          "Spring cannot intercept a %s method. Remove this modifier."
              .formatted(Modifier.toString(forbidden)));
    }
    boolean packagePrivate = (method.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) == 0;
    if (packagePrivate
        && !method.getDeclaringClass().getPackageName().equals(beanType.getPackageName())) {
      throw new IllegalArgumentException(
          "Spring cannot intercept a package-private method of another package. Make it public.");
    }
    if (has(Bean.class)) {
      throw new IllegalArgumentException(
          "It would cover only the creation of the bean. Annotate a method of the bean's class.");
    }
    boolean callback =
        CALLBACK_ANNOTATIONS.stream().anyMatch(annotations(method)::isPresent)
            || (method.getParameterCount() == 0 && callbacks.contains(method.getName()))
            || CALLBACKS.stream()
                .anyMatch(
                    each -> each.isAssignableFrom(beanType) && ClassUtils.hasMethod(each, method));
    if (callback) {
      throw new IllegalArgumentException(
          "Spring calls this method without the proxy while it creates or destroys the bean. Move"
              + " the work to another bean, or to a method with"
              + " @EventListener(ApplicationReadyEvent.class).");
    }
  }

  boolean isInOneOf(List<Class<?>> interfaces) {
    return declarations()
        .anyMatch(each -> interfaces.stream().anyMatch(each.getDeclaringClass()::isAssignableFrom));
  }

  /** Calls the method on the proxy of its bean, under the grant of a run or an item. */
  void call(Object bean, Grant grant, ThreadScopes scopes, Object... arguments) throws Exception {
    GrantScope scope = new GrantScope(grant, ended -> {});
    Method invocable = AopUtils.selectInvocableMethod(method, bean.getClass());
    ReflectionUtils.makeAccessible(invocable);
    scopes.enter(Thread.currentThread(), ThreadScopes.Use.METHOD, scope);
    try {
      invocable.invoke(bean, arguments);
    } catch (InvocationTargetException e) {
      ReflectionUtils.rethrowException(e.getTargetException());
    } finally {
      scopes.exit(Thread.currentThread(), ThreadScopes.Use.METHOD, scope);
    }
  }

  /** Returns the exception that fails the start. */
  IllegalStateException refusal(String reason, @Nullable Throwable cause) {
    String annotations =
        ANNOTATIONS.stream()
            .filter(this::has)
            .map(each -> "@" + each.getSimpleName())
            .collect(Collectors.joining(" "));
    return new IllegalStateException(
        "%s cannot protect %s.%s. %s"
            .formatted(annotations, beanType.getName(), method.getName(), reason),
        cause);
  }
}
