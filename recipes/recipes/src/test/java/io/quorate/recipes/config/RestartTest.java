package io.quorate.recipes.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.data.internal.Zxid;
import io.quorate.recipes.Codec;
import io.quorate.recipes.config.ReaderStatus.State;
import io.quorate.recipes.config.RolloutStatus.Outcome;
import io.quorate.recipes.config.RolloutStatus.Phase;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Registration;
import io.quorate.recipes.internal.EnsembleFixture;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rollouts whose evidence is a start, with real servers. Each process is a client of its own. */
@Tag("slow")
class RestartTest extends EnsembleFixture {
  private static final Stages QUICK = Stages.parse("1").observe(Duration.ZERO);

  private final Map<String, Ledger> hosts = new ConcurrentHashMap<>();
  private final List<String> starts = new CopyOnWriteArrayList<>();
  private QuorateClient writer;
  private Releases releases;

  /** Reads the address of its database once, and is unhealthy unless that begins with "db". */
  private final class Ledger {
    final Quorate quorate;
    final Registration registration;
    volatile String address = "";
    volatile boolean isWarm = true;

    Ledger(String host) throws InterruptedException {
      quorate =
          Quorate.on(client(host + "-" + starts.size())).identify("ledger", Map.of("host", host));
      Config<String> config =
          quorate
              .config(path + "/url", Codec.TEXT)
              .health(() -> isWarm && address.startsWith("db"))
              .start();
      config.await(LONG);
      isWarm = !config.get().endsWith("cold");
      address = config.get();
      starts.add(address);
      registration = quorate.register(path + "-services", "ledger", Instance.at(host, 80)).start();
      hosts.put(host, this);
    }
  }

  @BeforeEach
  void startTwoProcesses() throws InterruptedException {
    starts.clear();
    hosts.clear();
    writer = client("writer");
    releases = Quorate.on(writer).releases(path);
    releases.draft().put("url", "db-1".getBytes(UTF_8)).publish();
    new Ledger("a");
    new Ledger("b");
    await("the reports", () -> states().equals(List.of(State.APPLIED, State.APPLIED)));
  }

  private List<State> states() throws InterruptedException {
    return releases.readers().stream().map(ReaderStatus::state).sorted().toList();
  }

  private Rollout url(String text) {
    return staged("url", text);
  }

  private Rollout staged(String key, String text) {
    return releases.draft().put(key, text.getBytes(UTF_8)).rollout().stages(QUICK).deadline(LONG);
  }

  private Rollout withCommand(Rollout rollout) {
    return rollout.restart(
        process -> CompletableFuture.runAsync(() -> restart(process.host())),
        ReaderStatus.UNAUTHENTICATED);
  }

