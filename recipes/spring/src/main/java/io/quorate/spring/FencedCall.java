package io.quorate.spring;

import io.quorate.client.GrantLostException;
import io.quorate.recipes.Grant;
import io.quorate.recipes.jdbc.FencedTransactions;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.List;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.support.SQLExceptionSubclassTranslator;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.RollbackRuleAttribute;
import org.springframework.transaction.interceptor.RuleBasedTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.util.StringUtils;
import org.springframework.util.function.SingletonSupplier;

/** Runs a {@link Fenced} method in a transaction that begins with the fence. Needs JDBC. */
final class FencedCall implements MethodInterceptor {
  /** Transactions can conflict at the fence, for example if both insert its row. */
  private static final int ATTEMPTS = 3;

  private final BeanFactory beans;
  private final CurrentGrant current;
  private final TransactionAttribute attribute;
  private final Supplier<Database> database = SingletonSupplier.of(this::database);

  private record Database(
      PlatformTransactionManager manager, DataSource source, FencedTransactions fence) {}

  /**
   * @throws IllegalArgumentException if the work of the method could escape the transaction
   */
  FencedCall(GuardedMethod guarded, BeanFactory beans, CurrentGrant current) {
    this.beans = beans;
    this.current = current;
    if (ResultShape.of(guarded) != ResultShape.VALUE) {
      throw new IllegalArgumentException(
          "A JDBC transaction belongs to one thread, but the result is asynchronous. Return void"
              + " or the finished result.");
    }
    TransactionAttribute declared =
        new AnnotationTransactionAttributeSource(false)
            .getTransactionAttribute(guarded.method(), guarded.beanType());
    if (declared == null) {
      declared =
          new RuleBasedTransactionAttribute(
              TransactionDefinition.PROPAGATION_REQUIRED,
              List.of(new RollbackRuleAttribute(Throwable.class)));
    }
    if (declared.isReadOnly()
        || declared.getPropagationBehavior() != TransactionDefinition.PROPAGATION_REQUIRED) {
      throw new IllegalArgumentException(
          "Expected a read-write transaction with the default propagation, found %s."
              .formatted(declared));
    }
    this.attribute = declared;
  }

  private Database database() {
    String qualifier = attribute.getQualifier();
    PlatformTransactionManager manager;
    try {
      manager =
          StringUtils.hasText(qualifier)
              ? BeanFactoryAnnotationUtils.qualifiedBeanOfType(
                  beans, PlatformTransactionManager.class, qualifier)
              : beans.getBean(PlatformTransactionManager.class);
    } catch (NoSuchBeanDefinitionException e) {
      throw new IllegalArgumentException(
          "It needs one transaction manager. Configure a DataSource, or choose one of several"
              + " managers with @Transactional(\"name\").",
          e);
    }
    // The managers for JDBC and JPA have this property, but no common interface for it.
    BeanWrapper properties = PropertyAccessorFactory.forBeanPropertyAccess(manager);
    if (properties.isReadableProperty("dataSource")
        && properties.getPropertyValue("dataSource") instanceof DataSource source) {
      return new Database(manager, source, FencedTransactions.on(source));
    }
    throw new IllegalArgumentException(
        "Expected a transaction manager for JDBC or JPA, found %s."
            .formatted(manager.getClass().getName()));
  }

  /** Finds the database, and creates the table of the fence if it is missing. */
  void prepare() {
    try {
      database.get().fence().prepare();
    } catch (SQLException e) {
      throw translate(e);
    }
  }

  @Override
  public @Nullable Object invoke(MethodInvocation call) throws Throwable {
    prepare();
    PlatformTransactionManager manager = database.get().manager();
    Hold hold = current.holds().get(current.holds().size() - 1);
    TransactionStatus transaction = begin(manager, hold.grant());
    Object result;
    try {
      result = call.proceed();
    } catch (Throwable e) { // thread top: the application's method
      if (attribute.rollbackOn(e) || !hold.grant().isHeld()) {
        rollBack(manager, transaction, e);
      } else {
        manager.commit(transaction);
      }
      throw e;
    }
    if (!hold.grant().isHeld()) {
      GrantLostException lost = hold.lost();
      rollBack(manager, transaction, lost);
      throw lost;
    }
    manager.commit(transaction);
    return result;
  }

  private TransactionStatus begin(PlatformTransactionManager manager, Grant grant) {
    DefaultTransactionDefinition definition = new DefaultTransactionDefinition(attribute);
    if (!CallersTransaction.isActive()) {
      // A listener after a commit must not join the transaction that has just ended.
      definition.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
    }
    for (int attempt = 1; true; attempt++) {
      TransactionStatus transaction = manager.getTransaction(definition);
      try {
        check(grant);
        return transaction;
      } catch (SQLException e) {
        rollBack(manager, transaction, e);
        boolean conflict = e instanceof SQLTransactionRollbackException;
        if (!conflict || !transaction.isNewTransaction() || attempt == ATTEMPTS) {
          throw translate(e);
        }
      } catch (RuntimeException e) {
        rollBack(manager, transaction, e);
        throw e;
      }
    }
  }

  private void check(Grant grant) throws SQLException {
    DataSource source = database.get().source();
    Connection connection = DataSourceUtils.getConnection(source);
    try {
      database.get().fence().check(connection, grant);
    } finally {
      DataSourceUtils.releaseConnection(connection, source);
    }
  }

  private static void rollBack(
      PlatformTransactionManager manager, TransactionStatus transaction, Throwable reason) {
    try {
      manager.rollback(transaction);
    } catch (RuntimeException e) {
      reason.addSuppressed(e);
    }
  }

  private static DataAccessException translate(SQLException e) {
    String task = "Using the table quorate_fence";
    DataAccessException known = new SQLExceptionSubclassTranslator().translate(task, null, e);
    return known != null ? known : new UncategorizedSQLException(task, null, e);
  }
}
