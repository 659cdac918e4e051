package io.quorate.spring;

import io.quorate.spring.internal.OptionalBeans;
import java.lang.annotation.Annotation;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.reactive.TransactionContext;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Ensures that one method sees what the previous lock holder has committed. Its caller's
 * transaction or persistence context would show older data. Needs {@code spring-tx}.
 */
final class FreshReads {
  static final Object REACTIVE_KEY = TransactionContext.class;

  private final AdvisedMethod advised;
  private final String annotation;
  private final boolean mayJoin;
  private final boolean suspends;
  private final boolean hasHibernate;
  private final ConfigurableListableBeanFactory beans;
  private final Supplier<Boolean> hasOneManager = SingletonSupplier.of(this::hasOneManager);

  /**
   * @param lock the annotation that has the attribute {@code joinTransaction}
   * @throws IllegalArgumentException if a web request could bring entities that we cannot isolate
   */
  FreshReads(
      AdvisedMethod advised,
      Class<? extends Annotation> lock,
      ConfigurableListableBeanFactory beans) {
    this.advised = advised;
    this.beans = beans;
    this.annotation = lock.getSimpleName();
    this.mayJoin = advised.annotation(lock).getBoolean("joinTransaction");
    TransactionAttribute declared = declaredBy(advised);
    this.suspends =
        declared != null
            && (declared.getPropagationBehavior() == TransactionDefinition.PROPAGATION_REQUIRES_NEW
                || declared.getPropagationBehavior()
                    == TransactionDefinition.PROPAGATION_NOT_SUPPORTED);
    ClassLoader loader = FreshReads.class.getClassLoader();
    this.hasHibernate =
        ClassUtils.isPresent("org.hibernate.Session", loader)
            && ClassUtils.isPresent("org.springframework.orm.jpa.EntityManagerHolder", loader);
    if (!hasHibernate
        && OptionalBeans.exists(
            beans, "org.springframework.orm.jpa.support.OpenEntityManagerInViewInterceptor")) {
      throw new IllegalArgumentException(
          "It could overwrite rows with entities that its web request has loaded before it got the"
              + " lock. Use Hibernate, or set spring.jpa.open-in-view=false.");
    }
  }

  static @Nullable TransactionAttribute declaredBy(AdvisedMethod advised) {
    return new AnnotationTransactionAttributeSource(false)
        .getTransactionAttribute(advised.method(), advised.beanType());
  }

  /**
   * Checks a call that is about to request a lock.
   *
   * @return the step that runs the method once it has the lock
   * @throws IllegalTransactionStateException if the method would see older data
   */
  Isolation before(MethodInvocation call, String path) {
    boolean inTransaction = CallersTransaction.isActive();
    if (inTransaction && !suspends) {
      requireDeclared(path);
      return Isolation.NONE;
    }
    return hasHibernate ? PersistenceContexts.before(call, path, inTransaction) : Isolation.NONE;
  }

  /**
   * Checks a reactive call that is about to request a lock.
   *
   * @param context the value for {@link #REACTIVE_KEY} in the subscriber's context
   */
  void beforeReactive(@Nullable Object context, String path) {
    if (context instanceof TransactionContext open
        && open.isActualTransactionActive()
        && !suspends) {
      // Unlike a blocking transaction, this one would commit after the release of the lock.
      throw new IllegalTransactionStateException(
          "%s needs the lock %s, but a reactive transaction of its caller is open. Begin the transaction inside the method."
              .formatted(name(), path));
    }
  }

  private void requireDeclared(String path) {
    if (!mayJoin) {
      throw new IllegalTransactionStateException(
          "%s needs the lock %s, but its caller's transaction is already open. That transaction may not see what the previous holder has committed. Call the method outside the transaction, move the lock to the method that begins it, or add @Transactional(propagation = REQUIRES_NEW). If you need this order, declare @%s(joinTransaction = true)."
              .formatted(name(), path, annotation));
    }
  }

  /** Returns whether the method can write in a transaction of its caller. */
  boolean canWriteForCaller() {
    // A further manager would leave its transaction open during the method.
    return !suspends || !hasOneManager.get();
  }

  private boolean hasOneManager() {
    return BeanFactoryUtils.beanNamesForTypeIncludingAncestors(
                beans, PlatformTransactionManager.class, true, false)
            .length
        == 1;
  }

  private String name() {
    return advised.beanType().getSimpleName() + "." + advised.method().getName();
  }
}
