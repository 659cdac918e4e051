package io.quorate.server.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.http.Operation;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the first cases of the targets that need a real server. */
@Tag("slow")
class LiveFuzzTest {
  private final LiveServer server = new LiveServer();

  @AfterEach
  void stop() throws IOException {
    server.close();
  }

  @Test
  void requestsFromTheDescription_getAnswersThatItAllows() throws InterruptedException {
    HttpTarget target = new HttpTarget(server);

    fuzz(target);

    // An operation that always fails would be tested only up to its first check.
    assertThat(target.succeeded())
        .hasSameElementsAs(Operation.all().stream().map(Operation::id).toList());
  }

  @Test
  void damagedQueries_getWellFormedResponses() throws InterruptedException {
    fuzz(new DnsTarget(server));
  }

  private static void fuzz(FuzzTarget target) throws InterruptedException {
    Fuzzer fuzzer = new Fuzzer(target);
    AtomicInteger left = new AtomicInteger(target.casesInBuild());

    fuzzer.run(1, () -> left.getAndDecrement() > 0);

    assertThat(fuzzer.findings()).isEmpty();
    assertThat(fuzzer.taken()).as("taken").isPositive();
    assertThat(fuzzer.refused()).as("refused").isPositive();
  }
}
