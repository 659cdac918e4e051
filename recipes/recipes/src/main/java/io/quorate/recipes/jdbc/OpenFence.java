package io.quorate.recipes.jdbc;

import io.quorate.client.GrantLostException;
import io.quorate.recipes.jdbc.internal.Fence;
import io.quorate.recipes.jdbc.internal.Passage;
import java.sql.SQLException;

/**
 * The fence of a transaction that you manage, from {@link FencedTransactions#open}. Use it only on
 * the thread of the transaction.
 */
public final class OpenFence implements AutoCloseable {
  private final Fence fence;
  private final Passage passage;
  private final Runnable removeIdleLimit;

  OpenFence(Fence fence, Passage passage, Runnable removeIdleLimit) {
    this.fence = fence;
    this.passage = passage;
    this.removeIdleLimit = removeIdleLimit;
  }

  /** The call that commits your transaction. */
  @FunctionalInterface
  public interface Commit {
    /**
     * Commits.
     *
     * @throws SQLException if the commit fails
     */
    void run() throws SQLException;
  }

  /**
   * Verifies that the transaction which has passed the fence can still commit, and then commits it.
   *
   * @param commit for example {@code connection::commit}, or the commit of a JPA transaction
   * @throws GrantLostException if the run of a job or an item was cut off. Roll back
   * @throws SQLException if the work has ignored an error that ended the transaction. Roll back
   */
  public void commit(Commit commit) throws SQLException {
    passage.verify();
    commit.run();
    fence.afterCommit(passage);
  }

  /** Removes the idle limit from the connection. It neither commits nor rolls back. */
  @Override
  public void close() {
    removeIdleLimit.run();
  }
}
