package io.quorate.server.console;

import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.discovery.internal.Callers;
import io.quorate.recipes.discovery.internal.InstanceLimits;
import io.quorate.recipes.discovery.internal.ServiceZnodes;
import io.quorate.recipes.group.internal.Division;
import io.quorate.recipes.internal.report.Topics;
import io.quorate.recipes.job.internal.JobZnodes;
import io.quorate.recipes.lock.internal.LockQueue;
import io.quorate.recipes.queue.internal.QueueReader;
import io.quorate.server.tree.SystemPaths;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Recognizes recipes in the tree. The recipes read their own znodes. */
record RecipeFinder(ReadableTree tree) {
  static final String UNREADABLE = "Znodes that you may not read were skipped.";

  private static final int CONFIGS_PER_FOLDER_MAX = 1_000;
  private static final int INTERNAL_NAMES_MAX = 3;

  /**
   * Reports each recipe at a wanted path. In a folder of leaves, it reads only the names.
   *
   * @return sentences that say where recipes may be missing
   */
  Set<String> find(Predicate<String> wanted, BiConsumer<RecipeKind, String> found) {
    Set<String> gaps = new LinkedHashSet<>();
    ConfigValues configs = new ConfigValues(tree);
    Set<String> services = new HashSet<>();
    BiConsumer<RecipeKind, String> report =
        (kind, path) -> {
          tree.budget().spend(path.length());
          if (kind != RecipeKind.SERVICE || services.add(path)) {
            found.accept(kind, path);
          }
        };
    tree.walk(
        ZnodePath.ROOT,
        (path, znode) -> {
          if (znode.childCount() == 0) {
            return false;
          }
          if (path.length() > ReadableTree.PATH_CHARS_MAX) {
            gaps.add("Very long paths were skipped.");
            return false;
          }
          if (ZnodePath.isHidden(path) || QueueReader.isFolder(tree, path)) {
            return false;
          }
          if (configs.mayBeIn(path)) {
            tree.page(path, "", CONFIGS_PER_FOLDER_MAX).stream()
                .map(name -> ZnodePath.child(path, name))
                .filter(wanted.and(configs::isAt))
                .forEach(config -> report.accept(RecipeKind.CONFIG, config));
            if (znode.childCount() > CONFIGS_PER_FOLDER_MAX) {
              gaps.add(
                  "Only the first %d configurations of a folder were read."
                      .formatted(CONFIGS_PER_FOLDER_MAX));
            }
          }
          RecipeKind kind = wanted.test(path) ? ofFolder(path) : null;
          if (kind != null) {
            report.accept(kind, path);
          }
          boolean holdsServices = isService(ZnodePath.child(path, "any"));
          if (holdsServices) {
            tree.children(path).stream()
                .map(name -> ZnodePath.child(path, name))
                .filter(service -> isEmptyService(service) && wanted.test(service))
                .forEach(service -> report.accept(RecipeKind.SERVICE, service));
          }
          return znode.descendants() > znode.childCount();
        });
    findCalled(
        service -> {
          if (wanted.test(service)) {
            report.accept(RecipeKind.SERVICE, service);
          }
        });
    if (tree.refusals().get() > 0) {
      gaps.add(UNREADABLE);
    }
    return gaps;
  }

  /** Finds the services that have callers. */
  void findCalled(Consumer<String> found) {
    tree.walk(
        Topics.CALLERS.folder(ZnodePath.ROOT),
        (folder, znode) -> {
          if (!Attachments.isEntry(folder) && isCalled(Attachments.subjectOf(folder))) {
            found.accept(Attachments.subjectOf(folder));
          }
          return znode.descendants() > znode.childCount();
        });
  }

  private boolean isCalled(String path) {
    return !path.equals(ZnodePath.ROOT) && Callers.exist(tree, path);
  }

  /** Returns null if the znode is no recipe. */
  @Nullable RecipeKind kindAt(String path) {
    if (ZnodePath.isHidden(path) || QueueReader.isFolder(tree, path)) {
      return null;
    }
    RecipeKind kind = isCalled(path) || isEmptyService(path) ? RecipeKind.SERVICE : ofFolder(path);
    return kind == null && new ConfigValues(tree).isAt(path) ? RecipeKind.CONFIG : kind;
  }

  static RecipeKind kindOf(LockQueue.Kind kind) {
    return kind == LockQueue.Kind.ELECTION ? RecipeKind.ELECTION : RecipeKind.LOCK;
  }

  private @Nullable RecipeKind ofFolder(String path) {
    if (JobZnodes.isAt(tree, path)) {
      return RecipeKind.JOB;
    }
    if (QueueReader.isAt(tree, path)) {
      return RecipeKind.QUEUE;
    }
    if (Division.isAt(tree, path)) {
      return RecipeKind.PARTITIONER;
    }
    if (LockQueue.isAt(tree, path)) {
      return kindOf(LockQueue.inspect(tree, path).kind());
    }
    return !path.equals(ZnodePath.ROOT) && ServiceZnodes.isAt(tree, path)
        ? RecipeKind.SERVICE
        : null;
  }

  /** A service that has lost its last instance must not vanish from the console. */
  private boolean isEmptyService(String path) {
    boolean isCandidate = path.length() <= ReadableTree.PATH_CHARS_MAX && isService(path);
    ZnodeStat stat = isCandidate ? tree.stat(path) : null;
    return stat != null
        && stat.dataLength() == 0
        && (stat.cversion() != 0 || !belongsToTenant(path))
        && InstanceLimits.isListed(ZnodePath.name(path))
        && tree.page(path, "", INTERNAL_NAMES_MAX + 1).stream().noneMatch(InstanceLimits::isListed);
  }

  /** A tenant has a service with a quota, even if it never registers. */
  private boolean belongsToTenant(String service) {
    return tree.state().tree().exists(SystemPaths.QUOTAS + service);
  }

  private static boolean isService(String path) {
    return !path.equals(ZnodePath.ROOT) && ServiceZnodes.pathOf(ZnodePath.name(path)).equals(path);
  }
}
