package io.quorate.spring;

import java.util.stream.Stream;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Keeps a grant until the transaction of the caller has ended. Otherwise the next lock holder could
 * read the rows before this transaction has committed them. Needs {@code spring-tx}.
 */
final class CallersTransaction implements TransactionSynchronization {
  private final Hold hold;
  private final CurrentGrant application;

  private CallersTransaction(Hold hold, CurrentGrant application) {
    this.hold = hold;
    this.application = application;
  }

  /** Does nothing if the calling thread has no transaction. */
  static void keep(Hold hold, CurrentGrant application) {
    if (isActive() && holds(application).noneMatch(hold::equals) && hold.join()) {
      TransactionSynchronizationManager.registerSynchronization(
          new CallersTransaction(hold, application));
    }
  }

  /** Returns the holds that the transaction of the calling thread keeps. */
  static Stream<Hold> holds(CurrentGrant application) {
    if (!isActive()) {
      return Stream.empty();
    }
    return TransactionSynchronizationManager.getSynchronizations().stream()
        .flatMap(
            each ->
                each instanceof CallersTransaction kept && kept.application == application
                    ? Stream.of(kept.hold)
                    : Stream.empty());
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
    hold.leave();
  }
}
