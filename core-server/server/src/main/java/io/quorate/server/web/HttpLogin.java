package io.quorate.server.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.quorate.data.Identity;
import io.quorate.server.security.Proof;
import io.quorate.server.security.Remote;
import io.quorate.server.security.Security;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@link User} of each request of one connection. Confined to the event loop of the
 * connection.
 *
 * <p>A header {@code Authorization} must be valid, even if the request would succeed without it.
 * The address comes from the connection, never from a header (CVE-2024-51504).
 */
public final class HttpLogin {
  /** A proxy can use one connection for many users. It gets a new connection after so many. */
  private static final int LOGINS_MAX = 64;

  private final Security security;
  private final Channel channel;
  private final List<Identity> ofConnection;
  private final String via;

  /**
   * By the hash of the header, which can be long. The server closes the connection if one of them
   * is revoked.
   */
  private final Map<String, Proof> logins = new HashMap<>();

  /**
   * @param via names the sessions of the user
   */
  public HttpLogin(Security security, Channel channel, String via) {
    this.security = security;
    this.channel = channel;
    this.via = via;
    ofConnection = Remote.identities(channel);
  }

  /** Returns the headers of a request by their names in lower case. */
  public static Map<String, String> headersOf(HttpRequest request) {
    Map<String, String> headers = new HashMap<>();
    request
        .headers()
        .forEach(it -> headers.put(it.getKey().toLowerCase(Locale.ROOT), it.getValue()));
    return headers;
  }

  /**
   * Calls one of the callbacks, now or later on the event loop. Calls none if the connection closes
   * first.
   */
  public void check(HttpRequest request, Consumer<User> accepted, Consumer<HttpProblem> refused) {
    String authorization = request.headers().get(HttpHeaderNames.AUTHORIZATION);
    String hash = authorization == null ? "" : hashOf(authorization);
    if (authorization == null || logins.containsKey(hash)) {
      accepted.accept(userOf(request, logins.get(hash)));
      return;
    }
    security
        .logins()
        .checkHeader(
            channel,
            authorization,
            proof -> {
              logins.put(hash, proof);
              accepted.accept(userOf(request, proof));
            },
            reason ->
                refused.accept(
                    HttpProblem.Code.LOGIN_REQUIRED.because("The login has failed: %s.", reason)));
  }

  /** Returns what an accepted header {@code Authorization} has proved; null without a header. */
  public @Nullable Proof proofOf(@Nullable String authorization) {
    return authorization == null ? null : logins.get(hashOf(authorization));
  }

  /** Returns whether the connection has had so many logins that it must be closed. */
  public boolean isFull() {
    return logins.size() >= LOGINS_MAX;
  }

  private User userOf(HttpRequest request, @Nullable Proof login) {
    List<Identity> claimed =
        Stream.concat(ofConnection.stream(), Stream.ofNullable(login).map(Proof::identity))
            .toList();
    return User.of(headersOf(request), claimed, security.config(), via);
  }

  private static String hashOf(String header) {
    try {
      return HexFormat.of()
          .formatHex(MessageDigest.getInstance("SHA-256").digest(header.getBytes(UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }
}
