package io.quorate.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Znode;
import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.Identity;
import io.quorate.data.internal.Protection;
import io.quorate.recipes.config.Config;
import io.quorate.recipes.config.ReaderStatus;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.config.Rollout;
import io.quorate.recipes.config.RolloutStatus;
import io.quorate.recipes.config.RolloutStatus.Outcome;
import io.quorate.recipes.config.Stages;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.DrainResult;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Registration;
import io.quorate.recipes.discovery.Traffic;
import io.quorate.recipes.group.SetPartitioner;
import io.quorate.recipes.internal.EnsembleFixture;
import io.quorate.recipes.internal.disk.CopyDirectory;
import io.quorate.recipes.internal.disk.CopyFile;
import io.quorate.recipes.internal.report.Reports;
import io.quorate.recipes.internal.report.SickCandidate;
import io.quorate.recipes.internal.report.Topics;
import io.quorate.recipes.internal.znodes.RemoteTree;
import io.quorate.recipes.job.JobRun;
import io.quorate.recipes.job.RecurringJob;
import io.quorate.recipes.job.internal.JobState;
import io.quorate.recipes.job.internal.JobStatus;
import io.quorate.recipes.job.internal.JobZnodes;
import io.quorate.recipes.lock.DistributedSemaphore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Goal: no recipe takes a record that it cannot read for absent, or drops a field that it does not
 * know. Method: a client writes the data that another build would write.
 */
class UnreadableRecordsTest extends EnsembleFixture {
  private static final String NEWER = "{'formatVersion':2,'name':'pod-1','application':'shop'}";
  private static final String UPGRADE =
      " has version 2, but this process supports only version 1. Upgrade this process.";
  private static final Stages QUICK = Stages.parse("1").observe(Duration.ZERO);
  private static final String POLICY =
      "{'steps':['1','100%'],'observation':'PT0S','needsApproval':true,'identities':[]}";
  private static final String KINDS =
      "all staged-release forced-release rollback forced-rollback\n";
  private static final String JOB_STATE =
      "{'dueMillis':253402300799999,'doneMillis':1,'manualMillis':0,'open':null,'history':["
          + "{'ending':'SUCCEEDED','plannedMillis':1,'isManual':false,'attempt':1,'startMillis':1,"
          + "'durationMillis':1,'runner':'r','error':''}]}";

  private QuorateClient client;
  private Quorate quorate;

  @BeforeEach
  void connect() {
    client = client("test");
    quorate = Quorate.on(client);
  }

  private static byte[] json(String text) {
    return text.replace('\'', '"').getBytes(UTF_8);
  }

  private static String textOf(byte[] data) {
    return new String(data, UTF_8).replace('"', '\'');
  }

  private String read(String at) throws InterruptedException {
    return textOf(Objects.requireNonNull(client.get(at).data()));
  }

  private void awaitProblem(Supplier<Optional<QuorateException>> problem, String text) {
    await("the problem " + text, () -> problem.get().toString().contains(text));
  }

  // ---- configuration

  private String limit() {
    return path + "/limit";
  }

  private Releases storeLimit() throws InterruptedException {
    Releases releases = quorate.releases(path);
    releases.draft().put("limit", json("1")).publish();
    return releases;
  }

  private Rollout raiseLimit() {
    return quorate.releases(path).draft().put("limit", json("2")).rollout().deadline(LONG);
  }

  private static RolloutStatus resultOf(Rollout rollout) {
    return get(rollout.start().awaitAsync());
  }

  private Config<String> reader() throws InterruptedException {
    Config<String> config =
        quorate.identify("shop", Map.of()).config(limit(), Codec.TEXT).onChange(now -> {}).start();
    await("its report", () -> !quorate.releases(path).readers().isEmpty());
    return config;
  }

