package io.quorate.client.session;

import io.quorate.data.internal.Credential;
import java.util.List;

/**
 * The configuration of a session machine.
 *
 * @param servers the addresses of the servers, at least one
 * @param timeoutMillis the requested session timeout
 * @param clientName the name that others see while this client holds a lock
 * @param credentials presented on every connection, in this order
 */
public record SessionConfig(
    List<String> servers, long timeoutMillis, String clientName, List<Credential> credentials) {
  public SessionConfig {
    servers = List.copyOf(servers);
    credentials = List.copyOf(credentials);
  }
}
