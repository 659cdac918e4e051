package io.quorate.recipes.postgres;

import java.io.File;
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
public final class PostgresServer implements AutoCloseable {
  public static final String USER = "quorate";

  /** PostgreSQL refuses to run as root, so root runs it under this account. */
  private static final String UNPRIVILEGED = "nobody";

  private static final Path DEBIAN = Path.of("/usr/lib/postgresql");

  private final Path programs;
  private final Path directory;
  private final int port;

  public PostgresServer() throws IOException, InterruptedException {
    programs = findPrograms();
    directory = Files.createTempDirectory("quorate-postgres");
    if (isRoot()) {
      Files.setOwner(
          directory,
          directory
              .getFileSystem()
              .getUserPrincipalLookupService()
              .lookupPrincipalByName(UNPRIVILEGED));
    }
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    Path data = directory.resolve("data");
    run(
        "initdb",
        "-D",
        data.toString(),
        "-A",
        "trust",
        "-U",
        USER,
        "-E",
        "UTF8",
        "--no-locale",
        "--no-sync");
    start();
    // The server detaches itself, so Ctrl-C does not reach it.
    Runtime.getRuntime().addShutdownHook(new Thread(this::close));
  }

  /** Stops the server without a checkpoint. */
  public void crash() throws IOException, InterruptedException {
    run("pg_ctl", "-D", directory.resolve("data").toString(), "-m", "immediate", "-w", "stop");
  }

  /** Starts the server, also after a {@link #crash}. */
  public void start() throws IOException, InterruptedException {
    run(
        "pg_ctl",
        "-D",
        directory.resolve("data").toString(),
        "-l",
        directory.resolve("log").toString(),
        "-w",
        "-o",
        "-h 127.0.0.1 -F -c unix_socket_directories= -p " + port,
        "start");
  }

  /** Searches Debian's packages, the newest first, and then the PATH. */
  private static Path findPrograms() throws IOException {
    String[] path = System.getenv().getOrDefault("PATH", "").split(File.pathSeparator);
    try (Stream<Path> versions = Files.isDirectory(DEBIAN) ? Files.list(DEBIAN) : Stream.empty()) {
      return Stream.concat(
              versions.sorted(Comparator.reverseOrder()).map(version -> version.resolve("bin")),
              Stream.of(path).map(Path::of))
          .filter(bin -> Files.isExecutable(bin.resolve("postgres")))
          .map(Path::toAbsolutePath)
          .findFirst()
          .orElseThrow(
              () ->
                  new IllegalStateException(
                      "The PostgreSQL server is neither in "
                          + DEBIAN
                          + " nor on the PATH. Install it with 'sudo apt install postgresql', or"
                          + " add the directory with postgres, initdb and pg_ctl to the PATH."));
    }
  }

  private static boolean isRoot() {
    return System.getProperty("user.name").equals("root");
  }

  private void run(String program, String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    if (isRoot()) {
      command.addAll(List.of("runuser", "-u", UNPRIVILEGED, "--"));
    }
    command.add(programs.resolve(program).toString());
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

  public String url() {
    return "jdbc:postgresql://127.0.0.1:" + port + "/postgres";
  }

  @Override
  public synchronized void close() {
    if (Files.notExists(directory)) {
      return;
    }
    try {
      crash();
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    } catch (IOException e) {
      throw new IllegalStateException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
