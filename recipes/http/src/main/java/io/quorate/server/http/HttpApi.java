package io.quorate.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.micrometer.core.instrument.Counter;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.util.ReferenceCountUtil;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateClientBuilder;
import io.quorate.data.Identity;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.config.Rollout;
import io.quorate.recipes.config.RolloutStatus;
import io.quorate.server.Frontends;
import io.quorate.server.QuorateServer;
import io.quorate.server.base.Invariant;
import io.quorate.server.config.AuthConfig;
import io.quorate.server.metrics.ServerMeters;
import io.quorate.server.status.NodeStatus;
import io.quorate.server.threads.Lazy;
import io.quorate.server.threads.Threads;
import io.quorate.server.threads.Worker;
import io.quorate.server.transport.Channels;
import io.quorate.server.transport.EventLoops;
import io.quorate.server.transport.client.Admission;
import io.quorate.server.transport.client.ClientPort;
import io.quorate.server.transport.client.HttpProtocol;
import io.quorate.server.transport.client.PortMeters;
import io.quorate.server.web.HostHeader;
import io.quorate.server.web.HttpProblem;
import io.quorate.server.web.Response;
import io.quorate.server.web.User;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers the HTTP requests at the client port of one server. The public methods are thread-safe.
 */
public final class HttpApi implements HttpProtocol {
  private static final long CLOSE_MILLIS_MAX = 1_000;

  /**
   * The routes load at the first request, or after this time. The start needs the processor first.
   */
  private static final Duration LOAD_DELAY = Duration.ofSeconds(2);

  private static final Duration SERVICE_CHECK_INTERVAL = Duration.ofMillis(100);

  private record Outcome(String operation, int status) {}

  /** The answer to a request that only waits from now on, so its body no longer counts. */
  record Later(CompletableFuture<Response> response) {}

  private final QuorateServer server;
  private final EventLoops loops;
  private final EventLoop loop;
  private final FairScheduler scheduler;
  private final Lazy<LocalClients> clients;
  private final Lazy<Routes> routes;
  private final HttpMemory memory;
  private final ServerMeters meters;
  private final ChannelGroup channels;
  private final Worker addresses;

  private final Map<Outcome, Counter> counters = new HashMap<>();

  private volatile boolean closed;

  private HttpApi(QuorateServer server) {
    this.server = server;
    loops = EventLoops.startWithShortRounds("quorate-" + server.id() + "-http");
    loop = loops.next();
    channels = new DefaultChannelGroup("HTTP connections", loop, true);
    scheduler = new FairScheduler(loop, server.options().clock());
    clients = new Lazy<>(() -> new LocalClients(server, scheduler));
    memory = new HttpMemory(server.config().client().pendingBytesMax());
    meters = new ServerMeters(server.options().meters(), server.id());
    routes = new Lazy<>(() -> new Routes(server, scheduler, clients.get()));
    var unused = Threads.after(loop, LOAD_DELAY, routes::get);
    var unusedToo = Threads.every(loop, SERVICE_CHECK_INTERVAL, this::checkService);
    addresses = new Worker("quorate-" + server.id() + "-addresses");
    ReusedAddresses reused = new ReusedAddresses(server, () -> localClient(AuthConfig.SERVER));
    addresses.after(LOAD_DELAY, () -> addresses.every(ReusedAddresses.INTERVAL, reused::retire));
  }

  /** Lets each server serve the API. */
  public static final class Provider implements Frontends.Http {
    @Override
    public HttpProtocol start(QuorateServer server) {
      return new HttpApi(server);
    }
  }

  @Override
  public void prepare() {
    loop.submit(routes::get).syncUninterruptibly();
    // Otherwise Jackson's start would be a third of the time of the first request.
    byte[] unused = HttpJson.write(new Leases.Ended(true));
  }

  /** Returns the API of a server. */
  public static HttpApi of(QuorateServer server) {
    return (HttpApi) server.http();
  }

  /**
   * Returns a builder for one client inside this server. It needs no socket and no login, but the
   * server checks and audits it like any client with this identity. Its callbacks must not block.
   */
  public QuorateClientBuilder localClient(Identity identity) {
    List<Identity> identities = List.of(identity);
    return clients
        .get()
        .builder(new User(identities, server.config().auth().roleOf(identities), "local"));
  }

  /** Answers a POST that has arrived at another port. The caller has checked its origin. */
  public CompletableFuture<Response> post(String path, byte[] body, User user) {
    long now = System.nanoTime();
    Supplier<Duration> age = () -> Duration.ofNanos(System.nanoTime() - now);
    ApiRequest request =
        new ApiRequest("POST", path, Map.of(), body, user, age, new CompletableFuture<>());
    return inTurn(user, () -> answer(request, () -> {}));
  }

  private <T> CompletableFuture<T> inTurn(User user, Supplier<CompletableFuture<T>> request) {
    CompletableFuture<Void> turn = new CompletableFuture<>();
    // In this order, because a turn that is complete already would run the request on this thread.
    CompletableFuture<T> response = turn.thenCompose(begun -> request.get());
    scheduler.of(user).execute(() -> turn.complete(null));
    return response;
  }

