package io.quorate.recipes.torture;

import io.quorate.recipes.torture.ClientProcess.Orders;
import io.quorate.server.faults.SocketThread;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * One process of clients through all its incarnations, as seen from outside. Confined to the run.
 */
final class ClientGroup implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  private final Orders first;
  private int incarnation;
  private Process process;
  private BlockingQueue<String> lines = new LinkedBlockingQueue<>();

  ClientGroup(Orders first) throws IOException {
    this.first = first;
    this.process = start();
  }

  /** What its present incarnation was told. */
  Orders orders() {
    return new Orders(
        first.process(),
        incarnation,
        first.clients(),
        first.servers(),
        first.store(),
        first.sessionTimeout(),
        first.directory());
  }

  long pid() {
    return process.pid();
  }

  private Process start() throws IOException {
    incarnation++;
    List<String> command = new ArrayList<>();
    command.add(ProcessHandle.current().info().command().orElse("java"));
    command.addAll(List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    command.addAll(List.of("-cp", ManagementFactory.getRuntimeMXBean().getClassPath()));
    command.add(ClientProcess.class.getName());
    command.addAll(orders().arguments());
    Process started =
        new ProcessBuilder(command)
            .redirectError(
                ProcessBuilder.Redirect.appendTo(
                    first.directory().resolve("clients-" + first.process() + ".log").toFile()))
            .start();
    BlockingQueue<String> read = new LinkedBlockingQueue<>();
    lines = read;
    SocketThread.start(
        "output of clients " + first.process(),
        () -> {
          try (BufferedReader output = started.inputReader(StandardCharsets.UTF_8)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
              read.add(line);
            }
          }
        });
    return started;
  }

  /** SIGKILL; returns when it is gone. */
  void kill() throws InterruptedException {
    process.destroyForcibly().waitFor();
  }

  /** The next incarnation, unless the present one goes on. */
  void restart() throws IOException {
    if (!process.isAlive()) {
      process = start();
    }
  }

  /** Tells it something without waiting; each has to be followed by {@link #answer}. */
  void tell(String command) throws IOException {
    process.getOutputStream().write((command + "\n").getBytes(StandardCharsets.UTF_8));
    process.getOutputStream().flush();
  }

  /** What it printed, once it is done with what it was told. */
  List<String> answer() throws InterruptedException {
    List<String> answer = new ArrayList<>();
    while (true) {
      String line = lines.poll(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
      if (line == null) {
        throw new IllegalStateException(
            "clients %d (pid %d, %s) did not answer within %d s"
                .formatted(
                    first.process(),
                    pid(),
                    process.isAlive() ? "alive" : "dead",
                    PATIENCE.toSeconds()));
      }
      if (line.equals(ClientProcess.DONE)) {
        return answer;
      }
      answer.add(line);
    }
  }

  @Override
  public void close() throws InterruptedException {
    kill();
  }
}
