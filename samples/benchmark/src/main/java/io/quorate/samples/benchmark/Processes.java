package io.quorate.samples.benchmark;

import io.quorate.server.cli.launcher.Directories;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** The servers and clients of all sides. Each starts when it is first needed. */
final class Processes implements AutoCloseable {
  private final Path directory;
  private final Setup setup;
  private final Map<Side, Ensemble> ensembles = new EnumMap<>(Side.class);
  private final Map<Side, Load> loads = new EnumMap<>(Side.class);

  /** Empties the directory, which then takes the data and the logs. */
  Processes(Path directory, Setup setup) throws IOException {
    Directories.delete(directory);
    this.directory = directory;
    this.setup = setup;
  }

  /** Returns the servers of a side. */
  Ensemble ensemble(Side side) throws IOException, InterruptedException {
    Side owner = side.servers();
    Ensemble ensemble = ensembles.get(owner);
    if (ensemble == null) {
      ensemble = new Ensemble(owner, directory.resolve(owner.name()), setup);
      ensembles.put(owner, ensemble);
    }
    return ensemble;
  }

  /** Returns whether the clients of a side have already run a workload. */
  boolean hasRun(Side side) {
    return loads.containsKey(side);
  }

  private Load load(Side side) throws IOException, InterruptedException {
    Load load = loads.get(side);
    if (load == null) {
      load = new Load(side, ensemble(side).servers());
      loads.put(side, load);
    }
    return load;
  }

  /** Runs one round on all sides at once. That saves time if the sides mostly wait. */
  void warmUp(Workload workload, List<Side> sides, long millis)
      throws IOException, InterruptedException {
    for (Side side : sides) {
      load(side);
    }
    for (Side side : sides) {
      load(side).start(workload, 0, millis, ensemble(side).pids());
    }
    IOException failure = null;
    for (Side side : sides) {
      try {
        load(side).result();
      } catch (IOException e) { // An unread answer would be taken for that of the next round.
        failure = e;
      }
    }
    if (failure != null) {
      throw failure;
    }
  }

  /** Runs one round for about {@code millis}. */
  Measured run(Workload workload, Side side, int round, long millis)
      throws IOException, InterruptedException {
    Ensemble ensemble = ensemble(side);
    Load load = load(side);
    if (workload.group.hasSickDisks()) {
      ensemble.awaitService(); // A server may still be recovering from the previous round.
    }
    if (workload.group == Workload.Group.FAILOVER) {
      // A short round connects the clients first. Otherwise the fault could precede the timing.
      load.start(workload, -round, 1, ensemble.pids());
      load.result();
    }
    load.start(workload, round, millis, ensemble.pids());
    if (workload.fault == Fault.ALL_KILLED) {
      load.result();
      return ensemble.killAndStartAll();
    }
    if (workload.group.unit == Workload.Unit.HEAP || workload.group == Workload.Group.BACKLOG) {
      return load.result().withHeap(ensemble.heapBytes() / setup.znodes());
    }
    try (Ensemble.Repair repair = ensemble.fail(workload.fault)) {
      return load.result();
    }
  }

  /** Ends the clients first, so that they can close their sessions. */
  @Override
  public void close() throws IOException, InterruptedException {
    for (Load load : loads.values()) {
      Ensemble.end(load.process);
    }
    for (Ensemble ensemble : ensembles.values()) {
      ensemble.close();
    }
  }

  /** A process with clients: {@link LoadMain}. */
  private final class Load {
    final Process process;
    private final Path log;
    private final Writer orders;
    private final BufferedReader answers;

    Load(Side side, String servers) throws IOException {
      log = Files.createDirectories(directory).resolve("load-" + side + ".log");
      String trust =
          side.usesTls() ? directory.resolve(side.name()).resolve("ca.crt").toString() : "";
      process =
          side.start(
              setup,
              List.of(
                  "-Xmx2g", // The 50 callers of a fleet share it.
                  "-XX:+UseG1GC",
                  "-Dbenchmark.znodes=" + (side == Side.QUORATE_EMPTY ? 0 : setup.znodes()),
                  "-D" + TlsChannel.TRUST + "=" + trust),
              List.of(LoadMain.class.getName(), side.name(), servers),
              log);
      orders = new OutputStreamWriter(process.getOutputStream(), StandardCharsets.UTF_8);
      answers =
          new BufferedReader(
              new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    }

    void start(Workload workload, int round, long millis, String pids) throws IOException {
      orders.write(workload.id + " " + round + " " + millis + " " + pids + "\n");
      orders.flush();
    }

    Measured result() throws IOException {
      String answer = answers.readLine();
      if (answer == null || !answer.startsWith(LoadMain.DONE)) {
        throw new IOException((answer == null ? "the clients ended" : answer) + "; see " + log);
      }
      return Measured.fromLine(answer.substring(LoadMain.DONE.length()));
    }
  }
}
