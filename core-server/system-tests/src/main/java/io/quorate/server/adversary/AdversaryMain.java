package io.quorate.server.adversary;

import io.quorate.client.Consistency;
import io.quorate.client.NoAuthException;
import io.quorate.client.NoNodeException;
import io.quorate.client.NotEmptyException;
import io.quorate.client.QuorateClient;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.cli.launcher.Directories;
import io.quorate.server.process.ServerProcesses;
import io.quorate.server.process.Signal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import picocli.CommandLine;

/** The program behind {@code samples/bin/dev adversary}, see {@code docs/testing.md}. */
@CommandLine.Command(
    name = "adversary",
    mixinStandardHelpOptions = true,
    description =
        "Attacks three servers with 256 MiB of heap. Fails if a server ends, or if another client"
            + " is refused or waits for more than a second.")
public final class AdversaryMain implements Callable<Integer> {
  private static final long HEAP_BYTES = 256 << 20;
  private static final long WAIT_MILLIS_MAX = 1_000;
  private static final int BATCH = 100;
  private static final int FIRST_REQUESTS = 100;
  private static final int WARM_UP_REQUESTS = 1_200;

  /** The options of {@code bin/quorate server}. */
  private static final List<String> JVM_OPTIONS =
      List.of(
          "-Xms128m",
          "-Xmx" + HEAP_BYTES,
          "-XX:+UseG1GC",
          "-XX:G1HeapRegionSize=4m",
          "-XX:MaxGCPauseMillis=50",
          "-XX:+PerfDisableSharedMem",
          "-XX:MaxInlineLevel=9",
          "-XX:InlineSmallCode=1000",
          "-XX:FreqInlineSize=150",
          "-XX:Tier3InvocationThreshold=32",
          "-XX:Tier3MinInvocationThreshold=16",
          "-XX:Tier0InvokeNotifyFreqLog=4",
          "-XX:+ExitOnOutOfMemoryError");

  private static final String CONFIGURATION =
      "zookeeper.reconfig = on\nsweep.containers.interval = 1s\n";

  @CommandLine.Option(names = "--minutes", description = "No attack begins later. Default: 30.")
  private double minutes = 30;

  @CommandLine.Option(names = "--seed", description = "Selects the order and the servers.")
  private long seed = System.nanoTime();

  @CommandLine.Option(names = "--only", description = "Regular expression for names of attacks.")
  private Pattern only = Pattern.compile("");

  @CommandLine.Option(
      names = "--backups",
      description =
          "Runs slow backups and the attacks on sockets. The login for backups closes /zookeeper,"
              + " which the other attacks need.")
  private boolean backups;

  @CommandLine.Option(
      names = "--freeze",
      description = "Freezes a server for 3 s instead of attacking. The command must then fail.")
  private boolean freezes;

  private final List<String> problems = new ArrayList<>();
  private final List<Bystander.Wait> waits = new ArrayList<>();
  private volatile String present = "the warm-up";
  private int attacks;

  public static void main(String[] args) {
    System.exit(new CommandLine(new AdversaryMain()).execute(args));
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Path directory = Files.createTempDirectory("quorate-adversary");
    System.out.println("seed " + seed + ", data and logs in " + directory);
    String configuration = CONFIGURATION + (backups ? SocketAttacks.addOperator(directory) : "");
    try (ServerProcesses servers = new ServerProcesses(directory, JVM_OPTIONS, configuration);
        MachineStalls machine = new MachineStalls(directory)) {
      servers.awaitAllServing();
      // One server after the other loads its classes, as they do not share a machine elsewhere.
      for (int id : servers.members()) {
        Bystander alone = bystander(servers, id, machine);
        try (alone) {
          ServerProcesses.await("the first requests", () -> alone.count() >= FIRST_REQUESTS);
        }
        judge(alone.take());
      }
      List<Bystander> bystanders = new ArrayList<>();
      for (int id : servers.members()) {
        bystanders.add(bystander(servers, id, machine));
      }
      warmUp(bystanders);
      System.out.printf(
          "longest wait of the warm-up: %d ms%n",
          waits.stream().mapToLong(Bystander.Wait::serverMillis).max().orElse(0));
      if (freezes) {
        present = "the freeze";
        Signal.freeze(List.of(servers.pid(1)), Duration.ofSeconds(3));
      } else {
        attack(servers, bystanders);
      }
      if (areAlive(servers)) {
        for (Bystander bystander : bystanders) {
          bystander.close();
          judge(bystander.take());
        }
        restart(servers);
      }
    }
    printFigures();
    problems.forEach(System.out::println);
    System.out.println(problems.isEmpty() ? "PASS" : "FAIL");
    if (problems.isEmpty()) {
      Directories.delete(directory);
    }
    return problems.isEmpty() ? 0 : 1;
  }

