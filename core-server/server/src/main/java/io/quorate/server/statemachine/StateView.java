package io.quorate.server.statemachine;

import io.quorate.data.Acl;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.server.base.Generations;
import io.quorate.server.session.EphemeralIndex;
import io.quorate.server.session.SessionsView;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.tree.TreeView;
import io.quorate.server.tree.ZnodeCursor;
import java.util.List;
import java.util.function.Predicate;

/**
 * The state as of one zxid. Any thread may read and close it. Until it is closed, it keeps a copy
 * of all parts of the state that change. A server revokes a view that keeps too much, so a reader
 * must watch its pin.
 *
 * @param history the tree of the {@link HistoryStore}
 * @param zxid the newest entry in this state
 * @param logTimeMillis time of that entry
 * @param version of the state machine
 */
public record StateView(
    Generations.Pin pin,
    TreeView tree,
    TreeView history,
    SessionsView sessions,
    long zxid,
    long logTimeMillis,
    int version)
    implements AutoCloseable {

  public long digest() {
    return StateMachine.digestOf(tree, history, sessions, version);
  }

  /**
   * Computes the digest from the contents of the whole state. If it differs from {@link #digest},
   * memory was corrupted.
   */
  public long digestAnew() {
    long sum = sessions.digestAnew() + StateMachine.digestPart(version);
    for (ZnodeCursor cursor = tree.cursor(); cursor.next(); ) {
      sum += cursor.digestPart();
    }
    for (ZnodeCursor cursor = history.cursor(); cursor.next(); ) {
      sum += cursor.digestPart();
    }
    return sum - HistoryStore.EMPTY_DIGEST;
  }

  /** Whether a path can have a history. */
  public static boolean canHaveHistory(String path) {
    return HistoryReads.isPossible(path);
  }

  /** Whether a user may read a znode. For an attachment, its own list does not tell that. */
  public boolean mayRead(String path, FoundZnode znode, Predicate<List<Acl>> mayRead) {
    return AttachmentRules.mayRead(tree, path, znode, 0, (permission, acl) -> mayRead.test(acl));
  }

  /** Whether the history of a valid path is on. */
  public boolean keepsHistoryOf(String path) {
    return HistoryStore.isOn(history, path);
  }

  /** Whether a history is on at or below a path. */
  public boolean hasHistory(String path) {
    return keepsHistoryOf(path) || history.exists(Attachments.absolute(HistoryStore.MARKS, path));
  }

  /** Whether a snapshot needs the tree of the history. */
  public boolean hasHistory() {
    return history.digest() != HistoryStore.EMPTY_DIGEST;
  }

  /**
   * Whether other copies of a change must be hidden, because the history has purged its data or
   * protects it with the list of a deleted znode.
   */
  public boolean withholds(String path, long changeZxid, Predicate<List<Acl>> mayRead) {
    return new HistoryReads(tree, history, (permission, acl) -> mayRead.test(acl))
        .withholds(path, changeZxid);
  }

  /** Like {@link StateMachine#read(ReadOp)}, but finds no ephemeral znodes of a session. */
  public OpResult read(ReadOp op) {
    return read(op, Requester.ENSEMBLE);
  }

  /** Like {@link #read(ReadOp)}, with the permissions that the client had in this state. */
  public OpResult read(ReadOp op, Requester requester) {
    return Reads.answer(
        tree, history, sessions, new EphemeralIndex(), op, requester, requester::may);
  }

  /** Frees the copies that only this view needs. May be called repeatedly. */
  @Override
  public void close() {
    pin.close();
  }
}
