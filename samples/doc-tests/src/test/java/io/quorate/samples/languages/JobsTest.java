package io.quorate.samples.languages;

import static io.quorate.samples.languages.Examples.awaitSuccess;
import static io.quorate.samples.languages.Examples.awaitToken;
import static io.quorate.samples.languages.Examples.send;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.quorate.Quorate;
import io.quorate.recipes.Grant;
import io.quorate.recipes.config.ReaderStatus;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.config.Rollout;
import io.quorate.recipes.config.RolloutStatus;
import io.quorate.recipes.config.Stages;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Instances;
import io.quorate.recipes.discovery.Traffic;
import io.quorate.recipes.discovery.internal.Roster;
import io.quorate.recipes.leader.LeaderLatch;
import io.quorate.samples.clients.Program;
import io.quorate.server.process.ServerProcesses;
import io.quorate.server.process.Signal;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The examples of all languages do their jobs together with each other and with Java. */
@Tag("programs")
class JobsTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final String LOCK = "/locks/ledger";
  private static final String ELECTION = "/leaders/export";

  private static ServerProcesses servers;
  private static Quorate java;

  @TempDir private Path directory;
  private Examples examples;

  @BeforeAll
  static void startServers(@TempDir Path data) throws IOException {
    servers = new ServerProcesses(data, Examples.JVM, Examples.SETTINGS);
    servers.awaitAllServing();
    java = Quorate.connect(servers.connectString());
  }

  @AfterAll
  static void stopServers() throws InterruptedException {
    java.close();
    servers.close();
  }

  @BeforeEach
  void prepare() throws IOException {
    if (!servers.isAlive(1)) {
      servers.start(1);
      servers.awaitAllServing();
    }
    examples = new Examples(directory, servers.connectString());
  }

  @AfterEach
  void stopExamples() {
    examples.close();
  }

  private List<Program> startEach(String example) {
    return Stream.of(Language.values()).map(each -> examples.start(each, example)).toList();
  }

  private static void awaitAll(List<Program> programs, String line) throws InterruptedException {
    for (Program program : programs) {
      program.awaitLine(line);
    }
  }

  private static void awaitRequests(String path, int count) {
    ServerProcesses.await(
        count + " requests for " + path, () -> java.requestsAsync(path).join().size() == count);
  }

  /** Runs the command of the page that begins with these words. */
  private Program runShown(String words) throws IOException {
    List<String> shown =
        Files.readAllLines(LanguagesPageTest.PAGE).stream()
            .filter(line -> line.startsWith(words))
            .toList();
    assertThat(shown).hasSize(1);
    return examples.run("bash", "-c", "exec " + shown.get(0));
  }

  @Test
  void lock_passesFromJavaThroughEachExample_withGrowingTokens() throws Exception {
    examples.script("write-invoices.sh", "echo with token $QUORATE_FENCING_TOKEN");
    List<Program> waiters = new ArrayList<>();
    List<Long> tokens = new ArrayList<>();
    try (Grant first = java.lock(LOCK).acquire(TIMEOUT)) {
      tokens.add(first.fencingToken());
      waiters.add(runShown("quorate lock "));
      awaitRequests(LOCK, 2);
      Path kazoo = Language.ROOT.resolve("python/kazoo_lock.py").toAbsolutePath();
      waiters.add(examples.run("/usr/bin/python3", kazoo.toString()));
      for (Language language : Language.values()) {
        awaitRequests(LOCK, 1 + waiters.size());
        waiters.add(examples.start(language, "lock", language.toString(), "1"));
      }
      awaitRequests(LOCK, 1 + waiters.size());
      assertThat(java.client().exists("/invoices/last")).isEmpty();
    }

    for (Program waiter : waiters) {
      tokens.add(awaitToken(waiter));
      awaitSuccess(waiter);
    }

    try (Grant last = java.lock(LOCK).acquire(Duration.ZERO)) {
      tokens.add(last.fencingToken());
    }
    assertThat(tokens).isSorted().doesNotHaveDuplicates();
    assertThat(java.client().get("/invoices/last").data()).asString(UTF_8).isEqualTo("1 by shell");
  }

  @Test
  void sqlite_refusesAHolderWithALowerToken() throws Exception {
    assertThat(awaitSuccess(examples.start(Language.PYTHON, "sqlite_fence")))
        .containsExactly("the balance is 90");
    String setToken =
        "import sqlite3; sqlite3.connect('shop.db').executescript('UPDATE quorate_fence SET token ="
            + " %d')";

    awaitSuccess(
        examples.run(Language.PYTHON.interpreter, "-c", setToken.formatted(Long.MAX_VALUE)));
    assertThat(examples.start(Language.PYTHON, "sqlite_fence").awaitEnd())
        .last()
        .asString()
        .contains("GrantLostError", "has written since");

    awaitSuccess(examples.run(Language.PYTHON.interpreter, "-c", setToken.formatted(0)));
    assertThat(awaitSuccess(examples.start(Language.PYTHON, "sqlite_fence")))
        .containsExactly("the balance is 80");
  }

  @ParameterizedTest
  @EnumSource(names = {"PYTHON", "NODE"})
  void election_unhealthyProcessLeadsOnlyWithoutAHealthyOne(Language language) throws Exception {
    Path sick = Files.createFile(directory.resolve("sick"));
    Program candidate =
        language == Language.PYTHON
            ? examples.startCopy(
                language,
                "elect",
                "export):",
                "export, health=lambda: not __import__('os').path.exists('sick')):",
                "it")
            : examples.startCopy(
                language,
                "elect",
                "async (term)",
                "{ health: async () => !(await import('node:fs')).existsSync('sick') }, async"
                    + " (term)",
                "it");
    long token = awaitToken(candidate);

    try (LeaderLatch latch = java.leader(ELECTION, "java").start()) {
      assertThat(latch.await(TIMEOUT).fencingToken()).isGreaterThan(token);
      Files.delete(sick);
      awaitRequests(ELECTION, 2);
      Files.createFile(sick);
      awaitRequests(ELECTION, 1);
    }

    awaitRequests(ELECTION, 1);
  }

  @Test
  void election_deposedLeadersQueueAgain_andFollowersSeeEachLeader() throws Exception {
    examples.script("export.sh", "echo with token $QUORATE_FENCING_TOKEN; exec sleep 600");
    List<Program> followers = startEach("leader");
    awaitAll(followers, "the leader is nobody");
    try (LeaderLatch latch = java.leader(ELECTION, "java").start()) {
      long first = latch.await(TIMEOUT).fencingToken();
      awaitAll(followers, "the leader is java");
      Map<String, Program> candidates = new HashMap<>();
      candidates.put("command", runShown("quorate elect "));
      for (Language language : Language.values()) {
        candidates.put(language.toString(), examples.start(language, "elect", language.toString()));
      }
      awaitRequests(ELECTION, 5);
      List<Long> tokens = new ArrayList<>(List.of(first));

      for (var next : latch.participants().subList(1, 5)) {
        latch.depose();
        tokens.add(awaitToken(candidates.getOrDefault(next.id(), candidates.get("command"))));
        awaitAll(followers, "the leader is " + next.id());
      }
      latch.depose();

      tokens.add(latch.await(TIMEOUT).fencingToken());
      assertThat(tokens).isSorted().doesNotHaveDuplicates();
      awaitRequests(ELECTION, 5);
    }
  }

  @Test
  void configuration_losesNoUpdate_andFollowersResumeAtAnotherServer() throws Exception {
    List<Program> followers = List.of(examples.start(Language.SHELL, "versions"));
    awaitAll(followers, "the limit is not set");
    awaitSuccess(examples.start(Language.SHELL, "update"));
    awaitAll(followers, "the limit is 10");
    send(Signal.STOP, followers);
    servers.kill(1);

    for (Program update :
        Stream.generate(() -> examples.start(Language.SHELL, "update")).limit(6).toList()) {
      awaitSuccess(update);
    }
    examples.script("reload.sh", "echo reloaded with $(cat limit.conf)");
    Program watch = runShown("quorate config watch ");

    for (Program follower : followers) {
      Signal.CONT.send(follower.pid());
      assertThat(follower.awaitLine("the limit is 70"))
          .isSubsetOf(Stream.of(20, 30, 40, 50, 60, 70).map(it -> "the limit is " + it).toList())
          .isSorted()
          .doesNotHaveDuplicates();
    }
    watch.awaitLine("reloaded with 70");
  }

  /** Starts an example with a configuration of its own. */
  private Program startForRollouts(Language language, String example) {
    return examples.startCopy(language, example, "/config/limit", "/staged/limit");
  }

  private static Rollout rollOut(String value, Stages stages) {
    return java.releases("/staged")
        .draft()
        .put("limit", value.getBytes(UTF_8))
        .rollout()
        .stages(stages)
        .deadline(TIMEOUT)
        .start();
  }

  @Test
  void rollouts_areRefusedWithdrawnAndCompleted_andACandidateEndsWithTheContact() throws Exception {
    Releases releases = java.releases("/staged");
    Stages quick = Stages.parse("3").observe(Duration.ZERO);
    List<Program> readers = new ArrayList<>();
    for (Language language : Language.values()) {
      readers.add(startForRollouts(language, "config"));
    }
    awaitAll(readers, "the limit is not set");
    ServerProcesses.await(
        "three reports",
        () ->
            releases.readersAsync().join().stream()
                    .filter(it -> it.state() == ReaderStatus.State.APPLIED)
                    .count()
                == 3);

    assertThat(rollOut("sixty", quick).await().processes())
        .hasSize(3)
        .allMatch(it -> it.reason().startsWith("/staged/limit: \"sixty\" is invalid"));

    for (Language language : Language.values()) {
      Program reader = readers.get(language.ordinal());
      Rollout harmful = rollOut("1", Stages.parse("language=" + language).observe(TIMEOUT));
      reader.awaitLine("the limit is 1");
      Path overloaded = Files.createFile(directory.resolve("overloaded"));
      assertThat(harmful.await().processes())
          .filteredOn(it -> it.state() == RolloutStatus.State.UNHEALTHY)
          .hasSize(1);
      reader.awaitLine("the limit is not set");
      Files.delete(overloaded);
    }

    releases.setPolicy("", quick);
    for (int i = 0; i < 3; i++) {
      awaitSuccess(startForRollouts(Language.SHELL, "update"));
    }
    for (Program reader : readers) {
      assertThat(reader.awaitLine("the limit is 30"))
          .filteredOn(line -> line.startsWith("the limit is"))
          .containsExactly("the limit is 10", "the limit is 20", "the limit is 30");
    }

    Rollout cutOff = rollOut("2", quick.withApproval());
    awaitAll(readers, "the limit is 2");
    for (int id : servers.members()) {
      Signal.STOP.send(servers.pid(id));
    }
    try {
      awaitAll(readers, "the limit is 30");
    } finally {
      servers.kill(1);
      Signal.CONT.send(servers.pid(2));
      Signal.CONT.send(servers.pid(3));
    }
    assertThat(cutOff.await().succeeded()).isFalse();
    ServerProcesses.await(
        "a forced release",
        () ->
            releases
                .draft()
                .put("limit", "40".getBytes(UTF_8))
                .rollout()
                .force()
                .deadline(Duration.ofMillis(1))
                .start()
                .awaitAsync()
                .thenApply(RolloutStatus::succeeded)
                .exceptionally(failure -> false)
                .join());
    for (Program reader : readers) {
      assertThat(reader.awaitLine("the limit is 40")).doesNotContain("the limit is 2");
    }
  }

  @Test
  void register_thatIsStoppedDuringAnOutage_doesNotRegisterAgain() throws Exception {
    for (Language language : List.of(Language.PYTHON, Language.NODE)) {
      List<String> calls = new CopyOnWriteArrayList<>();
      AtomicInteger refusals = new AtomicInteger(Integer.MAX_VALUE);
      HttpServer server =
          HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
      // Each renewal reports that the instance is gone. Then no lease is available for a while.
      server.createContext(
          "/",
          exchange -> {
            String call = exchange.getRequestURI().getPath();
            boolean refuses =
                call.endsWith("/create")
                    && calls.contains("/v1/services/register")
                    && refusals.getAndDecrement() > 0;
            calls.add(refuses ? "refused" : call);
            exchange.sendResponseHeaders(refuses ? 503 : call.endsWith("/renew") ? 410 : 200, 0);
            exchange
                .getResponseBody()
                .write(
                    "{\"lease\":\"1\",\"revision\":\"1\",\"znode\":\"/\",\"registration\":\"1\",\"ttlMillis\":1000,\"code\":\"lease-ended\",\"detail\":\"\"}"
                        .getBytes(UTF_8));
            exchange.close();
          });
      server.start();
      try {
        examples.set("QUORATE_CONNECT", "127.0.0.1:" + server.getAddress().getPort());
        Program instance = examples.start(language, "register", "10.0.0.7", "1");
        ServerProcesses.await("the outage", () -> refusals.get() < Integer.MAX_VALUE);
        send(Signal.TERM, List.of(instance));
        refusals.set(10);

        awaitSuccess(instance);
        // Before the outage, the client may have repeated a slow request.
        assertThat(calls.stream().dropWhile(call -> !call.equals("refused")))
            .isNotEmpty()
            .doesNotContain("/v1/services/register");
      } finally {
        server.stop(0);
      }
    }
  }

  @Test
  void services_comeBackAfterTheirLeaseHasEnded_andLeaveOnSigterm() throws Exception {
    List<Program> followers = startEach("discover");
    awaitAll(followers, "pay is at no address");
    List<Program> instances = new ArrayList<>();
    for (Language language : Language.values()) {
      int port = 1 + language.ordinal();
      instances.add(examples.start(language, "register", "10.0.0.7", "" + port));
    }
    String all = "pay is at http://10.0.0.7:1 http://10.0.0.7:2 http://10.0.0.7:3";
    awaitAll(followers, all);

    java.client().sync(); // the followers may use other servers
    assertThat(java.services()).containsExactly("pay");

    Traffic traffic = new Traffic(java.client(), "/services/pay", "ann");
    Supplier<Instances> pay = () -> Roster.load(java.client(), "/services/pay").join();
    pay.get().list().forEach(it -> traffic.weight(it.id(), 5, "test").join());
    send(Signal.STOP, instances);
    ServerProcesses.await("three missing instances", () -> pay.get().missing().size() == 3);
    awaitAll(startEach("discover"), all);
    send(Signal.CONT, instances);
    ServerProcesses.await("their return", () -> pay.get().list().size() == 3);
    assertThat(pay.get().list()).allMatch(it -> it.weight() == 5);

    try (Discovery discovery = java.discover("pay").start()) {
      Set<String> drained = ConcurrentHashMap.newKeySet();
      discovery.onChange(
          now ->
              now.list().stream().filter(Instance::draining).forEach(it -> drained.add(it.id())));
      discovery.await(TIMEOUT);
      send(Signal.TERM, instances);
      for (Program instance : instances) {
        awaitSuccess(instance);
      }
      ServerProcesses.await("three drained instances", () -> drained.size() == 3);
    }
    awaitAll(followers, "pay is at no address");

    HttpServer health =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    health.createContext(
        "/health",
        exchange -> {
          exchange.sendResponseHeaders(204, -1);
          exchange.close();
        });
    health.start();
    try {
      examples.set("PORT", health.getAddress().getPort());
      examples.script("pay", "exec sleep 600");
      runShown("quorate register ");
      awaitAll(followers, ":" + health.getAddress().getPort());
    } finally {
      health.stop(0);
    }
  }

  @Test
  void securedServer_acceptsTheToken_andNamesTheReasonWithoutIt() throws Exception {
    String setUp =
        """
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=server \
          -addext subjectAltName=IP:127.0.0.1 -keyout tls.key -out tls.crt &&
        openssl rand -hex 32 >secret && quorate user billing --new-token token >users
        """;
    awaitSuccess(examples.run("sh", "-c", setUp));
    String settings =
        """
        tls.certificate = DIR/tls.crt
        tls.key = DIR/tls.key
        tls.trust = DIR/tls.crt
        peer.secret.file = DIR/secret
        auth.users.file = DIR/users
        auth.required = on
        auth.admins = user:billing
        """
            .replace("DIR", directory.toString());
    try (ServerProcesses secured =
        new ServerProcesses(directory, Examples.JVM, settings, new OneServer())) {
      examples.set("QUORATE_CONNECT", secured.connectString());
      examples.set("QUORATE_TLS", directory.resolve("tls.crt"));
      awaitAll(startEach("config"), "login-required: ");
      for (Language language : Language.values()) {
        Program refused = examples.start(language, "register", "10.0.0.7", "1");
        assertThat(refused.awaitEnd()).anyMatch(line -> line.contains("login-required: "));
        assertThat(refused.exitCode()).isNotZero();
      }

      examples.set("QUORATE_TOKEN_FILE", directory.resolve("token"));
      for (Language language : Language.values()) {
        awaitSuccess(examples.startLock(language, LOCK, 1));
      }
    }
  }

  private static final class OneServer implements ServerProcesses.Hosts {
    @Override
    public int count() {
      return 1;
    }

    @Override
    public String ofPeer(int server) {
      return ServerProcesses.LOOPBACK;
    }
  }
}
