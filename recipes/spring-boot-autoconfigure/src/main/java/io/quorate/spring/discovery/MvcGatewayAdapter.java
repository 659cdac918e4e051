package io.quorate.spring.discovery;

import jakarta.servlet.ServletRequestEvent;
import jakarta.servlet.ServletRequestListener;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cloud.gateway.server.mvc.common.MvcUtils;
import org.springframework.cloud.gateway.server.mvc.handler.ProxyExchange;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.web.servlet.function.ServerRequest;
import org.springframework.web.servlet.function.ServerResponse;

/** Counts and retries the calls of Spring Cloud Gateway on Web MVC. */
record MvcGatewayAdapter(ProxyExchange http) implements ProxyExchange {
  /** The attribute of a servlet request that holds its {@link Calls}. */
  static final String ATTRIBUTE = "io.quorate.spring.discovery.calls";

  /** Filters copy the attributes, and a Retry filter makes several calls. */
  private record Calls(List<ServiceCall> open) {}

  @Override
  public ProxyExchange.RequestBuilder request(ServerRequest request) {
    return http.request(request);
  }

  @Override
  public ServerResponse exchange(ProxyExchange.Request request) {
    ServerRequest incoming = request.getServerRequest();
    if (!(incoming.attributes().remove(Chosen.ATTRIBUTE) instanceof Chosen chosen)
        || !(incoming.attributes().get(ATTRIBUTE) instanceof Calls calls)) {
      return http.exchange(request);
    }
    ServiceCall call =
        chosen.call(
            ServiceCall.isRepeatable(request.getMethod(), incoming.headers().asHttpHeaders()));
    calls.open().add(call);
    try {
      return call.send(instance -> send(request, chosen.at(instance, request.getUri())));
    } catch (IOException e) {
      throw e.getCause() instanceof RuntimeException original
          ? original
          : new UncheckedIOException(e);
    }
  }

  private ServiceCall.Answer<ServerResponse> send(ProxyExchange.Request request, URI url)
      throws IOException {
    ServerRequest incoming = request.getServerRequest();
    ProxyExchange.RequestBuilder attempt =
        http.request(incoming).method(request.getMethod()).uri(url).headers(request.getHeaders());
    request.getResponseConsumers().forEach(attempt::responseConsumer);
    ServerResponse response;
    try {
      response = http.exchange(attempt.build());
    } catch (RuntimeException e) {
      if (Failure.of(e) == Failure.OTHER) {
        throw e;
      }
      throw new IOException(e); // The gateway reports network errors as unchecked exceptions.
    }
    return new ServiceCall.Answer<>(
        response,
        response.statusCode().value(),
        () -> {
          if (incoming.attributes().get(MvcUtils.CLIENT_RESPONSE_ATTR)
              instanceof ClientHttpResponse unread) {
            unread.close();
          }
        });
  }

  static final class Installer implements BeanPostProcessor {
    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
      return bean instanceof ProxyExchange exchange ? new MvcGatewayAdapter(exchange) : bean;
    }
  }

  /** Closes the calls when the gateway has forwarded the whole response. */
  static final class Closer implements ServletRequestListener {
    @Override
    public void requestInitialized(ServletRequestEvent event) {
      event.getServletRequest().setAttribute(ATTRIBUTE, new Calls(new CopyOnWriteArrayList<>()));
    }

    @Override
    public void requestDestroyed(ServletRequestEvent event) {
      if (event.getServletRequest().getAttribute(ATTRIBUTE) instanceof Calls calls) {
        calls.open().forEach(ServiceCall::close);
      }
    }
  }
}