  @Test
  void unreadablePolicy_refusesTheRelease_untilItIsReplacedOrRemoved() throws Exception {
    Releases releases = storeLimit();
    releases.setPolicy("", QUICK);
    Map<String, String> reasons =
        Map.of(
            POLICY.replace("{", "{'formatVersion':2,"),
            UPGRADE,
            POLICY.replace("'1'", "'1 per zone'"),
            "'quorate config policy " + limit() + "'",
            "",
            "cannot be read");
    for (Map.Entry<String, String> each : reasons.entrySet()) {
      client.create(Protection.pathOf(limit()), json(KINDS + each.getKey()));

      assertThatThrownBy(() -> resultOf(raiseLimit().stages(QUICK).withoutEvidence("limit")))
          .hasMessageStartingWith("The policy of " + limit())
          .hasMessageContaining(each.getValue());
      assertThatThrownBy(() -> releases.policy("limit")).hasMessageContaining(each.getValue());
      assertThatThrownBy(releases::policies).hasMessageContaining(each.getValue());
      assertThat(read(limit())).isEqualTo("1");

      releases.setPolicy("limit", QUICK.withApproval());
      assertThat(releases.policy("limit")).contains(QUICK.withApproval());
      client.set(Protection.pathOf(limit()), json(KINDS + each.getKey()));
      assertThat(releases.removePolicy("limit")).isTrue();
    }
  }

  @Test
  void policyWithoutIdentities_stillWaitsForItsApproval() throws Exception {
    storeLimit();
    reader();
    client.create(Protection.pathOf(path), json(KINDS + POLICY.replace(",'identities':[]", "")));

    Rollout rollout = raiseLimit().stages(QUICK).start();
    await(
        "a wait or an end",
        () ->
            rollout.status().phase() == RolloutStatus.Phase.WAITING
                || rollout.status().outcome() != Outcome.RUNNING);

    assertThat(read(limit())).isEqualTo("1");
    assertThat(rollout.status().phase()).isEqualTo(RolloutStatus.Phase.WAITING);
    rollout.abort();
  }

  @Test
  void addedFieldOfAPolicy_isIgnored_andSurvivesAChange() throws Exception {
    Releases releases = storeLimit();
    client.create(Protection.pathOf(path), json(KINDS + POLICY.replace("}", ",'owner':'ann'}")));
    assertThat(releases.policy("limit")).contains(QUICK.withApproval());

    releases.setPolicy("", QUICK);

    assertThat(textOf(Objects.requireNonNull(Reports.dataOf(client.get(Protection.pathOf(path))))))
        .isEqualTo(KINDS + POLICY.replace("true", "false").replace("}", ",'owner':'ann'}"));
  }

  @Test
  void unreadableReport_showsItsReader_andRefusesTheRelease_unlessItIsOverruled() throws Exception {
    Releases releases = storeLimit();
    String report = Topics.READERS.entry(path, "x");
    client.create(report, json("{oops"), CreateMode.EPHEMERAL);
    assertThat(resultOf(raiseLimit()).outcome()).isEqualTo(Outcome.REFUSED);

    client.set(report, json(NEWER));
    RolloutStatus refused = resultOf(raiseLimit());

    assertThat(refused.outcome()).isEqualTo(Outcome.REFUSED);
    assertThat(refused.reason()).contains("pod-1", "The report about " + path + UPGRADE);
    assertThat(read(limit())).isEqualTo("1");
    ReaderStatus shown = releases.readers().get(0);
    assertThat(List.of(shown.name(), shown.application())).containsExactly("pod-1", "shop");
    assertThat(shown.reason()).contains(UPGRADE);
    assertThat(resultOf(raiseLimit().overrule("pod-1")).outcome()).isEqualTo(Outcome.RELEASED);
  }

  @Test
  void unreadableReport_ofAClientThatMayNotReadTheValue_cannotRefuse() throws Exception {
    storeLimit();
    client.addCredential(Identity.DIGEST, "ann:a");
    client.setAcl(limit(), Acl.CREATOR_ALL);
    client("neighbour").create(Topics.READERS.entry(path, "x"), json(NEWER), CreateMode.EPHEMERAL);
    client.sync();

    RolloutStatus status = resultOf(raiseLimit().deadline(Duration.ofMillis(1)));

    assertThat(status.outcome()).isEqualTo(Outcome.RELEASED);
    assertThat(status.processes()).extracting(RolloutStatus.Mark::name).containsExactly("pod-1");
  }

