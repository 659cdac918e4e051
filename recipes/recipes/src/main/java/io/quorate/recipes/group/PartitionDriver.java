package io.quorate.recipes.group;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.ClientClosedException;
import io.quorate.client.NoNodeException;
import io.quorate.client.NodeExistsException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Subscription;
import io.quorate.client.Znode;
import io.quorate.data.CreateMode;
import io.quorate.recipes.Codec;
import io.quorate.recipes.ZnodeChange;
import io.quorate.recipes.group.PartitionMachine.Alarm;
import io.quorate.recipes.group.PartitionMachine.Seat;
import io.quorate.recipes.group.internal.Division;
import io.quorate.recipes.group.internal.KeptZnode;
import io.quorate.recipes.internal.RecipeMeters;
import io.quorate.recipes.internal.async.Alarms;
import io.quorate.recipes.internal.async.Backoff;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.async.ListenerChain;
import io.quorate.recipes.internal.async.WorkFailedException;
import io.quorate.recipes.internal.follow.FollowedTree;
import io.quorate.recipes.internal.process.Fitness;
import io.quorate.recipes.internal.process.FitnessWatch;
import io.quorate.recipes.lock.internal.ZnodeGrant;
import io.quorate.recipes.lock.internal.work.Claimant;
import io.quorate.recipes.lock.internal.work.Tenure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Performs the effects of a {@link PartitionMachine}, and runs the application's listeners for each
 * item. Thread-safe.
 */
final class PartitionDriver {
  /** The options and the listeners of a member. */
  record Settings(
      Duration handOver,
      Duration rebalanceAfter,
      ListenerChain<OwnedItem> onTaken,
      ListenerChain<OwnedItem> onGivenUp) {}

  private static final Duration PAUSE_FIRST = Duration.ofMillis(100);
  private static final Duration PAUSE_LONGEST = Duration.ofSeconds(30);

  /** The place of the problem after a failure of that listener. */
  private static final String ON_TAKEN = "onTaken";

  final FollowedTree tree;
  final PartitionZnodes znodes;
  final KeptZnode<String> membership;

  /** By name, until the listeners have dealt with their end. */
  final ConcurrentSkipListMap<String, OwnedItem> items = new ConcurrentSkipListMap<>();

  private final QuorateClient client;
  private final String id;
  private final Executor executor;
  private final CompletableFuture<Void> left = new CompletableFuture<>();

  // ---- confined to the executor
  private final List<CompletableFuture<Void>> awaiting = new ArrayList<>();
  private boolean isLeaving;

  /** Null before the start. */
  private @Nullable Membership member;

  PartitionDriver(QuorateClient client, String path, String id) {
    this.client = client;
    this.id = id;
    this.tree = new FollowedTree(client, "partitioner", path, this::update);
    this.executor = tree::execute;
    this.znodes = new PartitionZnodes(path, id);
    this.membership =
        new KeptZnode<>(client, znodes.member(), Codec.TEXT, "", "group", KeptZnode.Rules.PLAIN);
  }

  void start(Settings settings) {
    executor.execute(
        () -> {
          if (!isLeaving) {
            member = new Membership(settings);
            member.join();
          }
        });
    Futures.then(membership.gone(), executor, gone -> leaveNow(), never -> {});
    tree.begin(1);
  }

  List<OwnedItem> owned() {
    return items.values().stream().filter(OwnedItem::isKept).toList();
  }

  CompletableFuture<Void> whenDivided() {
    CompletableFuture<Void> divided = new CompletableFuture<>();
    executor.execute(
        () -> {
          if (isLeaving) {
            divided.completeExceptionally(new IllegalStateException(this + " is closed"));
          } else {
            awaiting.removeIf(CompletableFuture::isDone);
            awaiting.add(divided);
            if (member != null) {
              member.machine.step();
            }
          }
        });
    return divided;
  }

  /** Returns a future that completes when the ensemble has confirmed the leaving. */
  CompletableFuture<Void> leave() {
    executor.execute(this::leaveNow);
    return left.copy();
  }