  /**
   * Runs requests with the client of a user. The action must not block. The future fails only with
   * an {@link HttpProblem}.
   */
  public <T> CompletableFuture<T> withClient(
      User user, Function<QuorateClient, CompletableFuture<T>> action) {
    return inTurn(user, () -> action.apply(clients.get().of(user)))
        .exceptionallyCompose(
            failure -> CompletableFuture.failedFuture(ClientFailures.toProblem(failure)));
  }

  /**
   * Runs requests with the client of a user, and checks documents outside the event loop. The
   * action must not block. The future fails only with an {@link HttpProblem}.
   */
  public <T> CompletableFuture<T> withReleases(
      User user, String root, Function<Releases, CompletableFuture<T>> action) {
    return inTurn(
            user,
            () ->
                clients
                    .get()
                    .parse(
                        user, (client, parser) -> action.apply(new Releases(client, root, parser))))
        .exceptionallyCompose(
            failure -> CompletableFuture.failedFuture(ClientFailures.toProblem(failure)));
  }

  /**
   * Drives a rollout in a session of its own, until it ends or this server stops. The function must
   * not block. The future fails only with an {@link HttpProblem}.
   */
  public CompletableFuture<Rollout> startRollout(
      User user, String root, Function<Releases, Rollout> rollout) {
    return inTurn(user, () -> routes.get().rollouts().start(user, root, rollout))
        .exceptionallyCompose(
            failure -> CompletableFuture.failedFuture(ClientFailures.toProblem(failure)));
  }

  /** Returns the status of a rollout from {@link #startRollout}, until 10 minutes after its end. */
  public CompletableFuture<RolloutStatus> rolloutStatus(User user, String id) {
    return inTurn(user, () -> routes.get().rollouts().status(user, id));
  }

  // ---- connections -----------------------------------------------------------------------------

  @Override
  public ChannelHandler connection(ClientPort port, Admission admission) {
    if (admission == Admission.UNENCRYPTED) {
      return new Refusal(port, HttpProblem.unencrypted());
    }
    if (!port.config().http()) {
      return new Refusal(
          port,
          HttpProblem.Code.FORBIDDEN.because(
              "This server has client.http = off, which is the default with a zoo.cfg. Set"
                  + " quorate.client.http=on there."));
    }
    if (closed) {
      return new Refusal(
          port, HttpProblem.Code.UNAVAILABLE.because("This server is shutting down."));
    }
    if (admission != Admission.ADMITTED) {
      port.meters().closed(PortMeters.Cause.TOO_MANY);
      return new Refusal(
          port,
          HttpProblem.Code.LIMIT_REACHED.because(
              "This server accepts %d connections in all, and %d from one address. Use another"
                  + " server.",
              port.config().connectionsMax(), port.config().connectionsPerAddressMax()));
    }
    return new EventLoopTransfer(
        loop,
        channel -> {
          channels.add(channel);
          new HttpConnection(this, scheduler, memory, server.options().clock(), port, channel)
              .install();
        });
  }

  /** Ends the running requests if the node sends its clients away. They would wait in vain. */
  private void checkService() {
    if (channels.isEmpty()) {
      return;
    }
    NodeStatus.Detail status = server.status().more();
    if (status.sendsClientsAway() && !status.reason().isEmpty()) {
      sendAway(status.atNanos(), status.reason());
    }
  }

  private void sendAway(long arrivedBeforeNanos, String reason) {
    Response answer =
        HttpProblem.Code.UNAVAILABLE
            .because("Server %d does not serve, so use another one: %s", server.id(), reason)
            .response();
    for (Channel channel : channels) {
      HttpConnection connection = channel.pipeline().get(HttpConnection.class);
      if (connection != null) {
        connection.sendAway(arrivedBeforeNanos, answer);
      }
    }
  }

  /** Answers a connection without reading its request. Confined to the node's event loop. */
  private static final class Refusal extends ChannelInboundHandlerAdapter {
    private final ClientPort port;
    private final Response response;

    Refusal(ClientPort port, HttpProblem problem) {
      this.port = port;
      response = problem.response();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      Channel channel = context.channel();
      context.pipeline().addLast(new HttpResponseEncoder());
      var unused = channel.write(response.head(false));
      channel
          .writeAndFlush(new DefaultLastHttpContent(Unpooled.wrappedBuffer(response.body())))
          .addListener(sent -> Channels.closeOutput((DuplexChannel) channel));
      Channels.after(channel, port.config().lingerTimeout(), () -> Channels.close(channel));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
      ReferenceCountUtil.release(bytes);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      Channels.close(context.channel());
    }
  }

  // ---- requests --------------------------------------------------------------------------------

  /** Answers a request from the client port. The future never fails. */
  CompletableFuture<Response> answer(ApiRequest request, Channel channel) {
    return answer(request, () -> checkOrigin(request, channel));
  }

