package io.quorate.spring;

import io.quorate.recipes.internal.work.GrantScope;
import io.quorate.recipes.internal.work.ThreadScopes;
import io.quorate.recipes.internal.work.ThreadScopes.Use;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Keeps a grant until the transaction of the caller has ended. Otherwise the next lock holder could
 * read the rows before this transaction has committed them. Needs {@code spring-tx}.
 */
final class CallersTransaction implements TransactionSynchronization {
  private final GrantScope hold;
  private final ThreadScopes table;

  /** JTA can complete the transaction on another thread. */
  private final Thread thread = Thread.currentThread();

  private CallersTransaction(GrantScope hold, ThreadScopes table) {
    this.hold = hold;
    this.table = table;
  }

  /** Does nothing if the calling thread has no transaction. */
  static void keep(GrantScope hold, ThreadScopes table) {
    if (isActive() && !table.get(Use.TRANSACTION).contains(hold) && hold.join()) {
      CallersTransaction kept = new CallersTransaction(hold, table);
      TransactionSynchronizationManager.registerSynchronization(kept);
      kept.resume();
    }
  }

  @Override
  public void suspend() {
    table.exit(thread, Use.TRANSACTION, hold);
  }

  @Override
  public void resume() {
    table.enter(thread, Use.TRANSACTION, hold);
  }

  /** Returns false in a listener after the commit, although the connection is still bound. */
  static boolean isActive() {
    return TransactionSynchronizationManager.isSynchronizationActive()
        && TransactionSynchronizationManager.isActualTransactionActive();
  }

  /** Releases before the listeners of the commit, which may need the same lock. */
  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }

  @Override
  public void beforeCommit(boolean readOnly) {
    hold.requireHeld();
  }

  @Override
  public void afterCompletion(int status) {
    suspend();
    hold.leave();
  }
}
