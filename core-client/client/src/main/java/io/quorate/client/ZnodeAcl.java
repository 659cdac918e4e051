package io.quorate.client;

import io.quorate.data.Acl;
import io.quorate.data.ZnodeStat;
import java.util.List;

/**
 * The access control list of a znode.
 *
 * @param acl the entries without duplicates; without {@link Acl#ADMIN}, the hashes of digest
 *     identities are masked
 * @param stat the stat of the znode; {@link QuorateClient#setAcl(String, List, int)} compares its
 *     {@code aversion}
 */
public record ZnodeAcl(List<Acl> acl, ZnodeStat stat) {
  /**
   * Copies the list.
   *
   * @param acl the entries without duplicates; without {@link Acl#ADMIN}, the hashes of digest
   *     identities are masked
   * @param stat the stat of the znode; {@link QuorateClient#setAcl(String, List, int)} compares its
   *     {@code aversion}
   */
  public ZnodeAcl {
    acl = List.copyOf(acl);
  }
}
