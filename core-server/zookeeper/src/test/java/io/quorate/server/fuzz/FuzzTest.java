package io.quorate.server.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Goal: each decoder either accepts any given input or rejects it as documented.
 *
 * <p>Method: the first cases of each target, always the same; {@code samples/bin/dev fuzz} runs for
 * longer.
 */
@Tag("slow")
class FuzzTest {
  private static final long SEED = 1;

  static Stream<FuzzTarget> targets() {
    return FuzzTargets.all().stream();
  }

  @ParameterizedTest
  @MethodSource("targets")
  void damagedBytes_areTakenOrRefused(FuzzTarget target) throws InterruptedException {
    Fuzzer fuzzer = new Fuzzer(target);
    AtomicInteger left = new AtomicInteger(target.casesInBuild());

    fuzzer.run(SEED, () -> left.getAndDecrement() > 0);

    assertThat(fuzzer.findings()).isEmpty();
    // If all cases are accepted or all rejected, the damage is too small or too large to prove
    // anything.
    assertThat(fuzzer.taken()).as("taken").isPositive();
    assertThat(fuzzer.refused()).as("refused").isPositive();
  }
}
