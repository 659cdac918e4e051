package io.quorate.spring;

import io.quorate.Quorate;
import io.quorate.recipes.Codec;
import io.quorate.recipes.Json;
import io.quorate.recipes.internal.attempts.AttemptPolicy;
import io.quorate.recipes.internal.znodes.RecipePaths;
import io.quorate.recipes.lock.internal.work.GrantScope;
import io.quorate.recipes.queue.Item;
import io.quorate.recipes.queue.WorkQueue;
import io.quorate.recipes.queue.internal.QueueCore;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.ResolvableType;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * A {@link QueueListener} method with its resolved settings.
 *
 * @param queue a path, or the name of a bean
 * @param takesItem whether the parameter is the {@link Item} instead of its value
 */
record ListenerMethod(
    AdvisedMethod advised,
    String queue,
    ResolvableType valueType,
    boolean takesItem,
    int concurrency,
    int maxAttempts,
    @Nullable Duration backoff,
    @Nullable Duration maxBackoff,
    @Nullable Duration maxHold) {

  /**
   * @throws IllegalArgumentException if the method or a setting is invalid
   */
  static ListenerMethod of(AdvisedMethod advised, Environment environment) {
    if (advised.method().getReturnType() != void.class
        || advised.method().getParameterCount() != 1
        || advised.isAsync()) {
      throw new IllegalArgumentException(
          "Expected a void method without @Async, whose only parameter is the value or its Item.");
    }
    if (advised.has(Locked.class)
        || advised.has(LeaderOnly.class)
        || advised.has(ScheduledJob.class)) {
      throw new IllegalArgumentException(
          "A listener has its item as its grant. Remove @Locked, @LeaderOnly and @ScheduledJob."
              + " Items with the same key run one at a time.");
    }
    QueueListener listener = advised.annotation(QueueListener.class).synthesize();
    UnaryOperator<String> text = environment::resolveRequiredPlaceholders;
    ResolvableType parameter =
        ResolvableType.forMethodParameter(advised.method(), 0, advised.beanType());
    boolean takesItem = parameter.toClass() == Item.class;
    return new ListenerMethod(
        advised,
        text.apply(listener.value()),
        takesItem ? parameter.getGeneric() : parameter,
        takesItem,
        listener.concurrency(),
        listener.maxAttempts(),
        duration("backoff", text.apply(listener.backoff())),
        duration("maxBackoff", text.apply(listener.maxBackoff())),
        duration("maxHold", text.apply(listener.maxHold())));
  }

  private static @Nullable Duration duration(String attribute, String text) {
    return text.isEmpty() ? null : LockSource.duration(attribute, text);
  }

  /**
   * Returns the handle of the queue, with its options.
   *
   * @throws IllegalArgumentException if a setting is invalid
   */
  WorkQueue<?> open(Quorate quorate, ConfigurableListableBeanFactory beans) {
    if (!queue.startsWith("/")) {
      return bean(beans);
    }
    WorkQueue<?> handle = likeItsBean(quorate, beans);
    if (maxAttempts != 0) {
      handle.maxAttempts(maxAttempts);
    }
    if (backoff != null || maxBackoff != null) {
      AttemptPolicy usual = handle.spi().core().attempts();
      Duration first = backoff;
      if (first == null) {
        first = Collections.min(List.of(usual.firstPause(), maxBackoff));
      }
      handle.backoff(
          first,
          maxBackoff != null ? maxBackoff : Collections.max(List.of(usual.longestPause(), first)));
    }
    return maxHold == null ? handle : handle.maxHold(maxHold);
  }

  /** Returns a new handle, with the codec and the options of a bean for the same path. */
  private WorkQueue<?> likeItsBean(Quorate quorate, ConfigurableListableBeanFactory beans) {
    RecipePaths.valid(queue, "a queue");
    for (String name : beans.getBeanNamesForType(WorkQueue.class)) {
      WorkQueue<?> bean = beans.getBean(name, WorkQueue.class);
      QueueCore declared = bean.spi().core();
      if (declared.root().equals(queue)) {
        Class<?> values = valuesOf(beans, name);
        boolean fits = values != null && ClassUtils.isAssignable(valueType.toClass(), values);
        Codec<?> codec = fits ? bean.spi().codec() : codec();
        WorkQueue<?> handle = quorate.queue(queue, codec);
        handle.spi().core().setAttempts("maxAttempts", declared.attempts());
        handle.spi().core().setLimits("capacity", declared.limits());
        return handle;
      }
    }
    return quorate.queue(queue, codec());
  }

  private static @Nullable Class<?> valuesOf(ConfigurableListableBeanFactory beans, String name) {
    return beans.containsBeanDefinition(name)
        ? beans.getMergedBeanDefinition(name).getResolvableType().getGeneric().resolve()
        : null;
  }

  private WorkQueue<?> bean(ConfigurableListableBeanFactory beans) {
    if (!beans.containsBean(queue) || !(beans.getBean(queue) instanceof WorkQueue<?> handle)) {
      throw new IllegalArgumentException(
          "Expected a path that begins with a slash, or the name of a WorkQueue bean, found '%s'."
              .formatted(queue));
    }
    if (maxAttempts != 0 || backoff != null || maxBackoff != null || maxHold != null) {
      throw new IllegalArgumentException(
          "The bean '%s' has its own options. Set maxAttempts, backoff and maxHold there."
              .formatted(queue));
    }
    Class<?> values = valuesOf(beans, queue);
    if (values != null && !ClassUtils.isAssignable(valueType.toClass(), values)) {
      throw new IllegalArgumentException(
          "The bean '%s' has values of %s, but the method takes %s."
              .formatted(queue, values.getName(), valueType));
    }
    return handle;
  }

  private Codec<?> codec() {
    if (isPlain(valueType)) {
      return Codec.of(ClassUtils.resolvePrimitiveIfNecessary(valueType.toClass()));
    }
    if (valueType.toClass() == List.class && isPlain(valueType.getGeneric())) {
      return Json.listOf(valueType.getGeneric().toClass());
    }
    if (valueType.toClass() == Map.class
        && valueType.getGeneric(0).toClass() == String.class
        && isPlain(valueType.getGeneric(1))) {
      return Json.mapOf(valueType.getGeneric(1).toClass());
    }
    throw new IllegalArgumentException(
        "The parameter does not name the class of the values, as in Item<Webhook>. Name it, or"
            + " declare a WorkQueue bean with a codec, and give its name to the annotation.");
  }

  private static boolean isPlain(ResolvableType type) {
    return type.resolve() != null && !type.hasGenerics();
  }

  /** Returns the advice that keeps other callers from a fenced method, which needs an item. */
  MethodInterceptor interceptor(CurrentGrant current) {
    boolean isFenced = advised.has(Fenced.class);
    return call -> {
      List<GrantScope> scopes = current.scopes();
      if (isFenced
          && (scopes.isEmpty() || !(scopes.get(scopes.size() - 1).grant() instanceof Item<?>))) {
        throw new IllegalStateException(
            "Only the queue %s may call %s, because its transaction needs an item. Put one."
                .formatted(queue, advised.method().getName()));
      }
      return call.proceed();
    };
  }
}
