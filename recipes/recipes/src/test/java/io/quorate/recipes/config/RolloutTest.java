package io.quorate.recipes.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.Deadline;
import io.quorate.client.Op;
import io.quorate.client.ProtectedException;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.Identity;
import io.quorate.data.internal.DataLimits;
import io.quorate.recipes.Codec;
import io.quorate.recipes.Json;
import io.quorate.recipes.config.RolloutStatus.Outcome;
import io.quorate.recipes.config.RolloutStatus.Phase;
import io.quorate.recipes.config.internal.protocol.ReaderReport;
import io.quorate.recipes.config.internal.protocol.RoundAnswer;
import io.quorate.recipes.config.internal.protocol.TrialState;
import io.quorate.recipes.config.internal.protocol.Verdict;
import io.quorate.recipes.config.internal.writer.Proposal;
import io.quorate.recipes.internal.EnsembleFixture;
import io.quorate.recipes.internal.report.Topics;
import io.quorate.server.faults.CapturedLog;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rollouts with real servers and readers. */
@Tag("slow")
class RolloutTest extends EnsembleFixture {
  private static final Stages QUICK = Stages.parse("1").observe(Duration.ZERO);

  private QuorateClient writer;
  private Releases releases;

  /** A process that is unhealthy with the value 0, and whose listener throws at 13. */
  private record App(QuorateClient client, Config<Integer> config, List<Integer> heard) {}

  record Range(int min, int max) {
    Range {
      if (min > max) {
        throw new IllegalArgumentException("min exceeds max");
      }
    }
  }

  @BeforeEach
  void store() throws InterruptedException {
    writer = client("writer");
    releases = Quorate.on(writer).releases(path);
    put("pool", "1").publish();
  }

  private Draft put(String key, String text) {
    return releases.draft().put(key, text.getBytes(UTF_8));
  }

  private Rollout pool(String text) {
    return put("pool", text).rollout().deadline(LONG);
  }

  private String stored() throws InterruptedException {
    return new String(releases.values().get("pool").data(), UTF_8);
  }

  /** Its namespace differs from the writer's. */
  private App app(String name) {
    QuorateClient client = client(ensemble.clientBuilder(name).namespace(path));
    Config<Integer> config =
        Quorate.on(client)
            .identify("shop", Map.of("id", name))
            .config("/pool", Json.of(Integer.class))
            .initially(9);
    List<Integer> heard = new CopyOnWriteArrayList<>();
    config.onChange(
        now -> {
          heard.add(now);
          if (now == 13) {
            throw new IllegalStateException("unlucky");
          }
        });
    config.health(() -> config.get() != 0).start();
    awaitReport(name, 1);
    return new App(client, config, heard);
  }

  private void awaitReport(String name, int count) {
    await(
        "the report of " + name,
        () ->
            releases.readers().stream()
                    .filter(
                        it -> it.name().equals(name) && it.state() != ReaderStatus.State.PENDING)
                    .count()
                == count);
  }

  private void awaitValue(App app, int value) {
    await(
        "the value " + value,
        () -> app.config.get() == value && app.heard.get(app.heard.size() - 1) == value);
  }

  private static RolloutStatus end(Rollout rollout, Outcome expected) {
    return ended(rollout.start(), expected);
  }

  private static RolloutStatus ended(Rollout rollout, Outcome expected) {
    RolloutStatus status = get(rollout.awaitAsync());
    assertThat(status.outcome()).as("%s", status.lines()).isEqualTo(expected);
    return status;
  }

  private Rollout waiting(Rollout rollout) {
    rollout.stages(QUICK.withApproval()).deadline(LONG).start();
    await(
        "the first stage",
        () -> rollout.status().phase() == Phase.WAITING || rollout.awaitAsync().isDone());
    assertThat(rollout.awaitAsync()).isNotDone();
    return rollout;
  }

  @Test
  void typo_reachesNobody_andAGoodValueEverybody() throws InterruptedException {
    App a = app("a");
    Quorate.on(client("tool")).config(path + "/pool", Codec.TEXT).passive().start().await(LONG);

    assertThat(end(pool("sixty"), Outcome.REFUSED).reason())
        .contains("shop (1 of 1)", "\"sixty\" is invalid");
    end(pool("3").dryRun(), Outcome.CHECKED);
    end(pool("1"), Outcome.UNCHANGED);
    assertThat(end(pool("2"), Outcome.RELEASED).lines())
        .containsExactly(
            "Accepted by 1 of 1 process.",
            "The values were not tried, because only a release in stages does that.",
            "Stored release 2.",
            "Applied by 1 of 1 process.");

    assertThat(a.heard).containsExactly(1, 2);
    assertThat(releases.readers()).map(ReaderStatus::release).containsExactly(2L);
    assertThat(writer.ephemerals()).isEmpty();
  }

