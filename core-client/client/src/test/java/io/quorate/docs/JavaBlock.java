package io.quorate.docs;

import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/**
 * A block of Java code in a page.
 *
 * @param heading the heading above the block
 */
public record JavaBlock(String heading, String code) {
  private static final String CLASS = "Page";

  /** Returns all Java blocks of a Markdown page, in order. */
  public static List<JavaBlock> of(String page) {
    List<JavaBlock> blocks = new ArrayList<>();
    String heading = "";
    StringBuilder code = null;
    for (String line : page.lines().toList()) {
      if (code == null && line.startsWith("#")) {
        heading = line.substring(line.indexOf(' ') + 1);
      } else if (code == null && line.equals("```java")) {
        code = new StringBuilder();
      } else if (code != null && line.equals("```")) {
        blocks.add(new JavaBlock(heading, code.toString()));
        code = null;
      } else if (code != null) {
        code.append(line).append('\n');
      }
    }
    if (code != null) {
      throw new IllegalArgumentException("a block below '" + heading + "' never ends");
    }
    return blocks;
  }

  /**
   * Compiles each block as the body of a method, with the class path of the tests.
   *
   * @param helpers members for the enclosing class, which declare what the blocks omit
   * @param classes the output directory
   * @return the compiler's errors with their lines; empty if all blocks compile
   */
  public static List<String> problems(
      List<JavaBlock> blocks, String imports, String helpers, Path classes) {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    if (compiler == null) {
      throw new IllegalStateException("expected a JDK, found a JRE");
    }
    StringBuilder program = new StringBuilder(imports);
    program.append("final class ").append(CLASS).append(" {\n").append(helpers);
    for (JavaBlock block : blocks) {
      String method = "static void block%d() throws Exception {%n%s}%n";
      program.append(method.formatted(program.length(), block.code()));
    }
    program.append("}\n");
    DiagnosticCollector<JavaFileObject> found = new DiagnosticCollector<>();
    List<String> options =
        List.of("-proc:none", "-d", classes.toString(), "-classpath", classPath());
    StringWriter otherOutput = new StringWriter();
    boolean compiled =
        compiler
            .getTask(
                otherOutput, null, found, options, null, List.of(new Source(program.toString())))
            .call();
    List<String> problems = new ArrayList<>();
    for (Diagnostic<? extends JavaFileObject> each : found.getDiagnostics()) {
      if (each.getKind() == Diagnostic.Kind.ERROR) {
        problems.add(each.getMessage(Locale.ROOT) + " in: " + lineOf(each));
      }
    }
    if (compiled != problems.isEmpty()) {
      problems.add(otherOutput.toString());
    }
    return problems;
  }

  private static String lineOf(Diagnostic<? extends JavaFileObject> problem) {
    try {
      List<String> lines = problem.getSource().getCharContent(true).toString().lines().toList();
      return lines.get((int) problem.getLineNumber() - 1).strip();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The class path of the tests, for programs that a test starts. */
  public static String classPath() {
    String real = System.getProperty("surefire.test.class.path");
    return real == null ? System.getProperty("java.class.path") : real;
  }

  private static final class Source extends SimpleJavaFileObject {
    private final String text;

    Source(String text) {
      super(URI.create("string:///" + CLASS + ".java"), Kind.SOURCE);
      this.text = text;
    }

    @Override
    public CharSequence getCharContent(boolean ignoreEncodingErrors) {
      return text;
    }
  }
}
