package io.quorate.recipes.internal.report;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Subscription;
import io.quorate.client.Znode;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.Mirror;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.Codec;
import io.quorate.recipes.CodecException;
import io.quorate.recipes.ZnodeChange;
import io.quorate.recipes.internal.SubtreeFollower;
import io.quorate.recipes.internal.ZnodeReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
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
   * Follows the readable reports about exactly this subject. It decodes only those that change.
   *
   * @param executor runs the calls one after another
   * @param listener gets all reports, first even if there are none, and then after each change
   */
  public Subscription follow(
      QuorateClient client, String subject, Executor executor, Consumer<List<Filed<T>>> listener) {
    Map<String, Filed<T>> known = new TreeMap<>();
    SubtreeFollower.Owner owner =
        new SubtreeFollower.Owner() {
          @Override
          public void changed(long zxid, Map<String, Znode> all, List<ZnodeChange> changes) {
            for (ZnodeChange change : changes) {
              known.compute(change.path(), (path, old) -> decode(path, change.now()).orElse(null));
            }
            listener.accept(List.copyOf(known.values()));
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
    SubtreeFollower follower =
        new SubtreeFollower(client, List.of(mirror.folder(subject)), executor, owner);
    follower.start(1);
    return follower::close;
  }

  private Optional<Filed<T>> decode(String path, @Nullable Znode znode) {
    return Optional.ofNullable(znode)
        .flatMap(it -> decode(codec, it.data()).map(value -> new Filed<>(path, value, it.stat())));
  }

  /** Returns empty for missing data, and for invalid data of another client. */
  public static <V> Optional<V> decode(Codec<V> codec, byte @Nullable [] data) {
    try {
      return Optional.ofNullable(data).map(codec::decode);
    } catch (CodecException e) {
      return Optional.empty();
    }
  }
}
