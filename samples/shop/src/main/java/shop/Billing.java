package shop;

import io.quorate.Quorate;
import io.quorate.recipes.queue.WorkQueue;
import io.quorate.spring.Fenced;
import io.quorate.spring.Locked;
import io.quorate.spring.config.Live;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Service;

/** Lock: only one instance at a time changes the invoice of a customer. */
@Service
public class Billing {
  private final JdbcClient db;
  private final Live<Prices> prices;
  private final WorkQueue<Order> charged;

  Billing(JdbcClient db, Live<Prices> prices, Quorate quorate) {
    this.db = db;
    this.prices = prices;
    this.charged = quorate.queue(Bonus.QUEUE, Order.class);
  }

  /** Runs in a transaction, which fails if another instance has got the lock in the meantime. */
  @Locked("/locks/invoice-#{#order.customer()}")
  @Fenced
  public void charge(Order order) throws InterruptedException {
    if (isCharged(order)) {
      return; // A customer who got no answer repeats the order.
    }
    int price = prices.get().of(order.price());
    int total = total(order.customer()) + price;
    db.sql("INSERT INTO charge (order_id, customer, price) VALUES (?, ?, ?)")
        .params(order.id(), order.customer(), price)
        .update();
    db.sql(
            """
            INSERT INTO invoice (customer, total) VALUES (?, ?)
            ON CONFLICT (customer) DO UPDATE SET total = excluded.total
            """)
        .params(order.customer(), total)
        .update();
    charged.put(order); // The put joins the transaction.
  }

  private boolean isCharged(Order order) {
    return db.sql("SELECT EXISTS (SELECT FROM charge WHERE order_id = ?)")
        .param(order.id())
        .query(Boolean.class)
        .single();
  }

  private int total(String customer) {
    return db.sql("SELECT total FROM invoice WHERE customer = ?")
        .param(customer)
        .query(Integer.class)
        .optional()
        .orElse(0);
  }
}
