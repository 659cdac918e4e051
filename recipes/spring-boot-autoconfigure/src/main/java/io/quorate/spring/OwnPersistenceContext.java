package io.quorate.spring;

import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.EntityNotFoundException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInvocation;
import org.hibernate.Hibernate;
import org.hibernate.UnresolvableObjectException;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionImplementor;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.dao.InvalidDataAccessApiUsageException;
import org.springframework.orm.jpa.EntityManagerFactoryInfo;
import org.springframework.orm.jpa.EntityManagerFactoryUtils;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;

/**
 * Runs one call in a new persistence context, in place of the one that its caller has filled before
 * the lock was requested. The caller then sees the changes of the call, as if they shared one.
 */
final class OwnPersistenceContext implements Isolation {
  private static final boolean HAS_WEB =
      ClassUtils.isPresent(
          "org.springframework.web.context.request.RequestContextHolder",
          OwnPersistenceContext.class.getClassLoader());

  /** How deep an argument is searched for entities. */
  private static final int DEPTH = 3;

  private final EntityManagerFactory factory;
  private final EntityManagerHolder callersHolder;
  private final SessionImplementor callers;
  private final String path;

  OwnPersistenceContext(EntityManagerFactory factory, EntityManagerHolder callers, String path) {
    this.factory = factory;
    this.callersHolder = callers;
    this.callers = callers.getEntityManager().unwrap(SessionImplementor.class);
    this.path = path;
  }

  /** The new context would neither refresh nor save such an entity. */
  void refuseEntitiesIn(MethodInvocation call) {
    Optional<Object> entity =
        Stream.of(call.getArguments())
            .flatMap(argument -> partsOf(argument, DEPTH))
            .filter(each -> manages(callers, each))
            .findFirst();
    if (entity.isPresent()) {
      throw new InvalidDataAccessApiUsageException(
          "The method %s got a %s that was loaded before the lock %s was requested, so it may be outdated. Pass its id, and load it inside the method."
              .formatted(
                  call.getMethod().getName(),
                  Hibernate.getClassLazy(entity.get()).getSimpleName(),
                  path));
    }
  }

  /** Returns an argument and its parts, such as the elements of a list in a record. */
  private static Stream<Object> partsOf(@Nullable Object value, int depth) {
    if (value == null || depth == 0 || !Hibernate.isInitialized(value)) {
      return Stream.ofNullable(value);
    }
    Stream<?> parts = Stream.empty();
    if (value instanceof Optional<?> optional) {
      parts = optional.stream();
    } else if (value instanceof Collection<?> many) {
      parts = many.stream();
    } else if (value instanceof Map<?, ?> map) {
      parts = map.values().stream();
    } else if (value instanceof Object[] many) {
      parts = Stream.of(many);
    } else if (value instanceof Record) {
      parts =
          Stream.of(value.getClass().getRecordComponents())
              .map(RecordComponent::getAccessor)
              .filter(Method::trySetAccessible)
              .map(accessor -> ReflectionUtils.invokeMethod(accessor, value));
    }
    return Stream.concat(Stream.of(value), parts.flatMap(part -> partsOf(part, depth - 1)));
  }

  private static boolean manages(SessionImplementor session, Object object) {
    return session.getPersistenceContextInternal().isEntryFor(object)
        || session.getPersistenceContextInternal().containsProxy(object);
  }

  /** The method would not save those changes, and the caller would save them over its work. */
  void refuseUnsavedChanges() {
    if (callers.isDirty()) {
      throw new InvalidDataAccessApiUsageException(
          "The caller has changed an entity before the lock %s was requested, and has not saved it. Make that change inside the locked method, or save it first."
              .formatted(path));
    }
  }

  /** If each waiter kept its connection, the holder would get none from the pool. */
  void beforeWait() {
    releaseConnection(callers);
  }

  /** The session takes another connection when it needs one. */
  private static void releaseConnection(SessionImplementor session) {
    if (session.isOpen() && !session.isTransactionInProgress() && !isFinishing()) {
      session.getJdbcCoordinator().getLogicalConnection().manualDisconnect();
    }
  }

