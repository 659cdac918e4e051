package io.quorate.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Goal: each scenario behaves as its transcript says. A transcript has commands after {@code >},
 * each followed by its output.
 *
 * <p>Method: runs every script and compares its output with the file. {@code
 * -Dquorate.rewrite=true} rewrites the files. Commit them only if you understand every changed
 * line. {@link Script} lists the verbs.
 */
class ScriptTest {
  static final Path SCRIPTS = Path.of("src/test/resources/replication");

  static Stream<String> scripts() throws IOException {
    try (Stream<Path> files = Files.list(SCRIPTS)) {
      List<String> names =
          files
              .map(file -> file.getFileName().toString())
              .filter(n -> n.endsWith(".txt"))
              .sorted()
              .toList();
      assertThat(names).hasSizeGreaterThan(10);
      return names.stream();
    }
  }

  @ParameterizedTest
  @MethodSource("scripts")
  void script_happensAsWritten(String name) throws IOException {
    Path file = SCRIPTS.resolve(name);
    String written = Files.readString(file);
    String happened = run(written);
    if (Boolean.getBoolean("quorate.rewrite")) {
      Files.writeString(file, happened);
    }
    assertThat(happened).isEqualTo(Boolean.getBoolean("quorate.rewrite") ? happened : written);
  }

  static String run(String text) {
    Script script = new Script();
    List<String> happened = new ArrayList<>();
    for (String line : text.lines().toList()) {
      if (line.startsWith("#") || line.isBlank()) {
        happened.add(line);
      } else if (line.startsWith("> ")) {
        happened.add(line);
        for (String output : script.execute(line.substring(2).trim())) {
          happened.add("  " + output);
        }
      }
    }
    return String.join("\n", happened) + "\n";
  }
}
