package io.quorate.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.Predicate;

/**
 * A user or an address that can have permissions, for example {@code ip:10.0.0.7}, {@code
 * digest:ann:<hash>} or {@code world:anyone}.
 *
 * <p>A client has the identity of its address, of its certificate, of its login, and of each
 * accepted credential.
 *
 * @param scheme one of the constants of this class
 * @param id the identity within this scheme
 */
public record Identity(String scheme, String id) {
  /** The scheme of {@link #ANYONE}. */
  public static final String WORLD = "world";

  /** Stands for the identities with which the client has authenticated. The server replaces it. */
  public static final String AUTH = "auth";

  /** A user with a password. The id is {@code user:base64(SHA1(user:password))}. */
  public static final String DIGEST = "digest";

  /** An IP address. Access control lists can also contain a range such as {@code 10.0.0.0/8}. */
  public static final String IP = "ip";

  /** A client with a certificate. The id is its subject, for example {@code CN=billing,O=Shop}. */
  public static final String X509 = "x509";

  /** A ZooKeeper client after a SASL login. The id is its user name or Kerberos principal. */
  public static final String SASL = "sasl";

  /** A native client after a login with a password or a token. The id is its user name. */
  public static final String USER = "user";

  /** The super user, who has all permissions. Access control lists cannot contain it. */
  public static final String SUPER = "super";

  /** Every client. */
  public static final Identity ANYONE = new Identity(WORLD, "anyone");

  /** The schemes whose identities a server verifies. Any client can invent a digest identity. */
  public static final List<String> VERIFIED_SCHEMES = List.of(X509, SASL, USER);

  /** The longest result of {@link #authorOf}. */
  public static final int AUTHOR_CHARS_MAX = 256;

  private static final int AUTHOR_NAMES_MAX = 4;
  private static final String HIDDEN = "x";

  /**
   * {@return the digest identity of a user with this password}
   *
   * @param user the user name
   * @param password the password in plain text
   */
  public static Identity digest(String user, String password) {
    return digest((user + ":" + password).getBytes(UTF_8));
  }

  /**
   * {@return the digest identity for a credential}
   *
   * <p>The result is the same as in ZooKeeper, because existing access control lists contain it.
   * Bytes that are not valid UTF-8 therefore count as {@code U+FFFD}.
   *
   * @param credential {@code user:password}, or only a user name
   */
  public static Identity digest(byte[] credential) {
    String text = new String(credential, UTF_8);
    int colon = text.indexOf(':');
    String user = colon < 0 ? text : text.substring(0, colon);
    try {
      byte[] hash = MessageDigest.getInstance("SHA-1").digest(text.getBytes(UTF_8));
      return new Identity(DIGEST, user + ":" + Base64.getEncoder().encodeToString(hash));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-1", e);
    }
  }

  /**
   * {@return the name that Quorate records for the author of a change} Without a verified identity,
   * it begins with {@code unauthenticated}.
   *
   * @param identities the identities of the client
   */
  public static String authorOf(List<Identity> identities) {
    // The history stores this text, so another result needs a new version of the state machine.
    String verified = names(identities, each -> VERIFIED_SCHEMES.contains(each.scheme()));
    if (verified.isEmpty()) {
      verified = names(identities, each -> each.scheme().equals(SUPER));
    }
    String author =
        verified.isEmpty()
            ? ("unauthenticated " + names(identities, Identity::isClaim)).strip()
            : verified;
    return author.substring(0, Math.min(author.length(), AUTHOR_CHARS_MAX));
  }

  private static boolean isClaim(Identity identity) {
    // A credential without a colon is its own name, and may be a password.
    return identity.scheme().equals(IP)
        || (identity.scheme().equals(DIGEST)
            && !digest(identity.id().split(":", 2)[0].getBytes(UTF_8)).equals(identity));
  }

  private static String names(List<Identity> identities, Predicate<Identity> filter) {
    List<String> names = new ArrayList<>();
    for (Identity identity : identities) {
      if (names.size() < AUTHOR_NAMES_MAX && filter.test(identity)) {
        names.add(identity.toString());
      }
    }
    return String.join(", ", names);
  }

  /** {@return a copy in which an {@code x} replaces the hash of a digest identity} */
  public Identity masked() {
    if (scheme.equals(AUTH)) {
      return new Identity(AUTH, ""); // users of ZooKeeper's shell often write a password there
    }
    int colon = id.indexOf(':');
    return scheme.equals(DIGEST) && colon >= 0
        ? new Identity(scheme, id.substring(0, colon + 1) + HIDDEN)
        : this;
  }

  /** {@return {@code scheme:id} with the hash, which should not be in a log} */
  public String text() {
    return scheme + ":" + id;
  }

  /** Returns {@code scheme:id} without the hash. */
  @Override
  public String toString() {
    return masked().text();
  }
}
