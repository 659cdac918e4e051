package io.quorate.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** A server and a directory for the tests of commands that run shell scripts. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class ProgramFixture {
  public EmbeddedEnsemble ensemble;
  public Quorate quorate;
  public Path directory;

  /** Differs for each test. */
  public String name = "";

  public String path = "";

  private final List<CommandRun> runs = new ArrayList<>();
  private final List<ProcessHandle> processes = new ArrayList<>();
  private int tests;

  @BeforeAll
  void startEnsemble() {
    ensemble = EmbeddedEnsemble.start(1);
    quorate = Quorate.on(ensemble.client("test"));
  }

  @AfterAll
  void stopEnsemble() {
    ensemble.close();
  }

  @BeforeEach
  void choosePlaces(@TempDir Path temporary) {
    directory = temporary;
    name = "test" + ++tests;
    path = "/" + name;
  }

  @AfterEach
  void endAll() throws InterruptedException {
    processes.forEach(ProcessHandle::destroyForcibly);
    processes.clear();
    for (CommandRun run : runs) {
      run.stop();
    }
    runs.clear();
  }

  /** Runs a command in this JVM. Its script runs in the directory of the test. */
  public CommandRun begin(String line, String script) {
    return begin(List.of(words(line, script)));
  }

  /** Runs a command in this JVM, at most until the end of the test. */
  public CommandRun begin(List<String> words) {
    CommandRun run = CommandRun.begin(ensemble.connectString(), words.toArray(String[]::new));
    runs.add(run);
    return run;
  }

  /** Like {@link #begin}, in a process of its own. */
  public Process spawn(String line, String script) throws IOException {
    ProcessBuilder builder = CommandRun.process(words(line, script));
    builder.environment().put("QUORATE_CONNECT", ensemble.connectString());
    Process process = builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
    processes.add(process.toHandle());
    return process;
  }

  private String[] words(String line, String script) {
    List<String> words = new ArrayList<>(List.of(line.split(" ")));
    words.addAll(
        List.of("--", "sh", "-c", "cd \"$0\"; exec 2>/dev/null; " + script, directory.toString()));
    return words.toArray(String[]::new);
  }

  public List<String> lines(String file) {
    try {
      Path written = directory.resolve(file);
      return Files.exists(written) ? Files.readAllLines(written) : List.of();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public List<String> awaitLines(String file, int count) {
    Await.until(
        () -> count + " lines in " + file + ": " + runs.stream().map(CommandRun::err).toList(),
        () -> lines(file).size() >= count);
    return lines(file);
  }

  /** Returns the process whose id a script writes to a file. */
  public ProcessHandle processIn(String file) {
    ProcessHandle process =
        ProcessHandle.of(Long.parseLong(awaitLines(file, 1).get(0))).orElseThrow();
    processes.add(process);
    return process;
  }

  public void touch(String file) throws IOException {
    Files.createFile(directory.resolve(file));
  }

  /** Returns a script that waits for {@link #touch}. */
  public static String until(String file) {
    return "until [ -e " + file + " ]; do sleep 0.02; done; ";
  }

  /** A zombie has no program any more. */
  public static boolean runs(ProcessHandle process) {
    return process.isAlive() && process.info().command().isPresent();
  }

  public static void awaitEnd(ProcessHandle process) {
    Await.until("the end of process " + process, () -> !runs(process));
  }

  public static void awaitMessage(CommandRun run, String text) {
    Await.until(() -> text + " in " + run.err(), () -> run.err().contains(text));
  }

  public static int exitCode(CommandRun run) {
    Await.until(() -> "the exit after " + run.err(), () -> run.exitCode() >= 0);
    return run.exitCode();
  }

  public static int exitCode(Process process) throws InterruptedException {
    assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
    return process.exitValue();
  }

  public static void signal(String signal, Process process)
      throws IOException, InterruptedException {
    assertThat(
            exitCode(
                new ProcessBuilder("sh", "-c", "kill -" + signal + " " + process.pid()).start()))
        .isZero();
  }
}