  /** A listener after a commit runs while Spring still needs the transaction's connection. */
  private static boolean isFinishing() {
    return TransactionSynchronizationManager.isActualTransactionActive();
  }

  /** Throws if the method has reached an entity of its caller, for example in a field. */
  void requireCallerUnchanged() {
    if (callers.isDirty()) {
      callers.clear(); // A later transaction of the request would save it without the lock.
      throw new InvalidDataAccessApiUsageException(
          "The method has changed an entity that was loaded before the lock %s was requested. That change is not saved. Load the entity inside the method."
              .formatted(path));
    }
  }

  @Override
  public @Nullable Object run(Body body) throws Throwable {
    EntityManager entities = factory.createEntityManager();
    boolean staysOpen = false;
    try {
      SessionImplementor own = entities.unwrap(SessionImplementor.class);
      Object result = runIn(entities, body);
      requireCallerUnchanged();
      releaseConnection(own);
      refreshCaller(own);
      if (result == null || BeanUtils.isSimpleValueType(result.getClass())) {
        return result;
      }
      if (manages(own, result)) {
        return copyForCaller(own, result);
      }
      // The view may load lazy associations of the entities in the result.
      staysOpen = HAS_WEB && closesWithRequest(entities);
      return result;
    } finally {
      if (!staysOpen) {
        EntityManagerFactoryUtils.closeEntityManager(entities);
      }
    }
  }

  private @Nullable Object runIn(EntityManager entities, Body body) throws Throwable {
    EntityManagerHolder holder = new EntityManagerHolder(entities);
    // A scope with the propagation SUPPORTS unbinds the holder when a transaction begins.
    holder.setSynchronizedWithTransaction(
        callersHolder.isSynchronizedWithTransaction()
            && TransactionSynchronizationManager.isSynchronizationActive());
    DataSource source =
        isFinishing() && factory instanceof EntityManagerFactoryInfo info
            ? info.getDataSource()
            : null;
    Object connection =
        source == null ? null : TransactionSynchronizationManager.unbindResourceIfPossible(source);
    TransactionSynchronizationManager.unbindResource(factory);
    TransactionSynchronizationManager.bindResource(factory, holder);
    try {
      return body.run();
    } finally {
      TransactionSynchronizationManager.unbindResourceIfPossible(factory);
      TransactionSynchronizationManager.bindResource(factory, callersHolder);
      if (source != null && connection != null) {
        TransactionSynchronizationManager.bindResource(source, connection);
      }
    }
  }

  /**
   * Reloads the caller's copies of the entities that the method has used. Otherwise the request
   * would show the old values, and could save them again.
   */
  private void refreshCaller(SessionImplementor own) {
    List<Object> outdated = new ArrayList<>();
    for (Map.Entry<Object, EntityEntry> used :
        own.getPersistenceContextInternal().reentrantSafeEntityEntries()) {
      Object copy =
          callers.getPersistenceContextInternal().getEntity(used.getValue().getEntityKey());
      if (copy != null) {
        outdated.add(copy);
      }
    }
    for (Object copy : outdated) {
      try {
        if (manages(callers, copy)) {
          callers.refresh(copy);
        }
      } catch (EntityNotFoundException | UnresolvableObjectException deleted) {
        callers.detach(copy);
      }
    }
  }

  private Object copyForCaller(SessionImplementor own, Object entity) {
    Object copy = callers.find(Hibernate.getClass(entity), own.getIdentifier(entity));
    return copy == null ? entity : copy;
  }

  private static boolean closesWithRequest(EntityManager entities) {
    RequestAttributes request = RequestContextHolder.getRequestAttributes();
    if (request == null) {
      return false;
    }
    request.registerDestructionCallback(
        ObjectUtils.identityToString(entities),
        () -> EntityManagerFactoryUtils.closeEntityManager(entities),
        RequestAttributes.SCOPE_REQUEST);
    return true;
  }
}
