package io.quorate.spring;

import io.quorate.Quorate;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.lock.internal.work.ThreadScopes;
import io.quorate.recipes.queue.Item;
import io.quorate.recipes.queue.QueueConsumer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.SmartLifecycle;

/** Runs the {@link QueueListener} methods from the start of the application to its stop. */
final class QueueListeners implements SmartLifecycle {
  private final Quorate quorate;
  private final ConfigurableListableBeanFactory beans;
  private final Duration handOver;
  private volatile List<Running> consumers = List.of();
  private volatile boolean isRunning;

  private record Running(QueueConsumer consumer, ExecutorService threads) {}

  QueueListeners(Quorate quorate, ConfigurableListableBeanFactory beans, Duration handOver) {
    this.quorate = quorate;
    this.beans = beans;
    this.handOver = handOver;
  }

  @Override
  public void start() {
    List<Running> all =
        beans.getBean(AnnotationsPostProcessor.class).listeners().stream()
            .map(each -> create(each.method(), beans.getBean(each.bean())))
            .toList();
    consumers = all;
    isRunning = true;
    if (!all.isEmpty()) {
      beans.getBean(ApplicationStart.class).whenReady("its queues", () -> join(all));
    }
  }

  private Running create(ListenerMethod method, Object bean) {
    ThreadScopes scopes = ThreadScopes.of(quorate.client());
    ExecutorService threads =
        Executors.newCachedThreadPool(
            run -> {
              Thread thread = new Thread(run, "quorate-listener " + method.queue());
              thread.setContextClassLoader(bean.getClass().getClassLoader());
              return thread;
            });
    try {
      QueueConsumer consumer =
          method
              .open(quorate, beans)
              .consumer(
                  threads,
                  item -> method.advised().call(bean, item, scopes, argument(method, item)));
      return new Running(consumer.concurrency(method.concurrency()), threads);
    } catch (IllegalArgumentException e) {
      throw method.advised().refusal(String.valueOf(e.getMessage()), e);
    }
  }

  private static Object argument(ListenerMethod method, Item<?> item) {
    return method.takesItem() ? item : item.value();
  }

  private synchronized void join(List<Running> all) {
    if (isRunning && consumers.equals(all)) {
      all.forEach(each -> each.consumer.start());
    }
  }

  /** The calls get their time together, and not one after the other. */
  @Override
  public synchronized void stop() {
    isRunning = false;
    CompletableFuture<?> ended =
        Futures.all(consumers.stream().map(each -> each.consumer.closeAsync()).toList());
    if (!quorate.client().spi().isOutOfReach()) {
      Waits.quietly(quorate.client(), ended, handOver);
    }
    consumers.forEach(each -> each.threads.shutdownNow());
    Waits.forEnsemble(quorate.client(), ended);
  }

  @Override
  public boolean isRunning() {
    return isRunning;
  }
}
