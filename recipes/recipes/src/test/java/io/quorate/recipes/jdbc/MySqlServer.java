package io.quorate.recipes.jdbc;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** A MariaDB or MySQL server with an empty utf8mb4 database on a free loopback port. */
public final class MySqlServer implements AutoCloseable {
  static final String USER = "root";
  private static final int TIMEOUT_SECONDS = 120;

  private final Path directory = Files.createTempDirectory("quorate-mysql");
  private final Path log = directory.resolve("log");
  private final String address;
  private final String options;
  private final Process server;

  public MySqlServer(boolean mariaDb) throws IOException, InterruptedException {
    int port;
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    address = "jdbc:%s://127.0.0.1:%d/".formatted(mariaDb ? "mariadb" : "mysql", port);
    // MariaDB's driver requires TLS by default, and this server has no certificate.
    options =
        "?connectTimeout=20000&"
            + (mariaDb ? "sslMode=disable&" : "")
            + System.getProperty("quorate.mysql.options", "");
    String program =
        mariaDb
            ? "/usr/sbin/mariadbd"
            : Objects.requireNonNull(
                System.getProperty("quorate.mysqld"), "Set quorate.mysqld to the path of mysqld.");
    Process install =
        mariaDb
            ? start("mariadb-install-db", "--auth-root-authentication-method=normal")
            : start(program, "--initialize-insecure");
    if (!install.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS) || install.exitValue() != 0) {
      install.destroyForcibly();
      throw new IllegalStateException("Cannot create the data directory: " + Files.readString(log));
    }
    server =
        start(
            program,
            "--bind-address=127.0.0.1",
            "--port=" + port,
            "--socket=" + directory.resolve("socket"),
            "--loose-mysqlx=OFF",
            "--skip-log-bin");
    boolean ready = false;
    try {
      createDatabase();
      ready = true;
    } finally {
      if (!ready) {
        close();
      }
    }
  }

  private Process start(String program, String... arguments) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                program,
                "--no-defaults",
                "--user=" + System.getProperty("user.name"),
                "--datadir=" + directory.resolve("data"),
                // A server that starts deletes all temporary tables there, also another server's.
                "--tmpdir=" + directory,
                "--innodb-flush-log-at-trx-commit=0",
                "--innodb-doublewrite=0",
                "--innodb-file-per-table=0",
                "--performance-schema=OFF"));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(log.toFile())
        .start();
  }

  private void createDatabase() throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
    while (true) {
      try (Connection connection = DriverManager.getConnection(address + options, USER, "");
          Statement statement = connection.createStatement()) {
        statement.execute("CREATE DATABASE quorate CHARACTER SET utf8mb4");
        return;
      } catch (SQLException e) {
        if (server.waitFor(50, TimeUnit.MILLISECONDS) || System.nanoTime() - deadline > 0) {
          throw new IllegalStateException("The server did not start: " + Files.readString(log), e);
        }
      }
    }
  }

  public String url() {
    return address + "quorate" + options;
  }

  @Override
  public void close() throws IOException, InterruptedException {
    server.destroyForcibly().waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    TestDatabase.delete(directory);
  }
}
