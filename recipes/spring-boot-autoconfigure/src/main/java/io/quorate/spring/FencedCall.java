package io.quorate.spring;

import io.github.resilience4j.retry.Retry;
import io.quorate.client.GrantLostException;
import io.quorate.recipes.Grant;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.internal.Retries;
import io.quorate.recipes.internal.work.GrantScope;
import io.quorate.recipes.jdbc.FencedTransactions;
import io.quorate.recipes.job.JobRun;
import io.quorate.spring.internal.OptionalBeans;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransactionRollbackException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.core.env.Environment;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.support.SQLExceptionSubclassTranslator;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.annotation.TransactionManagementConfigurer;
import org.springframework.transaction.interceptor.RollbackRuleAttribute;
import org.springframework.transaction.interceptor.RuleBasedTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.util.function.SingletonSupplier;

/** Runs a {@link Fenced} method in a transaction that begins with the fence. Needs JDBC. */
final class FencedCall implements MethodInterceptor {
  /** Transactions can conflict at the fence, for example if both insert its row. */
  private static final int ATTEMPTS = 3;

  /** A call without a lock has no timeout. It outlasts an idle transaction by this time. */
  private static final Duration LEADER_MARGIN = Duration.ofSeconds(5);

  /** The class of the bean that keeps JPA's entities for a whole web request. */
  static final String OPEN_IN_VIEW =
      "org.springframework.orm.jpa.support.OpenEntityManagerInViewInterceptor";

  private final ListableBeanFactory beans;
  private final Class<?> beanType;
  private final Duration idleTimeout;
  private final CurrentGrant current;
  private final TransactionAttribute attribute;
  private final Supplier<Database> database = SingletonSupplier.of(this::database);

  private record Database(
      PlatformTransactionManager manager, DataSource source, FencedTransactions fence) {}

  /**
   * @throws IllegalArgumentException if the work of the method could escape the transaction
   */
  FencedCall(
      AdvisedMethod advised,
      ListableBeanFactory beans,
      Environment environment,
      CurrentGrant current) {
    this.beans = beans;
    this.beanType = advised.beanType();
    String idle = advised.annotation(Fenced.class).synthesize().idleTimeout();
    this.idleTimeout =
        LockSource.duration("idleTimeout", environment.resolveRequiredPlaceholders(idle));
    this.current = current;
    if (ResultShape.of(advised) != ResultShape.VALUE) {
      throw new IllegalArgumentException(
          "A JDBC transaction belongs to one thread, but the result is asynchronous. Return void"
              + " or the finished result.");
    }
    TransactionAttribute declared =
        new AnnotationTransactionAttributeSource(false)
            .getTransactionAttribute(advised.method(), advised.beanType());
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

    TransactionManager manager;
    try {
      manager = manager();
    } catch (NoSuchBeanDefinitionException e) {
      throw new IllegalArgumentException(
          "It needs one transaction manager. Configure a DataSource, or choose one of several"
              + " managers with @Transactional(\"name\").",
          e);
    }
    if (OptionalBeans.exists(beans, OPEN_IN_VIEW)
        && manager.getClass().getSimpleName().contains("Jpa")) {
      throw new IllegalArgumentException(
          "It could overwrite rows with entities that its web request has loaded before it got the"
              + " lock. Set spring.jpa.open-in-view=false.");
    }
    // The managers for JDBC and JPA have this property, but no common interface for it.
    BeanWrapper properties = PropertyAccessorFactory.forBeanPropertyAccess(manager);
    if (manager instanceof PlatformTransactionManager blocking
        && properties.isReadableProperty("dataSource")
        && properties.getPropertyValue("dataSource") instanceof DataSource source) {
      return new Database(blocking, source, FencedTransactions.on(source).idleTimeout(idleTimeout));
    }
    throw new IllegalArgumentException(
        "Expected a transaction manager for JDBC or JPA, found %s."
            .formatted(manager.getClass().getName()));
  }