  @Override
  public String toString() {
    return "member '" + id + "' of " + tree;
  }

  private void update(long zxid, Map<String, Znode> all, List<ZnodeChange> changes) {
    Division now = znodes.update(zxid, all, changes);
    tree.checked(znodes.itemList(), znodes.list().problem());
    if (member != null) {
      member.showFitness();
      member.machine.onZnodes(now);
    }
  }

  /** First it leaves, so that the others know at once what each of them is to have. */
  private void leaveNow() {
    if (isLeaving) {
      return;
    }
    isLeaving = true;
    awaiting.forEach(
        each -> each.completeExceptionally(new IllegalStateException(this + " is closed")));
    awaiting.clear();
    tree.close();
    List<CompletableFuture<Void>> ends = new ArrayList<>(List.of(membership.closeAsync()));
    if (member != null) {
      ends.addAll(member.leave());
    }
    items.values().forEach(item -> ends.add(item.releaseAsync()));
    Futures.then(
        CompletableFuture.allOf(ends.toArray(CompletableFuture<?>[]::new)),
        executor,
        left::complete,
        left::completeExceptionally);
  }

  /** Everything that exists from the start to the close. Confined to the executor. */
  private final class Membership implements PartitionMachine.Effects {
    private final Settings settings;
    private final PartitionMachine machine;
    private final Alarms<Alarm> alarms;
    private final Executor listeners =
        client.spi().newCallbackExecutor("a listener of " + PartitionDriver.this);
    private final RecipeMeters meters = new RecipeMeters(client.spi().meters(), "partitioner");
    private final Claimant claimant =
        new Claimant(client, meters, executor, PartitionDriver.this::leaveNow);
    private final Backoff backoff = new Backoff(client.spi(), PAUSE_FIRST, PAUSE_LONGEST);
    private final ShareLimit limit = new ShareLimit(client, tree.path(), id, executor);

    /** One for each claim under way. It completes when that has left no znode behind. */
    private final Set<CompletableFuture<Void>> claims = new LinkedHashSet<>();

    private @Nullable Fitness fitness;
    private String failedItem = "";
    private Subscription health = () -> {};
    private Subscription listenerProblem = () -> {};

    Membership(Settings settings) {
      this.settings = settings;
      this.machine = new PartitionMachine(this, id, settings.rebalanceAfter());
      this.alarms = new Alarms<>(client, executor, machine::onAlarm);
    }

    void join() {
      membership.onPresenceChange(present -> executor.execute(machine::step));
      membership.onProblem(failure -> executor.execute(machine::step));
      health = FitnessWatch.of(client).follow(executor, this::onFitness);
    }

    /** Returns the futures of what it has to remove. */
    List<CompletableFuture<Void>> leave() {
      machine.onLeave();
      alarms.clearAll();
      health.close();
      listenerProblem.close();
      List<CompletableFuture<Void>> ends = new ArrayList<>(claims);
      ends.add(limit.closeAsync());
      return ends;
    }

    private void onFitness(Fitness now) {
      boolean isFirst = fitness == null;
      fitness = now;
      showFitness();
      if (isFirst && !isLeaving) {
        membership.start();
      }
    }

    /** A member that cannot read or take the items looks sick, so that the others divide them. */
    private void showFitness() {
      Fitness shown = znodes.list().isNewer() || machine.hasStuckItem() ? Fitness.SICK : fitness;
      if (!isLeaving && shown != null && !shown.text().equals(membership.get())) {
        var unused = membership.setAsync(shown.text());
      }
    }

    @Override
    public Seat seat() {
      if (membership.problem().isPresent()) {
        return Seat.REFUSED;
      }
      return znodes.isMember(membership.czxid()) ? Seat.TAKEN : Seat.PENDING;
    }

