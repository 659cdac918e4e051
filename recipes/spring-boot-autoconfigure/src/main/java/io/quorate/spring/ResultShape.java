package io.quorate.spring;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/** When the work of a method ends, according to its return type. */
enum ResultShape {
  /** When the method returns. */
  VALUE,
  /** When the returned future completes. */
  FUTURE,
  /** When a subscription to the returned {@code Mono}, {@code Flux} or similar type ends. */
  REACTIVE;

  /** Types that stand for work after the return. Names, because their libraries are optional. */
  private static final Pattern LATER =
      Pattern.compile(
          String.join(
              "|",
              "java\\.lang\\.Thread",
              "java\\.util\\.(Iterator|Spliterator|stream\\.BaseStream)",
              "java\\.util\\.concurrent\\.(Future|CompletionStage|Flow\\$Publisher)",
              "org\\.reactivestreams\\.Publisher",
              "reactor\\.core\\.Disposable",
              "io\\.reactivex\\..*Source",
              "io\\.smallrye\\.mutiny\\.Uni",
              "kotlin\\.sequences\\.Sequence",
              "kotlinx\\.coroutines\\.(Job|flow\\.Flow)",
              "org\\.springframework\\.web\\..*\\.(DeferredResult|WebAsyncTask"
                  + "|ResponseBodyEmitter|StreamingResponseBody)"));

  /** The same, but without subtypes. A page of Spring Data, for example, is a {@code Supplier}. */
  private static final Pattern FUNCTIONS =
      Pattern.compile(
          "java\\.(lang\\.Runnable|util\\.function\\.\\w+|util\\.concurrent\\.Callable)|kotlin\\.jvm\\.functions\\.\\w+");

  /**
   * @throws IllegalArgumentException if we cannot tell when the work ends
   */
  static ResultShape of(AdvisedMethod advised) {
    Method method = advised.method();
    if (Stream.of(method.getParameterTypes())
        .anyMatch(type -> type.getName().equals("kotlin.coroutines.Continuation"))) {
      throw new IllegalArgumentException(
          "Suspending functions are not supported. Return a Mono, for example with mono { }.");
    }
    ResolvableType result = ResolvableType.forMethodReturnType(method, advised.beanType());
    Class<?> type = result.toClass();
    requireNoLaterWork(result.getGenerics(), new HashSet<>());
    if (type == CompletableFuture.class
        || type == CompletionStage.class
        || (type == Future.class && advised.isAsync())) {
      return FUTURE;
    }
    if (adapter(advised) != null) {
      return REACTIVE;
    }
    requireNoLaterWork(new ResolvableType[] {result}, new HashSet<>());
    return VALUE;
  }

  /** Returns null unless the return type is reactive and Reactor can convert it. */
  static @Nullable ReactiveAdapter adapter(AdvisedMethod advised) {
    Class<?> type =
        ResolvableType.forMethodReturnType(advised.method(), advised.beanType()).toClass();
    ReactiveAdapter adapter = ReactiveAdapterRegistry.getSharedInstance().getAdapter(type);
    return adapter != null
            && adapter.getReactiveType() == type
            && adapter.getDescriptor().isDeferred()
            && ClassUtils.isPresent(
                "reactor.core.publisher.Flux", ResultShape.class.getClassLoader())
        ? adapter
        : null;
  }

  private static void requireNoLaterWork(ResolvableType[] types, Set<String> seen) {
    for (ResolvableType type : types) {
      if (isLater(type.toClass()) || FUNCTIONS.matcher(type.toClass().getName()).matches()) {
        throw new IllegalArgumentException(
            ("Its result contains a %s, whose work can continue after the release. Return the"
                    + " finished result, or a CompletableFuture, Mono or Flux of it.")
                .formatted(type.toClass().getSimpleName()));
      }
      if (seen.add(type.toClass().getName() + Arrays.toString(type.resolveGenerics()))) {
        requireNoLaterWork(
            type.isArray() ? new ResolvableType[] {type.getComponentType()} : type.getGenerics(),
            seen);
      }
    }
  }

  /** Returns whether an object of this class stands for work that is not done yet. */
  static boolean isLater(@Nullable Class<?> type) {
    return type != null
        && (LATER.matcher(type.getName()).matches()
            || isLater(type.getSuperclass())
            || Stream.of(type.getInterfaces()).anyMatch(ResultShape::isLater));
  }
}
