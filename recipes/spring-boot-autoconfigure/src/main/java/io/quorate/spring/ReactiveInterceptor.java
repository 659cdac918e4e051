package io.quorate.spring;

import io.micrometer.observation.Observation;
import io.quorate.client.Subscription;
import io.quorate.recipes.leader.Term;
import io.quorate.recipes.lock.internal.LockObservation;
import io.quorate.recipes.lock.internal.work.GrantScope;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.core.ReactiveAdapter;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.ContextView;

/**
 * Runs a method that returns a reactive type. Each subscription acquires the grant, calls the
 * method, and holds the grant until it ends. Needs Reactor.
 */
final class ReactiveInterceptor implements MethodInterceptor {
  private static final Logger LOG = LoggerFactory.getLogger(ReactiveInterceptor.class);

  /** The key of the current observation in Reactor's context. */
  private static final String OBSERVATION = "micrometer.observation";

  private final GrantSource source;
  private final CurrentGrant current;
  private final ReactorTasks tasks;
  private final ReactiveAdapter adapter;
  private final @Nullable FreshReads reads;

  ReactiveInterceptor(
      AdvisedMethod advised,
      GrantSource source,
      CurrentGrant current,
      ReactorTasks tasks,
      @Nullable FreshReads reads) {
    this.reads = reads;
    this.tasks = tasks;
    this.source = source;
    this.current = current;
    this.adapter = Objects.requireNonNull(ResultShape.adapter(advised));
    if (source.skips() && !adapter.supportsEmpty()) {
      throw new IllegalArgumentException(
          "It returns %s, but a skipped call has no result. Return a type that can be empty."
              .formatted(adapter.getReactiveType().getSimpleName()));
    }
  }

  @Override
  public Object invoke(MethodInvocation call) {
    ProxyMethodInvocation original = (ProxyMethodInvocation) call;
    ProxyMethodInvocation template = (ProxyMethodInvocation) original.invocableClone();
    GrantSource.Request request = source.request(call);
    return adapter.fromPublisher(
        adapter.isMultiValue()
            ? Flux.deferContextual(context -> subscribe(template, request, context))
            // Mono.from would cancel after the value, before the grant is checked and released.
            : Flux.deferContextual(context -> subscribe(template, request, context))
                .singleOrEmpty());
  }

  private Flux<Object> subscribe(
      ProxyMethodInvocation call, GrantSource.Request request, ContextView context) {
    // The key is the bean, so that two applications in one JVM do not share their scopes.
    List<GrantScope> outer =
        Objects.requireNonNull(context.getOrDefault(current, List.<GrantScope>of()));
    List<GrantScope> enclosing =
        Stream.concat(current.shareable().stream(), outer.stream()).toList();
    if (reads != null && !request.isNestedIn(enclosing)) {
      reads.beforeReactive(context.getOrDefault(FreshReads.REACTIVE_KEY, null), request.path());
    }
    return Flux.using(
        () -> {
          Observation parent = context.getOrDefault(OBSERVATION, null);
          try (Subscription scope = LockObservation.scope(parent)) {
            return request.acquireAsync(enclosing);
          }
        },
        acquired ->
            Mono.fromFuture(acquired, true)
                // The future completes on a callback thread, which must not run the method.
                .publishOn(Schedulers.boundedElastic())
                .flatMapMany(scope -> run(call, scope, scope.inside(enclosing))),
        GrantSource::withdraw);
  }

  private Flux<Object> run(ProxyMethodInvocation call, GrantScope scope, List<GrantScope> scopes) {
    CompletableFuture<Boolean> revoked = scope.revoked();
    return tasks
        .track(Flux.defer(() -> proceed(call, scope, scopes)), scope)
        .contextWrite(context -> context.put(current, scopes))
        .contextWrite(
            context -> {
              Observation parent =
                  LockObservation.parentOfWork(
                      scope.grant(), context.getOrDefault(OBSERVATION, null));
              return parent == null ? context : context.put(OBSERVATION, parent);
            })
        .takeUntilOther(revocation(scope))
        .concatWith(
            Mono.defer(
                () ->
                    revoked.isDone() || !scope.grant().isHeld()
                        ? Mono.error(scope.lost())
                        : Mono.empty()));
  }

  private Publisher<Object> proceed(
      ProxyMethodInvocation call, GrantScope scope, List<GrantScope> scopes) {
    try (Subscription interruptible = scope.interruptible(current.scopes())) {
      scope.requireHeld();
      Publisher<Object> work = adapter.toPublisher(current.proceed(call.invocableClone(), scopes));
      return ReactorSteps.onlyWait(work) ? work : untilItsEnd(work, scope);
    } catch (Throwable e) {
      return Mono.error(e);
    }
  }

  /** Keeps the scope while the work runs, also after the caller has cancelled. */
  private Flux<Object> untilItsEnd(Publisher<Object> work, GrantScope scope) {
    // Work under a lock may also finish during a shutdown. A leader's work can be endless.
    Mono<Boolean> stop =
        scope.grant() instanceof Term
            ? revocation(scope)
            : Mono.<Boolean>create(sink -> scope.grant().onLost(loss -> sink.success(true)))
                .publishOn(Schedulers.boundedElastic());
    return LateCancellation.of(
        tasks.track(Flux.from(work).takeUntilOther(stop), scope),
        adapter.isMultiValue(),
        () ->
            LOG.warn(
                "A cancelled call still holds {}, because its work has not ended. Give its remote"
                    + " calls timeouts, or let its Flux emit a heartbeat.",
                scope.grant()));
  }

  private static Mono<Boolean> revocation(GrantScope scope) {
    return Mono.fromFuture(scope.revoked(), true).publishOn(Schedulers.boundedElastic());
  }
}
