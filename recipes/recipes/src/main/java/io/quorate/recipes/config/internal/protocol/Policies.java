package io.quorate.recipes.config.internal.protocol;

import io.quorate.client.Znode;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.Protection;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.UnreadableRecordException;
import io.quorate.recipes.config.Stages;
import io.quorate.recipes.internal.report.Reports;
import io.quorate.recipes.internal.znodes.ZnodeReader;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Finds the policies of configuration, including those that this build cannot read. */
public final class Policies {
  /**
   * A stored policy. It keeps no exception, because a server can list thousands of them.
   *
   * @param stages null if the policy cannot be read
   * @param problem why it cannot be read; otherwise empty
   */
  public record Policy(String path, @Nullable Stages stages, String problem, boolean isNewer) {
    /**
     * Returns the stages.
     *
     * @throws UnreadableRecordException if the policy is damaged or has a newer version
     */
    public Stages require() {
      if (stages == null) {
        throw new UnreadableRecordException(problem, path, isNewer, null);
      }
      return stages;
    }
  }

  private final ZnodeReader tree;
  private final Places places;

  public Policies(ZnodeReader tree) {
    this.tree = tree;
    this.places = new Places(tree.namespace());
  }

  /** Returns the nearest policy at or above a value or a folder. */
  public Optional<Policy> nearest(String path) {
    return places.upwards(path).stream().flatMap(subject -> at(subject).stream()).findFirst();
  }

  /** Returns the policies at and below a value or a folder, by their paths. */
  public SortedMap<String, Policy> below(String root) {
    SortedMap<String, Policy> all = new TreeMap<>();
    collect(places.absolute(root), all);
    return all;
  }

  private void collect(String subject, SortedMap<String, Policy> all) {
    String folder = Protection.ALL.folder(subject);
    tree.prefetch(folder, Integer.MAX_VALUE);
    for (String name : tree.children(folder)) {
      String path = ZnodePath.child(folder, name);
      if (path.equals(Protection.pathOf(subject))) {
        at(subject).ifPresent(policy -> all.put(places.relative(subject), policy));
      } else if (!Attachments.isEntry(path)) {
        collect(ZnodePath.child(subject, name), all);
      }
    }
  }

  private Optional<Policy> at(String subject) {
    String path = Protection.pathOf(subject);
    Znode znode = tree.get(path);
    return znode == null
        ? Optional.empty()
        : Optional.of(tree.once(List.of(Policies.class, path), () -> decode(subject, znode)));
  }

  private Policy decode(String subject, Znode znode) {
    String path = places.shown(subject);
    try {
      return new Policy(path, StoredPolicy.decode(path, Reports.dataOf(znode)), "", false);
    } catch (UnreadableRecordException e) {
      return new Policy(path, null, Texts.of(e), e.isNewer());
    }
  }
}
