package io.quorate.server.process;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/**
 * Goal: all servers can be replaced under load, whatever is killed meanwhile. Method: three server
 * processes grow to five, the first three are replaced, and the ensemble shrinks to three. During
 * each step, the leader or another server gets SIGKILL. At the end, all writes are counted as in
 * {@link KillRounds}.
 *
 * <p>Argument of {@link #main}: the seed.
 */
public final class MemberRounds {
  private static final int CLIENTS = 2;
  private static final int MACHINES = 8;
  private static final long GAP_MILLIS_MAX = 1_000;
  private static final String TIMEOUT = "--timeout=3m";

  private final PrintStream out = System.out;
  private final ServerProcesses servers;
  private final SplittableRandom random;
  private final List<LoadClient> clients = new ArrayList<>();
  private long longestGapMillis;
  private int steps;

  private MemberRounds(ServerProcesses servers, long seed) {
    this.servers = servers;
    random = new SplittableRandom(seed);
  }

  public static void main(String[] args) throws IOException, InterruptedException {
    long seed = args.length > 0 ? Long.parseLong(args[0]) : 1;
    Path directory = Files.createTempDirectory("quorate-member-rounds");
    System.out.println("seed " + seed + ", data in " + directory);
    ServerProcesses.Hosts hosts =
        new Distribution() {
          @Override
          public int count() {
            return MACHINES;
          }

          @Override
          public int founders() {
            return ServerProcesses.SERVERS;
          }
        };
    List<String> problems;
    try (ServerProcesses servers = new ServerProcesses(directory, List.of(), "", hosts)) {
      problems = new MemberRounds(servers, seed).run();
    }
    problems.forEach(System.out::println);
    System.out.println(problems.isEmpty() ? "PASS" : "FAIL");
    System.exit(problems.isEmpty() ? 0 : 1);
  }

  private List<String> run() throws IOException, InterruptedException {
    servers.awaitAllServing();
    KillRounds.prepare(servers);
    for (int id = 0; id < CLIENTS; id++) {
      clients.add(new LoadClient(id, servers.connectString()));
      clients.get(id).start();
    }
    step(0, 4);
    step(0, 5);
    step(1, 6);
    step(2, 7);
    step(3, 8);
    step(4, 0);
    step(5, 0);
    for (LoadClient client : clients) {
      client.settle();
    }
    List<String> problems = KillRounds.problems(servers, clients, out);
    out.printf(
        Locale.ROOT, "members %s; longest write gap %d ms%n", servers.members(), longestGapMillis);
    if (longestGapMillis > GAP_MILLIS_MAX) {
      problems.add("a write gap exceeded " + GAP_MILLIS_MAX + " ms");
    }
    return problems;
  }

  /** One server leaves, one joins, or both; 0 stands for none. */
  private void step(int leaving, int joining) throws IOException, InterruptedException {
    List<Integer> voters = List.copyOf(servers.members());
    clients.forEach(LoadClient::restartGap);
    if (joining != 0) {
      servers.prepare(joining);
      servers.start(joining);
      ServerProcesses.await(
          "server " + joining + " to start", () -> servers.statusOrNull(joining) != null);
    }
    int leader = servers.leader();
    int victim = steps++ % 2 == 0 ? leader : voters.get(random.nextInt(voters.size()));
    List<String> command = command(leaving, joining);
    CompletableFuture<Void> done =
        CompletableFuture.runAsync(() -> servers.command(command.toArray(String[]::new)));
    LockSupport.parkNanos(Duration.ofMillis(random.nextLong(300)).toNanos());
    servers.kill(victim);
    servers.start(victim);
    done.join();
    if (joining != 0) {
      servers.command("member", "promote", String.valueOf(joining), TIMEOUT);
    }
    if (leaving != 0) {
      ServerProcesses.await(
          "server " + leaving + " to stop by itself", () -> !servers.isAlive(leaving));
      servers.members().remove(leaving);
    }
    servers.awaitAllServing();
    long gapMillis = longestGapAfterProgress();
    longestGapMillis = Math.max(longestGapMillis, gapMillis);
    out.printf(
        Locale.ROOT,
        "%s: killed server %d%s; longest write gap %d ms; members %s%n",
        String.join(" ", command.subList(1, 3)),
        victim,
        victim == leader ? ", the leader" : "",
        gapMillis,
        servers.members());
  }

  private List<String> command(int leaving, int joining) {
    List<String> command = new ArrayList<>(List.of("member"));
    command.add(leaving == 0 ? "add" : joining == 0 ? "remove" : "replace");
    if (leaving != 0) {
      command.add(String.valueOf(leaving));
    }
    if (joining != 0) {
      command.add(servers.peerAddress(joining).toString());
      command.add("--client=" + ServerProcesses.LOOPBACK + ":" + servers.clientPort(joining));
    }
    command.add(TIMEOUT);
    return command;
  }

  private long longestGapAfterProgress() {
    long gapMillis = 0;
    for (LoadClient client : clients) {
      long before = client.acknowledged();
      ServerProcesses.await(
          "progress of client " + client.id(), () -> client.acknowledged() > before + 100);
      gapMillis = Math.max(gapMillis, client.longestGapMillis());
    }
    return gapMillis;
  }
}