  /**
   * Received counts as applied (apolloconfig/apollo#2933). A write to AppConfig does not wait for
   * its result (hashicorp/terraform-provider-aws#35516). Dead processes stay listed (apollo#3452).
   */
  @Test
  void write_failsIfAProcessRejectsTheStoredValue() throws InterruptedException {
    App a = app("a");

    assertThat(end(pool("13"), Outcome.FAILED).reason())
        .contains("a listener", "IllegalStateException")
        .doesNotContain("unlucky");
    assertThat(end(pool("sixty").force(), Outcome.FAILED).reason()).contains("/pool");

    ReaderStatus reader = releases.readers().get(0);
    assertThat(reader.state()).isEqualTo(ReaderStatus.State.REJECTED);
    assertThat(reader.release()).isEqualTo(1);
    assertThat(releases.list().get(0).isForced()).isTrue();
    a.config.close();
    awaitReport("a", 0);
  }

  /**
   * A rejected value is sent again and again (istio/istio#21111). After a stopped stage, a client
   * misses all changes (alibaba/nacos#13057).
   */
  @Test
  void harmfulValue_reachesOneProcessOnce() throws InterruptedException {
    App b = app("b");
    App a = app("a");

    assertThat(end(pool("0").stages(QUICK), Outcome.ROLLED_BACK).reason())
        .contains("a became unhealthy");
    awaitValue(a, 1);
    assertThat(end(pool("13").stages(QUICK), Outcome.ROLLED_BACK).reason())
        .contains("a listener", "IllegalStateException")
        .doesNotContain("unlucky");
    awaitValue(a, 1);
    end(pool("2"), Outcome.RELEASED);

    assertThat(a.heard).containsExactly(1, 0, 1, 13, 1, 2);
    assertThat(b.heard).containsExactly(1, 2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"1", "100%"})
  void processThatStaysUnhealthyAfterARollback_needsARestart(String stages) {
    AtomicBoolean broken = new AtomicBoolean();
    Config<String> config = Quorate.on(client("a")).config(path + "/pool", Codec.TEXT);
    config.onChange(now -> broken.compareAndSet(false, now.equals("0")));
    config.health(() -> !broken.get()).start();
    awaitReport("a", 1);

    end(pool("0").stages(Stages.parse(stages).observe(Duration.ZERO)), Outcome.ROLLED_BACK);

    await("the need", () -> releases.readers().get(0).state() == ReaderStatus.State.NEEDS_RESTART);
    assertThat(get(releases.readersAsync()).get(0).reason()).contains("since a rollback");
    assertThat(config.get()).isEqualTo("1");
    broken.set(false);
    await("the recovery", () -> releases.readers().get(0).state() == ReaderStatus.State.APPLIED);
  }

  /**
   * All clients get the candidate (alibaba/nacos#5701). The commit brings the old value (#5437).
   */
  @Test
  void storedValue_staysUntilTheLastStage() throws InterruptedException {
    App a = app("a");
    Rollout rollout = waiting(put("pool", "2").after(Long.MAX_VALUE).rollout());
    App late = app("late");
    put("unrelated", "x").publish();

    assertThat(List.of(a.config.get(), late.config.get())).containsExactly(2, 1);
    assertThat(stored()).isEqualTo("1");
    assertThat(releases.rollouts()).map(RolloutStatus::id).containsExactly(rollout.id());
    assertThatThrownBy(() -> releases.approve(rollout.id(), 2))
        .isInstanceOf(ReleaseConflictException.class);
    Quorate.on(late.client).releases("/").approve(rollout.id(), 1);

    ended(rollout, Outcome.RELEASED);
    assertThat(a.heard).containsOnlyOnce(1).endsWith(2);
    assertThat(late.heard).containsExactly(1, 2);
  }

