package io.quorate.server.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.recipes.threads.RaceMutant;
import io.quorate.server.mutant.Mutant;
import io.quorate.server.replication.ScriptMain;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Goal: the simulator finds each deliberate mistake. The build checks that all of them can still be
 * made and looks for a few that are found quickly; {@code -Plong} and {@code samples/bin/dev
 * mutants} look for all.
 */
@Tag("slow")
class MutantsTest {
  private static final List<String> QUICK =
      List.of("ack-before-fsync", "epoch-before-history", "vote-forgotten", "multi-in-parts");

  static Stream<ServerMutant> mutations() {
    return ServerMutant.ALL.stream()
        .filter(
            mutation -> Boolean.getBoolean("quorate.long") || QUICK.contains(mutation.toString()));
  }

  @ParameterizedTest
  @MethodSource("mutations")
  void mistake_isFound(ServerMutant mutation) throws IOException, InterruptedException {
    assertThat(mutation.mutant().run(MutantMain.class, List.of("--findings", "1"))).isZero();
  }

  /** Each script of a known bug must fail when that bug is injected. */
  @ParameterizedTest
  @CsvSource({
    "diff-by-range, zk-1154 zk-2832 zk-2845 zk-2846",
    "position-from-memory, zk-4785 zk-5094",
    "wiped-node-votes, wiped",
  })
  void mistake_turnsItsScriptsRed(String name, String scripts)
      throws IOException, InterruptedException {
    Mutant mutant = ServerMutant.of(name).mutant();
    assertThat(mutant.run(ScriptMain.class, List.of(scripts.split(" ")))).isZero();
  }

  /**
   * These mistakes need a crash within one round trip, which scripts hit and random runs rarely do.
   */
  static Stream<Arguments> narrowMistakes() {
    String directory = "core-server/server/src/main/java/io/quorate/server/replication/";
    return Stream.of(
        Arguments.of(
            new Mutant(
                "observer-refuses-vote",
                directory + "Voter.java",
                "if (free && ",
                "if (free && node.isVoter() && "),
            "members-promotion-unknown"),
        Arguments.of(
            new Mutant(
                "demoted-voter-does-not-stand",
                directory + "Looking.java",
                "(ownVoteCounts() || isBeingDemoted)",
                "ownVoteCounts()"),
            "members-demotion-uncommitted"),
        Arguments.of(
            new Mutant(
                "learner-forgets-incarnations",
                directory + "HardState.java",
                "self == null || !self.voter() ? 0 :",
                "self == null ? 0 :"),
            "members-learner-restarts"),
        Arguments.of(
            new Mutant(
                "majority-of-committed-members",
                directory + "NodeState.java",
                "return newest != null && ",
                "return role() instanceof Leader && newest != null && "),
            "members-promotion-uncommitted"),
        Arguments.of(
            new Mutant(
                "deposed-leader-counts-new-members",
                directory + "Replica.java",
                "hello.membership().zxid() > node.membership().zxid()",
                "false"),
            "members-deposed-leader"),
        Arguments.of(
            ServerMutant.of("newcomer-trusts-old-members").mutant(), "members-newcomer-crashes"));
  }

  @ParameterizedTest
  @MethodSource("narrowMistakes")
  void narrowMistake_turnsItsScriptRed(Mutant mutant, String script)
      throws IOException, InterruptedException {
    assertThat(mutant.run(ScriptMain.class, List.of(script))).isZero();
  }

  @Tag("smoke")
  @Test
  void allMistakes_canStillBeMade(@TempDir Path work) throws IOException {
    Mutant.compileAll(
        Stream.concat(
                ServerMutant.ALL.stream().map(ServerMutant::mutant),
                RaceMutant.ALL.stream().map(RaceMutant::mutant))
            .toList(),
        work);
  }
}
