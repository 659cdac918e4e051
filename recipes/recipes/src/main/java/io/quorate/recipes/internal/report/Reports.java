package io.quorate.recipes.internal.report;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Subscription;
import io.quorate.client.Znode;
import io.quorate.data.ZnodePath;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.Codec;
import io.quorate.recipes.CodecException;
import io.quorate.recipes.ZnodeChange;
import io.quorate.recipes.ZnodeReader;
import io.quorate.recipes.internal.RecipePaths;
import io.quorate.recipes.internal.SubtreeFollower;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The reports about one subject. A report that cannot be decoded is left out.
 *
 * @param <T> the type of the reports
 * @param folder the znode above the reports
 */
public record Reports<T>(String folder, Codec<T> codec) {
  private static final int BYTES_MAX = 64 << 10;

  /** Enough for 10,000 reports. Other clients must not be able to fill the heap of a reader. */
  private static final int FOLLOWED_BYTES_MAX = 4 << 20;

  /** Returns the folder for a root: {@code /shop/.reports/services} for {@code /shop/services}. */
  public static String folderBeside(String root) {
    return root.equals(ZnodePath.ROOT)
        ? ZnodePath.child(root, RecipePaths.REPORTS)
        : ZnodePath.child(
            ZnodePath.child(ZnodePath.parent(root), RecipePaths.REPORTS), ZnodePath.name(root));
  }

  /** A report, and the stat of its znode. */
  public record Filed<T>(T value, ZnodeStat stat) {}

  /** Reads the first {@code max} reports. */
  public List<Filed<T>> read(ZnodeReader tree, int max) {
    tree.prefetch(folder, max);
    return tree.page(folder, "", max).stream()
        .flatMap(name -> decode(tree.get(ZnodePath.child(folder, name))).stream())
        .toList();
  }

  /**
   * Calls a listener with all readable reports, now and after each change.
   *
   * @param executor runs the calls one after another
   */
  public Subscription follow(QuorateClient client, Executor executor, Consumer<List<T>> listener) {
    Map<String, T> known = new TreeMap<>();
    SubtreeFollower.Owner owner =
        new SubtreeFollower.Owner() {
          @Override
          public void changed(long zxid, Map<String, Znode> all, List<ZnodeChange> changes) {
            for (ZnodeChange change : changes) {
              known.remove(change.path());
              decode(change.now()).ifPresent(filed -> known.put(change.path(), filed.value()));
            }
            listener.accept(List.copyOf(known.values()));
          }

          @Override
          public void refused(String path, @Nullable QuorateException refusal) {
            if (refusal != null && path.equals(folder)) {
              listener.accept(List.copyOf(known.values()));
            }
          }
        };
    SubtreeFollower follower = new SubtreeFollower(client, folder, executor, owner);
    follower.start(1, FOLLOWED_BYTES_MAX);
    return follower::close;
  }

  private Optional<Filed<T>> decode(@Nullable Znode znode) {
    byte[] data = znode == null ? null : znode.data();
    if (znode == null
        || data == null
        || data.length > BYTES_MAX
        || znode.stat().ephemeralOwner() == 0) {
      return Optional.empty();
    }
    try {
      return Optional.of(new Filed<>(codec.decode(data), znode.stat()));
    } catch (CodecException e) {
      return Optional.empty();
    }
  }
}
