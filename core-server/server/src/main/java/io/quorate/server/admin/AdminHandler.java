package io.quorate.server.admin;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.CodecException;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.quorate.data.Identity;
import io.quorate.server.config.Need;
import io.quorate.server.config.UserRole;
import io.quorate.server.security.Proof;
import io.quorate.server.security.Security;
import io.quorate.server.transport.Channels;
import io.quorate.server.web.HostHeader;
import io.quorate.server.web.HttpLogin;
import io.quorate.server.web.HttpProblem;
import io.quorate.server.web.Response;
import io.quorate.server.web.User;
import io.quorate.tls.TlsHandshake;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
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
  private boolean isForConsole;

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
    Channel channel = context.channel();
    Throwable wrong = request.decoderResult().cause();
    if (wrong != null) {
      throw HttpProblem.malformed(wrong);
    }
    String path = request.uri().split("\\?", 2)[0];
    monitorPage = pages.monitorPage(path);
    boolean acceptsPlainText = monitorPage != null && monitorPage.acceptsPlainText();
    if (security.adminTls().mode() == Need.REQUIRED
        && !acceptsPlainText
        && !TlsHandshake.isUsedBy(channel)) {
      throw HttpProblem.unencrypted();
    }
    if (monitorPage == null
        && console != null
        && (path.equals("/") || path.startsWith("/console/"))) {
      askConsole(channel, console, request);
      return;
    }
    List<String> methods =
        path.equals(BackupPage.SAVED_PATH) ? List.of("POST") : List.of("GET", "HEAD");
    if (!methods.contains(request.method().name())) {
      HttpProblem problem =
          HttpProblem.Code.METHOD_NOT_ALLOWED.because(
              "Expected %s for %s, found %s.",
              String.join(" or ", methods), path, request.method());
      answer(
          channel,
          problem.response(),
          headers -> headers.set(HttpHeaderNames.ALLOW, String.join(", ", methods)));
    } else if (roleFor(path) == UserRole.NONE && ignoresLogin()) {
      serve(channel, path, List.of());
    } else {
      Map<String, String> headers = HttpLogin.headersOf(request);
      // Prometheus links to its targets, and a page cannot read the target of a link.
      if (!path.equals("/metrics") || !"navigate".equals(headers.get("sec-fetch-mode"))) {
        User.requireSameSite(headers);
      }
      if (monitorPage != null && ignoresLogin()) {
        requireOwnHost(channel, path, headers, List.of());
        serve(channel, path, List.of());
      } else {
        logIn(channel, request, (user, proof) -> authorize(channel, path, user, headers));
      }
    }
  }

  private UserRole roleFor(String path) {
    return monitorPage == null ? AdminPages.roleFor(path) : monitorPage.role();
  }

  /** A probe must not wait for a login. ZooKeeper ignores the credentials of its open commands. */
  private boolean ignoresLogin() {
    return monitorPage == null || monitorPage.admits(List.of());
  }

  /** Monitors may use any name of the machine. Their pages have figures, but no znodes. */
  private void requireOwnHost(
      Channel channel, String path, Map<String, String> headers, List<Identity> verified) {
    boolean isMonitor =
        (monitorPage != null || path.equals("/metrics"))
            && roleFor(path) != UserRole.OPERATOR
            && !HostHeader.isFromBrowser(headers);
    if (!isMonitor) {
      HostHeader.requireOwn(headers, verified, security.config(), channel);
    }
  }

  private void logIn(
      Channel channel, HttpRequest request, BiConsumer<User, @Nullable Proof> accepted) {
    HttpLogin login = new HttpLogin(security, channel, "console");
    String authorization = request.headers().get(HttpHeaderNames.AUTHORIZATION);
    login.check(
        request,
        user -> {
          try {
            accepted.accept(user, login.proofOf(authorization));
          } catch (RuntimeException e) { // after a login, this runs outside the pipeline
            fail(channel, e);
          }
        },
        problem -> fail(channel, problem));
  }

  private void askConsole(Channel channel, WebConsole target, FullHttpRequest request) {
    isForConsole = true;
    QueryStringDecoder uri = new QueryStringDecoder(request.uri());
    Map<String, String> parameters = new HashMap<>();
    try {
      uri.parameters().forEach((name, values) -> parameters.put(name, values.get(0)));
    } catch (IllegalArgumentException e) {
      throw HttpProblem.Code.INVALID_REQUEST.because("Expected a query in URL encoding.");
    }
    Map<String, String> headers = HttpLogin.headersOf(request);
    String method = request.method().name();
    byte[] body = ByteBufUtil.getBytes(request.content());
    logIn(
        channel,
        request,
        (user, proof) -> {
          var unused =
              target
                  .answer(
                      new WebConsole.Request(
                          method, uri.rawPath(), parameters, headers, body, user, proof))
                  .whenComplete(
                      (response, failure) -> {
                        if (failure == null) {
                          reply(channel, response);
                        } else {
                          fail(channel, failure);
                        }
                      });
        });
  }

  private void authorize(Channel channel, String path, User user, Map<String, String> headers) {
    UserRole role = roleFor(path);
    boolean admits =
        monitorPage != null
            ? monitorPage.admits(user.identities())
            : user.role().includes(role)
                || (role == UserRole.VIEWER && security.config().opensMetrics());
    if (!admits) {
      if (path.equals(BackupPage.PATH) && !user.verified().isEmpty()) {
        backups.denied(user.identities());
      }
      throw user.lacks(role);
    }
    requireOwnHost(channel, path, headers, user.verified());
    serve(channel, path, user.identities());
  }

  private void serve(Channel channel, String path, List<Identity> identities) {
    if (monitorPage != null) {
      monitorPage.send(channel);
    } else if (path.equals(BackupPage.PATH)) {
      backups.send(channel, identities);
    } else if (path.equals(BackupPage.SAVED_PATH)) {
      backups.saved(channel);
    } else {
      answer(channel, pages.page(path));
    }
  }

  private void fail(Channel channel, Throwable failure) {
    reply(channel, HttpProblem.of(failure).response());
  }

  private void reply(Channel channel, Response response) {
    answer(
        channel,
        response,
        headers -> {
          // For the scheme Basic, a browser would open its own dialog in front of the console's
          // form.
          if (isForConsole && headers.contains(HttpHeaderNames.WWW_AUTHENTICATE)) {
            headers.set(HttpHeaderNames.WWW_AUTHENTICATE, "Bearer");
          }
        });
  }

  /** Returns the status line and the headers that all responses of this port have. */
  static HttpResponse headOf(int status, String contentType) {
    HttpResponse head = Response.headOf(status, contentType, false);
    head.headers().set(HttpHeaderNames.CONTENT_SECURITY_POLICY, CONTENT_SECURITY_POLICY);
    return head;
  }

  /** Sends a response and closes the connection. Any thread. */
  static void answer(Channel channel, Response response) {
    answer(channel, response, headers -> {});
  }

  private static void answer(Channel channel, Response response, Consumer<HttpHeaders> edit) {
    HttpResponse head = headOf(response.status(), response.contentType());
    edit.accept(head.headers().setInt(HttpHeaderNames.CONTENT_LENGTH, response.body().length));
    channel
        .writeAndFlush(
            new DefaultFullHttpResponse(
                head.protocolVersion(),
                head.status(),
                Unpooled.wrappedBuffer(response.body()),
                head.headers(),
                EmptyHttpHeaders.INSTANCE))
        .addListener(ChannelFutureListener.CLOSE);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (cause instanceof IOException || cause instanceof CodecException) {
      LOG.debug("admin port: closed {}: {}", context.channel().remoteAddress(), cause.toString());
      Channels.close(context.channel());
    } else {
      fail(context.channel(), cause);
    }
  }
}
