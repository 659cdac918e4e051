package io.quorate.server.node;

import io.quorate.server.replication.Replica;
import io.quorate.server.statemachine.StateMachine;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The request for the state of a backup. Like a snapshot, the state is handed out only after it was
 * found to agree with that of the other servers.
 */
final class BackupRequest {
  /** Null if nobody waits. */
  private @Nullable CompletableFuture<CapturedState> result;

  /** The state that waits for the agreement; null if there is none. */
  private @Nullable CapturedState taken;

  /** Asks for the present state or a later one. Replaces an earlier request. */
  void begin(CompletableFuture<CapturedState> wanted) {
    dropTaken();
    result = wanted;
  }

  /** Drops the waiting state. Another one is taken soon. */
  void dropTaken() {
    if (taken != null) {
      taken.close();
      taken = null;
    }
  }

  /**
   * Called between two entries.
   *
   * @param agreedZxid newest zxid at which the state was found to agree
   */
  void advance(StateMachine state, Replica replica, long agreedZxid) {
    if (result == null) {
      return;
    }
    if (taken == null || taken.isRevoked()) {
      dropTaken();
      taken = CapturedState.of(state, replica);
    }
    if (taken.meta().zxid() <= agreedZxid && result.complete(taken)) {
      taken = null;
    }
    if (result.isDone()) {
      dropTaken();
      result = null;
    }
  }
}
