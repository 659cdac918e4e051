package io.quorate.server.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.data.CreateMode;
import io.quorate.recipes.Codec;
import io.quorate.recipes.Grant;
import io.quorate.recipes.config.Config;
import io.quorate.recipes.config.RolloutStatus;
import io.quorate.recipes.config.Stages;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.job.RecurringJob;
import io.quorate.recipes.leader.LeaderLatch;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Uses a lock, an election, a job, a value and a service, and prints what it gets. {@link
 * RollingUpgradeTest} runs this source file with the libraries of each build, so it may use only
 * names that the pages of format 1 show.
 */
public final class SharingApplication {
  private static final Duration WAIT = Duration.ofMinutes(1);
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final Duration ABSENCE = Duration.ofMillis(1_200);

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final String name;
  private final QuorateClient client;
  private final Quorate quorate;
  private volatile boolean isStopping;

  private SharingApplication(String servers, String name) {
    this.name = name;
    client = QuorateClient.builder(servers).clientName(name).requestTimeout(WAIT).build();
    quorate = Quorate.on(client).identify("shared", Map.of());
  }

  /** The arguments are the servers and a name. Each line of the input is a command. */
  public static void main(String[] args) {
    try {
      new SharingApplication(args[0], args[1]).run();
    } catch (Exception e) {
      System.out.println("failed: " + e);
    }
    System.exit(0);
  }

  private void run() throws Exception {
    Grant kept = quorate.lock("/locks/" + name).acquire(WAIT);
    quorate.onGrantLost(loss -> System.out.println("lost " + loss));
    Config<String> value = quorate.config("/config/shared/value", Codec.TEXT).start();
    value.onChange(now -> System.out.println("value " + now));
    value.await(WAIT);
    quorate.register("shared", Instance.at("127.0.0.1", 1).id(name)).start().await(WAIT);
    Discovery service = quorate.discover("shared").start();
    List<Future<?>> loops = new ArrayList<>();
    for (Callable<?> step : List.<Callable<?>>of(this::lock, this::lead, this::runJob)) {
      loops.add(threads.submit(() -> repeat(step)));
    }
    System.out.println("ready");

    BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = commands.readLine(); !"stop".equals(line); line = commands.readLine()) {
      System.out.println(line.equals("call") ? callAll(service) : release(line));
    }
    isStopping = true;
    for (Future<?> loop : loops) {
      loop.get();
    }
    System.out.println("stopped, and still holds its lock: " + kept.isHeld());
  }

  private Void repeat(Callable<?> step) throws Exception {
    while (!isStopping) {
      step.call();
    }
    return null;
  }

  private Void lock() throws InterruptedException {
    try (Grant grant = quorate.lock("/locks/shared").acquire(WAIT)) {
      count("lock", grant);
    }
    return null;
  }

  private Void lead() throws InterruptedException {
    try (LeaderLatch latch = quorate.leader("/leaders/shared").start()) {
      count("term", latch.await(WAIT));
    }
    return null;
  }

  /** Only the grant protects the counter. A second holder fails to create the mark. */
  private void count(String kind, Grant grant) throws InterruptedException {
    client.create("/" + kind + "-mark", null, CreateMode.EPHEMERAL);
    int count = Integer.parseInt(new String(client.get("/" + kind).data(), UTF_8)) + 1;
    LockSupport.parkNanos(PAUSE.toNanos());
    client.set("/" + kind, Integer.toString(count).getBytes(UTF_8));
    client.delete("/" + kind + "-mark");
    System.out.println(kind + " " + count + " " + grant.fencingToken());
  }

  /**
   * Leaves after each run, so that the other build continues with the stored state. It stays away
   * for more than a period, because an old runner gets no turn beside a new one.
   */
  private Void runJob() throws InterruptedException {
    Semaphore runs = new Semaphore(0);
    try (RecurringJob job =
        quorate
            .job(
                "/jobs/shared",
                Duration.ofSeconds(1),
                threads,
                run -> {
                  System.out.println("period " + run.plannedTime().getEpochSecond());
                  runs.release();
                })
            .catchUp(1_000)
            .start()) {
      while (!isStopping && !runs.tryAcquire(PAUSE.toMillis(), TimeUnit.MILLISECONDS)) {
        job.problem().ifPresent(problem -> System.out.println("problem " + problem));
      }
    }
    LockSupport.parkNanos(ABSENCE.toNanos());
    return null;
  }

  private String release(String text) throws InterruptedException {
    RolloutStatus result =
        quorate
            .releases("/config")
            .draft()
            .put("shared/value", Codec.TEXT.encode(text))
            .rollout()
            .stages(Stages.parse("1").observe(PAUSE))
            .start()
            .await();
    return "released: " + (result.succeeded() ? "yes" : result.reason());
  }

  private static String callAll(Discovery service) throws InterruptedException {
    Set<String> called = new TreeSet<>();
    while (called.size() < 2) {
      called.add(service.call(Instance::id));
    }
    return "called " + called;
  }
}
