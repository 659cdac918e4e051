package io.quorate.server.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.mutant.Mutant;
import io.quorate.server.replication.ScriptMain;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Goal: the simulator finds each deliberate mistake. The build checks that all of them can still be
 * made and looks for a few that are found quickly; {@code -Plong} and {@code
 * core-server/bin/mutants} look for all.
 */
class MutantsTest {
  private static final List<String> QUICK =
      List.of("ack-before-fsync", "epoch-before-history", "vote-forgotten", "multi-in-parts");

  static Stream<MutantHunt> hunts() {
    return MutantHunt.ALL.stream()
        .filter(hunt -> Boolean.getBoolean("quorate.long") || QUICK.contains(hunt.toString()));
  }

  @ParameterizedTest
  @MethodSource("hunts")
  void mistake_isFound(MutantHunt hunt) throws IOException, InterruptedException {
    assertThat(hunt.mutant().run(MutantMain.class, List.of("--findings", "1"))).isZero();
  }

  /** Each script of a known bug can fail: here with the very mistake that it is about. */
  @ParameterizedTest
  @CsvSource({
    "diff-by-range, zk-1154 zk-2832 zk-2845 zk-2846",
    "position-from-memory, zk-4785 zk-5094",
    "wiped-node-votes, wiped",
  })
  void mistake_turnsItsScriptsRed(String name, String scripts)
      throws IOException, InterruptedException {
    Mutant mutant = MutantHunt.of(name).mutant();
    assertThat(mutant.run(ScriptMain.class, List.of(scripts.split(" ")))).isZero();
  }

  @Test
  void allMistakes_canStillBeMade(@TempDir Path work) throws IOException {
    Mutant.compileAll(MutantHunt.ALL.stream().map(MutantHunt::mutant).toList(), work);
    assertThat(MutantHunt.ALL).hasSize(47);
  }
}
