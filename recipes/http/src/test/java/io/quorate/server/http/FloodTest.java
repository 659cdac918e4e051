package io.quorate.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.cumulative.CumulativeCounter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The request of a bystander overtakes the flood of another user.
 *
 * <p>The server counts each request on its HTTP thread. The tests use that moment to record the
 * order, and to send bytes while the thread does nothing else. So no result depends on time.
 */
@Tag("slow")
class FloodTest extends HttpFixture {
  private static final int FLOOD = 400;
  private static final Call BYSTANDER = new Call("GET", "/v1/openapi.json", "", "");
  private static final Call UNKNOWN = flooding("GET", "/", "");
  private static final Call POLL =
      flooding("GET", "/v1/config?path=/config&after=0&waitMillis=" + LONG_WAIT, "");

  /** The operations of the requests that have ended, in their order. */
  private final List<String> ended = new CopyOnWriteArrayList<>();

  /** Runs once on the HTTP thread, when the next request with this operation ends. */
  private final Map<String, Step> atNext = new ConcurrentHashMap<>();

  private final List<RawConnection> crowd = new ArrayList<>();
  private Caller http;
  private RawConnection bystander;

  private interface Step {
    void run() throws IOException;
  }

  /** With the header of a proxy, the server sees another user than the bystander. */
  private static Call flooding(String method, String target, String body) {
    return new Call(method, target, "Via: 1.1 flood\r\n", body);
  }

  @Override
  MeterRegistry newMeters() {
    return new SimpleMeterRegistry() {
      @Override
      protected Counter newCounter(Meter.Id id) {
        return new CumulativeCounter(id) {
          @Override
          public void increment(double amount) {
            if (id.getName().equals("quorate.server.http.requests")) {
              onEnd(String.valueOf(id.getTag("operation")));
            }
          }
        };
      }
    };
  }

  private void onEnd(String operation) {
    ended.add(operation);
    Step step = atNext.remove(operation);
    try {
      if (step != null) {
        step.run();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @BeforeEach
  void startServer() throws IOException {
    http = start(1);
    bystander = connect();
  }

  @Test
  void longHeadersOnManyConnections() throws IOException {
    gather(FLOOD);
    byte[] request = UNKNOWN.header("a", "b\r\na: b".repeat(300)).bytes();

    atOnce(
        () -> {
          sendAll(i -> request);
          bystander.send(BYSTANDER.bytes());
        });

    assertOvertakes("unknown");
  }

  @Test
  void shortRequestsOnManyConnections() throws IOException {
    bystander.send(BYSTANDER.bytes());
    assertThat(bystander.read().status()).isEqualTo(200);
    gather(FLOOD);

    atOnce(
        () -> {
          sendAll(i -> UNKNOWN.bytes());
          bystander.send(BYSTANDER.bytes());
        });

    assertOvertakes("unknown");
  }

  @Test
  void pipelines() throws IOException {
    gather(4);
    byte[] requests = bytes("GET / HTTP/1.1\r\nVia: 1.1 flood\r\n\r\n".repeat(FLOOD / 4));
    sendBystanderAfterFirst("unknown");

    atOnce(() -> sendAll(i -> requests));

    assertOvertakes("unknown");
  }

  @Test
  void changeThatWakesManyFollowers() throws IOException {
    follow();
    sendBystanderAfterFirst("getConfig");

    http.post("config/set", "path", "/config", "value", "new").ok();

    assertOvertakes("getConfig");
  }

  @Test
  void followersThatLeaveTogether() throws IOException {
    follow();
    sendBystanderAfterFirst("getConfig");

    atOnce(this::abortAll);

    assertOvertakes("getConfig");
  }

  /** Input waits for its turn, so the end of the connection can arrive before it is decoded. */
  @Test
  void releaseOfAClientThatLeavesAtOnce_takesEffect() throws IOException {
    String lease = http.lease();
    String token = http.acquire("/lock", lease, "holder", 0).text("fencingToken");
    String body = Caller.json("path", "/lock", "lease", lease, "fencingToken", token);

    atOnce(
        () -> {
          bystander.send(new Call("POST", "/v1/locks/release", "", body).bytes());
          bystander.close();
        });

    // The renewals keep the lease from ending, which would also free the lock.
    Await.until(
        "the release",
        () -> http.post("leases/renew", "lease", lease).code().equals("lease-ended"));
  }

  /** Returns a connection that the HTTP thread has taken over. */
  private RawConnection connect() throws IOException {
    RawConnection connection = closing(new RawConnection(http.port));
    connection.send(UNKNOWN.bytes());
    assertThat(connection.read().status()).isEqualTo(404);
    return connection;
  }

  private void gather(int connections) throws IOException {
    for (int i = 0; i < connections; i++) {
      crowd.add(connect());
    }
    ended.clear();
  }

  private void follow() throws IOException {
    gather(FLOOD);
    sendAll(i -> POLL.bytes());
    for (int step = 0; step < 3; step++) { // each one comes after a step of all polls
      http.with("Via", "1.1 flood").get("znodes?path=/").ok();
    }
  }

  private void sendAll(IntFunction<byte[]> bytes) throws IOException {
    for (int i = 0; i < crowd.size(); i++) {
      crowd.get(i).send(bytes.apply(i));
    }
  }

  private void abortAll() throws IOException {
    for (RawConnection each : crowd) {
      each.abort();
    }
  }

  /** The HTTP thread finds all effects of the step in one round of its sockets. */
  private void atOnce(Step step) {
    atNext.put("getServices", step);
    http.get("services").ok();
  }

  private void sendBystanderAfterFirst(String operation) {
    ended.clear();
    atNext.put(operation, () -> bystander.send(BYSTANDER.bytes()));
  }

  private void assertOvertakes(String operation) throws IOException {
    assertThat(bystander.read().status()).isEqualTo(200);
    long before =
        ended.stream()
            .takeWhile(each -> !each.equals("getDescription"))
            .filter(operation::equals)
            .count();
    assertThat(before).as("requests that ended before the bystander's").isLessThan(FLOOD / 2);
    Await.until(
        "the end of the flood", () -> ended.stream().filter(operation::equals).count() == FLOOD);
  }
}
