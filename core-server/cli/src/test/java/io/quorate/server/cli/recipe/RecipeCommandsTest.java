package io.quorate.server.cli.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.client.Op;
import io.quorate.data.CreateMode;
import io.quorate.recipes.Codec;
import io.quorate.recipes.Grant;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.Health;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.internal.Balancer;
import io.quorate.recipes.discovery.internal.Pick;
import io.quorate.recipes.group.SetPartitioner;
import io.quorate.recipes.job.RecurringJob;
import io.quorate.recipes.job.Schedule;
import io.quorate.recipes.leader.LeaderLatch;
import io.quorate.recipes.lock.Acquirable;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import java.io.IOException;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: the commands show and change the state of recipes. Method: runs them against real recipes.
 */
@QuorateEnsemble(servers = 1)
@Tag("slow")
class RecipeCommandsTest {
  private static final Duration TIMEOUT = EmbeddedEnsemble.WAIT_TIMEOUT;

  private final EmbeddedEnsemble ensemble;
  private final Quorate ann;
  private final Quorate bob;

  RecipeCommandsTest(EmbeddedEnsemble ensemble) {
    this.ensemble = ensemble;
    this.ann = Quorate.on(ensemble.client("ann"));
    this.bob = Quorate.on(ensemble.client("bob"));
  }

  @Test
  void who_showsTheHolderThenTheWaiters() throws InterruptedException {
    assertThat(succeed("who", "/lock"))
        .isEqualTo("Nobody holds or waits for /lock, which does not exist.\n");
    succeed("create", "/lock");
    assertThat(succeed("who", "/lock")).isEqualTo("Nobody holds or waits for /lock.\n");
    Grant grant = ann.lock("/lock").acquire();
    enqueue(bob.lock("/lock"), "/lock", 2);
    enqueue(ann.lock("/lock"), "/lock", 2);
    enqueue(bob.lock("/lock"), "/lock", 2);
    ensemble.await("the counts", () -> succeed("locks", "/lock").endsWith(" 3\n"));

    assertThat(who("/lock")).containsExactly("holds lock ann", "waits lock bob");
    assertThat(succeed("who", "/lock")).containsPattern(grant.fencingToken() + " +1 ");
    assertThat(succeed("who", "--json", "/lock"))
        .hasLineCount(1)
        .contains("{\"holds\":true,\"kind\":\"lock\",\"client\":\"ann\"")
        .contains("\"token\":\"" + grant.fencingToken() + "\"");
  }

  @Test
  void job_listsPausesAndRunsAJob() throws InterruptedException {
    try (RecurringJob job =
        ann.job("/jobs/report", after -> null, ForkJoinPool.commonPool(), run -> {}).start()) {
      ensemble.await("the job", () -> succeed("job", "ls").contains("/jobs/report"));
      assertThat(succeed("job", "ls", "/jobs")).containsPattern("/jobs/report +idle +- +never +1");

      succeed("job", "pause", "/jobs/report");
      assertThat(succeed("job", "run", "/jobs/report")).isEqualTo("requested\n");

      ensemble.await("the run", () -> succeed("job", "show", "/jobs/report").contains("succeeded"));
      assertThat(succeed("job", "show", "/jobs/report"))
          .contains("paused", "(manual)")
          .containsPattern("1 +succeeded +\\d+ ms +ann");
      succeed("job", "resume", "/jobs/report");
      assertThat(succeed("job", "show", "--json", "/jobs/report"))
          .contains("\"isPaused\":false", "\"ending\":\"SUCCEEDED\"");
    }
  }

