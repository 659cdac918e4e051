package io.quorate.architecture;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** The files of a checkout, for the rules that concern several modules. */
record Repository(Path root) {
  private static final String SOURCES = "/src/main/java/";

  /** Other modules may be writing to their target folders. */
  private static final Set<String> SKIPPED = Set.of("target", ".git", "node_modules");

  /**
   * A file of main code.
   *
   * @param module its folder, such as {@code recipes/http}
   */
  record Source(String file, String module, String packageName, String name) {
    /** Whether it is shipped, unlike samples, the simulator and the tools for tests. */
    boolean isProduct() {
      return !module.matches("samples/.*|.*/(simulator|.*-tests)");
    }
  }

  static Repository of(Module module) {
    return new Repository(module.repositoryFile("docs/arrows.txt").getParent().getParent());
  }

  /** Returns the packages that applications may use. */
  List<String> supportedPackages() {
    return List.of(find("pom.xml", "<quorate.api>(.*)<").get(0).split(","));
  }

  List<Source> sources() {
    List<Source> sources = new ArrayList<>();
    for (String file : files(".*" + SOURCES + ".*\\.java")) {
      int at = file.indexOf(SOURCES);
      int slash = file.lastIndexOf('/');
      sources.add(
          new Source(
              file,
              file.substring(0, at),
              file.substring(at + SOURCES.length(), slash).replace('/', '.'),
              file.substring(slash + 1, file.lastIndexOf('.'))));
    }
    return sources;
  }

  /** Returns the first group of each match in a file. */
  List<String> find(String file, String regex) {
    return Pattern.compile(regex).matcher(read(file)).results().map(it -> it.group(1)).toList();
  }

  String read(String file) {
    try {
      return Files.readString(root.resolve(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the relative paths that match. */
  List<String> files(String regex) {
    List<String> files = new ArrayList<>();
    try {
      Files.walkFileTree(
          root,
          new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
              boolean skipped = SKIPPED.stream().anyMatch(folder::endsWith);
              return skipped ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
              files.add(root.relativize(file).toString().replace('\\', '/'));
              return FileVisitResult.CONTINUE;
            }
          });
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return files.stream().filter(Pattern.compile(regex).asMatchPredicate()).sorted().toList();
  }
}
