package io.quorate.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.docs.JavaBlock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compiles the examples in {@code docs/api.md} and {@code docs/first-steps.md}. Each Java block
 * becomes the body of a method. It gets the imports from the last block of the API page, and stubs
 * for the reader's own code.
 */
@Tag("slow")
class ApiPageTest {
  private static final Path PAGE = Path.of("..", "..", "docs", "api.md");
  private static final Path FIRST_STEPS = Path.of("..", "..", "docs", "first-steps.md");
  private static final Path TEST_KIT = Path.of("..", "..", "docs", "test-kit.md");

  /** The imports that are needed in addition to those on the page. */
  private static final String OTHER_IMPORTS =
      """
      import io.micrometer.core.instrument.MeterRegistry;
      import java.time.*;
      import java.util.*;
      import java.util.concurrent.*;
      """;

  /** Stubs for the reader's own code, one per line. */
  private static final String HELPERS =
      """
      static MeterRegistry registry;
      static QuorateClient client;
      static Quorate quorate;
      static org.slf4j.Logger log;
      static void show(Object... anything) {}
      static Object invoice;
      static Grant grant;
      static javax.sql.DataSource dataSource;
      static void update(java.sql.Connection connection, Object invoice) {}
      interface Work { void cancel(); }
      static Work work;
      static byte[] v;
      static void work(Grant grant) {}
      record Gate(Quorate quorate, String path) {
        CompletableFuture<Void> whenOpen() { return null; }
      }
      static int compute() { return 1; }
      static CompletableFuture<Integer> computeAsync() { return null; }
      record Limits(int max) {}
      static void resize(int max) {}
      """;

  @TempDir private Path classes;

  @Test
  void everyBlock_compiles() throws IOException {
    List<JavaBlock> blocks = JavaBlock.of(Files.readString(PAGE));

    assertThat(blocks).hasSizeGreaterThan(5);
    assertThat(problems(blocks.subList(0, blocks.size() - 1))).isEmpty();
  }

  @Test
  void firstSteps_compile() throws IOException {
    List<JavaBlock> blocks = JavaBlock.of(Files.readString(FIRST_STEPS));

    assertThat(blocks).isNotEmpty();
    assertThat(problems(blocks)).isEmpty();
  }

  @Test
  void testThatIsShown_isTheOneThatRuns() throws IOException {
    List<String> withoutPackage = new ArrayList<>();
    for (String file :
        List.of(
            "src/test/java/io/quorate/recipes/docs/BillingTest.java",
            "../../samples/shop/src/test/java/shop/InvoicesTest.java",
            "src/test/java/io/quorate/recipes/docs/RemindersTest.java")) {
      String test = Files.readString(Path.of(file));
      withoutPackage.add(test.substring(test.indexOf("import ")));
    }

    assertThat(JavaBlock.of(Files.readString(TEST_KIT)))
        .extracting(JavaBlock::code)
        .isEqualTo(withoutPackage);
  }

  @Test
  void recipeThatIsShown_isTheOneThatIsTested() throws IOException {
    List<JavaBlock> blocks =
        JavaBlock.of(Files.readString(Path.of("..", "..", "docs", "write-a-recipe.md")));
    List<String> parts = new ArrayList<>();
    for (String name : List.of("GateZnodes", "GateMachine", "Gate")) {
      String file =
          Files.readString(Path.of("src/test/java/io/quorate/recipes/docs/" + name + ".java"));
      parts.add(file.substring(file.indexOf("\n\n") + 2));
    }

    assertThat(problems(blocks.subList(0, 1))).isEmpty();
    assertThat(blocks.subList(1, blocks.size())).extracting(JavaBlock::code).isEqualTo(parts);
  }

  @Test
  void blockThatDoesNotCompile_isFound() throws IOException {
    assertThat(problems(List.of(new JavaBlock("", "quorate.lock(\"/a\").acquire(5);")))).hasSize(1);
    assertThat(problems(List.of(new JavaBlock("", "quorate.noSuchRecipe();")))).hasSize(1);
  }

  private List<String> problems(List<JavaBlock> blocks) throws IOException {
    List<JavaBlock> page = JavaBlock.of(Files.readString(PAGE));
    String imports = page.get(page.size() - 1).code() + OTHER_IMPORTS;
    return JavaBlock.problems(blocks, imports, HELPERS, classes);
  }
}
