package io.quorate.recipes.leader;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.NoInstanceException;
import io.quorate.recipes.discovery.Registration;
import io.quorate.recipes.group.SetPartitioner;
import io.quorate.recipes.internal.EnsembleFixture;
import io.quorate.recipes.internal.report.SickCandidate;
import io.quorate.recipes.internal.znodes.RemoteTree;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: healthy and new processes lead, the leadership moves rarely, and calls reach the leader.
 */
class NextLeaderTest extends EnsembleFixture {
  private static final Executor THREADS = task -> new Thread(task).start();
  private final List<Term> terms = new CopyOnWriteArrayList<>();

  @BeforeEach
  void forgetTerms() {
    terms.clear();
  }

  private void assertTerms(int count) {
    await("the listeners", () -> terms.size() >= count);
    assertThat(terms).hasSize(count).map(Term::fencingToken).isSorted();
  }

  /** A process with a health check. */
  private final class Node {
    final String name;
    final Quorate quorate;
    final AtomicInteger checks = new AtomicInteger();
    volatile boolean isHealthy = true;

    Node(String name) {
      this.name = name;
      this.quorate =
          Quorate.on(client(name))
              .health(
                  () -> {
                    checks.incrementAndGet();
                    return completedFuture(isHealthy ? Map.of() : Map.of("db", "down"));
                  });
    }

    LeaderLatch latch() {
      return quorate.leader(path).onElected(terms::add);
    }

    LeaderLatch queued(LeaderLatch latch) {
      latch.start();
      await(name, () -> latch.participants().stream().anyMatch(it -> it.id().equals(name)));
      return latch;
    }

    void awaitChecks(int more) {
      int wanted = checks.get() + more;
      await("further checks", () -> checks.get() >= wanted);
    }
  }

  @Tag("slow")
  @Test
  void largeElection_changesItsLeaderWithFewWrites_inTheOrderOfTheRanks() throws Exception {
    QuorateClient client = client("all");
    Quorate quorate = Quorate.on(client);
    List<LeaderLatch> all = new ArrayList<>();
    for (int rank = 0; rank < 16; rank++) {
      all.add(quorate.leader(path, "p" + rank).rank(rank).minAge(Duration.ZERO).start());
      if (rank == 0) {
        all.get(0).await(LONG);
      }
    }
    LeaderLatch leader = all.remove(0);
    LeaderLatch first = leader;
    await(
        "a short and sorted queue, and all participants",
        () -> {
          List<Participant> seen = first.participants();
          return seen.stream()
                  .skip(1)
                  .map(Participant::id)
                  .toList()
                  .equals(IntStream.range(1, 16).mapToObj(i -> "p" + (16 - i)).toList())
              && seen.stream().filter(it -> it.fencingToken() > 0).count()
                  == 1 + StandbyPlace.QUEUED;
        });

    long before = client.get(path).zxid();
    leader.close();
    leader = all.remove(all.size() - 1);
    leader.await(LONG);
    assertThat(client.get(path).zxid() - before).isLessThan(8);

    for (; !all.isEmpty(); leader.await(LONG)) {
      LeaderLatch next = all.remove(all.size() - 1);
      await(
          next.id() + " to queue",
          () ->
              next.participants().stream()
                  .anyMatch(it -> it.id().equals(next.id()) && it.fencingToken() > 0));
      leader.close();
      leader = next;
    }
    leader.close();
  }

  @Test
  void failedListener_isTheProblemOfItsParticipant_andAnotherOneLeads() throws Exception {
    LeaderLatch sound = new Node("sound").latch();
    CompletableFuture<Boolean> hasSuccessor = new CompletableFuture<>();
    LeaderLatch broken =
        Quorate.on(client("broken"))
            .leader(path)
            .whileLeading(
                THREADS,
                term -> {
                  hasSuccessor.join();
                  throw new IllegalStateException("no mount");
                })
            .start();
    broken.await(LONG);
    sound.start();
    await("the successor", () -> sound.participants().size() == 2);

    hasSuccessor.complete(true);

    sound.await(LONG);
    await("the problem", () -> broken.problem().isPresent());
    assertThat(broken.problem().orElseThrow()).hasRootCauseMessage("no mount");
    broken.close();
  }