  private CompletableFuture<Response> answer(ApiRequest request, Runnable check) {
    Description.Operation operation = routes.get().at(pathOf(request.uri()));
    return completedFuture(request)
        .thenRun(check)
        .thenCompose(
            checked ->
                // A long wait must not block large writes. Its connection counts its memory.
                operation != null && operation.canWait()
                    ? call(operation, request)
                    : memory.admit(request.body(), () -> call(operation, request)))
        .thenCompose(Later::response)
        .exceptionally(failure -> ClientFailures.toProblem(failure).response())
        .thenApply(
            response -> {
              String id = operation == null ? "unknown" : operation.id();
              counters
                  .computeIfAbsent(new Outcome(id, response.status()), this::counter)
                  .increment();
              return response;
            });
  }

  private Counter counter(Outcome outcome) {
    return meters.counter(
        "quorate.server.http.requests",
        "Requests of the HTTP API that have ended, by operation and status.",
        "operation",
        outcome.operation(),
        "status",
        String.valueOf(outcome.status()));
  }

  /** A page in a browser must not use the address or the certificate of its visitor. */
  private void checkOrigin(ApiRequest request, Channel channel) {
    User.requireSameSite(request.headers());
    // A request that lacks a required login gets the status 401 instead.
    if (!server.config().auth().lacksIdentity(request.user().identities())) {
      HostHeader.requireOwn(request.headers(), request.user().verified(), server.config(), channel);
    }
  }

  private CompletableFuture<Later> call(
      Description.@Nullable Operation operation, ApiRequest request) {
    String path = pathOf(request.uri());
    if (operation == null) {
      throw HttpProblem.Code.NO_SUCH_ENDPOINT.because(
          "There is no endpoint %s. GET /v1/openapi.json lists all. The console, the metrics and"
              + " the probes are at the admin port.",
          path);
    }
    if (!operation.method().equals(request.method())) {
      throw HttpProblem.Code.METHOD_NOT_ALLOWED.because(
          "Expected %s for %s, found %s.", operation.method(), path, request.method());
    }
    if (server.config().auth().lacksIdentity(request.user().identities())) {
      throw HttpProblem.Code.LOGIN_REQUIRED.because(
          "This server requires an identity. Send a token or a password in the header"
              + " Authorization, or use a client certificate.");
    }
    if (request.headers().containsKey("idempotency-key")) {
      throw HttpProblem.Code.INVALID_REQUEST.because(
          "This API takes no Idempotency-Key. Remove the header. To repeat a write safely, send"
              + " ifRevision or ifNewest with it.");
    }
    return routes
        .get()
        .of(operation)
        .answer(request.withoutBody(), parametersOf(operation, request))
        .thenApply(
            value ->
                value instanceof Later later
                    ? later
                    : new Later(completedFuture(responseOf(value))));
  }

  private static Response responseOf(Object value) {
    return value instanceof Response whole ? whole : Response.ok(HttpJson.write(value));
  }

  private static Parameters parametersOf(Description.Operation operation, ApiRequest request) {
    Map<String, List<String>> query = queryOf(request.uri());
    if (operation.method().equals("GET") && request.body().length == 0) {
      return Parameters.ofQuery(operation, query);
    }
    if (operation.method().equals("POST") && query.isEmpty()) {
      return Parameters.ofBody(operation, request.body());
    }
    throw HttpProblem.Code.INVALID_REQUEST.because(
        "Expected the parameters of a GET in its query, and those of a POST in its body.");
  }

  private static Map<String, List<String>> queryOf(String uri) {
    // curl sends UTF-8 without escapes, and Netty has read each byte as one character.
    String text = new String(uri.getBytes(StandardCharsets.ISO_8859_1), UTF_8);
    return Parameters.validated(
        () -> QueryStringDecoder.builder().semicolonIsNormalChar(true).build(text).parameters());
  }

  private static String pathOf(String uri) {
    int end = uri.indexOf('?');
    String target = end < 0 ? uri : uri.substring(0, end);
    // RFC 9112, section 3.2.2: a request can name the whole URL.
    return target.startsWith("/") ? target : target.replaceFirst("(?i)^https?://[^/]*", "");
  }

  /** Returns the method that the operation at a URI has. */
  String methodAt(String uri) {
    return Invariant.present(routes.get().at(pathOf(uri)), "no such operation").method();
  }

  /** Closes the connections. The leases continue at the other servers. */
  @Override
  public void close() {
    closed = true;
    addresses.close();
    channels.close().awaitUninterruptibly(CLOSE_MILLIS_MAX);
    loop.execute(scheduler::close);
    loop.execute(() -> routes.ifCreated().ifPresent(Routes::close));
    loop.submit(() -> clients.ifCreated().ifPresent(LocalClients::close))
        .awaitUninterruptibly(CLOSE_MILLIS_MAX);
    loops.close();
  }
}
