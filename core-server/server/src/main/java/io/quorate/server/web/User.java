package io.quorate.server.web;

import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.server.access.Access;
import io.quorate.server.config.AuthConfig;
import io.quorate.server.config.Need;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.UserRole;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The sender of an HTTP request.
 *
 * @param identities its address, and what its certificate and its login prove. It omits a loopback
 *     address if the request has a proxy header or a foreign host name, or if client certificates
 *     are required
 * @param via "http" or "console", for the names of its sessions
 */
public record User(List<Identity> identities, UserRole role, String via) {
  /** Another site can point its own name to this server (DNS rebinding), but not these names. */
  private static final Pattern SAFE_HOST =
      Pattern.compile("(?i)(localhost|[0-9.]+|\\[[0-9a-fA-F:.]+])(:[0-9]+)?");

  /** A proxy on this machine makes every client look local. */
  private static final Set<String> PROXY_HEADERS =
      Set.of(
          "forwarded",
          "via",
          "x-forwarded-for",
          "x-forwarded-host",
          "x-forwarded-proto",
          "x-real-ip");

  /**
   * @param headers by their names in lower case
   * @param claimed the identities of the connection and of the login
   */
  static User of(
      Map<String, String> headers, List<Identity> claimed, ServerConfig config, String via) {
    boolean trustsLoopback =
        hasSafeHost(headers)
            && Collections.disjoint(headers.keySet(), PROXY_HEADERS)
            && config.tls().clientCertificates() != Need.REQUIRED;
    List<Identity> identities =
        claimed.stream()
            .filter(identity -> trustsLoopback || !AuthConfig.isLoopback(identity))
            .toList();
    return new User(identities, config.auth().roleOf(identities), via);
  }

  /** Returns false if the request may result from DNS rebinding. Browsers always send a host. */
  static boolean hasSafeHost(Map<String, String> headers) {
    return SAFE_HOST.matcher(headers.getOrDefault("host", "localhost")).matches();
  }

  /**
   * Refuses a page of another site, which must not use the address or the certificate of its
   * visitor.
   */
  public static void requireSameSite(Map<String, String> headers) {
    if (isCrossSite(headers)) {
      throw HttpProblem.Code.FORBIDDEN.because(
          "This server does not answer the pages of other sites.");
    }
  }

  private static boolean isCrossSite(Map<String, String> headers) {
    String site = headers.get("sec-fetch-site");
    if (site != null) {
      return site.endsWith("-site");
    }
    // Browsers send that header only to localhost and with TLS.
    String origin = headers.get("origin");
    return origin != null && !origin.endsWith("://" + headers.get("host"));
  }

  /** Returns the IP address; empty if {@link #identities} omits it. */
  public String address() {
    return identities.stream()
        .filter(each -> each.scheme().equals(Identity.IP))
        .map(Identity::id)
        .findFirst()
        .orElse("");
  }

  /** Returns the identities without the address. */
  public List<Identity> verified() {
    return identities.stream()
        .filter(each -> Identity.VERIFIED_SCHEMES.contains(each.scheme()))
        .toList();
  }

  /** Whether an access control list gives this user a permission of {@link Acl}. */
  public boolean may(int permission, List<Acl> acl) {
    return role == UserRole.ADMIN || Access.allows(acl, permission, identities);
  }

  /**
   * Returns the answer to a request that needs a higher role: 401 before a login, and 403 after it.
   */
  public HttpProblem lacks(UserRole needed) {
    String name = needed.name().toLowerCase(Locale.ROOT);
    String rule = "This request needs the role %s (auth.%ss)".formatted(name, name);
    return verified().isEmpty()
        ? HttpProblem.Code.LOGIN_REQUIRED.because(
            "%s. Log in with a token, a password or a certificate.", rule)
        : HttpProblem.Code.FORBIDDEN.because("%s, but the client is %s.", rule, identities);
  }
}