  @Tag("slow")
  @Test
  void lateHealthCheck_deposesNobody() throws InterruptedException {
    AtomicBoolean hangs = new AtomicBoolean();
    LeaderLatch busy =
        Quorate.on(client("busy"))
            .health(() -> hangs.get() ? new CompletableFuture<>() : completedFuture(Map.of()))
            .leader(path)
            .start();
    Term term = busy.await(LONG);
    Node other = new Node("other");
    other.queued(other.latch());

    hangs.set(true);
    other.awaitChecks(11);

    assertThat(term.isHeld()).isTrue();
  }

  @Tag("slow")
  @Test
  void secondHandOverOfALeader_waitsLonger() throws InterruptedException {
    Node sick = new Node("sick");
    LeaderLatch latch = sick.latch().minAge(Duration.ZERO).start();
    latch.await(LONG);
    Node fit = new Node("fit");
    LeaderLatch successor = fit.queued(fit.latch());
    sick.isHealthy = false;
    successor.await(LONG);
    sick.isHealthy = true;
    await("its return", () -> latch.participants().size() == 2);
    latch.depose();
    Term second = latch.await(LONG);

    sick.isHealthy = false;
    sick.awaitChecks(8);

    assertThat(second.isHeld()).isTrue();
    successor.await(LONG);
  }

  /** hashicorp/vault#1037, tarantool/cartridge#2234 */
  @Tag("slow")
  @Test
  void sickLeader_handsOverElectionJobsAndItems_toAHealthyProcess() throws InterruptedException {
    Node sick = new Node("sick");
    Node fit = new Node("fit");
    sick.latch().start().await(LONG);
    LeaderLatch successor = fit.queued(fit.latch());
    Map<String, String> runners = new ConcurrentHashMap<>();
    List<SetPartitioner> members = new ArrayList<>();
    for (Node node : List.of(sick, fit)) {
      members.add(node.quorate.partitioner(path + "-items", node.name).start());
      for (int i = 0; i < 10; i++) {
        node.quorate
            .job(
                path + "-job" + i,
                Duration.ofMillis(500),
                THREADS,
                run -> runners.put(run.path(), node.name))
            .start();
      }
    }
    members.get(0).setItems(List.of("a", "b"));
    await("the shares", () -> members.stream().allMatch(it -> it.owned().size() == 1));

    sick.isHealthy = false;
    int checks = sick.checks.get();

    successor.await(LONG);
    assertThat(sick.checks.get() - checks).as("checks, one each second").isBetween(3, 6);
    await("the items", () -> members.get(1).owned().size() == 2);
    await("the jobs", () -> runners.size() == 10 && !runners.containsValue("sick"));
    Supplier<List<SickCandidate>> reports =
        () -> RemoteTree.read(fit.quorate.client(), tree -> SickCandidate.read(tree, path)).join();
    assertThat(reports.get())
        .extracting(SickCandidate::id, SickCandidate::reason)
        .containsExactly(tuple("sick", "db: down"));
    sick.isHealthy = true;
    await("the return of an item", () -> members.get(0).owned().size() == 1);
    await("the end of the report", () -> reports.get().isEmpty());
    assertTerms(2);
  }

  @Tag("slow")
  @Test
  void sharedDatabaseFailsAndReturns_nothingMoves() throws InterruptedException {
    List<Node> nodes = List.of(new Node("a"), new Node("b"), new Node("c"));
    AtomicInteger moves = new AtomicInteger();
    List<SetPartitioner> members = new ArrayList<>();
    for (Node node : nodes) {
      node.queued(node.latch());
      members.add(
          node.quorate
              .partitioner(path + "-items", node.name)
              .onGivenUp(it -> moves.incrementAndGet())
              .start());
    }
    await("all members", () -> members.stream().allMatch(it -> it.owners().members().size() == 3));
    members.get(0).setItems(List.of("a", "b", "c"));
    nodes.get(0).awaitChecks(4);

    for (boolean isHealthy : List.of(false, true)) {
      nodes.get(0).isHealthy = isHealthy;
      nodes.get(0).awaitChecks(1);
      nodes.forEach(node -> node.isHealthy = isHealthy);
      nodes.get(0).awaitChecks(7);
    }

    assertThat(terms).singleElement().matches(Term::isHeld);
    assertThat(members).allMatch(it -> it.owned().size() == 1);
    assertThat(moves).hasValue(0);
  }

