package io.quorate.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.Acl;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.zookeeper.protocol.OpCode;
import io.quorate.server.zookeeper.protocol.ZooKeeperRequest;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Goal: a client of ZooKeeper's protocol cannot tell Quorate from ZooKeeper.
 *
 * <p>Method: sends the same requests to both, and compares every answer, stat and event. It runs
 * {@link EveryAnswer}, random sequences of two sessions, and {@link OddFrames}.
 */
@Tag("slow")
class DifferentialTest {
  private static final int SEQUENCES = Integer.getInteger("quorate.sequences", 30);
  private static final int FIRST = Integer.getInteger("quorate.seed", 0);
  private static final int REQUESTS = 60;

  @TempDir private static Path directory;
  private static ApacheServer apache;
  private static EmbeddedEnsemble ensemble;
  private static InetSocketAddress quorate;
  private static long startedNanos;

  @BeforeAll
  static void start() throws IOException, InterruptedException {
    apache = new ApacheServer(directory);
    startedNanos = System.nanoTime();
    ensemble = EmbeddedEnsemble.start(1);
    quorate = address(ensemble.connectString());
  }

  private static InetSocketAddress address(String connectString) {
    String[] address = connectString.split(":");
    return new InetSocketAddress(address[0], Integer.parseInt(address[1]));
  }

  @AfterAll
  static void stop() {
    ensemble.close();
    apache.close();
  }

  @Test
  void randomRequests_areAnsweredAsByZooKeeper() throws IOException {
    List<String> differences = new ArrayList<>();
    Hits hits = new Hits();
    String first = askEverything(quorate, hits);
    if (first != null) {
      differences.add(first);
    }
    for (int seed = FIRST; seed < FIRST + SEQUENCES; seed++) {
      putOffSweeps();
      String difference = run(seed, apache.address(), quorate, hits);
      if (difference != null) {
        differences.add("sequence " + seed + ": " + difference);
      }
    }
    System.out.println(hits);
    assertThat(differences).isEmpty();
    assertAllSeen(hits.seen());
  }

  /** Quorate's leader deletes empty containers after a minute, but this ZooKeeper never does. */
  private static void putOffSweeps() {
    if (System.nanoTime() - startedNanos > TimeUnit.SECONDS.toNanos(30)) {
      startedNanos = System.nanoTime();
      ensemble.restart(1);
      ensemble.awaitServing();
    }
  }

  /**
   * Checks that the run has provoked every kind of answer that ZooKeeper has ever given in long
   * runs. With {@code -Dquorate.rewrite=true}, a run adds the new kinds that it finds.
   */
  private static void assertAllSeen(Set<String> seen) throws IOException {
    Path file = Path.of("src/test/resources/zookeeper/answers.txt");
    Set<String> known = new TreeSet<>(Files.readAllLines(file));
    if (Boolean.getBoolean("quorate.rewrite")) {
      known.addAll(seen);
      Files.write(file, known);
    } else {
      assertThat(seen).containsExactlyInAnyOrderElementsOf(known);
    }
  }

  @Tag("smoke")
  @Test
  void oddFrames_areAnsweredAsByZooKeeper() {
    List<String> differences = new ArrayList<>();
    try (Twins twins = new Twins(apache.address(), quorate, new Comparison(), new Hits())) {
      twins.askQuietly(new ZooKeeperRequest.Create(OpCode.CREATE, "/odd", null, Acl.OPEN, 0, 0));
      for (OddFrames.OddFrame odd : OddFrames.about("/odd")) {
        String difference = twins.ask(odd.code(), odd.frame());
        if (difference != null) {
          differences.add(odd + ": " + difference);
        }
      }
      twins.cleanUp(List.of());
      twins.leave();
    }
    assertThat(differences).isEmpty();
  }

  /** Proves that the comparisons above can fail. */
  @ParameterizedTest
  @EnumSource
  void checksInTheWrongOrder_areFound(SwappedChecks mistake, @TempDir Path work) throws Exception {
    mistake.run(
        work, server -> assertThat(askEverything(address(server), new Hits())).contains("error"));
  }

  private static @Nullable String askEverything(InetSocketAddress server, Hits hits) {
    try (Twins twins = new Twins(apache.address(), server, new Comparison(), hits)) {
      String difference = null;
      for (ZooKeeperRequest request : EveryAnswer.requests()) {
        difference = twins.ask(request);
        difference = difference == null ? Twins.events(List.of(twins), true) : difference;
        if (difference != null) {
          difference = request + ": " + difference;
          break;
        }
      }
      twins.cleanUp(List.of("somebody:else"));
      twins.leave();
      return difference;
    }
  }

  private static @Nullable String run(
      long seed, InetSocketAddress apache, InetSocketAddress quorate, Hits hits) {
    Random random = new Random(seed);
    RequestGenerator requests = new RequestGenerator(seed);
    Comparison comparison = new Comparison();
    List<String> done = new ArrayList<>();
    String root = "/s" + seed;
    try (Twins one = new Twins(apache, quorate, comparison, hits);
        Twins two = new Twins(apache, quorate, comparison, hits)) {
      String difference =
          one.ask(new ZooKeeperRequest.Create(OpCode.CREATE, root, null, Acl.OPEN, 0, 0));
      for (int i = 0; i < REQUESTS && difference == null; i++) {
        Twins who = random.nextBoolean() ? one : two;
        boolean isEnd = false;
        if (random.nextInt(25) == 0) {
          LongFunction<ZooKeeperRequest> watches = requests.watches();
          done.add((who == one ? "1 comes back " : "2 comes back ") + watches.apply(0));
          difference = who.comeBack(watches);
        } else {
          ZooKeeperRequest request = requests.next();
          done.add((who == one ? "1 " : "2 ") + request);
          difference = who.ask(request);
          requests.heard(request, who.lastAnswer());
          isEnd = request.code() == OpCode.CLOSE_SESSION;
        }
        difference = difference == null ? Twins.events(List.of(one, two), !isEnd) : difference;
      }
      one.cleanUp(RequestGenerator.CREDENTIALS);
      one.leave();
      two.leave();
      return difference == null ? null : difference + "\n    " + String.join("\n    ", done);
    }
  }
}
