package io.quorate.spring.discovery;

import io.quorate.recipes.discovery.Instance;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Makes the attempts of a {@link ServiceCall} without blocking. */
final class ReactiveCalls {
  private ReactiveCalls() {}

  /** Continues on a thread that is not a callback thread of the client. */
  static <T> Mono<T> await(Supplier<CompletableFuture<T>> start) {
    return Mono.defer(
        () -> {
          CompletableFuture<T> result = start.get();
          return result.isDone()
              ? Mono.fromFuture(result)
              : Mono.fromFuture(result, true).publishOn(Schedulers.boundedElastic());
        });
  }

  /** Like {@link ServiceCall#send}. Subscribe once. */
  static <T> Mono<T> send(
      ServiceCall call, Function<Instance, Mono<ServiceCall.Answer<T>>> sender) {
    AtomicBoolean answered = new AtomicBoolean();
    Mono<Boolean> probe = call.needsProbe() ? decide(call::skipUnreachable) : Mono.just(true);
    return probe
        .flatMap(done -> attempt(call, sender))
        .doOnNext(response -> answered.set(true))
        .doFinally(
            signal -> {
              if (!answered.get()) {
                call.close();
              }
            });
  }

  private static <T> Mono<T> attempt(
      ServiceCall call, Function<Instance, Mono<ServiceCall.Answer<T>>> sender) {
    Mono<T> retry = Mono.defer(() -> attempt(call, sender));
    // The next step is a value until the last line, so that a retry's failure is not counted twice.
    return Mono.defer(() -> sender.apply(call.instance()))
        .map(answer -> after(call, answer, retry))
        .onErrorResume(
            failure ->
                decide(() -> call.retriesAfter(failure))
                    .map(moved -> moved ? retry : Mono.<T>error(failure)))
        .flatMap(step -> step);
  }

  private static <T> Mono<T> after(ServiceCall call, ServiceCall.Answer<T> answer, Mono<T> retry) {
    Mono<T> response = Mono.just(answer.response());
    return call.wantsRetryAfter(answer.status())
        ? decide(call::moveOn)
            .doOnCancel(answer.discard())
            .flatMap(moved -> moved ? retry.doFirst(answer.discard()) : response)
        : response;
  }

  private static Mono<Boolean> decide(Supplier<Boolean> blocking) {
    return Mono.fromSupplier(blocking).subscribeOn(Schedulers.boundedElastic());
  }
}
