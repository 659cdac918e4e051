package io.quorate.recipes.soak;

import io.quorate.recipes.Codec;
import io.quorate.recipes.config.RolloutStatus;
import io.quorate.recipes.config.Stages;
import io.quorate.recipes.soak.Service.Language;
import io.quorate.recipes.soak.Service.Progress;
import io.quorate.recipes.soak.Usage.Resource;
import io.quorate.server.process.Installation;
import io.quorate.server.process.ScrapedMeters;
import io.quorate.server.process.ServerProcesses;
import io.quorate.server.process.Signal;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The command {@code samples/bin/dev soak}. Each round has a fault, then deployments and releases,
 * and at last a measurement. A restart would hide a leak, so server 1 and one resident service of
 * each language are only ever frozen.
 */
public final class SoakMain {
  /** Without the last two options, a full collection can leave garbage behind. */
  static final List<String> JVM =
      List.of(
          "-Xmx256m",
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          "-XX:MarkSweepDeadRatio=0",
          "-XX:SoftRefLRUPolicyMSPerMB=0");

  /**
   * The disk use reaches its limit within the first quarter, and few empty locks blur the count of
   * znodes.
   */
  private static final String SETTINGS =
      """
      log.segment.bytes = 1MiB
      log.kept.bytes = 2MiB
      snapshot.every.commands = 5000
      sweep.containers.interval = 5s
      """;

  /**
   * The caches of a restarted server fill within a round. With larger ones, its heap would measure
   * the number of writes since its start. The planted leak does not fit into this budget.
   */
  private static final String SMALL_CACHES = "limits.memory.budget = 16MiB\n";

  private static final Duration ROUND = Duration.ofMinutes(3);
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration POLL = Duration.ofMillis(250);
  private static final Duration DEPLOYMENT_PAUSE = Duration.ofSeconds(10);
  private static final int RELEASES_PER_DEPLOYMENT = 3;

  /** Is longer than a session timeout. */
  private static final Duration FAULT = Duration.ofSeconds(13);

  private enum Fault {
    KILL_SERVER,
    FREEZE_SERVICES,
    KILL_MAJORITY,
    FREEZE_SERVER,
    KILL_SERVICE
  }

  private final Installation installation;
  private final ServerProcesses servers;
  private final Path directory;
  private final ScrapedMeters meters = new ScrapedMeters();
  private final Usage usage = new Usage();
  private final List<Service> residents = new ArrayList<>();
  private Service deployed;
  private int deployments;
  private int releases;

  private SoakMain(Installation installation, Path directory)
      throws IOException, InterruptedException {
    this.installation = installation;
    this.directory = directory;
    servers = installation.servers;
    installation.store("/config", "billing/limit", "0");
    for (Language language : Language.values()) {
      residents.add(
          Service.start(
              language, language.name().toLowerCase(Locale.ROOT), installation, directory));
    }
    deployed = Service.start(Language.JAVA, "deployment-0", installation, directory);
  }

  public static void main(String[] args) throws IOException {
    String words = String.join(" ", args);
    if (!words.matches("|--leak|--minutes [1-9]\\d{0,5}")) {
      System.err.println("Expected --minutes M, --leak or nothing, but found '" + words + "'.");
      System.exit(2);
    }
    boolean leaks = words.equals("--leak");
    Duration length =
        Duration.ofMinutes(leaks ? 0 : args.length == 2 ? Long.parseLong(args[1]) : 120);
    ServerProcesses.killAllAtExit();
    Path directory = Files.createTempDirectory("quorate-soak");
    System.out.println("The logs and usage.txt are in " + directory);
    String settings = leaks ? SETTINGS : SETTINGS + SMALL_CACHES;
    String problem;
    try (Installation installation =
        new Installation(directory, JVM, settings, id -> ServerProcesses.LOOPBACK)) {
      List<Usage.Series> growing = new SoakMain(installation, directory).run(length, leaks);
      problem =
          growing.isEmpty()
              ? ""
              : "These grow: " + String.join("; ", growing.stream().map(Object::toString).toList());
    } catch (Exception | AssertionError e) {
      problem = e.toString();
    }
    System.out.println(problem.isEmpty() ? "PASS" : "FAIL. " + problem);
    System.exit(problem.isEmpty() ? 0 : 1);
  }

  private List<Usage.Series> run(Duration length, boolean leaks)
      throws IOException, InterruptedException {
    long rounds = Math.max(Usage.ROUNDS_MIN, length.dividedBy(ROUND));
    awaitAllJobs();
    long startNanos = System.nanoTime();
    for (int round = 1; round <= rounds; round++) {
      Fault fault = Fault.values()[round % Fault.values().length];
      inject(fault, round);
      awaitAllJobs();
      if (leaks) {
        residents.get(Language.JAVA.ordinal()).program().tell("leak");
      }
      long endNanos = startNanos + length.toNanos() / rounds * round;
      do {
        deploy();
        release();
        pause(Math.min(DEPLOYMENT_PAUSE.toNanos(), endNanos - System.nanoTime()));
      } while (System.nanoTime() - endNanos < 0);
      measure();
      System.out.printf(
          "Round %d of %d: %s. So far %d deployments and %d releases.%n",
          round, rounds, fault, deployments, releases);
    }
    for (Service each : residents) {
      System.out.println(each.name() + ": " + each.progress());
      each.stop();
    }
    System.out.print(usage.quarters());
    return usage.growing();
  }

