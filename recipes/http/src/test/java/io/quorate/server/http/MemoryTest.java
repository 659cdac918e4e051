package io.quorate.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.data.CreateMode;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Small requests that need much heap. {@code AdversaryTest} measures that of connections. */
@Tag("slow")
class MemoryTest extends HttpFixture {
  private static final String SMALL_BUDGET = "32MiB";

  @Test
  void readOfManyLongNames_isRefused() throws InterruptedException {
    Caller http = start(1, "limits.memory.budget", SMALL_BUDGET);
    QuorateClient client = java("java").client();
    client.create("/s", null);
    client.create("/s/a", null);
    for (int i = 0; i < 100; i++) {
      client.create("/s/a/" + "n".repeat(60_000) + "-lock-%010d".formatted(i), null);
    }

    assertRefused(
        http,
        "locks?path=/s/a",
        "elections?path=/s/a&after=0",
        "services?root=/s/a",
        "services/instances?root=/s&service=a",
        "services/prometheus?root=/s");
    assertThat(http.acquire("/s/a", http.lease(), "me", 0).detail()).contains("is queued");
    assertThat(http.get("znodes/children?path=/s/a").text("more")).isEqualTo("true");
  }

  @Test
  void renewal_succeeds_evenIfTheQueueIsTooLargeToRead() throws InterruptedException {
    Caller http = start(1, "limits.memory.budget", SMALL_BUDGET);
    QuorateClient client = java("java").client();
    String lease = http.lease();
    Caller.Reply grant = http.acquire("/a", lease, "me", 0);
    for (int i = 1; i <= 100; i++) {
      client.create("/a/" + "n".repeat(60_000) + "-lock-%010d".formatted(100 + i), null);
    }

    assertRefused(http, "locks?path=/a");
    http.about("locks/renew", lease, grant).ok();
  }

  @Test
  void readOfManyLargeZnodes_isRefused() throws InterruptedException {
    Caller http = start(1, "limits.memory.budget", SMALL_BUDGET);
    QuorateClient client = java("java").client();
    client.create("/s", null);
    client.create("/s/a", null);
    for (int i = 0; i < 6; i++) {
      client.create("/s/a/read-%010d".formatted(i), new byte[1 << 20], CreateMode.EPHEMERAL);
    }

    assertRefused(
        http,
        "locks?path=/s/a",
        "services/instances?root=/s&service=a",
        "services/prometheus?root=/s&service=a");
    http.get("znodes?path=/s/a/read-0000000000").ok();
  }

  private static void assertRefused(Caller http, String... targets) {
    assertThat(List.of(targets))
        .allSatisfy(it -> assertThat(http.get(it).code()).as(it).isEqualTo("too-large"));
  }

  @Test
  void waiterWithALargeBody_doesNotBlockLargeWrites() throws IOException {
    Caller http = start(1, "limits.memory.budget", SMALL_BUDGET);
    String lease = http.lease();
    http.acquire("/lock", http.lease(), "holder", 0).ok();
    String body =
        Caller.json("path", "/lock", "lease", lease, "owner", "w", "waitMillis", LONG_WAIT);
    raw(1, rawPost("locks/acquire", "", body + " ".repeat(2 << 20)));
    awaitWaiters(http, "/lock", 1);

    http.post("config/set", "path", "/config", "value", "a".repeat(100_000)).ok();
  }
}
