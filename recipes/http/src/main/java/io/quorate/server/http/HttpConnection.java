package io.quorate.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import io.quorate.data.Identity;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.server.base.Invariant;
import io.quorate.server.base.NodeClock;
import io.quorate.server.security.Remote;
import io.quorate.server.threads.Threads;
import io.quorate.server.transport.Channels;
import io.quorate.server.transport.client.ClientPort;
import io.quorate.server.transport.client.PortMeters;
import io.quorate.server.web.HttpLogin;
import io.quorate.server.web.HttpProblem;
import io.quorate.server.web.Response;
import io.quorate.server.web.User;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the requests of one connection, and answers them one after the other.
 *
 * <p>An event of the socket only copies bytes. All other work waits for its {@linkplain
 * FairScheduler turn}: the decoding in the queue of its {@link Source}, and the request in that of
 * its user.
 */
final class HttpConnection extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);

  /** Holds the largest value in Base64, or as text with many escapes. */
  private static final int BODY_BYTES_MAX = 3 << 20;

  /** The most that a request keeps of its body while it waits: a few copies of a long path. */
  private static final int KEPT_BYTES_MAX = 256 << 10;

  /** A large answer gives way to other tasks after so many bytes. */
  private static final int SENT_BYTES_PER_TASK = 32 * HttpMemory.SMALL_BYTES_MAX;

  private static final byte[] NOTHING = {};

  private final HttpApi api;
  private final FairScheduler scheduler;
  private final HttpMemory memory;
  private final NodeClock clock;
  private final ClientPort port;
  private final Channel channel;
  private final List<Identity> ofConnection;

  private final InputBuffer input = new InputBuffer(this::onInput);

  private final HttpLogin login;

  /** The parts of requests that have arrived while another one is running. */
  private final Queue<Part> later = new ArrayDeque<>();

  private long laterBytes;

  /** The time of the last input. A pipelined request can begin much later. */
  private long readNanos;

  /** The heap for the present request, without its body. */
  private long requestBytes;

  private @Nullable HttpRequest head;
  private byte[] body = NOTHING;
  private int bodyBytes;

  /** The request that is running or being answered. */
  private @Nullable Exchange exchange;

  /** The queue of the last user, or of the address before the first request. */
  private FairScheduler.UserQueue userQueue;

  private @Nullable User lastUser;

  private boolean decodingIsQueued;

  /** Whether the last answer has been sent. */
  private boolean finished;

  private @Nullable ScheduledFuture<?> deadline;

  /** A part of a request, and the heap that it takes. */
  private record Part(HttpObject message, long bytes) {}

  /**
   * The sender of input, whose user is not known yet. Short input has its own queue, so it also
   * overtakes the long headers and the pipelines of other users behind the same proxy.
   *
   * @param lastUser null before the first request, so new connections have their own queues
   */
  private record Source(List<Identity> ofConnection, @Nullable User lastUser, boolean isShort) {}

  HttpConnection(
      HttpApi api,
      FairScheduler scheduler,
      HttpMemory memory,
      NodeClock clock,
      ClientPort port,
      Channel channel) {
    this.api = api;
    this.scheduler = scheduler;
    this.memory = memory;
    this.clock = clock;
    readNanos = clock.monotonicNanos();
    this.port = port;
    this.channel = channel;
    ofConnection = Remote.identities(channel);
    login = new HttpLogin(port.security(), channel, "http");
    userQueue = scheduler.of(new Source(ofConnection, null, true));
  }

  /** Adds this handler to the pipeline, behind those that it needs. */
  void install() {
    channel.pipeline().addLast(input, input.codec(), this);
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    closeAfter(port.config().handshakeTimeout());
  }

  /** Sets the time in which the client must send a whole request, or read a part of an answer. */
  private void closeAfter(@Nullable Duration time) {
    if (deadline != null) {
      deadline.cancel(false);
    }
    deadline =
        time == null || !channel.isActive()
            ? null
            : Threads.after(channel.eventLoop(), time, this::onDeadline);
  }

  private void onDeadline() {
    if (head != null && !finished) {
      refuse(
          PortMeters.Cause.SILENT,
          HttpProblem.Code.REQUEST_TIMEOUT.because("The body has not arrived in time."));
    } else {
      Channels.close(channel);
    }
  }

  void cutOff() {
    port.meters().closed(PortMeters.Cause.TOO_SLOW);
    Channels.close(channel);
    // Netty reports the end in a later turn. Until then, thousands of others can send more.
    dropInput();
    if (channel.pipeline().get(HttpServerCodec.class) != null) {
      channel.pipeline().remove(HttpServerCodec.class);
    }
  }

  /** Reports the heap that the input takes now. */
  private void accountInput() {
    if (channel.isActive()) {
      memory.holdInput(this, input.heldBytes() + requestBytes() + body.length + laterBytes);
    }
  }

  private long requestBytes() {
    return requestBytes + (exchange == null ? 0 : exchange.content.length);
  }

  // ---- input -----------------------------------------------------------------------------------

  private void onInput() {
    readNanos = clock.monotonicNanos();
    applyBackpressure();
  }

  /** Queues the decoding of waiting input, and stops reading while there is much of it. */
  private void applyBackpressure() {
    accountInput();
    // Reading also goes on during a request, in order to notice a client that leaves.
    channel.config().setAutoRead(input.isShort());
    if (!decodingIsQueued && !input.isEmpty() && (exchange == null || finished)) {
      decodingIsQueued = true;
      scheduler.of(new Source(ofConnection, lastUser, input.isShort())).execute(this::decode);
    }
  }

  private void decode() {
    decodingIsQueued = false;
    input.decode(() -> exchange == null && !finished);
    if (finished) {
      input.discard();
    }
    applyBackpressure();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (finished) {
      input.take();
      ReferenceCountUtil.release(message);
      return;
    }
    Part part = new Part((HttpObject) message, input.take());
    if (exchange != null) {
      later.add(part);
      laterBytes += part.bytes();
    } else {
      take(part);
    }
  }

  private void take(Part part) {
    try {
      if (!finished) {
        requestBytes += part.message() instanceof HttpRequest ? part.bytes() : 0;
        take(part.message());
      }
    } finally {
      ReferenceCountUtil.release(part.message());
    }
  }

  private void take(HttpObject part) {
    Throwable wrong = part.decoderResult().cause();
    if (wrong != null) {
      refuse(
          wrong instanceof TooLongFrameException
              ? PortMeters.Cause.TOO_LARGE
              : PortMeters.Cause.MALFORMED,
          HttpProblem.malformed(wrong));
    } else if (part instanceof HttpRequest request) {
      head = request;
      closeAfter(port.config().idleTimeout());
      if (fits(HttpUtil.getContentLength(request, 0L)) && HttpUtil.is100ContinueExpected(request)) {
        Channels.write(
            channel,
            new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
        channel.flush();
      }
    } else {
      append(((HttpContent) part).content());
      if (part instanceof LastHttpContent && !finished) {
        begin(Invariant.present(head, "a body without a request"));
      }
    }
  }

  private boolean fits(long bytes) {
    if (bytes > BODY_BYTES_MAX) {
      refuse(
          PortMeters.Cause.TOO_LARGE,
          HttpProblem.Code.TOO_LARGE.because(
              "Expected a body of at most %d bytes, found %d.", BODY_BYTES_MAX, bytes));
    }
    return !finished;
  }

  private void append(ByteBuf content) {
    int size = bodyBytes + content.readableBytes();
    if (!fits(size)) {
      return;
    }
    if (size > body.length) {
      int longest =
          HttpUtil.getContentLength(
              Invariant.present(head, "a body without a request"), BODY_BYTES_MAX);
      body = Arrays.copyOf(body, Math.max(size, Math.min(longest, 2 * body.length)));
    }
    content.readBytes(body, bodyBytes, content.readableBytes());
    bodyBytes = size;
  }

  private void begin(HttpRequest request) {
    requestBytes += Math.min(KEPT_BYTES_MAX, 4L * bodyBytes);
    if (!memory.hasRoomFor(requestBytes)) {
      refuse(PortMeters.Cause.TOO_MANY, HttpMemory.tooManyLarge());
      return;
    }
    Exchange next = new Exchange(request, Arrays.copyOf(body, bodyBytes));
    forgetInput();
    exchange = next;
    // The deadline of the request also limits its login.
    login.check(request, next::run, problem -> refuse(PortMeters.Cause.LOGIN, problem));
  }

  private void forgetInput() {
    head = null;
    body = NOTHING;
    bodyBytes = 0;
  }

  private void dropInput() {
    finished = true;
    forgetInput();
    memory.release(this);
    input.discard();
    if (exchange != null && exchange.started && !exchange.abandoned) {
      exchange.abandoned = true;
      memory.abandon(requestBytes(), exchange.ended);
    }
    later.forEach(part -> ReferenceCountUtil.release(part.message()));
    later.clear();
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    dropInput();
    closeAfter(null);
    if (exchange != null) {
      exchange.left.complete(null);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (cause instanceof IOException || cause instanceof io.netty.handler.codec.CodecException) {
      LOG.debug("HTTP connection of {} lost: {}", channel.remoteAddress(), cause.toString());
    } else {
      LOG.error(
          "Closed the HTTP connection of {} after an unexpected error.",
          channel.remoteAddress(),
          cause);
    }
    Channels.close(channel);
  }

  // ---- output ----------------------------------------------------------------------------------

  /** Answers with a problem and closes the connection. */
  private void refuse(PortMeters.Cause cause, HttpProblem problem) {
    port.meters().closed(cause);
    forgetInput();
    accountInput();
    finished = true;
    Response response = problem.response();
    Channels.write(channel, response.head(false));
    send(response.body(), this::finish);
  }

  /** Answers the running request early, and lets it end as if its client had left. */
  void sendAway(long arrivedBeforeNanos, Response answer) {
    Exchange running = exchange;
    if (running != null && running.started && running.arrivedNanos - arrivedBeforeNanos < 0) {
      running.respond(answer, false);
      running.left.complete(null);
    }
  }

  /** Closing at once would reset a client that still sends, and it would not get the answer. */
  private void finish() {
    finished = true;
    applyBackpressure();
    closeAfter(port.config().lingerTimeout());
    Channels.closeOutput((DuplexChannel) channel);
  }

  /** Sends bytes in slices, so that a client that does not read holds little direct memory. */
  private void send(byte[] bytes, Runnable sent) {
    if (channel.isActive()) {
      memory.holdAnswer(this, bytes);
      send(bytes, 0, sent);
    }
  }

  private void send(byte[] bytes, int from, Runnable sent) {
    int to = Math.min(bytes.length, from + HttpMemory.SMALL_BYTES_MAX);
    ByteBuf slice = Unpooled.wrappedBuffer(bytes, from, to - from);
    ChannelFuture written =
        channel.writeAndFlush(
            to == bytes.length ? new DefaultLastHttpContent(slice) : new DefaultHttpContent(slice));
    boolean waits = !written.isDone();
    if (waits) {
      closeAfter(port.config().idleTimeout());
    }
    written.addListener(
        done -> {
          closeAfter(null);
          if (!done.isSuccess()) {
            Channels.close(channel);
          } else if (to == bytes.length) {
            memory.holdAnswer(this, NOTHING);
            sent.run();
          } else if (waits || to % SENT_BYTES_PER_TASK == 0) {
            userQueue.execute(() -> send(bytes, to, sent));
          } else {
            send(bytes, to, sent);
          }
        });
  }

  private void next() {
    exchange = null;
    requestBytes = 0;
    closeAfter(port.config().idleTimeout());
    while (exchange == null && !later.isEmpty()) {
      Part part = later.remove();
      laterBytes -= part.bytes();
      take(part);
    }
    applyBackpressure();
  }

  /** One request and its answer. */
  private final class Exchange {
    private final HttpRequest request;
    private final long arrivedNanos = readNanos;
    private final CompletableFuture<Void> left = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private byte[] content;
    private boolean started;
    private boolean abandoned;
    private boolean answered;

    Exchange(HttpRequest request, byte[] content) {
      this.request = request;
      this.content = content;
    }

    void run(User user) {
      closeAfter(null);
      Map<String, String> headers = HttpLogin.headersOf(request);
      started = true;
      lastUser = user;
      userQueue = scheduler.of(user);
      Futures.then(
          userQueue.next().thenCompose(turn -> api.answer(takeRequest(headers, user), channel)),
          userQueue,
          this::answer,
          cause -> Channels.close(channel));
    }

    /** From now on, the API counts the memory of the body. */
    private ApiRequest takeRequest(Map<String, String> headers, User user) {
      byte[] whole = content;
      content = NOTHING;
      accountInput();
      return new ApiRequest(
          request.method().name(),
          request.uri(),
          headers,
          whole,
          user,
          () -> Duration.ofNanos(clock.monotonicNanos() - arrivedNanos),
          left);
    }

    private void answer(Response response) {
      ended.complete(null);
      // A load balancer may choose another server only for a new connection.
      boolean isMisdirected = response.status() == HttpResponseStatus.MISDIRECTED_REQUEST.code();
      respond(response, HttpUtil.isKeepAlive(request) && !login.isFull() && !isMisdirected);
    }

    /** Sends the answer, unless this request has one. */
    private void respond(Response response, boolean keepsAlive) {
      if (answered) {
        return;
      }
      answered = true;
      HttpResponse start = response.head(keepsAlive);
      if (start.status().equals(HttpResponseStatus.METHOD_NOT_ALLOWED)) {
        start.headers().set(HttpHeaderNames.ALLOW, api.methodAt(request.uri()));
      }
      var unused = channel.write(start); // the first slice notices a failure
      send(response.body(), keepsAlive ? HttpConnection.this::next : HttpConnection.this::finish);
    }
  }
}
