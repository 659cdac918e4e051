package io.quorate.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.cache.TreeCache;
import io.quorate.recipes.config.Config;
import io.quorate.recipes.group.PersistentNode;
import io.quorate.server.embedded.EmbeddedEnsemble;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.LockInfo;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: any number of virtual threads can wait in the recipes, and each can release what another
 * one has acquired. Method: thousands of them share one carrier thread, in a process with a newer
 * JDK.
 *
 * <p>Before JDK 24, a virtual thread that waits inside {@code synchronized} keeps its carrier. So
 * the other tests look at the monitors of platform threads.
 */
final class VirtualThreadsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(50);
  private static final int THREADS = 2000;
  private static final int LOCKS = 50;

  @Test
  void waitingThread_holdsNoMonitor() throws InterruptedException {
    List<Thread> threads = new ArrayList<>();
    try (QuorateClient client = QuorateClient.builder("127.0.0.1:1").build()) {
      OutageTest.waits(Quorate.on(client), TIMEOUT)
          .forEach(
              (what, wait) ->
                  threads.add(new Thread(() -> assertThatThrownBy(wait).isNotNull(), what)));
      threads.forEach(Thread::start);
      for (Thread thread : threads) {
        ThreadInfo info = info(thread);
        while (!waitsForFuture(info)) {
          LockSupport.parkNanos(1_000_000);
          info = info(thread);
        }
        assertThat(info.getLockedMonitors()).as(thread.getName()).isEmpty();
      }
    }
    for (Thread thread : threads) {
      thread.join();
    }
  }

  private static ThreadInfo info(Thread thread) {
    return ManagementFactory.getThreadMXBean()
        .getThreadInfo(new long[] {thread.getId()}, true, false)[0];
  }

  private static boolean waitsForFuture(ThreadInfo info) {
    Thread.State state = info.getThreadState();
    return (state == Thread.State.WAITING || state == Thread.State.TIMED_WAITING)
        && Arrays.stream(info.getStackTrace())
            .anyMatch(each -> each.getClassName().equals(CompletableFuture.class.getName()));
  }

  /** An executor has locks of its own. A thread that waits for one of them must not hold ours. */
  @Test
  void threadThatCallsTheExecutor_holdsNoMonitor() throws Exception {
    ExecutorService threads = Executors.newCachedThreadPool();
    Set<String> monitors = ConcurrentHashMap.newKeySet();
    try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(1);
        QuorateClient client =
            QuorateClient.builder(ensemble.connectString())
                .executor(
                    task -> {
                      Arrays.stream(info(Thread.currentThread()).getLockedMonitors())
                          .map(LockInfo::getClassName)
                          .filter(name -> name.startsWith("io.quorate"))
                          .forEach(monitors::add);
                      threads.execute(task);
                    })
                .build()) {
      Quorate quorate = Quorate.on(client);
      client.create("/config", "a".getBytes(StandardCharsets.UTF_8));
      Config<Integer> config = quorate.config("/config", Json.of(Integer.class)).start();
      CompletableFuture<Exception> problem = new CompletableFuture<>();
      config.onProblem(problem::complete);
      problem.get();
      PersistentNode<String> node = quorate.persistentNode("/node", Codec.TEXT, "x").start();
      node.onPresenceChange(present -> {});
      node.await(TIMEOUT);
      TreeCache cache = quorate.treeCache("/config").start();
      cache.await(TIMEOUT);
      node.close();
      config.close();
      cache.close();
    } finally {
      threads.shutdown();
    }
    assertThat(monitors).isEmpty();
  }

  @Test
  @Tag("programs")
  void thousandsOfVirtualThreads_shareOneCarrier() throws Exception {
    Optional<Path> jdk = newestJdk();
    assertThat(jdk)
        .as("JDK 21 or newer in a directory beside %s", System.getProperty("java.home"))
        .isPresent();
    try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(1)) {
      Process process =
          new ProcessBuilder(
                  jdk.get().resolve("bin").resolve("java").toString(),
                  "-Djdk.virtualThreadScheduler.parallelism=1",
                  "-Djdk.virtualThreadScheduler.maxPoolSize=1",
                  "-cp",
                  System.getProperty("java.class.path"),
                  VirtualThreadsTest.class.getName(),
                  ensemble.connectString())
              .redirectErrorStream(true)
              .start();
      try (InputStream output = process.getInputStream()) {
        assertThat(new String(output.readAllBytes(), StandardCharsets.UTF_8))
            .endsWith("counted %d\n".formatted(THREADS));
      } finally {
        process.destroyForcibly();
      }
    }
  }

  /** Without {@code -Dquorate.jdk21=DIRECTORY}, it searches beside the current JDK. */
  private static Optional<Path> newestJdk() throws IOException {
    String given = System.getProperty("quorate.jdk21");
    if (given != null) {
      return Optional.of(Path.of(given));
    }
    try (Stream<Path> all = Files.list(Path.of(System.getProperty("java.home")).getParent())) {
      return all.filter(home -> version(home) >= 21)
          .max(Comparator.comparingInt(VirtualThreadsTest::version));
    }
  }

  private static int version(Path home) {
    Properties release = new Properties();
    try (InputStream file = Files.newInputStream(home.resolve("release"))) {
      release.load(file);
    } catch (IOException e) {
      return 0;
    }
    String version = release.getProperty("JAVA_VERSION", "0").replace("\"", "");
    return Runtime.Version.parse(version).feature();
  }

  /** The program. Its callbacks run on virtual threads, too. */
  public static void main(String[] args) throws Exception {
    ExecutorService threads =
        (ExecutorService) Executors.class.getMethod("newVirtualThreadPerTaskExecutor").invoke(null);
    try (QuorateClient client =
        QuorateClient.builder(args[0]).executor(threads).requestTimeout(TIMEOUT).build()) {
      Quorate quorate = Quorate.on(client);
      client.create("/done", null);
      List<AtomicInteger> holders = Stream.generate(AtomicInteger::new).limit(LOCKS).toList();
      List<Future<?>> all = new ArrayList<>();
      for (int i = 0; i < THREADS; i++) {
        int own = i;
        all.add(
            threads.submit(
                () -> {
                  AtomicInteger holder = holders.get(own % LOCKS);
                  Grant grant = quorate.lock("/locks/" + own % LOCKS).acquire();
                  if (holder.incrementAndGet() != 1) {
                    throw new IllegalStateException("two holders of " + grant.path());
                  }
                  Future<?> released =
                      threads.submit(
                          () -> {
                            holder.decrementAndGet();
                            grant.close();
                          });
                  client.create("/done/" + own, null);
                  return released.get();
                }));
      }
      for (Future<?> each : all) {
        each.get();
      }
      System.out.println("counted " + client.get("/done").stat().numChildren());
    }
  }
}