  /**
   * argoproj/argo-rollouts#1152 and #4461: an abort is ignored during a pause or after an approval.
   */
  @Test
  void abort_winsOverAnApproval_andNeedsNoWriter() throws InterruptedException {
    App a = app("a");
    Releases operator = Quorate.on(client("operator")).releases(path);
    Rollout rollout = waiting(pool("2"));

    try (Subscription frozen = ensemble.freeze(writer)) {
      operator.approve(rollout.id(), 1);
      operator.abort(rollout.id());
      awaitValue(a, 1);
    }

    ended(rollout, Outcome.ROLLED_BACK);
    assertThatThrownBy(() -> operator.abort(rollout.id()))
        .isInstanceOf(ReleaseNotFoundException.class);
  }

  /**
   * apolloconfig/apollo#1677 and alibaba/nacos#3230: a write during a stage leaves wrong values.
   */
  @Test
  void update_startsFromTheStoredValue_andEndsTheRollout() throws InterruptedException {
    App a = app("a");
    Rollout rollout = waiting(pool("5"));

    assertThat(a.config.update(old -> old + 1)).isEqualTo(2);

    assertThat(a.config.get()).isEqualTo(2);
    assertThat(ended(rollout, Outcome.ROLLED_BACK).reason()).contains("another writer");
  }

  @Test
  void lostSession_ofEitherSide_bringsTheOldValueBack() throws InterruptedException {
    App a = app("a");
    for (Runnable fault :
        List.<Runnable>of(
            () -> ensemble.expireSession(writer),
            () -> ensemble.expireSession(a.client),
            writer::close)) {
      awaitReport("a", 1);
      Rollout rollout = waiting(pool("2"));
      fault.run();
      ended(rollout, Outcome.ROLLED_BACK);
      awaitValue(a, 1);
    }
  }

  @Test
  void failedLastStage_leavesNoTrace() throws InterruptedException {
    put("other", "x").delete("pool").publish();
    App a = app("a");
    App b = app("b");

    end(
        pool("2")
            .stages(QUICK)
            .check(
                now ->
                    now.stage() == 1
                        ? completedFuture(true)
                        : failedFuture(new IOException("errors"))),
        Outcome.ROLLED_BACK);

    await("the return", () -> a.config.get() == 9 && b.config.get() == 9);
    assertThat(a.heard).contains(2);
    assertThat(releases.list()).hasSize(2);
    assertThat(releases.values()).containsOnlyKeys("other");
  }

  /** argoproj/argo-rollouts#1416: an unhealthy fleet cannot get its repair. */
  @Test
  void illnessFromBefore_doesNotCount() {
    Quorate.on(app("a").client).health(() -> completedFuture(Map.of("mail", "down")));

    end(pool("2").stages(QUICK), Outcome.RELEASED);
    end(pool("0").stages(QUICK), Outcome.ROLLED_BACK);
  }

  /** hashicorp/terraform-provider-aws#36975: unrelated deployments of AppConfig conflict. */
  @Test
  void secondRollout_isRefusedOnlyIfItSharesAValueOrAProcess() {
    Quorate.on(app("a").client)
        .config("/shared", Codec.TEXT)
        .initially("")
        .onChange(now -> {})
        .start();
    awaitReport("a", 2);
    Rollout first = waiting(pool("2"));

    assertThat(end(pool("3").stages(QUICK), Outcome.REFUSED).reason()).contains(first.id());
    assertThat(end(put("shared", "x").rollout().stages(QUICK), Outcome.REFUSED).reason())
        .contains(first.id());
    end(put("other", "x").rollout().stages(QUICK).withoutEvidence("other"), Outcome.RELEASED);
    end(pool("4").dryRun(), Outcome.CHECKED);
    assertThat(first.status().phase()).isEqualTo(Phase.WAITING);
  }

  @Test
  void policy_addsStages_butHoldsUpNeitherRollbackNorForce() throws InterruptedException {
    app("a");
    releases.setPolicy("", QUICK);
    assertThatThrownBy(() -> put("pool", "2").publish()).isInstanceOf(ProtectedException.class);
    assertThat(end(pool("2"), Outcome.RELEASED).stage()).isEqualTo(2);

    releases.setPolicy("", QUICK.withApproval());
    assertThat(releases.policies()).isEqualTo(Map.of(path, QUICK.withApproval()));
    assertThatThrownBy(() -> releases.undo(2).put("new", new byte[1]).publish())
        .hasMessageContaining("A rollback only restores values");
    end(releases.rollbackTo(1).rollout(), Outcome.RELEASED);
    end(pool("3").force(), Outcome.RELEASED);
    assertThat(releases.removePolicy("")).isTrue();
    assertThat(releases.policy("pool")).isEmpty();
  }

