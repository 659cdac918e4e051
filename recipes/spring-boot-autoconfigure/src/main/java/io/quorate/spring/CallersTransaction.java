package io.quorate.spring;

import io.quorate.recipes.lock.internal.work.GrantScope;
import io.quorate.recipes.lock.internal.work.ThreadScopes;
import io.quorate.recipes.lock.internal.work.ThreadScopes.Use;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Keeps a grant until the transaction of the caller has ended. Otherwise the next lock holder could
 * read the rows before this transaction has committed them. Needs {@code spring-tx}.
 */
final class CallersTransaction implements TransactionSynchronization {
  private final GrantScope scope;
  private final ThreadScopes table;

  /** JTA can complete the transaction on another thread. */
  private final Thread thread = Thread.currentThread();

  private CallersTransaction(GrantScope scope, ThreadScopes table) {
    this.scope = scope;
    this.table = table;
  }

  /** Does nothing if the calling thread has no transaction. */
  static void keep(GrantScope scope, ThreadScopes table) {
    if (isActive() && !table.get(Use.TRANSACTION).contains(scope) && scope.join()) {
      CallersTransaction kept = new CallersTransaction(scope, table);
      TransactionSynchronizationManager.registerSynchronization(kept);
      kept.resume();
    }
  }

  @Override
  public void suspend() {
    table.exit(thread, Use.TRANSACTION, scope);
  }

  @Override
  public void resume() {
    table.enter(thread, Use.TRANSACTION, scope);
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
    scope.requireHeld();
  }

  @Override
  public void afterCompletion(int status) {
    suspend();
    scope.leave();
  }
}