  /** Chooses in the same order as Spring, so that the method joins the fenced transaction. */
  private TransactionManager manager() {
    String ofMethod = attribute.getQualifier();
    if (ofMethod != null && !ofMethod.isEmpty()) {
      return qualified(ofMethod);
    }
    String ofClass = BeanFactoryAnnotationUtils.getQualifierValue(beanType);
    try {
      return ofClass == null || ofClass.isEmpty() ? defaultManager() : qualified(ofClass);
    } catch (NoSuchBeanDefinitionException e) {
      return defaultManager(); // The qualifier of the class has another purpose.
    }
  }

  private TransactionManager qualified(String qualifier) {
    return BeanFactoryAnnotationUtils.qualifiedBeanOfType(
        beans, TransactionManager.class, qualifier);
  }

  private TransactionManager defaultManager() {
    TransactionManagementConfigurer own =
        beans.getBeanProvider(TransactionManagementConfigurer.class).getIfAvailable();
    return own == null
        ? beans.getBean(TransactionManager.class)
        : own.annotationDrivenTransactionManager();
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
    GrantScope scope = current.scopes().get(current.scopes().size() - 1);
    TransactionStatus transaction = begin(manager, scope.grant(), call);
    Object result;
    try {
      result = call.proceed();
    } catch (Throwable e) {
      // A commit would record the period, and the next attempt would skip the rest of its work.
      boolean isJob = scope.grant() instanceof JobRun;
      if (isJob
          || attribute.rollbackOn(e)
          || transaction.isRollbackOnly()
          || !scope.grant().isHeld()) {
        rollBack(manager, transaction, e);
      } else {
        manager.commit(transaction);
      }
      throw e;
    }
    if (!scope.grant().isHeld()) {
      GrantLostException lost = scope.lost();
      rollBack(manager, transaction, lost);
      throw lost;
    }
    manager.commit(transaction);
    return result;
  }

  private TransactionStatus begin(
      PlatformTransactionManager manager, Grant grant, MethodInvocation call) {
    DefaultTransactionDefinition definition = new DefaultTransactionDefinition(attribute);
    if (!CallersTransaction.isActive()) {
      // A listener after a commit must not join the transaction that has just ended.
      definition.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
    }
    // A conflict rolls the whole transaction back, so a caller's transaction cannot be retried.
    AtomicBoolean isOwn = new AtomicBoolean();
    Retry retry =
        Retries.immediate(
            ATTEMPTS,
            failure ->
                isOwn.get()
                    // A lock timeout of the database must not multiply the wait.
                    && !timeLeft(call).plusSeconds(1).isNegative()
                    && failure.getCause() instanceof SQLTransactionRollbackException);
    return retry.executeSupplier(
        () -> {
          TransactionStatus transaction = manager.getTransaction(definition);
          isOwn.set(transaction.isNewTransaction());
          try {
            check(grant, timeLeft(call));
            return transaction;
          } catch (SQLTimeoutException e) {
            rollBack(manager, transaction, e);
            WaitTimeoutException timeout = new WaitTimeoutException(String.valueOf(e.getMessage()));
            timeout.addSuppressed(e);
            throw timeout;
          } catch (SQLException e) {
            rollBack(manager, transaction, e);
            throw translate(e);
          } catch (RuntimeException e) {
            rollBack(manager, transaction, e);
            throw e;
          }
        });
  }

  /** Returns how long a call may wait for the transaction of an earlier holder. */
  private Duration timeLeft(MethodInvocation call) {
    Duration left =
        ((ProxyMethodInvocation) call).getUserAttribute(LockSource.DEADLINE) instanceof Long end
            ? Duration.ofNanos(end - System.nanoTime())
            : idleTimeout.plus(LEADER_MARGIN);
    int seconds = attribute.getTimeout();
    return seconds > 0 && seconds <= left.toSeconds() ? Duration.ofSeconds(seconds) : left;
  }

  private void check(Grant grant, Duration timeout) throws SQLException {
    DataSource source = database.get().source();
    Connection connection = DataSourceUtils.getConnection(source);
    try {
      database.get().fence().check(connection, grant, timeout);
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
