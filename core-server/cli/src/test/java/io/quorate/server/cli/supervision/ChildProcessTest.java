package io.quorate.server.cli.supervision;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.ProgramFixture;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.embedded.EmbeddedEnsemble;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Goal: all commands that run a program treat its processes by the same rules. */
@Tag("slow")
@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux can supervise a command")
class ChildProcessTest extends ProgramFixture {
  /** Starts a grandchild, and a daemon whose parent has exited. */
  private static final String FAMILY =
      "(sleep 600 & echo $! >daemon); sh -c 'echo $$ >grandchild; exec sleep 600'; true";

  /** Starts a daemon without a parent, an environment or the session of the command. */
  private static final String HIDDEN_DAEMON =
      "(env -i setsid sh -c 'echo $$ >daemon; exec sleep 600' >/dev/null &); ";

  private static final String LEAVES_A_DAEMON = "echo $$ >command; " + HIDDEN_DAEMON + until("go");

  private String line(String command) {
    return command.equals("register") ? "register " + name + " --port 1" : command + " " + path;
  }

  /** hashicorp/consul#2999: the exit code of the child is lost. */
  @ParameterizedTest
  @ValueSource(strings = {"lock", "elect", "register"})
  void exitCode_isThatOfTheCommand(String command) {
    assertThat(exitCode(begin(line(command), "exit 7"))).isEqualTo(7);
    assertThat(exitCode(begin(line(command), "kill -TERM $$"))).isEqualTo(143);
  }

  /** hashicorp/consul#797 and #2022: only the shell ends, and its children keep running. */
  @ParameterizedTest
  @ValueSource(strings = {"lock", "elect", "register"})
  void stop_endsGrandchildrenAndDaemons(String command) throws InterruptedException {
    CommandRun run = begin(line(command), FAMILY);
    List<ProcessHandle> family = List.of(processIn("daemon"), processIn("grandchild"));

    assertThat(run.stop().exitCode()).isEqualTo(command.equals("lock") ? 143 : 0);

    assertThat(family).noneMatch(ProgramFixture::runs);
  }

  @ParameterizedTest
  @ValueSource(strings = {"lock --leave-daemons", "elect", "register"})
  void daemonOfACommandThatExits_survivesOnlyOnRequest(String command) throws IOException {
    CommandRun run = begin(line(command), HIDDEN_DAEMON + until("go"));
    ProcessHandle daemon = processIn("daemon");
    touch("go");

    assertThat(exitCode(run)).isZero();
    assertThat(runs(daemon)).isEqualTo(command.startsWith("lock"));
    assertThat(run.err().contains("must stay in the foreground")).isNotEqualTo(runs(daemon));
  }

