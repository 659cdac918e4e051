package io.quorate.server.statemachine;

import static io.quorate.server.session.Refusal.unless;

import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.ConfigZnodes;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.Mirror;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.tree.TreeLimits;
import io.quorate.server.tree.TreeView;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the writes of one transaction that would skip a rollout. This prevents mistakes. It is no
 * permission, because every writer may force a release.
 */
final class Policies {
  private final ApplyContext context;
  private List<WriteOp> multi = List.of();

  /** The values whose candidates the multi deletes; null until a policy applies. */
  private @Nullable Set<String> rolledOut;

  Policies(ApplyContext context) {
    this.context = context;
  }

  void begin(List<WriteOp> ops) {
    multi = ops;
  }

  /**
   * Precedes each operation that creates, changes or deletes data.
   *
   * @param found null for a creation
   */
  void check(WriteOp op, String path, @Nullable FoundZnode found) {
    if (!context.tree().hasPolicies() || !changesValue(op, found) || !isCovered(path)) {
      return;
    }
    WriteOp.Release release = context.recorder().releaseOf(path);
    if (release == null
        ? HistoryRecorder.isSequential(path)
        : release.forced() || release.restores() >= 0) {
      return;
    }
    if (rolledOut == null) {
      rolledOut =
          multi.stream()
              .filter(
                  it -> it instanceof WriteOp.Delete && Mirror.of(it.path()) == Mirror.CANDIDATES)
              .map(it -> Mirror.subjectOf(it.path()))
              .collect(Collectors.toSet());
    }
    unless(rolledOut.contains(path), ErrorCode.ROLLOUT_REQUIRED);
  }

  /** Locks need ephemeral znodes and containers, and Curator creates parents with empty data. */
  private static boolean changesValue(WriteOp op, @Nullable FoundZnode found) {
    byte[] data = op.data();
    if (op instanceof WriteOp.Create create) {
      return !create.mode().isEphemeral()
          && !create.mode().isContainer()
          && data != null
          && data.length > 0;
    }
    ZnodeStat old = HistoryReads.statOfValue(found);
    return (old != null && !ConfigZnodes.isFolder(old, true))
        || (data != null && found != null && found.owner() == 0);
  }

  private boolean isCovered(String path) {
    TreeView tree = context.tree();
    for (String at = Mirror.subjectOf(tree.nearest(Mirror.POLICIES.folder(path)));
        !at.equals(ZnodePath.ROOT);
        at = ZnodePath.parent(at)) {
      context.addWork((long) TreeLimits.depth(at) * HistoryRecorder.STEP_WORK);
      if (tree.exists(Mirror.policyOf(at))) {
        return !ConfigZnodes.isSkipped(path.substring(at.length()))
            && HistoryReads.isPossible(path);
      }
    }
    return false;
  }
}
