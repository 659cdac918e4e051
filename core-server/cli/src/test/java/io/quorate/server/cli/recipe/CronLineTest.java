package io.quorate.server.cli.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.ProgramFixture;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.embedded.EmbeddedEnsemble;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Goal: the same line in several crontabs runs its command once, and hides no failure. */
@Tag("slow")
@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux can supervise a command")
class CronLineTest extends ProgramFixture {
  @Test
  void shortCommand_runsOnce_andTheLateMachineIsQuiet() {
    String line = "lock --skip --min-hold 5m " + path;
    assertThat(exitCode(begin(line, "echo >>runs; exit 3"))).isEqualTo(3);

    CommandRun late = begin(line, "echo >>runs");

    assertThat(exitCode(late)).isZero();
    assertThat(late.out() + late.err()).isEmpty();
    assertThat(exitCode(begin("lock --timeout 0s " + path, "echo >>runs"))).isEqualTo(75);
    assertThat(lines("runs")).hasSize(1);
  }

  @Test
  void serverThatFailsDuringTheWait_isNoSkip() throws InterruptedException {
    CommandRun run;
    try (EmbeddedEnsemble failing = EmbeddedEnsemble.start(1)) {
      var holder = Quorate.on(failing.client("holder"));
      var unused = holder.lock(path).acquire();
      String line = "lock --skip --timeout 2s --connect " + failing.connectString() + " " + path;
      run = begin(line, "echo >>runs");
      failing.await("the waiter", () -> holder.requestsAsync(path).join().size() == 2);
      failing.kill(1);

      assertThat(exitCode(run)).isEqualTo(ExitCodes.UNAVAILABLE);
    }
    assertThat(run.err()).isNotEmpty();
  }
}
