package io.quorate.architecture;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Repository.Source;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No package of main code is split over jars, because the module path does not allow that. */
class SplitPackagesTest {
  @Test
  void eachPackageOfTheRepository_belongsToOneModule() {
    assertThat(modulesByPackage(Repository.of(Module.of(getClass()))))
        .containsKeys("io.quorate.client", "io.quorate.server", "io.quorate.recipes")
        .allSatisfy((name, modules) -> assertThat(modules).as("modules with " + name).hasSize(1));
  }

  @Test
  void scan_findsASplitPackage_andIgnoresTestsAndBuildOutput(@TempDir Path root)
      throws IOException {
    for (String sources :
        Set.of("a/src/main", "b/c/src/main", "d/src/test", "a/target/copy/src/main")) {
      Path folder = Files.createDirectories(root.resolve(sources + "/java/io/quorate/x"));
      Files.createFile(folder.resolve("X.java"));
    }

    assertThat(modulesByPackage(new Repository(root)))
        .isEqualTo(Map.of("io.quorate.x", Set.of("a", "b/c")));
  }

  /** Leaves out the separate sample applications, whose packages are outside {@code io.quorate}. */
  private static Map<String, Set<String>> modulesByPackage(Repository repository) {
    return repository.sources().stream()
        .filter(source -> Arrows.isOurs(source.packageName()))
        .collect(groupingBy(Source::packageName, mapping(Source::module, toSet())));
  }
}