  @Test
  void job_showsAFailure_repeatsIt_andCancelsAHangingRun() throws InterruptedException {
    String night = "2020-01-02T00:00:00Z";
    BlockingQueue<String> behaviours = new LinkedBlockingQueue<>(List.of("fail"));
    try (RecurringJob job =
        ann.job(
                "/jobs/night",
                Schedule.inZone(
                    ZoneOffset.UTC,
                    after ->
                        after.getYear() > 2020
                            ? null
                            : after.toLocalDate().plusDays(1).atStartOfDay()),
                task -> new Thread(task).start(),
                run -> {
                  if (behaviours.take().equals("fail")) {
                    throw new IOException("disk \033[31mfull");
                  }
                })
            .maxAttempts(1)
            .start()) {
      ensemble.await("the job", () -> succeed("job", "ls").contains("/jobs/night"));
      assertThat(run("job", "run", "/jobs/night", "2020-01-02").err()).contains("with its offset");
      assertThat(run("job", "run", "/jobs/night", "2999-01-01T00:00Z").err())
          .contains("has not reached");
      assertThat(run("job", "cancel", "/jobs/night").err()).contains("no run to cancel");

      succeed("job", "run", "/jobs/night", "2020-01-02T01:00+01:00");
      ensemble.await("the failure", () -> succeed("job", "ls").contains("has failed"));
      assertThat(succeed("job", "show", "/jobs/night"))
          .contains("Failed: " + night, "java.io.IOException: disk", "at " + getClass().getName())
          .doesNotContain("\033");

      succeed("job", "run", "/jobs/night", night);
      ensemble.await("the run", () -> succeed("who", "/jobs/night").contains("ann runs the job"));
      assertThat(succeed("job", "cancel", "/jobs/night")).contains("is cancelled");
      assertThat(succeed("job", "dismiss", "/jobs/night")).contains(night);
      assertThat(succeed("job", "show", "/jobs/night"))
          .contains("Skipped: " + night)
          .doesNotContain("has failed");

      behaviours.addAll(List.of("work", "work"));
      succeed("job", "run", "/jobs/night", night + "..2020-01-03T12:00Z");
      ensemble.await(
          "both runs",
          () -> succeed("job", "ls", "/jobs/night").matches("(?s).* idle +succeeded 2020-01-03.*"));
      assertThat(run("job", "run", "/jobs/night", night).err()).contains("Nothing runs");
    }
    succeed("delete", "-r", "/jobs/night");
  }

  @Test
  void recordsOfANewerBuild_areNamed_andNotCalledDamaged() {
    String newer = "{\"formatVersion\":2}";
    for (String parent : List.of("/newer", "/services", "/services/newer")) {
      ann.client().createAsync(parent, null).exceptionally(exists -> null).join();
    }
    succeed("create", "/newer/job-state", newer);
    succeed("create", "/newer/partition-items", "/formatVersion 2");
    succeed("create", "/services/newer/a", newer);

    assertThat(succeed("job", "show", "/newer"))
        .contains("needs a newer build", "The state of the job /newer has version 2")
        .doesNotContainIgnoringCase("damaged", "delete", "overdue");
    assertThat(succeed("partition", "ls", "/newer")).contains("/newer has version 2");
    assertThat(succeed("service", "ls", "newer", "--json"))
        .contains("/services/newer/a has version 2");

    succeed("create", "/newer/job-switch", "paused-until-monday");
    assertThat(run("job", "resume", "/newer").err()).contains("Upgrade this process");
    assertThat(succeed("get", "/newer/job-switch")).startsWith("paused-until-monday");
    succeed("delete", "/newer/job-switch");

    succeed("set", "/newer/job-state", "{oops");
    assertThat(succeed("job", "show", "/newer")).contains("damaged", "delete /newer/job-state");
    succeed("delete", "-r", "/newer");
    succeed("delete", "-r", "/services/newer");
  }

  @Test
  void partition_listsTheOwners() throws InterruptedException {
    try (SetPartitioner member = ann.partitioner("/shards", "one")) {
      member.setItems(List.of("s0", "s1"));
      assertThat(succeed("partition", "ls", "/shards")).containsPattern("/shards +s0 +-");

      member.start().await(TIMEOUT);

      assertThat(succeed("partition", "ls", "/shards")).containsPattern("/shards +s1 +one");
    }
  }

