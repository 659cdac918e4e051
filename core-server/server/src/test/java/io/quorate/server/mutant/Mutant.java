package io.quorate.server.mutant;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * A deliberate bug in one source file of the product.
 *
 * <p>Only that file is compiled. A separate JVM gets its classes ahead of the real ones on the
 * class path, so the product needs no hook. See ADR 0010.
 *
 * @param name the name on the command line
 * @param file the path from the root of the repository
 * @param edits the replacements that cause the bug; usually one
 */
public record Mutant(String name, String file, List<Edit> edits) {
  /**
   * One replacement.
   *
   * @param right text that occurs exactly once in the file
   * @param wrong the text that replaces it
   */
  private record Edit(String right, String wrong) {
    String in(String source, Mutant mutant) {
      int at = source.indexOf(right);
      if (at < 0 || source.indexOf(right, at + 1) >= 0) {
        throw new IllegalStateException(
            "%s: expected once in %s: %s".formatted(mutant.name, mutant.file, right));
      }
      return source.substring(0, at) + wrong + source.substring(at + right.length());
    }
  }

  /** The system property that names the mutant of this JVM. */
  private static final String NAME_PROPERTY = "quorate.mutant";

  /** Creates a mutant with one edit. */
  public Mutant(String name, String file, String right, String wrong) {
    this(name, file, List.of(new Edit(right, wrong)));
  }

  /** Returns a copy with one more edit of the same file. */
  public Mutant and(String right, String wrong) {
    List<Edit> more = new ArrayList<>(edits);
    more.add(new Edit(right, wrong));
    return new Mutant(name, file, List.copyOf(more));
  }

  /** The name of the mistake that this JVM was started with; empty if there is none. */
  public static String ofThisJvm() {
    return System.getProperty(NAME_PROPERTY, "");
  }

  private String in(String source) {
    String edited = source;
    for (Edit edit : edits) {
      edited = edit.in(edited, this);
    }
    return edited;
  }

  /**
   * Compiles the file with the mistake.
   *
   * @param work an empty directory
   * @return the directory of the classes
   */
  public Path compile(Path work) throws IOException {
    return compile(Map.of(file, in(Files.readString(root().resolve(file)))), work);
  }

  /**
   * Checks that each edit still fits its file and compiles. Edits of different files, and edits of
   * one file that do not touch the same text, are compiled together.
   */
  public static void compileAll(Collection<Mutant> mutants, Path work) throws IOException {
    List<Mutant> rest = new ArrayList<>(mutants);
    for (int round = 0; !rest.isEmpty(); round++) {
      Map<String, String> sources = new LinkedHashMap<>();
      List<Mutant> later = new ArrayList<>();
      for (Mutant mutant : rest) {
        String right = Files.readString(root().resolve(mutant.file));
        mutant.in(right);
        try {
          sources.put(mutant.file, mutant.in(sources.getOrDefault(mutant.file, right)));
        } catch (IllegalStateException e) {
          later.add(mutant); // an edit of this round has changed the same text
        }
      }
      compile(sources, Files.createDirectory(work.resolve("round" + round)));
      rest = later;
    }
  }

  private static Path compile(Map<String, String> sources, Path work) throws IOException {
    List<Path> files = new ArrayList<>();
    for (Map.Entry<String, String> source : sources.entrySet()) {
      Path file = work.resolve("sources").resolve(source.getKey());
      Files.createDirectories(file.getParent());
      files.add(Files.writeString(file, source.getValue()));
    }
    Path classes = Files.createDirectory(work.resolve("classes"));
    List<String> options =
        List.of("-d", classes.toString(), "-cp", classPath(), "-proc:none", "-nowarn");
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    try (StandardJavaFileManager manager = compiler.getStandardFileManager(null, null, null)) {
      if (!compiler
          .getTask(null, manager, null, options, null, manager.getJavaFileObjectsFromPaths(files))
          .call()) {
        throw new IllegalStateException("does not compile: " + sources.keySet());
      }
    }
    return classes;
  }

  /**
   * A JVM with the mistake.
   *
   * @param classes from {@link #compile}
   * @param arguments options of the JVM, a main class and its arguments
   */
  public ProcessBuilder java(Path classes, List<String> arguments) {
    List<String> with = new ArrayList<>(List.of("-D" + NAME_PROPERTY + "=" + name));
    with.addAll(arguments);
    return java(classes + File.pathSeparator + classPath(), with);
  }

  /** A JVM without a mistake. */
  public static ProcessBuilder javaWithout(List<String> arguments) {
    return java(classPath(), arguments);
  }

  private static ProcessBuilder java(String classPath, List<String> arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-ea", "-Xmx512m", "-XX:TieredStopAtLevel=1", "-cp", classPath));
    command.addAll(arguments);
    return new ProcessBuilder(command).redirectErrorStream(true);
  }

  /**
   * Runs a command in a JVM with this mistake; its output is that of this JVM.
   *
   * @return its exit status
   */
  public int run(Class<?> main, List<String> arguments) throws IOException, InterruptedException {
    Path classes = compile(Files.createTempDirectory("mutant"));
    List<String> all = new ArrayList<>(List.of(main.getName()));
    all.addAll(arguments);
    return java(classes, all).inheritIO().start().waitFor();
  }

  /**
   * The class path of the tests. This JVM's own class path may be a single jar that refers to the
   * others.
   */
  private static String classPath() {
    return System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
  }

  /**
   * Finds the root of the repository. Tests run in a module, and commands usually run in the root.
   */
  private static Path root() {
    Path directory = Path.of("").toAbsolutePath();
    while (directory != null && !Files.isDirectory(directory.resolve("core-server/server/src"))) {
      directory = directory.getParent();
    }
    if (directory == null) {
      throw new IllegalStateException("not inside the repository");
    }
    return directory;
  }

  @Override
  public String toString() {
    return name;
  }
}
