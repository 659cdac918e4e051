package io.quorate.server.console;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.quorate.data.Identity;
import io.quorate.server.QuorateServer;
import io.quorate.server.admin.WebConsole;
import io.quorate.server.config.AuthConfig;
import io.quorate.server.security.Proof;
import io.quorate.server.web.HttpProblem;
import io.quorate.server.web.User;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Exchanges a login for a random token, which a browser can store instead of the password. Only
 * this console accepts the token, and only while the login is valid. Thread-safe.
 *
 * <p>The token is no cookie, because a browser would send that to every port of the host.
 */
final class SignIns {
  private static final String HEADER = "quorate-sign-in";
  private static final Duration LIFETIME = Duration.ofHours(8);
  private static final int TOKENS_MAX = 10_000;
  private static final int TOKENS_PER_USER_MAX = 32;

  private final Cache<String, Proof> logins;
  private final AuthConfig auth;

  SignIns(QuorateServer server) {
    auth = server.config().auth();
    logins =
        Caffeine.newBuilder()
            .ticker(server.options().clock()::monotonicNanos)
            .executor(Runnable::run)
            .expireAfterWrite(LIFETIME)
            .maximumSize(TOKENS_MAX)
            .build();
  }

  /** Returns a new token. An earlier token is not enough, or it could renew itself forever. */
  String begin(WebConsole.Request request) {
    Proof login = request.login();
    if (login == null) {
      throw HttpProblem.Code.LOGIN_REQUIRED.because(
          "Expected a password or a token in the header Authorization.");
    }
    logins.policy().expireAfterWrite().orElseThrow().youngest(TOKENS_MAX).entrySet().stream()
        .filter(each -> each.getValue().identity().equals(login.identity()))
        .skip(TOKENS_PER_USER_MAX - 1)
        .forEach(each -> logins.invalidate(each.getKey()));
    String token = UUID.randomUUID().toString();
    logins.put(token, login);
    return token;
  }

  /** Revokes the token of a request, and returns whether it was known. */
  boolean end(WebConsole.Request request) {
    return logins.asMap().remove(request.headers().getOrDefault(HEADER, "")) != null;
  }

  /** Returns the sender with the identity of its token, or throws an {@link HttpProblem}. */
  User userOf(WebConsole.Request request) {
    User.requireSameSite(request.headers());
    User user = request.user();
    String token = request.headers().get(HEADER);
    if (token == null) {
      return user;
    }
    Proof login = logins.getIfPresent(token);
    if (login == null || login.lapse().get() != null) {
      logins.invalidate(token);
      throw HttpProblem.Code.LOGIN_REQUIRED.because("Your sign-in has ended. Sign in again.");
    }
    List<Identity> all =
        Stream.concat(user.identities().stream(), Stream.of(login.identity())).distinct().toList();
    return new User(all, auth.roleOf(all), user.via());
  }
}
