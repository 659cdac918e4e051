package io.quorate.recipes.torture;

import static io.quorate.samples.clients.ClientLibraries.BARE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.recipes.history.GrantWeight;
import io.quorate.recipes.history.Kind;
import io.quorate.recipes.torture.ClientProcess.Orders;
import io.quorate.samples.clients.ClientLibraries;
import io.quorate.server.cli.launcher.ServerProcess;
import io.quorate.server.faults.SocketThread;
import io.quorate.server.process.ServerProcesses;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps one program running that competes with the Java clients. The scripts in {@code
 * src/main/rivals} do the work and record it, so the checkers judge them like any client.
 * Thread-safe.
 */
final class Rival implements AutoCloseable {
  private static final List<String> LOCKS = List.of("/locks/a", "/locks/b", LockJob.CACHED_LOCK);

  /** A command that is killed cannot record its loss, so this reads it from its supervisor. */
  private static final Pattern LOSS =
      Pattern.compile(" (/\\S++) with token (\\d+) is (about to be )?lost");

  private final RivalKind kind;
  private final Orders machine;
  private final int store;
  private final HistoryFile history;
  private final Path script;

  /** The next holder deletes this file, and then keeps its grant for a fault. */
  private final Path bait;

  private int incarnation;
  private Process process;
  private boolean down;

  /**
   * @param machine the Java clients whose network links it shares
   * @param store the port of the external store
   */
  Rival(RivalKind kind, Orders machine, int store, HistoryFile history) throws IOException {
    this.kind = kind;
    this.machine = machine;
    this.store = store;
    this.history = history;
    bait = machine.directory().resolve(kind + ".bait");
    Path scripts = ClientLibraries.checkout().resolve("core-server/system-tests/src/main/rivals");
    script =
        BARE.copy(
            scripts.resolve(kind == RivalKind.NODE ? "rival.mjs" : "rival.py"),
            machine.directory());
    start();
  }

  RivalKind kind() {
    return kind;
  }

  /** The number of the client process with which it shares its faults. */
  int machine() {
    return machine.process();
  }

  synchronized long pid() {
    return process.pid();
  }

  private List<String> command() {
    return switch (kind) {
      case PYTHON -> List.of(BARE.program("python3"), script.toString(), "http");
      case NODE -> List.of(BARE.program("node"), script.toString());
      case QUORATE_LOCK -> quorate("lock", LOCKS.get(incarnation % LOCKS.size()));
      case QUORATE_ELECT -> quorate("elect", LeaderJob.PATH);
    };
  }

  private List<String> quorate(String verb, String path) {
    List<String> command =
        new ArrayList<>(
            ServerProcess.program(
                List.of("-Xmx64m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")));
    command.addAll(List.of(verb, path, "--session", machine.sessionTimeout().toMillis() + "ms"));
    command.addAll(List.of("--", BARE.program("python3"), script.toString(), "command"));
    return command;
  }

  private synchronized void start() throws IOException {
    incarnation++;
    String who = kind + "/" + incarnation;
    ProcessBuilder builder = new ProcessBuilder(command()).redirectErrorStream(true);
    Map<String, String> environment = builder.environment();
    environment.keySet().removeIf(name -> name.startsWith("QUORATE_"));
    environment.put("QUORATE_CONNECT", machine.servers());
    environment.put("TORTURE_WHO", who);
    environment.put("TORTURE_TTL_MILLIS", Long.toString(machine.sessionTimeout().toMillis()));
    environment.put("TORTURE_LOCKS", String.join(",", LOCKS));
    environment.put("TORTURE_ELECTION", LeaderJob.PATH);
    environment.put("TORTURE_STORE", Integer.toString(store));
    environment.put("TORTURE_BAIT", bait.toString());
    environment.put(
        "TORTURE_HISTORY", HistoryFile.path(machine.directory(), kind.toString()).toString());
    Process started = builder.start();
    process = started;
    SocketThread.start("output of " + who, () -> supervise(started, who));
  }

  /** Logs the output of a process, and starts the next one when it has ended by itself. */
  private void supervise(Process started, String who) throws IOException {
    Path log = machine.directory().resolve(kind + ".log");
    try (BufferedReader output = started.inputReader(UTF_8)) {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        Files.writeString(
            log, who + " " + line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        Matcher loss = LOSS.matcher(line);
        if (loss.find()) {
          long token = Long.parseLong(loss.group(2));
          history.note(who, Kind.LOST, loss.group(1), token, 0, GrantWeight.ALL.toString());
        }
      }
    }
    // A JVM that starts all the time would take the processors from the servers.
    LockSupport.parkNanos(machine.sessionTimeout().toNanos() / 2);
    synchronized (this) {
      if (process == started && !down) {
        start();
      }
    }
  }

  /** Waits until it has a grant, which it then keeps for three session timeouts. */
  void awaitGrant() throws IOException {
    Files.createFile(bait);
    ServerProcesses.await("a grant to " + kind, () -> !Files.exists(bait));
  }

  /** Sends SIGKILL. The program stays down until {@link #restart}. */
  synchronized void kill() throws InterruptedException {
    down = true;
    process.toHandle().destroyForcibly(); // keeps the output open for the log
    process.waitFor();
  }

  synchronized void restart() throws IOException {
    if (down) {
      down = false;
      start();
    }
  }

  @Override
  public void close() throws InterruptedException {
    kill();
  }
}