  @Test
  void unreadableOrder_isAProblemOfTheReader_andKeepsAnotherRolloutOut() throws Exception {
    Releases releases = storeLimit();
    Config<String> config = reader();
    String order = Topics.CANDIDATES.entry(limit(), "r1.order");
    client.create(order, json(NEWER), CreateMode.EPHEMERAL);

    awaitProblem(config::problem, "The order of a rollout of " + limit() + UPGRADE);
    assertThat(config.get()).isEqualTo("1");
    assertThat(resultOf(raiseLimit().stages(QUICK)).reason()).contains("r1 is still running");
    await("the reason in its report", () -> releases.readers().get(0).reason().contains(UPGRADE));

    client.set(order, json("{oops"));
    awaitProblem(config::problem, "cannot be read");
    releases.abort("r1");
    await("no problem", () -> config.problem().isEmpty());
  }

  @Test
  void unreadableProgress_stillShowsItsRollout() throws Exception {
    Releases releases = storeLimit();
    client.create(Topics.ROLLOUTS.entry(path, "r1"), json(NEWER), CreateMode.EPHEMERAL);
    client.create(Topics.ROLLOUTS.entry(path, "r2"), json("{oops"), CreateMode.EPHEMERAL);

    assertThat(releases.rollouts()).extracting(RolloutStatus::id).containsExactly("r1", "r2");
    assertThat(releases.rollouts().get(0).message()).endsWith(path + UPGRADE);
  }

  // ---- jobs, partitions, elections and semaphores

  private RecurringJob job(BlockingQueue<JobRun> runs) throws InterruptedException {
    RecurringJob job =
        quorate.job(path, after -> null, task -> new Thread(task).start(), runs::add).start();
    await("its state", () -> client.exists(path + "/job-state").isPresent());
    return job;
  }

  /** Returns the text of each runner's znode. The runners give the turn only to a number. */
  private List<String> runners() throws InterruptedException {
    return client.children(path).names().stream()
        .filter(name -> name.startsWith("runner-"))
        .map(name -> textOf(Objects.requireNonNull(get(client.getAsync(path + "/" + name)).data())))
        .toList();
  }

  @Test
  void runnersThatCannotReadAJob_standBack_andReturnWhenTheyCan() throws Exception {
    BlockingQueue<JobRun> runs = new LinkedBlockingQueue<>();
    try (RecurringJob one = job(runs);
        RecurringJob two = job(runs)) {
      for (List<String> each :
          List.of(
              List.of("job-state", NEWER, "The state of the job " + path + UPGRADE, JOB_STATE),
              List.of("job-state", JOB_STATE.replace("SUCCEEDED", "LATE"), "Upgrade", JOB_STATE),
              List.of("job-state", "{oops", "cannot be read", JOB_STATE),
              List.of("job-switch", "draining", "'draining'", ""))) {
        String at = path + "/" + each.get(0);
        client.set(at, json(each.get(1)));

        awaitProblem(one::problem, each.get(2));
        awaitProblem(two::problem, each.get(2));
        await("both to stand back", () -> runners().equals(List.of("ABSENT", "ABSENT")));
        assertThat(read(at)).isEqualTo(each.get(1));

        client.set(at, json(each.get(3)));
        await("no problem", () -> one.problem().isEmpty() && two.problem().isEmpty());
      }
      client.create(path + "/job-request", null);
      assertThat(take(runs).attempt()).isOne();
    }
  }

  @Test
  void runnerThatCanReadAJob_getsTheTurn_andKeepsItFromBeingOverdue() throws Exception {
    try (RecurringJob older = job(new LinkedBlockingQueue<>())) {
      client.set(path + "/job-state", json(NEWER));
      await("it to stand back", () -> runners().equals(List.of("ABSENT")));
      assertThat(jobStatus().overdueMillis()).isZero();

      // It stands for a newer build. It is the last choice, by its name and by its health.
      client.create(path + "/runner-0", json("0"), CreateMode.EPHEMERAL);

      Map<String, Znode> children = new HashMap<>();
      for (String name : client.children(path).names()) {
        children.put(name, client.get(path + "/" + name));
      }
      assertThat(new JobZnodes(path, children).isTurnOf("runner-0", List.of())).isTrue();
      assertThat(jobStatus().overdueMillis()).isEqualTo(JobState.NEVER);
      assertThat(jobStatus().isDamaged()).isFalse();
    }
  }

  private JobStatus jobStatus() {
    return get(RemoteTree.read(client, tree -> JobZnodes.statusAt(tree, path))).orElseThrow();
  }

