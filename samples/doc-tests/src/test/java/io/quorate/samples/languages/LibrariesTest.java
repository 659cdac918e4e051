package io.quorate.samples.languages;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.GrantLostException;
import io.quorate.recipes.Grant;
import io.quorate.recipes.config.ReaderStatus;
import io.quorate.recipes.config.Recipients;
import io.quorate.recipes.config.RolloutStatus.Phase;
import io.quorate.recipes.config.Secrets;
import io.quorate.recipes.config.Stages;
import io.quorate.recipes.jdbc.FencedTransactions;
import io.quorate.recipes.jdbc.MySqlServer;
import io.quorate.recipes.postgres.PostgresServer;
import io.quorate.samples.benchmark.MethodProbes;
import io.quorate.samples.benchmark.SickDisk;
import io.quorate.samples.clients.ClientLibraries;
import io.quorate.samples.languages.Drivers.Driver;
import io.quorate.server.embedded.CertificateAuthority;
import io.quorate.server.embedded.FreePorts;
import io.quorate.server.process.Installation;
import io.quorate.server.process.ServerProcesses;
import io.quorate.server.process.Signal;
import io.quorate.server.process.Wire;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * One list of scenarios for the libraries for Python and Node, as installed from their packages.
 * They log in to three servers with the certificate that "Install" issues. The comments name
 * reports about other libraries on GitHub.
 */
