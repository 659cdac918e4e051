package io.quorate.recipes.leader;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.quorate.Quorate;
import io.quorate.client.ConnectionState;
import io.quorate.client.GrantLostException;
import io.quorate.client.NoAuthException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.client.UnavailableException;
import io.quorate.data.Acl;
import io.quorate.data.internal.Zxid;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.internal.EnsembleFixture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/**
 * Goal: leader election avoids the known traps. Method: real clients on a real ensemble of three
 * servers.
 */
@Tag("slow")
class LeaderTrapsTest extends EnsembleFixture {
  /** These run before the clients close, because participants need a client to leave. */
  private final List<Runnable> endings = new ArrayList<>();

  /** The events of one participant: "+" for elected and "-" for deposed, each with the epoch. */
  private final BlockingQueue<String> told = new LinkedBlockingQueue<>();

  @Override
  protected void closeClients() {
    Collections.reverse(endings);
    endings.forEach(Runnable::run);
    endings.clear();
    told.clear();
    super.closeClients();
  }

  private LeaderLatch latch(QuorateClient client, String id) {
    LeaderLatch latch = Quorate.on(client).leader(path, id);
    endings.add(latch::close);
    return latch;
  }

  /** Returns a started participant that records its events. */
  private LeaderLatch listening(QuorateClient client, String id) {
    return latch(client, id)
        .onElected(term -> told.add("+" + term.fencingToken()))
        .onDeposed(term -> told.add("-" + term.fencingToken()))
        .start();
  }

  private void awaitParticipants(LeaderLatch asked, int count) {
    ensemble.await(count + " participants", () -> get(asked.participantsAsync()).size() == count);
  }

  @Test
  @Tag("smoke")
  void participants_leadInTheOrderTheyCame_withGrowingEpochs() throws InterruptedException {
    QuorateClient client = client("a");
    LeaderLatch first = latch(client, "first").start();
    Term one = first.await(LONG);
    LeaderLatch second = latch(client, "second").start();
    awaitParticipants(first, 2);
    LeaderLatch third = latch(client, "third").start();
    awaitParticipants(first, 3);

    assertThat(get(first.participantsAsync()))
        .extracting(Participant::id)
        .containsExactly("first", "second", "third");
    assertThat(third.leader()).contains(first.participants().get(0));
    first.close();
    Term two = second.await(LONG);
    second.close();
    Term three = third.await(LONG);

    assertThat(List.of(one.fencingToken(), two.fencingToken(), three.fencingToken()))
        .isSorted()
        .doesNotHaveDuplicates();
    assertThat(first.leader().orElseThrow().id()).isEqualTo("third");
  }

  @Test
  void afterALostLeader_nobodyLeadsForTheDelay() throws InterruptedException {
    Duration delay = Duration.ofMinutes(1);
    QuorateClient lost = client("lost");
    QuorateClient client = client("next");
    latch(lost, "lost").lockDelay(delay).start().await(LONG);
    LeaderLatch next = latch(client, "next").lockDelay(delay).start();
    awaitParticipants(next, 2);

    ensemble.expireSession(lost);
    ensemble.await(
        "the delay to run",
        () ->
            get(client.existsAsync(path + "/~delay.60000_0000000000"))
                .filter(stat -> stat.expiresAtMillis() != 0)
                .isPresent());
    ensemble.advance(Duration.ofSeconds(50));
    assertThat(next.isLeader()).isFalse();

    ensemble.advance(Duration.ofSeconds(20));
    assertThat(next.await(LONG).isHeld()).isTrue();
  }

  @Test
  void waitWithoutAServer_endsInItsOwnTime_andSaysWhy() throws InterruptedException {
    QuorateClient lonely =
        QuorateClient.builder("127.0.0.1:1").requestTimeout(Duration.ofMinutes(10)).build();
    LeaderLatch latch = latch(lonely, "alone").handOver(Duration.ZERO).start();

    assertThatThrownBy(() -> latch.await(Duration.ofMillis(200)))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("waited 200 ms")
        .hasMessageContaining("the client is SUSPENDED")
        .hasMessageNotContaining("null");

    closeBeside(lonely);
  }

