package io.quorate.spring;

import io.quorate.recipes.Grant;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.jdbc.internal.Fence;
import io.quorate.recipes.jdbc.internal.Passage;
import io.quorate.recipes.jdbc.internal.TransactionOwner;
import io.quorate.recipes.job.AlreadyCommittedException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.Objects;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.support.SQLExceptionSubclassTranslator;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The transaction of one {@link FencedCall}, in Spring's transaction manager. */
final class FencedTransaction implements TransactionOwner {
  private final PlatformTransactionManager manager;
  private final DataSource source;
  private final Fence fence;
  private final DefaultTransactionDefinition definition;

  /** Null before {@link #begin}. */
  private @Nullable TransactionStatus status;

  /** Null until the transaction has passed the fence. */
  private @Nullable Passage passage;

  private @Nullable Grant holder;

  FencedTransaction(
      PlatformTransactionManager manager,
      DataSource source,
      Fence fence,
      TransactionDefinition definition) {
    this.manager = manager;
    this.source = source;
    this.fence = fence;
    this.definition = new DefaultTransactionDefinition(definition);
  }

  /** Begins a new transaction, and passes the fence. After an exception, none is open. */
  void start(Grant grant, Duration timeout) {
    if (CallersTransaction.isActive()
        && TransactionSynchronizationManager.getSynchronizations().stream()
            .anyMatch(each -> each instanceof AfterEnd caller && caller.holds(source, grant))) {
      throw new IllegalTransactionStateException(
          "A new transaction would wait for its caller, whose transaction holds the fence of %s. Remove REQUIRES_NEW, or call the method after that transaction."
              .formatted(grant.path()));
    }
    definition.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
    try {
      accept(fence.begin(this, grant, timeout), grant);
    } catch (SQLException e) {
      throw explain(e, grant);
    }
  }

  /** Passes the fence in the caller's transaction, which cannot commit after an exception. */
  void join(Grant grant, Duration timeout) {
    Passage passed;
    try {
      fence.prepareFor(grant);
      Connection connection = begin();
      try {
        passed = fence.join(connection, grant, timeout).marked();
      } catch (SQLException | RuntimeException e) {
        abort(e);
        throw e;
      }
    } catch (SQLException e) {
      throw explain(e, grant);
    }
    accept(passed, grant);
  }

  private void accept(Passage passed, Grant grant) {
    if (passed.isRepeated()) {
      AlreadyCommittedException repeated = passed.alreadyCommitted();
      abort(repeated);
      throw repeated;
    }
    passage = passed;
    holder = grant;
  }

  @Override
  public Connection begin() throws SQLException {
    status = manager.getTransaction(definition);
    try {
      Connection connection = DataSourceUtils.getConnection(source);
      // The transaction keeps the connection.
      DataSourceUtils.releaseConnection(connection, source);
      TransactionSynchronizationManager.registerSynchronization(
          new AfterEnd(fence.removalOfIdleLimit(connection)));
      return connection;
    } catch (SQLException | RuntimeException e) {
      abort(e);
      throw e;
    }
  }

  @Override
  public void commit() {
    manager.commit(status());
  }

  @Override
  public void rollBack() {
    manager.rollback(status());
  }

  /** Returns whether a commit makes all later attempts skip the method. */
  boolean isOnce() {
    return Objects.requireNonNull(passage).isOnce();
  }

  boolean isRollbackOnly() {
    return status().isRollbackOnly();
  }

  /** Rolls back, and adds a failure to the reason. */
  void abort(Throwable reason) {
    try {
      rollBack();
    } catch (RuntimeException e) {
      reason.addSuppressed(e);
    }
  }

  /** Commits, or leaves that to the caller's transaction. */
  void finish() {
    if (!status().isNewTransaction() && !isRollbackOnly()) {
      try {
        verify(); // The savepoints of the caller may not outlast this call.
      } catch (RuntimeException e) {
        abort(e);
        throw e;
      }
    }
    // Registered now, so that it follows the listeners that the method has registered.
    TransactionSynchronizationManager.registerSynchronization(
        new TransactionSynchronization() {
          @Override
          public void beforeCommit(boolean readOnly) {
            verify();
          }
        });
    commit();
  }

  private void verify() {
    try {
      Objects.requireNonNull(passage).verify();
    } catch (SQLException e) {
      throw translate(Fence.tableOf(Objects.requireNonNull(holder)), e);
    }
  }

  private TransactionStatus status() {
    return Objects.requireNonNull(status);
  }

  /** Comes first, so that no listener has used the connection since the commit. */
  private final class AfterEnd implements TransactionSynchronization {
    private final Runnable removeIdleLimit;

    AfterEnd(Runnable removeIdleLimit) {
      this.removeIdleLimit = removeIdleLimit;
    }

    boolean holds(DataSource database, Grant grant) {
      return database.equals(source) && holder != null && grant.path().equals(holder.path());
    }

    @Override
    public int getOrder() {
      return HIGHEST_PRECEDENCE;
    }

    @Override
    public void afterCommit() {
      if (passage != null) {
        fence.afterCommit(passage);
      }
    }

    @Override
    public void afterCompletion(int outcome) {
      removeIdleLimit.run();
    }
  }

  private static RuntimeException explain(SQLException e, Grant grant) {
    if (!(e instanceof SQLTimeoutException)) {
      return translate(Fence.tableOf(grant), e);
    }
    WaitTimeoutException timeout = new WaitTimeoutException(String.valueOf(e.getMessage()));
    timeout.addSuppressed(e);
    return timeout;
  }

  static DataAccessException translate(String table, SQLException e) {
    String task = "Using the table " + table;
    DataAccessException known = new SQLExceptionSubclassTranslator().translate(task, null, e);
    return known != null ? known : new UncategorizedSQLException(task, null, e);
  }
}
