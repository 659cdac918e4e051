package io.quorate.samples.compatibility;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.docs.JavaBlock;
import io.quorate.samples.clients.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Java blocks of the older pages compile against this build, and their statements run. */
class JavaExamplesTest {
  private static final Set<String> ONLY_COMPILED =
      Set.of(
          "docs/grpc.md 1", // needs a transport of gRPC
          "docs/install.md 1", // needs an installation with TLS
          "docs/operations/containers.md 1", // needs Docker
          "docs/recipes/fencing.md 2", // needs a persistence unit
          "docs/recipes/rollouts.md 2"); // observes its stages for minutes

  /** The calls of the reader's code that an example must cause. */
  private static final Map<String, String> CALLS =
      Map.ofEntries(
          entry("README.md 1", "charge"),
          entry("README.md 4", "start"),
          entry("README.md 5", "resize 7"),
          entry("README.md 6", "send http://10.0.0.7:8080"),
          entry("docs/api.md 1", "resize 7,show"),
          entry("docs/api.md 2", "work,compute,computeAsync"),
          entry("docs/api.md 4", "update"),
          entry("docs/migrate-from-java-libraries.md 2", "compute"),
          entry("docs/migrate-from-java-libraries.md 6", "write"),
          entry("docs/recipes/config.md 1", "resize 200"),
          entry("docs/recipes/discovery.md 2", "charge http://10.0.0.7:8080,chargeAsync"),
          entry("docs/recipes/fencing.md 1", "charge"),
          entry("docs/recipes/leader.md 1", "start"),
          entry("docs/recipes/leader.md 2", "report"),
          entry("docs/recipes/leader.md 4", "send http://10.0.0.7:8080"),
          entry("docs/recipes/lock.md 1", "charge"),
          entry("docs/recipes/lock.md 2", "readCatalog"),
          entry("docs/recipes/lock.md 3", "train"),
          entry("docs/recipes/partitioner.md 1", "start s0,start s1,start s2,start s3"),
          entry("docs/recipes/tree-cache.md 1", "show"),
          entry("docs/write-a-recipe.md 1", "print"));

  @TempDir private Path classes;

  @Test
  @Tag("programs")
  void olderExamples_compileAndRun() throws IOException, InterruptedException {
    List<JavaExample> examples = JavaExample.of(Checkout.older().userPages());
    assertThat(examples).hasSize(58).extracting(it -> it.name).containsAll(CALLS.keySet());
    Map<String, String> broken = compile(examples);

    try (Programs programs = new Programs(classes)) {
      Program reader = programs.java("Reader");
      for (JavaExample example : examples) {
        boolean runs = example.isStatements || example.className.endsWith("Test");
        if (runs && !ONLY_COMPILED.contains(example.name) && !broken.containsKey(example.name)) {
          reader.tell(example.className + "," + CALLS.getOrDefault(example.name, ""));
          List<String> output = reader.awaitLine("Result: ");
          if (!output.contains("Result: passed")) {
            broken.put(example.name, String.join("\n", output));
          }
        }
      }
    }
    Breaks.listed().assertExactly(Breaks.Kind.EXAMPLE, broken);
  }

  /** Other tests compile the blocks of the remaining pages. */
  @Test
  @Tag("slow")
  void currentExamples_compile() {
    List<Page> pages =
        Stream.of("grpc", "install", "migrate-from-shedlock", "operations/containers", "spring")
            .map(name -> Checkout.CURRENT.page("docs/" + name + ".md"))
            .toList();

    assertThat(compile(JavaExample.of(pages))).isEmpty();
  }

  private Map<String, String> compile(List<JavaExample> examples) {
    List<JavaExample> all = new ArrayList<>(examples);
    all.add(JavaExample.reader());
    Map<String, String> errors = new Javac(JavaBlock.classPath(), classes).compile(all);
    assertThat(errors.get("Reader")).as("the error in Reader.java").isNull();
    return errors;
  }
}
