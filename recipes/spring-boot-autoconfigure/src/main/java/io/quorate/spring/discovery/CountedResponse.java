package io.quorate.spring.discovery;

import java.io.IOException;
import java.io.InputStream;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.client.ClientHttpResponse;

/**
 * A response of a {@code RestClient} or {@code RestTemplate} that keeps its call open until it is
 * read.
 */
record CountedResponse(ServiceCall call, ClientHttpResponse response)
    implements ClientHttpResponse {
  CountedResponse {
    call.closeIfUnread();
  }

  /** Waits for the status, because some clients read the answer only on demand. */
  static ServiceCall.Answer<ClientHttpResponse> answer(ClientHttpResponse response)
      throws IOException {
    return new ServiceCall.Answer<>(response, response.getStatusCode().value(), response::close);
  }

  @Override
  public HttpStatusCode getStatusCode() throws IOException {
    return response.getStatusCode();
  }

  @Override
  public String getStatusText() throws IOException {
    return response.getStatusText();
  }

  @Override
  public HttpHeaders getHeaders() {
    return response.getHeaders();
  }

  @Override
  public InputStream getBody() throws IOException {
    return call.closeAfter(response.getBody());
  }

  @Override
  public void close() {
    try (call) {
      response.close();
    }
  }
}
