package shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.embedded.FreePorts;
import java.io.IOException;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.postgresql.PGConnection;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.web.client.RestClient;

/**
 * Goal: no row is wrong after an instance was killed or frozen.
 *
 * <p>Method: the test holds a lock in the database that an instance needs in the middle of its
 * transaction. So it hits the instance after it has read the rows and before it has written them.
 * With {@link NoRollback}, the instance then commits although it knows of the loss.
 */
@Tag("long")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class FaultsTest {
  private static final int PRICE = 100;
  private static final int ORDERS_IN_FLIGHT = 8;
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  /** Each charge must belong to an invoice, and each report must continue the one before. */
  private static final String WRONG_ROWS =
      """
      SELECT format('invoice of %s: %s, but charged %s', customer, i.total, sum(price))
      FROM invoice i FULL JOIN charge c USING (customer)
      GROUP BY customer, i.total HAVING i.total IS DISTINCT FROM sum(price)
      UNION ALL
      SELECT format('report %s: %s of %s after %s', id, revenue, total, before)
      FROM (SELECT *, lag(total, 1, 0) OVER (ORDER BY id) AS before FROM report) r
      WHERE revenue <> total - before
      """;

  private final List<Integer> ports = new ArrayList<>();
  private final Queue<Order> orders = new ConcurrentLinkedQueue<>();
  private final ExecutorService requests = Executors.newCachedThreadPool();
  private final AtomicInteger numbers = new AtomicInteger();
  private final Random random = new Random(1);
  private volatile boolean open = true;
  private LocalShop shop;
  private JdbcClient db;

  @BeforeEach
  void start() throws IOException, InterruptedException {
    ports.addAll(FreePorts.find(3));
    shop = new LocalShop(ports, "--" + NoRollback.PROPERTY + "=true");
    db = JdbcClient.create(shop.database);
  }

  @AfterEach
  void stop() {
    shop.close();
    requests.shutdown();
  }

  @Test
  void instancesAreKilledAndFrozen_noRowIsWrong() throws Exception {
    CompletableFuture<Void> customers = open();

    hitWhileCharging("STOP");
    hitWhileReporting("STOP");
    for (int port : ports) {
      hitAtAnyMoment("STOP", port);
    }
    changeDiscount();
    hitWhileCharging("KILL");
    hitWhileReporting("KILL");
    hitAtAnyMoment("KILL", ports.get(0));

    open = false;
    customers.get();
    await("the last charge", () -> charges() == orders.size());
    await("the last report", this::isReportComplete);
    assertThat(wrongRows()).isEmpty();
    await("the last bonus", () -> count("SELECT count(DISTINCT order_id) FROM bonus") == charges());
    assertThat(count("SELECT count(*) FROM bonus")).isEqualTo(charges());
    assertThat(db.sql("SELECT DISTINCT price FROM charge").query(Integer.class).list())
        .containsExactlyInAnyOrder(PRICE, PRICE / 2);
  }

  /** Proves that the other test can fail: here, the fence lets every instance pass. */
  @Test
  void fenceIsOpen_rowsAreWrong() throws Exception {
    openFence();
    CompletableFuture<Void> customers = open();

    while (!wrongRows().contains("invoice")) {
      hitWhileCharging("STOP");
    }
    while (!wrongRows().contains("report")) {
      hitWhileReporting("STOP");
    }

    open = false;
    customers.get();
  }

  /** Gives each transaction its own row, so that transactions never conflict. */
  private void openFence() {
    shop.awaitInstances();
    db.sql(
            """
            CREATE FUNCTION pass() RETURNS trigger LANGUAGE plpgsql
            AS 'BEGIN NEW.path := gen_random_uuid(); RETURN NEW; END'
            """)
        .update();
    db.sql(
            """
            CREATE TRIGGER pass BEFORE INSERT ON quorate_fence
            FOR EACH ROW WHEN (NEW.path LIKE '/%') EXECUTE FUNCTION pass()
            """)
        .update();
    db.sql("DELETE FROM quorate_fence").update();
  }

  /** Returns when all instances are busy. */
  private CompletableFuture<Void> open() {
    shop.awaitInstances();
    CompletableFuture<Void> customers = CompletableFuture.runAsync(this::keepOrdering);
    await("the first charges", () -> charges() > 20);
    return customers;
  }

  private void keepOrdering() {
    while (open) {
      int customer = numbers.get() % 10;
      place(newOrder("customer " + customer));
      await("charges", () -> charges() > orders.size() - ORDERS_IN_FLIGHT);
    }
  }

  private Order newOrder(String customer) {
    return new Order("order " + numbers.incrementAndGet(), customer, PRICE);
  }

  /** Does not wait for the charge, because the test blocks some orders on purpose. */
  private void place(Order order) {
    orders.add(order);
    requests.execute(() -> shop.order(order));
  }

  /** Between reading an invoice and writing it. */
  private void hitWhileCharging(String signal) throws Exception {
    Order order = newOrder("zoe");
    Order next = newOrder("zoe");
    String sameCharge = "INSERT INTO charge VALUES ('%s', '', 0)".formatted(order.id());
    Hit hit = hit(signal, sameCharge, () -> place(order));
    place(next);
    goOn(hit, () -> price(next) > 0);
  }

  /** Between reading the last report and writing the next one. */
  private void hitWhileReporting(String signal) throws Exception {
    Hit hit = hit(signal, "LOCK TABLE report IN EXCLUSIVE MODE", () -> {});
    int reports = count("SELECT count(*) FROM report");
    goOn(hit, () -> count("SELECT count(*) FROM report") > reports);
  }

  /** An instance that got a signal, and the process of the database that runs its transaction. */
  private record Hit(String signal, int port, int backend) {}

  private Hit hit(String signal, String locking, Runnable work) throws Exception {
    try (Connection own = shop.database.getConnection();
        Statement statement = own.createStatement()) {
      own.setAutoCommit(false);
      statement.execute(locking);
      int ownBackend = own.unwrap(PGConnection.class).getBackendPID();
      work.run();
      await("a transaction that needs the lock", () -> !waiting(ownBackend).isEmpty());
      Map<String, Object> waiting = waiting(ownBackend).get(0);
      int port = Integer.parseInt((String) waiting.get("application_name"));
      send(signal, port);
      return new Hit(signal, port, (Integer) waiting.get("pid"));
    }
  }

  /** Returns the transactions that wait for a lock of {@code backend}. */
  private List<Map<String, Object>> waiting(int backend) {
    return db.sql(
            """
            SELECT pid, application_name FROM pg_stat_activity
            WHERE ? = ANY (pg_blocking_pids(pid))
            """)
        .param(backend)
        .query()
        .listOfRows();
  }

  /**
   * Wakes a frozen instance when the next one has written, or waits for it. Behind an open fence, a
   * repeated order can wait for its row, and would do so until the idle timeout.
   */
  private void goOn(Hit hit, BooleanSupplier written) throws Exception {
    if (hit.signal().equals("STOP")) {
      await("the next instance", () -> written.getAsBoolean() || !waiting(hit.backend()).isEmpty());
      shop.signal("CONT", hit.port());
    }
    shop.awaitInstances();
  }

  private void send(String signal, int port) throws Exception {
    System.out.println(signal + " " + port + " after " + charges() + " charges");
    shop.signal(signal, port);
  }

  private void hitAtAnyMoment(String signal, int port) throws Exception {
    int moment = charges() + random.nextInt(20);
    await("more charges", () -> charges() >= moment);
    send(signal, port);
    if (signal.equals("STOP")) {
      await("the end of its session", () -> !overview(other(port)).contains(":" + port));
      shop.signal("CONT", port);
    }
    shop.awaitInstances();
  }

  private int other(int port) {
    return ports.get((ports.indexOf(port) + 1) % ports.size());
  }

  private void changeDiscount() {
    RestClient.create()
        .put()
        .uri(LocalShop.uri(ports.get(0)) + "/discount/50")
        .retrieve()
        .toBodilessEntity();
    for (int port : ports) {
      await("the new discount", () -> overview(port).contains("\"discount\" : 50"));
    }
  }

  private static String overview(int port) {
    return RestClient.create().get().uri(LocalShop.uri(port)).retrieve().body(String.class);
  }

  /** Prints long waits, so that the output shows what a slow run waited for. */
  private void await(String what, BooleanSupplier condition) {
    long begin = System.nanoTime();
    shop.ensemble.await(what, TIMEOUT, condition);
    long seconds = Duration.ofNanos(System.nanoTime() - begin).toSeconds();
    if (seconds > 0) {
      System.out.println("waited " + seconds + " s for " + what);
    }
  }

  private int count(String sql) {
    return db.sql(sql).query(Integer.class).single();
  }

  private int charges() {
    return count("SELECT count(*) FROM charge");
  }

  private boolean isReportComplete() {
    return count("SELECT max(total) FROM report") == count("SELECT sum(price) FROM charge");
  }

  /** Returns 0 for an order that was not charged. */
  private int price(Order order) {
    return db.sql("SELECT price FROM charge WHERE order_id = ?")
        .param(order.id())
        .query(Integer.class)
        .optional()
        .orElse(0);
  }

  private String wrongRows() {
    return String.join("\n", db.sql(WRONG_ROWS).query(String.class).list());
  }
}
