package io.quorate.recipes.internal.report;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Subscription;
import io.quorate.client.Znode;
import io.quorate.data.Mirror;
import io.quorate.data.ZnodePath;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.Codec;
import io.quorate.recipes.CodecException;
import io.quorate.recipes.ZnodeChange;
import io.quorate.recipes.ZnodeReader;
import io.quorate.recipes.internal.SubtreeFollower;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Reads the entries of one {@link Mirror}. An entry that cannot be decoded is left out. All
 * subjects are absolute paths, see {@link Mirror#absolute}.
 *
 * @param <T> the type of the entries
 */
public record Reports<T>(Mirror mirror, Codec<T> codec) {
  /** A report with its znode. */
  public record Filed<T>(String path, T value, ZnodeStat stat) {
    /** Returns the session that has written the report. No other session can change it. */
    public long session() {
      return stat.ephemeralOwner();
    }

    public String subject() {
      return Mirror.subjectOf(path);
    }
  }

  /** Hears about the reports that {@link #follow} finds. */
  public interface Listener<T> {
    /**
     * Gets the changes since the last call. The first call has all reports, even if there are none.
     *
     * @param written the new and the changed reports
     * @param gone the last content of the reports that were removed
     */
    void changed(List<Filed<T>> written, List<Filed<T>> gone);
  }

  /** Reads the first {@code max} reports about a subject. */
  public List<Filed<T>> read(ZnodeReader tree, String subject, int max) {
    String folder = mirror.folder(subject);
    tree.prefetch(folder, max);
    return tree
        .page(folder, ZnodePath.HIDDEN_PREFIX, Math.min(max, QuorateClient.PAGE_MAX))
        .stream()
        .map(name -> ZnodePath.child(folder, name))
        .filter(Mirror::isEntry)
        .flatMap(path -> decode(path, tree.get(path)).stream())
        .toList();
  }

  /** Reads the reports about a subject and about all paths below it. */
  public List<Filed<T>> readBelow(ZnodeReader tree, String subject) {
    String folder = mirror.folder(subject);
    tree.prefetch(folder, Integer.MAX_VALUE);
    List<Filed<T>> found = new ArrayList<>();
    for (String name : tree.children(folder)) {
      String path = ZnodePath.child(folder, name);
      if (Mirror.isEntry(path)) {
        decode(path, tree.get(path)).ifPresent(found::add);
      } else {
        found.addAll(readBelow(tree, ZnodePath.child(subject, name)));
      }
    }
    return found;
  }

  /**
   * Follows the readable reports about exactly these subjects. The cost of a change does not depend
   * on the number of reports.
   *
   * @param executor runs the calls one after another
   */
  public Subscription follow(
      QuorateClient client, Collection<String> subjects, Executor executor, Listener<T> listener) {
    List<String> folders = subjects.stream().map(mirror::folder).distinct().sorted().toList();
    Map<String, Filed<T>> known = new HashMap<>();
    SubtreeFollower.Owner owner =
        new SubtreeFollower.Owner() {
          @Override
          public void changed(long zxid, Map<String, Znode> all, List<ZnodeChange> changes) {
            List<Filed<T>> written = new ArrayList<>();
            List<Filed<T>> gone = new ArrayList<>();
            for (ZnodeChange change : changes) {
              Filed<T> was = known.remove(change.path());
              Filed<T> now = decode(change.path(), change.now()).orElse(null);
              if (was != null && (now == null || now.session() != was.session())) {
                gone.add(was);
              }
              if (now != null) {
                known.put(now.path(), now);
                written.add(now);
              }
            }
            listener.changed(written, gone);
          }

          @Override
          public void refused(String path, @Nullable QuorateException refusal) {}

          @Override
          public boolean acceptsUnreadableRoots() {
            return true;
          }

          @Override
          public boolean needsOldData() {
            return false;
          }
        };
    SubtreeFollower follower = new SubtreeFollower(client, folders, executor, owner);
    follower.start(1);
    return follower::close;
  }

  private Optional<Filed<T>> decode(String path, @Nullable Znode znode) {
    byte[] data = znode == null ? null : znode.data();
    if (znode == null || data == null) {
      return Optional.empty();
    }
    try {
      return Optional.of(new Filed<>(path, codec.decode(data), znode.stat()));
    } catch (CodecException e) {
      return Optional.empty();
    }
  }
}
