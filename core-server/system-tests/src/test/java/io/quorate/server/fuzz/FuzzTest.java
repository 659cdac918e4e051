package io.quorate.server.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.http.Operation;
import io.quorate.server.mutant.Mutant;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the seeds of each target, and damaged copies. {@code samples/bin/dev fuzz} goes on from
 * them.
 */
@Tag("slow")
class FuzzTest {
  private static final int DAMAGED_CASES = 100;

  private final LiveServer server = new LiveServer();

  @AfterEach
  void stop() throws IOException {
    server.close();
  }

  static Stream<String> targets() {
    return FuzzTargets.all(new LiveServer()).keySet().stream().filter(name -> !name.equals("http"));
  }

  @ParameterizedTest
  @MethodSource("targets")
  void input_isAcceptedOrRefused(String name) throws Exception {
    FuzzTarget target = FuzzTargets.all(server).get(name).get();
    List<byte[]> seeds = target.seeds();
    Set<Boolean> results = new HashSet<>();

    for (byte[] seed : seeds) {
      results.add(JazzerEntry.run(target, seed));
    }
    assertThat(results).as("seeds that were accepted").contains(true);
    for (byte[] choices : FuzzInput.randomSeeds(DAMAGED_CASES, 100)) {
      FuzzInput faults = new FuzzInput(choices);
      results.add(JazzerEntry.run(target, faults.damage(faults.pick(seeds))));
    }

    assertThat(results).as("inputs that were refused").contains(false);
  }

  @Test
  void requestsFromTheDescription_getAnswersThatItAllows() throws Exception {
    HttpTarget target = new HttpTarget(server);

    for (byte[] seed : target.seeds()) {
      JazzerEntry.run(target, seed);
    }

    // An operation that always fails would be tested only up to its first check.
    assertThat(target.succeeded())
        .hasSameElementsAs(Operation.all().stream().map(Operation::id).toList());
  }

  @Test
  void mutants_stillApply(@TempDir Path work) throws IOException {
    Mutant.compileAll(FuzzMutant.ALL.stream().map(FuzzMutant::mutant).toList(), work);
  }
}
