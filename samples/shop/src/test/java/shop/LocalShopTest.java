package shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.embedded.FreePorts;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.jdbc.core.simple.JdbcClient;

/** Goal: the shop starts and works. One instance is enough for that. */
class LocalShopTest {
  private LocalShop shop;

  @BeforeEach
  void start() throws IOException, InterruptedException {
    shop = new LocalShop(FreePorts.find(1));
  }

  @AfterEach
  void stop() {
    shop.close();
  }

  // An order repeats until it succeeds or the shop closes, and an interrupt does not end it.
  @Test
  @Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void repeatedOrder_isChargedOnce_andReported_andEarnsItsPointsOnce() {
    shop.awaitInstances();
    JdbcClient db = JdbcClient.create(shop.database);

    shop.order(new Order("1", "ann", 100));
    shop.order(new Order("1", "ann", 100));
    shop.order(new Order("2", "ann", 20));

    assertThat(db.sql("SELECT total FROM invoice").query(Integer.class).list())
        .containsExactly(120);
    shop.ensemble.await(
        "the leader's report",
        Duration.ofMinutes(1),
        () -> db.sql("SELECT total FROM report").query(Integer.class).list().contains(120));
    shop.ensemble.await(
        "the points of both orders",
        Duration.ofMinutes(1),
        () -> db.sql("SELECT points FROM bonus").query(Integer.class).list().size() >= 2);
    shop.ensemble.await(
        "empty tables of the queue",
        () ->
            db.sql("SELECT queue FROM quorate_outbox UNION ALL SELECT queue FROM quorate_done")
                .query(String.class)
                .list()
                .isEmpty());
    assertThat(db.sql("SELECT points FROM bonus").query(Integer.class).list())
        .containsExactlyInAnyOrder(10, 2);
  }
}
