package io.quorate.spring;

import static io.quorate.spring.Applications.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.Quorate;
import io.quorate.client.GrantLostException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Grant;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.jdbc.TestDatabase;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.PersistenceContext;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * {@link Fenced} methods on one database, with a pool of one connection, with JDBC and with JPA.
 */
@QuorateEnsemble(servers = 1)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class FencedContract {
  @RegisterExtension final Applications applications = new Applications();

  private TestDatabase.Running database;
  private EmbeddedEnsemble ensemble;
  private JdbcTemplate outside;

  abstract TestDatabase kind();

  @BeforeAll
  void startDatabase(EmbeddedEnsemble servers) throws Exception {
    ensemble = servers;
    database = kind().start();
    outside =
        new JdbcTemplate(
            new DriverManagerDataSource(database.url(), database.user(), database.password()));
    outside.execute("CREATE TABLE charge (invoice VARCHAR(20) PRIMARY KEY)");
  }

  @AfterAll
  void stopDatabase() {
    database.close();
  }

  @BeforeEach
  void clear() {
    outside.execute("DELETE FROM charge");
    outside.execute("DROP TABLE IF EXISTS quorate_fence");
  }

  @EnableTransactionManagement
  static class Pool {
    @Bean
    DataSource dataSource(@Value("${db.url}") String url, @Value("${db.user}") String user) {
      HikariDataSource pool = new HikariDataSource();
      pool.setJdbcUrl(url);
      pool.setUsername(user);
      pool.setPassword("");
      pool.setMaximumPoolSize(1);
      pool.setConnectionTimeout(5000);
      return pool;
    }
  }

  interface Store {
    void insert(String invoice);
  }

  static class Jdbc {
    @Bean
    PlatformTransactionManager transactionManager(DataSource source) {
      return new DataSourceTransactionManager(source);
    }

    @Bean
    Store store(DataSource source) {
      return invoice -> new JdbcTemplate(source).update("INSERT INTO charge VALUES (?)", invoice);
    }
  }

  /** A row. */
  @Entity(name = "charge")
  public static class Charge {
    @Id String invoice;
  }

  static class Jpa {
    @Bean
    LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource source) {
      LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
      factory.setDataSource(source);
      factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
      factory.setManagedTypes(PersistenceManagedTypes.of(Charge.class.getName()));
      return factory;
    }

    @Bean
    PlatformTransactionManager transactionManager(EntityManagerFactory factory) {
      return new JpaTransactionManager(factory);
    }

    @Bean
    Store store() {
      return new Store() {
        @PersistenceContext EntityManager entities;

        @Override
        public void insert(String invoice) {
          Charge charge = new Charge();
          charge.invoice = invoice;
          entities.persist(charge);
        }
      };
    }
  }

  static class Billing {
    @Autowired Store store;

    @Locked(value = "/locks/#{#invoice}", timeout = "3s")
    @Fenced
    public void charge(String invoice, Callable<?> then) throws Exception {
      store.insert(invoice);
      then.call();
    }

    @Locked(value = "/locks/#{#invoice}", joinTransaction = true)
    @Fenced
    public void chargeInside(String invoice) {
      store.insert(invoice);
    }

    @LeaderOnly
    @Fenced
    @Transactional(noRollbackFor = IllegalStateException.class)
    public void report(String invoice) {
      store.insert(invoice);
      throw new IllegalStateException("harmless");
    }

    @Locked("/locks/#{#invoice}")
    @Transactional
    public void unfenced(String invoice, Runnable afterCommit) {
      store.insert(invoice);
      TransactionSynchronizationManager.registerSynchronization(
          new TransactionSynchronization() {
            @Override
            public void afterCommit() {
              afterCommit.run();
            }
          });
    }

    @Locked(value = "/locks/#{#invoice}", timeout = "3s", joinTransaction = true)
    public void read(String invoice) {}
  }

  private ConfigurableApplicationContext start(Class<?> access) {
    return applications.start(
        ensemble,
        Pool.class,
        access,
        Billing.class,
        // H2 and SQLite wait for their own lock timeout.
        "db.url=" + database.url().replaceFirst("(?i)(?<=_timeout=)20000", "3000"),
        "db.user=" + database.user(),
        "quorate.leader.path=/leaders/report");
  }

  private List<String> rows() {
    return outside.queryForList("SELECT invoice FROM charge ORDER BY invoice", String.class);
  }

  private static boolean isHeld(QuorateClient other, String path) {
    return Quorate.on(other).lock(path).holderAsync().join().isPresent();
  }

  @ParameterizedTest
  @ValueSource(classes = {Jdbc.class, Jpa.class})
  void commits_rollsBack_andNests(Class<?> access) throws Exception {
    Billing billing = start(access).getBean(Billing.class);
    IOException fault = new IOException("no paper");

    billing.charge(
        "outer",
        () -> {
          billing.chargeInside("inner");
          return null;
        });
    assertThatThrownBy(
            () ->
                billing.charge(
                    "failed",
                    () -> {
                      throw fault;
                    }))
        .isSameAs(fault);
    assertThatThrownBy(() -> billing.report("report")).hasMessage("harmless");

    assertThat(rows()).containsExactly("inner", "outer", "report");
  }

  @ParameterizedTest
  @ValueSource(classes = {Jdbc.class, Jpa.class})
  void staleHolder_writesNothing(Class<?> access) throws Exception {
    ConfigurableApplicationContext shop = start(access);
    Billing billing = shop.getBean(Billing.class);
    billing.charge("late", () -> null);
    outside.update("DELETE FROM charge");
    outside.update("UPDATE quorate_fence SET token = ? WHERE kind = 'lock'", Long.MAX_VALUE);

    assertThatThrownBy(() -> billing.charge("late", () -> null))
        .isInstanceOf(GrantLostException.class);

    assertThatThrownBy(
            () ->
                billing.charge(
                    "lost",
                    () -> {
                      shop.getBean(CurrentGrant.class).get().close();
                      return null;
                    }))
        .isInstanceOf(GrantLostException.class);
    assertThat(rows()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(classes = {Jdbc.class, Jpa.class})
  void callAfterABrokenLock_ends_althoughTheHolderHangs(Class<?> access, QuorateClient other)
      throws Exception {
    Billing hanging = start(Jdbc.class).getBean(Billing.class);
    Billing next = start(access).getBean(Billing.class);
    next.charge("first", () -> null);
    CompletableFuture<Boolean> inside = new CompletableFuture<>();
    CompletableFuture<Boolean> end = new CompletableFuture<>();
    FutureTask<Throwable> holder =
        new FutureTask<>(
            () ->
                catchThrowable(
                    () -> hanging.charge("7", () -> inside.complete(true) && end.join())));
    new Thread(holder).start();
    try {
      inside.join();
      // In one step, because the holder removes the rest as soon as it notices a deletion.
      other.multi(
          other.children("/locks/7").names().stream()
              .map(name -> Op.delete("/locks/7/" + name))
              .toList());

      Throwable failure = catchThrowable(() -> next.charge("7", () -> null));

      assertThat(failure).hasStackTraceContaining("fence of /locks/7");
      if (kind() == TestDatabase.POSTGRESQL) {
        String blocker = "SELECT pid FROM pg_stat_activity WHERE state = 'idle in transaction'";
        assertThat(failure)
            .isInstanceOf(WaitTimeoutException.class)
            .hasMessageContaining("session " + outside.queryForObject(blocker, Long.class));
      }
    } finally {
      end.complete(true);
    }
    assertThat(holder.get()).isInstanceOf(GrantLostException.class);
    next.charge("7", () -> null);
  }

  /** Redisson #2183. */
  @ParameterizedTest
  @ValueSource(classes = {Jdbc.class, Jpa.class})
  void lock_outlastsItsOwnTransaction_andThatOfTheCaller(Class<?> access, QuorateClient other)
      throws InterruptedException {
    ConfigurableApplicationContext shop = start(access);
    Billing billing = shop.getBean(Billing.class);
    QuorateClient own = shop.getBean(QuorateClient.class);
    List<Boolean> held = new ArrayList<>();

    billing.unfenced("own", () -> held.add(isHeld(own, "/locks/own")));
    new TransactionTemplate(shop.getBean(PlatformTransactionManager.class))
        .executeWithoutResult(
            status -> {
              billing.read("callers");
              billing.read("callers");
              held.add(isHeld(own, "/locks/callers"));
            });

    assertThat(held).containsExactly(true, true);
    Quorate.on(other).lock("/locks/callers").acquire(TIMEOUT).close();
  }

  static class TwoDatabases {
    @Bean
    @Primary
    PlatformTransactionManager other() {
      return new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
    }
  }

  @Qualifier("transactionManager")
  static class Qualified {
    @Locked("/locks/qualified")
    @Fenced
    @Transactional
    public void run() {}
  }

  @Test
  void qualifierOfTheClass_choosesTheDatabase() {
    applications
        .start(
            ensemble,
            Pool.class,
            Jdbc.class,
            TwoDatabases.class,
            Qualified.class,
            "db.url=" + database.url(),
            "db.user=" + database.user())
        .getBean(Qualified.class)
        .run();

    assertThat(
            outside.queryForList(
                "SELECT path FROM quorate_fence WHERE kind = 'lock'", String.class))
        .containsExactly("/locks/qualified");
  }

  @ParameterizedTest
  @ValueSource(classes = {Jdbc.class, Jpa.class})
  void callInsideATransaction_throwsBeforeItWaits(Class<?> access, QuorateClient other)
      throws InterruptedException {
    ConfigurableApplicationContext shop = start(access);
    Billing billing = shop.getBean(Billing.class);
    TransactionTemplate caller =
        new TransactionTemplate(shop.getBean(PlatformTransactionManager.class));

    try (Grant busy = Quorate.on(other).lock("/locks/busy").acquire(TIMEOUT)) {
      for (Runnable call :
          List.<Runnable>of(() -> billing.unfenced("busy", () -> {}), () -> billing.report("a"))) {
        assertThatThrownBy(() -> caller.executeWithoutResult(status -> call.run()))
            .isInstanceOf(IllegalTransactionStateException.class)
            .hasMessageContainingAll("Billing.", "REQUIRES_NEW", "joinTransaction = true");
      }
    }
    assertThatThrownBy(() -> billing.unfenced("a", () -> billing.unfenced("b", () -> {})))
        .as("a call from afterCommit")
        .isInstanceOf(IllegalTransactionStateException.class);
    assertThat(rows()).containsExactly("a");
  }

  @Test
  void sqlError_isADataAccessException() {
    Billing billing = start(Jdbc.class).getBean(Billing.class);
    outside.execute("DROP TABLE quorate_fence");
    outside.execute("CREATE TABLE quorate_fence (other INT)");

    assertThatThrownBy(() -> billing.charge("1", () -> null))
        .isInstanceOf(DataAccessException.class);
    assertThat(catchThrowable(() -> start(Jdbc.class))).hasMessageContaining("quorate_fence");
  }
}
