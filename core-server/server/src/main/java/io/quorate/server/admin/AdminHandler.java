package io.quorate.server.admin;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.CodecException;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.quorate.data.Identity;
import io.quorate.server.config.Need;
import io.quorate.server.config.UserRole;
import io.quorate.server.security.Remote;
import io.quorate.server.security.Security;
import io.quorate.server.transport.Unwatched;
import io.quorate.tls.TlsHandshake;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers the first request of a connection and closes it. Confined to its event loop. */
final class AdminHandler extends SimpleChannelInboundHandler<FullHttpRequest> {
  private static final Logger LOG = LoggerFactory.getLogger(AdminHandler.class);

  /** Lets a page load only files of this server, and keeps it out of the frames of other sites. */
  private static final String CONTENT_SECURITY_POLICY =
      "default-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'";

  private final AdminPages pages;
  private final BackupPage backups;
  private final @Nullable WebConsole console;
  private final Security security;
  private boolean answered;

  /** The requested page, if it belongs to another system. */
  private @Nullable MonitorPage monitorPage;

  AdminHandler(
      AdminPages pages, BackupPage backups, @Nullable WebConsole console, Security security) {
    this.console = console;
    this.backups = backups;
    this.pages = pages;
    this.security = security;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
    if (answered) {
      return; // only the first request is answered
    }
    answered = true;
    Throwable wrong = request.decoderResult().cause();
    if (wrong != null) {
      int code = wrong instanceof TooLongFrameException ? 431 : 400;
      answer(context, new Page(code, AdminPages.TEXT, "expected an HTTP request\n"));
      return;
    }
    String path = request.uri().split("\\?", 2)[0];
    monitorPage = pages.monitorPage(path);
    boolean acceptsPlainText = monitorPage != null && monitorPage.acceptsPlainText();
    if (security.adminTls().mode() == Need.REQUIRED
        && !acceptsPlainText
        && !TlsHandshake.isUsedBy(context.channel())) {
      answer(context, new Page(400, AdminPages.TEXT, "this port requires TLS: use https://\n"));
      return;
    }

    String authorization = request.headers().get(HttpHeaderNames.AUTHORIZATION);
    HttpMethod method = request.method();
    if (monitorPage == null
        && console != null
        && (path.equals("/") || path.startsWith("/console/"))) {
      askConsole(context, console, request, authorization);
    } else if (path.equals(BackupPage.SAVED_PATH)
        ? method.equals(HttpMethod.POST)
        : method.equals(HttpMethod.GET) || method.equals(HttpMethod.HEAD)) {
      authorize(context, path, authorization);
    } else {
      answer(
          context,
          new Page(405, AdminPages.TEXT, "expected GET or HEAD, or POST for /backup/saved\n"));
    }
  }

  private void askConsole(
      ChannelHandlerContext context,
      WebConsole target,
      FullHttpRequest request,
      @Nullable String authorization) {
    QueryStringDecoder uri = new QueryStringDecoder(request.uri());
    Map<String, String> parameters = new HashMap<>();
    try {
      uri.parameters().forEach((name, values) -> parameters.put(name, values.get(0)));
    } catch (IllegalArgumentException e) {
      answer(context, new Page(400, AdminPages.TEXT, "expected a query in URL encoding\n"));
      return;
    }
    Map<String, String> headers = new HashMap<>();
    request
        .headers()
        .forEach(
            header -> headers.put(header.getKey().toLowerCase(Locale.ROOT), header.getValue()));
    String method = request.method().name();
    byte[] body = ByteBufUtil.getBytes(request.content());
    Consumer<List<Identity>> ask =
        identities -> {
          var unused =
              target
                  .answer(
                      new WebConsole.Request(
                          method, uri.rawPath(), parameters, headers, body, identities))
                  .exceptionally(failure -> failed(context, failure))
                  .thenAccept(page -> answer(context, page));
        };
    if (authorization == null) {
      ask.accept(Remote.identities(context.channel()));
    } else {
      // Not 401, for which the browser would open a dialog of its own.
      logIn(context, authorization, ask, reason -> new Page(403, AdminPages.TEXT, reason));
    }
  }

