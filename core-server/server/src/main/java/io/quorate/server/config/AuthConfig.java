package io.quorate.server.config;

import io.quorate.data.Identity;
import java.nio.file.Path;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/** How clients prove their identities, and what each identity may do. */
public record AuthConfig(
    @Setting(
            name = "auth.required",
            value = "off",
            doc =
                "Rejects clients without an identity. Must be on beyond loopback, unless"
                    + " client.tls.auth = required or insecure = yes.")
        boolean required,
    @Setting(
            name = "auth.required.schemes",
            value = "x509, sasl, user",
            doc = "Schemes that satisfy auth.required. Any client can invent a digest identity.")
        List<String> requiredSchemes,
    @Setting(
            name = "auth.open.root",
            value = "off",
            doc =
                "Lets every client change / although auth.required is on. Otherwise a new ensemble"
                    + " reserves / for admins.")
        boolean openRoot,
    @Setting(
            name = "auth.users.file",
            doc =
                "File with the lines that quorate user prints. Changes take effect within seconds.")
        @Nullable Path usersFile,
    @Setting(
            name = "auth.jwt.keys",
            doc = "Public keys (JWKS) for signed tokens. Changes take effect within seconds.")
        @Nullable Path jwtKeys,
    @Setting(name = "auth.jwt.issuer", doc = "Issuer that a signed token must name.")
        @Nullable String jwtIssuer,
    @Setting(
            name = "auth.jwt.audience",
            value = "quorate",
            doc = "Audience that a signed token must name.")
        String jwtAudience,
    @Setting(name = "auth.viewers", doc = "May read metrics and status.") List<Identity> viewers,
    @Setting(
            name = "auth.operators",
            doc = "May also set every quota, and take backups of all data.")
        List<Identity> operators,
    @Setting(name = "auth.admins", doc = "May also access every znode, and change the members.")
        List<Identity> admins,
    @Setting(
            name = "auth.super.digest",
            min = "30",
            doc = "A digest identity with all permissions, as user:BASE64(SHA1(user:password)).")
        @Nullable Secret superDigest,
    @Setting(
            name = "limits.identity.sessions",
            value = "off",
            doc = "Maximum sessions per identity at this server, such as 100; user:batch 10.")
        IdentityLimit sessions,
    @Setting(
            name = "limits.identity.requests",
            value = "off",
            doc = "Requests per second and identity at this server. Further requests wait.")
        IdentityLimit requests,
    @Setting(
            name = "limits.identity.bytes",
            value = "off",
            doc =
                "Bytes of requests and replies per second and identity at this server. Further"
                    + " requests wait.")
        IdentityLimit bytes) {
  /** The identity of a server's own writes. It has all permissions, and no client can prove it. */
  public static final Identity SERVER = new Identity(Identity.SUPER, "server");

  /** Returns whether the server requires an identity that is not among these. */
  public boolean lacksIdentity(List<Identity> identities) {
    if (!required) {
      return false;
    }
    for (Identity identity : identities) {
      if (requiredSchemes.contains(identity.scheme()) || identity.equals(SERVER)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns whether a client may change the members without being an admin. This needs a client on
   * loopback, and a server that neither requires identities nor gives roles to any.
   */
  public boolean trustsLocally(List<Identity> identities) {
    return !required && !hasRoles() && identities.stream().anyMatch(AuthConfig::isLoopback);
  }

  private boolean hasRoles() {
    return superDigest != null || !admins.isEmpty() || !operators.isEmpty() || !viewers.isEmpty();
  }

  /** Returns whether the server requires identities, has users or gives roles. */
  public boolean isConfigured() {
    return required || hasRoles() || usersFile != null || jwtKeys != null;
  }

  /** Returns whether only admins should be able to change the root. */
  public boolean closesRoot() {
    return required && !openRoot;
  }

  /** Returns the highest role of a client with these identities. */
  public UserRole roleOf(List<Identity> identities) {
    if (identities.stream().anyMatch(admins::contains)) {
      return UserRole.ADMIN;
    }
    if (identities.stream().anyMatch(operators::contains)) {
      return UserRole.OPERATOR;
    }
    boolean views =
        identities.stream().anyMatch(each -> viewers.contains(each) || isLoopback(each));
    return views ? UserRole.VIEWER : UserRole.NONE;
  }

  /** Returns whether an identity is an address of this machine. */
  public static boolean isLoopback(Identity identity) {
    return identity.scheme().equals(Identity.IP) && HostPort.isLoopback(identity.id());
  }

  /** Parses {@code scheme:id} of a verified scheme; {@link IllegalArgumentException} otherwise. */
  public static Identity parseIdentity(String text) {
    String[] parts = text.strip().split(":", 2);
    if (parts.length < 2
        || !Identity.VERIFIED_SCHEMES.contains(parts[0])
        || parts[1].isEmpty()
        || parts[1].matches(".*,\\s*(x509|sasl|user):.*")) { // a comma in place of a semicolon
      throw new IllegalArgumentException("not a verified identity");
    }
    // A subject can be written in several ways, for example with blanks after its commas.
    return new Identity(
        parts[0],
        parts[0].equals(Identity.X509) ? new X500Principal(parts[1]).getName() : parts[1]);
  }
}
