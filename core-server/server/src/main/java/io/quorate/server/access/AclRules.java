package io.quorate.server.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.server.base.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides which access control lists a client may set. The rules are those of ZooKeeper, and belong
 * to the state machine. An import may contain other lists, which {@link Access} accepts.
 */
public final class AclRules {
  /** Size of one list as stored: its text in UTF-8, and {@link #ENTRY_BYTES} for each entry. */
  public static final int BYTES_MAX = 64 << 10;

  private static final int ENTRY_BYTES = 12;

  private AclRules() {}

  /**
   * Returns the list to store for a given one: without duplicates, and with the client's
   * authenticated identities in place of {@code auth}.
   *
   * @return null if the list is empty, larger than {@link #BYTES_MAX}, or has an entry whose scheme
   *     is unknown or does not allow the id
   */
  public static @Nullable List<Acl> toStore(List<Acl> given, List<Identity> identities) {
    if (given.isEmpty()) {
      return null;
    }
    if (given.equals(Acl.OPEN)) {
      return Acl.OPEN;
    }
    List<Acl> stored = new ArrayList<>();
    Set<Acl> seen = new TreeSet<>(AclRules::compare);
    Set<Integer> expandedPermissions = new TreeSet<>();
    long bytes = 0;
    for (Acl entry : given) {
      if (isAuth(entry) && !expandedPermissions.add(entry.permissions())) {
        continue;
      }
      List<Acl> expanded = expanded(entry, identities);
      if (expanded.isEmpty()) {
        return null;
      }
      for (Acl one : expanded) {
        if (seen.add(one)) {
          stored.add(one);
          bytes += bytes(one);
        }
      }
      if (bytes > BYTES_MAX) {
        return null;
      }
    }
    return List.copyOf(stored);
  }

  /**
   * Returns the position of the first invalid entry of a list that {@link #toStore} refuses,
   * starting at 1; 0 if the list is empty or too large.
   */
  public static int firstNotValid(List<Acl> given, List<Identity> identities) {
    boolean hasCreator = !expanded(Acl.CREATOR_ALL.get(0), identities).isEmpty();
    int place = 0;
    for (Acl entry : given) {
      place++;
      if (isAuth(entry) ? !hasCreator : !isValid(entry.identity())) {
        return place;
      }
    }
    return 0;
  }

  private static int compare(Acl a, Acl b) {
    int order = Access.compare(a.identity(), b.identity());
    return order != 0 ? order : Integer.compare(a.permissions(), b.permissions());
  }

  private static boolean isAuth(Acl entry) {
    return entry.identity().scheme().equals(Identity.AUTH);
  }

  /** The entries to store for a given one; none if it is not valid. */
  private static List<Acl> expanded(Acl entry, List<Identity> identities) {
    if (!isAuth(entry)) {
      return isValid(entry.identity()) ? List.of(entry) : List.of();
    }
    List<Acl> expanded = new ArrayList<>();
    for (Identity identity : identities) {
      // An address authenticates nobody.
      if (identity.scheme().equals(Identity.DIGEST)
          || Identity.VERIFIED_SCHEMES.contains(identity.scheme())) {
        expanded.add(new Acl(entry.permissions(), identity));
      }
    }
    return expanded;
  }

  /** Returns whether a list may store this identity. The scheme {@code auth} is never stored. */
  public static boolean isValid(Identity identity) {
    String id = identity.id();
    if (!ByteWriter.isWellFormed(id)) {
      return false;
    }
    return switch (identity.scheme()) {
      case Identity.WORLD -> identity.equals(Identity.ANYONE);
      case Identity.DIGEST -> isDigest(id);
      case Identity.IP -> IpPrefix.parse(id) != null;
      // The JDK's parser of names is stricter, but it may differ between servers.
      case Identity.X509 -> id.isEmpty() || id.indexOf('=') > 0;
      case Identity.SASL -> isPrincipal(id);
      case Identity.USER -> !id.isEmpty();
      default -> false;
    };
  }

  /** Any name without a realm, or {@code name@REALM}, or {@code name/host@REALM}. */
  private static boolean isPrincipal(String id) {
    int at = id.indexOf('@');
    int slash = id.indexOf('/');
    return at < 0 || (at == id.lastIndexOf('@') && slash == id.lastIndexOf('/') && slash < at);
  }

  /** Two parts around a colon. As in ZooKeeper, more colons may follow the second part. */
  private static boolean isDigest(String id) {
    int end = id.length();
    while (end > 0 && id.charAt(end - 1) == ':') {
      end--;
    }
    int colon = id.indexOf(':');
    return colon >= 0 && colon < end && id.lastIndexOf(':', end - 1) == colon;
  }

  private static int bytes(Acl entry) {
    Identity identity = entry.identity();
    return ENTRY_BYTES + identity.scheme().length() + identity.id().getBytes(UTF_8).length;
  }
}
