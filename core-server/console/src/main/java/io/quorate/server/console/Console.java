package io.quorate.server.console;

import io.quorate.server.QuorateServer;
import io.quorate.server.admin.Page;
import io.quorate.server.admin.WebConsole;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers browsers and the consoles of other servers. Thread-safe. */
public final class Console implements WebConsole {
  private static final Logger LOG = LoggerFactory.getLogger(Console.class);
  private static final String API = "/console/api/";
  private static final int WAITING_MAX = 64;

  /** A browser waits this many times as long as its request took on a processor. */
  private static final int PAUSE_FACTOR = 50;

  private final QuorateServer server;
  private final ExecutorService browsers;

  /** A separate pool, or two consoles could each wait for the answer of the other. */
  private final ExecutorService peers;

  private final ScheduledExecutorService sampler;
  private final Reports reports;
  private final Api api;

  /**
   * The JSON of each response.
   *
   * @param data null if there is a problem
   * @param pauseMillis the time before the browser may repeat the request
   */
  record Response(
      @Nullable Object data, @Nullable String problem, long nowMillis, long pauseMillis) {}

  private Console(QuorateServer server) {
    this.server = server;
    browsers = pool(2);
    peers = pool(1);
    sampler = Executors.newSingleThreadScheduledExecutor(this::newThread);
    LocalNode node = new LocalNode(server);
    Vitals vitals = new Vitals(server.options().meters());
    reports = new Reports(server, node, vitals);
    api = new Api(server, node, reports);
    var unused =
        sampler.scheduleWithFixedDelay(
            vitals::sample, 0, Vitals.INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Serves the console on the admin port of a server, until the server is closed. */
  public static void attachTo(QuorateServer server) {
    server.serve(new Console(server));
  }

  private ExecutorService pool(int threads) {
    return new ThreadPoolExecutor(
        threads,
        threads,
        0,
        TimeUnit.SECONDS,
        new ArrayBlockingQueue<>(WAITING_MAX),
        this::newThread);
  }

  private Thread newThread(Runnable task) {
    Thread thread = new Thread(task, "quorate-" + server.id() + "-console");
    thread.setDaemon(true);
    return thread;
  }

  @Override
  public CompletableFuture<Page> answer(Request request) {
    try {
      if (!request.path().startsWith(API)) {
        return CompletableFuture.completedFuture(ConsoleFiles.page(request.path()));
      }
      Budget budget = new Budget();
      return CompletableFuture.supplyAsync(() -> call(request, budget), browsers);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.completedFuture(
          new Page(503, "text/plain", "The console of this server is busy. Try again."));
    }
  }

  private Page call(Request request, Budget budget) {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long startNanos = threads.getCurrentThreadCpuTime();
    Object data = null;
    Problem problem = null;
    try {
      data = api.call(request.path().substring(API.length()), request, budget);
    } catch (Problem e) {
      problem = e;
    } catch (RuntimeException e) {
      LOG.warn("The console cannot answer {}. server={}", request.path(), server.id(), e);
      problem = new Problem(500, "The console has failed. The log of the server says why.");
    }
    long cpuMillis = TimeUnit.NANOSECONDS.toMillis(threads.getCurrentThreadCpuTime() - startNanos);
    Response response =
        new Response(
            data,
            problem == null ? null : problem.getMessage(),
            System.currentTimeMillis(),
            cpuMillis * PAUSE_FACTOR);
    return new Page(
        problem == null ? 200 : problem.httpStatus(), "application/json", Json.write(response));
  }

  @Override
  public CompletableFuture<byte[]> answerPeer(byte[] question) {
    try {
      return CompletableFuture.supplyAsync(() -> reports.answer(question), peers);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public void close() {
    List.of(browsers, peers, sampler).forEach(ExecutorService::shutdownNow);
  }
}
