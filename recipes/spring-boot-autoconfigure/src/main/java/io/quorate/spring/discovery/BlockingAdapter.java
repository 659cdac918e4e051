package io.quorate.spring.discovery;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRequest;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.RequestData;
import org.springframework.cloud.client.loadbalancer.RequestDataContext;
import org.springframework.cloud.loadbalancer.blocking.client.BlockingLoadBalancerClient;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.http.client.ClientHttpResponse;

/**
 * Counts and retries the calls of a {@code @LoadBalanced} {@code RestClient} or {@code
 * RestTemplate}.
 */
final class BlockingAdapter extends BlockingLoadBalancerClient {
  BlockingAdapter(LoadBalancerClientFactory factory) {
    super(factory);
  }

  @Override
  public <T> @Nullable ServiceInstance choose(String service, Request<T> request) {
    ServiceInstance instance = super.choose(service, request);
    RequestData http = httpOf(request);
    // The MVC gateway passes on only the address of the choice, and these attributes.
    if (instance != null
        && http != null
        && http.getAttributes() != null
        && http.getAttributes().containsKey(MvcGatewayAdapter.ATTRIBUTE)) {
      http.getAttributes().put(Chosen.ATTRIBUTE, instance);
    }
    return instance;
  }

  @Override
  @SuppressWarnings("unchecked") // Spring Cloud's interceptors ask for a ClientHttpResponse.
  public <T> T execute(String service, ServiceInstance instance, LoadBalancerRequest<T> request)
      throws IOException {
    if (!(instance instanceof Chosen chosen)) {
      return super.execute(service, instance, request);
    }
    RequestData http = httpOf(request);
    ServiceCall call =
        chosen.call(http != null && ServiceCall.isIdempotent(http.getHttpMethod().name()));
    T result =
        call.send(
            each -> {
              T answer = super.execute(service, new CloudInstance(service, each), request);
              return answer instanceof ClientHttpResponse response
                  ? (ServiceCall.Answer<T>) CountedResponse.answer(response)
                  : new ServiceCall.Answer<>(answer, 200, () -> {});
            });
    if (http != null && result instanceof ClientHttpResponse response) {
      return (T) new CountedResponse(call, response);
    }
    call.close();
    return result;
  }

  private static @Nullable RequestData httpOf(Object request) {
    return request instanceof Request<?> balanced
            && balanced.getContext() instanceof RequestDataContext context
        ? context.getClientRequest()
        : null;
  }
}
