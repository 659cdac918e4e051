package io.quorate.samples.languages;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.recipes.config.Recipients;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.config.Rollout;
import io.quorate.recipes.config.RolloutStatus;
import io.quorate.recipes.config.RolloutStatus.Phase;
import io.quorate.recipes.config.Secrets;
import io.quorate.recipes.config.Stages;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.Traffic;
import io.quorate.samples.clients.ClientLibraries;
import io.quorate.samples.clients.Program;
import io.quorate.server.embedded.FreePorts;
import io.quorate.server.process.Installation;
import io.quorate.server.process.ServerProcesses;
import io.quorate.server.process.Signal;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * One service with the four jobs runs under the common servers, with two workers and TLS. It
 * answers with its process id, its limit and its number of instances. The comments name reports
 * about other libraries on GitHub.
 */
@Tag("programs")
class HostsTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Path SOURCES = Drivers.SOURCES.resolve("hosts");
  private static final AtomicInteger RUNS = new AtomicInteger();

  private static Installation installation;
  private static Quorate java;

  @TempDir private Path directory;
  private final List<String> output = new ArrayList<>();
  private final int port = FreePorts.find(1).get(0);
  private final String namespace = "/billing/" + RUNS.incrementAndGet();
  private final String folder = namespace + "/app";
  private final Semaphore toleratedDrops = new Semaphore(0);
  private Examples examples;
  private Discovery service;
  private Program server;

  @BeforeAll
  static void install(@TempDir Path data) throws Exception {
    installation = new Installation(data, Examples.JVM, "", id -> ServerProcesses.LOOPBACK);
    java = installation.admin;
  }

  @AfterAll
  static void stopServers() throws InterruptedException {
    installation.close();
  }

  @BeforeEach
  void prepare() throws Exception {
    installation.store(folder, "limit", "1");
    examples = new Examples(directory, installation.servers.connectString() + namespace);
    examples.use(ClientLibraries.FULL);
    examples.set("QUORATE_TLS", installation.files.resolve("billing"));
    examples.set("FOLDER", "/app");
    examples.set("PORT", port);
    examples.set("PYTHONPATH", SOURCES);
    examples.set("PATH", ClientLibraries.FULL.home().resolve("bin") + ":" + System.getenv("PATH"));
    service = java.discover(namespace + "/services", "billing").start();
  }

  @AfterEach
  void stopExamples() {
    service.close();
    examples.close();
  }

  private Program run(String command) {
    return examples.run(command.replace("$PORT", "" + port).split(" +"));
  }

  private String get() throws IOException {
    String response = exchange();
    while (response.isEmpty() && toleratedDrops.tryAcquire()) {
      response = exchange();
    }
    assertThat(response).matches("(?s)HTTP/1.[01] 200 .*");
    return response.substring(response.indexOf("\r\n\r\n") + 4);
  }

  /**
   * Returns the response to one request, or an empty text if the server drops the connection. It
   * uses a new connection, because a worker that ends closes its idle ones.
   */
  private String exchange() throws IOException {
    Socket socket = new Socket(ServerProcesses.LOOPBACK, port);
    try (socket) {
      socket.setSoTimeout((int) TIMEOUT.toMillis());
      socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    } catch (SocketException reset) {
      return "";
    }
  }

  private String call() throws Exception {
    return service.call(instance -> get());
  }

  private void awaitOutput(BooleanSupplier isComplete) throws InterruptedException {
    while (!isComplete.getAsBoolean()) {
      try {
        output.addAll(server.awaitLine(""));
      } catch (AssertionError e) {
        throw new AssertionError("Expected more output after:\n" + String.join("\n", output), e);
      }
    }
  }

  /** Returns the processes that have said a text. */
  private Set<Long> speakers(String text) {
    Set<Long> found = new TreeSet<>();
    output.stream()
        .filter(line -> line.matches(text + " in \\d+"))
        .forEach(line -> found.add(Long.valueOf(line.replaceAll(".* ", ""))));
    return found;
  }

  private void awaitRegistered(int processes) {
    String path = namespace + "/services/billing";
    ServerProcesses.await(
        processes + " registered processes",
        () ->
            java.client()
                .childrenAsync(path)
                .handle((names, none) -> names != null && names.names().size() == processes)
                .join());
    ServerProcesses.await("the instance", () -> service.instances().preferred().size() == 1);
  }

  /**
   * Waits for a leader and for a new value in each process, even in one that has served nothing.
   *
   * @return the workers
   */
  private Set<Long> awaitJobs(boolean parentReads) throws Exception {
    awaitOutput(() -> !speakers("leads").isEmpty());
    int processes = parentReads ? 3 : 2;
    ServerProcesses.await(
        processes + " readers",
        () -> java.releases(folder).readersAsync().join().size() == processes);
    installation.store(folder, "limit", "2");
    awaitOutput(() -> speakers("limit 2").size() == processes);
    Set<Long> workers = speakers("limit 2");
    if (parentReads) {
      workers.remove(server.pid());
    }
    return workers;
  }

  private void assertServedBy(Set<Long> workers) throws Exception {
    while (!call().endsWith(" 1")) {
      // The workers learn of the instance a moment after this process.
    }
    for (int i = 0; i < 10; i++) {
      assertThat(call()).isIn(workers.stream().map(pid -> pid + " 2 1").toList());
    }
  }

  private interface Steps {
    void run() throws Exception;
  }

  private void assertNoCallFailsDuring(Steps steps) throws Exception {
    CompletableFuture<Void> done = new CompletableFuture<>();
    CompletableFuture<Void> calls = new CompletableFuture<>();
    Runnable caller =
        () -> {
          try {
            while (!done.isDone()) {
              assertThat(call()).matches("\\d+ 2 \\d");
            }
            calls.complete(null);
          } catch (Exception | AssertionError e) {
            calls.completeExceptionally(e);
          }
        };
    new Thread(caller).start();
    try {
      steps.run();
    } finally {
      done.complete(null);
    }
    calls.join();
  }

  /** Stops one worker after the other, and waits for the server to replace it. */
  private void replace(Set<Long> workers, Signal signal) throws Exception {
    for (long pid : workers) {
      int before = speakers("limit 2").size();
      signal.send(pid);
      awaitOutput(() -> speakers("limit 2").size() > before);
      awaitRegistered(2);
    }
  }

  private void assertQuiet() {
    assertThat(output)
        .noneMatch(line -> line.matches(".*(Traceback|Error:|keeps trying|is lost).*"));
  }

  /**
   * benoitc/gunicorn 3053, django/asgiref 443: an event loop in a greenlet broke Django's queries.
   * Unleash/unleash-python-sdk 216: preloaded values never changed.
   */
  @ParameterizedTest
  @CsvSource({"sync, false", "sync, true", "gthread, false", "gthread, true", "gevent, false"})
  void gunicorn(String kind, boolean preloads) throws Exception {
    server =
        run(
            "python3 -m gunicorn --no-control-socket --config=%s --workers=2 --worker-class=%s %s web"
                .formatted(
                    Language.ROOT.resolve("python/gunicorn_conf.py").toAbsolutePath(),
                    kind,
                    preloads ? "--preload" : ""));
    awaitRegistered(1);
    Set<Long> workers = awaitJobs(preloads);
    assertServedBy(workers);

    assertNoCallFailsDuring(
        () -> {
          Signal.HUP.send(server.pid());
          ServerProcesses.await(
              "the end of the old workers",
              () -> workers.stream().allMatch(pid -> ProcessHandle.of(pid).isEmpty()));
        });

    String late =
        service.call(
            instance -> {
              Signal.TERM.send(server.pid());
              ServerProcesses.await("the drain", () -> service.instances().preferred().isEmpty());
              return get();
            });
    assertThat(late).matches("\\d+ 2 \\d");
    output.addAll(Examples.awaitSuccess(server));
    assertQuiet();
  }

  /** The workers serve, and are replaced, only while a stage observes them. */
  @Test
  void gunicorn_thatRecyclesItsWorkers_passesTheStages() throws Exception {
    releaseToRecycledWorkers(1, Set.of(Phase.OBSERVING));
  }

  @Tag("long")
  @Test
  void gunicorn_thatRecyclesItsWorkersAtAnyTime_passesTheStages() throws Exception {
    releaseToRecycledWorkers(6, EnumSet.allOf(Phase.class));
  }

  private void releaseToRecycledWorkers(int count, Set<Phase> withRequests) throws Exception {
    server =
        run(
            "python3 -m gunicorn --no-control-socket --bind=127.0.0.1:$PORT --workers=2 --preload"
                + " --max-requests=20 recycled");
    Releases releases = java.releases(folder);
    ServerProcesses.await("three readers", () -> releases.readersAsync().join().size() == 3);
    for (int limit = 2; limit < 2 + count; limit++) {
      Rollout rollout =
          releases
              .draft()
              .put("limit", Integer.toString(limit).getBytes(UTF_8))
              .rollout()
              .deadline(TIMEOUT)
              .restartTimeout(Duration.ofSeconds(1))
              .stages(Stages.parse("1,100%").observe(Duration.ofSeconds(4)))
              .start();
      CompletableFuture<RolloutStatus> end = rollout.awaitAsync();
      while (!end.isDone()) {
        ServerProcesses.await(
            "a phase with requests",
            () -> end.isDone() || withRequests.contains(rollout.status().phase()));
        exchange();
      }

      assertThat(rollout.await().succeeded()).as("%s", rollout.status().lines()).isTrue();
    }
  }

  @Test
  void gunicorn_withGeventAndPreload_isRefused() throws Exception {
    Program refused =
        run("python3 -m gunicorn --no-control-socket --worker-class=gevent --preload web");

    assertThat(refused.awaitEnd())
        .anyMatch(line -> line.endsWith("Start gunicorn without --preload."));
    assertThat(refused.exitCode()).isNotZero();
  }

  /** python-zk/kazoo 219: without threads, the connection broke after some seconds. */
  @Test
  void uwsgi_withoutThreads_isRefused() throws Exception {
    String program =
        "import sys, types; sys.modules['uwsgi'] = types.SimpleNamespace(masterpid=int,"
            + " worker_id=int, has_threads=0); import web";

    assertThat(examples.run("python3", "-c", program).awaitEnd())
        .anyMatch(line -> line.endsWith("Add --enable-threads to uWSGI."));
  }

  /**
   * launchdarkly/python-server-sdk 174: changes never reached the workers. unbit/uwsgi 2387,
   * getsentry/sentry-python 2699: a thread of the master made workers hang or crash.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "--master",
        "",
        "--master --lazy-apps --threads=2",
        "--master --py-call-uwsgi-fork-hooks"
      })
  void uwsgi(String options) throws Exception {
    examples.set("REGISTERS", "yes");
    server =
        run(
            "uwsgi --http-socket=127.0.0.1:$PORT --processes=2 --disable-logging --module=web --home=%s %s"
                .formatted(ClientLibraries.FULL.home(), options));
    awaitRegistered(2);
    Set<Long> workers = awaitJobs(false);
    assertServedBy(workers);
    assertThat(workers).containsAll(speakers("leads"));

    if (!options.isEmpty()) {
      try (Stream<Path> threads = Files.list(Path.of("/proc/" + server.pid() + "/task"))) {
        assertThat(threads).as("the threads of the master").hasSize(1);
      }
      assertNoCallFailsDuring(() -> replace(workers, Signal.HUP));
    }
    assertQuiet();
  }

  @Test
  void uvicorn() throws Exception {
    server = run("python3 -m uvicorn --port=$PORT --workers=2 --no-access-log api:app");
    awaitRegistered(2);
    Set<Long> workers = awaitJobs(false);
    assertServedBy(workers);

    // A worker of uvicorn that stops closes a new connection whose request it has not read yet.
    toleratedDrops.release(workers.size());
    assertNoCallFailsDuring(() -> replace(workers, Signal.TERM));
    assertQuiet();
  }

  /**
   * python-zk/kazoo 554, Unleash/unleash-python-sdk 105: a client from before the fork was dead.
   */
  @Test
  void celery() throws Exception {
    examples.set("REGISTERS", "yes");
    server = run("python3 -m celery --app=tasks worker --concurrency=2 --without-mingle");
    awaitRegistered(1);
    Set<Long> workers = awaitJobs(true);

    run("python3 -m tasks").tell("serve");
    awaitOutput(() -> !speakers("served \\d+ 2 1").isEmpty());
    assertThat(workers).containsAll(speakers("served .*"));
    assertQuiet();
  }

  @Test
  void nodeCluster() throws Exception {
    server = examples.start(Language.NODE, SOURCES.resolve("cluster.cjs"));
    awaitRegistered(2);
    Set<Long> workers = awaitJobs(false);
    assertServedBy(workers);

    assertNoCallFailsDuring(() -> replace(workers, Signal.TERM));

    new Traffic(java.client(), namespace + "/services/billing", "ann")
        .weight("127.0.0.1:" + port, 5, "outlasts the workers")
        .join();
    Set<Long> successors = speakers("limit 2");
    successors.removeAll(workers);
    replace(successors, Signal.TERM);
    assertThat(service.instances().list()).singleElement().matches(it -> it.weight() == 5);
    assertQuiet();
  }

  private Program runTool(String file, String command) throws IOException {
    Files.createSymbolicLink(
        directory.resolve("node_modules"), ClientLibraries.FULL.home().resolve("node_modules"));
    Files.writeString(directory.resolve("package.json"), "{}");
    Files.copy(SOURCES.resolve(file), directory.resolve(file));
    return run("node_modules/.bin/" + command);
  }

  /** panva/jose 794: Jest could not load a package without CommonJS. */
  @Test
  void jest() throws Exception {
    Secrets.NewKey key = Secrets.newKey();
    examples.set("KEY", Files.writeString(directory.resolve("key"), key.privateKey()));
    Path recipient = Files.writeString(directory.resolve("key.pub"), key.publicKey());
    installation.store(folder, "secret", Recipients.read(List.of(recipient)).encrypt("hunter2"));

    assertThat(Examples.awaitSuccess(runTool("library.test.js", "jest")))
        .anyMatch(line -> line.matches("Tests: +2 passed.*"));
  }

  /** mike-marcacci/node-redlock 98: compiled TypeScript could not require the package. */
  @Test
  void typeScriptForCommonJs() throws Exception {
    Examples.awaitSuccess(
        runTool("typed.cts", "tsc --strict --module node16 --types node typed.cts"));

    assertThat(Examples.awaitSuccess(run("node --no-experimental-require-module typed.cjs")))
        .singleElement()
        .matches(line -> line.startsWith("granted "));
  }
}