  private void restart(String host) {
    hosts.get(host).quorate.close();
    try {
      new Ledger(host);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private static RolloutStatus ended(Rollout rollout, Outcome expected) {
    RolloutStatus status = get(rollout.awaitAsync());
    assertThat(status.outcome()).as("%s", status.lines()).isEqualTo(expected);
    return status;
  }

  @Test
  void keyThatAStartReadsOnlyWhenItIsReady_isProven() throws InterruptedException {
    ConfigTree old =
        Quorate.on(client("old")).identify("export", Map.of()).configTree(path).start();
    old.await(LONG);
    assertThat(old.get("format")).isEmpty();
    await("the report", () -> releases.readers().size() == 3);
    AtomicReference<ConfigTree> next = new AtomicReference<>();
    Rollout rollout =
        staged("format", "csv")
            .check(
                status ->
                    CompletableFuture.completedFuture(
                        Optional.ofNullable(next.get()).map(it -> it.get("format"))))
            .start();
    await("the wait", () -> rollout.status().phase() == RolloutStatus.Phase.RESTARTING);

    ConfigTree started = Quorate.on(client("next")).identify("export", Map.of()).configTree(path);
    next.set(started);
    started.start();

    ended(rollout, Outcome.RELEASED);
  }

  @Test
  void keyThatAnApplicationFirstReadsDuringTheStages_needsItsEvidence()
      throws InterruptedException {
    Quorate.on(client("other"))
        .config(path + "/format", Codec.TEXT)
        .initially("")
        .onChange(now -> {})
        .start();
    ConfigTree late =
        Quorate.on(client("late")).identify("export", Map.of()).configTree(path).start();
    late.await(LONG);
    assertThat(late.get("url")).isPresent();
    await("the reports", () -> releases.readers().size() == 4);

    Rollout rollout =
        staged("format", "csv")
            .check(status -> CompletableFuture.completedFuture(late.get("format")))
            .start();

    assertThat(ended(rollout, Outcome.RELEASED).lines())
        .anyMatch(it -> it.matches("Stage 1.*late.*"));
  }

  @Test
  void useOfAnEarlierCandidate_isNoEvidenceForTheNext() throws InterruptedException {
    QuorateClient dying = client("dying");
    Rollout first =
        Quorate.on(dying)
            .releases(path)
            .draft()
            .put("url", "db-cold".getBytes(UTF_8))
            .rollout()
            .stages(QUICK)
            .deadline(LONG)
            .start();
    await("the wait", () -> first.status().phase() == RolloutStatus.Phase.RESTARTING);
    restart("b");
    dying.close();

    Rollout second = url("typo").restartTimeout(Duration.ofMillis(1)).start();

    assertThat(get(second.awaitAsync()).missingEvidence()).containsExactly(path + "/url");
  }

  @Test
  void singleStage_doesNotMindTheStopThatItHasCaused() {
    Stages all = Stages.parse("100%").observe(Duration.ZERO);

    ended(withCommand(url("db-2").stages(all)).start(), Outcome.RELEASED);
  }

  @Test
  void hostOfANeighbourThatReadsOtherValues_isNotRestarted() throws InterruptedException {
    for (String host : List.of("a", "b")) {
      Quorate.on(client("billing-" + host))
          .identify("billing", Map.of("host", host))
          .config("/billing/url", Codec.TEXT)
          .initially("")
          .start()
          .await(LONG);
    }
    await("the reports", () -> Quorate.on(writer).releases("/billing").readers().size() == 2);

    assertThat(ended(withCommand(url("db-2")).start(), Outcome.ROLLED_BACK).reason())
        .contains("billing also runs on its host");
    assertThat(starts).hasSize(2);
  }

  @Test
  void goodValue_needsOneStart_andTheStatusListsTheOtherProcesses() throws InterruptedException {
    RolloutStatus status = ended(withCommand(url("db-2")).start(), Outcome.RELEASED);

    assertThat(starts).containsExactly("db-1", "db-1", "db-2");
    assertThat(status.withoutEvidence()).isEmpty();
    await("the status", () -> states().equals(List.of(State.APPLIED, State.UNPROVEN)));
  }

  @Test
  @Tag("long")
  void wrongValue_reachesOneStart_whichGetsNoCalls_andIsRestartedAgain()
      throws InterruptedException {
    Rollout rollout = withCommand(url("typo")).start();
    await("the start", () -> hosts.get("a").address.equals("typo"));
    Ledger failing = hosts.get("a");
    new Ledger("c");

    assertThat(ended(rollout, Outcome.ROLLED_BACK).reason()).contains("did not become ready");
    await("the second start", () -> starts.size() == 5);
    assertThat(starts).containsOnlyOnce("typo");
    assertThat(failing.quorate.isReady()).isFalse();
    assertThat(
            failing.registration.awaitAsync().isDone()
                && !failing.registration.awaitAsync().isCompletedExceptionally())
        .isFalse();
    assertThat(releases.list()).hasSize(1);
  }

  @Test
  void withoutACommand_theRolloutWaitsForABoundedTime() {
    Rollout rollout = url("db-2").restartTimeout(Duration.ofMillis(1)).start();

    assertThat(ended(rollout, Outcome.ROLLED_BACK).missingEvidence())
        .containsExactly(path + "/url");
  }

  @Test
  void afterTheDeathOfTheWriter_aStartBecomesReady_andTheStatusListsItsValue()
      throws InterruptedException {
    Rollout rollout = url("db-cold").start();
    await("the wait", () -> rollout.status().phase() == Phase.RESTARTING);
    restart("a");
    Ledger started = hosts.get("a");
    assertThat(started.quorate.isReady()).isFalse();

    ensemble.expireSession(writer);
    ended(rollout, Outcome.ROLLED_BACK);
    started.isWarm = true;

    get(started.registration.awaitAsync());
    await(
        "the status",
        () ->
            releases.readers().stream()
                .anyMatch(it -> it.reason().endsWith("/url that was not stored")));
  }

  @Test
  void processThatClosesInOrder_doesNotFailTheStage_butACrashDoes() throws InterruptedException {
    for (Outcome expected : List.of(Outcome.RELEASED, Outcome.ROLLED_BACK)) {
      List<Quorate> readers = List.of(Quorate.on(client("old")), Quorate.on(client("new")));
      String key = expected.name();
      for (Quorate each : readers) {
        each.config(path + "/" + key, Codec.TEXT).initially("").onChange(now -> {}).start();
        await(
            "its report",
            () ->
                releases.readers().stream()
                    .anyMatch(it -> it.sessionId().equals(Zxid.format(each.client().sessionId()))));
      }
      AtomicBoolean isFirst = new AtomicBoolean(true);
      Rollout rollout =
          releases.draft().put(key, new byte[1]).rollout().stages(QUICK).deadline(LONG);
      Runnable end =
          expected == Outcome.RELEASED ? readers.get(1)::close : readers.get(1).client()::close;

      ended(
          rollout
              .check(
                  now ->
                      isFirst.getAndSet(false)
                          ? CompletableFuture.runAsync(end)
                          : completedFuture(true))
              .start(),
          expected);
    }
  }
}
