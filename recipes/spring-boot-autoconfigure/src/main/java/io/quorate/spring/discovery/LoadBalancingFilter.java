package io.quorate.spring.discovery;

import io.quorate.recipes.discovery.Instance;
import java.net.URI;
import java.util.function.BiFunction;
import org.springframework.web.reactive.function.BodyInserters;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFilterFunction;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import reactor.core.publisher.Mono;

/**
 * Lets a {@code WebClient} call services by name. Inject this bean. Thread-safe.
 *
 * <pre>{@code
 * WebClient pay = WebClient.builder().baseUrl("http://pay").filter(balancer).build();
 * }</pre>
 *
 * <p>An idempotent call that fails goes to another instance. If no instance takes calls, it fails
 * with {@code NoInstanceException}. It never blocks.
 */
public final class LoadBalancingFilter implements ExchangeFilterFunction {
  private final Services services;

  LoadBalancingFilter(Services services) {
    this.services = services;
  }

  @Override
  public Mono<ClientResponse> filter(ClientRequest request, ExchangeFunction next) {
    return ReactiveCalls.await(() -> services.load(ServiceUrls.serviceOf(request.url())))
        .flatMap(
            service ->
                exchange(service.call(isRepeatable(request)), request, next, ServiceUrls::at));
  }

  /** A body can be a stream that a second subscription would find empty. */
  static boolean isRepeatable(ClientRequest request) {
    return ServiceCall.isIdempotent(request.method().name())
        && request.body().equals(BodyInserters.empty());
  }

  /**
   * @param address returns the URL of a call at one instance
   */
  static Mono<ClientResponse> exchange(
      ServiceCall call,
      ClientRequest request,
      ExchangeFunction next,
      BiFunction<Instance, URI, URI> address) {
    return ReactiveCalls.send(
            call,
            instance ->
                next.exchange(
                        ClientRequest.from(request)
                            .url(address.apply(instance, request.url()))
                            .build())
                    .map(LoadBalancingFilter::answer))
        .map(response -> counted(call, response));
  }

  private static ServiceCall.Answer<ClientResponse> answer(ClientResponse response) {
    return new ServiceCall.Answer<>(
        response,
        response.statusCode().value(),
        () -> response.releaseBody().onErrorComplete().subscribe());
  }

  private static ClientResponse counted(ServiceCall call, ClientResponse response) {
    call.closeIfUnread();
    return response
        .mutate()
        .body(body -> body.doFirst(call::reading).doFinally(signal -> call.close()))
        .build();
  }
}
