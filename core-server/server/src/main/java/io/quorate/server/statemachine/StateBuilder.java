package io.quorate.server.statemachine;

import io.quorate.data.internal.Attachments;
import io.quorate.server.session.SessionImage;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.tree.SystemPaths;
import io.quorate.server.tree.TreeBuilder;
import io.quorate.server.tree.ZnodeTerms;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Builds a state machine from a saved state: first all znodes, then all sessions. The methods throw
 * {@link IllegalArgumentException} if the state is impossible, because it comes from a file. Any
 * thread may use it.
 */
public final class StateBuilder {
  private final StateMachine state;
  private final TreeBuilder tree;
  private @Nullable TreeBuilder history;

  public StateBuilder() {
    this(StateMachine.VERSION);
  }

  /**
   * @param supportedVersion see {@link StateMachine#supporting}
   */
  public StateBuilder(int supportedVersion) {
    state = StateMachine.supporting(supportedVersion);
    tree = state.tree.builder();
  }

  /** Gets all znodes, before the first session. */
  public TreeBuilder tree() {
    return tree;
  }

  /** Gets the znodes of the history, if there is one. */
  public TreeBuilder history() {
    if (history == null) {
      history = state.history.tree.builder();
    }
    return history;
  }

  /** Adds a session. Sessions must come in the order of their ids. */
  public void addSession(SessionImage image) {
    state.sessions.restore(image);
  }

  /** Returns the state after {@code zxid}. */
  public StateMachine finish(int version, long zxid, long logTimeMillis) {
    state.tree.become(tree);
    if (history != null) {
      state.history.tree.become(history);
    }
    tree.forEachListed(this::index);
    FoundZnode attachments = state.tree.at(Attachments.AREA);
    if (attachments != null) {
      state.rooms.chargeAll(Attachments.AREA, attachments);
    }
    state.restore(version, zxid, logTimeMillis);
    return state;
  }

  /** Adds a znode to the indexes. */
  private void index(String path, FoundZnode znode) {
    long owner = znode.owner();
    boolean ends = znode.hasLifetime() || owner != 0;
    check(!ends || !SystemPaths.isBuiltIn(path), "%s is built in, but ends", path);
    if (owner != 0) {
      check(
          state.sessions.isOpen(owner), "%s belongs to session %d, which is not open", path, owner);
      state.sessions.ephemerals().add(owner, path);
    }
    if (znode.hasLifetime() && znode.childCount() == 0) {
      ZnodeTerms terms = znode.terms();
      long due = znode.dueMillis();
      long lifetime = due == terms.expiresAtMillis() ? terms.expiryMillis() : terms.ttlMillis();
      state.lifetimes.add(new LifetimeIndex.Entry(path, due, znode.isContainer(), due - lifetime));
    }
    String subtree = QuotaIndex.limitedBy(path);
    if (subtree != null) {
      state.quotas.put(subtree, QuotaLimits.parse(znode.data().data()));
    }
  }

  private static void check(boolean condition, String format, Object... args) {
    if (!condition) {
      throw new IllegalArgumentException(String.format(Locale.ROOT, format, args));
    }
  }
}
