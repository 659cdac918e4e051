package io.quorate.server.statemachine;

import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.tree.FoundZnode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Searches the ranges of a move. It is invalid after a change of the tree. */
final class MovableChildren {
  /** A move stops before its znodes exceed this size, but not before the first one. */
  static final int BYTES_MAX = 256 << 10;

  /** A preview gives up after this work, which is enough for the largest move of usual names. */
  static final int PREVIEW_WORK_MAX = 1 << 20;

  /** The size of a move in the present tree. */
  record Preview(int children, long bytes, long searchWork) {
    /** Adds the children of another move, but not its search. */
    Preview plus(Preview other) {
      return new Preview(children + other.children, bytes + other.bytes, searchWork);
    }

    Preview atMost(int limit) {
      int kept = Math.max(0, Math.min(children, limit));
      return new Preview(kept, children == 0 ? 0 : bytes * kept / children, searchWork);
    }
  }

  private final FoundZnode parent;
  private final WriteOp.Move op;
  private final long workMax;

  /** The name of the new parent if it is one of the children; otherwise null. */
  private final @Nullable String target;

  private Iterator<FoundZnode> rest = Collections.emptyIterator();

  /** The child at the cursor; null after the last one. */
  private @Nullable FoundZnode child;

  private String name = "";

  /** No child is between this text and the cursor. Null before the first search. */
  private @Nullable String gapStart;

  /** Whether {@link #gapStart} is the name of a child. */
  private boolean hasPassed;

  private long work;
  private long bytes;

  /**
   * @param workMax the search ends early when it exceeds this work
   */
  MovableChildren(FoundZnode parent, WriteOp.Move op, long workMax) {
    this.parent = parent;
    this.op = op;
    this.workMax = workMax;
    String to = op.to();
    int slash = to.lastIndexOf('/');
    boolean isChild = Math.max(1, slash) == op.path().length() && to.startsWith(op.path());
    target = isChild ? to.substring(slash + 1) : null;
  }

  /** Looks at the children that a move would take now. The move may be invalid. */
  static Preview preview(StateMachine state, WriteOp.Move op) {
    FoundZnode parent = state.tree.at(op.path());
    if (parent == null || parent.childCount() == 0) {
      return new Preview(0, 0, 0);
    }
    MovableChildren search = new MovableChildren(parent, op, PREVIEW_WORK_MAX);
    int children = search.choose(state.logTimeMillis(), Long.MAX_VALUE).size();
    return new Preview(children, search.bytes, search.work);
  }

  /** The work of the search so far, see {@link WriteCost}. */
  long work() {
    return work;
  }

  /**
   * Returns the children to move, in their order.
   *
   * @param answerBytesMax the room in the answer, which does not limit the first child
   */
  List<FoundZnode> choose(long nowMillis, long answerBytesMax) {
    List<FoundZnode> chosen = new ArrayList<>();
    Set<String> names = new HashSet<>(); // ranges can overlap
    long answerBytes = 0;
    for (WriteOp.Move.Range range : op.ranges()) {
      if (chosen.size() >= op.limit()) {
        break;
      }
      seek(range.prefix());
      while (chosen.size() < op.limit()) {
        FoundZnode next = movable(range.prefix(), range.before());
        if (next == null || (op.onlyDue() && NameStamps.timeOf(name) > nowMillis)) {
          break;
        }
        if (op.ranges().size() == 1 || names.add(name)) {
          answerBytes += OpResult.Moved.CHILD_BYTES + op.prefix().length();
          answerBytes += op.withData() ? next.recordBytes() : name.length();
          boolean fits = bytes + next.recordBytes() <= BYTES_MAX && answerBytes <= answerBytesMax;
          if (!fits && !chosen.isEmpty()) {
            return chosen;
          }
          bytes += next.recordBytes();
          chosen.add(next);
        }
        pass();
      }
    }
    return chosen;
  }

  /** Returns the first movable name under the prefix of each range that has one. */
  List<String> firstNames() {
    List<String> names = new ArrayList<>();
    for (WriteOp.Move.Range range : op.ranges()) {
      seek(range.prefix());
      if (movable(range.prefix(), "") != null) {
        names.add(name);
      }
    }
    return names;
  }

  /** Puts the cursor on the first child that is not less than a prefix. Often it is there. */
  private void seek(String prefix) {
    boolean isInGap =
        gapStart != null
            && prefix.compareTo(gapStart) >= (hasPassed ? 1 : 0)
            && (child == null || prefix.compareTo(name) <= 0);
    if (!isInGap) {
      rest = parent.childrenFrom(prefix);
      gapStart = prefix;
      hasPassed = false;
      load();
    }
  }

  /** Skips the children that cannot move. Returns null at the end of a range. */
  private @Nullable FoundZnode movable(String prefix, String before) {
    while (child != null
        && work <= workMax
        && name.startsWith(prefix)
        && (before.isEmpty() || name.compareTo(before) < 0)) {
      if (child.childCount() == 0
          && child.owner() == 0
          && !child.hasLifetime()
          && !name.startsWith(ZnodePath.HIDDEN_PREFIX)
          && !name.equals(target)) {
        return child;
      }
      pass();
    }
    return null;
  }

  private void pass() {
    gapStart = name;
    hasPassed = true;
    load();
  }

  private void load() {
    child = rest.hasNext() ? rest.next() : null;
    name = child == null ? "" : child.name();
    work += WriteCost.ofVisit(child == null ? 0 : child.pathBytes(), 0);
  }
}
