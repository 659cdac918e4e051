package io.quorate.server.cli.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.recipes.leader.LeaderLatch;
import io.quorate.recipes.leader.Participant;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.ProgramFixture;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.transport.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Goal: {@code quorate elect} runs its command only while it leads, also beside Java leaders. */
@Tag("slow")
@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux can supervise a command")
class ElectCommandTest extends ProgramFixture {
  private static final Duration TIMEOUT = EmbeddedEnsemble.WAIT_TIMEOUT;
  private static final String WORK =
      "echo $$ >pid; echo $QUORATE_FENCING_TOKEN >>tokens; exec sleep 600";

  private List<Participant> participants() {
    return quorate.leader(path, "observer").participantsAsync().join();
  }

  @Tag("smoke")
  @Test
  void command_waitsForTheJavaLeader_andItsExitEndsTheCandidacy() throws InterruptedException {
    CommandRun run;
    long earlier;
    try (LeaderLatch java = quorate.leader(path, "java").start()) {
      earlier = java.await(TIMEOUT).fencingToken();
      run =
          begin(
              "elect " + path + " --id script",
              "printf '%s\\n' $QUORATE_ELECTION $QUORATE_FENCING_TOKEN >seen");
      Await.until("a second candidate", () -> participants().size() == 2);
      assertThat(participants()).extracting(Participant::id).containsExactly("java", "script");
      assertThat(lines("seen")).isEmpty();
    }

    assertThat(exitCode(run)).isZero();
    assertThat(lines("seen")).hasSize(2).startsWith(path);
    assertThat(Long.parseLong(lines("seen").get(1))).isGreaterThan(earlier);
    assertThat(participants()).isEmpty();
  }

  @Test
  void depose_handsOverAfterTheCommandHasEnded_andQueuesAgain() throws Exception {
    begin(
        "elect " + path + " --grace 1m",
        "trap 'echo term >>log; "
            + until("go")
            + "echo end >>log; exit' TERM; echo begin >>log; while :; do sleep 0.02; done");
    awaitLines("log", 1);
    try (LeaderLatch java = quorate.leader(path, "java").start()) {
      CompletableFuture<List<String>> atElection = java.awaitAsync().thenApply(it -> lines("log"));
      Await.until("a second candidate", () -> participants().size() == 2);

      assertThat(CommandRun.of(ensemble.connectString(), "leader", "depose", path).exitCode())
          .isZero();
      awaitLines("log", 2);
      assertThat(participants().get(0).id()).isNotEqualTo("java");
      touch("go");

      assertThat(atElection).succeedsWithin(TIMEOUT).isEqualTo(List.of("begin", "term", "end"));
    }
    assertThat(awaitLines("log", 4)).endsWith("begin");
  }

  /** hashicorp/consul#2022: the child keeps running after the loss. */
  @Test
  void lostSession_endsTheCommand_andTheNextTermHasAHigherToken() {
    CommandRun run = begin("elect " + path, WORK);
    awaitLines("tokens", 1);
    ProcessHandle first = processIn("pid");

    ensemble.expireSession(participants().get(0).sessionId());

    List<String> tokens = awaitLines("tokens", 2);
    assertThat(runs(first)).isFalse();
    assertThat(Long.parseLong(tokens.get(1))).isGreaterThan(Long.parseLong(tokens.get(0)));
    assertThat(run.err()).contains("is lost; ending the command");
  }

  /** hashicorp/consul#1155: a candidate starts its child while it shuts down. */
  @Test
  void stoppedCandidate_leaves_andNeverRunsItsCommand() throws InterruptedException {
    try (LeaderLatch java = quorate.leader(path, "java").start()) {
      java.await(TIMEOUT);
      CommandRun run = begin("elect " + path, WORK);
      Await.until("a second candidate", () -> participants().size() == 2);

      assertThat(run.stop().exitCode()).isZero();

      assertThat(participants()).hasSize(1);
      assertThat(lines("tokens")).isEmpty();
    }
  }
}