  @Test
  void e1_sessionExpired_leadsNotByItsOldZnode() throws InterruptedException {
    QuorateClient client = client("a");
    LeaderLatch latch = listening(client, "a");
    Term old = latch.await(LONG);

    ensemble.expireSession(client);

    assertThat(take(told)).isEqualTo("+" + old.fencingToken());
    assertThat(take(told)).isEqualTo("-" + old.fencingToken());
    String again = take(told);
    assertThat(Long.parseLong(again)).isGreaterThan(old.fencingToken());
    assertThat(old.isHeld()).isFalse();
    assertThatThrownBy(() -> client.multi(old.guard(), Op.create(path + "-late", null)))
        .isInstanceOf(GrantLostException.class);
    assertThat(get(latch.participantsAsync())).hasSize(1);
  }

  @Test
  void e2_e6_twoInterruptionsShorterThanTheSession_changeNothing() throws InterruptedException {
    QuorateClient client = kept(ensemble.client(ensemble.clientBuilder("a").sessionTimeout(LONG)));
    LeaderLatch latch = listening(client, "a");
    Term term = latch.await(LONG);

    for (int i = 0; i < 2; i++) {
      int killed = ensemble.killLeader();
      client.sync();
      ensemble.restart(killed);
      ensemble.awaitServing();
    }

    assertThat(latch.term()).contains(term);
    assertThat(take(told)).isEqualTo("+" + term.fencingToken());
    assertThat(told).as("nothing else").isEmpty();
    assertThat(get(latch.participantsAsync())).hasSize(1);
  }

  @Test
  void e3_manyLoseTheirSessionsAtOnce_oneZnodeEach() throws InterruptedException {
    List<QuorateClient> clients = new ArrayList<>();
    List<LeaderLatch> latches = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      clients.add(client("c" + i));
      latches.add(latch(clients.get(i), "c" + i).start());
    }
    awaitParticipants(latches.get(0), 6);
    List<Long> before =
        get(latches.get(0).participantsAsync()).stream().map(Participant::fencingToken).toList();

    clients.forEach(ensemble::expireSession);

