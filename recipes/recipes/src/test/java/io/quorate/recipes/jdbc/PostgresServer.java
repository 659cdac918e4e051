package io.quorate.recipes.jdbc;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A PostgreSQL server with an empty database on a free port of loopback. */
final class PostgresServer implements AutoCloseable {
  static final String USER = "quorate";
  private static final Path INSTALLED = Path.of("/usr/lib/postgresql");

  private final Path directory;
  private final int port;

  PostgresServer() throws IOException, InterruptedException {
    directory = Files.createTempDirectory("quorate-postgres");
    if (isRoot()) {
      // PostgreSQL refuses to run as root.
      Files.setOwner(
          directory,
          directory
              .getFileSystem()
              .getUserPrincipalLookupService()
              .lookupPrincipalByName("postgres"));
    }
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    Path data = directory.resolve("data");
    run("initdb", "-D", data.toString(), "-A", "trust", "-U", USER);
    run(
        "pg_ctl",
        "-D",
        data.toString(),
        "-l",
        directory.resolve("log").toString(),
        "-w",
        "-o",
        "-h 127.0.0.1 -F -k " + directory + " -p " + port,
        "start");
  }

  private static Path programs() throws IOException {
    try (Stream<Path> versions = Files.list(INSTALLED)) {
      return versions
          .map(version -> version.resolve("bin"))
          .filter(bin -> Files.isExecutable(bin.resolve("initdb")))
          .max(Comparator.naturalOrder())
          .orElseThrow(() -> new IllegalStateException("no PostgreSQL below " + INSTALLED));
    }
  }

  private static boolean isRoot() {
    return System.getProperty("user.name").equals("root");
  }

  private void run(String program, String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    if (isRoot()) {
      command.addAll(List.of("runuser", "-u", "postgres", "--"));
    }
    command.add(programs().resolve(program).toString());
    command.addAll(List.of(arguments));
    Path output = Files.createTempFile("postgres", ".out");
    Process process =
        new ProcessBuilder(command)
            .directory(Path.of("/").toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    boolean ended = process.waitFor(60, TimeUnit.SECONDS);
    String said = Files.readString(output);
    Files.delete(output);
    if (!ended || process.exitValue() != 0) {
      throw new IllegalStateException(command + " failed: " + said);
    }
  }

  String url() {
    return "jdbc:postgresql://127.0.0.1:" + port + "/postgres";
  }

  @Override
  public void close() {
    try {
      run("pg_ctl", "-D", directory.resolve("data").toString(), "-m", "immediate", "-w", "stop");
      TestDatabase.delete(directory);
    } catch (IOException e) {
      throw new IllegalStateException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