  @Test
  void locks_listsEachKind_andNamesWhatItCannotRead() throws InterruptedException {
    long token = ann.lock("/all/z/lock").acquire().fencingToken();
    enqueue(bob.lock("/all/z/lock"), "/all/z/lock", 2);
    ann.leader("/all/election", "a").start().await(TIMEOUT);
    ann.semaphore("/all/pool", 3).withPermits(2).acquire();
    bob.semaphore("/all/pool", 3).acquire();
    ann.readWriteLock("/all/rw").readLock().acquire();
    ann.client()
        .multi(IntStream.range(0, 600).mapToObj(i -> Op.create("/all/leaf-" + i, null)).toList());
    succeed("create", "/all/hidden", "--acl", "world:anyone:c");

    assertThat(
            succeed("locks", "/all")
                .replaceAll(" +\\d+ +up to \\w+", "")
                .replaceAll(" +", " ")
                .lines())
        .containsExactly(
            "PATH KIND HOLDER TOKEN HELD-FOR WAITERS",
            "/all/election election a 0",
            "/all/pool semaphore ann (2 permits) 0",
            "/all/pool semaphore bob (1 permit) 0",
            "/all/rw read-write lock ann (read) 0",
            "/all/z/lock lock ann 1",
            "Warning: The list can be incomplete. You may not read all of /all/hidden.");
    assertThat(succeed("locks", "--json", "/all"))
        .hasLineCount(1)
        .contains("\"token\":\"" + token + "\"", "\"unreadable\":[\"/all/hidden\"]");
    for (String list : List.of("leader ls", "job ls", "config ls")) {
      assertThat(succeed((list + " /all").split(" ")))
          .as(list)
          .contains("not read all of /all/hidden");
    }
    for (String list : List.of("locks", "leader ls", "job ls", "config ls")) {
      assertThat(run((list + " /absent").split(" ")).err())
          .as(list)
          .contains("/absent does not exist");
    }
  }

  @Test
  void locks_findsARequestBehindManyOtherChildren() throws InterruptedException {
    succeed("create", "-p", "/crowded/accounts");
    ann.client()
        .multi(
            IntStream.range(0, 50)
                .mapToObj(i -> Op.create("/crowded/accounts/customer-" + i, null))
                .toList());
    ann.lock("/crowded/accounts/customer-1").acquire();
    bob.client()
        .create(
            "/crowded/accounts/faf14c1e__lock__",
            Codec.TEXT.encode("host"),
            CreateMode.EPHEMERAL_SEQUENTIAL);

    assertThat(succeed("locks", "/crowded"))
        .containsPattern(
            "\n/crowded/accounts +lock +host .*\n/crowded/accounts/customer-1 +lock +ann ");
  }

  @Test
  void commandsOnAParent_nameTheRecipesBelowIt() throws InterruptedException {
    ann.lock("/parent/lock").acquire();
    ann.leader("/parent/election", "a").start().await(TIMEOUT);
    succeed("config", "set", "/parent/config", "value");

    assertThat(succeed("who", "/parent"))
        .contains("Locks below it: /parent/election, /parent/lock");
    assertThat(succeed("config", "ls", "/parent")).containsPattern("\n/parent/config +0 +5 ");
    assertThat(succeed("service", "ls", "absent")).contains("There is no service absent");
    Map.of(
            "recall /parent",
            "/parent/lock",
            "leader depose /parent",
            "/parent/election",
            "config get /parent",
            "/parent/config",
            "config delete /parent",
            "/parent/config")
        .forEach(
            (line, below) -> {
              CommandRun run = run(line.split(" "));
              assertThat(run.exitCode()).as(line).isEqualTo(ExitCodes.FAILED);
              assertThat(run.err()).as(line).contains("below it: ", below);
            });
  }

  @Test
  void who_ignoresAPersistentChild() {
    succeed("create", "-p", "--sequential", "/reports/report-");

    succeed("lock", "--wait", "0s", "/reports", "--", "true");
    assertThat(succeed("who", "/reports")).startsWith("Nobody holds");
  }

  @Test
  @Tag("smoke")
  void break_needsTheToken_andEachListShowsThePause() throws InterruptedException {
    String token = "" + ann.leader("/stuck/e", "a").start().await(TIMEOUT).fencingToken();
    assertThat(run("break", "/stuck/e").err()).contains("--token " + token + " for client 'a'");
    assertThat(run("break", "/stuck/e", "--token", "1").exitCode()).isEqualTo(ExitCodes.FAILED);
    assertThat(run("break", "/stuck/e", "--unsafe").exitCode()).isEqualTo(ExitCodes.FAILED);

    assertThat(succeed("break", "/stuck/e", "--token", token)).contains("'a'", "in 10000 ms");

    for (String list : List.of("who /stuck/e", "locks /stuck", "leader ls /stuck")) {
      assertThat(succeed(list.split(" ")))
          .containsPattern("/stuck/e waits for the safe time .*~broken.* until 2");
    }
    succeed("break", "/stuck/e", "--unsafe");
    ensemble.await("the next term", () -> who("/stuck/e").equals(List.of("holds leadership a")));
  }

