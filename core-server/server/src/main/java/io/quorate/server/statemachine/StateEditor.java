package io.quorate.server.statemachine;

import io.quorate.data.Identity;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.HistoryEntry;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.base.Invariant;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.tree.TreeView;
import io.quorate.server.tree.ZnodeCursor;
import io.quorate.server.tree.ZnodeTerms;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Changes a saved state without commands, to convert it from another format. It checks no rule, and
 * must not be used on the state of a server.
 */
public final class StateEditor {
  private final StateMachine state;
  private final HistoryStore history;

  /**
   * A record of the {@link HistoryStore}, which may have any layout.
   *
   * @param at its path in the store
   * @param path the path of the znode that it is about; empty for the summary of the root
   */
  public record Part(String at, String path, FoundZnode znode) {
    /** Whether the znode of a summary has recorded changes itself. */
    public boolean hasVersions() {
      return znode.hasChild(HistoryStore.VERSIONS);
    }

    /** Whether a znode below that of a summary has recorded changes. */
    public boolean isFolder() {
      return znode.childCount() > (hasVersions() ? 1 : 0);
    }
  }

  public StateEditor(StateMachine state) {
    this.state = state;
    history = state.history;
  }

  public TreeView tree() {
    return state.tree;
  }

  /** Returns the summaries of the history, each one before those below it. */
  public List<Part> summaries() {
    return parts(true);
  }

  /** Returns the versions of the history. */
  public List<Part> versions() {
    return parts(false);
  }

  private List<Part> parts(boolean summaries) {
    List<Part> parts = new ArrayList<>();
    for (ZnodeCursor cursor = history.tree.cursor(); cursor.next(); ) {
      String at = cursor.path();
      if (summaries && HistoryStore.isSummary(at)) {
        parts.add(new Part(at, at.substring(HistoryStore.TOP.length()), cursor.znode()));
      } else if (!summaries && HistoryStore.isVersion(at)) {
        parts.add(new Part(at, HistoryStore.valueOf(at), cursor.znode()));
      }
    }
    return parts;
  }

  /** Replaces the bytes of a summary. */
  public void replace(Part summary, byte[] data) {
    history.tree.setData(existing(history.tree, summary.at()), data, 0, 1, 0);
  }

  /**
   * Replaces the description of a version. Its old data and its access control list stay.
   *
   * @param isDeleted whether the change has deleted the znode
   */
  public void replace(Part version, HistoryEntry entry, boolean isDeleted) {
    HistoryStore.Version next =
        new HistoryStore.Version(entry, isDeleted ? version.znode().acl() : null);
    replace(version, next.encode(entry.purgedBy()));
  }

  /** Turns the history of a znode or its whole subtree on, unless it is on already. */
  public void startHistory(String path, boolean ofSubtree) {
    if (!HistoryStore.isOn(history.tree, path)) {
      history.mark(path, ofSubtree ? HistoryStore.SUBTREE : HistoryStore.ZNODE);
    }
  }

  /**
   * Creates an attachment of an unknown author, unless it exists.
   *
   * @param like gives it the zxid and the time of its last change
   */
  public void attach(String path, byte[] data, ZnodeStat like) {
    if (!state.tree.exists(path)) {
      create(path, new Attachments.Signed(Identity.ANYONE.text(), data).encode(), like);
      state.rooms.charge(path, existing(state.tree, path), 1);
    }
  }

  private void create(String path, byte @Nullable [] data, ZnodeStat like) {
    if (!state.tree.exists(ZnodePath.parent(path))) {
      create(ZnodePath.parent(path), null, like);
    }
    state.tree.create(path, data, 0, ZnodeTerms.USUAL, like.mzxid(), like.mtimeMillis());
  }

  /** Deletes a znode that has neither children nor a lifetime, and is no attachment. */
  public void delete(String path) {
    FoundZnode znode = existing(state.tree, path);
    if (znode.owner() != 0) {
      state.sessions.ephemerals().remove(znode.owner(), path);
    }
    state.tree.delete(znode, state.appliedZxid());
  }

  private static FoundZnode existing(TreeView tree, String path) {
    return Invariant.present(tree.at(path), "a znode to edit is missing");
  }
}
