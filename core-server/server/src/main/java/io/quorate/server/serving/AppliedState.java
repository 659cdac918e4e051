package io.quorate.server.serving;

import io.quorate.server.base.Invariant;
import io.quorate.server.statemachine.StateMachine;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state as far as this server has applied the log. It is absent while a snapshot is
 * loaded, and hidden from readers while a command is applied in part.
 */
public final class AppliedState {
  /** Null while it is loaded from a snapshot. */
  private @Nullable StateMachine state;

  /** The snapshot that is loaded, while {@link #state} is null. */
  private long loadingZxid;

  private boolean applying;

  /** Wait for the end of the command that is applied in part. */
  private final ArrayDeque<Runnable> readers = new ArrayDeque<>();

  private long digest;

  AppliedState(StateMachine empty) {
    state = empty;
    digest = empty.digest();
  }

  /** The live state. Illegal while it is loaded; no client is connected then. */
  public StateMachine machine() {
    return Invariant.present(state, "the state is being loaded");
  }

  /** Zxid of the last applied entry. */
  public long zxid() {
    return machine().appliedZxid();
  }

  public boolean isLoading() {
    return state == null;
  }

  /**
   * Whether the next entry is applied in part. Until it is applied completely, the state belongs to
   * no zxid, and no client may see it.
   */
  public boolean isApplying() {
    return applying;
  }

  public void setApplying(boolean inPart) {
    applying = inPart;
  }

  /** Runs a reader of the state now, or as soon as no command is applied in part. */
  public void betweenCommands(Runnable reader) {
    readers.add(reader);
    runReaders();
  }

  private void runReaders() {
    while (!applying && !readers.isEmpty()) {
      readers.remove().run();
    }
  }

  /** A command was applied completely. */
  public void commandApplied(long digestAfter) {
    digest = digestAfter;
    runReaders();
  }

  /** The state is replaced by that of a snapshot; {@link #loaded} follows. */
  void loading(long snapshotZxid) {
    if (state != null) {
      state.views().revokeAll();
    }
    state = null;
    applying = false;
    loadingZxid = snapshotZxid;
    runReaders();
  }

  void loaded(StateMachine loaded) {
    state = loaded;
    digest = loaded.digest();
  }

  /** The snapshot whose state is awaited while {@link #isLoading}. */
  public long loadingZxid() {
    return loadingZxid;
  }

  /** The digest after the last command that was applied completely. */
  long digest() {
    return digest;
  }
}
