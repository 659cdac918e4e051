package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Codec;
import io.quorate.recipes.queue.Item;
import io.quorate.recipes.queue.WorkQueue;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The rules of {@link QueueListener}, against a real server. */
@QuorateEnsemble(servers = 1)
class QueueListenerTest {
  @RegisterExtension final Applications applications = new Applications();

  record Hook(long number) {}

  /** The first attempt fails before its commit, and the second one after it. */
  static class Recorder {
    @Autowired private JdbcTemplate jdbc;
    @Autowired private CurrentGrant current;

    @QueueListener(value = "/queues/${name}", concurrency = 2, maxBackoff = "${pause}")
    @Fenced
    @Transactional
    public void record(Hook hook) throws IOException {
      jdbc.update("INSERT INTO report VALUES (?)", hook.number());
      if (((Item<?>) current.get()).attempt() == 1) {
        throw new IOException("Spring would commit after a checked exception.");
      }
      TransactionSynchronizationManager.registerSynchronization(
          new TransactionSynchronization() {
            @Override
            public void afterCommit() {
              throw new IllegalStateException("planned");
            }
          });
    }
  }

  @Test
  void fencedListener_thatFailsAroundItsCommit_writesOneRowForEachItem(
      EmbeddedEnsemble ensemble, QuorateClient client) throws Exception {
    WorkQueue<Hook> hooks = Quorate.on(client).queue("/queues/hooks", Hook.class);
    hooks.putAll(List.of(new Hook(1), new Hook(2), new Hook(3)));

    ConfigurableApplicationContext application =
        applications.start(
            ensemble,
            ScheduledJobTest.Database.class,
            Recorder.class,
            "name=hooks",
            "pause=2ms",
            "logging.level.io.quorate.recipes.internal.async.CurrentProblem=OFF");

    JdbcTemplate jdbc = application.getBean(JdbcTemplate.class);
    ensemble.await(
        "three rows, whose items are acknowledged",
        () ->
            jdbc.queryForList("SELECT * FROM report").size() >= 3
                && jdbc.queryForList("SELECT * FROM quorate_done").isEmpty());
    assertThat(jdbc.queryForList("SELECT planned FROM report", Long.class))
        .containsExactlyInAnyOrder(1L, 2L, 3L);
    assertThat(hooks.deadLetters()).isEmpty();
    assertThatThrownBy(() -> application.getBean(Recorder.class).record(new Hook(4)))
        .hasMessageContaining("Only the queue /queues/hooks may call record");
  }

  static class Mailer {
    private final List<Object> heard = new CopyOnWriteArrayList<>();
    private final CountDownLatch mayEnd = new CountDownLatch(1);

    @Bean
    static WorkQueue<String> mails(Quorate quorate) {
      return quorate.queue("/queues/mails", Codec.TEXT);
    }

    @QueueListener("mails")
    public void send(Item<String> mail) throws InterruptedException {
      heard.add(mail.value());
      mayEnd.await();
    }

    @QueueListener(value = "/queues/lists", maxAttempts = 1)
    public void fail(List<Hook> hooks) {
      throw new IllegalStateException("number " + hooks.get(0).number());
    }

    @Bean
    static WorkQueue<Integer> lengths(Quorate quorate) {
      Codec<Integer> length = Codec.of("a length", number -> new byte[number], data -> data.length);
      return quorate.queue("/queues/lengths", length).maxAttempts(1);
    }

    @QueueListener("/queues/lengths")
    public void refuse(int length) {
      throw new IllegalStateException("length " + length);
    }

    public List<Object> heard() {
      return heard;
    }

    public void end() {
      mayEnd.countDown();
    }
  }

  @Test
  void listeners_useTheirOptions_andFinishTheirItemsAtShutdown(
      EmbeddedEnsemble ensemble, QuorateClient client) throws Exception {
    WorkQueue<String> mails = Quorate.on(client).queue("/queues/mails", String.class);
    WorkQueue<String> lists = Quorate.on(client).queue("/queues/lists", String.class);
    mails.putAll(List.of("first", "second"));
    lists.put("[{\"number\": 7}]");
    WorkQueue<String> lengths = Quorate.on(client).queue("/queues/lengths", String.class);
    lengths.put("abc");
    ConfigurableApplicationContext application =
        applications.start(
            ensemble,
            Mailer.class,
            "logging.level.io.quorate.recipes.internal.async.CurrentProblem=OFF");
    Mailer mailer = application.getBean(Mailer.class);
    QueueListeners listeners = application.getBean(QueueListeners.class);
    ensemble.await("a mail", () -> !mailer.heard().isEmpty());
    ensemble.await("a dead letter", () -> !lists.deadLettersAsync().join().isEmpty());
    ensemble.await("another one", () -> !lengths.deadLettersAsync().join().isEmpty());

    CompletableFuture<Void> closed = new CompletableFuture<>();
    Thread closer =
        new Thread(
            () -> {
              application.close();
              closed.complete(null);
            });
    closer.start();
    ensemble.await(
        "the stop",
        () -> !listeners.isRunning() && closer.getState() == Thread.State.TIMED_WAITING);
    mailer.end();
    closed.join();

    assertThat(mailer.heard()).containsExactly("first");
    assertThat(mails.poll(Duration.ofSeconds(20)).value()).isEqualTo("second");
    assertThat(mails.poll(Duration.ZERO)).isNull();
    assertThat(lists.deadLetters().get(0).reason()).contains("number 7");
    assertThat(lengths.deadLetters().get(0).reason()).contains("length 3");
    assertThat(lengths.deadLetters().get(0).attempts()).isEqualTo(1);
  }

  static class WithResult {
    @QueueListener("/queues/a")
    public String listen(Hook hook) {
      return "";
    }
  }

  static class WithLock {
    @QueueListener("/queues/a")
    @Locked("/locks/a")
    public void listen(Hook hook) {}
  }

  static class WithoutType {
    @QueueListener("/queues/a")
    public void listen(Item<?> item) {}
  }

  static class WithoutSlash {
    @QueueListener("queues/a")
    public void listen(Hook hook) {}
  }

  static class WithoutThreads {
    @QueueListener(value = "/queues/a", concurrency = 0)
    public void listen(Hook hook) {}
  }

  static class WithOtherType {
    @Bean
    static WorkQueue<String> mails(Quorate quorate) {
      return quorate.queue("/queues/a", String.class);
    }

    @QueueListener("mails")
    public void listen(Hook hook) {}
  }

  @Test
  void badMethod_failsTheStart(EmbeddedEnsemble ensemble) {
    Map.of(
            WithResult.class, "Expected a void method",
            WithLock.class, "Remove @Locked",
            WithoutType.class, "as in Item<Webhook>",
            WithoutSlash.class, "begins with a slash",
            WithoutThreads.class, "concurrency",
            WithOtherType.class, "has values of java.lang.String")
        .forEach(
            (bean, reason) ->
                assertThat(applications.refusal(ensemble, bean))
                    .contains(bean.getSimpleName() + ".listen", reason));
  }
}