  private Bystander bystander(ServerProcesses servers, int id, MachineStalls machine)
      throws IOException, InterruptedException {
    return new Bystander(servers.clientPort(id), servers.pid(id), machine, () -> present);
  }

  /**
   * Lets the servers answer some usual requests. Just after the start, the compilers of all JVMs
   * compete for the processors of this one machine. These requests are judged like all others.
   */
  private void warmUp(List<Bystander> bystanders) {
    for (Bystander bystander : bystanders) {
      ServerProcesses.await("the warm-up", () -> bystander.count() >= WARM_UP_REQUESTS);
      judge(bystander.take());
    }
  }

  private void attack(ServerProcesses servers, List<Bystander> bystanders)
      throws InterruptedException {
    Random random = new Random(seed);
    Arena arena = new Remote(servers, random);
    List<Attacks.Attack> all = new ArrayList<>(SocketAttacks.all(servers, random));
    all.addAll(backups ? List.of(SocketAttacks.slowBackup(servers, random)) : Attacks.all());
    all.removeIf(attack -> !only.matcher(attack.name()).find());
    long endNanos = System.nanoTime() + (long) (minutes * Duration.ofMinutes(1).toNanos());
    try (QuorateClient janitor = QuorateClient.builder(servers.connectString()).build()) {
      for (; System.nanoTime() - endNanos < 0; attacks++) {
        if (attacks % all.size() == 0) {
          Collections.shuffle(all, random);
        }
        Attacks.Attack attack = all.get(attacks % all.size());
        long startNanos = System.nanoTime();
        int problemsBefore = problems.size();
        attempt(attack.name(), () -> arena.run(attack));
        attempt("the cleanup after " + attack, () -> cleanUp(janitor));
        long longest = judge(bystanders.stream().flatMap(each -> each.take().stream()).toList());
        System.out.printf(
            "%4d s  longest wait %5d ms  %s%n",
            Duration.ofNanos(System.nanoTime() - startNanos).toSeconds(), longest, attack);
        problems.subList(problemsBefore, problems.size()).forEach(System.out::println);
        if (!servers.members().stream().allMatch(servers::isAlive)) {
          return;
        }
      }
    }
  }

  private interface Step {
    void run() throws InterruptedException;
  }

  private void attempt(String name, Step step) throws InterruptedException {
    present = name;
    try {
      step.run();
    } catch (AssertionError | RuntimeException e) {
      problems.add("%s has failed: %.300s".formatted(name, e));
    }
  }

  private static void cleanUp(QuorateClient janitor) throws InterruptedException {
    for (String root : List.of(Arena.QUOTA_ROOT, Arena.ROOT)) {
      if (janitor.exists(root, Consistency.LINEARIZABLE).isPresent()) {
        deleteSubtree(janitor, root);
      }
    }
  }

  /** Deletes in small batches, because the paths may be long. A sweep may delete znodes too. */
  private static void deleteSubtree(QuorateClient client, String root) throws InterruptedException {
    Deque<String> parents = new ArrayDeque<>(List.of(root));
    while (!parents.isEmpty()) {
      String parent = parents.element();
      List<String> batch;
      try {
        batch =
            client.childrenPage(parent, "", BATCH).names().stream()
                .map(name -> parent + "/" + name)
                .toList();
      } catch (NoNodeException e) {
        batch = List.of();
      } catch (NoAuthException e) {
        deleteUnreadable(client, parents.pop());
        continue;
      }
      if (batch.size() == 1) { // a deep path would otherwise need several commits for each level
        parents.push(batch.get(0));
        continue;
      }
      if (batch.isEmpty()) {
        batch = popAncestors(parents);
      }
      List<CompletableFuture<Void>> deletions = batch.stream().map(client::deleteAsync).toList();
      for (int i = batch.size() - 1; i >= 0; i--) {
        try {
          client.join(deletions.get(i));
        } catch (NotEmptyException e) {
          parents.push(batch.get(i));
        } catch (NoNodeException e) {
          // It is gone already.
        }
      }
    }
  }

