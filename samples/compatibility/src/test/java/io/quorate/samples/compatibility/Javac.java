package io.quorate.samples.compatibility;

import com.sun.source.util.JavacTask;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticListener;
import javax.tools.JavaFileObject;
import javax.tools.ToolProvider;

/** Compiles examples against a class path. */
record Javac(String classPath, Path classes) {
  /**
   * Compiles all examples that can be compiled.
   *
   * @return the first error of each other example, by its name
   */
  Map<String, String> compile(List<JavaExample> examples) {
    Map<String, String> errors = new TreeMap<>();
    List<JavaExample> rest = new ArrayList<>(examples);
    while (!rest.isEmpty() && !task(rest, errors).call()) {
      if (!rest.removeIf(example -> errors.containsKey(example.name))) {
        throw new IllegalStateException("The compiler has failed: " + errors);
      }
    }
    return errors;
  }

  /** Returns a task that adds its errors to a map. */
  JavacTask task(List<JavaExample> examples, Map<String, String> errors) {
    DiagnosticListener<JavaFileObject> listener =
        problem -> {
          if (problem.getKind() == Diagnostic.Kind.ERROR) {
            errors.putIfAbsent(
                problem.getSource() instanceof JavaExample example ? example.name : "javac",
                problem.getMessage(Locale.ROOT));
          }
        };
    List<String> options =
        List.of("-proc:none", "-parameters", "-d", classes.toString(), "-classpath", classPath);
    return (JavacTask)
        ToolProvider.getSystemJavaCompiler().getTask(null, null, listener, options, null, examples);
  }
}
