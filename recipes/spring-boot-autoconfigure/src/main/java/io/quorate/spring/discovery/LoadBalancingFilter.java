package io.quorate.spring.discovery;

import io.quorate.recipes.discovery.Instance;
import java.net.URI;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFilterFunction;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Lets a {@code WebClient} call services by name. Inject this bean. Thread-safe.
 *
 * <pre>{@code
 * WebClient pay = WebClient.builder().baseUrl("http://pay").filter(balancer).build();
 * }</pre>
 *
 * <p>A call that cannot connect goes to another instance. If no instance takes calls, it fails with
 * {@code NoInstanceException}. It never blocks.
 */
public final class LoadBalancingFilter implements ExchangeFilterFunction {
  private final Balancer balancer;

  LoadBalancingFilter(Balancer balancer) {
    this.balancer = balancer;
  }

  @Override
  public Mono<ClientResponse> filter(ClientRequest request, ExchangeFunction next) {
    return filter(request, next, Balancer::at);
  }

  /**
   * @param address returns the URL of a call at one instance
   */
  Mono<ClientResponse> filter(
      ClientRequest request, ExchangeFunction next, BiFunction<Instance, URI, URI> address) {
    String service = Balancer.serviceOf(request.url());
    Function<Instance, Mono<ClientResponse>> sender =
        instance ->
            next.exchange(
                ClientRequest.from(request).url(address.apply(instance, request.url())).build());
    return loaded(balancer, service)
        .flatMap(
            loaded -> {
              Balancer.Call call = balancer.new Call(service, request.method().name());
              return attempt(call, call.first(), sender);
            });
  }

  /** Continues on a thread that is not a callback thread of the client. */
  static Mono<Boolean> loaded(Balancer balancer, String service) {
    return Mono.defer(
        () -> {
          CompletableFuture<Boolean> loaded = balancer.loaded(service);
          return loaded.isDone()
              ? Mono.just(true)
              : Mono.fromFuture(loaded).publishOn(Schedulers.boundedElastic());
        });
  }

  private static Mono<ClientResponse> attempt(
      Balancer.Call call, Balancer.Target target, Function<Instance, Mono<ClientResponse>> sender) {
    return Mono.defer(() -> sender.apply(target.instance()))
        .onErrorResume(
            failure ->
                Mono.defer(
                        () -> {
                          Balancer.Target other = call.after(target, failure);
                          return other == null ? Mono.error(failure) : attempt(call, other, sender);
                        })
                    .subscribeOn(Schedulers.boundedElastic()))
        .doFinally(signal -> target.close());
  }
}
