package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.job.Schedule;
import io.quorate.server.embedded.QuorateEnsemble;
import io.quorate.test.TestJobs;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ForkJoinPool;
import org.junit.jupiter.api.Test;

@QuorateEnsemble(servers = 1)
class InvoicesTest {
  @Test
  void night_isBilled(QuorateClient client) throws Exception {
    List<Instant> billed = new CopyOnWriteArrayList<>();
    Quorate.on(client)
        .job("/invoices", Schedule.OFF, ForkJoinPool.commonPool(), run -> billed.add(run.plannedTime()))
        .start();
    Instant night = Instant.parse("2027-01-02T01:00:00Z");

    TestJobs.Result result = TestJobs.run(client, "/invoices", night);

    assertTrue(result.succeeded(), result.failure());
    assertEquals(List.of(night), billed);
  }
}