  private void inject(Fault fault, int round) throws IOException, InterruptedException {
    switch (fault) {
      case KILL_SERVER -> kill(2 + round % 2);
      case KILL_MAJORITY -> kill(2, 3);
      case FREEZE_SERVER -> Signal.freeze(List.of(servers.pid(1 + round % 3)), FAULT);
      case FREEZE_SERVICES ->
          Signal.freeze(residents.stream().map(each -> each.program().pid()).toList(), FAULT);
      case KILL_SERVICE -> {
        deployed.program().close();
        deployed = startNext();
      }
    }
    for (int id : servers.members()) {
      installation.awaitServer(id);
    }
  }

  private void kill(int... ids) throws IOException, InterruptedException {
    for (int id : ids) {
      servers.kill(id);
    }
    pause(FAULT.toNanos());
    for (int id : ids) {
      servers.start(id);
    }
  }

  /** One call of parkNanos can return early. */
  private static void pause(long nanos) {
    long endNanos = System.nanoTime() + nanos;
    while (System.nanoTime() - endNanos < 0) {
      LockSupport.parkNanos(endNanos - System.nanoTime());
    }
  }

  private Service startNext() throws IOException {
    Language language = Language.values()[++deployments % Language.values().length];
    return Service.start(language, "deployment-" + deployments, installation, directory);
  }

  private void deploy() throws IOException, InterruptedException {
    Service earlier = deployed;
    deployed = startNext();
    await(deployed, "a grant", now -> now.grants() > 0);
    earlier.stop();
    awaitAllJobs();
  }

  private void release() throws InterruptedException {
    if (rollOut("typo-" + releases).succeeded()) {
      throw new AssertionError("The services have accepted a typo.");
    }
    for (int i = 0; i < RELEASES_PER_DEPLOYMENT; i++) {
      RolloutStatus result = rollOut(String.valueOf(++releases));
      if (!result.succeeded()) {
        throw new AssertionError("Release " + releases + " has failed: " + result.reason());
      }
    }
  }

  private RolloutStatus rollOut(String value) throws InterruptedException {
    return installation
        .admin
        .releases("/config")
        .draft()
        .put("billing/limit", Codec.TEXT.encode(value))
        .rollout()
        .stages(Stages.parse("1").observe(POLL))
        .start()
        .await();
  }

  /** A job that has stopped would look flat, so each service must still do all four. */
  private void awaitAllJobs() throws IOException, InterruptedException {
    List<Service> all = Stream.concat(residents.stream(), Stream.of(deployed)).toList();
    List<Progress> before = new ArrayList<>();
    for (Service each : all) {
      before.add(each.progress());
    }
    for (Service each : all) {
      Progress earlier = before.remove(0);
      await(each, "a new grant", now -> now.grants() > earlier.grants());
      await(each, "a new term", now -> now.terms() > earlier.terms());
      await(each, "the value " + releases, now -> now.value() == releases);
      await(each, all.size() + " instances", now -> now.instances() == all.size());
    }
  }

  private static void await(Service service, String what, Predicate<Progress> condition)
      throws IOException, InterruptedException {
    long endNanos = System.nanoTime() + TIMEOUT.toNanos();
    while (!condition.test(service.progress())) {
      if (System.nanoTime() - endNanos > 0) {
        throw new AssertionError(
            "Expected %s in %s, found %s.".formatted(what, service.name(), service.progress()));
      }
      pause(POLL.toNanos());
    }
  }

  private void measure() throws IOException, InterruptedException {
    for (Service each : residents) {
      measureProcess(each.name(), each.program().pid(), each.liveHeapBytes());
    }
    long watches = 0;
    for (int id : servers.members()) {
      measureProcess("server " + id, servers.pid(id), meters.liveHeapBytes(servers.pid(id)));
      usage.add(
          "server " + id, Resource.DISK, bytesBelow(servers.dataDirectory(id).toFile()) >> 10);
      watches += installation.status(id).watches();
    }
    usage.add("all servers", Resource.WATCHES, watches);
    usage.add("all servers", Resource.ZNODES, installation.status(1).znodes());
    Files.write(directory.resolve("usage.txt"), usage.lines());
  }

  private void measureProcess(String name, long pid, long heapBytes) throws IOException {
    usage.add(name, Resource.HEAP, heapBytes >> 10);
    try (Stream<Path> threads = Files.list(Path.of("/proc/" + pid + "/task"));
        Stream<Path> files = Files.list(Path.of("/proc/" + pid + "/fd"))) {
      usage.add(name, Resource.THREADS, threads.count());
      usage.add(name, Resource.FILES, files.count());
    }
  }

  /** Unlike {@link Files#walk}, this tolerates a file that the server deletes meanwhile. */
  private static long bytesBelow(File file) {
    File[] children = file.listFiles();
    return children == null
        ? file.length()
        : Stream.of(children).mapToLong(SoakMain::bytesBelow).sum();
  }
}
