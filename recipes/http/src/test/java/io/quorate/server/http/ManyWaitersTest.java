package io.quorate.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.recipes.lock.DistributedLock;
import java.lang.management.ManagementFactory;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Waiting requests cost a socket each, and no thread. */
@Tag("slow")
class ManyWaitersTest extends HttpFixture {
  private static final int POLLS = 4_000;
  private static final int LOCK_WAITERS = 1_000;

  @Test
  void fiveThousandRequests_waitWithoutThreads_whileOthersAreServed() throws Exception {
    Caller http = start(1);
    DistributedLock other = java("other").lock("/other");
    String lease = http.lease();
    Caller.Reply held = http.acquire("/busy", lease, "holder", 0);
    int threads = ManagementFactory.getThreadMXBean().getThreadCount();

    List<Socket> polls = new ArrayList<>();
    for (int i = 0; i < POLLS; i++) {
      polls.add(raw(1, "GET /v1/config?path=/config&after=0&waitMillis=600000 HTTP/1.0\r\n\r\n"));
    }
    RawConnection connection = closing(new RawConnection(http.port));
    Call create = Operation.of("createLease").with(Map.of("ttlMillis", 60_000));
    List<String> waiters = new ArrayList<>();
    for (int i = 0; i < LOCK_WAITERS; i++) {
      waiters.add(connection.ask(create).text("lease"));
      String body =
          Caller.json(
              "path", "/busy", "lease", waiters.get(i), "owner", "o", "waitMillis", 600_000);
      raw(1, rawPost("locks/acquire", "", body));
    }
    awaitWaiters(http, "/busy", LOCK_WAITERS);

    // The clients of this test have pools.
    assertThat(ManagementFactory.getThreadMXBean().getThreadCount()).isLessThan(threads + 50);
    other.acquire(Duration.ofSeconds(50)).close();
    http.post("config/set", "path", "/config", "value", "new").ok();
    for (Socket poll : polls) {
      assertThat(poll.getInputStream().readAllBytes()).asString().contains("\"value\":\"new\"");
    }
    waiters.forEach(this::expire);
    awaitWaiters(http, "/busy", 0);
    http.about("locks/renew", lease, held).ok();
  }
}
