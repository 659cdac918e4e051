package io.quorate.spring.discovery;

import io.quorate.recipes.discovery.Instance;
import java.io.IOException;
import java.net.URI;
import org.springframework.core.Ordered;
import org.springframework.http.HttpRequest;
import org.springframework.http.client.ClientHttpRequestExecution;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.http.client.support.HttpRequestWrapper;

/**
 * Lets a {@code RestClient} or {@code RestTemplate} call services by name. Inject this bean.
 * Thread-safe.
 *
 * <pre>{@code
 * RestClient pay = RestClient.builder().baseUrl("http://pay").requestInterceptor(balancer).build();
 * }</pre>
 *
 * <p>An idempotent call that fails goes to another instance. If no instance takes calls, it throws
 * {@code NoInstanceException}. Add this interceptor last, because Spring 6 does not call the later
 * ones again for the second instance.
 */
public final class LoadBalancingInterceptor implements ClientHttpRequestInterceptor, Ordered {
  private final Services services;

  LoadBalancingInterceptor(Services services) {
    this.services = services;
  }

  @Override
  public ClientHttpResponse intercept(
      HttpRequest request, byte[] body, ClientHttpRequestExecution execution) throws IOException {
    ServiceCall call =
        services
            .load(ServiceUrls.serviceOf(request.getURI()))
            .join()
            .call(ServiceCall.isIdempotent(request.getMethod().name()));
    return new CountedResponse(
        call,
        call.send(
            instance -> CountedResponse.answer(execution.execute(at(instance, request), body))));
  }

  private static HttpRequest at(Instance instance, HttpRequest request) {
    URI url = ServiceUrls.at(instance, request.getURI());
    return new HttpRequestWrapper(request) {
      @Override
      public URI getURI() {
        return url;
      }
    };
  }

  @Override
  public int getOrder() {
    return Ordered.LOWEST_PRECEDENCE;
  }
}
