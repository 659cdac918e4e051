package io.quorate.spring;

import jakarta.persistence.EntityManagerFactory;
import java.util.ArrayList;
import java.util.List;
import org.aopalliance.intercept.MethodInvocation;
import org.hibernate.Session;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Gives a call an {@link OwnPersistenceContext} for each one that its thread has. With {@code
 * spring.jpa.open-in-view}, a web request has one outside its transactions. Needs Hibernate.
 */
record PersistenceContexts(List<OwnPersistenceContext> all) implements Isolation {
  /**
   * Prepares a call that is about to wait for its lock.
   *
   * @param inTransaction whether the method suspends a transaction, which replaces the contexts
   */
  static Isolation before(MethodInvocation call, String path, boolean inTransaction) {
    List<OwnPersistenceContext> all = new ArrayList<>();
    TransactionSynchronizationManager.getResourceMap()
        .forEach(
            (key, resource) -> {
              if (key instanceof EntityManagerFactory factory
                  && resource instanceof EntityManagerHolder holder
                  && holder.getEntityManager().getDelegate() instanceof Session) {
                all.add(new OwnPersistenceContext(factory, holder, path));
              }
            });
    all.forEach(each -> each.refuseEntitiesIn(call));
    if (inTransaction || all.isEmpty()) {
      return NONE;
    }
    all.forEach(OwnPersistenceContext::refuseUnsavedChanges);
    all.forEach(OwnPersistenceContext::beforeWait);
    Runnable check = () -> all.forEach(OwnPersistenceContext::requireCallerUnchanged);
    ((ProxyMethodInvocation) call).setUserAttribute(CHECK, check);
    return new PersistenceContexts(all);
  }

  @Override
  public @Nullable Object run(Body body) throws Throwable {
    return run(0, body);
  }

  private @Nullable Object run(int index, Body body) throws Throwable {
    return index == all.size() ? body.run() : all.get(index).run(() -> run(index + 1, body));
  }
}
