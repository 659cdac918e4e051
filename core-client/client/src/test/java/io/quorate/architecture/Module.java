package io.quorate.architecture;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.Source;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The locations of the sources and classes of the module under test.
 *
 * @param directory the directory with the module's pom.xml
 * @param output the directory with its classes and test classes
 */
record Module(Path directory, Path output) {

  /** The module that a test class was compiled in. */
  static Module of(Class<?> test) {
    Path output = classPathEntry(test).getParent();
    for (Path at = output; at != null; at = at.getParent()) {
      if (Files.exists(at.resolve("pom.xml"))) {
        return new Module(at, output);
      }
    }
    throw new IllegalStateException("no pom.xml above " + output);
  }

  private static Path classPathEntry(Class<?> type) {
    try {
      return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Imports the classes in these folders of the build's output. */
  JavaClasses classes(List<String> folders) {
    return new ClassFileImporter()
        .importPaths(folders.stream().map(output::resolve).filter(Files::isDirectory).toList());
  }

  Path mainSources() {
    return directory.resolve("src/main/java");
  }

  /** All files of the main sources with that ending; none if the module has no sources yet. */
  List<Path> mainSources(String ending) {
    if (!Files.isDirectory(mainSources())) {
      return List.of();
    }
    try (Stream<Path> files = Files.walk(mainSources())) {
      return files.filter(file -> file.toString().endsWith(ending)).sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Matches the classes with a source in {@code src/main/java}, which excludes generated protobuf
   * code.
   */
  DescribedPredicate<JavaClass> handwritten() {
    return DescribedPredicate.describe(
        "are written by hand",
        type ->
            type.getSource()
                .flatMap(Source::getFileName)
                .map(
                    file ->
                        mainSources()
                            .resolve(type.getPackageName().replace('.', '/'))
                            .resolve(file))
                .filter(Files::exists)
                .isPresent());
  }

  /** Finds a file of the repository by searching upwards from the module's directory. */
  Path repositoryFile(String name) {
    for (Path at = directory; at != null; at = at.getParent()) {
      if (Files.exists(at.resolve(name))) {
        return at.resolve(name);
      }
    }
    throw new IllegalStateException("no " + name + " above " + directory);
  }
}
