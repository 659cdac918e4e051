package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.recipes.jdbc.TestDatabase;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import jakarta.persistence.PersistenceContext;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration;
import org.springframework.boot.autoconfigure.jdbc.JdbcTemplateAutoConfiguration;
import org.springframework.boot.autoconfigure.orm.jpa.HibernateJpaAutoConfiguration;
import org.springframework.boot.autoconfigure.transaction.TransactionAutoConfiguration;
import org.springframework.boot.autoconfigure.web.servlet.DispatcherServletAutoConfiguration;
import org.springframework.boot.autoconfigure.web.servlet.ServletWebServerFactoryAutoConfiguration;
import org.springframework.boot.autoconfigure.web.servlet.WebMvcAutoConfiguration;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/**
 * The invoice of the README in a web service with Spring Boot's defaults: {@code open-in-view}, a
 * pool of ten connections, and the database's isolation level.
 */
@QuorateEnsemble(servers = 1)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class InvoiceContract {
  private static final int POOL = 10;

  private final Applications applications = new Applications();
  private final HttpClient http = HttpClient.newHttpClient();
  private TestDatabase.Running database;
  private ConfigurableApplicationContext shop;
  private JdbcTemplate jdbc;
  private int lastId;

  abstract TestDatabase kind();

  /** A row. */
  @Entity(name = "invoice")
  public static class Invoice {
    @Id int id;
    boolean paid;
    @ElementCollection List<String> items = new ArrayList<>();
  }

  @ImportAutoConfiguration({
    AopAutoConfiguration.class,
    DataSourceAutoConfiguration.class,
    JdbcTemplateAutoConfiguration.class,
    HibernateJpaAutoConfiguration.class,
    TransactionAutoConfiguration.class,
    ServletWebServerFactoryAutoConfiguration.class,
    DispatcherServletAutoConfiguration.class,
    WebMvcAutoConfiguration.class
  })
  static class Boot {
    @Bean
    PersistenceManagedTypes entities() {
      return PersistenceManagedTypes.of(Invoice.class.getName());
    }
  }

  enum Access {
    JPA,
    JDBC
  }

  /** How the transaction of the caller relates to the method. */
  enum Outer {
    NONE,
    /** The same, and the method has only {@code @Locked @Transactional}. */
    NONE_UNFENCED,
    UNDECLARED,
    REQUIRES_NEW,
    JOINED,
    AFTER_COMMIT
  }

  record Order(int id, Access access, Outer outer, boolean readsBefore, boolean swallows) {}

  record Receipt(Invoice invoice) {}

  static class Billing {
    @PersistenceContext EntityManager entities;
    @Autowired JdbcTemplate jdbc;

    @Locked(value = "/locks/invoice-#{#order.id}", timeout = "20s")
    @Fenced
    public String charge(Order order) {
      return chargeOnce(order, "");
    }

    @Locked(value = "/locks/invoice-#{#order.id}", timeout = "20s")
    @Transactional
    public String chargeUnfenced(Order order) {
      return chargeOnce(order, "");
    }

    @Locked(value = "/locks/invoice-#{#order.id}", timeout = "20s")
    @Fenced
    @Transactional(propagation = Propagation.REQUIRES_NEW)
    public String chargeAnew(Order order) {
      return chargeOnce(order, "");
    }

    @Locked(value = "/locks/invoice-#{#order.id}", timeout = "20s", joinTransaction = true)
    @Fenced
    public String chargeInside(Order order) {
      entities.clear();
      return chargeOnce(order, " FOR UPDATE");
    }

    private String chargeOnce(Order order, String lock) {
      if (order.access() == Access.JPA && lock.isEmpty()) {
        Invoice invoice = entities.find(Invoice.class, order.id());
        if (invoice.paid) {
          return "paid";
        }
        invoice.paid = true;
      } else {
        if (jdbc.queryForObject(PAID + lock, Boolean.class, order.id())) {
          return "paid";
        }
        jdbc.update("UPDATE invoice SET paid = true WHERE id = ?", order.id());
      }
      jdbc.update("INSERT INTO charge VALUES (?)", order.id());
      try {
        if (order.swallows()) {
          jdbc.update("INSERT INTO customer VALUES (1)");
        }
      } catch (DuplicateKeyException e) {
        return "charged";
      }
      return "charged";
    }

    @Locked("/locks/invoice-#{#id}")
    @Fenced
    public Object load(int id, boolean inReceipt) {
      Invoice invoice = entities.find(Invoice.class, id);
      invoice.paid = true;
      return inReceipt ? new Receipt(invoice) : invoice;
    }

    @Locked("/locks/invoice-#{#id}")
    @Fenced
    public void chargeEntity(int id, Object argument) {
      ((Invoice) ((Supplier<?>) argument).get()).paid = true;
      jdbc.update("INSERT INTO charge VALUES (?)", id);
    }
  }

  private static final String PAID = "SELECT paid FROM invoice WHERE id = ?";

  static class Checkout {
    @Autowired ApplicationEventPublisher events;

    @Transactional
    public String inTransaction(Supplier<String> work) {
      return work.get();
    }

    @Transactional
    public void afterCommit(Runnable work, Runnable then) {
      work.run();
      events.publishEvent(new Committed(then));
    }

    record Committed(Runnable then) {}

    @TransactionalEventListener
    public void on(Committed event) {
      event.then().run();
    }
  }

  /** Runs the code of a test in a web request. */
  @RestController
  static class Web {
    @PersistenceContext EntityManager entities;
    final Map<String, Supplier<String>> handlers = new ConcurrentHashMap<>();

    @PostMapping("/run")
    String run(@RequestParam String name) {
      return handlers.get(name).get();
    }

    @ExceptionHandler
    String fail(RuntimeException e) {
      return "failed: " + e;
    }
  }

  @BeforeAll
  void start(EmbeddedEnsemble ensemble) throws Exception {
    database = kind().start();
    shop =
        applications.start(
            ensemble,
            Boot.class,
            Billing.class,
            Checkout.class,
            Web.class,
            "spring.main.web-application-type=servlet",
            "spring.autoconfigure.exclude=",
            "server.address=127.0.0.1",
            "server.port=0",
            "spring.jpa.hibernate.ddl-auto=update",
            "spring.datasource.url=" + database.url(),
            "spring.datasource.username=" + database.user());
    jdbc = shop.getBean(JdbcTemplate.class);
    jdbc.execute("CREATE TABLE charge (id INT)");
    jdbc.execute("CREATE TABLE customer (id INT PRIMARY KEY)");
    jdbc.execute("INSERT INTO customer VALUES (1)");
  }

  @AfterAll
  void stop() {
    try (TestDatabase.Running running = database) {
      shop.close();
    }
  }

  private int newInvoice() {
    jdbc.update("INSERT INTO invoice (id, paid) VALUES (?, false)", ++lastId);
    return lastId;
  }

  private int charges(int id) {
    return jdbc.queryForObject("SELECT COUNT(*) FROM charge WHERE id = ?", Integer.class, id);
  }

  /** Returns the answers of concurrent requests. */
  private List<String> requests(int count, Supplier<String> handler) {
    String name = "invoice-" + lastId;
    shop.getBean(Web.class).handlers.put(name, handler);
    String port = shop.getEnvironment().getProperty("local.server.port");
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/run?name=" + name))
            .POST(HttpRequest.BodyPublishers.noBody())
            .build();
    List<CompletableFuture<HttpResponse<String>>> answers =
        Stream.generate(() -> http.sendAsync(request, HttpResponse.BodyHandlers.ofString()))
            .limit(count)
            .toList();
    return answers.stream().map(answer -> answer.join().body()).toList();
  }

  private Invoice find(int id) {
    return shop.getBean(Web.class).entities.find(Invoice.class, id);
  }

  /** All callers have read before the first one asks for the lock. */
  private List<String> pay(Order order, int callers) {
    Billing billing = shop.getBean(Billing.class);
    Checkout checkout = shop.getBean(Checkout.class);
    CyclicBarrier allHaveRead = new CyclicBarrier(callers);
    Runnable read =
        () -> {
          if (order.readsBefore()) {
            assertThat(find(order.id()).paid).isFalse();
          }
          try {
            allHaveRead.await(20, TimeUnit.SECONDS);
          } catch (Exception e) {
            throw new IllegalStateException(e);
          }
        };
    return requests(
        callers,
        () ->
            switch (order.outer()) {
              case NONE -> after(read, () -> billing.charge(order));
              case NONE_UNFENCED -> after(read, () -> billing.chargeUnfenced(order));
              case UNDECLARED ->
                  checkout.inTransaction(() -> after(read, () -> billing.charge(order)));
              case REQUIRES_NEW ->
                  checkout.inTransaction(() -> after(read, () -> billing.chargeAnew(order)));
              case JOINED ->
                  checkout.inTransaction(() -> after(read, () -> billing.chargeInside(order)));
              case AFTER_COMMIT -> {
                CompletableFuture<String> answer = new CompletableFuture<>();
                checkout.afterCommit(
                    read, () -> answer.completeAsync(() -> billing.charge(order), Runnable::run));
                yield answer.join();
              }
            });
  }

  private static String after(Runnable first, Supplier<String> then) {
    first.run();
    return then.get();
  }

  private static Stream<Order> variants() {
    List<Order> all = new ArrayList<>();
    for (Access access : Access.values()) {
      for (Outer outer : Outer.values()) {
        for (int flags = 0; flags < 4; flags++) {
          all.add(new Order(0, access, outer, flags % 2 == 1, flags >= 2));
        }
      }
    }
    // Only the fence notices that PostgreSQL has rolled back.
    return all.stream().filter(it -> !(it.swallows() && it.outer() == Outer.NONE_UNFENCED));
  }

  @Test
  void noInvoiceIsChargedTwice_andNoCallReturnsWithoutItsCharge() {
    for (Order variant : variants().toList()) {
      Order order =
          new Order(
              newInvoice(),
              variant.access(),
              variant.outer(),
              variant.readsBefore(),
              variant.swallows());

      List<String> answers = pay(order, 3);

      String seen = order + " " + answers;
      int charges = charges(order.id());
      assertThat(charges)
          .as(seen)
          .isLessThan(2)
          .isEqualTo(Collections.frequency(answers, "charged"));
      assertThat(jdbc.queryForObject(PAID, Boolean.class, order.id()))
          .as(seen)
          .isEqualTo(charges == 1);
      if (order.outer() == Outer.UNDECLARED) {
        assertThat(answers).as(seen).allMatch(it -> it.contains("REQUIRES_NEW"));
      } else if (order.swallows() && kind() == TestDatabase.POSTGRESQL) {
        assertThat(answers).as(seen).allMatch(it -> it.startsWith("failed"));
      } else if (order.outer() == Outer.JOINED) {
        assertThat(charges).as(seen).isOne(); // An old snapshot makes the other calls fail.
      } else {
        assertThat(answers).as(seen).containsExactlyInAnyOrder("charged", "paid", "paid");
      }
    }
  }

  @Test
  void asManyWaitersAsConnections_leaveOneForTheHolder() {
    Order order = new Order(newInvoice(), Access.JPA, Outer.NONE, true, false);

    assertThat(pay(order, POOL)).containsOnlyOnce("charged").containsOnly("charged", "paid");
  }

  @Test
  void request_seesTheChangesOfTheMethod_andLoadsItsResultLazily() {
    Billing billing = shop.getBean(Billing.class);
    int read = newInvoice();
    int wrapped = newInvoice();

    assertThat(
            requests(
                1,
                () -> {
                  Invoice before = find(read);
                  Object result = billing.load(read, false);
                  Receipt receipt = (Receipt) billing.load(wrapped, true);
                  return List.of(
                          before.paid, result == before, before.items, receipt.invoice().items)
                      .toString();
                }))
        .containsExactly("[true, true, [], []]");
  }

  @Test
  void entityFromBeforeTheLock_isRefused() {
    Billing billing = shop.getBean(Billing.class);
    List<IntConsumer> mistakes =
        List.of(
            id -> billing.chargeEntity(id, find(id)),
            id -> billing.chargeEntity(id, List.of(new Receipt(find(id)))),
            id -> billing.chargeEntity(id, SingletonSupplier.of(find(id))),
            id -> {
              find(id).items.add("unsaved");
              billing.charge(new Order(id, Access.JPA, Outer.NONE, true, false));
            });
    for (IntConsumer mistake : mistakes) {
      int id = newInvoice();

      List<String> answers = requests(1, () -> after(() -> mistake.accept(id), () -> "charged"));

      assertThat(answers.get(0)).contains("before the lock /locks/invoice-" + id);
      assertThat(charges(id)).isZero();
    }
  }

  @Test
  void newTransactionUnderTheSameFence_doesNotWaitForItself() {
    Billing billing = shop.getBean(Billing.class);
    Order order = new Order(newInvoice(), Access.JDBC, Outer.NONE, false, false);
    Supplier<Object> nested = () -> billing.chargeAnew(order);

    assertThatThrownBy(() -> billing.chargeEntity(order.id(), nested))
        .hasMessageContaining("would wait for its caller");
  }

  @Test
  void connections_keepTheirOwnIdleLimit() {
    String show =
        switch (kind()) {
          case POSTGRESQL -> "SHOW idle_in_transaction_session_timeout";
          case MARIADB -> "SELECT @@idle_transaction_timeout";
          case MYSQL -> "SELECT @@wait_timeout";
          case H2, SQLITE -> "SELECT 0";
        };
    String before = jdbc.queryForObject(show, String.class);

    shop.getBean(Billing.class)
        .charge(new Order(newInvoice(), Access.JPA, Outer.NONE, false, false));

    assertThat(jdbc.queryForObject(show, String.class)).isEqualTo(before).doesNotStartWith("30");
  }
}
