package io.quorate.spring;

import static io.quorate.spring.Applications.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.LogLines;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.Grant;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.leader.LeaderLatch;
import io.quorate.recipes.leader.Term;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.Mono;

/** The rules of {@link LeaderOnly} beyond {@link MatrixTest}, against a real server. */
@QuorateEnsemble(servers = 1, scope = QuorateEnsemble.Scope.METHOD)
class LeaderOnlyTest {
  private static final String PATH = "/leaders/shop";
  private static final String ELECTION = "quorate.leader.path=" + PATH;
  private static final String SHORT_HAND_OVER = "quorate.leader.hand-over=1s";

  @RegisterExtension final Applications applications = new Applications();

  @EnableScheduling
  static class Ticker {
    private final BlockingQueue<String> told = new LinkedBlockingQueue<>();

    @Scheduled(fixedDelay = 1)
    @LeaderOnly
    public Mono<Void> run() {
      return Mono.<Void>never()
          .doOnSubscribe(it -> told.add("begun"))
          .doOnCancel(() -> told.add("cancelled"));
    }

    String next() throws InterruptedException {
      return told.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
  }

  @Test
  void scheduledMono_followsTheLeadership(EmbeddedEnsemble ensemble, QuorateClient other)
      throws InterruptedException {
    ConfigurableApplicationContext first =
        applications.start(ensemble, Ticker.class, ELECTION, SHORT_HAND_OVER);
    assertThat(first.getBean(Ticker.class).next()).isEqualTo("begun");
    ConfigurableApplicationContext second =
        applications.start(ensemble, Ticker.class, ELECTION, SHORT_HAND_OVER);
    LeaderLatch onlooker = Quorate.on(other).leader(PATH, "onlooker");
    ensemble.await("two participants", () -> onlooker.participantsAsync().join().size() == 2);

    onlooker.depose();

    assertThat(first.getBean(Ticker.class).next()).isEqualTo("cancelled");
    assertThat(second.getBean(Ticker.class).next()).isEqualTo("begun");
    Applications.Events events = first.getBean(Applications.Events.class);
    Term term = events.next(LeaderElected.class).term();
    assertThat(events.next(LeaderDeposed.class).term()).isSameAs(term);
  }

  static class Tasks {
    private final AtomicInteger starts = new AtomicInteger();

    @LeaderOnly
    public CompletableFuture<String> future(CompletableFuture<String> work) {
      return work;
    }

    @EventListener(ApplicationReadyEvent.class)
    @LeaderOnly
    @Locked("/locks/start")
    public void atStart() {
      starts.incrementAndGet();
    }

    int starts() {
      return starts.get();
    }
  }

  @Test
  void callAtTheStart_waitsForTheElection(EmbeddedEnsemble ensemble) {
    assertThat(applications.start(ensemble, Tasks.class, ELECTION).getBean(Tasks.class).starts())
        .isOne();
    assertThat(applications.start(ensemble, Tasks.class, ELECTION).getBean(Tasks.class).starts())
        .isZero();
  }

  @Test
  void processThatDoesNotLead_logsWhoDoes(EmbeddedEnsemble ensemble, QuorateClient other)
      throws InterruptedException {
    try (LeaderLatch stranger = Quorate.on(other).leader(PATH, "stranger").start()) {
      stranger.await(TIMEOUT);
      Leadership leadership =
          applications
              .start(
                  ensemble,
                  Tasks.class,
                  ELECTION,
                  "logging.level.io.quorate.spring.Leadership=INFO")
              .getBean(Leadership.class);
      leadership.stop();

      try (LogLines log = new LogLines(Leadership.class)) {
        leadership.start();
        ensemble.await("the leader's name in the log", () -> !log.lines("is stranger.").isEmpty());
      }
    }
  }

  @Test
  void leaderThatIsElectedAfterTheStart_isNoticed(EmbeddedEnsemble ensemble, QuorateClient other)
      throws InterruptedException {
    Leadership leadership =
        applications
            .start(
                ensemble, Tasks.class, ELECTION, "logging.level.io.quorate.spring.Leadership=INFO")
            .getBean(Leadership.class);
    leadership.stop();
    // Nobody leads while a lock on the path is held.
    try (Grant lock = Quorate.on(other).lock(PATH).acquire(TIMEOUT);
        LeaderLatch stranger = Quorate.on(other).leader(PATH, "stranger").rank(1).start();
        LogLines log = new LogLines(Leadership.class)) {
      ensemble.await("the stranger", () -> stranger.participantsAsync().join().size() == 1);
      leadership.start();
      ensemble.await("two participants", () -> stranger.participantsAsync().join().size() == 2);

      lock.close();

      ensemble.await("the leader's name in the log", () -> !log.lines("is stranger.").isEmpty());
    }
  }