  @Test
  void identitiesOfAPolicy_silenceNoReaderOfAnotherValue() throws InterruptedException {
    app("a");
    put("production/size", "1").publish();
    releases.setPolicy("production", QUICK.countOnly(List.of("user:production")));
    Supplier<Rollout> both =
        () -> put("production/size", "2").put("pool", "sixty".getBytes(UTF_8)).rollout();

    assertThatThrownBy(() -> both.get().start().await()).hasMessageContaining("separately");
    end(both.get().dryRun(), Outcome.REFUSED);
  }

  private ConfigTree range(QuorateClient client) throws InterruptedException {
    put("min", "1").put("max", "9".getBytes(UTF_8)).publish();
    client.sync();
    ConfigTree tree =
        Quorate.on(client).configTree(path).validate(Range.class).onChange(now -> {}).start();
    awaitReport(client.clientName(), 1);
    return tree;
  }

  @Test
  void twoChangesThatAreInvalidTogether_areNotBothStored() throws InterruptedException {
    range(client("a"));

    List<Rollout> both =
        Stream.of(put("min", "7"), put("max", "3"))
            .map(it -> it.rollout().deadline(LONG).start())
            .toList();

    assertThat(both)
        .map(it -> get(it.awaitAsync()).outcome())
        .containsExactlyInAnyOrder(Outcome.RELEASED, Outcome.REFUSED);
    assertThat(end(pool("x").dryRun(), Outcome.CHECKED).lines())
        .contains("Unchecked: nobody has checked " + path + "/pool.");
  }

  record Pool(int size, Optional<Integer> idle) {}

  record NewerPool(int size, List<Range> ranges) {}

  private void follow(String name, Class<?> type) {
    Quorate.on(client(name)).config(path + "/pool", Json.of(type)).start();
    awaitReport(name, 1);
  }

  @Test
  void misspelledField_isRefusedByEachKindOfRollout() throws InterruptedException {
    String before = "{\"size\": 1, \"note\": 1}";
    put("pool", before).publish();
    follow("a", Pool.class);
    String typo = "{\"size\": 1, \"note\": 2, \"idel\": 2}";

    for (Rollout each : List.of(pool(typo), pool(typo).dryRun(), pool(typo).stages(QUICK))) {
      assertThat(end(each, Outcome.REFUSED).missingEvidence()).contains("idel");
    }
    assertThat(stored()).isEqualTo(before);
    end(pool(typo.replace("idel", "idle")), Outcome.RELEASED);
  }

  @Test
  void newField_needsOneProcessThatKnowsIt() throws InterruptedException {
    put("pool", "{\"size\": 1, \"ranges\": []}").publish();
    follow("old", Pool.class);
    String next = "{\"size\": 1, \"ranges\": [{\"min\": 1, \"max\": 2}]}";
    end(pool(next), Outcome.REFUSED);

    follow("new", NewerPool.class);

    end(pool(next.replace("}]", ", \"step\": 1}]")), Outcome.REFUSED);
    end(pool(next), Outcome.RELEASED);
  }

  @Test
  void readerOfTheText_mayUseEachField() throws InterruptedException {
    put("pool", "{\"size\": 1}").publish();
    follow("typed", Pool.class);
    String next = "{\"size\": 1, \"hosts\": []}";
    end(pool(next), Outcome.REFUSED);

    Quorate.on(client("text")).config(path + "/pool", Codec.TEXT).start();
    awaitReport("text", 1);

    end(pool(next), Outcome.RELEASED);
  }

  @Test
  void misspelledKeyOfATree_isRefused() throws InterruptedException {
    range(client("a"));

    assertThat(end(put("mxa", "5").rollout().deadline(LONG), Outcome.REFUSED).reason())
        .contains(path + "/mxa");
  }

  @Test
  void unknownKey_canBeAllowed_changed_deleted_andRestored() throws InterruptedException {
    range(client("a"));

    RolloutStatus allowed =
        end(put("step", "1").rollout().deadline(LONG).withoutEvidence("step"), Outcome.RELEASED);
    assertThat(releases.list().get(0).withoutEvidence())
        .isEqualTo(allowed.withoutEvidence())
        .containsExactly(path + "/step");
    long changed = end(put("step", "2").rollout().deadline(LONG), Outcome.RELEASED).release();
    end(releases.draft().delete("step").rollout().deadline(LONG), Outcome.RELEASED);
    end(releases.rollbackTo(changed).rollout().deadline(LONG), Outcome.RELEASED);
    long undone = end(releases.draft().delete("step").rollout(), Outcome.RELEASED).release();
    end(releases.undo(undone).rollout().deadline(LONG), Outcome.RELEASED);
  }

