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

/** Controls one client process across its restarts. Confined to the run's thread. */
final class ClientGroup implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final Orders first;
  private int incarnation;
  private Process process;
  private BlockingQueue<String> lines = new LinkedBlockingQueue<>();

  ClientGroup(Orders first) throws IOException {
    this.first = first;
    this.process = start();
  }

  /** The arguments of the current incarnation. */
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

  /** Sends SIGKILL and waits until the process has ended. */
  void kill() throws InterruptedException {
    process.destroyForcibly().waitFor();
  }

  /** Starts the next incarnation, unless the current one is still running. */
  void restart() throws IOException {
    if (!process.isAlive()) {
      process = start();
    }
  }

  /** Sends a command without waiting. Call {@link #answer} after each command. */
  void tell(String command) throws IOException {
    process.getOutputStream().write((command + "\n").getBytes(StandardCharsets.UTF_8));
    process.getOutputStream().flush();
  }

  /** Waits until the command has finished and returns its output. */
  List<String> answer() throws InterruptedException {
    List<String> answer = new ArrayList<>();
    while (true) {
      String line = lines.poll(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      if (line == null) {
        throw new IllegalStateException(
            "clients %d (pid %d, %s) did not answer within %d s"
                .formatted(
                    first.process(),
                    pid(),
                    process.isAlive() ? "alive" : "dead",
                    TIMEOUT.toSeconds()));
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
