package io.quorate.recipes.traps;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.recipes.traps.RecipeMutant.Outcome;
import io.quorate.server.mutant.Mutant;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Goal: the tests of the recipes find mistakes that others made. All of them are made in the build,
 * and one is looked for; {@code samples/bin/dev recipe-mutants} looks for all, as {@code -Plong}
 * does.
 */
@Tag("slow")
class RecipeMutantsTest {
  /** The comma-separated names of the mutants to hunt; empty for all. */
  private static final String WANTED = System.getProperty("quorate.mutants", "");

  @TempDir private Path work;

  static Stream<RecipeMutant> wanted() {
    List<String> names = List.of(WANTED.split(","));
    return RecipeMutant.ALL.stream()
        .filter(mutant -> WANTED.isEmpty() || names.contains(mutant.toString()));
  }

  @Test
  void thereAreSeventeen() {
    assertThat(RecipeMutant.ALL).hasSize(17).doesNotHaveDuplicates();
  }

  @Tag("smoke")
  @Test
  void allMistakes_canStillBeMade() throws IOException {
    Mutant.compileAll(RecipeMutant.ALL.stream().map(RecipeMutant::mutant).toList(), work);
  }

  @Test
  void quickestMistake_isFound() throws IOException, InterruptedException {
    assertFound(
        RecipeMutant.ALL.stream()
            .filter(mutant -> mutant.toString().equals("order-by-name"))
            .findFirst()
            .orElseThrow());
  }

  @Tag("long")
  @ParameterizedTest
  @MethodSource("wanted")
  void mistake_isFound(RecipeMutant mutant) throws IOException, InterruptedException {
    assertFound(mutant);

    Outcome without = mutant.runWithout(work);
    assertThat(without.found()).as("without the mistake: " + without.text()).isFalse();
  }

  private void assertFound(RecipeMutant mutant) throws IOException, InterruptedException {
    Outcome outcome = mutant.run(work);
    System.out.println(outcome.text());
    assertThat(outcome.found()).as(outcome.text()).isTrue();
  }
}
