package io.quorate.samples.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The files and methods that {@code docs/one-write.md} names exist. */
class WalksPageTest {
  private static final Path DOCS = Path.of("..", "..", "docs");
  private static final Pattern STOP =
      Pattern.compile("\\[`\\w+\\.(\\w+)`]\\(([^)]+/java/([^)]+)\\.java)\\)");

  @Test
  void eachStop_isAMethodOfItsClass() throws IOException, ClassNotFoundException {
    List<MatchResult> stops =
        STOP.matcher(Files.readString(DOCS.resolve("one-write.md"))).results().toList();

    assertThat(stops).isNotEmpty();
    for (MatchResult stop : stops) {
      assertThat(DOCS.resolve(stop.group(2))).exists();
      Class<?> type = Class.forName(stop.group(3).replace('/', '.'));
      assertThat(type.getDeclaredMethods())
          .extracting(Method::getName)
          .as("the methods of %s", type)
          .contains(stop.group(1));
    }
  }
}
