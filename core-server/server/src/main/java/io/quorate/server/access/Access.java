package io.quorate.server.access;

import io.quorate.data.Acl;
import io.quorate.data.Identity;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides whether a client may access a znode.
 *
 * <p>An identity of the scheme {@code super} has all permissions. Otherwise an entry of the access
 * control list must grant the permission and match an identity. {@code world} matches everybody,
 * {@code ip} compares the bits of its prefix, and all other schemes compare the whole id.
 */
public final class Access {
  /** As in ZooKeeper, this user matches every entry of the scheme {@code sasl}. */
  private static final Identity SASL_SUPER = new Identity(Identity.SASL, "super");

  /** Up to this size, comparing each entry with each identity is fastest. */
  private static final int FEW = 8;

  private Access() {}

  /**
   * @param acl as stored
   * @param permission a constant of {@link Acl}, or a sum of constants of which one is enough
   */
  public static boolean allows(List<Acl> acl, int permission, List<Identity> identities) {
    if (acl == Acl.OPEN && acl.get(0).allows(permission)) {
      return true; // a multi may ask 30,000 times, for a client with hundreds of identities
    }
    for (Identity identity : identities) {
      if (identity.scheme().equals(Identity.SUPER)) {
        return true;
      }
    }
    Set<Identity> digests = Set.of();
    List<Identity> others = identities;
    if (identities.size() > FEW && acl.size() > FEW) { // a client can invent hundreds of digests
      digests = new TreeSet<>(Access::compare);
      others = new ArrayList<>();
      for (Identity identity : identities) {
        (identity.scheme().equals(Identity.DIGEST) ? digests : others).add(identity);
      }
    }
    for (Acl entry : acl) {
      Identity wanted = entry.identity();
      if (entry.allows(permission)
          && (wanted.equals(Identity.ANYONE)
              || (wanted.scheme().equals(Identity.DIGEST) && digests.contains(wanted))
              || matchesAny(wanted, others))) {
        return true;
      }
    }
    return false;
  }

  /**
   * Orders identities. A hash set would be slow for ids that a client makes collide. A chain of
   * {@code Comparator.comparing} would take most of the time of a write with a large list.
   */
  static int compare(Identity a, Identity b) {
    int order = a.id().compareTo(b.id());
    return order != 0 ? order : a.scheme().compareTo(b.scheme());
  }

  /** Whether a list gives every client a permission other than READ. */
  public static boolean isOpenToChanges(List<Acl> acl) {
    return allows(acl, Acl.ALL & ~Acl.READ, List.of());
  }

  /** The list as a client without ADMIN sees it. */
  public static List<Acl> masked(List<Acl> acl) {
    return acl.stream()
        .map(entry -> new Acl(entry.permissions(), entry.identity().masked()))
        .toList();
  }

  private static boolean matchesAny(Identity wanted, List<Identity> identities) {
    for (Identity identity : identities) {
      if (identity.scheme().equals(wanted.scheme()) && matches(wanted, identity)) {
        return true;
      }
    }
    return false;
  }

  private static boolean matches(Identity wanted, Identity found) {
    if (!wanted.scheme().equals(Identity.IP)) {
      return wanted.id().equals(found.id()) || found.equals(SASL_SUPER);
    }
    IpPrefix prefix = IpPrefix.parse(wanted.id());
    return prefix != null && prefix.covers(found.id());
  }
}
