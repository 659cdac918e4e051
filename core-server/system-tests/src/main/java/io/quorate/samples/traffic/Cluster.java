package io.quorate.samples.traffic;

import static io.quorate.samples.clients.ClientLibraries.FULL;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.server.embedded.FreePorts;
import io.quorate.server.process.ServerProcesses;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Plays Kubernetes for {@link EvidenceMain}: it starts and replaces processes, and sends requests
 * to the ready ones. Thread-safe.
 */
final class Cluster {
  /** Asks for the restart of a host. */
  static final String RESTART_COMMAND = "echo \"$QUORATE_HOST\" >> restarts";

  private static final long REQUEST_PERIOD_MILLIS = 80;

  /** One request in so many reads the lazy key, and one asks whether the process is ready. */
  private static final int CYCLE = 10;

  enum Kind {
    SPRING,
    JAVA,
    PYTHON,
    NODE,
    GUNICORN,
    GATEWAY
  }

  /** A process, and what the load balancer knows about it. */
  final class Pod {
    final Kind kind;
    final String application;
    final String host;
    final Application process;

    /** The bodies of its responses. */
    final Set<String> answers = ConcurrentHashMap.newKeySet();

    private final AtomicLong succeeded = new AtomicLong();
    private volatile boolean isReady;
    private CompletableFuture<?> open = CompletableFuture.completedFuture(null);
    private boolean isDrained;
    private int turns;

    private Pod(Kind kind, String application, String host, Application process) {
      this.kind = kind;
      this.application = application;
      this.host = host;
      this.process = process;
    }

    boolean isAlive() {
      return process.process().isAlive();
    }

    String log() {
      return read(process.log());
    }

    /** Waits until the process is ready, and has served further requests. */
    void awaitServing() {
      long wanted = succeeded.get() + 3;
      Load.await(
          host + " to serve; see " + process.log(), () -> succeeded.get() >= wanted || !isAlive());
      if (!isAlive()) {
        throw new IllegalStateException(host + " has ended. See " + process.log());
      }
    }

    private synchronized void sendNext() {
      if (isDrained || !open.isDone()) {
        return;
      }
      turns++;
      if (!isReady || turns % CYCLE == 0) {
        String path =
            kind == Kind.SPRING || kind == Kind.GATEWAY ? "/actuator/health/readiness" : "/ready";
        open = process.send("GET", path).handle((response, e) -> isReady = isOk(response));
      } else {
        String path = turns % CYCLE == 5 && kind != Kind.GATEWAY ? "/export" : "/call";
        open = process.send("GET", path).whenComplete((response, e) -> count(response));
      }
    }

    private void count(@Nullable HttpResponse<String> response) {
      requests.incrementAndGet();
      (isOk(response) ? succeeded : failures).incrementAndGet();
      if (response != null) {
        answers.add(response.body());
      }
    }

    private synchronized void drain() {
      isDrained = true;
      open.exceptionally(e -> null).join();
    }
  }

  final AtomicLong requests = new AtomicLong();
  final AtomicLong failures = new AtomicLong();

  private final Path directory;
  private final String servers;
  private final Path token;
  private final List<Pod> pods = new CopyOnWriteArrayList<>();
  private final List<Pod> started = new CopyOnWriteArrayList<>();
  private final AtomicInteger hosts = new AtomicInteger();
  private int restartsDone;