  @Test
  void optionAfterTheStart_isRefused() {
    Config<String> config = Quorate.on(writer).config(path + "/pool", Codec.TEXT).start();
    ConfigTree tree = Quorate.on(writer).configTree(path).start();

    assertThat(
            List.<Runnable>of(
                () -> config.initially(""),
                () -> config.validate(text -> {}),
                config::passive,
                config::withoutDecryption,
                () -> tree.validate(Range.class),
                () -> tree.validate(texts -> {}),
                tree::passive,
                tree::withoutDecryption))
        .allSatisfy(
            option -> assertThatThrownBy(option::run).hasMessageContaining("before its start"));
  }

  @Test
  void candidate_followsOtherKeys_untilTheyConflict() throws InterruptedException {
    ConfigTree tree = range(client("a"));
    Rollout rollout = waiting(put("min", "5").rollout());

    tree.update(Map.of("max", "8"));
    assertThat(tree.bind(Range.class)).isEqualTo(new Range(5, 8));
    tree.update(Map.of("max", "3"));

    assertThat(tree.bind(Range.class)).isEqualTo(new Range(1, 3));
    ended(rollout, Outcome.ROLLED_BACK);
  }

  @Test
  void hangingCheck_delaysNoValue() throws InterruptedException {
    CompletableFuture<Void> asked = new CompletableFuture<>();
    CompletableFuture<Void> free = new CompletableFuture<>();
    Config<String> config = Quorate.on(client("a")).config(path + "/pool", Codec.TEXT);
    config
        .validate(
            text -> {
              if (text.equals("slow")) {
                asked.complete(null);
                get(free);
              }
            })
        .start();
    awaitReport("a", 1);
    Rollout slow = pool("slow").dryRun().start();
    get(asked);

    end(pool("2"), Outcome.RELEASED);

    assertThat(config.get()).isEqualTo("2");
    free.complete(null);
    ended(slow, Outcome.CHECKED);
  }

  @Test
  void stranger_learnsNoReason_andCannotRefuse() throws InterruptedException {
    writer.addCredential(Identity.DIGEST, "ann:a");
    ConfigTree tree = range(writer);
    writer.setAcl(path + "/min", Acl.CREATOR_ALL);
    assertThat(end(put("min", "private").rollout().deadline(LONG), Outcome.REFUSED).reason())
        .contains("/min: \"private\" is missing or not int");
    assertThat(releases.readers().toString()).doesNotContain("private");
    tree.close();
    awaitReport("writer", 0);

    RoundAnswer guess =
        new RoundAnswer(
            "guess",
            0,
            9,
            TrialState.WAITING,
            0,
            Verdict.rejected(null, "no"),
            "",
            false,
            RoundAnswer.Baseline.PASSING,
            Set.of(),
            null);
    ReaderReport forged =
        new ReaderReport(
            "stranger",
            "",
            "",
            Map.of(),
            List.of(""),
            true,
            ReaderReport.Condition.of(9, ReaderStatus.State.REJECTED, "no", List.of()),
            "",
            List.of(guess));
    client("stranger")
        .create(
            Topics.READERS.entry(path, "x"),
            ReaderReport.ALL.codec().encode(forged),
            CreateMode.EPHEMERAL);

    end(put("min", "2").rollout().deadline(Duration.ofMillis(1)), Outcome.RELEASED);
  }

