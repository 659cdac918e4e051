package io.quorate.spring;

import io.quorate.Quorate;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.queue.internal.NewItem;
import io.quorate.recipes.queue.internal.PutInterceptor;
import io.quorate.recipes.queue.internal.QueueCore;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.PriorityOrdered;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Lets each put inside a transaction join it, or refuses that put. It is a post-processor, so that
 * no bean gets a client without it. Needs {@code spring-tx}.
 */
final class TransactionalPuts
    implements PutInterceptor, BeanPostProcessor, PriorityOrdered, SmartLifecycle {

  /** Null without {@code spring-jdbc}. */
  private final @Nullable Outboxes outboxes;

  private final TransactionMarks marks = new TransactionMarks();
  private volatile boolean isRunning;

  TransactionalPuts(ConfigurableListableBeanFactory beans) {
    outboxes =
        ClassUtils.isPresent(FencedCall.JDBC, beans.getBeanClassLoader())
            ? new Outboxes(beans)
            : null;
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    if (bean instanceof QuorateClient client) {
      Holder.of(client).set(this);
    } else if (bean instanceof Quorate quorate) {
      Holder.of(quorate.client()).set(this);
    } else if (bean instanceof PlatformTransactionManager manager) {
      DataSource source = outboxes == null ? null : outboxes.add(manager);
      if (bean instanceof ConfigurableTransactionManager configurable) {
        marks.follow(configurable, source);
      }
    }
    return bean;
  }

  @Override
  public int getOrder() {
    return LOWEST_PRECEDENCE;
  }

  @Override
  public void onHandle() {
    if (outboxes != null) {
      outboxes.expectPuts();
    }
  }

  @Override
  public @Nullable CompletableFuture<List<String>> intercept(
      QueueCore queue, List<NewItem> items, List<Op> guards) {
    if (items.isEmpty() || !isInTransaction()) {
      return null;
    }
    if (!guards.isEmpty()) {
      throw refusal(
          queue,
          "the servers would check its guard only after the commit. Remove withGuard, and add"
              + " @Fenced to the method that holds the grant.");
    }
    if (TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
      throw refusal(queue, "that transaction is read-only. Remove readOnly.");
    }
    if (outboxes == null) {
      throw refusal(queue, Outboxes.NO_DATABASE);
    }
    List<NewItem> named =
        items.stream().map(item -> item.withSomeId(queue.client().spi()::nextSecret)).toList();
    outboxes.join(queue, named);
    return CompletableFuture.completedFuture(
        named.stream().map(item -> Objects.requireNonNull(item.id())).toList());
  }

  private boolean isInTransaction() {
    if (CallersTransaction.isActive()) {
      return !TransactionMarks.hasCommitted();
    }
    // A manager can be told to keep its transactions from the synchronization.
    return !TransactionSynchronizationManager.isSynchronizationActive()
        && !TransactionSynchronizationManager.isActualTransactionActive()
        && (marks.hasUnsynchronizedTransaction()
            || (outboxes != null && outboxes.hasTransaction()));
  }

  /**
   * @param reason continues the sentence after "because", and names a remedy
   */
  static IllegalTransactionStateException refusal(QueueCore queue, String reason) {
    return new IllegalTransactionStateException(
        "The put to %s cannot join the open transaction, because %s To put regardless of a rollback, use a method with @Transactional(propagation = NOT_SUPPORTED). To put after the commit, use a @TransactionalEventListener."
            .formatted(queue.root(), reason));
  }

  @Override
  public void start() {
    isRunning = true;
    if (outboxes != null) {
      outboxes.start();
    }
  }

  @Override
  public void stop() {
    isRunning = false;
    if (outboxes != null) {
      outboxes.stop();
    }
  }

  @Override
  public boolean isRunning() {
    return isRunning;
  }

  /** Starts before the web server and the listeners, and stops after them. */
  @Override
  public int getPhase() {
    return -1;
  }
}
