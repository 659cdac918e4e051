package io.quorate.spring.discovery;

import java.util.function.Supplier;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancedExchangeFilterFunction;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFilterFunction;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import reactor.core.publisher.Mono;

/**
 * Counts and retries the calls of a {@code @LoadBalanced} {@code WebClient}, after Spring Cloud's
 * filter.
 */
record WebClientAdapter(Supplier<? extends ExchangeFilterFunction> cloud)
    implements LoadBalancedExchangeFilterFunction {
  static ClientRequest withChoice(ClientRequest request, ServiceInstance instance) {
    return ClientRequest.from(request).attribute(Chosen.ATTRIBUTE, instance).build();
  }

  @Override
  public Mono<ClientResponse> filter(ClientRequest request, ExchangeFunction next) {
    return cloud.get().filter(request, balanced -> Mono.defer(() -> exchange(balanced, next)));
  }

  private static Mono<ClientResponse> exchange(ClientRequest request, ExchangeFunction next) {
    return request.attributes().get(Chosen.ATTRIBUTE) instanceof Chosen chosen
        ? LoadBalancingFilter.exchange(
            chosen.call(LoadBalancingFilter.isRepeatable(request)), request, next, chosen::at)
        : next.exchange(request);
  }
}