  @Test
  void progress_doesNotQuoteAClosedFolder() throws InterruptedException {
    writer.addCredential(Identity.DIGEST, "ann:a");
    put("private", "hunter2").publish();
    writer.setAcl(path + "/private", Acl.CREATOR_ALL);
    writer.setAcl(path, Acl.CREATOR_ALL);
    Quorate.on(writer)
        .configTree(path)
        .validate(
            texts -> {
              if (texts.values().containsValue("2")) {
                throw new ConfigBindException("pool", texts.values().toString(), "", null);
              }
            })
        .start();
    awaitReport("writer", 1);
    // This reader keeps the question open.
    CompletableFuture<Void> checked = new CompletableFuture<>();
    Quorate.on(client("slow"))
        .identify("slow", Map.of())
        .config(path + "/pool", Codec.TEXT)
        .validate(
            text -> {
              if (text.equals("2")) {
                checked.join();
              }
            })
        .start();
    awaitReport("slow", 1);
    Releases stranger = Quorate.on(client("stranger")).releases(path + "/pool");

    try (Subscription answer = () -> checked.complete(null)) {
      Rollout rollout = pool("2").start();
      await("the rejection", () -> stranger.rollouts().toString().contains("REJECTED"));
      assertThat(stranger.rollouts().toString()).doesNotContain("hunter2");
      assertThat(rollout.status().toString()).contains("hunter2");
    }
  }

  @Test
  void frozenFleet_refusesStages_alsoIfOneValueIsClosed() throws InterruptedException {
    writer.addCredential(Identity.DIGEST, "ann:a");
    QuorateClient reader = client("a");
    range(reader);
    writer.setAcl(path + "/pool", Acl.CREATOR_ALL);
    Rollout rollout = put("min", "2").put("pool", "2".getBytes(UTF_8)).rollout();

    try (Subscription frozen = ensemble.freeze(reader)) {
      end(rollout.stages(QUICK).deadline(Duration.ofMillis(1)), Outcome.REFUSED);
    }
  }

  @Test
  void dataThatAnotherWriterHasReplaced_endsTheRollout() throws InterruptedException {
    App a = app("a");
    Rollout rollout = waiting(pool("2"));
    String data = Topics.CANDIDATES.entry(path + "/pool", rollout.id());
    QuorateClient forger = client("forger");

    try (Subscription frozen = ensemble.freeze(writer)) {
      forger.multi(Op.delete(data), Op.create(data, "7".getBytes(UTF_8), CreateMode.EPHEMERAL));
      awaitValue(a, 1);
    }

    assertThat(ended(rollout, Outcome.ROLLED_BACK).reason()).contains("aborted");
  }

  @Test
  void conditionOnTheFolder_holdsUntilTheCommit() throws InterruptedException {
    app("a");
    Rollout rollout = waiting(put("pool", "2").after(1).rollout());
    put("other", "x").publish();
    releases.approve(rollout.id(), 1);

    assertThat(ended(rollout, Outcome.ROLLED_BACK).reason()).contains("after release 1");
  }

  @Test
  void deletion_isTriedInStages_withTheInitialValue() throws InterruptedException {
    App a = app("a");

    Rollout rollout = waiting(releases.draft().delete("pool").rollout());
    awaitValue(a, 9);
    assertThat(stored()).isEqualTo("1");
    releases.approve(rollout.id(), 1);

    ended(rollout, Outcome.RELEASED);
    assertThat(a.config.get()).isEqualTo(9);
  }

  @Test
  void invalidInitialValue_failsTheStart_becauseADeletionWouldPutItIntoUse() {
    Config<String> config =
        Quorate.on(client("a"))
            .config(path + "/pool", Codec.TEXT)
            .initially("none")
            .validate(Integer::parseInt);

    assertThatThrownBy(config::start)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("initial value", "/pool", "none");
  }

  @Test
  void invalidValueAfterARepair_leavesTheRepairInUse() throws InterruptedException {
    App a = app("a");
    put("pool", "sixty").publish();
    await("the rejection", () -> a.config.problem().isPresent());
    end(pool("2").stages(QUICK), Outcome.RELEASED);
    awaitValue(a, 2);

    put("pool", "sixty").publish();
    await("the rejection", () -> a.config.problem().isPresent());
    assertThat(a.config.get()).isEqualTo(2);
  }

  @Test
  void undoOfTheFirstValue_reachesAProcessThatStartedWithIt() throws InterruptedException {
    App a = app("a");

    releases.undo(1).publish();

    awaitValue(a, 9);
  }

  @Test
  void brokenHealthCheck_hidesNoOther() {
    Quorate.on(app("a").client).health(() -> failedFuture(new IOException("broken")));

    end(pool("0").stages(QUICK), Outcome.ROLLED_BACK);
  }

  @Test
  void checkWithoutAFuture_failsTheStage() {
    App a = app("a");

    end(pool("2").stages(QUICK).check(now -> null), Outcome.ROLLED_BACK);

    awaitValue(a, 1);
  }