  @Test
  void lockWithoutRequests_showsItsMinimumHold() throws InterruptedException {
    ann.lock("/nightly").minHold(Duration.ofHours(1)).acquire().close();

    for (String list : List.of("who", "locks")) {
      assertThat(succeed(list, "/nightly")).contains("/nightly waits for the minimum hold");
    }
  }

  @Test
  void recall_asksEachHolderOfPermits() throws InterruptedException {
    ann.semaphore("/recalled", 2).acquire();
    Grant grant = bob.semaphore("/recalled", 2).acquire();
    grant.onRecall(grant::close);

    assertThat(succeed("recall", "/recalled")).contains("asked client 'ann'", "asked client 'bob'");
    ensemble.await("the release", () -> !grant.isHeld());
  }

  @Test
  void fencingToken_isDecimalInEachOutput() throws InterruptedException {
    Grant grant = ann.lock("/decimal").acquire();
    String request =
        ann.client().children("/decimal").names().stream()
            .filter(name -> name.startsWith("lock-"))
            .findFirst()
            .orElseThrow();

    assertThat(
            List.of(
                grant.toString(),
                succeed("who", "/decimal"),
                succeed("recall", "/decimal"),
                run("lock", "--wait", "0s", "/decimal", "--", "true").err()))
        .allSatisfy(
            text ->
                assertThat(text)
                    .contains(" " + grant.fencingToken())
                    .doesNotContain(Long.toHexString(grant.fencingToken())));
    assertThat(succeed("stat", "/decimal/" + request))
        .endsWith("fencingToken = " + grant.fencingToken() + "\n");
    assertThat(succeed("stat", "/decimal")).doesNotContain("fencingToken");
  }

  @Test
  void who_namesOtherLibraries_andWarnsIfTwoCanHold() throws InterruptedException {
    ann.lock("/mixed").acquire();
    for (String prefix : List.of("0af14c1e__lock__", "_c_" + new UUID(1, 2) + "-latch-")) {
      assertThat(succeed("who", "/mixed")).doesNotContain("Warning");
      bob.client()
          .create("/mixed/" + prefix, Codec.TEXT.encode("host"), CreateMode.EPHEMERAL_SEQUENTIAL);
    }

    assertThat(succeed("who", "/mixed"))
        .containsPattern("\nholds +lock +ann .*\nwaits +lock \\(kazoo\\) +host ")
        .containsPattern("\nholds +leadership \\(Curator\\) +host ")
        .contains(
            "Warning: /mixed: With its defaults, Curator's LeaderLatch does not wait for Quorate's"
                + " lock");
    assertThat(succeed("who", "--json", "/mixed"))
        .contains("\"library\":\"kazoo\"", "\"warnings\":[\"With");
  }

  @Test
  void lockOnThePathOfAnElection_waitsForTheLeader() throws InterruptedException {
    ann.leader("/billing", "a").start().await(TIMEOUT);

    var script = run("lock", "--wait", "0s", "/billing", "--", "true");

    assertThat(script.exitCode()).isNotEqualTo(ExitCodes.OK);
    assertThat(script.err()).contains("held by client 'a'");
  }

  @Test
  void who_showsAnIdleHolder() throws InterruptedException {
    ann.lock("/cached").cached().acquire().close();

    ensemble.await("the idle holder", () -> who("/cached").equals(List.of("idle lock ann")));
    assertThat(succeed("who", "--json", "/cached")).contains("\"holds\":true", "\"idle\":true");
  }