  @Test
  void callAfterARestartOfTheContext_waitsForTheElection(EmbeddedEnsemble ensemble) {
    ConfigurableApplicationContext shop = applications.start(ensemble, Tasks.class, ELECTION);

    shop.stop();
    shop.start();
    shop.getBean(Tasks.class).atStart();

    assertThat(shop.getBean(Tasks.class).starts()).isEqualTo(2);
  }

  @Test
  void stop_cancelsAnEndlessCall_andLeavesTheElection(EmbeddedEnsemble ensemble)
      throws InterruptedException {
    ConfigurableApplicationContext shop =
        applications.start(ensemble, Ticker.class, ELECTION, SHORT_HAND_OVER);
    assertThat(shop.getBean(Ticker.class).next()).isEqualTo("begun");

    shop.getBean(Leadership.class).stop();

    assertThat(shop.getBean(Ticker.class).next()).isEqualTo("cancelled");
    shop.getBean(Applications.Events.class).next(LeaderDeposed.class);
  }

  @Test
  void nextLeader_waitsForARunningFuture(EmbeddedEnsemble ensemble, QuorateClient other)
      throws InterruptedException {
    ConfigurableApplicationContext shop =
        applications.start(ensemble, Tasks.class, ELECTION, "quorate.leader.hand-over=1m");
    CompletableFuture<String> running = new CompletableFuture<>();
    CompletableFuture<String> result = shop.getBean(Tasks.class).future(running);
    try (LeaderLatch next = Quorate.on(other).leader(PATH, "next").start()) {
      ensemble.await("two participants", () -> next.participantsAsync().join().size() == 2);

      next.depose();
      shop.getBean(Applications.Events.class).next(LeaderDeposed.class);

      assertThatThrownBy(() -> next.await(Duration.ofMillis(300)))
          .isInstanceOf(WaitTimeoutException.class);
      running.complete("done");
      assertThat(result.join()).isEqualTo("done");
      next.await(TIMEOUT);
    }
  }

  static class SlowListener {
    final CompletableFuture<Boolean> begun = new CompletableFuture<>();
    final CompletableFuture<Boolean> mayReturn = new CompletableFuture<>();

    @EventListener(LeaderDeposed.class)
    void deposed() {
      begun.complete(true);
      mayReturn.join();
    }
  }

  @Test
  void nextLeader_waitsForASlowListener_evenAfterTheShutdown(
      EmbeddedEnsemble ensemble, QuorateClient other) throws InterruptedException {
    ConfigurableApplicationContext shop =
        applications.start(ensemble, SlowListener.class, ELECTION, "quorate.leader.hand-over=1ms");
    SlowListener listener = shop.getBean(SlowListener.class);
    Leadership leadership = shop.getBean(Leadership.class);
    ensemble.await("a term", () -> leadership.term().isPresent());
    try (LeaderLatch next = Quorate.on(other).leader(PATH, "next").start()) {
      leadership.stop();
      assertThat(listener.begun).succeedsWithin(TIMEOUT);
      shop.getBean(QuorateEvents.class).close();

      assertThatThrownBy(() -> next.await(Duration.ofMillis(300)))
          .isInstanceOf(WaitTimeoutException.class);
      listener.mayReturn.complete(true);
      next.await(TIMEOUT);
    } finally {
      listener.mayReturn.complete(true);
    }
  }

  static class Listener {
    @Autowired Quorate quorate;
    final CompletableFuture<List<String>> read = new CompletableFuture<>();

    @EventListener
    void elected(LeaderElected event) throws InterruptedException {
      read.complete(quorate.services());
    }
  }

  @Test
  void listener_mayWaitForQuorate_andShutdownDeposes(EmbeddedEnsemble ensemble) throws Exception {
    ConfigurableApplicationContext shop =
        applications.start(ensemble, Listener.class, ELECTION, "spring.application.name=shop");
    Applications.Events events = shop.getBean(Applications.Events.class);

    assertThat(shop.getBean(Listener.class).read).succeedsWithin(TIMEOUT);
    assertThat(shop.getBean(QuorateClient.class).clientName()).startsWith("shop on ");

    shop.close();
    events.next(LeaderDeposed.class);
  }
}
