package io.quorate.spring;

import io.quorate.recipes.jdbc.internal.CleanUp;
import io.quorate.recipes.jdbc.internal.Fence;
import io.quorate.recipes.jdbc.internal.IdleLimit;
import io.quorate.recipes.jdbc.internal.UnusableTableException;
import io.quorate.recipes.lock.internal.work.GrantScope;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.core.env.Environment;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.annotation.TransactionManagementConfigurer;
import org.springframework.transaction.interceptor.RollbackRuleAttribute;
import org.springframework.transaction.interceptor.RuleBasedTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.util.function.SingletonSupplier;

/** Runs a {@link Fenced} method in a transaction that begins with the fence. Needs JDBC. */
final class FencedCall implements MethodInterceptor {
  private static final Logger LOG = LoggerFactory.getLogger(FencedCall.class);

  /** A class of spring-jdbc. Reading this constant does not load the present class. */
  static final String JDBC = "org.springframework.jdbc.datasource.DataSourceUtils";

  private final ListableBeanFactory beans;
  private final boolean isListener;
  private final Class<?> beanType;
  private final IdleLimit idle;
  private final CurrentGrant current;
  private final TransactionAttribute attribute;
  private final Supplier<Database> database = SingletonSupplier.of(this::database);

  private record Database(PlatformTransactionManager manager, DataSource source, Fence fence) {}

  /**
   * @throws IllegalArgumentException if the work of the method could escape the transaction
   */
  FencedCall(
      AdvisedMethod advised,
      ListableBeanFactory beans,
      Environment environment,
      CurrentGrant current) {
    this.beans = beans;
    this.isListener = advised.has(QueueListener.class);
    this.beanType = advised.beanType();
    String limit = advised.annotation(Fenced.class).synthesize().idleTimeout();
    this.idle =
        new IdleLimit(
            LockSource.duration("idleTimeout", environment.resolveRequiredPlaceholders(limit)));
    this.current = current;
    if (ResultShape.of(advised) != ResultShape.VALUE) {
      throw new IllegalArgumentException(
          "A JDBC transaction belongs to one thread, but the result is asynchronous. Return void"
              + " or the finished result.");
    }
    TransactionAttribute declared = FreshReads.declaredBy(advised);
    if (declared == null) {
      declared =
          new RuleBasedTransactionAttribute(
              TransactionDefinition.PROPAGATION_REQUIRED,
              List.of(new RollbackRuleAttribute(Throwable.class)));
    }
    if (declared.isReadOnly()
        || (declared.getPropagationBehavior() != TransactionDefinition.PROPAGATION_REQUIRED
            && !isNew(declared))) {
      throw new IllegalArgumentException(
          "Expected a read-write transaction with the propagation REQUIRED or REQUIRES_NEW, found %s."
              .formatted(declared));
    }
    this.attribute = declared;
  }

  static boolean isNew(TransactionAttribute attribute) {
    return attribute.getPropagationBehavior() == TransactionDefinition.PROPAGATION_REQUIRES_NEW;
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
    DataSource source = dataSourceOf(manager);
    if (manager instanceof PlatformTransactionManager blocking && source != null) {
      return new Database(blocking, source, new Fence(source, idle, new CleanUp()));
    }
    throw new IllegalArgumentException(
        "Expected a transaction manager for JDBC or JPA, found %s."
            .formatted(manager.getClass().getName()));
  }

  /** The managers for JDBC and JPA have this property, but no common interface for it. */
  static @Nullable DataSource dataSourceOf(TransactionManager manager) {
    BeanWrapper properties = PropertyAccessorFactory.forBeanPropertyAccess(manager);
    return properties.isReadableProperty("dataSource")
            && properties.getPropertyValue("dataSource") instanceof DataSource source
        ? source
        : null;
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

  /**
   * Finds the database, and creates the table of the fence if it is missing. Only a table that
   * cannot be used is a failure, because the database may be down, or depend on a call's tenant.
   *
   * @param unready the databases that have failed already, and would only delay the start
   */
  void prepare(Set<Object> unready) {
    Fence fence = database.get().fence();
    String table = isListener ? "quorate_done" : "quorate_fence";
    if (unready.contains(database.get().source())) {
      return;
    }
    try {
      if (isListener) {
        fence.prepareForItems();
      } else {
        fence.prepare();
      }
    } catch (UnusableTableException e) {
      throw FencedTransaction.translate(table, e);
    } catch (SQLException | RuntimeException e) {
      unready.add(database.get().source());
      LOG.warn(
          "The table {} is not ready, so the first fenced call prepares it. {}",
          table,
          e.toString());
    }
  }

  @Override
  public @Nullable Object invoke(MethodInvocation call) throws Throwable {
    GrantScope scope = current.scopes().get(current.scopes().size() - 1);
    Database db = database.get();
    FencedTransaction transaction =
        new FencedTransaction(db.manager(), db.source(), db.fence(), attribute);
    // A listener after a commit must not join the transaction that has just ended.
    if (CallersTransaction.isActive() && !isNew(attribute)) {
      transaction.join(scope.grant(), timeLeft(call));
    } else {
      transaction.start(scope.grant(), timeLeft(call));
    }
    Object result;
    try {
      result = call.proceed();
    } catch (Throwable e) {
      // After a commit, the next attempt of a run or an item would skip the rest of its work.
      if (transaction.isOnce()
          || attribute.rollbackOn(e)
          || transaction.isRollbackOnly()
          || !scope.grant().isHeld()) {
        transaction.abort(e);
        throw e;
      }
      try {
        finish(transaction, scope, call);
      } catch (RuntimeException failure) {
        failure.addSuppressed(e);
        throw failure;
      }
      throw e;
    }
    finish(transaction, scope, call);
    return result;
  }

  private static void finish(
      FencedTransaction transaction, GrantScope scope, MethodInvocation call) {
    try {
      scope.requireHeld();
      if (((ProxyMethodInvocation) call).getUserAttribute(Isolation.CHECK)
          instanceof Runnable check) {
        check.run();
      }
    } catch (RuntimeException e) {
      transaction.abort(e);
      throw e;
    }
    transaction.finish();
  }

  /** Returns how long a call may wait for the transaction of an earlier holder. */
  private Duration timeLeft(MethodInvocation call) {
    Duration left =
        ((ProxyMethodInvocation) call).getUserAttribute(LockSource.DEADLINE) instanceof Long end
            ? Duration.ofNanos(end - System.nanoTime())
            : idle.longestWait();
    int seconds = attribute.getTimeout();
    return seconds > 0 && seconds <= left.toSeconds() ? Duration.ofSeconds(seconds) : left;
  }
}
