package shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The README's example application compiles unchanged and runs. */
@QuorateEnsemble(servers = 3)
class ReadmeTest {
  private static final Path README = Path.of("..", "..", "README.md");

  private static final String PROGRAM =
      """
      import io.quorate.Quorate;
      import io.quorate.recipes.*;
      import java.time.Duration;

      public class Readme implements java.util.concurrent.Callable<Long> {
        interface Db { int update(String sql, Object... arguments); }
        long written;
        Db db = (sql, arguments) -> { written = (Long) arguments[1]; return 1; };
        byte[] v = "paid".getBytes();

        public Long call() throws Exception {
          %s
          quorate.close();
          return written;
        }
      }
      """;

  @TempDir private Path directory;

  @Test
  void snippet_compilesAndRuns(EmbeddedEnsemble ensemble, QuorateClient client) throws Exception {
    String page = Files.readString(README);
    int begin = page.indexOf("```java\n") + "```java\n".length();
    String snippet = page.substring(begin, page.indexOf("```", begin));
    assertThat(snippet).contains("127.0.0.1:2181,127.0.0.1:2182,127.0.0.1:2183");
    Path source = directory.resolve("Readme.java");
    Files.writeString(
        source,
        PROGRAM.formatted(
            snippet.replace(
                "127.0.0.1:2181,127.0.0.1:2182,127.0.0.1:2183", ensemble.connectString())));
    String classPath =
        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    int failed =
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, null, "-proc:none", "-classpath", classPath, source.toString());
    assertThat(failed).isZero();

    Object token;
    try (URLClassLoader classes = new URLClassLoader(new URL[] {directory.toUri().toURL()})) {
      Object program = classes.loadClass("Readme").getConstructor().newInstance();
      token = ((java.util.concurrent.Callable<?>) program).call();
    }

    client.sync(); // the two clients may use different servers
    assertThat(client.exists("/locks/invoice-7")).isPresent();
    assertThat((Long) token).isPositive();
    System.out.println("README       fencing token 0x" + Long.toHexString((Long) token));
  }
}
