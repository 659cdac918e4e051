package io.quorate.server.install;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Runs commands with bash, in a new copy of the files that a user begins with. */
final class Shell {
  static final Path WORK = Path.of(Objects.requireNonNull(System.getenv("WORK"), "WORK"));
  static final Path REPOSITORY = Path.of("../..").toAbsolutePath().normalize();

  private static final Duration COMMAND_MAX = Duration.ofMinutes(15);
  private static final Duration AWAIT_MAX = Duration.ofSeconds(90);

  final Path directory;

  /** Standard output and standard error are mixed in {@code output}. */
  record Result(int exitCode, String output) {}

  Shell(String name) {
    directory = WORK.resolve(name);
    run(WORK, "cp -r '%s' %s".formatted(Path.of("target/quorate").toAbsolutePath(), name));
  }

  /** Returns the commands of a section of {@code docs/install.md}: the lines of its first block. */
  static List<String> section(String heading) throws IOException {
    return block("docs/install.md", heading);
  }

  /** Returns the lines of the first block of code after a heading. */
  static List<String> block(String page, String heading) throws IOException {
    List<String> lines =
        Files.readAllLines(REPOSITORY.resolve(page)).stream()
            .dropWhile(line -> !line.endsWith("# " + heading))
            .dropWhile(line -> !line.startsWith("```"))
            .skip(1)
            .takeWhile(line -> !line.startsWith("```"))
            .toList();
    assertThat(lines).as("commands below '%s' in %s", heading, page).isNotEmpty();
    return lines;
  }

  /** Runs a script that must succeed, and returns its output. */
  String run(String script) {
    Result result = attempt(script);
    assertThat(result.exitCode()).as("%s%n%s", script, result.output()).isZero();
    return result.output();
  }

  String run(List<String> lines) {
    return run(String.join("\n", lines));
  }

  /** Runs a script that must fail, and returns its output. */
  String fail(String script) {
    Result result = attempt(script);
    assertThat(result.exitCode()).as("%s%n%s", script, result.output()).isNotZero();
    return result.output();
  }

  Result attempt(String script) {
    return run(directory, script);
  }

  /** Repeats a script until it succeeds, and returns its output. */
  String await(String script) {
    Result[] last = new Result[1];
    await(
        () -> script + "\n" + last[0].output(),
        () -> {
          last[0] = attempt(script);
          return last[0].exitCode() == 0;
        });
    return last[0].output();
  }

  static void await(Supplier<String> what, BooleanSupplier condition) {
    Instant end = Instant.now().plus(AWAIT_MAX);
    while (!condition.getAsBoolean()) {
      assertThat(Instant.now()).as(() -> "not in time: " + what.get()).isBefore(end);
      LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
    }
  }

  Path write(String name, String text) throws IOException {
    Path file = directory.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, text);
  }

  private static Result run(Path directory, String script) {
    try {
      // Processes in the background would keep a pipe open.
      Path output = Files.createTempFile(WORK, "output", "");
      ProcessBuilder builder =
          new ProcessBuilder("bash", "-e", "-o", "pipefail", "-c", script)
              .directory(directory.toFile())
              .redirectInput(new File("/dev/null"))
              .redirectErrorStream(true)
              .redirectOutput(output.toFile());
      builder.environment().merge("PATH", directory + "/bin:", (path, first) -> first + path);
      Process process = builder.start();
      if (!process.waitFor(COMMAND_MAX.toSeconds(), TimeUnit.SECONDS)) {
        process.destroyForcibly().waitFor();
      }
      // Podman complains if there is no systemd to run its health checks.
      String text = Files.readString(output).replaceAll("(?m)^time=.*healthcheck.*\n", "").strip();
      Files.delete(output);
      Files.writeString(
          WORK.resolve("commands.log"),
          "%s $ %s%n%s%nexit code %d%n".formatted(Instant.now(), script, text, process.exitValue()),
          CREATE,
          APPEND);
      return new Result(process.exitValue(), text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