    @Override
    public void claim(String name) {
      long askedNanos = client.spi().nanoTime();
      CompletableFuture<Void> settled = new CompletableFuture<>();
      claims.add(settled);
      Futures.then(
          client
              .spi()
              .withoutRequestTimeout()
              .createAsync(znodes.claim(name), id.getBytes(UTF_8), CreateMode.EPHEMERAL),
          executor,
          created -> {
            tree.checked(Division.ITEM, null);
            claimant.confirm(
                created.path(),
                created,
                grant -> {
                  if (grant.isHeld() && machine.wants(name) && claimant.beginWork(grant)) {
                    claims.remove(settled);
                    meters.attempted(null, client.spi().nanoTime() - askedNanos);
                    own(name, grant);
                  } else {
                    Futures.then(
                        grant.releaseAsync(),
                        executor,
                        done -> settle(settled),
                        failure -> settle(settled));
                    machine.onNotClaimed(name, false);
                  }
                });
          },
          failure -> {
            settle(settled);
            onNotClaimed(name, failure);
          });
    }

    private void settle(CompletableFuture<Void> claim) {
      claims.remove(claim);
      claim.complete(null);
    }

    private void onNotClaimed(String name, Throwable failure) {
      // Another member has the item, or the znode of this member is gone as well and comes back.
      boolean willChange =
          failure instanceof NodeExistsException
              || failure instanceof NoNodeException
              || Futures.isSessionEnd(failure)
              || failure instanceof ClientClosedException;
      if (!willChange) {
        tree.checked(Division.ITEM, (QuorateException) failure);
      }
      machine.onNotClaimed(name, !willChange);
    }

    private void own(String name, ZnodeGrant grant) {
      Tenure tenure = new Tenure(client, grant, settings.handOver(), executor);
      OwnedItem item = new OwnedItem(tenure, name);
      items.put(name, item);
      tenure.beforeEnd(
          () -> {
            machine.onItemEnding(name);
            return CompletableFuture.completedFuture(true);
          });
      CompletableFuture<Void> taken = settings.onTaken().tell(item, listeners);
      tenure.begin(taken, () -> settings.onGivenUp().tell(item, listeners));
      Futures.then(
          taken,
          executor,
          done -> onListenerReturned(name),
          failure -> onListenerFailed(name, failure));
      Futures.then(tenure.stuck(), executor, done -> onStuck(item), never -> {});
      Futures.then(tenure.over(), executor, done -> onOver(name, tenure), never -> {});
      machine.onClaimed(name);
    }

    private void onListenerReturned(String name) {
      limit.onSuccess(machine.keptCount());
      if (name.equals(failedItem)) {
        tree.checked(ON_TAKEN, null);
      }
    }

    private void onListenerFailed(String name, Throwable failure) {
      if (isLeaving) {
        return;
      }
      machine.onListenerFailed(name);
      failedItem = name;
      limit.onFailure(machine.keptCount());
      tree.checked(
          ON_TAKEN,
          new WorkFailedException("The listener onTaken of " + PartitionDriver.this, failure));
      Runnable forget =
          () -> {
            tree.checked(ON_TAKEN, null);
            limit.forgetFailures();
          };
      listenerProblem.close();
      listenerProblem =
          client.spi().schedule(WorkFailedException.SHOWN, () -> executor.execute(forget));
    }

    private void onStuck(OwnedItem item) {
      if (!item.givenUp().isDone()) {
        machine.onItemStuck(item.name());
        showFitness();
      }
    }

    private void onOver(String name, Tenure tenure) {
      items.remove(name);
      machine.onItemOver(name, tenure.failure() != null);
      showFitness();
    }

    @Override
    public void giveUp(String name) {
      var unused = Objects.requireNonNull(items.get(name)).releaseAsync();
    }

    @Override
    public Duration nextBackoff() {
      return backoff.next();
    }

    @Override
    public void resetBackoff() {
      backoff.reset();
    }

    @Override
    public void set(Alarm alarm, Duration delay) {
      alarms.set(alarm, delay);
    }

    @Override
    public void divided(int share) {
      if (!awaiting.isEmpty() && znodes.hasItems() && owned().size() == share) {
        awaiting.forEach(each -> each.complete(null));
        awaiting.clear();
      }
    }
  }
}
