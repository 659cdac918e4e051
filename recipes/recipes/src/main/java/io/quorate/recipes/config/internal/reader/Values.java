package io.quorate.recipes.config.internal.reader;

import io.quorate.client.Znode;
import java.util.Map;
import java.util.Set;

/**
 * The followed znodes at one moment, by path. Nothing is decrypted. Do not change the contents.
 *
 * @param zxid the last transaction that they include
 * @param roots the followed paths, whether they exist or not
 * @param znodes the stored znodes, including folders, with the changes of the candidate
 * @param stored the same without these changes
 * @param proposed the paths that the candidate creates, changes or deletes
 * @param refused the reason for each path that this client may not read
 * @param origin the ensemble of the stored values
 */
public record Values(
    long zxid,
    Set<String> roots,
    Map<String, Znode> znodes,
    Map<String, Znode> stored,
    Set<String> proposed,
    Map<String, String> refused,
    Origin origin) {

  /** Returns whether some of the values are not stored. */
  public boolean isCandidate() {
    return !proposed.isEmpty();
  }

  public Values withoutCandidate() {
    return new Values(zxid, roots, stored, stored, Set.of(), refused, origin);
  }
}
