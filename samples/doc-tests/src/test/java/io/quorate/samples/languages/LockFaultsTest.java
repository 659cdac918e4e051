package io.quorate.samples.languages;

import static io.quorate.samples.languages.Examples.awaitToken;
import static io.quorate.samples.languages.Examples.send;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.quorate.Quorate;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.Grant;
import io.quorate.samples.clients.Program;
import io.quorate.server.process.Link;
import io.quorate.server.process.Network;
import io.quorate.server.process.ServerProcesses;
import io.quorate.server.process.Signal;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** The lock example of each language works while its lock is safe, and no longer. */
@Tag("programs")
class LockFaultsTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final int ENDLESS = 1_000_000;

  /** The example pauses for 200 ms after each invoice, so these outlast a lease. */
  private static final int INVOICES_PER_TTL = (int) Examples.TTL.toMillis() / 200 + 1;

  /** The messages of an example that has stopped by its own clock. */
  private static final String OUT_OF_TIME = "The safe time is over|No server has completed";

  private static ServerProcesses servers;
  private static Network network;

  private Quorate java;
  private Examples examples;

  /** One lock for each language. */
  private List<String> paths;

  @BeforeAll
  static void startServers(@TempDir Path data) throws IOException {
    servers = new ServerProcesses(data, Examples.JVM, Examples.SETTINGS, Network::peerHost);
    network = new Network(servers);
  }

  @AfterAll
  static void stopServers() throws IOException, InterruptedException {
    network.close();
    servers.close();
  }

  @BeforeEach
  void prepare(@TempDir Path directory, TestInfo test) throws IOException {
    for (int id : servers.members()) {
      if (!servers.isAlive(id)) {
        servers.start(id);
      }
    }
    servers.awaitAllServing();
    java = Quorate.connect(servers.connectString());
    examples = new Examples(directory, servers.connectString());
    String name = test.getTestMethod().orElseThrow().getName();
    paths = Stream.of(Language.values()).map(each -> "/" + name + "/" + each).toList();
  }

  @AfterEach
  void stopExamples() {
    examples.close();
    java.close();
  }

  private List<Program> start() throws IOException {
    List<Program> programs = new ArrayList<>();
    for (Language language : Language.values()) {
      programs.add(examples.startLock(language, paths.get(language.ordinal()), ENDLESS));
    }
    return programs;
  }

  private List<Program> startHolders() throws IOException, InterruptedException {
    List<Program> holders = start();
    for (Program holder : holders) {
      awaitToken(holder);
    }
    return holders;
  }

  private List<Grant> acquireAll() throws InterruptedException {
    List<Grant> grants = new ArrayList<>();
    for (String path : paths) {
      grants.add(java.lock(path).acquire(TIMEOUT));
    }
    return grants;
  }

  /** Returns the remaining output. */
  private static String awaitOutOfTime(Program holder) throws InterruptedException {
    String output = String.join("\n", holder.awaitEnd());
    assertThat(output).containsPattern(OUT_OF_TIME);
    assertThat(holder.exitCode()).isOne();
    return output;
  }

  /** Compare https://github.com/hashicorp/consul/pull/912: one failed renewal ended the lock. */
  @Test
  void firstServerIsSilentAndSecondDies_holderKeepsItsLockThroughTheThird() throws Exception {
    List<String> addresses = new ArrayList<>(List.of(network.connectClients(1).split(",", -1)));
    int leader = servers.leader();
    int first = leader % ServerProcesses.SERVERS + 1;
    int second = first % ServerProcesses.SERVERS + 1;
    examples.set(
        "QUORATE_CONNECT",
        String.join(
            ",", Stream.of(first, second, leader).map(id -> addresses.get(id - 1)).toList()));
    network.betweenClientsAndServer(1, first).cut(Link.Direction.FORTH);
    List<Program> holders = startHolders();

    servers.kill(second);

    for (Program holder : holders) {
      holder.awaitLine("writing invoice " + (10 + INVOICES_PER_TTL) + " ");
    }
  }

  /** Compare https://github.com/hashicorp/consul/issues/1843: the work went on for minutes. */
  @Test
  void serversAreFrozenOrGone_holderStops() throws Exception {
    List<Program> holders = startHolders();
    java.close();

    Signal.STOP.send(servers.pid(1));
    Signal.STOP.send(servers.pid(2));
    servers.kill(3);

    try {
      for (Program holder : holders) {
        awaitOutOfTime(holder);
      }
    } finally {
      Signal.CONT.send(servers.pid(1));
      Signal.CONT.send(servers.pid(2));
    }
  }

  /** Compare https://github.com/etcd-io/etcd/issues/9921: a grant for a lease that had ended. */
  @Test
  void grantArrivesAfterItsSafeTime_holderNeverBegins() throws Exception {
    byte[] answer =
        """
        {"lease":"1","ttlMillis":600000,"path":"/","znode":"/a","fencingToken":"1","safeForMillis":1000}
        """
            .getBytes(UTF_8);
    // With real servers, the client would give the request up at about the same time.
    HttpServer slow =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    slow.setExecutor(CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS));
    slow.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(200, answer.length);
          exchange.getResponseBody().write(answer);
          exchange.close();
        });
    slow.start();
    try {
      examples.set("QUORATE_CONNECT", "127.0.0.1:" + slow.getAddress().getPort());
      for (Program waiter : start()) {
        assertThat(awaitOutOfTime(waiter))
            .contains("The safe time is over")
            .doesNotContain("writing");
      }
    } finally {
      slow.stop(0);
    }
  }

  @Test
  void waitIsLongerThanTheLease_waiterKeepsItsPlace() throws Exception {
    List<Grant> earlier = acquireAll();
    List<Program> waiters = start();
    List<Long> tokens = new ArrayList<>();
    for (String path : paths) {
      ServerProcesses.await("a waiter", () -> java.requestsAsync(path).join().size() == 2);
      tokens.add(java.requests(path).get(1).client().fencingToken());
    }

    assertThat(java.lock(paths.get(0)).tryAcquire(Examples.TTL.plusMillis(500))).isEmpty();
    earlier.forEach(Grant::close);

    for (int i = 0; i < waiters.size(); i++) {
      assertThat(awaitToken(waiters.get(i))).isEqualTo(tokens.get(i));
    }
  }

  /**
   * The renewer of the shell is a process of its own. Compare
   * https://github.com/etcd-io/etcd/issues/17470: a lease outlived its holder.
   */
  @Test
  void holderIsFrozenOrKilled_losesItsLock_andWritesNoMore() throws Exception {
    send(Signal.KILL, startHolders());
    List<String> ofKilled = paths;
    paths = paths.stream().map(path -> path + "-frozen").toList();
    List<Program> frozen = startHolders();

    send(Signal.STOP, frozen);
    paths = Stream.concat(paths.stream(), ofKilled.stream()).toList();
    acquireAll();
    java.client().sync();
    var before = invoices();
    send(Signal.CONT, frozen);

    for (Program holder : frozen) {
      // If it froze between its check and its write, the guard stops it.
      assertThat(String.join("\n", holder.awaitEnd()))
          .containsPattern("GrantLostError|grant-lost|unavailable");
    }
    java.client().sync();
    assertThat(invoices()).isEqualTo(before);
  }

  /** Returns the znode that the example for the shell writes. */
  private Optional<ZnodeStat> invoices() throws InterruptedException {
    return java.client().exists("/invoices/last");
  }
}
