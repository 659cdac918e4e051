package io.quorate.recipes.transfers;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.jdbc.FencedTransactions;
import io.quorate.recipes.jdbc.Outbox;
import io.quorate.recipes.postgres.PostgresServer;
import io.quorate.recipes.queue.WorkQueue;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * A producer or a consumer. Its arguments are the role, the servers and the URL of the database. It
 * ends when its standard input closes.
 */
public final class TransferProcess {
  static final String QUEUE = "/transfers";
  static final Duration SESSION = Duration.ofSeconds(3);

  /** The items of one transaction of a producer. */
  static final int BATCH = 10;

  private static final int HANDLERS = 16;
  private static final int ROLLBACK_EVERY = 20;
  private static final int FAILURE_EVERY = 500;
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  enum Role {
    PRODUCER,
    CONSUMER,
    UNFENCED_CONSUMER
  }

  private final HikariDataSource database = new HikariDataSource();
  private final WorkQueue<String> queue;

  private TransferProcess(String servers, String url) {
    database.setJdbcUrl(url);
    database.setUsername(PostgresServer.USER);
    database.setMaximumPoolSize(HANDLERS + 2);
    database.setMinimumIdle(1);
    database.setConnectionTimeout(2_000);
    queue =
        Quorate.on(QuorateClient.builder(servers).sessionTimeout(SESSION).build())
            .queue(QUEUE, String.class)
            .maxAttempts(100)
            .backoff(Duration.ofMillis(20), Duration.ofMillis(500));
  }

  public static void main(String... args) throws IOException {
    TransferProcess process = new TransferProcess(args[1], args[2]);
    Role role = Role.valueOf(args[0]);
    if (role == Role.PRODUCER) {
      new Thread(process::produce).start();
    } else {
      process.consume(role == Role.CONSUMER);
    }
    System.in.readAllBytes();
    Runtime.getRuntime().halt(0);
  }

  private void produce() {
    Outbox<String> outbox = null;
    for (int transaction = 1; ; transaction++) {
      try {
        outbox = outbox == null ? Outbox.start(database, queue) : outbox;
        if (!sendBatch(outbox, transaction % ROLLBACK_EVERY != 0)) {
          LockSupport.parkNanos(PAUSE_NANOS);
        }
      } catch (SQLException e) {
        System.err.println("A transaction of the producer has failed: " + e);
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
  }

  /** Numbers the items by the row of their account, whose lock also orders the producers. */
  private boolean sendBatch(Outbox<String> outbox, boolean commits) throws SQLException {
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement()) {
      connection.setAutoCommit(false);
      statement.execute("SET LOCAL idle_in_transaction_session_timeout = '10s'");
      ResultSet row =
          statement.executeQuery(
              """
              UPDATE accounts SET sent = sent + %d WHERE name =
                (SELECT name FROM accounts WHERE sent < wanted ORDER BY sent LIMIT 1 FOR UPDATE SKIP LOCKED)
              RETURNING name, sent
              """
                  .formatted(BATCH));
      if (!row.next()) {
        connection.rollback();
        return false;
      }
      int account = row.getInt(1);
      // Odd accounts have no key.
      WorkQueue<String> view = account % 2 == 0 ? queue.withKey("account-" + account) : queue;
      for (int number = row.getInt(2) - BATCH + 1; number <= row.getInt(2); number++) {
        outbox.put(connection, view, account + " " + (commits ? number : -number));
      }
      if (commits) {
        connection.commit();
      } else {
        connection.rollback();
      }
      return true;
    }
  }

  private void consume(boolean isFenced) {
    FencedTransactions transactions =
        FencedTransactions.on(database).idleTimeout(Duration.ofSeconds(5));
    AtomicInteger handled = new AtomicInteger();
    queue
        .consumer(
            Executors.newFixedThreadPool(HANDLERS),
            item -> {
              if (isFenced) {
                transactions.run(item, connection -> record(connection, item.value()));
              } else {
                try (Connection connection = database.getConnection()) {
                  record(connection, item.value());
                }
              }
              // Only with the fence, so that the faults alone make the other run fail.
              if (isFenced && handled.incrementAndGet() % FAILURE_EVERY == 0) {
                throw new IllegalStateException("a planned failure after the commit");
              }
            })
        .concurrency(HANDLERS)
        .start();
  }

  private static void record(Connection connection, String item) throws SQLException {
    String[] numbers = item.split(" ", -1);
    try (PreparedStatement insert =
        connection.prepareStatement("INSERT INTO received (account, number) VALUES (?, ?)")) {
      insert.setInt(1, Integer.parseInt(numbers[0]));
      insert.setInt(2, Integer.parseInt(numbers[1]));
      insert.execute();
    }
  }
}