  @Test
  void addedFieldsOfAJob_surviveARun() throws Exception {
    BlockingQueue<JobRun> runs = new LinkedBlockingQueue<>();
    try (RecurringJob job = job(runs)) {
      client.set(
          path + "/job-state", json(JOB_STATE.replace("}]}", ",'trace':'t'}],'failed':[[1,2]]}")));

      client.create(path + "/job-request", null);

      await("the end of the run", () -> read(path + "/job-state").contains("'runner':'test','e"));
      assertThat(read(path + "/job-state"))
          .containsOnlyOnce("'trace'")
          .contains("'runner':'r','error':'','trace':'t'}")
          .endsWith("'error':''}],'failed':[[1,2]]}");
    }
  }

  @Test
  void itemsOfANewerVersion_areGivenUp_andNotOverwritten() throws Exception {
    String items = path + "/partition-items";
    try (SetPartitioner member = quorate.partitioner(path, "m").rebalanceAfter(Duration.ZERO)) {
      member.setItems(List.of("a"));
      member.start().await(LONG);

      client.set(items, json("/formatVersion 2\na\n"));

      awaitProblem(member::problem, "The list of items of " + path + UPGRADE);
      await("no item", () -> member.owned().isEmpty() && read(path + "/member-m").equals("0"));
      assertThatThrownBy(() -> member.setItems(List.of("b"))).hasMessageEndingWith(UPGRADE);

      client.set(items, json("a\n/weight a 2\n"));
      member.updateItems(names -> names.add("b"));
      assertThat(read(items)).isEqualTo("a\nb\n/weight a 2\n");
      await("both items", () -> member.owned().size() == 2 && member.problem().isEmpty());
    }
  }

  @Test
  void lineThatIsNoItem_isAProblem_andOnlySetItemsDropsIt() throws Exception {
    try (SetPartitioner member = quorate.partitioner(path, "m").rebalanceAfter(Duration.ZERO)) {
      member.setItems(List.of("a"));
      client.set(path + "/partition-items", json("a\nb/c\n"));
      member.start().await(LONG);

      awaitProblem(member::problem, "'b/c'");
      assertThat(member.owned()).hasSize(1);
      assertThatThrownBy(() -> member.updateItems(names -> {})).hasMessageContaining("'b/c'");
      member.setItems(List.of("a"));
      await("no problem", () -> member.problem().isEmpty());
    }
  }

  @Test
  void unreadableReportOfASickCandidate_stillShowsIt() throws Exception {
    client.create(Topics.SICK.entry(path, "x"), new byte[] {-1}, CreateMode.EPHEMERAL);

    List<SickCandidate> sick = get(RemoteTree.read(client, tree -> SickCandidate.read(tree, path)));

    assertThat(sick).singleElement().matches(it -> it.reason().contains("cannot be read"));
  }

  @Test
  void unreadableLimit_grantsNoPermit_andIsNotReplaced() throws Exception {
    DistributedSemaphore semaphore = quorate.semaphore(path, 2);
    semaphore.setLimit(2);
    assertThat(read(path)).isEqualTo("2");
    client.set(path, json("2 per zone"));

    assertThatThrownBy(() -> semaphore.acquire(LONG))
        .isInstanceOf(CountMismatchException.class)
        .hasMessageContaining("'2 per zone'");
    assertThatThrownBy(() -> semaphore.setLimit(3)).hasMessageContaining("upgrade this process");
    assertThat(read(path)).isEqualTo("2 per zone");
  }

  // ---- discovery

  private String service() {
    return path + "/pay";
  }

  private Registration register(String id) throws InterruptedException {
    Registration registration =
        quorate.register(path, "pay", Instance.at("h", 1).id(id)).keepIfMissing(Duration.ZERO);
    registration.start().await(LONG);
    return registration;
  }

  private Discovery discover() throws InterruptedException {
    Discovery discovery = quorate.discover(path, "pay").passive().start();
    discovery.await(LONG);
    return discovery;
  }

  private static List<String> preferred(Discovery discovery) {
    return discovery.instances().preferred().stream().map(Instance::id).toList();
  }

