package shop;

import io.quorate.Quorate;
import io.quorate.recipes.Json;
import io.quorate.recipes.queue.QueueConsumer;
import io.quorate.recipes.queue.WorkQueue;
import java.util.concurrent.Executor;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Queue: any instance accepts an order, and any instance charges it. */
@Configuration
class Orders {
  @Bean
  WorkQueue<Order> queue(Quorate quorate) {
    return quorate.queue("/orders", Json.of(Order.class));
  }

  /**
   * If an instance fails while it charges an order, the queue delivers the order to another one.
   */
  @Bean
  QueueConsumer consumer(
      WorkQueue<Order> queue, Billing billing, Executor applicationTaskExecutor) {
    return queue
        .consumer(applicationTaskExecutor, item -> billing.charge(item.value()))
        .concurrency(4)
        .start();
  }
}