  /**
   * Answers with a page if the client has its role. The address comes from the connection, never
   * from a header (CVE-2024-51504).
   */
  private void authorize(
      ChannelHandlerContext context, String path, @Nullable String authorization) {
    List<Identity> identities = Remote.identities(context.channel());
    boolean certified = !Remote.certified(context.channel()).isEmpty();
    if (admits(path, identities) || (authorization == null && certified)) {
      serve(context, path, identities);
      return;
    }
    if (authorization == null) {
      answer(context, unauthorized("expected a token, a password or a certificate"));
      return;
    }
    logIn(context, authorization, all -> serve(context, path, all), AdminHandler::unauthorized);
  }

  /**
   * @param accepted gets the identities of the connection and of the login
   * @param refusal makes the answer from the reason
   */
  private void logIn(
      ChannelHandlerContext context,
      String authorization,
      Consumer<List<Identity>> accepted,
      Function<String, Page> refusal) {
    List<Identity> identities = Remote.identities(context.channel());
    security
        .logins()
        .checkHeader(
            context.channel(),
            authorization,
            user -> accepted.accept(Stream.concat(identities.stream(), Stream.of(user)).toList()),
            reason -> answer(context, refusal.apply(reason)));
  }

  private void serve(ChannelHandlerContext context, String path, List<Identity> identities) {
    UserRole role = monitorPage == null ? AdminPages.roleFor(path) : monitorPage.role();
    boolean isBackup = path.equals(BackupPage.PATH);
    if (!admits(path, identities)) {
      if (isBackup) {
        backups.denied(identities);
      }
      answer(context, forbidden(role, identities));
    } else if (monitorPage != null) {
      monitorPage.send(context.channel());
    } else if (isBackup) {
      backups.send(context.channel(), identities);
    } else if (path.equals(BackupPage.SAVED_PATH)) {
      backups.saved(context.channel());
    } else {
      answer(context, pages.page(path));
    }
  }

  private boolean admits(String path, List<Identity> identities) {
    if (monitorPage != null) {
      return monitorPage.admits(identities);
    }
    UserRole role = AdminPages.roleFor(path);
    return (role == UserRole.VIEWER && security.config().opensMetrics())
        || security.config().auth().roleOf(identities).includes(role);
  }

  private static Page failed(ChannelHandlerContext context, Throwable cause) {
    LOG.warn(
        "The admin port failed to answer a request from {}.",
        context.channel().remoteAddress(),
        cause);
    return new Page(
        500, AdminPages.TEXT, "This request has failed. The log of the server says why.\n");
  }

  private static Page unauthorized(String reason) {
    return new Page(401, AdminPages.TEXT, reason + "\n");
  }

  private static Page forbidden(UserRole role, List<Identity> identities) {
    String name = role.name().toLowerCase(Locale.ROOT);
    return new Page(
        403,
        AdminPages.TEXT,
        "this page needs the role %s (auth.%ss), but the client is %s\n"
            .formatted(name, name, identities));
  }

  private static void answer(ChannelHandlerContext context, Page page) {
    answer(context.channel(), page);
  }

  static void setHeaders(HttpResponse response, String contentType) {
    response
        .headers()
        .set(HttpHeaderNames.CONTENT_TYPE, contentType)
        .set(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_STORE)
        .set(HttpHeaderNames.CONTENT_SECURITY_POLICY, CONTENT_SECURITY_POLICY)
        .set("x-content-type-options", "nosniff")
        .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
  }

  /** Sends a page and closes the connection. Any thread. */
  static void answer(Channel channel, Page page) {
    byte[] body = page.body();
    FullHttpResponse response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.valueOf(page.httpStatus()),
            Unpooled.wrappedBuffer(body));
    setHeaders(response, page.contentType());
    response.headers().setInt(HttpHeaderNames.CONTENT_LENGTH, body.length);
    if (page.httpStatus() == HttpResponseStatus.METHOD_NOT_ALLOWED.code()) {
      response.headers().set(HttpHeaderNames.ALLOW, "GET, HEAD");
    }
    if (page.httpStatus() == HttpResponseStatus.UNAUTHORIZED.code()) {
      response
          .headers()
          .set(HttpHeaderNames.WWW_AUTHENTICATE, List.of("Basic realm=\"quorate\"", "Bearer"));
    }
    channel.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (cause instanceof IOException || cause instanceof CodecException) {
      LOG.debug("admin port: closed {}: {}", context.channel().remoteAddress(), cause.toString());
      Unwatched.close(context.channel());
    } else {
      answer(context, failed(context, cause));
    }
  }
}
