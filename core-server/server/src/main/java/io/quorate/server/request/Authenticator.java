package io.quorate.server.request;

import io.quorate.data.Identity;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.server.config.AuthConfig;
import io.quorate.server.config.Secret;
import io.quorate.server.config.UserRole;
import io.quorate.server.statemachine.Requester;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Determines the identities of a connection: its address, those that its transport has verified,
 * its digest identities, and the marks of its role.
 *
 * <p>A client proves a digest identity with any name and password, and the access control lists
 * contain the hashes. Credentials are not passed on to other classes.
 */
final class Authenticator {
  /** Characters of all identities of a connection, which are written to the log with each write. */
  static final int IDENTITY_CHARS_MAX = 16 << 10;

  static final Identity SUPER = new Identity(Identity.SUPER, "");

  private final AuthConfig config;

  Authenticator(AuthConfig config) {
    this.config = config;
  }

  /** Returns the identities of a new connection. */
  static List<Identity> atFirst(ClientConnection connection) {
    String address = connection.hostAddress();
    List<Identity> identities = new ArrayList<>();
    if (!address.isEmpty()) {
      identities.add(new Identity(Identity.IP, address));
    }
    if (connection.skipsAcl()) {
      identities.add(ClientConnection.SKIP_ACL);
    }
    return List.copyOf(identities);
  }

  /** Adds the identities that the transport has verified. */
  void addVerified(ClientState connection) {
    add(connection, connection.client().verifiedIdentities());
  }

  /** Adds the identity that a message proves, if any. */
  void add(ClientState connection, ClientMessage.Auth auth) {
    if (auth.scheme().equals(Identity.DIGEST)) {
      add(connection, List.of(Identity.digest(auth.credential())));
    } else {
      addVerified(connection);
    }
  }

  private void add(ClientState connection, List<Identity> proven) {
    if (connection.identities().containsAll(proven)) {
      return;
    }
    Set<Identity> after = new LinkedHashSet<>(connection.identities());
    after.addAll(proven);
    UserRole role = config.roleOf(proven);
    if (role == UserRole.ADMIN || proven.stream().anyMatch(this::isSuperDigest)) {
      after.add(SUPER);
    } else if (role == UserRole.OPERATOR) {
      after.add(Requester.OPERATOR);
    }
    if (after.stream().mapToInt(identity -> identity.text().length()).sum() <= IDENTITY_CHARS_MAX) {
      connection.setIdentities(List.copyOf(after));
    }
  }

  private boolean isSuperDigest(Identity identity) {
    Secret superDigest = config.superDigest();
    return superDigest != null
        && identity.scheme().equals(Identity.DIGEST)
        && superDigest.equals(Secret.of(identity.id()));
  }

  /** Returns whether the message was accepted, given the identities after it. */
  static boolean isAccepted(ClientMessage.Auth auth, List<Identity> after) {
    if (auth.scheme().equals(Identity.DIGEST)) {
      return after.contains(Identity.digest(auth.credential()));
    }
    return Identity.VERIFIED_SCHEMES.contains(auth.scheme())
        && after.stream().anyMatch(identity -> identity.scheme().equals(auth.scheme()));
  }

  /** Returns whether this server requires an identity that the client does not have. */
  boolean lacksIdentity(ClientState connection) {
    return config.lacksIdentity(connection.identities());
  }

  /** Returns whether a client needs a session to prove the required identity. */
  boolean provesIdentityLater(ClientState connection) {
    return connection.client().logsInLate() || config.requiredSchemes().contains(Identity.DIGEST);
  }

  /** Explains the refusal of a client that lacks an identity. */
  String requirement() {
    return "this server requires an identity (%s), but the client has none"
        .formatted(String.join(" or ", config.requiredSchemes()));
  }
}
