package io.quorate.spring.discovery;

import static org.springframework.cloud.gateway.support.ServerWebExchangeUtils.CLIENT_RESPONSE_CONN_ATTR;
import static org.springframework.cloud.gateway.support.ServerWebExchangeUtils.GATEWAY_LOADBALANCER_RESPONSE_ATTR;
import static org.springframework.cloud.gateway.support.ServerWebExchangeUtils.GATEWAY_REQUEST_URL_ATTR;

import java.net.URI;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.DefaultResponse;
import org.springframework.cloud.client.loadbalancer.Response;
import org.springframework.cloud.gateway.filter.GatewayFilterChain;
import org.springframework.cloud.gateway.filter.GlobalFilter;
import org.springframework.cloud.gateway.filter.ReactiveLoadBalancerClientFilter;
import org.springframework.cloud.gateway.support.ServerWebExchangeUtils;
import org.springframework.core.Ordered;
import org.springframework.http.HttpStatusCode;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/**
 * Counts and retries the calls of Spring Cloud Gateway on WebFlux, after its load balancer filter.
 */
final class GatewayAdapter implements GlobalFilter, Ordered {
  private static final String CALL = ServiceCall.class.getName();

  @Override
  public Mono<Void> filter(ServerWebExchange exchange, GatewayFilterChain chain) {
    Response<ServiceInstance> choice = exchange.getAttribute(GATEWAY_LOADBALANCER_RESPONSE_ATTR);
    URI url = exchange.getAttribute(GATEWAY_REQUEST_URL_ATTR);
    // A WebSocket would hold up each drain.
    if (choice == null
        || !(choice.getServer() instanceof Chosen chosen)
        || url == null
        || ServerWebExchangeUtils.isAlreadyRouted(exchange)
        || "websocket".equalsIgnoreCase(exchange.getRequest().getHeaders().getUpgrade())) {
      return chain.filter(exchange);
    }
    close(exchange); // A Retry filter of the route comes here several times.
    ServiceCall call =
        chosen.call(
            ServiceCall.isRepeatable(
                exchange.getRequest().getMethod(), exchange.getRequest().getHeaders()));
    exchange.getAttributes().put(CALL, call);
    return ReactiveCalls.send(
            call,
            instance -> {
              ServerWebExchangeUtils.removeAlreadyRouted(exchange);
              exchange.getAttributes().put(GATEWAY_REQUEST_URL_ATTR, chosen.at(instance, url));
              // The route of a circuit breaker's fallback must not find the choice again.
              exchange
                  .getAttributes()
                  .put(
                      GATEWAY_LOADBALANCER_RESPONSE_ATTR,
                      new DefaultResponse(new CloudInstance(chosen.getServiceId(), instance)));
              return chain.filter(exchange).then(Mono.fromSupplier(() -> answer(exchange)));
            })
        .then();
  }

  private static ServiceCall.Answer<ServerWebExchange> answer(ServerWebExchange exchange) {
    HttpStatusCode status = exchange.getResponse().getStatusCode();
    // If a later filter has written the response, the status is not that of the instance.
    return new ServiceCall.Answer<>(
        exchange,
        status == null || exchange.getResponse().isCommitted() ? 200 : status.value(),
        () -> discard(exchange));
  }

  private static void discard(ServerWebExchange exchange) {
    if (exchange.getAttributes().remove(CLIENT_RESPONSE_CONN_ATTR)
        instanceof Disposable connection) {
      connection.dispose();
    }
    ServerWebExchangeUtils.reset(exchange);
  }

  private static void close(ServerWebExchange exchange) {
    if (exchange.getAttributes().remove(CALL) instanceof ServiceCall call) {
      call.close();
    }
  }

  @Override
  public int getOrder() {
    return ReactiveLoadBalancerClientFilter.LOAD_BALANCER_CLIENT_FILTER_ORDER + 1;
  }

  /** Closes the call when the gateway has forwarded the whole response. */
  static final class Closer implements GlobalFilter, Ordered {
    @Override
    public Mono<Void> filter(ServerWebExchange exchange, GatewayFilterChain chain) {
      return chain.filter(exchange).doFinally(signal -> close(exchange));
    }

    @Override
    public int getOrder() {
      return HIGHEST_PRECEDENCE;
    }
  }
}
