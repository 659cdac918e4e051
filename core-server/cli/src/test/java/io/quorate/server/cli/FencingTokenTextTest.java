package io.quorate.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Goal: a fencing token is decimal everywhere. Method: searches the sources and the pages. */
class FencingTokenTextTest {
  private static final Pattern HEXADECIMAL =
      Pattern.compile("(?i)(Zxid\\.format|toHexString)\\([\\w.()]{0,60}token|\\btokens? (0x|%x)");

  @Test
  void noSourceOrPage_writesATokenInHexadecimal() throws IOException {
    List<String> found = new ArrayList<>();
    for (String directory : List.of("core-client", "core-server", "recipes", "samples", "docs")) {
      try (Stream<Path> files = Files.walk(Path.of("../..", directory))) {
        for (Path file : files.filter(FencingTokenTextTest::isText).toList()) {
          Files.readAllLines(file).stream()
              .filter(line -> line.contains("oken") && HEXADECIMAL.matcher(line).find())
              .forEach(line -> found.add(file + ": " + line.strip()));
        }
      }
    }
    assertThat(found).isEmpty();
  }

  private static boolean isText(Path file) {
    String path = file.toString();
    return !path.contains("/target/")
        && (path.endsWith(".md") || (path.endsWith(".java") && path.contains("/src/main/")));
  }
}
