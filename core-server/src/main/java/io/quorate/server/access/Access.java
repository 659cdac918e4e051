package io.quorate.server.access;

import io.quorate.data.Acl;
import io.quorate.data.Identity;
import java.util.List;

/**
 * Decides whether a caller may access a znode.
 *
 * <p>An identity of the scheme {@code super} has all permissions. Otherwise an entry of the access
 * control list must grant the permission and match an identity. {@code world} matches everybody,
 * {@code ip} compares the bits of its prefix, and all other schemes compare the whole id.
 */
public final class Access {
  /** As in ZooKeeper, this user matches every entry of the scheme {@code sasl}. */
  private static final Identity SASL_SUPER = new Identity(Identity.SASL, "super");

  private Access() {}

  /**
   * @param acl as stored
   * @param permission a constant of {@link Acl}, or a sum of constants of which one is enough
   */
  public static boolean allows(List<Acl> acl, int permission, List<Identity> identities) {
    for (Acl entry : acl) {
      if (entry.allows(permission) && entry.identity().equals(Identity.ANYONE)) {
        return true;
      }
    }
    for (Identity identity : identities) {
      if (identity.scheme().equals(Identity.SUPER)) {
        return true;
      }
    }
    for (Acl entry : acl) {
      if (entry.allows(permission) && matchesAny(entry.identity(), identities)) {
        return true;
      }
    }
    return false;
  }

  /** Whether a list gives every client a permission other than READ. */
  public static boolean isOpenToChanges(List<Acl> acl) {
    return allows(acl, Acl.ALL & ~Acl.READ, List.of());
  }

  /** The list as a caller without ADMIN sees it. */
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
