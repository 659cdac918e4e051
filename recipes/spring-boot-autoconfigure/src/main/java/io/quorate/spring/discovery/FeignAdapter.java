package io.quorate.spring.discovery;

import feign.Client;
import feign.Request;
import feign.Response;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.LoadBalancedRetryFactory;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.cloud.openfeign.loadbalancer.FeignBlockingLoadBalancerClient;
import org.springframework.cloud.openfeign.loadbalancer.LoadBalancerFeignRequestTransformer;
import org.springframework.cloud.openfeign.loadbalancer.RetryableFeignBlockingLoadBalancerClient;

/** Counts and retries Feign's calls, between Spring Cloud's load balancing and the HTTP client. */
final class FeignAdapter implements Client, LoadBalancerFeignRequestTransformer {
  private final Client http;

  /** Feign's requests have no attributes. Spring Cloud sends each right after transforming it. */
  @SuppressWarnings("ThreadLocalUsage") // There is one adapter for each client bean.
  private final ThreadLocal<ServiceInstance> choice = new ThreadLocal<>();

  private FeignAdapter(Client http) {
    this.http = http;
  }

  /**
   * Rebuilds Spring Cloud's client. The class stays, because clients with a fixed URL unwrap it.
   */
  record Installer(BeanFactory beans) implements BeanPostProcessor {
    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
      if (bean.getClass() == FeignBlockingLoadBalancerClient.class) {
        FeignAdapter adapter =
            new FeignAdapter(((FeignBlockingLoadBalancerClient) bean).getDelegate());
        return new FeignBlockingLoadBalancerClient(
            adapter,
            beans.getBean(LoadBalancerClient.class),
            beans.getBean(LoadBalancerClientFactory.class),
            transformers(adapter));
      }
      if (bean.getClass() == RetryableFeignBlockingLoadBalancerClient.class) {
        FeignAdapter adapter =
            new FeignAdapter(((RetryableFeignBlockingLoadBalancerClient) bean).getDelegate());
        return new RetryableFeignBlockingLoadBalancerClient(
            adapter,
            beans.getBean(LoadBalancerClient.class),
            beans.getBean(LoadBalancedRetryFactory.class),
            beans.getBean(LoadBalancerClientFactory.class),
            transformers(adapter));
      }
      return bean;
    }

    private List<LoadBalancerFeignRequestTransformer> transformers(FeignAdapter last) {
      return Stream.concat(
              beans.getBeanProvider(LoadBalancerFeignRequestTransformer.class).orderedStream(),
              Stream.of(last))
          .toList();
    }
  }

  @Override
  public Request transformRequest(Request request, ServiceInstance instance) {
    choice.set(instance);
    return request;
  }

  @Override
  public Response execute(Request request, Request.Options options) throws IOException {
    ServiceInstance instance = choice.get();
    choice.remove();
    if (!(instance instanceof Chosen chosen)) {
      return http.execute(request, options);
    }
    ServiceCall call = chosen.call(ServiceCall.isIdempotent(request.httpMethod().name()));
    Response response =
        call.send(
            each -> {
              Response answer =
                  http.execute(at(chosen.at(each, URI.create(request.url())), request), options);
              return new ServiceCall.Answer<>(answer, answer.status(), answer::close);
            });
    Response.Body body = response.body();
    if (body == null || body.isRepeatable()) {
      call.close();
      return response;
    }
    call.closeIfUnread();
    InputStream stream =
        new FilterInputStream(body.asInputStream()) {
          @Override
          public void close() {
            response.close();
          }
        };
    return response.toBuilder().body(call.closeAfter(stream), body.length()).build();
  }

  private static Request at(URI url, Request request) {
    return Request.create(
        request.httpMethod(),
        url.toString(),
        request.headers(),
        request.body(),
        request.charset(),
        request.requestTemplate());
  }
}
