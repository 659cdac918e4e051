package io.quorate.server.console;

import io.quorate.server.Frontends;
import io.quorate.server.QuorateServer;
import io.quorate.server.admin.Page;
import io.quorate.server.admin.WebConsole;
import io.quorate.server.http.HttpApi;
import io.quorate.server.threads.Worker;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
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
  private final Worker browsers;

  /** A separate pool, or two consoles could each wait for the answer of the other. */
  private final Worker peers;

  private final Worker sampler;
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

  private Console(QuorateServer server, HttpApi http) {
    this.server = server;
    String name = "quorate-" + server.id() + "-console";
    browsers = new Worker(name, 2);
    peers = new Worker(name);
    sampler = new Worker(name);
    LocalNode node = new LocalNode(server);
    LoadHistory history = new LoadHistory();
    reports = new Reports(server, node, history);
    api = new Api(server, node, reports, http);
    sampler.every(Duration.ofMillis(LoadHistory.INTERVAL_MILLIS), () -> history.add(server.load()));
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
  public CompletableFuture<Page> answer(Request request) {
    try {
      if (!request.path().startsWith(API)) {
        return CompletableFuture.completedFuture(ConsoleFiles.page(request.path()));
      }
      String method = request.path().substring(API.length());
      if (request.method().equals("POST") && Edits.isEndpoint(method)) {
        return api.edit(method, request)
            .thenApply(answer -> new Page(answer.status(), answer.contentType(), answer.body()));
      }
      Budget budget = new Budget();
      return submit(browsers, () -> call(method, request, budget));
    } catch (ApiException e) {
      return CompletableFuture.completedFuture(page(null, e, 0));
    } catch (RejectedExecutionException e) {
      return CompletableFuture.completedFuture(
          new Page(503, "text/plain", "The console of this server is busy. Try again."));
    }
  }

  private Page call(String method, Request request, Budget budget) {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long startNanos = threads.getCurrentThreadCpuTime();
    Object data = null;
    ApiException problem = null;
    try {
      data = api.call(method, request, budget);
    } catch (ApiException e) {
      problem = e;
    } catch (RuntimeException e) {
      LOG.warn(
          "The console failed to answer the request for {}. server={}",
          request.path(),
          server.id(),
          e);
      problem = new ApiException(500, "The console has failed. The log of the server says why.");
    }
    long cpuMillis = TimeUnit.NANOSECONDS.toMillis(threads.getCurrentThreadCpuTime() - startNanos);
    return page(data, problem, cpuMillis);
  }

  private static Page page(@Nullable Object data, @Nullable ApiException problem, long cpuMillis) {
    Response response =
        new Response(
            data,
            problem == null ? null : problem.getMessage(),
            System.currentTimeMillis(),
            cpuMillis * PAUSE_FACTOR);
    return new Page(
        problem == null ? 200 : problem.httpStatus(),
        "application/json",
        ConsoleJson.write(response));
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
    List.of(browsers, peers, sampler).forEach(Worker::close);
  }
}