@Tag("programs")
class LibrariesTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private static Installation installation;
  private static Quorate java;

  @TempDir private Path directory;
  private Examples examples;
  private String parent;
  private Drivers drivers;

  @BeforeAll
  static void install(@TempDir Path data) throws Exception {
    Path probes = data.resolve("probes");
    MethodProbes.writeSyncs(probes);
    ServerProcesses.Hosts hosts =
        new ServerProcesses.Hosts() {
          @Override
          public String ofPeer(int server) {
            return ServerProcesses.LOOPBACK;
          }

          @Override
          public String classPath(int server) {
            return probes + File.pathSeparator + System.getProperty("java.class.path");
          }
        };
    installation = new Installation(data, Examples.JVM, "", hosts);
    java = installation.admin;
  }

  @AfterAll
  static void stopServers() throws InterruptedException {
    installation.close();
  }

  @BeforeEach
  void startDrivers(TestInfo test) throws Exception {
    Secrets.NewKey key = Secrets.newKey();
    Files.writeString(directory.resolve("shop.key"), key.privateKey());
    Files.writeString(directory.resolve("shop.key.pub"), key.publicKey());
    examples = new Examples(directory, servers());
    examples.set("QUORATE_TLS", installation.files.resolve("billing"));
    parent = "/billing/" + test.getTestMethod().orElseThrow().getName();
    drivers = Drivers.start(examples, parent).run("connect 10");
  }

  @AfterEach
  void stopDrivers() {
    examples.close();
  }

  private static String servers() {
    return installation.servers.connectString();
  }

  private static List<Grant> acquire(Drivers owners) throws InterruptedException {
    List<Grant> grants = new ArrayList<>();
    for (Driver driver : owners.each()) {
      grants.add(java.lock(driver.folder()).acquire(TIMEOUT));
    }
    return grants;
  }

  private static void awaitRequests(Drivers owners, int count) {
    for (Driver it : owners.each()) {
      ServerProcesses.await(
          count + " requests for " + it.folder(),
          () -> java.requestsAsync(it.folder()).join().size() == count);
    }
  }

  private static void assertHeldFor(Drivers owners, int seconds) throws InterruptedException {
    Duration wait = Duration.ofSeconds(seconds);
    for (Driver driver : owners.each()) {
      assertThat(java.lock(driver.folder()).tryAcquire(wait)).as(driver.name()).isEmpty();
      wait = Duration.ZERO;
    }
  }

  private static void whileFrozen(List<Long> pids, Executable steps) throws Throwable {
    try {
      for (long pid : pids) {
        Signal.STOP.send(pid);
      }
      steps.execute();
    } finally {
      for (long pid : pids) {
        Signal.CONT.send(pid);
      }
    }
  }

  private void awaitReports(Predicate<ReaderStatus> condition) {
    ServerProcesses.await(
        "three reports",
        () -> java.releases(parent).readersAsync().join().stream().filter(condition).count() == 3);
  }

  // --- connecting --------------------------------------------------------------------------------

  /** python-zk/kazoo 83, kragniz/python-etcd3 88: without a server, calls hung silently. */
  @Test
  void firstArgument_isTheAddress_andMistakesNeedNoServer() throws Exception {
    String nobody = "127.0.0.1:" + FreePorts.find(1).get(0);
    drivers.run("connect 10 " + nobody).run("mistakes");
    drivers.send("a hold @ 1").await("a failed UnavailableError .*" + nobody);
  }

  @Test
  void missingPermissionOrTrust_failsTheStartOfEachJob() throws Exception {
    for (String job :
        List.of("hold /pay/a", "elect /pay/a .", "config /config/pay", "register 1")) {
      drivers.send("a " + job).await("a failed RefusedError forbidden");
    }
    Path stranger = new CertificateAuthority("CN=other").issue(directory.resolve("x"), "CN=x");
    drivers.run("connect 10 %s %s".formatted(servers(), stranger));
    drivers.send("a discover").await("a failed UnavailableError .*certificate");
  }

  /** kragniz/python-etcd3 1227: a client could not recover from an expired token. */
  @Test
  void renewedTokenAndCertificate_takeEffect() throws Exception {
    Path token = Files.writeString(directory.resolve("token"), "expired");
    Path tls = Files.createDirectory(directory.resolve("tls"));
    Path trust = Files.copy(installation.files.resolve("admin/ca.crt"), tls.resolve("ca.crt"));
    drivers.run("connect 10 %s %s %s".formatted(servers(), trust, token));
    drivers.send("a hold @").await("a failed RefusedError login-required");
    Files.copy(installation.files.resolve("admin/token"), token, REPLACE_EXISTING);
    drivers.run("crowd @ 1");

    drivers.run("connect 10 %s %s".formatted(servers(), tls));
    drivers.send("a hold @").await("a failed RefusedError login-required");
    for (String name : List.of("tls.key", "tls.crt")) {
      Files.copy(installation.files.resolve("billing/" + name), tls.resolve(name));
    }
    drivers.run("crowd @ 1");
  }

  @Test
  void connections_areReused() throws Exception {
    Wire wire = new Wire("the only connection");
    for (Driver driver : drivers.each()) {
      try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        driver.run("connect 10 127.0.0.1:" + port.getLocalPort());
        driver.send("a crowd @ 5");
        wire.connect(port.accept(), new byte[0], installation.servers.clientPort(1));
      }
      driver.await("a ended");
    }
    wire.reset();
  }

  // --- locks -------------------------------------------------------------------------------------

  /** kragniz/python-etcd3 369: ten waiting threads broke the client. */
  @Test
  void manyThreadsOrTasks_takeTurns_withOneRequestAtTheServers() throws Exception {
    List<Grant> earlier = acquire(drivers);
    drivers.send("a crowd @ 40").send("b hold @ 1").await("b failed LockTimeoutError");
    awaitRequests(drivers, 2);
    earlier.forEach(Grant::close);
    drivers.await("a ended");
  }

  @Test
  void callThatWouldDeadlock_fails_andFreesTheLock() throws Exception {
    drivers.send("a nest @").await("a failed .*would wait for itself");
    drivers.only("asyncio").send("b plain @").await("b failed RuntimeError .*async with");
    drivers.send("c hold @ try").await("c granted");
  }

  /**
   * micro-fan/aiozk 34: a timeout left its request behind. mike-marcacci/node-redlock 288 and 86: a
   * taken lock looked like an outage, and no wait could be cancelled.
   */
  @Test
  void timeoutTryAndCancellation_leaveTheQueue() throws Exception {
    List<Grant> earlier = acquire(drivers);
    drivers.send("a hold @ try").await("a taken");
    drivers.send("b hold @ 3").await("b failed LockTimeoutError .*held by");
    awaitRequests(drivers, 1);
    Drivers tasks = drivers.only("asyncio", "node").send("c hold @");
    awaitRequests(tasks, 2);
    tasks.run("cancel c").await("c failed AbortError");
    awaitRequests(tasks, 1);
    earlier.forEach(Grant::close);
    tasks.send("d hold @").await("d granted").run("cancel d").await("d failed AbortError");
    drivers.run("crowd @ 1");
  }

  @Test
  void keyInANamespace_isTheSameLockAsInJava() throws Exception {
    drivers.run("connect 10 " + servers() + "@");
    drivers.send("a hold /locks none ../a%b").await("a granted /locks/%2E.%2Fa%25b");
    for (Driver driver : drivers.each()) {
      assertThat(java.lock(driver.folder() + "/locks", "../a%b").tryAcquire()).isEmpty();
    }
  }

  /** python-zk/kazoo 2: a holder did not learn of its loss. */
  @Test
  void frozenHolder_isCancelled_orFailsAtTheEndOfItsBlock() throws Exception {
    drivers.run("connect 4").send("a hold @").await("a granted");
    Examples.send(Signal.STOP, drivers.programs());
    acquire(drivers).forEach(Grant::close);
    Examples.send(Signal.CONT, drivers.programs());
    drivers.only("threads").run("stop a");
    drivers.await("a failed GrantLostError").run("crowd @ 1");
  }

  /** A caller repeats its transaction after a GrantLostError. */
  @ParameterizedTest
  @CsvSource({"plain", "nested", "asking"})
  void frozenHolder_thatCommitsAFencedTransaction_getsAnotherError(String how) throws Exception {
    examples.use(ClientLibraries.FULL);
    drivers = Drivers.start(examples, parent + how).run("connect 4");
    drivers.send("a commit @ go " + how).await("a granted");
    Examples.send(Signal.STOP, drivers.programs());
    acquire(drivers).forEach(Grant::close);
    Files.createFile(directory.resolve("go"));
    Examples.send(Signal.CONT, drivers.programs());
    drivers.await("a failed OutcomeUnknownError .*may have committed").run("crowd @ 1");
  }

  /** Work can outlive its block, for example in a thread that waits for the database. */
  @Test
  void blockThatHasReportedItsLoss_commitsNothingLater() throws Exception {
    examples.use(ClientLibraries.FULL);
    drivers = Drivers.start(examples, parent).run("connect 4");
    drivers.send("a hold @").await("a granted");
    Examples.send(Signal.STOP, drivers.programs());
    acquire(drivers).forEach(Grant::close);
    Examples.send(Signal.CONT, drivers.programs());
    drivers.only("threads").run("stop a");
    drivers.await("a failed GrantLostError");

    for (Driver driver : drivers.each()) {
      driver.send("c fence a sqlite db create");
      driver.await("c ended");
      driver.send("b fence a sqlite db commit");
      driver.await("b failed GrantLostError");
    }
  }

  @Test
  void taskOfABlockThatHasReportedItsLoss_commitsNothingUnderAnotherLock() throws Exception {
    Drivers python = drivers.only("asyncio");
    python.send("h hold @-other").await("h granted");
    python.send("a lose @ @-other").await("a failed GrantLostError");

    python.run("stop h").await("b failed GrantLostError");
  }

  /** mike-marcacci/node-redlock 309: the loss was reported late, and as another error. */
  @Test
  void blockedEventLoop_keepsTheLockInPython_andFailsTheWorkInNode() throws Exception {
    drivers.run("connect 6").send("a block @ go").await("a granted");
    acquire(drivers.only("node")).forEach(Grant::close);
    assertHeldFor(drivers.only("threads", "asyncio"), 1);
    Files.createFile(directory.resolve("go"));
    drivers.only("threads", "asyncio").await("a ended");
    drivers.only("node").await("a failed GrantLostError");
  }

  @Test
  void frozenServer_costsNoLock_noPlaceInTheQueue_andNoValue() throws Throwable {
    installation.store(parent, "limit", "0");
    drivers.send("c config " + parent + "/limit").send("h hold @-held").await("h granted");
    for (int id : installation.servers.members()) {
      List<Grant> earlier = acquire(drivers);
      awaitRequests(drivers.send("w" + id + " hold @"), 2);
      List<Long> places = new ArrayList<>();
      for (Driver driver : drivers.each()) {
        places.add(java.requests(driver.folder()).get(1).client().fencingToken());
      }
      whileFrozen(
          List.of(installation.servers.pid(id)),
          () -> {
            earlier.forEach(Grant::close);
            installation.store(parent, "limit", "" + id);
            for (Driver driver : drivers.each()) {
              assertThat(driver.awaitToken("w" + id + " granted")).isIn(places);
            }
            drivers.await("c is " + id).run("stop w" + id).await("w" + id + " ended");
          });
      installation.awaitServer(id);
    }
    drivers.run("stop h").await("h ended");
  }

  /**
   * After its first lease of 4 s, a client sends a copy of a request after 0.8 s. A write can wait
   * for several syncs of 1 s, and still ends within the 5 s that a server allows.
   */
  @Test
  void disksThatAreSlowerThanAnAttempt_stillGrantLocks() throws Exception {
    drivers.run("connect 4").run("crowd @ 1");
    AutoCloseable fault = SickDisk.SLOW.strike(installation.pids());
    try (fault) {
      drivers.send("a hold @").await("a granted");
    }
    drivers.run("stop a").await("a ended");
  }

  /** python-zk/kazoo 143: a forked process hung. */
  @Test
  void forkedChild_leavesItsParentsLockAlone_andGetsNewValues() throws Exception {
    Drivers python = drivers.only("threads");
    installation.store(parent, "limit", "1");
    python.send("c config " + parent + "/limit").await("c started");
    python.send("a fork @ c").await("a child got GrantLostError");
    installation.store(parent, "limit", "2");
    python.await("a child has ended with 0");
    assertHeldFor(python, 0);
    python.run("stop a").await("a ended");
  }

  @Test
  void sleepOfTheMachine_endsTheSafeTime_andOtherLeapsDoNot() throws Exception {
    drivers.send("a hold @").await("a granted").run("leap 3").run("ask a");
    drivers.send("b hold @-b").await("b granted").run("leap 3600");

    drivers.send("c ask a").await("c failed GrantLostError");
    drivers.only("asyncio", "node").await("b failed GrantLostError");
    drivers.send("d hold @-d").await("d granted").run("leap -86400").run("ask d");
  }

  @Test
  void closedClient_givesNoLockAwayUnderItsWork() throws Exception {
    drivers.run("connect 2").send("a hold @").await("a granted").run("close");
    assertHeldFor(drivers.only("threads"), 3);
    drivers.only("threads").run("stop a");
    acquire(drivers.only("threads")).forEach(Grant::close);
    drivers.await("a failed (GrantLost|Abort)Error").send("b hold @").await("b failed .*closed");
  }

  @ParameterizedTest
  @CsvSource({"cancellation", "timeout", "acquire", "translated", "cleanup"})
  void cancellationOrTimeout_keepsTheSafeTime(String how) throws Exception {
    Drivers python = drivers.only("asyncio").run("connect 4");
    python.send("a delegate @ " + how).await("a granted");
    if (!how.equals("timeout")) {
      python.run("cancel a");
    }
    python.await("a ended");
  }

  @ParameterizedTest
  @CsvSource({"closing", "shielded", "leader"})
  void cancelledCallOfToThread_keepsItsGrantUntilItReturns(String how) throws Exception {
    Drivers python = drivers.only("asyncio").run("connect 4");
    python.send("a execute @ %s %<s".formatted(how)).await("a works");
    assertHeldFor(python.run("cancel a").await("a failed"), 6);
    Files.createFile(directory.resolve(how));
    acquire(python).forEach(Grant::close);
  }

  @Test
  void blockOfAClosedClient_beginsNoWorkInAThread() throws Exception {
    Driver python = drivers.only("asyncio").send("a late @").each().get(0);
    assertThat(python.await("a (works|failed)")).contains("GrantLostError");
  }

  @Test
  void callThatIsCancelledBeforeItsStart_keepsNoGrant() throws Exception {
    acquire(drivers.only("threads").run("drop @")).forEach(Grant::close);
  }

  @Test
  void unrelatedThread_keepsNoLock_andTheEventLoopIsUnchanged() throws Exception {
    drivers.only("asyncio").send("a background @").await("a granted").await("a ended");
  }

  @Test
  void acquire_holdsUntilOneRelease() throws Exception {
    Drivers python = drivers.only("threads").send("a manual @").await("a granted");
    assertHeldFor(python, 0);
    python
        .run("stop a")
        .await("a failed RuntimeError Expected an unreleased result")
        .run("retry @");
  }

  /** grpc/grpc 13464: calls in a worker ignored their timeout. */
  @Test
  void timeoutOfACaller_needsNoOtherThread() throws Exception {
    Drivers python = drivers.only("threads", "asyncio");
    python.run("connect 10 127.0.0.1:" + FreePorts.find(1).get(0));
    python.send("a stuck @").await("a failed UnavailableError .*has not ended within");
  }

  /** redis/redis-py 2517, aio-libs/aiomcache 13: a burst opened too many connections, or failed. */
  @Test
  void burst_needsFewConnections_andCostsNoLock() throws Exception {
    for (Driver driver : drivers.each()) {
      try (ServerSocket port = new ServerSocket(0, 1000, InetAddress.getLoopbackAddress())) {
        List<Wire> wires = forwardAll(port);
        driver.run("connect 10 127.0.0.1:" + port.getLocalPort());
        driver.send("h hold @-held");
        driver.await("h granted");
        driver.run("burst @ 500 500");
        driver.run("stop h");
        driver.await("h ended");
        assertThat(wires).as(driver.name()).hasSizeLessThan(100);
        wires.forEach(Wire::reset);
      }
    }
  }

  /** Connects each client of a port to the first server, until the port is closed. */
  private static List<Wire> forwardAll(ServerSocket port) {
    List<Wire> wires = new CopyOnWriteArrayList<>();
    Runnable accept =
        () -> {
          try {
            while (true) {
              Wire wire = new Wire("connection " + wires.size());
              wire.connect(port.accept(), new byte[0], installation.servers.clientPort(1));
              wires.add(wire);
            }
          } catch (IOException closed) {
            return;
          }
        };
    new Thread(accept).start();
    return wires;
  }

  @Test
  void manyWaiters_delayNoFreeLock() throws Exception {
    Drivers tasks = drivers.only("asyncio", "node");
    List<Grant> earlier = new ArrayList<>();
    for (Driver driver : tasks.each()) {
      for (int key = 0; key < 40; key++) {
        earlier.add(java.lock(driver.folder(), "" + key).acquire(TIMEOUT));
      }
    }
    tasks.send("a burst @ 40 40").run("crowd @-free 1");
    earlier.forEach(Grant::close);
    tasks.await("a ended");
  }

  @Test
  void lockOfAClosedEventLoop_passesOn() throws Exception {
    Drivers python = drivers.only("threads").run("connect 4").send("a abandon @");
    python.await("a failed RuntimeError An event loop was closed").run("crowd @ 1");
  }

  @Test
  void threadThatOutlivesTheMainThread_canResolveAServer() throws Exception {
    String program =
        """
        import threading, quorate_client
        def work():
            threading.main_thread().join()
            print(quorate_client.Quorate("%s").discover("a").start().instances)
        threading.Thread(target=work).start()
        """
            .formatted(servers().replace("127.0.0.1", "localhost"));
    assertThat(examples.run(ClientLibraries.BARE.program("python3"), "-c", program).awaitEnd())
        .containsExactly("[]");
  }

  @Test
  void fence_refusesEarlierHolders_andSharesItsRowsWithJava() throws Exception {
    examples.use(ClientLibraries.FULL);
    drivers = Drivers.start(examples, parent).run("connect 10");
    String key = "'\\:%s?#ö" + "x".repeat(230);
    List<Grant> ofJava = new ArrayList<>();
    for (Driver driver : drivers.each()) {
      try (Grant grant = java.lock(driver.folder(), key).acquire(TIMEOUT)) {
        ofJava.add(grant);
      }
    }
    for (String name : List.of("old", "new", "ascii")) {
      drivers.send(name + " hold @ none " + (name.equals("ascii") ? "'\\:%s?" : key));
      drivers.await(name + " granted").run("stop " + name).await(name + " ended");
    }
    try (PostgresServer postgres = new PostgresServer();
        MySqlServer mariaDb = new MySqlServer(true)) {
      for (String database :
          List.of(
              "postgresql " + portOf(postgres.url()),
              "mysql " + portOf(mariaDb.url()),
              "sqlite db")) {
        for (Driver driver : drivers.each()) {
          driver.run("fence old " + database + " create");
          driver.send("a fence old " + database + " auto-commit");
          driver.await("a failed .*Expected a transaction");
          for (String name : List.of("old", "new", "new", "ascii")) {
            driver.run("fence %s %s commit".formatted(name, database));
          }
          driver.send("a fence old " + database + " commit");
          driver.await("a failed GrantLostError");
        }
      }
      PGSimpleDataSource source = new PGSimpleDataSource();
      source.setUrl(postgres.url() + "?user=" + PostgresServer.USER);
      for (Grant earlier : ofJava) {
        assertThatThrownBy(() -> FencedTransactions.on(source).run(earlier, connection -> {}))
            .isInstanceOf(GrantLostException.class)
            .hasMessageContaining("has written since");
      }
      try (var connection = source.getConnection();
          var statement = connection.createStatement()) {
        statement.execute("ALTER TABLE quorate_fence ALTER token TYPE DOUBLE PRECISION");
      }
      drivers.send("a fence new postgresql " + portOf(postgres.url()) + " commit");
      drivers.await("a failed .*is unsafe");
    }
  }

  private static int portOf(String jdbcUrl) {
    return URI.create(jdbcUrl.substring("jdbc:".length())).getPort();
  }

  // --- elections ---------------------------------------------------------------------------------

  @Test
  void leader_returnsAfterALoss_andKeepsItsTermUntilItsWorkEnds() throws Exception {
    Path go = Files.createFile(directory.resolve("go"));
    drivers.run("connect 6").send("a elect @ go").await("a elected");
    Examples.send(Signal.STOP, drivers.programs());
    awaitRequests(drivers, 0);
    Examples.send(Signal.CONT, drivers.programs());
    drivers.await("a deposed").await("a elected");

    Files.delete(go);
    assertHeldFor(drivers.run("stop a").await("a deposed"), 7);
    Files.createFile(go);
    awaitRequests(drivers.await("a ended"), 0);
  }

  // --- configuration -----------------------------------------------------------------------------

  @Test
  void brokenValue_isReported_andTheLastGoodOneStays() throws Exception {
    String follow = " config " + parent + "/limit";
    drivers.send("a" + follow).await("a failed InvalidValueError .*has no value");
    installation.store(parent, "limit", "1");
    drivers.send("c" + follow).await("c is 1");
    installation.store(parent, "limit", "sixty");
    drivers.send("a" + follow).await("a failed InvalidValueError");
    awaitReports(it -> it.state() == ReaderStatus.State.REJECTED);
    drivers.send("v value c").await("v is 1");
    installation.store(parent, "limit", "13");
    drivers.await("c is 13").await("c is 1");
    installation.store(parent, "limit", "2");
    drivers.await("c is 2").run("stop c").await("c ended");
    ServerProcesses.await("no reader", () -> java.releases(parent).readersAsync().join().isEmpty());
  }

  @Test
  void frozenCanary_dropsItsCandidate() throws Exception {
    installation.store(parent, "limit", "1");
    drivers.run("connect 4").send("c config " + parent + "/limit").await("c is 1");
    awaitReports(it -> it.state() == ReaderStatus.State.APPLIED);
    var draft = java.releases(parent).draft().put("limit", "2".getBytes(UTF_8));
    var rollout = draft.rollout().stages(Stages.parse("3").withApproval()).start();
    Examples.send(Signal.STOP, drivers.await("c is 2").programs());
    assertThat(rollout.await().succeeded()).isFalse();
    ServerProcesses.await("no reader", () -> java.releases(parent).readersAsync().join().isEmpty());
    Examples.send(Signal.CONT, drivers.send("v value c").programs());
    drivers.await("v is 1").await("c is 1");
  }

  @Test
  void startWithAnUnstoredValue_isStillReported_afterALossOfContact() throws Exception {
    drivers.run("connect 4");
    for (Driver driver : drivers.each()) {
      installation.store(parent, driver.name(), "1");
      driver.send("a once @");
      driver.await("a started");
      ServerProcesses.await(
          "the report", () -> !java.releases(driver.folder()).readersAsync().join().isEmpty());
      var draft = java.releases(parent).draft().put(driver.name(), "2".getBytes(UTF_8));
      var rollout =
          draft.rollout().stages(Stages.parse("1").observe(Duration.ZERO).withApproval()).start();
      ServerProcesses.await(
          "the wait for a start", () -> rollout.status().phase() == Phase.RESTARTING);
      driver.send("b once @");
      ServerProcesses.await(
          "the wait for approval", () -> rollout.status().phase() == Phase.WAITING);
      rollout.abort();
      assertThat(rollout.await().succeeded()).isFalse();
    }

    Examples.send(Signal.STOP, drivers.programs());
    ServerProcesses.await("no reader", () -> java.releases(parent).readersAsync().join().isEmpty());
    Examples.send(Signal.CONT, drivers.programs());

    awaitReports(it -> it.state() == ReaderStatus.State.NEEDS_RESTART);
  }

  @Test
  void withdrawnCandidate_ends_whileItsListenerHangs() throws Exception {
    installation.store(parent, "limit", "1");
    drivers.run("connect 4").send("c config " + parent + "/limit").await("c is 1");
    awaitReports(it -> it.state() == ReaderStatus.State.APPLIED);
    var draft = java.releases(parent).draft().put("limit", "99".getBytes(UTF_8));
    var rollout = draft.rollout().stages(Stages.parse("3")).start();
    drivers.await("c is 99").await(".*has been waiting");
    java.client().set(parent + "/limit", "2".getBytes(UTF_8));
    assertThat(rollout.await().succeeded()).isFalse();
    for (Driver driver : drivers.each()) {
      do {
        driver.run("value c");
      } while (!driver.await("run is").equals("run is 1"));
    }
  }

  @Test
  void secrets_areDecryptedInEachFormat_andNeverReported() throws Exception {
    String secret = " hunter2\"'\\ #: $&\nö\uD83D\uDD11";
    Path other = Files.writeString(directory.resolve("other.pub"), Secrets.newKey().publicKey());
    String value =
        Recipients.read(List.of(other, directory.resolve("shop.key.pub"))).encrypt(secret);
    installation.store(parent, "a.json", "{\"a\": \"%s\"}".formatted(value));
    installation.store(parent, "b.yml", "# jwe~in-a-comment\na: %s # b\nb: 1".formatted(value));
    installation.store(parent, "c.yml", "a: |\n  %s\nb: 1".formatted(value));
    installation.store(parent, "d.properties", "# jwe~in-a-comment\na=" + value);
    installation.store(parent, "e.txt", value + "\n");
    String hex = " " + HexFormat.of().formatHex(secret.getBytes(UTF_8));
    drivers.send("c tree " + parent).await("c is" + hex.repeat(5));

    installation.store(parent, "f.int", value);
    drivers.await(".*has rejected a value: \\w+. Its message is hidden");
    awaitReports(it -> it.state() == ReaderStatus.State.REJECTED);
    assertThat(java.releases(parent).readers() + " " + drivers).doesNotContain("hunter2");
    installation.store(parent, "f.int", Recipients.read(List.of(other)).encrypt("1"));
    drivers.await(".*has rejected a value: .*can decrypt");
  }

  // --- discovery ---------------------------------------------------------------------------------

  @Test
  void picks_avoidFailedSickAndDrainedInstances_andOutlastAnOutage() throws Throwable {
    drivers.run("connect 4 " + servers() + "@").send("d discover").await("d started");
    drivers.await("d has 0").send("p pick d").await("p failed NoInstanceError");
    drivers.send("a register 1").send("b register 2").send("c register 3").await("d has 3");
    drivers.send("p pick d throws 503 404").await("p called 1 3 196").await("p ended");
    drivers.run("feel DOWN").await("d has 0").run("feel UP").await("d has 3");
    whileFrozen(
        installation.pids(),
        () -> {
          drivers.await(".*keeps trying: No server");
          drivers.send("q pick d throws throws throws").await("q called 6[67] 6[67] 6[67]");
        });
    for (int id : installation.servers.members()) {
      installation.awaitServer(id);
    }
    drivers.run("stop a").run("stop b").run("stop c").await("d has 0").await("a ended");
  }
}