  @Test
  void who_knowsLocksWithSeveralHolders() throws InterruptedException {
    enqueue(ann.readWriteLock("/rw").readLock(), "/rw", 1);
    enqueue(bob.readWriteLock("/rw").readLock(), "/rw", 2);
    enqueue(ann.readWriteLock("/rw").writeLock(), "/rw", 3);
    enqueue(bob.readWriteLock("/rw").readLock(), "/rw", 4);
    assertThat(who("/rw"))
        .containsExactly("holds read ann", "holds read bob", "waits write ann", "waits read bob");

    enqueue(ann.semaphore("/pool", 3).withPermits(2), "/pool", 1);
    enqueue(bob.semaphore("/pool", 3).withPermits(2), "/pool", 2);
    enqueue(bob.semaphore("/pool", 3), "/pool", 3);
    assertThat(who("/pool"))
        .containsExactly("holds 2 permits ann", "waits 2 permits bob", "waits 1 permit bob");
  }

  @Test
  void who_showsWaitersOfALockDelay() throws InterruptedException {
    ann.lock("/delay").lockDelay(Duration.ofHours(1)).acquire();
    enqueue(bob.lock("/delay").lockDelay(Duration.ofHours(1)), "/delay", 2);
    ensemble.expireSession(ann.client());
    ensemble.await("the delay", () -> who("/delay").equals(List.of("waits lock bob")));
    assertThat(succeed("who", "/delay")).contains("/delay waits for the lock delay");
  }

  /** The console's {@code RecipesTest} checks these names against Curator itself. */
  @Test
  void who_knowsTheReadWriteLockOfCurator() throws InterruptedException {
    ann.client().create("/curator", null);
    for (String label : List.of("__READ__", "__READ__", "__WRIT__")) {
      String path = "/curator/_c_" + new UUID(1, 2) + "-" + label;
      ann.client().create(path, Codec.TEXT.encode("host"), CreateMode.EPHEMERAL_SEQUENTIAL);
    }

    assertThat(who("/curator"))
        .containsExactly(
            "holds read (Curator) host", "holds read (Curator) host", "waits write (Curator) host");
  }

  @Test
  void watch_printsEachChange() throws InterruptedException {
    CommandRun watch =
        CommandRun.begin(ensemble.connectString(), "who", "--watch", "--json", "/watched");
    ensemble.await("the first state", () -> watch.out().contains("null"));
    ann.lock("/watched").acquire();
    ensemble.await("the holder", () -> watch.out().contains("ann"));

    assertThat(watch.stop().exitCode()).isZero();
    assertThat(watch.out()).hasLineCount(2);
  }

  @Test
  void textFromZnodes_cannotControlTheTerminal() throws InterruptedException {
    String hostile = "\033[2J\u009b1m\nforged\u202e";
    ann.leader("/hostile/election", hostile).start().await(TIMEOUT);
    succeed("config", "set", "/hostile/config", "harmless");
    succeed("config", "set", "/hostile/config", hostile);

    assertThat(succeed("who", "/hostile/election")).hasLineCount(2);
    assertThat(
            List.of(
                succeed("who", "/hostile/election"),
                succeed("leader", "ls", "/hostile"),
                succeed("config", "show", "/hostile/config"),
                succeed("leader", "depose", "/hostile/election")))
        .allSatisfy(out -> assertThat(out).contains("\\u001b[2J").matches("[ -~\n]*"));
  }

  @Test
  void leader_isListedAndDeposed() throws InterruptedException {
    ann.leader("/leaders/eu/billing", "a").start().await(TIMEOUT);
    LeaderLatch second = bob.leader("/leaders/eu/billing", "b").start();
    ann.lock("/leaders/lock").acquire();
    ensemble.await("both", () -> who("/leaders/eu/billing").size() == 2);

    assertThat(succeed("leader", "ls", "/leaders"))
        .hasLineCount(3)
        .containsPattern("\n/leaders/eu/billing +election +a +\\d+ .* 1\n");
    assertThat(succeed("leader", "depose", "/leaders/eu/billing")).startsWith("asked client 'a'");
    second.await(TIMEOUT);
    assertThat(run("leader", "depose", "/leaders/none").exitCode()).isEqualTo(ExitCodes.FAILED);
    assertThat(run("leader", "depose", "/leaders/none").err()).contains("nobody holds");
  }

