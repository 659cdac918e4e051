package io.quorate.server.cli.recipe;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.ProgramFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A folder and a root for the tests of {@code quorate config}. */
abstract class ConfigFixture extends ProgramFixture {
  QuorateClient client() {
    return quorate.client();
  }

  Path file(String key) {
    return directory.resolve("config").resolve(key).normalize();
  }

  void write(String... keysAndTexts) throws IOException {
    for (int i = 0; i < keysAndTexts.length; i += 2) {
      Files.createDirectories(file(keysAndTexts[i] + "/.."));
      Files.writeString(file(keysAndTexts[i]), keysAndTexts[i + 1]);
    }
  }

  Map<String, String> values() throws InterruptedException {
    Map<String, String> texts = new TreeMap<>();
    quorate
        .releases(path)
        .values()
        .forEach((key, value) -> texts.put(key, new String(value.data(), UTF_8)));
    return texts;
  }

  String apply(int expected, String options) {
    return run(expected, "apply DIR --root @ " + options);
  }

  /** Runs a subcommand in which @ stands for the root, and returns all its output. */
  String run(int expected, String line) {
    String[] words =
        Stream.of(("config " + line).split(" "))
            .map(word -> word.replace("@", path).replace("DIR", file("").toString()))
            .toArray(String[]::new);
    CommandRun run = CommandRun.of(ensemble.connectString(), words);
    assertThat(run.exitCode()).as("%s: %s%s", line, run.out(), run.err()).isEqualTo(expected);
    return run.out() + (line.contains("--json") ? "" : run.err());
  }

  String git(String line) throws IOException, InterruptedException {
    return git(directory, line);
  }

  String git(Path folder, String line) throws IOException, InterruptedException {
    String settings =
        "-c user.name=a -c user.email=a@example.com -c commit.gpgsign=false"
            + " -c protocol.file.allow=always ";
    ProcessBuilder builder = new ProcessBuilder(("git " + settings + line).split(" "));
    builder.environment().keySet().removeIf(variable -> variable.startsWith("GIT_"));
    Process git = builder.directory(folder.toFile()).redirectErrorStream(true).start();
    String output = new String(git.getInputStream().readAllBytes(), UTF_8).strip();
    assertThat(exitCode(git)).as("%s: %s", line, output).isZero();
    return output;
  }
}
