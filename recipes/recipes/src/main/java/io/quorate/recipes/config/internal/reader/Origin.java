package io.quorate.recipes.config.internal.reader;

import io.quorate.client.Znode;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.config.internal.format.ConfigZnodes;
import io.quorate.recipes.config.internal.format.Documents;
import io.quorate.recipes.config.internal.protocol.Texts;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Keeps the values that another ensemble lacks. An ensemble that returns with an empty or a wrong
 * volume has a new id, and nobody has deleted these values. Immutable.
 *
 * @param clusterId the id of the ensemble. It stays the old one while a value is kept
 * @param kept the values that exist only in this process, by path
 */
public record Origin(long clusterId, SortedMap<String, Znode> kept) {
  /** The entry of a local copy that has the id. No value has such a name. */
  public static final String ENTRY = ".ensemble";

  /** A copy whose ensemble is in doubt counts as that of another one, so its values are kept. */
  private static final long UNREADABLE_ID = -1;

  public static final Origin UNKNOWN = new Origin(0, Collections.emptySortedMap());

  /** Returns the origin of a local copy, as if all its values were kept. */
  public static Origin ofCopy(Map<String, String> entries, Map<String, byte[]> values) {
    SortedMap<String, Znode> all = new TreeMap<>();
    values.forEach((path, data) -> all.put(path, ConfigZnodes.unstored(data, 0, 0)));
    try {
      return new Origin(Long.parseLong(entries.getOrDefault(ENTRY, "0")), all);
    } catch (NumberFormatException e) {
      return new Origin(UNREADABLE_ID, all);
    }
  }

  /** Adds the id to the entries of a local copy. */
  public Map<String, String> addTo(Map<String, String> entries) {
    Map<String, String> all = new HashMap<>(entries);
    all.put(ENTRY, Long.toString(clusterId));
    return all;
  }

  /**
   * Returns the origin of the next values. A value is kept until the new ensemble has it.
   *
   * @param roots the followed paths
   * @param last the values that this process has from another ensemble
   * @param found the values of the ensemble with this id
   */
  Origin next(long id, Set<String> roots, Map<String, Znode> last, Map<String, Znode> found) {
    SortedMap<String, Znode> missing = new TreeMap<>();
    if (clusterId != 0 && clusterId != id) {
      missing.putAll(kept);
      missing.putAll(last);
      missing.values().removeIf(it -> Documents.dataOf(it) == null);
      missing
          .keySet()
          .removeIf(
              path ->
                  Documents.dataOf(found.get(path)) != null
                      || roots.stream().noneMatch(root -> ZnodePath.isInSubtree(path, root)));
    }
    return new Origin(missing.isEmpty() ? id : clusterId, missing);
  }

  /** Returns the text for the log and the status; empty if nothing is kept. */
  public Optional<String> problem() {
    return kept.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "The servers belong to another ensemble, which lacks %s. This process keeps its last values. Restore the ensemble or store the values again. To drop them, restart the process without its local copy."
                .formatted(Texts.list(kept.keySet())));
  }
}
