package shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Json;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The Java examples of the README compile unchanged, and do what the text says. */
@QuorateEnsemble(servers = 1)
class ReadmeTest {
  private static final Path README = Path.of("..", "..", "README.md");
  private static final String SERVERS = "127.0.0.1:2181,127.0.0.1:2182,127.0.0.1:2183";

  /** Takes the seven examples in their order. The reader's own code only records its calls. */
  private static final String PROGRAM =
      """
      import io.quorate.Quorate;
      import io.quorate.client.*;
      import io.quorate.recipes.*;
      import io.quorate.recipes.config.*;
      import io.quorate.recipes.discovery.*;
      import io.quorate.recipes.jdbc.*;
      import io.quorate.recipes.job.*;
      import io.quorate.recipes.queue.*;
      import io.quorate.spring.*;
      import java.time.*;
      import java.util.List;
      import javax.sql.DataSource;

      public class Readme {
        public List<String> calls;
        Readme exporter = this, pool = this;
        org.springframework.jdbc.core.JdbcTemplate jdbc;

        void charge(java.sql.Connection connection, int invoice) { calls.add("charged"); }
        void retryLater(int invoice) { calls.add("refused"); }
        java.util.concurrent.Executor executor = java.util.concurrent.ForkJoinPool.commonPool();
        FencedTransactions transactions;
        void writeInvoices(java.sql.Connection connection, Instant day) { calls.add("invoices"); }
        void start(Grant term) { calls.add("elected"); }
        void stop() {}
        record Webhook(String url) {}
        Webhook hook = new Webhook("/paid");
        void record(java.sql.Connection connection, Webhook hook) { calls.add("hook " + hook.url()); }
        void resize(int max) { calls.add("max " + max); }
        String send(java.net.URI uri) { calls.add(uri.toString()); return "ok"; }

        public void lock(DataSource dataSource) throws Exception { %s quorate.close(); }
        %s
        public void others(Quorate quorate, DataSource dataSource) throws Exception {
          transactions = FencedTransactions.on(dataSource);
          %s %s %s %s %s
        }
      }
      """;

  @TempDir private Path directory;

  @Test
  void examples_work_andARefusedWriteIsReported(EmbeddedEnsemble ensemble, QuorateClient client)
      throws Exception {
    List<String> calls = new CopyOnWriteArrayList<>();
    // Not in the temporary directory: the job may still commit while JUnit deletes that.
    DataSource database = new DriverManagerDataSource("jdbc:h2:mem:readme;DB_CLOSE_DELAY=-1");
    try (URLClassLoader classes = compile(ensemble.connectString())) {
      Class<?> type = classes.loadClass("Readme");
      Object readme = type.getConstructor().newInstance();
      type.getField("calls").set(readme, calls);

      type.getMethod("lock", DataSource.class).invoke(readme, database);
      new JdbcTemplate(database)
          .update("update quorate_fence set token = ? where kind = 'lock'", Long.MAX_VALUE);
      type.getMethod("lock", DataSource.class).invoke(readme, database);
      assertThat(calls).containsExactly("charged", "refused");

      type.getMethod("others", Quorate.class, DataSource.class)
          .invoke(readme, Quorate.on(client), database);
      String job = "/billing/jobs/invoices";
      ensemble.await("the job", () -> client.existsAsync(job + "/job-state").join().isPresent());
      client.create(job + "/job-request", null);
      Quorate.on(client)
          .config("/config/billing/limits", Json.of(Map.class))
          .set(Map.of("max", 200));
      var hooks = Quorate.on(client).queue("/billing/queues/hooks", Map.class);
      assertThat(hooks.sizes().delayed()).isEqualTo(1);
      hooks.put(Map.of("url", "/now"));
      List<String> expected =
          List.of("hook /now", "invoices", "elected", "max 200", "http://10.0.0.7:8080");
      ensemble.await(
          "the calls " + expected, Duration.ofMinutes(1), () -> calls.containsAll(expected));
    }
  }

  private URLClassLoader compile(String servers) throws Exception {
    String page = Files.readString(README);
    assertThat(page).contains(SERVERS);
    Object[] examples =
        Pattern.compile("(?s)```java\n(.*?)```")
            .matcher(page.replace(SERVERS, servers))
            .results()
            .map(block -> block.group(1))
            .toArray();
    assertThat(examples).hasSize(7);
    Path source = Files.writeString(directory.resolve("Readme.java"), PROGRAM.formatted(examples));
    String classPath =
        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    int failed =
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, null, "-proc:none", "-classpath", classPath, source.toString());
    assertThat(failed).isZero();
    return new URLClassLoader(new URL[] {directory.toUri().toURL()});
  }
}