  /** Fails if the znode has children. */
  private static void deleteUnreadable(QuorateClient client, String path)
      throws InterruptedException {
    try {
      client.delete(path);
    } catch (NoNodeException e) {
      // A sweep or the end of a session came first.
    }
  }

  /** Removes the first path, and up to a batch of its ancestors that follow it directly. */
  private static List<String> popAncestors(Deque<String> paths) {
    List<String> chain = new ArrayList<>(List.of(paths.pop()));
    while (chain.size() < BATCH
        && ZnodePath.parent(chain.get(chain.size() - 1)).equals(paths.peek())) {
      chain.add(paths.pop());
    }
    return chain;
  }

  /** Returns the longest wait that a stall of the machine does not explain. */
  private long judge(List<Bystander.Wait> taken) {
    waits.addAll(taken);
    taken.stream()
        .filter(wait -> !wait.error().isEmpty())
        .findFirst()
        .ifPresent(wait -> problems.add("A request of a bystander has failed: " + wait));
    taken.stream()
        .filter(wait -> wait.serverMillis() > WAIT_MILLIS_MAX)
        .max(Comparator.comparingLong(Bystander.Wait::serverMillis))
        .ifPresent(wait -> problems.add("A bystander has waited too long: " + wait));
    return taken.stream().mapToLong(Bystander.Wait::serverMillis).max().orElse(0);
  }

  private boolean areAlive(ServerProcesses servers) {
    List<Integer> ended = servers.members().stream().filter(id -> !servers.isAlive(id)).toList();
    ended.forEach(id -> problems.add("Server %d has ended during %s.".formatted(id, present)));
    return ended.isEmpty();
  }

  /** Each server must be able to replay what the attacks have left in its log. */
  private void restart(ServerProcesses servers) throws IOException, InterruptedException {
    present = "the restart";
    long startNanos = System.nanoTime();
    for (int id : servers.members()) {
      servers.kill(id);
    }
    for (int id : servers.members()) {
      servers.start(id);
    }
    ServerProcesses.await(
        "the restart",
        () ->
            servers.members().stream().anyMatch(id -> !servers.isAlive(id))
                || servers.members().stream()
                    .map(servers::statusOrNull)
                    .allMatch(status -> status != null && status.serving()));
    if (areAlive(servers) && Set.copyOf(servers.equalDigests()).size() > 1) {
      problems.add("The states differ after the restart.");
    }
    System.out.printf(
        "restart of all servers: %d ms%n",
        Duration.ofNanos(System.nanoTime() - startNanos).toMillis());
  }

  private void printFigures() {
    long[] millis = waits.stream().mapToLong(Bystander.Wait::millis).sorted().toArray();
    if (millis.length > 0) {
      System.out.printf(
          "%d attacks, %d requests of bystanders: median %d ms, 99.9 %% %d ms, longest %d ms,"
              + " longest without stalls of the machine %d ms%n",
          attacks,
          millis.length,
          millis[millis.length / 2],
          millis[(int) (millis.length * 0.999)],
          millis[millis.length - 1],
          waits.stream().mapToLong(Bystander.Wait::serverMillis).max().orElseThrow());
    }
  }

  /**
   * An arena of server processes. It measures nothing, because too much memory kills a server and
   * too much work delays the bystanders.
   */
  private static final class Remote extends Arena {
    private final ServerProcesses servers;
    private final Random random;

    Remote(ServerProcesses servers, Random random) {
      super(HEAP_BYTES * 6 / 10, true);
      this.servers = servers;
      this.random = random;
    }

    @Override
    int port() {
      return servers.clientPort(1 + random.nextInt(ServerProcesses.SERVERS));
    }

    @Override
    void strike(String name, LongSupplier requests) {
      var unused = requests.getAsLong();
    }

    @Override
    void checkHeap(String name) {}

    @Override
    void checkHeapDuring(String name, Runnable requests) {
      requests.run();
    }
  }
}
