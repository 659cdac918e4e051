package io.quorate.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.docs.JavaBlock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compiles the examples in {@code docs/recipes}, all in one run of the compiler. Each Java block
 * becomes the body of a method.
 */
@Tag("slow")
class RecipePagesTest {
  private static final Path PAGES = Path.of("..", "..", "docs", "recipes");

  /** {@code FencingPageTest} compares its examples with code that runs against real stores. */
  private static final Path STORES = PAGES.resolve("fencing-stores.md");

  private static final String IMPORTS =
      """
      import io.quorate.*;
      import io.quorate.client.*;
      import io.quorate.data.*;
      import io.quorate.recipes.*;
      import io.quorate.recipes.atomic.*;
      import io.quorate.recipes.barrier.*;
      import io.quorate.recipes.cache.*;
      import io.quorate.recipes.config.*;
      import io.quorate.recipes.discovery.*;
      import io.quorate.recipes.group.*;
      import io.quorate.recipes.jdbc.*;
      import io.quorate.recipes.job.*;
      import io.quorate.recipes.leader.*;
      import io.quorate.recipes.lock.*;
      import io.quorate.recipes.queue.*;
      import jakarta.persistence.EntityManager;
      import java.io.IOException;
      import java.time.*;
      import java.util.concurrent.CompletableFuture;
      import java.util.*;
      """;

  /** Stubs for the reader's own code, and the variables that a block takes from an earlier one. */
  private static final String HELPERS =
      """
      static Quorate quorate;
      static java.util.concurrent.Executor executor;
      static org.slf4j.Logger log;
      static void show(Object... anything) {}
      // ---- locks and fencing
      static Grant grant;
      static FencedTransactions transactions;
      static javax.sql.DataSource dataSource;
      static EntityManager entityManager;
      static Object invoice;
      static byte[] data;
      static void charge(java.sql.Connection to, Object invoice) throws java.sql.SQLException {}
      static void update(EntityManager entityManager, Object invoice) {}
      static java.sql.Connection connection;
      static WorkQueue<String> paid;
      static Outbox<String> outbox;
      static void book(java.sql.Connection to, String invoice) {}
      static void retryLater(Object invoice) {}
      static void readCatalog() {}
      static void train() {}
      interface Work { void finishSoon(); }
      static Work work;
      // ---- leader and partitioner
      interface Exporter { void start(Grant term); void stop(); }
      static Exporter exporter;
      static void report(Term term) {}
      static void writeInvoices(java.sql.Connection to, Instant day) {}
      interface Pool { boolean isOpen(); }
      static Pool pool;
      static String send(java.net.URI uri) { return ""; }
      interface Workers { void start(String shard, Grant item); void stop(String shard); }
      static Workers workers;
      // ---- values
      record Limits(int max) {}
      record Customer(String name) {}
      static void check(boolean condition) {}
      static void resize(int max) {}
      // ---- queues
      record Mail(String to) {}
      static Mail mail;
      static WorkQueue<Mail> mails;
      static void send(Mail mail) {}
      // ---- barriers
      interface Migration { void run(); void abort(); }
      static Migration migration;
      static void compute() {}
      // ---- discovery
      static String charge(java.net.URI uri) throws IOException { return ""; }
      static CompletableFuture<String> chargeAsync(java.net.URI uri) { return null; }
      """;

  @TempDir private Path classes;

  @Test
  void everyBlock_compiles() throws IOException {
    List<JavaBlock> blocks = new ArrayList<>();
    try (Stream<Path> files = Files.walk(PAGES)) {
      for (Path page : files.filter(RecipePagesTest::isCompiledHere).toList()) {
        blocks.addAll(JavaBlock.of(Files.readString(page)));
      }
    }

    assertThat(blocks).hasSizeGreaterThan(20);
    assertThat(JavaBlock.problems(blocks, IMPORTS, HELPERS, classes)).isEmpty();
  }

  private static boolean isCompiledHere(Path file) {
    return file.toString().endsWith(".md") && !file.equals(STORES);
  }
}
