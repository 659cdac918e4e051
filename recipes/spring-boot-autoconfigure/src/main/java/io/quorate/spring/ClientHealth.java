package io.quorate.spring;

import io.quorate.client.QuorateClient;
import io.quorate.data.Zxid;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What a health indicator says of the client; asks no server, so it never waits.
 *
 * @param status one of Spring's codes. UNKNOWN while no server answers but the session may live,
 *     which is for less than the session timeout: a short reconnect is no reason to take an
 *     application out of service. DOWN while there is no session, also before the first one
 * @param details the state, the connection with its errors, and the server and the session if there
 *     are any. Problems, such as a rejected configuration, do not change the status
 */
record ClientHealth(String status, Map<String, Object> details) {

  static ClientHealth of(QuorateClient client, List<ProblemSource> sources) {
    Map<String, Object> details = new LinkedHashMap<>();
    String status =
        switch (client.state()) {
          case CONNECTED -> "UP";
          case SUSPENDED -> client.sessionId() == 0 ? "DOWN" : "UNKNOWN";
          case LOST -> "DOWN";
        };
    details.put("state", client.state().name());
    details.put("connection", client.describeConnection());
    client.server().ifPresent(server -> details.put("server", server));
    long session = client.sessionId();
    if (session != 0) {
      details.put("session", Zxid.format(session));
    }
    List<String> problems = ProblemSource.problems(sources);
    if (!problems.isEmpty()) {
      details.put("problems", problems);
    }
    return new ClientHealth(status, details);
  }
}
