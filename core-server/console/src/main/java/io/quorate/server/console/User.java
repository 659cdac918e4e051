package io.quorate.server.console;

import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.server.access.Access;
import io.quorate.server.admin.WebConsole;
import io.quorate.server.config.AuthConfig;
import io.quorate.server.config.Need;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.UserRole;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The person at a browser.
 *
 * @param identities the address of the browser, and what its certificate and its login prove. It
 *     omits a loopback address if the request has a proxy header or a foreign host name, or if
 *     client certificates are required
 */
record User(List<Identity> identities, UserRole role, boolean mayView, boolean mayEdit) {
  /** Another site can point its own name to this server (DNS rebinding), but not these names. */
  private static final Pattern SAFE_HOST =
      Pattern.compile("(localhost|[0-9.]+|\\[[0-9a-fA-F:.]+])(:[0-9]+)?");

  /** A proxy on this machine makes every browser look local. */
  private static final Set<String> PROXY_HEADERS =
      Set.of(
          "forwarded",
          "via",
          "x-forwarded-for",
          "x-forwarded-host",
          "x-forwarded-proto",
          "x-real-ip");

  static User of(WebConsole.Request request, ServerConfig config) {
    AuthConfig auth = config.auth();
    boolean trustsLoopback =
        SAFE_HOST.matcher(request.headers().getOrDefault("host", "")).matches()
            && Collections.disjoint(request.headers().keySet(), PROXY_HEADERS)
            && config.tls().clientCertificates() != Need.REQUIRED;
    List<Identity> identities =
        request.identities().stream()
            .filter(identity -> trustsLoopback || !AuthConfig.isLoopback(identity))
            .toList();
    UserRole role = auth.roleOf(identities);
    boolean mayView = role.includes(UserRole.VIEWER) && !auth.lacksIdentity(identities);
    boolean mayEdit = role.includes(UserRole.OPERATOR) || auth.trustsLocally(identities);
    return new User(identities, role, mayView, mayView && mayEdit);
  }

  private static boolean isVerified(Identity identity) {
    return Identity.VERIFIED_SCHEMES.contains(identity.scheme());
  }

  /** Returns the IP address; empty if {@link #identities} omits it. */
  String address() {
    return identities.stream()
        .filter(each -> each.scheme().equals(Identity.IP))
        .map(Identity::id)
        .findFirst()
        .orElse("");
  }

  /** Returns the identities without the address. */
  List<Identity> verified() {
    return identities.stream().filter(User::isVerified).toList();
  }

  /** Whether an access control list gives this user a permission of {@link Acl}. */
  boolean may(int permission, List<Acl> acl) {
    return role == UserRole.ADMIN || Access.allows(acl, permission, identities);
  }
}
