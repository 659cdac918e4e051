package io.quorate.server.statemachine;

import static io.quorate.server.session.Refusal.unless;

import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.Protection;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.tree.TreeLimits;
import io.quorate.server.tree.TreeView;

/** Refuses the writes that a {@link Protection} does not accept. */
final class Protections {
  private Protections() {}

  /** Precedes each operation that creates, changes or deletes data. */
  static void check(ApplyContext context, String path) {
    unless(!refuse(context, path), ErrorCode.PROTECTED);
  }

  /** Returns whether a protection refuses a change of a path by the present transaction. */
  static boolean refuse(ApplyContext context, String path) {
    TreeView tree = context.tree();
    if (!tree.hasProtections()) {
      return false;
    }
    WriteOp.Label label = context.labelOf(path);
    for (String at = Attachments.subjectOf(tree.nearest(Protection.ALL.folder(path)));
        !at.equals(ZnodePath.ROOT);
        at = ZnodePath.parent(at)) {
      context.addWork((long) TreeLimits.depth(at) * HistoryRecorder.STEP_WORK);
      FoundZnode found = tree.at(Protection.pathOf(at));
      if (found != null) {
        context.addWork(found.recordBytes());
        Protection rule = Protection.decode(Attachments.Signed.of(found.data().data()).data());
        boolean accepts = label != null && rule.kinds().contains(label.name());
        if (!accepts && (rule.coversAll() || context.recorder().isOn(path))) {
          return true;
        }
      }
    }
    return false;
  }
}
