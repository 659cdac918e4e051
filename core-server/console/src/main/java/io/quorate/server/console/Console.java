package io.quorate.server.console;

import io.quorate.server.Frontends;
import io.quorate.server.QuorateServer;
import io.quorate.server.admin.WebConsole;
import io.quorate.server.http.HttpApi;
import io.quorate.server.threads.Lazy;
import io.quorate.server.threads.Worker;
import io.quorate.server.web.HttpProblem;
import io.quorate.server.web.Response;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Answers browsers and the consoles of other servers. Thread-safe. */
public final class Console implements WebConsole {

  private static final String API = "/console/api/";
  private static final int WAITING_MAX = 64;

  /** A browser waits this many times as long as its request took on a processor. */
  private static final int PAUSE_FACTOR = 50;

  private final Worker browsers;

  /** A separate pool, or two consoles could each wait for the answer of the other. */
  private final Worker peers;

  /** For requests that need a quorum. They must not hold up the views that explain its loss. */
  private final Worker releases;

  private final Worker sampler;
  private final ServerSurvey reports;
  private final Lazy<Api> api;

  /**
   * The JSON of a successful response.
   *
   * @param pauseMillis the time before the browser may repeat the request
   */
  record Result(Object data, long nowMillis, long pauseMillis) {}

  private Console(QuorateServer server, HttpApi http) {

    String name = "quorate-" + server.id() + "-console";
    browsers = new Worker(name, 2);
    releases = new Worker(name, 2);
    peers = new Worker(name);
    sampler = new Worker(name, 2);
    LocalNode node = new LocalNode(server);
    LoadHistory history = new LoadHistory();
    reports = new ServerSurvey(server, node, history);
    api = new Lazy<>(() -> new Api(server, node, reports, http));
    sampler.every(Duration.ofMillis(LoadHistory.INTERVAL_MILLIS), () -> history.add(server.load()));
    sampler.every(FindingMeters.INTERVAL, new FindingMeters(server, node)::update);
  }

  /** Lets each server serve a console. */
  public static final class Provider implements Frontends.Console {
    @Override
    public WebConsole start(QuorateServer server) {
      return new Console(server, HttpApi.of(server));
    }
  }

  private static <T> CompletableFuture<T> submit(Worker worker, Supplier<T> task) {
    if (worker.waiting() >= WAITING_MAX) {
      throw new RejectedExecutionException(WAITING_MAX + " requests wait for the console");
    }
    return worker.call(task);
  }

  @Override
  public CompletableFuture<Response> answer(Request request) {
    try {
      if (!request.path().startsWith(API)) {
        return CompletableFuture.completedFuture(ConsoleFiles.page(request.path()));
      }
      String method = request.path().substring(API.length());
      Budget budget = new Budget();
      if (request.method().equals("POST") && Edits.isEndpoint(method)) {
        return submit(browsers, () -> new Begun(edit(method, request, budget)))
            .thenCompose(Begun::answer);
      }
      return submit(
          Api.needsQuorum(method) ? releases : browsers, () -> call(method, request, budget));
    } catch (RejectedExecutionException e) {
      throw HttpProblem.Code.UNAVAILABLE.because("The console of this server is busy. Try again.");
    }
  }

  private CompletableFuture<Response> edit(String method, Request request, Budget budget) {
    try {
      return api.get().edit(method, request, budget);
    } catch (HttpProblem problem) {
      return CompletableFuture.failedFuture(problem);
    }
  }

  private Response call(String method, Request request, Budget budget) {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long startNanos = threads.getCurrentThreadCpuTime();
    Object data;
    try {
      data = api.get().call(method, request, budget);
    } catch (HttpProblem problem) {
      return problem.response(); // the worker would log it as a fault of the server
    }
    long cpuMillis = TimeUnit.NANOSECONDS.toMillis(threads.getCurrentThreadCpuTime() - startNanos);
    return Response.ok(
        ConsoleJson.write(new Result(data, System.currentTimeMillis(), cpuMillis * PAUSE_FACTOR)));
  }

  @Override
  public CompletableFuture<byte[]> answerPeer(byte[] question) {
    try {
      return submit(peers, () -> reports.answer(question));
    } catch (RejectedExecutionException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public void close() {
    List.of(browsers, releases, peers, sampler).forEach(Worker::close);
  }

  /** An edit that waits for the servers, and no longer occupies a worker. */
  private record Begun(CompletableFuture<Response> answer) {}
}
