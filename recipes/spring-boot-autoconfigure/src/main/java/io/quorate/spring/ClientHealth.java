package io.quorate.spring;

import io.quorate.client.ConnectionState;
import io.quorate.client.QuorateClient;
import io.quorate.data.internal.Zxid;
import io.quorate.spring.internal.ProblemSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What a health indicator says of the client; asks no server, so it never waits.
 *
 * @param status UP while the client is connected, and otherwise UNKNOWN. DOWN would make a load
 *     balancer remove all healthy applications during an outage of the servers
 * @param details the state, the connection with its errors, and the server and the session if there
 *     are any. Problems, such as a rejected configuration, do not change the status
 */
record ClientHealth(String status, Map<String, Object> details) {

  static ClientHealth of(QuorateClient client, List<ProblemSource> sources) {
    Map<String, Object> details = new LinkedHashMap<>();
    String status = client.state() == ConnectionState.CONNECTED ? "UP" : "UNKNOWN";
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