  Cluster(Path directory, String servers, Path token) throws IOException {
    this.directory = directory;
    this.servers = servers;
    this.token = token;
    Files.createFile(directory.resolve("restarts"));
    ScheduledExecutorService timer = Executors.newScheduledThreadPool(2);
    for (Runnable task : List.<Runnable>of(() -> pods.forEach(Pod::sendNext), this::obeyRestarts)) {
      var unused =
          timer.scheduleWithFixedDelay(task, 0, REQUEST_PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private static boolean isOk(@Nullable HttpResponse<String> response) {
    return response != null && response.statusCode() == 200;
  }

  /** Returns the present processes, the oldest first. */
  List<Pod> pods() {
    return List.copyOf(pods);
  }

  List<Pod> podsOf(String application) {
    return pods.stream().filter(it -> it.application.equals(application)).toList();
  }

  /** Returns all processes that have ever started. */
  List<Pod> started() {
    return List.copyOf(started);
  }

  /** Returns the hosts for which the restart command has run. */
  List<String> restarts() {
    return read(directory.resolve("restarts")).lines().toList();
  }

  private synchronized void obeyRestarts() {
    List<String> wanted = restarts();
    for (; restartsDone < wanted.size(); restartsDone++) {
      String host = wanted.get(restartsDone);
      for (Pod pod : pods.stream().filter(it -> it.host.equals(host)).toList()) {
        stop(pod);
        start(pod.kind, pod.application);
      }
    }
  }

  /** Replaces the processes that have died, and waits until all serve. */
  synchronized void heal() {
    obeyRestarts();
    for (Pod pod : pods()) {
      if (!pod.isAlive()) {
        pods.remove(pod);
        start(pod.kind, pod.application);
      }
    }
    pods.forEach(Pod::awaitServing);
  }

  /** Stops a process when its successor serves, as a rolling restart does. */
  void replace(Pod old) {
    start(old.kind, old.application).awaitServing();
    stop(old);
  }

  private void stop(Pod pod) {
    pods.remove(pod);
    pod.drain();
    pod.process.stop();
  }

  Pod start(Kind kind, String application) {
    String host = application + "-" + hosts.incrementAndGet();
    int port = FreePorts.find(1).get(0);
    Path log = directory.resolve(host + ".log");
    try {
      ProcessBuilder builder = new ProcessBuilder(command(kind, application, host, port));
      builder
          .environment()
          .putAll(
              Map.of(
                  "APPLICATION",
                  application,
                  "HOST",
                  host,
                  "PORT",
                  "" + port,
                  "QUORATE_CONNECT",
                  servers,
                  "QUORATE_TOKEN_FILE",
                  token.toString(),
                  "PYTHONDONTWRITEBYTECODE",
                  "1"));
      Process process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
      Pod pod = new Pod(kind, application, host, new Application(process, port, log));
      started.add(pod);
      pods.add(pod);
      return pod;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private List<String> command(Kind kind, String application, String host, int port)
      throws IOException {
    Path scripts = Path.of("samples/traffic/ledger");
    List<String> options =
        List.of(
            "--server.address=127.0.0.1",
            "--server.port=" + port,
            "--spring.application.name=" + application,
            "--quorate.client-name=" + host,
            "--quorate.labels.host=" + host);
    return switch (kind) {
      case SPRING -> java(withStarter("ledger"), "traffic.Ledger", options);
      case GATEWAY -> java(withStarter("gateway"), "traffic.Gateway", options);
      case JAVA ->
          java(System.getProperty("java.class.path"), JavaLedger.class.getName(), List.of());
      case NODE ->
          List.of(
              FULL.program("node"), FULL.copy(scripts.resolve("ledger.mjs"), directory).toString());
      case PYTHON -> List.of(FULL.program("python3"), scripts.resolve("ledger.py").toString());
      case GUNICORN ->
          List.of(
              FULL.program("python3"),
              "-m",
              "gunicorn",
              "--preload",
              "--workers=2",
              "--bind=127.0.0.1:" + port,
              "--chdir=" + scripts,
              "ledger:app");
    };
  }

  private static String withStarter(String module) throws IOException {
    return Application.classPath("samples/traffic/" + module)
        + File.pathSeparator
        + Application.classPath("recipes/spring-boot-starter");
  }

  private static List<String> java(String classPath, String main, List<String> arguments) {
    List<String> command = new ArrayList<>(List.of(ServerProcesses.javaTool("java")));
    command.addAll(Application.JVM);
    command.addAll(List.of("-cp", classPath, main));
    command.addAll(arguments);
    return command;
  }

  static String read(Path file) {
    try {
      return new String(Files.readAllBytes(file), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