  @Test
  void instanceWithANewerVersion_staysInUse_andADamagedOneIsInvalid() throws Exception {
    register("a");
    String at = service() + "/b";
    client.create(at, json("{'address':'h','port':2,'version':'7.1'}"));
    Discovery discovery = discover();

    client.set(at, json("{'address':'h','port':3,'formatVersion':2}"));
    awaitProblem(discovery::problem, "The instance " + at + UPGRADE);

    assertThat(discovery.instances().find("b").map(Instance::port)).contains(2);
    assertThat(discovery.instances().invalid()).containsExactly("b");
    assertThat(preferred(discover())).as("a new caller").containsExactly("a");
    assertThatThrownBy(() -> get(new Traffic(client, service(), "ann").drain("b", "")))
        .hasMessageEndingWith(UPGRADE);

    client.set(at, json("{oops"));
    await("the same choice as a new caller", () -> preferred(discovery).equals(List.of("a")));
    awaitProblem(discovery::problem, "cannot be read");
    assertThat(discovery.instances().invalid()).containsExactly("b");
  }

  @Test
  void unreadableOverride_keepsCallsAway_unlessNoOtherInstanceIsLeft() throws Exception {
    register("a");
    register("b");
    Traffic traffic = new Traffic(client, service(), "ann");
    get(traffic.drain("a", "dump"));
    Discovery running = discover();
    String at = service() + "/.quorate-overrides/a";

    client.set(at, json(NEWER));

    awaitProblem(running::problem, "The override " + at + UPGRADE);
    Discovery started = discover();
    assertThat(preferred(running)).containsExactly("b");
    assertThat(preferred(started)).containsExactly("b");
    assertThatThrownBy(() -> get(traffic.resume("a", ""))).hasMessageEndingWith(UPGRADE);
    get(traffic.drain("b", ""));
    await("the last instance", () -> preferred(started).equals(List.of("a")));

    client.set(at, json("{oops"));
    get(traffic.resume("a", ""));
    assertThat(client.exists(at)).isEmpty();
  }

  @Test
  void addedFieldOfAnOverride_isIgnored_andSurvivesAChange() throws Exception {
    register("a");
    Traffic traffic = new Traffic(client, service(), "ann");
    get(traffic.drain("a", "dump"));
    String at = service() + "/.quorate-overrides/a";
    client.set(at, json(read(at).replace("}", ",'ticket':7}")));

    get(traffic.weight("a", 5, "slow"));

    assertThat(read(at))
        .endsWith("'draining':true,'weight':5,'author':'ann','reason':'slow','ticket':7}");
  }

  @Test
  void unreadableLocalCopy_isAProblemWithoutServers_andStopsNoStartWithThem(@TempDir Path directory)
      throws Exception {
    QuorateClient lonely = QuorateClient.connect("127.0.0.1:1");
    try {
      CopyDirectory.open(lonely, directory)
          .file("discovery " + service())
          .write(new CopyFile.Content(Map.of(service() + "/a", "{oops"), Duration.ZERO));
      Discovery offline = Quorate.on(lonely).discover(path, "pay").passive().start();
      awaitProblem(offline::problem, "The local copy of " + service() + "/a cannot be read");
      assertThat(offline.awaitAsync()).isNotDone();
    } finally {
      closeBeside(lonely);
    }

    storeLimit();
    try (Quorate online = Quorate.on(client("online")).keepLocalCopy(directory)) {
      CopyDirectory.open(online.client(), directory)
          .file("config " + limit())
          .write(new CopyFile.Content(Map.of(limit(), "0", ".ensemble", "other"), Duration.ZERO));
      Config<String> config = online.config(limit(), Codec.TEXT).start();
      config.await(LONG);
      assertThat(config.get()).isEqualTo("1");
    }
  }

  @Test
  void callerWithAnUnreadableReport_hasNotConfirmedADrain() throws Exception {
    register("a");
    client.create(Topics.CALLERS.entry(service(), "x"), json(NEWER), CreateMode.EPHEMERAL);
    client.create(Topics.CALLERS.entry(service(), "y"), json("{oops"), CreateMode.EPHEMERAL);
    Traffic traffic = new Traffic(client, service(), "ann");
    long zxid = get(traffic.drain("a", ""));

    await(
        "both callers to be late",
        () -> {
          DrainResult result = get(traffic.awaitCallers("a", zxid, Duration.ofMillis(50)));
          return result.unconfirmed().size() == 2
              && result.unconfirmed().get(0).startsWith("pod-1");
        });
  }
}
