package io.quorate.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No package of main code is split over jars, because the module path does not allow that. */
class SplitPackagesTest {
  private static final String SOURCES = "/src/main/java/";

  @Test
  void eachPackageOfTheRepository_belongsToOneModule() throws IOException {
    Path root = Module.of(getClass()).repositoryFile("docs/arrows.txt").getParent().getParent();

    assertThat(modulesByPackage(root))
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

    assertThat(modulesByPackage(root)).isEqualTo(Map.of("io.quorate.x", Set.of("a", "b/c")));
  }

  /** Leaves out the separate sample applications, whose packages are outside {@code io.quorate}. */
  private static Map<String, Set<String>> modulesByPackage(Path root) throws IOException {
    Map<String, Set<String>> modules = new TreeMap<>();
    Files.walkFileTree(
        root,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
            // Other modules may be writing to their target folders.
            boolean skipped = folder.endsWith("target") || folder.endsWith(".git");
            return skipped ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            String path = root.relativize(file).toString().replace('\\', '/');
            int at = path.indexOf(SOURCES + "io/quorate/");
            if (at >= 0 && path.endsWith(".java")) {
              String folder = path.substring(at + SOURCES.length(), path.lastIndexOf('/'));
              modules
                  .computeIfAbsent(folder.replace('/', '.'), name -> new TreeSet<>())
                  .add(path.substring(0, at));
            }
            return FileVisitResult.CONTINUE;
          }
        });
    return modules;
  }
}
