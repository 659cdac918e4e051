package io.quorate.samples.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.samples.clients.ClientLibraries;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The libraries for Python and Node have each name of the older pages and samples. This includes
 * the names that only the prose has, and that no example runs.
 */
@Tag("programs")
class LibraryNamesTest {
  private static final ClientLibraries INSTALLED = ClientLibraries.FULL;

  private final Checkout older = Checkout.older();

  @Test
  void python() throws InterruptedException {
    String python = INSTALLED.program("python3");
    String olderSources = "PYTHONPATH=" + older.root().resolve("recipes/python/src");

    List<String> shown = shown("python", names(olderSources, python, "-B", "names.py"));

    assertThat(shown).contains("Grant.to_thread", "Fence.create_table", "Quorate.lock(key)");
    assertKept(Breaks.Kind.PYTHON, shown, names(python, "names.py"));
  }

  @Test
  void node() throws InterruptedException {
    Path packages = INSTALLED.home().resolve("node_modules");

    List<String> shown =
        shown("node", nodeNames(older.root().resolve("recipes/node/src/index.ts")));

    assertThat(shown).contains("Quorate.tryLock", "LockOptions.timeoutMs");
    assertKept(
        Breaks.Kind.NODE, shown, nodeNames(packages.resolve("quorate-client/dist/index.d.ts")));
  }

  private static List<String> nodeNames(Path file) throws InterruptedException {
    Path typescript = INSTALLED.home().resolve("node_modules/typescript");
    return names(INSTALLED.program("node"), "names.cjs", typescript.toString(), file.toString());
  }

  private static List<String> names(String... command) throws InterruptedException {
    try (Programs programs = new Programs(Path.of("src/test/programs"))) {
      return Programs.awaitSuccess(programs.start(List.of(command))).lines().toList();
    }
  }

  /** Keeps a type or a member if the code of the pages has its word, and a parameter if both. */
  private List<String> shown(String language, List<String> names) {
    List<String> code = new ArrayList<>();
    code.addAll(older.page("docs/" + language + ".md").spans());
    code.addAll(older.page("docs/other-languages.md").spans());
    older.files("samples/languages/" + language).stream()
        .map(file -> older.read(file.toString()).replaceAll("(#|//) .*", ""))
        .forEach(code::add);
    Set<String> words =
        Arrays.stream(String.join(" ", code).concat(" __init__").split("\\W+"))
            .collect(Collectors.toSet());
    return names.stream()
        .filter(name -> words.containsAll(List.of(name.replaceFirst("^\\w+\\.", "").split("[()]"))))
        .filter(name -> !name.endsWith(".__init__") && !name.endsWith("(self)"))
        .toList();
  }

  private static boolean isLost(String name, List<String> shown, List<String> current) {
    return shown.contains(name) && !current.contains(name);
  }

  private static void assertKept(Breaks.Kind kind, List<String> shown, List<String> current) {
    Map<String, String> broken =
        shown.stream()
            .filter(name -> !current.contains(name))
            // One entry for a type or a method covers its parts.
            .filter(
                name ->
                    !name.contains(".")
                        || !isLost(name.replaceFirst("\\(.*|\\.\\w+$", ""), shown, current))
            .collect(Collectors.toMap(name -> name, name -> "The library does not have it."));
    Breaks.listed().assertExactly(kind, broken);
  }
}