  @Test
  void lock_isKeptUntilTheLastDescendantHasEnded() throws InterruptedException {
    CommandRun run = begin(line("lock"), HIDDEN_DAEMON + "exit 7");
    ProcessHandle daemon = processIn("daemon");

    awaitMessage(run, "background processes [" + daemon.pid() + "]");
    assertThat(quorate.requests(path)).hasSize(1);
    daemon.destroy();

    assertThat(exitCode(run)).isEqualTo(7);
    assertThat(quorate.requests(path)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void descendantOfACommandThatHasExited_endsWithALossOrAStop(boolean isLost) throws Exception {
    CommandRun run = begin(line("lock"), LEAVES_A_DAEMON);
    ProcessHandle daemon = orphan();

    if (isLost) {
      ensemble.expireSession(quorate.requests(path).get(0).client().sessionId());
    } else {
      run.stop();
    }

    assertThat(exitCode(run)).isEqualTo(isLost ? ExitCodes.FAILED : 143);
    assertThat(runs(daemon)).isFalse();
  }

  @Test
  void descendantOfACommandThatHasExited_endsAfterSigkill() throws IOException {
    Process process = spawn(line("lock"), LEAVES_A_DAEMON);
    ProcessHandle daemon = orphan();

    process.destroyForcibly();

    awaitEnd(daemon);
  }

  /** Returns the daemon of {@link #LEAVES_A_DAEMON} when its command has exited. */
  private ProcessHandle orphan() throws IOException {
    ProcessHandle command = processIn("command");
    ProcessHandle daemon = processIn("daemon");
    touch("go");
    awaitEnd(command);
    return daemon;
  }

  /** hashicorp/consul#1924: the child cannot read standard input. #2489: SIGHUP leaves orphans. */
  @Test
  void command_hasTheStandardStreams_andEndsWithSighup() throws Exception {
    Process process = spawn(line("elect"), "read -r word; echo \"got $word\"; " + FAMILY);
    process.getOutputStream().write("this\n".getBytes(UTF_8));
    process.getOutputStream().flush();
    assertThat(process.inputReader(UTF_8).readLine()).isEqualTo("got this");
    ProcessHandle grandchild = processIn("grandchild");

    signal("HUP", process);

    assertThat(exitCode(process)).isZero();
    assertThat(runs(grandchild)).isFalse();
  }

  /** hashicorp/consul#1210: a crash of the parent leaves the child running. */
  @Test
  void sigkill_endsGrandchildrenAndDaemons() throws IOException {
    Process process = spawn(line("register"), FAMILY);
    List<ProcessHandle> family = List.of(processIn("daemon"), processIn("grandchild"));

    process.destroyForcibly();

    family.forEach(ProgramFixture::awaitEnd);
  }

  @Test
  void frozenLeader_losesItsCommand_andLeadsAgainAfterwards() throws Exception {
    Process process = spawn(line("elect") + " --session 2s", "echo >>terms; " + FAMILY);
    List<ProcessHandle> family = List.of(processIn("daemon"), processIn("grandchild"));

    signal("STOP", process);
    family.forEach(ProgramFixture::awaitEnd);
    signal("CONT", process);

    awaitLines("terms", 2);
    process.destroy();
    assertThat(exitCode(process)).isZero();
  }

  @Test
  void watchdog_usesOnlyItsLastDeadline_andLeavesNoTimerBehind() throws Exception {
    List<ProcessHandle> before = ProcessHandle.current().descendants().toList();
    List<ProcessHandle> helpers;
    try (Watchdog watchdog = Watchdog.start("")) {
      Process command = watchdog.prepare(new ProcessBuilder("sh", "-c", "sleep 1.2; exit 7"));
      watchdog.begin(command, Duration.ofSeconds(1));
      watchdog.killAfter(Duration.ofMinutes(10));

      assertThat(exitCode(command)).isEqualTo(7);
      helpers = ProcessHandle.current().descendants().filter(it -> !before.contains(it)).toList();
    }
    assertThat(helpers).isNotEmpty().allSatisfy(ProgramFixture::awaitEnd);
  }

  /** hashicorp/consul#9788: SIGTERM comes long after the loss of the lock. */
  @Test
  void outage_bringsSigtermBeforeTheLoss_andSigkillWithoutTheGraceTime() {
    String script =
        "trap 'echo term >%1$s-signal' TERM; echo $$ >%1$s; while :; do sleep 0.05; done";
    List<String> commands = List.of("lock", "elect");
    List<ProcessHandle> processes;
    try (EmbeddedEnsemble failing = EmbeddedEnsemble.start(1)) {
      for (String command : commands) {
        begin(
            "%1$s /%1$s --session 5s --grace 10m --connect %2$s"
                .formatted(command, failing.connectString()),
            script.formatted(command));
      }
      processes = commands.stream().map(this::processIn).toList();
    }

    processes.forEach(ProgramFixture::awaitEnd);

    assertThat(commands).allMatch(command -> lines(command + "-signal").contains("term"));
  }

  /** The grace time can exceed the five seconds that other commands have to close. */
  @ParameterizedTest
  @ValueSource(strings = {"lock", "elect", "register"})
  void longGraceTime_isGranted(String command) throws Exception {
    Process process =
        spawn(
            line(command) + " --grace 1m --session 4s",
            "trap 'sleep 7; exit 3' TERM; echo $$ >pid; while :; do sleep 0.05; done");
    processIn("pid");

    process.destroy();

    assertThat(exitCode(process)).isEqualTo(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"elect", "register"})
  void wrongAddress_failsBeforeTheCommandBegins(String command) {
    CommandRun run = begin(line(command) + " --connect 127.0.0.1:1 --timeout 100ms", "echo >ran");

    assertThat(exitCode(run)).isEqualTo(ExitCodes.UNAVAILABLE);
    assertThat(lines("ran")).isEmpty();
  }
}
