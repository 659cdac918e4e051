package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Grant;
import io.quorate.recipes.jdbc.Outbox;
import io.quorate.recipes.jdbc.TestDatabase;
import io.quorate.recipes.queue.Item;
import io.quorate.recipes.queue.WorkQueue;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A put inside a transaction joins it or is refused. The pool has one connection. */
@QuorateEnsemble(servers = 1)
class TransactionalPutTest {
  private static final String PATH = "/queues/ünï code";

  @RegisterExtension final Applications applications = new Applications();

  private TestDatabase.Running database;
  private DataSource outside;
  private EmbeddedEnsemble ensemble;
  private WorkQueue<String> observed;

  static class Queues {
    @Bean
    WorkQueue<String> hooks(Quorate quorate) {
      return quorate.queue(PATH, String.class);
    }
  }

  @BeforeEach
  void startDatabase(EmbeddedEnsemble servers, QuorateClient client) throws Exception {
    ensemble = servers;
    observed = Quorate.on(client).queue(PATH, String.class);
    database = TestDatabase.H2.start();
    outside = new DriverManagerDataSource(database.url(), database.user(), database.password());
  }

  @AfterEach
  void stopDatabase() {
    applications.afterEach(null);
    database.close();
  }

  private ConfigurableApplicationContext start(Class<?>... beans) {
    List<Object> parts = new ArrayList<>(List.of(beans));
    parts.addAll(
        List.of(
            FencedContract.Pool.class, "db.url=" + database.url(), "db.user=" + database.user()));
    return applications.start(ensemble, parts.toArray());
  }

  private List<String> delivered() throws InterruptedException {
    ensemble.await(
        "an empty outbox",
        () -> new JdbcTemplate(outside).queryForList("SELECT seq FROM quorate_outbox").isEmpty());
    List<String> values = new ArrayList<>();
    for (Item<String> item; (item = observed.poll(Duration.ZERO)) != null; item.ack()) {
      values.add(item.value());
    }
    return values;
  }

  private static String put(WorkQueue<String> queue, String value) {
    return queue.putAsync(value).join();
  }

  private static void putAfterCommit(WorkQueue<String> queue, String value) {
    TransactionSynchronizationManager.registerSynchronization(
        new TransactionSynchronization() {
          @Override
          public void afterCommit() {
            put(queue, value);
          }
        });
  }

  @ParameterizedTest
  @ValueSource(classes = {FencedContract.Jdbc.class, FencedContract.Jpa.class})
  void put_followsItsTransaction(Class<?> manager) throws Exception {
    ConfigurableApplicationContext application = start(manager, Queues.class);
    WorkQueue<String> queue =
        Quorate.on(application.getBean(QuorateClient.class)).queue(PATH, String.class);
    TransactionTemplate transaction =
        new TransactionTemplate(application.getBean(PlatformTransactionManager.class));
    TransactionTemplate without = new TransactionTemplate(transaction.getTransactionManager());
    without.setPropagationBehavior(TransactionDefinition.PROPAGATION_NOT_SUPPORTED);

    transaction.executeWithoutResult(
        status -> {
          put(queue, "rolled back");
          without.executeWithoutResult(none -> put(queue, "regardless"));
          status.setRollbackOnly();
        });
    transaction.executeWithoutResult(
        status -> {
          assertThat(put(queue, "committed")).matches("[0-9a-f]{32}");
          assertThat(put(queue.withId(manager.getName()), "with id")).isEqualTo(manager.getName());
          putAfterCommit(queue, "after the commit");
        });
    // The listeners of JPA entities run inside the commit, which can still fail.
    ((AbstractPlatformTransactionManager) transaction.getTransactionManager())
        .addListener(
            new TransactionExecutionListener() {
              @Override
              public void beforeCommit(TransactionExecution execution) {
                put(queue, "during a failed commit");
                throw new IllegalStateException("planned");
              }
            });
    assertThatThrownBy(() -> transaction.executeWithoutResult(status -> {})).hasMessage("planned");

    assertThat(delivered())
        .containsExactlyInAnyOrder("regardless", "committed", "with id", "after the commit");
  }

  @Test
  void put_underAManagerThatIsNoBean_joinsOrIsRefused() throws Exception {
    ConfigurableApplicationContext application = start(FencedContract.Jdbc.class, Queues.class);
    Quorate quorate = application.getBean(Quorate.class);
    WorkQueue<String> queue = quorate.queue(PATH, String.class);
    DataSourceTransactionManager manager =
        new DataSourceTransactionManager(application.getBean(DataSource.class));
    TransactionTemplate own = new TransactionTemplate(manager);
    TransactionTemplate foreign =
        new TransactionTemplate(new DataSourceTransactionManager(outside));

    own.executeWithoutResult(status -> putAfterCommit(queue, "after the commit"));
    assertThatThrownBy(() -> foreign.execute(status -> put(queue, "foreign")))
        .isInstanceOf(IllegalTransactionStateException.class)
        .hasMessageContaining("@TransactionalEventListener");
    try (Grant grant = quorate.lock("/locks/a").acquire(Duration.ofSeconds(20))) {
      assertThatThrownBy(() -> own.execute(status -> put(queue.withGuard(grant), "guarded")))
          .hasMessageContaining("Remove withGuard");
    }
    own.setReadOnly(true);
    assertThatThrownBy(() -> own.execute(status -> put(queue, "read-only")))
        .hasMessageContaining("Remove readOnly");
    own.setReadOnly(false);
    manager.setTransactionSynchronization(AbstractPlatformTransactionManager.SYNCHRONIZATION_NEVER);
    own.executeWithoutResult(
        status -> {
          put(queue, "rolled back");
          status.setRollbackOnly();
        });

    assertThat(delivered()).containsExactly("after the commit");
  }

  /** Stands for the manager of a broker. */
  static class Broker extends AbstractPlatformTransactionManager {
    @Override
    protected Object doGetTransaction() {
      return "";
    }

    @Override
    protected void doBegin(Object transaction, TransactionDefinition definition) {}

    @Override
    protected void doCommit(DefaultTransactionStatus status) {}

    @Override
    protected void doRollback(DefaultTransactionStatus status) {}
  }

  @Test
  void put_inATransactionWithoutDatabase_isRefused() throws Exception {
    ConfigurableApplicationContext application =
        start(FencedContract.Jdbc.class, Broker.class, Queues.class);
    WorkQueue<String> queue = application.getBean(Quorate.class).queue(PATH, String.class);
    Broker broker = application.getBean(Broker.class);
    TransactionTemplate jdbc =
        new TransactionTemplate(application.getBean(DataSourceTransactionManager.class));
    Runnable refused =
        () ->
            assertThatThrownBy(() -> new TransactionTemplate(broker).execute(it -> put(queue, "a")))
                .hasMessageContaining("has no JDBC connection");

    jdbc.executeWithoutResult(status -> refused.run());
    broker.setTransactionSynchronization(AbstractPlatformTransactionManager.SYNCHRONIZATION_NEVER);
    refused.run();
    put(queue, "outside");

    assertThat(delivered()).containsExactly("outside");
  }

  @Test
  void leftoverRows_areRelayedAfterARestart_withoutAHandle() throws Exception {
    try (Connection connection = outside.getConnection()) {
      connection.setAutoCommit(false);
      try (Outbox<String> outbox = Outbox.start(outside, observed)) {
        outbox.put(connection, "left over");
      }
      connection.commit();
    }

    start(FencedContract.Jdbc.class);

    assertThat(delivered()).containsExactly("left over");
  }
}
