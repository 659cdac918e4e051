package io.quorate.spring;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Records what Spring does not tell about the innermost transaction of a thread: its database, and
 * whether it has committed. Needs {@code spring-tx}. Thread-safe.
 */
final class TransactionMarks {
  /** The open transactions of managers without synchronization, such as that of Kafka. */
  @SuppressWarnings("ThreadLocalUsage") // an application has one instance
  private final ThreadLocal<@Nullable List<TransactionExecution>> unsynchronized =
      new ThreadLocal<>();

  /** Belongs to one transaction, and is suspended with it. */
  static final class Mark implements TransactionSynchronization {
    /** Null if the manager has no data source. */
    final @Nullable DataSource source;

    private boolean hasCommitted;

    private Mark(@Nullable DataSource source) {
      this.source = source;
    }

    @Override
    public int getOrder() {
      return HIGHEST_PRECEDENCE;
    }

    @Override
    public void afterCommit() {
      hasCommitted = true;
    }
  }

  /** Marks the transactions of a manager. */
  void follow(ConfigurableTransactionManager manager, @Nullable DataSource source) {
    // Spring Boot may have given it a list that cannot grow.
    List<TransactionExecutionListener> all =
        new ArrayList<>(manager.getTransactionExecutionListeners());
    all.add(new Marker(source));
    manager.setTransactionExecutionListeners(all);
  }

  /** Returns empty if the manager of the transaction is no bean, or has no synchronization. */
  static Optional<Mark> innermost() {
    return TransactionSynchronizationManager.isSynchronizationActive()
        ? TransactionSynchronizationManager.getSynchronizations().stream()
            .filter(Mark.class::isInstance)
            .map(Mark.class::cast)
            .findAny()
        : Optional.empty();
  }

  /** Returns true while the {@code afterCommit} callbacks of a transaction run. */
  static boolean hasCommitted() {
    return innermost().filter(mark -> mark.hasCommitted).isPresent();
  }

  boolean hasUnsynchronizedTransaction() {
    return unsynchronized.get() != null;
  }

  private final class Marker implements TransactionExecutionListener {
    private final @Nullable DataSource source;

    Marker(@Nullable DataSource source) {
      this.source = source;
    }

    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
      if (failure != null || !transaction.isNewTransaction()) {
        return;
      }
      if (CallersTransaction.isActive()) {
        TransactionSynchronizationManager.registerSynchronization(new Mark(source));
        return;
      }
      List<TransactionExecution> open = unsynchronized.get();
      open = open == null ? new ArrayList<>() : open;
      open.add(transaction);
      unsynchronized.set(open);
    }

    @Override
    public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
      forget(transaction);
    }

    @Override
    public void afterRollback(TransactionExecution transaction, @Nullable Throwable failure) {
      forget(transaction);
    }

    private void forget(TransactionExecution transaction) {
      List<TransactionExecution> open = unsynchronized.get();
      if (open == null || (open.remove(transaction) && open.isEmpty())) {
        unsynchronized.remove();
      }
    }
  }
}