  @Test
  @Tag("long")
  void newLeader_doesNotEndAStage() throws InterruptedException {
    App a = app("a");
    Rollout rollout = waiting(pool("2"));
    releases.approve(rollout.id(), 1);
    ensemble.killLeader();

    ended(rollout, Outcome.RELEASED);
    assertThat(a.heard).containsOnlyOnce(1).endsWith(2);
  }

  @Test
  @Tag("long")
  void timeWithoutALeader_isNotSilence() throws InterruptedException {
    App a = app("a");
    Rollout rollout = pool("sixty").deadline(Duration.ofSeconds(3));
    try (Subscription frozen = ensemble.freeze(a.client)) {
      rollout.start();
      await("the question", () -> rollout.status().phase() == Phase.CALLING);
      Deadline first = Deadline.after(Duration.ofMillis(3_500), System::nanoTime);
      ensemble.killLeader();
      await("the first deadline", first::hasPassed);
    }

    assertThat(ended(rollout, Outcome.REFUSED).reason()).contains("sixty");
  }

  @Test
  void reason_hasNoDecryptedText(@TempDir Path directory) throws Exception {
    TestKey key = TestKey.in(directory, "shop");
    App a = app("a");
    Quorate.on(a.client).decryptWith(Secrets.read(key.file()));
    range(Quorate.on(client("b")).decryptWith(Secrets.read(key.file())).client());

    for (String name : List.of("pool", "min")) {
      assertThat(
              end(put(name, key.encrypt("hunter2")).rollout().deadline(LONG), Outcome.REFUSED)
                  .toString())
          .doesNotContain("hunter2");
    }
    a.config.set(2); // a mere check does not make the value a secret
  }

  @Test
  void healthCheckThatThrows_logsNoDecryptedText(@TempDir Path directory) throws Exception {
    TestKey key = TestKey.in(directory, "shop");
    put("password", key.encrypt("hunter2")).publish();
    ConfigTree tree =
        Quorate.on(client("a")).decryptWith(Secrets.read(key.file())).configTree(path);
    tree.onChange(now -> {})
        .health(() -> tree.get("pool").orElseThrow().equals("1") || refuse(tree.get().values()))
        .start();
    awaitReport("a", 1);

    try (CapturedLog log = new CapturedLog()) {
      assertThat(end(pool("2").stages(QUICK), Outcome.ROLLED_BACK).toString())
          .doesNotContain("hunter2");
      assertThat(log.text()).contains("IOException").doesNotContain("hunter2");
    }
  }

  private static boolean refuse(Map<String, String> values) throws IOException {
    throw new IOException("The database refuses " + values);
  }

  @Test
  void localCopy_neverHasACandidate(@TempDir Path directory) throws IOException {
    try (Quorate quorate = Quorate.on(client("a")).keepLocalCopy(directory)) {
      Config<String> config =
          quorate.config(path + "/pool", Codec.TEXT).onChange(now -> {}).start();
      ConfigTree tree = quorate.configTree(path).onChange(now -> {}).start();
      awaitReport("a", 2);
      waiting(pool("untested"));
      assertThat(tree.get("pool")).contains(config.get()).contains("untested");
    }

    try (Stream<Path> files = Files.walk(directory)) {
      assertThat(files.filter(Files::isRegularFile))
          .hasSize(2)
          .allSatisfy(
              file ->
                  assertThat(file)
                      .content(StandardCharsets.ISO_8859_1)
                      .contains("pool")
                      .doesNotContain("untested"));
    }
  }

  @Test
  @Tag("long")
  @Timeout(value = 10, unit = MINUTES)
  void largestReleases_fitIntoTheirTransactions() throws InterruptedException {
    Quorate.on(client("a")).configTree(path).onChange(now -> {}).start();
    awaitReport("a", 1);
    Draft many = releases.draft();
    for (String text : List.of("1", "2")) {
      IntStream.range(0, Proposal.VALUES_MAX).forEach(i -> many.put("k" + i, text.getBytes(UTF_8)));
      // So many values can take longer than the usual timeout on a busy machine.
      RolloutStatus status =
          many.rollout().stages(QUICK).deadline(Duration.ofMinutes(3)).start().await();
      assertThat(status.outcome()).as("%s", status.lines()).isEqualTo(Outcome.RELEASED);
    }
    end(pool("x".repeat(DataLimits.DATA_BYTES_MAX)).stages(QUICK), Outcome.RELEASED);
  }
}