    ensemble.await(
        "six new places",
        () -> {
          List<Participant> now = get(latches.get(0).participantsAsync());
          return now.size() == 6 && now.stream().noneMatch(p -> before.contains(p.fencingToken()));
        });
    ensemble.await("one leader", () -> latches.stream().filter(LeaderLatch::isLeader).count() == 1);
    int made = clients.get(0).join(clients.get(0).existsAsync(path)).orElseThrow().cversion();
    assertThat(made)
        .as("12 requests created, 6 deleted and twice 15 passed on, each with 4 aliases")
        .isLessThanOrEqualTo((18 + 2 * 2 * 15) * 5);
  }

  @Test
  void e4_pathRemoved_electionGoesOn() throws InterruptedException {
    QuorateClient client = client("a");
    QuorateClient operator = client("operator");
    LeaderLatch latch = listening(client, "a");
    Term term = latch.await(LONG);
    operator.sync(); // the two clients may use different servers
    List<Op> deletions = new ArrayList<>();
    operator.children(path).names().forEach(name -> deletions.add(Op.delete(path + "/" + name)));
    deletions.add(Op.delete(path));

    operator.multi(deletions);

    assertThat(take(told)).isEqualTo("+" + term.fencingToken());
    assertThat(take(told)).isEqualTo("-" + term.fencingToken());
    assertThat(Long.parseLong(take(told))).isGreaterThan(term.fencingToken());
  }

  @Test
  void e5_isolatedLeader_leadsNoMoreWhenTheNextIsElected() {
    int cutOff = ensemble.followers().get(0);
    int elsewhere = ensemble.ids().stream().filter(id -> id != cutOff).findFirst().orElseThrow();
    CompletableFuture<Term> deposed = new CompletableFuture<>();
    CompletableFuture<Boolean> stillLeads = new CompletableFuture<>();
    LeaderLatch leading =
        latch(mortalOf(cutOff, "old"), "old").onDeposed(deposed::complete).start();
    Term first = get(leading.awaitAsync());
    LeaderLatch next =
        latch(clientOf(elsewhere, "new"), "new")
            .onElected(term -> stillLeads.complete(first.isHeld()))
            .start();
    awaitParticipants(next, 2);

    ensemble.isolate(cutOff);

    assertThat(get(stillLeads)).isFalse();
    assertThat(get(deposed).fencingToken()).isEqualTo(first.fencingToken());
    assertThat(next.term().orElseThrow().fencingToken()).isGreaterThan(first.fencingToken());
  }

  @Test
  void e6_termReleasedWithoutContact_endsAtOnce() throws InterruptedException {
    QuorateClient client =
        kept(
            ensemble.client(QuorateClient.builder(ensemble.connectString(1)).sessionTimeout(LONG)));
    LeaderLatch latch =
        latch(client, "a")
            .onElected(term -> told.add("+" + term.fencingToken()))
            .onDeposed(term -> told.add("-" + term.fencingToken()))
            .start();
    Term term = latch.await(LONG);
    Subscription cautious =
        client.onStateChange(
            state -> {
              if (state == ConnectionState.SUSPENDED) {
                var unused = term.releaseAsync();
              }
            });

    for (int id : ensemble.ids()) {
      ensemble.kill(id);
    }

    assertThat(take(told)).isEqualTo("+" + term.fencingToken());
    assertThat(take(told)).as("while no server answers").isEqualTo("-" + term.fencingToken());
    assertThat(latch.isLeader()).isFalse();
    cautious.close();
    ensemble.ids().forEach(ensemble::restart);
    assertThat(Long.parseLong(take(told))).as("again").isGreaterThan(term.fencingToken());
  }

  @Test
  void e7_closeOfTheLeader_tellsItBeforeTheNextIsElected() throws InterruptedException {
    QuorateClient client = client("a");
    BlockingQueue<String> order = new LinkedBlockingQueue<>();
    LeaderLatch leading = latch(client, "old").onDeposed(term -> order.add("old deposed")).start();
    leading.await(LONG);
    LeaderLatch next =
        latch(client("b"), "new").onElected(term -> order.add("new elected")).start();
    awaitParticipants(leading, 2);

    leading.close();

    assertThat(take(order)).isEqualTo("old deposed");
    assertThat(take(order)).isEqualTo("new elected");
    assertThat(leading.isLeader()).isFalse();
    assertThat(next.isLeader()).isTrue();
  }

  @Test
  void e8_titleWaitsForTheListener() throws InterruptedException {
    CountDownLatch mayLeave = new CountDownLatch(1);
    QuorateClient client = client("a");
    LeaderLatch leading =
        latch(client, "old").handOver(LONG).onDeposed(term -> awaitQuietly(mayLeave)).start();
    Term term = leading.await(LONG);
    LeaderLatch next = latch(client("b"), "new").start();
    awaitParticipants(next, 2);

    CompletableFuture<Void> left = leading.closeAsync();
    ensemble.await("stepping down", () -> !leading.isLeader());

    assertThat(get(next.leaderAsync()).orElseThrow().fencingToken()).isEqualTo(term.fencingToken());
    assertThat(left).isNotDone();
    mayLeave.countDown();
    get(left);
    next.await(LONG);
  }

  @ParameterizedTest
  @ValueSource(strings = {"depose", "close", "closeClient"})
  void e8_slowListener_keepsTheTitleBeyondTheHandOverTime(String how) throws InterruptedException {
    CountDownLatch mayLeave = new CountDownLatch(1);
    QuorateClient client = client("a").withRequestTimeout(Duration.ofMillis(300));
    LeaderLatch leading =
        latch(client, "old")
            .handOver(Duration.ZERO)
            .onDeposed(term -> awaitQuietly(mayLeave))
            .start();
    Term term = leading.await(LONG);
    LeaderLatch next = latch(client("b"), "new").start();
    awaitParticipants(next, 2);

    switch (how) {
      case "depose" -> next.depose();
      case "close" -> leading.close();
      default -> Quorate.on(client).close();
    }
    ensemble.await("stepping down", () -> !leading.isLeader());

    assertThatThrownBy(() -> next.await(Duration.ofMillis(200)))
        .isInstanceOf(WaitTimeoutException.class);
    assertThat(term.isHeld()).isTrue();
    mayLeave.countDown();
    next.await(LONG);
  }

  private static void awaitQuietly(CountDownLatch latch) {
    try {
      assertThat(latch.await(LONG.toMillis(), TimeUnit.MILLISECONDS)).isTrue();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void e9_sameIdTwice_areTwoParticipants_andThatIsReported() throws InterruptedException {
    List<String> lines = new CopyOnWriteArrayList<>();
    AppenderBase<ILoggingEvent> appender =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            lines.add(event.getFormattedMessage());
          }
        };
    appender.start();
    Logger logger = (Logger) LoggerFactory.getLogger(ElectionDriver.class);
    logger.addAppender(appender);
    QuorateClient client = client("a");
    LeaderLatch one = latch(client, "twin").start();
    one.await(LONG);
    assertThat(lines).isEmpty();
    LeaderLatch other = latch(client("b"), "twin").start();
    awaitParticipants(one, 2);

    assertThat(other.isLeader()).isFalse();
    String warning = "The participant id 'twin' in " + path + " is also used by session ";
    ensemble.await(
        "a warning",
        () ->
            lines.contains(warning + Zxid.format(client.sessionId()) + ". Ids should be unique."));
    logger.detachAppender(appender);
    one.close();
    other.await(LONG);
    assertThat(get(other.participantsAsync())).hasSize(1);
  }

  @Test
  void e10_taskThatThrows_queuesAgain_andOneThatReturnsGivesTheTitleUp()
      throws InterruptedException {
    ExecutorService executor = Executors.newCachedThreadPool();
    endings.add(executor::shutdownNow);
    AtomicInteger runs = new AtomicInteger();
    QuorateClient client = client("a");
    AtomicInteger running = new AtomicInteger();
    LeaderLatch selector =
        latch(client, "a")
            .whileLeading(
                executor,
                term -> {
                  running.incrementAndGet();
                  told.add("run " + runs.incrementAndGet());
                  running.decrementAndGet();
                  if (runs.get() == 1) {
                    throw new IllegalStateException("on purpose");
                  }
                })
            .start();

    assertThat(take(told)).isEqualTo("run 1");
    assertThat(take(told)).isEqualTo("run 2");
    assertThat(take(told)).isEqualTo("run 3");
    selector.close();
    assertThat(running).as("tasks after the close").hasValue(0);
  }

  @Test
  void e10_executorThatCannotStartAThread_stepsDown_andQueuesAgain() throws InterruptedException {
    ExecutorService executor = Executors.newCachedThreadPool();
    endings.add(executor::shutdownNow);
    AtomicInteger failures = new AtomicInteger(1);
    LeaderLatch selector =
        latch(client("a"), "a")
            .whileLeading(
                task -> {
                  if (failures.getAndDecrement() > 0) {
                    throw new OutOfMemoryError("unable to create native thread");
                  }
                  executor.execute(task);
                },
                term -> told.add("run"))
            .start();

    assertThat(take(told)).isEqualTo("run");
    selector.close();
  }

  @Test
  void e10_onElectedThatThrows_stepsDown_andQueuesAgain() throws InterruptedException {
    AtomicInteger elections = new AtomicInteger();
    LeaderLatch latch =
        latch(client("a"), "a")
            .onElected(
                term -> {
                  if (elections.incrementAndGet() == 1) {
                    throw new IllegalStateException("on purpose");
                  }
                  told.add("+" + elections.get());
                })
            .onDeposed(term -> told.add("-" + elections.get()))
            .start();

    assertThat(take(told)).isEqualTo("-1");
    assertThat(take(told)).isEqualTo("+2");
    assertThat(latch.isLeader()).isTrue();
  }

  @Test
  void e10_taskThatIgnoresItsInterrupt_delaysTheNextLeader() throws InterruptedException {
    ExecutorService executor = Executors.newCachedThreadPool();
    endings.add(executor::shutdownNow);
    CountDownLatch mayReturn = new CountDownLatch(1);
    CountDownLatch interrupted = new CountDownLatch(1);
    LeaderLatch stubborn =
        latch(client("a"), "stubborn")
            .whileLeading(
                executor,
                term -> {
                  boolean done = false;
                  while (!done) {
                    try {
                      done = mayReturn.await(LONG.toMillis(), TimeUnit.MILLISECONDS);
                    } catch (InterruptedException e) {
                      interrupted.countDown();
                    }
                  }
                })
            .handOver(Duration.ofMillis(200))
            .start();
    ensemble.await("a leader", stubborn::isLeader);
    LeaderLatch next = latch(client("b"), "next").start();
    awaitParticipants(next, 2);

    assertThat(get(next.deposeAsync()).orElseThrow().id()).isEqualTo("stubborn");

    awaitQuietly(interrupted);
    assertThatThrownBy(() -> next.await(Duration.ofMillis(400)))
        .isInstanceOf(WaitTimeoutException.class);
    assertThat(stubborn.isLeader()).isFalse();
    mayReturn.countDown();
    next.await(LONG);
    awaitParticipants(next, 2);
  }

  @Test
  void e11_refusedByAcl_isVisible_andGoesOnOnceAllowed() throws InterruptedException {
    QuorateClient operator =
        kept(ensemble.client(ensemble.clientBuilder("op").credential("digest", "op:secret")));
    operator.create("/leaders-" + path.hashCode(), null);
    path = "/leaders-" + path.hashCode();
    operator.setAcl(path, Acl.CREATOR_ALL);
    LeaderLatch latch = latch(client("a"), "a").start();

    ensemble.await("failed", () -> latch.problem().isPresent());
    assertThat(latch.problem().orElseThrow()).isInstanceOf(NoAuthException.class);
    operator.setAcl(path, Acl.OPEN);

    latch.await(LONG);
    assertThat(latch.problem()).isEmpty();
  }

  @Test
  void e12_znodeOfTheLeaderDeleted_stepsDownAndQueuesAgain() throws InterruptedException {
    QuorateClient operator = client("operator");
    LeaderLatch latch = listening(client("a"), "a");
    Term term = latch.await(LONG);

    operator.sync(); // the two clients may use different servers
    operator.delete(path + "/" + operator.children(path).names().get(0));

    assertThat(take(told)).isEqualTo("+" + term.fencingToken());
    assertThat(take(told)).isEqualTo("-" + term.fencingToken());
    assertThat(Long.parseLong(take(told))).isGreaterThan(term.fencingToken());
  }

  @Test
  void e12_depose_handsOverToTheNextAndQueuesAtTheEnd() throws InterruptedException {
    LeaderLatch leading = listening(client("a"), "a");
    Term term = leading.await(LONG);
    LeaderLatch next = latch(client("b"), "b").start();
    awaitParticipants(next, 2);

    Participant asked = get(next.deposeAsync()).orElseThrow();

    assertThat(asked)
        .extracting(Participant::id, Participant::fencingToken)
        .containsExactly("a", term.fencingToken());
    next.await(LONG);
    assertThat(take(told)).isEqualTo("+" + term.fencingToken());
    assertThat(take(told)).isEqualTo("-" + term.fencingToken());
    awaitParticipants(next, 2);
    assertThat(get(next.participantsAsync())).extracting(Participant::id).containsExactly("b", "a");
  }

  @Test
  void e12_askedToLeaveBeforeItKnewThatItLeads_stepsDownAllTheSame() throws InterruptedException {
    LeaderLatch leading = latch(client("a"), "a").start();
    leading.await(LONG);
    LeaderLatch waiting = listening(client("b"), "b");
    awaitParticipants(leading, 2);
    QuorateClient operator = client("operator");
    List<String> names = withoutAliases(operator.children(path).names());

    // Write the znode as depose() would, but that of the next leader, which has not set its watch
    // yet.
    operator.set(path + "/" + Collections.max(names), "b".getBytes(UTF_8));
    assertThat(waiting.isLeader()).isFalse();
    leading.close();

    String first = take(told);
    assertThat(take(told)).isEqualTo("-" + Long.parseLong(first));
    assertThat(Long.parseLong(take(told))).as("queued again").isGreaterThan(Long.parseLong(first));
  }

  @Test
  void e13_nobodyLeads_isAnAnswer() {
    LeaderLatch latch = latch(client("a"), "a");

    assertThat(get(latch.leaderAsync())).isEmpty();
    assertThat(get(latch.participantsAsync())).isEmpty();
    assertThat(get(latch.deposeAsync())).isEmpty();
  }

  @Test
  void e14_startedWithoutServers_leadsOnceTheyAreThere_andCanBeStoppedBefore()
      throws InterruptedException {
    ensemble.ids().forEach(ensemble::kill);
    LeaderLatch early = latch(kept(ensemble.client("a")), "a").start();
    LeaderLatch given = latch(kept(ensemble.client("b")), "b").start();
    CompletableFuture<Term> never = given.awaitAsync();

    CompletableFuture<Void> closed = given.closeAsync();

    assertThatThrownBy(() -> get(never)).isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> early.await(Duration.ofMillis(100)))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("participant 'a'");
    ensemble.ids().forEach(ensemble::restart);
    early.await(LONG);
    get(closed);
    awaitParticipants(early, 1);
  }

  @Test
  void e15_electedAndDeposed_strictlyAlternate_whateverHappens() throws InterruptedException {
    QuorateClient client = client("a");
    LeaderLatch latch = listening(client, "a");
    for (int i = 0; i < 5; i++) {
      Term term = latch.await(LONG);
      if (i % 2 == 0) {
        ensemble.expireSession(client);
      } else {
        term.close();
      }
      ensemble.await("the end of the term", () -> !latch.term().equals(Optional.of(term)));
    }
    latch.await(LONG);
    latch.close();

    List<String> heard = new ArrayList<>(told);
    assertThat(heard).hasSizeGreaterThanOrEqualTo(12);
    long last = 0;
    for (int i = 0; i < heard.size(); i += 2) {
      long epoch = Long.parseLong(heard.get(i));
      assertThat(heard.get(i)).startsWith("+");
      assertThat(heard.get(i + 1)).isEqualTo("-" + epoch);
      assertThat(epoch).isGreaterThan(last);
      last = epoch;
    }
  }

  @Test
  void e16_waiterWhoseSessionIsLost_standsAgain() throws InterruptedException {
    LeaderLatch leading = latch(client("a"), "a").start();
    leading.await(LONG);
    QuorateClient other = client("b");
    LeaderLatch waiting = latch(other, "b").start();
    awaitParticipants(leading, 2);
    long before = get(leading.participantsAsync()).get(1).fencingToken();

    ensemble.expireSession(other);

    ensemble.await(
        "a new place",
        () -> {
          List<Participant> now = get(leading.participantsAsync());
          return now.size() == 2 && now.get(1).fencingToken() > before;
        });
    leading.close();
    waiting.await(LONG);
  }

  @Test
  void c10_frozenLeader_wakesUpDeposed() throws InterruptedException {
    QuorateClient frozen =
        kept(ensemble.client(ensemble.clientBuilder("a").sessionTimeout(SESSION)));
    LeaderLatch leading = listening(frozen, "a");
    Term stale = leading.await(LONG);
    LeaderLatch next = latch(client("b"), "b").start();
    awaitParticipants(next, 2);

    Subscription freeze = ensemble.freeze(frozen);
    Term term = next.await(LONG);
    assertThat(leading.isLeader()).as("by its own clock, although nothing of it ran").isFalse();
    freeze.close();

    assertThat(term.fencingToken()).isGreaterThan(stale.fencingToken());
    assertThat(take(told)).isEqualTo("+" + stale.fencingToken());
    assertThat(take(told)).isEqualTo("-" + stale.fencingToken());
  }

  @Test
  void c18_c19_listenersThatThrowOrClose_hurtNobody() throws InterruptedException {
    CompletableFuture<LeaderLatch> self = new CompletableFuture<>();
    CompletableFuture<Term> first = new CompletableFuture<>();
    LeaderLatch throwing =
        latch(client("a"), "a")
            .onElected(
                term -> {
                  first.complete(term);
                  throw new IllegalStateException("on purpose");
                })
            .onDeposed(term -> get(self).close())
            .start();
    self.complete(throwing);
    get(first);
    LeaderLatch next = latch(client("b"), "b").start();

    next.await(LONG);
    get(throwing.closeAsync());
    awaitParticipants(next, 1);
  }

  @Test
  void c11_interruptedWait_leavesTheCandidacyAlone() throws InterruptedException {
    LeaderLatch leading = latch(client("a"), "a").start();
    leading.await(LONG);
    LeaderLatch waiting = latch(client("b"), "b").start();
    awaitParticipants(leading, 2);

    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> waiting.await(LONG)).isInstanceOf(InterruptedException.class);

    leading.close();
    waiting.await(LONG);
  }

  @Test
  void c12_closeBeforeStart_twice_andUseAfter_areDefined() {
    LeaderLatch latch = latch(client("a"), "a");
    assertThatThrownBy(latch::awaitAsync).isInstanceOf(IllegalStateException.class);

    latch.close();
    latch.close();

    assertThatThrownBy(latch::start).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void timeOut_saysWhoLeads() throws InterruptedException {
    latch(client("a"), "leading-one").start().await(LONG);
    LeaderLatch waiting = latch(client("b"), "b").start();

    assertThat(timeout("leading-one", waiting::await)).isNotNull();
  }
}
