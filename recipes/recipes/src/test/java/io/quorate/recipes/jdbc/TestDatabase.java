package io.quorate.recipes.jdbc;

import io.quorate.recipes.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Starts an empty database for a test. The module of the test needs the JDBC driver.
 *
 * <p>Tests with {@link #POSTGRESQL}, {@link #MARIADB} or {@link #MYSQL} need the tag "programs".
 */
public enum TestDatabase {
  H2,
  SQLITE,
  POSTGRESQL,
  MARIADB,

  /**
   * The server that the system property {@code quorate.mysqld} names, with MySQL Connector/J. The
   * property {@code quorate.mysql.options} adds options to the URL.
   */
  MYSQL;

  private static final AtomicInteger H2_COUNT = new AtomicInteger();

  /** Returns MariaDB, or MySQL with {@code -Dquorate.preferMySql}. */
  public static TestDatabase mySqlOrMariaDb() {
    return Boolean.getBoolean("quorate.preferMySql") ? MYSQL : MARIADB;
  }

  /** Returns when the database accepts connections. */
  public Running start() throws IOException, InterruptedException {
    return switch (this) {
      case H2 -> h2();
      case SQLITE -> sqlite();
      case POSTGRESQL -> {
        PostgresServer server = new PostgresServer();
        yield new Running(server.url(), PostgresServer.USER, server::close);
      }
      case MARIADB, MYSQL -> {
        MySqlServer server = new MySqlServer(this == MARIADB);
        yield new Running(server.url(), MySqlServer.USER, server::close);
      }
    };
  }

  private static Running h2() {
    String url =
        "jdbc:h2:mem:test" + H2_COUNT.incrementAndGet() + ";DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=20000";
    return new Running(
        url,
        "sa",
        () -> DriverManager.getConnection(url, "sa", "").prepareCall("SHUTDOWN").execute());
  }

  private static Running sqlite() throws IOException {
    Path directory = Files.createTempDirectory("quorate-sqlite");
    String url = "jdbc:sqlite:" + directory.resolve("db") + "?busy_timeout=20000&synchronous=OFF";
    return new Running(url, "", () -> delete(directory));
  }

  static void delete(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  /** A database whose user has all privileges. Closing it deletes the data. */
  public static final class Running implements AutoCloseable {
    private final String url;
    private final String user;
    private final AutoCloseable stop;

    private Running(String url, String user, AutoCloseable stop) {
      this.url = url;
      this.user = user;
      this.stop = stop;
    }

    public String url() {
      return url;
    }

    public String user() {
      return user;
    }

    public String password() {
      return "";
    }

    public Connection connect() throws SQLException {
      return DriverManager.getConnection(url, user, password());
    }

    @Override
    public void close() {
      try {
        stop.close();
      } catch (Exception e) {
        throw new IllegalStateException("Cannot stop the database " + url, e);
      }
    }
  }
}
