package io.quorate.samples.languages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.samples.clients.ClientLibraries;
import io.quorate.samples.clients.Program;
import io.quorate.server.cli.launcher.ServerProcess;
import io.quorate.server.process.ServerProcesses;
import io.quorate.server.process.Signal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Starts the examples of one test. Closing kills them. */
final class Examples implements AutoCloseable {
  static final Duration TTL = Duration.ofSeconds(6);

  /** The servers shorten the leases of the examples, so that the tests wait less. */
  static final String SETTINGS =
      ServerProcesses.hurried(TTL) + "session.timeout.max = " + TTL.toMillis() + "ms\n";

  static final List<String> JVM =
      List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

  private static final Pattern TOKEN = Pattern.compile("with token (\\d+)$");

  private final Path directory;
  private final List<String> environment = new ArrayList<>();
  private final List<Program> programs = new ArrayList<>();
  private ClientLibraries libraries = ClientLibraries.BARE;

  Examples(Path directory, String servers) throws IOException {
    this.directory = directory;
    set("QUORATE_CONNECT", servers);
    set("PYTHONDONTWRITEBYTECODE", "1");
    // A child of a killed shell can still write there while JUnit deletes the test's directory.
    set("TMPDIR", Files.createDirectories(Path.of("target", "tmp")).toAbsolutePath());
    set("PATH", directory + ":" + System.getenv("PATH"));
    script("quorate", "exec '" + String.join("' '", ServerProcess.program(JVM)) + "' \"$@\"");
  }

  /** Sets an environment variable for the programs that start from now on. */
  void set(String variable, Object value) {
    environment.add(variable + "=" + value);
  }

  /** Creates an executable file in the directory of the programs. */
  void script(String name, String commands) throws IOException {
    Path file = Files.writeString(directory.resolve(name), "#!/bin/sh\n" + commands + "\n");
    assertThat(file.toFile().setExecutable(true)).isTrue();
  }

  /** Selects the environment of the programs that start from now on. */
  void use(ClientLibraries installed) {
    libraries = installed;
  }

  Program start(Language language, String example, String... arguments) {
    return startCopy(language, example, "", "", arguments);
  }

  Program start(Language language, Path script, String... arguments) throws IOException {
    return run(language, libraries.copy(script, directory), arguments);
  }

  /** Starts the lock example with another path, so that several copies can hold a lock at once. */
  Program startLock(Language language, String path, int invoices) {
    return startCopy(language, "lock", "/locks/ledger", path, language.toString(), "" + invoices);
  }

  /** Starts an example in which a text is replaced. */
  Program startCopy(
      Language language, String example, String text, String replacement, String... arguments) {
    Path folder = Language.ROOT.resolve(language.toString());
    try {
      Path copy = libraries.copy(folder.resolve(example + language.suffix), directory);
      Files.writeString(copy, Files.readString(copy).replace(text, replacement));
      if (language == Language.SHELL) {
        Files.copy(folder.resolve("quorate.sh"), copy.resolveSibling("quorate.sh"));
      }
      return run(language, copy, arguments);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Program run(Language language, Path file, String... arguments) {
    String interpreter =
        language == Language.SHELL ? language.interpreter : libraries.program(language.interpreter);
    return run(
        Stream.concat(Stream.of(interpreter, file.toString()), Stream.of(arguments))
            .toArray(String[]::new));
  }

  Program run(String... command) {
    List<String> all = new ArrayList<>(List.of("env", "-C", directory.toString()));
    all.addAll(environment);
    Collections.addAll(all, command);
    Program program = new Program(all);
    programs.add(program);
    return program;
  }

  static void send(Signal signal, List<Program> programs) throws IOException, InterruptedException {
    for (Program program : programs) {
      signal.send(program.pid());
    }
  }

  /** Waits for the successful end of a program, and returns its remaining output. */
  static List<String> awaitSuccess(Program program) throws InterruptedException {
    List<String> output = program.awaitEnd();
    assertThat(program.exitCode()).as("the exit code after %s", output).isZero();
    return output;
  }

  /** Waits for the next line with a fencing token, and returns the token. */
  static long awaitToken(Program program) throws InterruptedException {
    while (true) {
      List<String> lines = program.awaitLine("with token ");
      Matcher token = TOKEN.matcher(lines.get(lines.size() - 1));
      if (token.find()) {
        return Long.parseLong(token.group(1));
      }
    }
  }

  @Override
  public void close() {
    for (Program program : programs) {
      List<ProcessHandle> children =
          ProcessHandle.of(program.pid()).stream().flatMap(ProcessHandle::descendants).toList();
      program.close();
      children.forEach(ProcessHandle::destroyForcibly);
    }
  }
}
