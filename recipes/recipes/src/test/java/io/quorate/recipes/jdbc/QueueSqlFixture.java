package io.quorate.recipes.jdbc;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.queue.Item;
import io.quorate.recipes.queue.WorkQueue;
import io.quorate.server.embedded.EmbeddedEnsemble;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;

/** A server beside the database of a {@link FencingContract}, and a new queue for each test. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class QueueSqlFixture {
  final FencingContract db;
  EmbeddedEnsemble ensemble;
  String path;

  private final List<QuorateClient> clients = new ArrayList<>();
  private int queues;

  QueueSqlFixture(FencingContract db) {
    this.db = db;
  }

  @BeforeAll
  void startServer() {
    ensemble = EmbeddedEnsemble.start(1);
  }

  @BeforeEach
  void chooseQueue() {
    path = "/" + getClass().getSimpleName() + queues++;
  }

  @AfterEach
  void closeClients() {
    clients.forEach(QuorateClient::close);
    clients.clear();
  }

  @AfterAll
  void stopServer() {
    ensemble.close();
  }

  /** Returns the handle of a new process. */
  final WorkQueue<String> process() {
    QuorateClient client = ensemble.client("process");
    clients.add(client);
    return Quorate.on(client).queue(path, String.class);
  }

  static QuorateClient clientOf(WorkQueue<?> queue) {
    return queue.spi().core().client();
  }

  static Item<String> take(WorkQueue<String> queue) throws InterruptedException {
    return Objects.requireNonNull(queue.poll(Duration.ofSeconds(20)), "an item");
  }

  /** Returns the number of rows that the queue has in a table. */
  final int rows(String table) {
    try {
      return db.column("SELECT queue FROM " + table + " WHERE queue = '" + path + "'").size();
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  final void awaitRows(String table, int count) {
    ensemble.await(count + " rows in " + table, () -> rows(table) == count);
  }
}
