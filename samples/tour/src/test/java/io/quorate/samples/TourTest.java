package io.quorate.samples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Goal: the tour keeps what the README promises. Method: as a user, in a process of its own. */
@Tag("slow")
class TourTest extends TourProcess {
  @Test
  void tour_passesItsOwnChecks() throws IOException, InterruptedException {
    Outcome outcome = tour();

    assertThat(outcome.output())
        .contains("keeps the lock")
        .contains("REFUSED")
        .contains("The other 2 processes never used this value")
        .contains("PASS")
        .doesNotContain("WRONG");
    assertThat(outcome.exitCode()).isZero();
  }

  @Test
  void endedInTheMiddle_leavesNoProcess_andTellsNoFailure()
      throws IOException, InterruptedException {
    Process process = start("--act", "lock");
    assertThat(readUntil(process, "SIGSTOP")).contains("SIGSTOP"); // a process is frozen now
    List<ProcessHandle> children = process.descendants().toList();
    process.toHandle().destroy();
    String rest = readUntil(process, "no such line");

    assertThat(process.waitFor(20, TimeUnit.SECONDS)).isTrue();
    assertThat(children).hasSize(6).noneMatch(ProcessHandle::isAlive);
    assertThat(rest).doesNotContain("FAIL").doesNotContain("Exception");
  }

  @Test
  void unknownArguments_showTheUsage() throws IOException, InterruptedException {
    Outcome outcome = tour("--break", "nonsense");

    assertThat(outcome.output()).contains("nonsense").contains("Usage: samples/bin/dev tour");
    assertThat(outcome.exitCode()).isEqualTo(2);
  }
}
