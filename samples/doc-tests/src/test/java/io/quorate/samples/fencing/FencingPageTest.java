package io.quorate.samples.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.docs.JavaBlock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The code of {@code docs/recipes/fencing-stores.md} is what the other tests here run. */
class FencingPageTest {
  private static final Path PAGE = Path.of("..", "..", "docs", "recipes", "fencing-stores.md");

  @Test
  void examplesThatAreShown_areTheOnesThatAreTested() throws IOException {
    List<String> shown =
        JavaBlock.of(Files.readString(PAGE)).stream().map(JavaBlock::code).toList();

    assertThat(shown).containsExactly(body("Redis"), body("S3"), body("Kafka"));
  }

  /** Returns the body of the example's record. */
  private static String body(String store) throws IOException {
    String source =
        Files.readString(
            Path.of("src/test/java/io/quorate/samples/fencing/" + store + "Example.java"));
    String record = source.substring(source.indexOf("\nrecord "));
    return record.substring(record.indexOf("{\n") + 2, record.lastIndexOf("\n}")).stripIndent()
        + "\n";
  }
}
