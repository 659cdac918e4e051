package io.quorate.samples.languages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.recipes.jdbc.FencedTransactions;
import io.quorate.recipes.jdbc.TestDatabase;
import io.quorate.recipes.queue.Item;
import io.quorate.recipes.queue.WorkQueue;
import io.quorate.samples.clients.ClientLibraries;
import io.quorate.server.process.ServerProcesses;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Runs {@code fences.py} and {@code fences.mjs}, which check the SQL fence of their library. */
@Tag("programs")
class FencesTest {
  private static ServerProcesses servers;

  @BeforeAll
  static void startServer(@TempDir Path data) throws Exception {
    servers = new ServerProcesses(data, Examples.JVM, "");
    servers.awaitAllServing();
  }

  @AfterAll
  static void stopServer() throws InterruptedException {
    servers.close();
  }

  @ParameterizedTest
  @CsvSource({"POSTGRESQL, postgresql", "MARIADB, mysql", "MYSQL, mysql", "SQLITE, sqlite"})
  void fence_followsTheRulesOfJava(TestDatabase kind, String dialect, @TempDir Path directory)
      throws Exception {
    try (TestDatabase.Running database = kind == TestDatabase.SQLITE ? null : kind.start();
        Examples examples = new Examples(directory, servers.connectString())) {
      examples.use(ClientLibraries.FULL);
      String place =
          database == null
              ? "db"
              : "" + URI.create(database.url().substring("jdbc:".length())).getPort();
      if (database != null && kind == TestDatabase.POSTGRESQL) {
        leaveCommittedItem(database, "/queues/%s-%s/for-python é".formatted(dialect, place));
      }
      for (Language language : new Language[] {Language.PYTHON, Language.NODE}) {
        Path script = Drivers.SOURCES.resolve("fences" + language.suffix);
        assertThat(Examples.awaitSuccess(examples.start(language, script, dialect, place)))
            .endsWith("passed");
      }
    }
  }

  /** Python must skip this item, and leaves such an item for Node in turn. */
  private static void leaveCommittedItem(TestDatabase.Running database, String path)
      throws Exception {
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl(database.url());
    source.setUser(database.user());
    try (Quorate java = Quorate.connect(servers.connectString())) {
      WorkQueue<Integer> queue = java.queue(path, Integer.class);
      queue.put(0);
      try (Item<Integer> item = Objects.requireNonNull(queue.poll(Duration.ofMinutes(1)))) {
        FencedTransactions.on(source).run(item, connection -> {});
      }
    }
  }
}
