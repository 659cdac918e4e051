package io.quorate.server.tree;

import io.quorate.data.Acl;
import java.util.List;

/**
 * Access control list and lifetime of a znode. Most znodes have the {@link #USUAL} ones.
 *
 * @param acl valid and without {@code auth}
 * @param aversion number of changes of the list
 * @param ttlMillis time to live since the last change of data; 0 for none. For an ephemeral znode
 *     it begins when the session expires
 * @param expiresAtMillis log time from which on the znode is deleted when it has no children; 0 for
 *     never
 * @param expiryMillis how long before that time the expiry was set
 * @param container whether the znode is deleted some time after its last child
 */
public record ZnodeTerms(
    List<Acl> acl,
    int aversion,
    long ttlMillis,
    long expiresAtMillis,
    long expiryMillis,
    boolean container) {
  /** The open access control list, and no end. */
  public static final ZnodeTerms USUAL = new ZnodeTerms(Acl.OPEN, 0, 0, 0, 0, false);

  /** Whether the znode has a time to live or an expiry, or is a container. */
  public boolean hasLifetime() {
    return ttlMillis != 0 || expiresAtMillis != 0 || container;
  }

  public ZnodeTerms withAcl(List<Acl> newAcl, int newAversion) {
    return new ZnodeTerms(newAcl, newAversion, ttlMillis, expiresAtMillis, expiryMillis, container);
  }

  public ZnodeTerms withExpiry(long atMillis, long afterMillis) {
    return new ZnodeTerms(acl, aversion, ttlMillis, atMillis, afterMillis, container);
  }

  /** The earlier end of the expiry and the time to live, as log time; 0 for never. */
  static long dueMillis(long expiresAtMillis, long ttlMillis, long mtimeMillis) {
    if (ttlMillis == 0) {
      return expiresAtMillis;
    }
    long end = mtimeMillis + ttlMillis;
    if (end < mtimeMillis) {
      end = Long.MAX_VALUE;
    }
    return expiresAtMillis == 0 ? end : Math.min(end, expiresAtMillis);
  }
}
