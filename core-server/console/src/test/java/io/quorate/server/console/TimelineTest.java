package io.quorate.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.client.QuorateClient;
import io.quorate.data.CreateMode;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Goal: the timeline names the right holder of a lock that was taken before its period. */
@Tag("slow")
class TimelineTest extends ConsoleFixture {
  @Test
  void lockThatAnOperatorBreaks_keepsItsHolder_alsoFromBeforeThePeriod()
      throws InterruptedException {
    earlierMillis = Duration.ofHours(1).toMillis();
    start(1);
    QuorateClient stuck = connect("stuck").client();
    stuck.create("/l", null);
    String request = stuck.create("/l/lock-", null, CreateMode.EPHEMERAL_SEQUENTIAL).path();
    long token = stuck.get(request).stat().czxid();
    connect("other").lock("/other").acquire().close();
    earlierMillis = 0;
    connect("operator").client().delete(request);

    JsonNode spans = get("recipes?minutes=1").at("/timeline/rows/0/spans");
    assertThat(each(spans, "/owner/name")).containsExactly("stuck");
    assertThat(each(spans, "/owner/token")).containsExactly(Long.toString(token));
    assertThat(spans.at("/0/fromMillis").asLong()).isPositive();
  }
}
