package io.quorate.samples.benchmark;

import io.quorate.server.cli.launcher.Directories;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/**
 * Kills a follower under a large fleet, starts it again, and then kills the leader. Each run has
 * new servers and new clients.
 */
final class Swarm {
  static final List<Side> SIDES = List.of(Side.QUORATE, Side.ZOOKEEPER_ON_QUORATE, Side.ZOOKEEPER);
  static final List<Side> SIDES_WITH_TLS =
      List.of(Side.QUORATE_TLS, Side.ZOOKEEPER_ON_QUORATE_TLS, Side.ZOOKEEPER_TLS);

  /** One run: the seconds until all clients have a connection, and the lost sessions. */
  record Run(double registered, double afterFollower, double afterLeader, int lost) {}

  private final Writer orders;
  private final BufferedReader answers;
  private final Path log;

  private Swarm(Process clients, Path log) {
    orders = clients.outputWriter(StandardCharsets.UTF_8);
    answers = clients.inputReader(StandardCharsets.UTF_8);
    this.log = log;
  }

  static Run run(Side side, int size, Path directory, Setup setup)
      throws IOException, InterruptedException {
    Directories.delete(directory);
    Path log = directory.resolve("clients.log");
    try (Ensemble ensemble = new Ensemble(side.servers(), directory, setup)) {
      Process clients =
          side.start(
              setup,
              List.of(
                  // Few collections, because each one stops the whole fleet.
                  "-Xms2g",
                  "-Xmx2g",
                  "-XX:+UseSerialGC",
                  "-Dlog.level=ERROR", // each client would warn about its dead server
                  "-D" + TlsChannel.TRUST + "=" + (side.usesTls() ? directory + "/ca.crt" : "")),
              List.of(SwarmMain.class.getName(), side.name(), ensemble.servers(), "" + size),
              log);
      try {
        return new Swarm(clients, log).play(ensemble, size);
      } finally {
        clients.destroyForcibly().waitFor();
      }
    }
  }

  private Run play(Ensemble ensemble, int size) throws IOException, InterruptedException {
    double registered = ask(SwarmMain.Order.REGISTER);
    ask(SwarmMain.Order.REST);
    int follower = ensemble.leader() == 0 ? 1 : 0;
    double afterFollower = kill(ensemble, follower);
    ensemble.startAgain(follower);
    ask(SwarmMain.Order.REST);
    double afterLeader = kill(ensemble, ensemble.leader());
    int lost = (int) ask(SwarmMain.Order.REST);
    return new Run(
        registered, afterFollower, afterLeader, Math.max(lost, size - countZnodes(ensemble)));
  }

  /** The znodes also show a loss that no client has noticed. */
  private static int countZnodes(Ensemble ensemble) throws IOException, InterruptedException {
    try (TreeCoordinator observer = new ZooKeeperContender(List.of(ensemble.servers()))) {
      return observer.client(0).children(SwarmMain.ROOT).size();
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception e) { // The library has its own exceptions.
      throw new IOException("The znodes of the swarm cannot be counted.", e);
    }
  }

  private double kill(Ensemble ensemble, int server) throws IOException, InterruptedException {
    ask(SwarmMain.Order.START_CLOCK);
    ensemble.kill(server);
    return ask(SwarmMain.Order.COME_BACK);
  }

  private double ask(SwarmMain.Order order) throws IOException {
    orders.write(order + "\n");
    orders.flush();
    String answer = answers.readLine();
    if (answer == null) {
      throw new IOException("the clients have failed at " + order + "; see " + log);
    }
    return Double.parseDouble(answer);
  }

  /** Returns the median times, and the lost sessions of each run. */
  static String table(int size, Map<Side, List<Run>> runs) {
    List<List<String>> rows = new ArrayList<>();
    runs.forEach(
        (side, all) ->
            rows.add(
                List.of(
                    side.title,
                    seconds(all, Run::registered),
                    seconds(all, Run::afterFollower),
                    seconds(all, Run::afterLeader),
                    String.join(", ", all.stream().map(run -> "" + run.lost()).toList()))));
    return Tables.markdown(
        String.format(Locale.ROOT, "%,d sessions", size),
        List.of("", "registered", "back after a follower", "back after the leader", "lost"),
        rows);
  }

  private static String seconds(List<Run> runs, ToDoubleFunction<Run> time) {
    return Workload.Unit.PAUSE.print(
        Results.median(runs.stream().map(time::applyAsDouble).toList()));
  }
}
