package io.quorate.spring.discovery;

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
 * <p>A call that cannot connect goes to another instance. If no instance takes calls, it throws
 * {@code NoInstanceException}. Add this interceptor last, because Spring 6 does not call the later
 * ones again for the second instance.
 */
public final class LoadBalancingInterceptor implements ClientHttpRequestInterceptor, Ordered {
  private final Balancer balancer;

  LoadBalancingInterceptor(Balancer balancer) {
    this.balancer = balancer;
  }

  @Override
  public ClientHttpResponse intercept(
      HttpRequest request, byte[] body, ClientHttpRequestExecution execution) throws IOException {
    return balancer.call(
        Balancer.serviceOf(request.getURI()),
        request.getMethod().name(),
        instance -> {
          URI url = Balancer.at(instance, request.getURI());
          ClientHttpResponse response =
              execution.execute(
                  new HttpRequestWrapper(request) {
                    @Override
                    public URI getURI() {
                      return url;
                    }
                  },
                  body);
          response.getStatusCode(); // Some clients read the answer only now.
          return response;
        });
  }

  @Override
  public int getOrder() {
    return Ordered.LOWEST_PRECEDENCE;
  }
}