  @Test
  void sickProcess_leadsOnlyIfNoHealthyOneCan() throws InterruptedException {
    LeaderLatch first = new Node("first").latch().start();
    first.await(LONG);
    Node sick = new Node("sick");
    sick.isHealthy = false;
    LeaderLatch last = sick.latch().rank(9).start();
    sick.awaitChecks(1);
    Node fit = new Node("fit");
    LeaderLatch second = fit.queued(fit.latch());

    first.close();
    second.await(LONG);
    second.close();

    last.await(LONG);
    assertTerms(3);
  }

  @Test
  void highestRank_leadsNext_butDeposesNobody_andTokensRise() throws InterruptedException {
    List<LeaderLatch> latches = new ArrayList<>();
    for (int rank : List.of(0, 1, 7, 3)) {
      Node node = new Node("rank-" + rank);
      latches.add(node.queued(node.latch().rank(rank)));
    }

    for (int next : List.of(0, 2, 3, 1)) {
      latches.get(next).await(LONG);
      latches.get(next).close();
    }

    assertTerms(4);
  }

  @Test
  void processInACrashLoop_isNotPreferred_andADeposedLeaderNeither() throws InterruptedException {
    Node old = new Node("old");
    Node leader = new Node("leader");
    Node young = new Node("young");
    LeaderLatch leading = leader.queued(leader.latch().rank(5));
    young.queued(young.latch());
    LeaderLatch mature = old.queued(old.latch().minAge(Duration.ZERO));

    leading.depose();

    mature.await(LONG);
    assertTerms(2);
  }

  @Test
  void rollingDeploymentOfTen_changesTheLeaderAtMostTwice_andFailsNoCall() throws Exception {
    Map<Integer, LeaderLatch> byPort = new ConcurrentHashMap<>();
    Deque<AutoCloseable> running = new ArrayDeque<>();
    IntConsumer startOne =
        port -> {
          Node node = new Node("p" + port);
          LeaderLatch latch = node.latch();
          byPort.put(port, latch);
          Registration registration =
              node.quorate
                  .register(path + "-services", "billing", Instance.at("h", port))
                  .leaderOf(path)
                  .start();
          node.queued(latch);
          running.add(
              () -> {
                latch.close();
                registration.close();
              });
        };
    IntStream.rangeClosed(1, 10).forEach(startOne);
    QuorateClient caller = client("caller");
    Discovery billing =
        Quorate.on(caller).discover(path + "-services", "billing").leader(path, LONG).start();
    AtomicBoolean isDeployed = new AtomicBoolean();
    FutureTask<Set<Integer>> calls =
        new FutureTask<>(
            () -> {
              Set<Integer> reached = new TreeSet<>();
              for (boolean isLast = false; !isLast; ) {
                isLast = isDeployed.get();
                billing.run(
                    instance -> {
                      caller.sync(); // takes as long as a request to the instance
                      assertThat(byPort.get(instance.port()).isLeader()).as(instance.id()).isTrue();
                      reached.add(instance.port());
                    });
              }
              return reached;
            });
    new Thread(calls).start();

    for (int port = 11; port <= 20; port++) {
      running.remove().close();
      await("a leader", () -> byPort.values().stream().anyMatch(LeaderLatch::isLeader));
      startOne.accept(port);
    }
    isDeployed.set(true);

    assertThat(calls.get()).contains(19);
    assertTerms(3);
  }

  @Test
  void callToTheLeader_withoutOne_failsAfterItsTimeout() throws InterruptedException {
    Node node = new Node("a");
    node.quorate
        .register(path + "-services", "billing", Instance.at("h", 1))
        .leaderOf(path)
        .start()
        .await(LONG);
    Discovery brief =
        node.quorate
            .discover(path + "-services", "billing")
            .leader(path, Duration.ofMillis(20))
            .start();
    Discovery patient =
        node.quorate.discover(path + "-services", "billing").leader(path, LONG).start();
    CompletableFuture<Integer> waiting = patient.callAsync(it -> completedFuture(it.port()));

    assertThatThrownBy(() -> brief.call(Instance::port)).isInstanceOf(NoInstanceException.class);
    node.latch().start();
    assertThat(get(waiting)).isOne();
  }
}
