package io.quorate.server.cli.recipe;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Created;
import io.quorate.client.NoNodeException;
import io.quorate.client.QuorateClient;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.lock.internal.RequestNames;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.supervision.Watchdog;
import io.quorate.server.embedded.EmbeddedEnsemble;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Goal: {@code quorate lock} runs its command only while it holds the lock. Method: real processes
 * against a real ensemble; the test stands in for the recipes by creating znodes with the same
 * names.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux can supervise a command")
class LockCommandTest {
  private EmbeddedEnsemble ensemble;
  private QuorateClient client;
  private final List<ProcessHandle> started = new ArrayList<>();
  private String path = "";

  @BeforeAll
  void startEnsemble() {
    ensemble = EmbeddedEnsemble.start(1);
    client = ensemble.client("test");
  }

  @AfterAll
  void stopEnsemble() {
    client.close();
    ensemble.close();
  }

  @BeforeEach
  void choosePath(TestInfo test) {
    path = "/" + test.getTestMethod().orElseThrow().getName();
  }

  @AfterEach
  void endAll() {
    started.forEach(ProcessHandle::destroyForcibly);
  }

  private Process lock(String... arguments) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of("lock", "--connect", ensemble.connectString(), "--session", "30s", path));
    command.addAll(Arrays.asList(arguments));
    Process process =
        CommandRun.process(command.toArray(String[]::new))
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    started.add(process.toHandle());
    return process;
  }

  private static int exitCode(Process process) throws InterruptedException {
    assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
    return process.exitValue();
  }

  private List<String> names() {
    try {
      return client.children(path).names().stream()
          .filter(name -> !RequestNames.isAlias(name))
          .toList();
    } catch (NoNodeException e) {
      return List.of();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private ProcessHandle commandOf(BufferedReader output) throws IOException {
    ProcessHandle command = ProcessHandle.of(Long.parseLong(output.readLine())).orElseThrow();
    started.add(command);
    return command;
  }

  @Tag("smoke")
  @Test
  void command_getsItsTokenAndGivesItsExitCode() throws IOException, InterruptedException {
    Process process =
        lock("--", "sh", "-c", "echo $QUORATE_LOCK; echo $QUORATE_FENCING_TOKEN; exit 7");

    try (BufferedReader output = process.inputReader(UTF_8)) {
      assertThat(output.readLine()).isEqualTo(path);
      assertThat(Long.parseLong(output.readLine())).isPositive();
    }
    assertThat(exitCode(process)).isEqualTo(7);
    assertThat(names()).isEmpty();
  }

  @Test
  void command_getsItsArgumentsAsGiven() throws IOException, InterruptedException {
    Process process = lock("printf", "%s\n", "@/etc/hostname", "-h", "--wait", "1s", "--", "${x}");

    assertThat(process.inputReader(UTF_8).lines())
        .containsExactly("@/etc/hostname", "-h", "--wait", "1s", "--", "${x}");
    assertThat(exitCode(process)).isZero();
  }

  @Test
  void lockOfARecipe_orOfAClientOfZooKeeper_isWaitedFor() throws IOException, InterruptedException {
    client.create(path, null);
    Created held = client.create(path + "/lock-", null, CreateMode.EPHEMERAL_SEQUENTIAL);

    CommandRun late =
        CommandRun.of(
            ensemble.connectString(), "lock", "--wait", "300ms", path, "--", "no-such-program");
    assertThat(late.exitCode()).isEqualTo(75);
    assertThat(late.err()).contains("within 300 ms", "held by client '?', session 0x");
    ensemble.await("only the holder", () -> names().size() == 1);
    client.delete(held.path());
    held = client.create(path + "/0af1__lock__", null, CreateMode.EPHEMERAL_SEQUENTIAL);
    Process patient = lock("--", "sh", "-c", "echo ran");
    ensemble.await("the command to queue", () -> names().size() == 2);
    client.delete(held.path());

    assertThat(patient.inputReader(UTF_8).readLine()).isEqualTo("ran");
    assertThat(exitCode(patient)).isZero();
  }

  @Test
  void lostLock_endsTheCommand_evenOneThatIgnoresSigterm()
      throws IOException, InterruptedException {
    Process process =
        lock(
            "--grace",
            "300ms",
            "--",
            "sh",
            "-c",
            "trap '' TERM; echo $$; while true; do sleep 0.1; done");
    try (BufferedReader output = process.inputReader(UTF_8)) {
      ProcessHandle command = commandOf(output);

      client.delete(ZnodePath.child(path, names().get(0)));

      assertThat(exitCode(process)).isEqualTo(ExitCodes.FAILED);
      assertThat(command.isAlive()).isFalse();
    }
  }

  @Test
  void processesBelowAShell_haveTimeToCleanUp() throws IOException {
    Process process =
        lock(
            "--",
            "sh",
            "-c",
            "sh -c 'trap \"sleep 0.5; echo cleaned; exit\" TERM; echo $$; while :; do sleep 0.1;"
                + " done'; echo after");
    try (BufferedReader output = process.inputReader(UTF_8)) {
      commandOf(output);

      process.toHandle().destroy(); // unlike Process, this keeps the output open

      assertThat(output.readLine()).isEqualTo("cleaned");
    }
  }

  @Test
  void processesThatBeginDuringTheCleanUp_endWithIt()
      throws IOException, InterruptedException, ExecutionException, TimeoutException {
    Process process =
        lock(
            "--grace",
            "500ms",
            "--",
            "sh",
            "-c",
            "sh -c 'trap \"sleep 600 & echo \\$!; wait\" TERM; echo $$; while :; do sleep 0.1;"
                + " done'; echo after");
    try (BufferedReader output = process.inputReader(UTF_8)) {
      commandOf(output);

      process.toHandle().destroy();

      commandOf(output).onExit().get(60, TimeUnit.SECONDS);
    }
  }

  @Test
  void expiredSession_endsTheCommand() throws IOException, InterruptedException {
    Process process = lock("--", "sh", "-c", "echo $$; exec sleep 600");
    try (BufferedReader output = process.inputReader(UTF_8)) {
      ProcessHandle command = commandOf(output);
      String place = ZnodePath.child(path, names().get(0));
      long session = client.get(place).stat().ephemeralOwner();

      ensemble.expireSession(session);

      assertThat(exitCode(process)).isEqualTo(ExitCodes.FAILED);
      assertThat(command.isAlive()).isFalse();
      assertThat(names()).isEmpty();
    }
  }

  @Test
  void recall_endsACommandThatYields_andSaysWhoItAsked() throws IOException, InterruptedException {
    CommandRun nobody = CommandRun.of(ensemble.connectString(), "recall", path);
    assertThat(nobody.exitCode()).isEqualTo(ExitCodes.FAILED);
    assertThat(nobody.err()).contains("nobody holds " + path);
    Process process = lock("--yield", "--", "sh", "-c", "echo $$; exec sleep 600");
    try (BufferedReader output = process.inputReader(UTF_8)) {
      ProcessHandle command = commandOf(output);

      CommandRun recall = CommandRun.of(ensemble.connectString(), "recall", path);

      assertThat(recall.exitCode()).isZero();
      assertThat(recall.out())
          .containsPattern("^asked client 'quorate lock on .* pid \\d+', session 0x");
      assertThat(exitCode(process)).isEqualTo(ExitCodes.FAILED);
      assertThat(command.isAlive()).isFalse();
      assertThat(names()).isEmpty();
    }
  }

  @Test
  void sigkill_endsTheCommandAndAllBelowIt()
      throws IOException, InterruptedException, ExecutionException, TimeoutException {
    Process process =
        lock("--", "sh", "-c", "echo $$; sh -c 'echo $$; sleep 600 & echo $!; wait'; echo end");
    try (BufferedReader output = process.inputReader(UTF_8)) {
      List<ProcessHandle> commands =
          List.of(commandOf(output), commandOf(output), commandOf(output));

      process.toHandle().destroyForcibly(); // unlike Process, this keeps the output open

      for (ProcessHandle command : commands) {
        command.onExit().get(60, TimeUnit.SECONDS);
      }
      assertThat(output.readLine()).isNull();
    }
  }

  /** Simulates a SIGKILL right after the command's process has started. */
  @Test
  void commandThatTheWatchdogDoesNotKnow_neverBegins() throws IOException {
    try (Watchdog watchdog = Watchdog.start("")) {
      Process command = watchdog.prepare(new ProcessBuilder("echo", "began"));
      watchdog.close();

      assertThat(command.inputReader(UTF_8).lines()).isEmpty();
    }
  }

  @Test
  void commandThatDoesNotExist_isToldAsByAShell() throws IOException, InterruptedException {
    assertThat(exitCode(lock("--", "no-such-program"))).isEqualTo(127);
    assertThat(names()).isEmpty();
  }

  /** The command itself kills {@code quorate lock}, as early as a command can. */
  @Test
  void sigkillAsTheCommandBegins_endsTheCommand() throws IOException, InterruptedException {
    Process process = lock("--", "sh", "-c", "kill -9 $PPID; sleep 10; echo survived");

    assertThat(process.inputReader(UTF_8).lines()).isEmpty();
    assertThat(exitCode(process)).as("128 + SIGKILL").isEqualTo(137);
  }

  @Test
  void sigterm_endsTheCommandAndGivesTheLockBack() throws IOException, InterruptedException {
    Process process = lock("--", "sh", "-c", "echo $$; exec sleep 600");
    try (BufferedReader output = process.inputReader(UTF_8)) {
      ProcessHandle command = commandOf(output);

      process.destroy();

      assertThat(exitCode(process)).isNotZero();
      assertThat(command.isAlive()).isFalse();
      ensemble.await("the lock to be free", () -> names().isEmpty());
    }
  }
}