  @Test
  void depose_explainsThatCuratorsLeaderCannotBeAsked() throws InterruptedException {
    ann.client().create("/latch", null);
    String path = "/latch/_c_" + new UUID(1, 2) + "-latch-";
    ann.client().create(path, Codec.TEXT.encode("host"), CreateMode.EPHEMERAL_SEQUENTIAL);

    var depose = run("leader", "depose", "/latch");

    assertThat(depose.exitCode()).isEqualTo(ExitCodes.FAILED);
    assertThat(depose.err()).contains("Curator");
    assertThat(succeed("leader", "ls", "/latch"))
        .containsPattern("\n/latch +election +host +\\d+ ");
  }

  @Test
  void service_showsHealthAndUnreadableInstances() throws InterruptedException {
    ann.register("pay", Instance.at("a", 80).id("1").zone("eu")).start().await(TIMEOUT);
    Instance failing =
        Instance.at("b", 81).id("2").health(Health.DEGRADED, "slow disk").draining(true);
    bob.register("pay", failing).start().await(TIMEOUT);
    succeed("create", "-p", "/services/shop/broken", "no JSON");

    assertThat(succeed("service", "ls"))
        .containsPattern(
            "pay +ann +1 +a:80 +UP +eu +1 +yes +-\n"
                + "pay +bob +2 +b:81 +DEGRADED +- +1 +no +degraded: slow disk; draining by"
                + " itself\n")
        .contains("/services/shop/broken");
    assertThat(succeed("service", "ls", "pay")).doesNotContain("shop");
  }

  @Test
  void serviceDrain_namesTheBusyCaller_andResumeAndResetUndoTheOverride()
      throws InterruptedException {
    ann.register("cart", Instance.at("a", 80).id("1")).start().await(TIMEOUT);
    Discovery caller = bob.discover("cart").start();
    caller.await(TIMEOUT);
    ensemble.await("the caller", () -> succeed("service", "ls", "cart").contains("bob"));
    try (Pick call = caller.unwrap(Balancer.class).pick()) {
      CommandRun late =
          run(
              "service",
              "drain",
              "cart",
              call.instance().id(),
              "--reason=dump",
              "--wait=2s",
              "--auth=digest:eve:secret");
      assertThat(late.exitCode()).isEqualTo(ExitCodes.FAILED);
      assertThat(late.err()).contains("may still use the instance: bob");
    }
    assertThat(succeed("service", "ls"))
        .contains(
            "drained by unauthenticated ip:127.0.0.1, digest:eve:x: dump",
            "cart has callers, but no available instance");
    assertThat(succeed("config", "ls", "/")).doesNotContain(".quorate-");
    assertThat(succeed("service", "drain", "cart", "1", "--reason=dump", "--wait=1m"))
        .contains("All callers have confirmed");
    succeed("service", "weight", "cart", "1", "7", "--reason=test");
    assertThat(succeed("service", "resume", "cart", "1")).containsPattern("7 +yes +weight set by");
    assertThat(succeed("service", "weight", "cart", "1", "reset", "--reason=done"))
        .containsPattern("1 +yes +-");
    assertThat(run("service", "resume", "cart", "2").exitCode()).isEqualTo(ExitCodes.FAILED);
    for (String weight : List.of("x", "1000001")) {
      assertThat(run("service", "weight", "cart", "1", weight, "--reason=x").exitCode())
          .isEqualTo(ExitCodes.USAGE);
    }
  }

  /** Requests a lock, and waits until its queue has the given number of requests. */
  private void enqueue(Acquirable<?> lock, String path, int requests) {
    var unused = lock.acquireAsync(Duration.ofHours(1));
    ensemble.await("request " + requests, () -> ann.requestsAsync(path).join().size() == requests);
  }

  /** Returns the first three cells of each row. */
  private List<String> who(String path) {
    return succeed("who", path)
        .lines()
        .filter(row -> row.contains(" 0x"))
        .map(row -> row.replaceAll(" +0x.*", "").replaceAll(" +", " "))
        .toList();
  }

  private String succeed(String... args) {
    CommandRun run = run(args);
    assertThat(run.exitCode()).as(run.err()).isZero();
    return run.out();
  }

  private CommandRun run(String... args) {
    return CommandRun.of(ensemble.connectString(), args);
  }
}
