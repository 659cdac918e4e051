package io.quorate.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.demo.LocalEnsemble;
import io.quorate.server.embedded.FreePorts;
import io.quorate.server.process.ServerProcesses;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** {@code quorate demo} as a process. */
final class DemoProcess implements AutoCloseable {
  private static final Pattern SERVER =
      Pattern.compile("server \\d: clients (\\S+), .* admin (\\S+), pid (\\d+), data (\\S+),.*");

  private final Process process;
  private final Path output;
  private final List<Server> servers;

  /** One of the three servers. */
  record Server(String clients, String url, long pid, Path data) {}

  /** Returns when the demo has printed the address of the console. */
  DemoProcess(Path directory) throws IOException {
    output = directory.resolve("demo.out");
    process =
        new ProcessBuilder(
                ServerProcesses.javaTool("java"),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                QuorateMain.class.getName(),
                "demo",
                "--base-port=" + FreePorts.find(1).get(0))
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    ServerProcesses.await(
        "the demo", () -> !process.isAlive() || output().contains("Ctrl-C ends the demo"));
    servers = readServers();
    assertThat(servers).as(output()).hasSize(3);
  }

  String output() {
    try {
      return Files.readString(output);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Reads the log that the advice names. */
  private String log() {
    Matcher directory = Pattern.compile("Logs: +(.*)").matcher(output());
    assertThat(directory.find()).as(output()).isTrue();
    try {
      return Files.readString(Path.of(directory.group(1), LocalEnsemble.LOG_FILE));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  List<Server> servers() {
    return servers;
  }

  private List<Server> readServers() {
    return log()
        .lines()
        .map(SERVER::matcher)
        .filter(Matcher::matches)
        .map(
            line ->
                new Server(
                    line.group(1),
                    line.group(2),
                    Long.parseLong(line.group(3)),
                    Path.of(line.group(4))))
        .toList();
  }

  Server leader() throws IOException {
    for (Server server : servers()) {
      try (InputStream status = URI.create(server.url() + "/status").toURL().openStream()) {
        if (new String(status.readAllBytes(), UTF_8).contains("\"role\":\"leader\"")) {
          return server;
        }
      }
    }
    throw new AssertionError("the demo has no leader: " + output());
  }

  /** Sends SIGTERM, and returns the exit code. */
  int stop() throws InterruptedException {
    process.destroy();
    return process.waitFor();
  }

  @Override
  public void close() throws InterruptedException {
    stop();
  }
}
