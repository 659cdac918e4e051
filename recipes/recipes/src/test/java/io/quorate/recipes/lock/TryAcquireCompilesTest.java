package io.quorate.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The compiler rejects a block that would run without the lock when the lock is busy. */
class TryAcquireCompilesTest {
  @Test
  void resultOfTryAcquire_isNoResource(@TempDir Path classes) {
    String text =
        """
        import io.quorate.recipes.Grant; import io.quorate.recipes.lock.*; import java.time.*;
        class Use { void use(DistributedLock lock, Acquirable<?> any) throws Exception {
          try (Grant grant = lock.tryAcquire()) {}
          try (var grant = lock.tryAcquire()) {}
          try (var grant = any.tryAcquire(Duration.ZERO)) {}
          try (var grant = any.tryAcquireAsync().join()) {}
          try (Grant grant = lock.tryAcquire().orElseThrow()) {}
        }}
        """;
    var source =
        new SimpleJavaFileObject(URI.create("string:///Use.java"), JavaFileObject.Kind.SOURCE) {
          @Override
          public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return text;
          }
        };
    var errors = new DiagnosticCollector<JavaFileObject>();
    List<String> options = List.of("-proc:none", "-d", classes.toString());

    ToolProvider.getSystemJavaCompiler()
        .getTask(null, null, errors, options, null, List.of(source))
        .call();

    assertThat(errors.getDiagnostics().stream().map(it -> it.getLineNumber()).distinct())
        .containsExactly(3L, 4L, 5L, 6L);
  }
}
