package shop;

import io.quorate.spring.Fenced;
import io.quorate.spring.QueueListener;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/** Work queue: any instance credits the bonus points of a charged order, exactly once. */
@Component
public class Bonus {
  static final String QUEUE = "/queues/charged";

  private final JdbcClient db;

  Bonus(JdbcClient db) {
    this.db = db;
  }

  /** The table needs no unique key, because a repeated delivery skips this method. */
  @QueueListener(value = QUEUE, concurrency = 2)
  @Fenced
  public void credit(Order order) {
    db.sql("INSERT INTO bonus (order_id, customer, points) VALUES (?, ?, ?)")
        .params(order.id(), order.customer(), order.price() / 10)
        .update();
  }
}
