package io.quorate.recipes.group;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.ClientClosedException;
import io.quorate.client.NoNodeException;
import io.quorate.client.NodeExistsException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Subscription;
import io.quorate.client.UnavailableException;
import io.quorate.client.Znode;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.Codec;
import io.quorate.recipes.UnreadableRecordException;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.ZnodeChange;
import io.quorate.recipes.cache.LocalCopy;
import io.quorate.recipes.group.internal.Division;
import io.quorate.recipes.group.internal.ItemList;
import io.quorate.recipes.internal.Attempts;
import io.quorate.recipes.internal.Backoff;
import io.quorate.recipes.internal.CurrentProblem;
import io.quorate.recipes.internal.Fitness;
import io.quorate.recipes.internal.FitnessWatch;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.ListenerChain;
import io.quorate.recipes.internal.Numbers;
import io.quorate.recipes.internal.Parents;
import io.quorate.recipes.internal.RecipeMeters;
import io.quorate.recipes.internal.RecipePaths;
import io.quorate.recipes.internal.Setup;
import io.quorate.recipes.internal.Waits;
import io.quorate.recipes.internal.lock.Ephemeral;
import io.quorate.recipes.internal.lock.ZnodeGrant;
import io.quorate.recipes.internal.work.RunningWork;
import io.quorate.recipes.internal.work.Tenure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Divides a set of items, such as shards or tenants, among processes. This process takes part from
 * {@link #start} to {@link #close}.
 *
 * <p>Each item has at most one owner. A paused owner may not know that it has lost an item, so
 * protect your writes with the fencing token of the {@link OwnedItem}. Once the members stay the
 * same, all items are owned, and the shares differ by at most one. When members come and go, only
 * the necessary items move.
 *
 * <p>The items are stored at the servers, so {@link #setItems} changes them for all members. A
 * member whose health check fails leaves its items to the healthy ones, see {@code Quorate.health}.
 *
 * <p>Listeners run one at a time, and strictly alternate for each item.
 *
 * <p>Thread-safe; see the {@linkplain io.quorate.recipes rules for threads and failures}.
 */
// The session that creates the znode of an item owns it. Division only decides which member tries
// first. For a while, members may see different things. That costs time, but an item never gets two
// owners.
public final class SetPartitioner extends LocalCopy<SetPartitioner, ItemOwners> {
  private static final Duration PAUSE_FIRST = Duration.ofMillis(100);
  private static final Duration PAUSE_LONGEST = Duration.ofSeconds(30);

  /** Writes under way at once. */
  private static final int TAKES_MAX = 64;

  /**
   * The members and owners as of one zxid.
   *
   * @param ownCzxid identifies the znode with the id of this member; 0 if there is none
   */
  private record Known(Division division, long zxid, long ownCzxid, boolean hasItems) {}

  private final QuorateClient untimed;
  private final String id;

  private final ListenerChain<OwnedItem> onTaken = new ListenerChain<>();
  private final ListenerChain<OwnedItem> onGivenUp = new ListenerChain<>();
  private final Executor executor = this::execute;
  private final Executor listeners;
  private final PersistentNode<String> membership;
  private final RecipeMeters meters;
  private final CompletableFuture<Void> left = new CompletableFuture<>();

  private final Setup setup = new Setup();
  private volatile Duration handOver = Duration.ofSeconds(10);
  private volatile Duration rebalanceAfter = Duration.ofMillis(500);

  /** By name, until the listeners have dealt with their end. */
  private final ConcurrentSkipListMap<String, OwnedItem> items = new ConcurrentSkipListMap<>();

  private volatile @Nullable Known known;

  // ---- confined to the executor

  private Subscription health = () -> {};
  private boolean hasJoined;
  private @Nullable Fitness fitness;
  private ItemList list = ItemList.of("", null);

  /** How many items this member should have. */
  private int share;

  /** Items that are being taken. Each future completes when the attempt is over. */
  private final Map<String, CompletableFuture<Void>> asked = new HashMap<>();

  /** Items that this member has tried to take since the last change. */
  private final Set<String> tried = new HashSet<>();

  private final List<CompletableFuture<Void>> awaiting = new ArrayList<>();
  private final Backoff pause;

  /** How often the members have changed. */
  private int changes;

  /** Whether the members have been the same for long enough. */
  private boolean calm;

  /** The pause after a failure to take an item. */
  private @Nullable Subscription resting;

  /** The lost items whose listener hangs. This member cannot take them again. */
  private final Set<String> stuck = new HashSet<>();

  private boolean closing;

  /**
   * Use {@code Quorate.partitioner}.
   *
   * @param client the client that sends the requests
   * @param path the path that all members share
   * @param memberId the unique id of this member
   */
  public SetPartitioner(QuorateClient client, String path, String memberId) {
    super(
        client, "partitioner", RecipePaths.valid(path, "a partitioner"), (earlier, later) -> later);
    this.untimed = client.spi().withoutRequestTimeout();
    this.id = RecipePaths.validName(memberId, "id of a member");

    this.listeners = client.spi().newCallbackExecutor("a listener of " + this);
    this.membership =
        new PersistentNode<>(
            client, ZnodePath.child(path, Division.MEMBER + id), Codec.TEXT, "", "group");
    this.meters = new RecipeMeters(client.spi().meters(), "partitioner");
    this.pause = new Backoff(client.spi(), PAUSE_FIRST, PAUSE_LONGEST);
  }

  /**
   * Adds a listener for new items. If the listener throws, the item is given up, and taken again
   * after a pause.
   *
   * @param listener gets each item that this member owns from now on
   * @return this
   */
  public SetPartitioner onTaken(Consumer<? super OwnedItem> listener) {
    setup.allow(this, "onTaken");
    onTaken.add(listener);
    return this;
  }

  /**
   * Adds a listener for the end of an ownership. If the item was not lost, its next owner waits
   * until the last listener has returned, however long that takes.
   *
   * @param listener gets each item that this member no longer owns, after {@code onTaken} has
   *     returned
   * @return this
   */
  public SetPartitioner onGivenUp(Consumer<? super OwnedItem> listener) {
    setup.allow(this, "onGivenUp");
    onGivenUp.add(listener);
    return this;
  }

  /**
   * Sets how long {@link #close} waits for {@code onGivenUp}, and after which time a warning
   * reports it. The next owner waits until it has returned, or until an operator runs {@code
   * quorate break}.
   *
   * @param atMost zero or more; 10 s by default
   * @return this
   * @throws IllegalArgumentException if the time is negative
   */
  public SetPartitioner handOver(Duration atMost) {
    setup.allow(this, "handOver");
    handOver = Numbers.notNegative("the hand-over time", atMost);
    return this;
  }

  /**
   * Sets how long the members have to stay the same before items move. So processes that start
   * together do not hand over all items each time. Until then, free items stay free.
   *
   * @param calm zero or more; 0.5 s by default
   * @return this
   * @throws IllegalArgumentException if the time is negative
   */
  public SetPartitioner rebalanceAfter(Duration calm) {
    setup.allow(this, "rebalanceAfter");
    rebalanceAfter = Numbers.notNegative("the time until items move", calm);
    return this;
  }

  /**
   * Takes part. Does not wait, also if no server is there yet.
   *
   * @return this
   */
  public SetPartitioner start() {
    setup.start(this);
    membership.onPresenceChange(present -> executor.execute(this::step));
    membership.onProblem(failure -> executor.execute(this::step));
    executor.execute(
        () ->
            health = closing ? health : FitnessWatch.of(client).follow(executor, this::onFitness));
    Futures.then(membership.gone(), executor, gone -> leave(), failure -> {});
    begin(1);
    return this;
  }

  /**
   * Replaces the items for all members. Works without {@link #start}. The owner of a removed item
   * gives it up, and only the necessary items move.
   *
   * @param names at most 10,000, and 1 MiB together. Each must be a valid name of a znode
   * @throws IllegalArgumentException if there are too many, or for an invalid name
   * @throws UnreadableRecordException if the stored list has a newer version
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void setItems(Collection<String> names) throws InterruptedException {
    Waits.forAnswer(client, toString(), () -> setItemsAsync(names));
  }

  /**
   * {@return a future that completes when {@link #setItems} would return}
   *
   * @param names see {@link #setItems}
   */
  public CompletableFuture<Void> setItemsAsync(Collection<String> names) {
    Set<String> wanted = Set.copyOf(names);
    return writeItems(
        true,
        all -> {
          all.clear();
          all.addAll(wanted);
        });
  }

  /**
   * Changes the items like {@link #setItems}, without losing the change of another client.
   *
   * @param change adds to the stored names or removes from them. It can run several times, and must
   *     not wait
   * @throws UnreadableRecordException if the stored list is damaged or has a newer version
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void updateItems(Consumer<Set<String>> change) throws InterruptedException {
    Waits.forAnswer(client, toString(), () -> updateItemsAsync(change));
  }

  /**
   * {@return a future that completes when {@link #updateItems} would return}
   *
   * @param change see {@link #updateItems}
   */
  public CompletableFuture<Void> updateItemsAsync(Consumer<Set<String>> change) {
    return writeItems(false, change);
  }

  /**
   * @param replacesAll whether the change needs no stored item, so that it can repair a damaged
   *     list
   */
  private CompletableFuture<Void> writeItems(boolean replacesAll, Consumer<Set<String>> change) {
    String at = ZnodePath.child(path(), Division.ITEMS);
    return new Attempts(client, "the items of " + path())
        .repeat(
            inTime ->
                Futures.<@Nullable Znode>orIfGone(inTime.getAsync(at), null)
                    .thenCompose(
                        stored ->
                            inTime.multiAsync(
                                Parents.replace(at, stored, changed(stored, replacesAll, change)))))
        .thenCompose(result -> shown(result.zxid()));
  }

  private byte[] changed(
      @Nullable Znode stored, boolean replacesAll, Consumer<Set<String>> change) {
    ItemList list = ItemList.of(path(), stored);
    UnreadableRecordException problem = list.problem();
    if (problem != null && (problem.isNewer() || !replacesAll)) {
      throw problem;
    }
    Set<String> names = new TreeSet<>(list.items());
    change.accept(names);
    return list.rewrite(names);
  }

  /** {@return the id of this member} */
  public String id() {
    return id;
  }

  /** {@return what this member owns now, in order of the names; without what it is giving up} */
  public List<OwnedItem> owned() {
    return items.values().stream().filter(OwnedItem::isKept).toList();
  }

  /**
   * {@return the item if this member owns it now}
   *
   * @param item the name of the item
   */
  public Optional<OwnedItem> find(String item) {
    return Optional.ofNullable(items.get(item)).filter(OwnedItem::isKept);
  }

  /** {@return the owners of all items as this member knows them, with the age of this view} */
  public ItemOwners owners() {
    Known now = known;
    if (now == null) {
      return new ItemOwners(new TreeMap<>(), List.of(), List.of(), 0, age());
    }
    Division division = now.division();
    return new ItemOwners(
        new TreeMap<>(division.owners()), division.free(), division.members(), now.zxid(), age());
  }

  /**
   * Returns why this member does not get its share: {@link ZnodeTakenException} if another one has
   * its id, or a refusal.
   */
  @Override
  public Optional<QuorateException> problem() {
    return membership.problem().or(super::problem);
  }

  @Override
  public SetPartitioner onProblem(Consumer<? super QuorateException> listener) {
    super.onProblem(listener);
    membership.onProblem(listener);
    return this;
  }

  /**
   * Waits until the items are stored, each has an owner, and this member has its share; {@code
   * onTaken} may not have run yet.
   *
   * @param timeout the longest time to wait
   * @throws WaitTimeoutException if that took too long; says what is missing
   * @throws UnavailableException if no server answered in time
   * @throws IllegalStateException if this member is not started, or is closed
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  @Override
  public void await(Duration timeout) throws InterruptedException {
    Waits.untilReady(
        client,
        "the items of " + path() + " to be divided",
        timeout,
        this::awaitAsync,
        this::missing);
  }

  private String missing() {
    Known seen = known;
    if (seen != null && !seen.hasItems() && problem().isEmpty()) {
      return "no items are stored. Call setItems";
    }
    ItemOwners now = owners();
    return "%d members own all but %d items; %s"
        .formatted(now.members().size(), now.free().size(), CurrentProblem.describe(problem()));
  }

  /**
   * {@return a future that completes when {@link #await} would return}
   *
   * @throws IllegalStateException if this member is not started
   */
  @Override
  public CompletableFuture<Void> awaitAsync() {
    if (!setup.hasEnded()) {
      throw new IllegalStateException(this + " has not been started");
    }
    CompletableFuture<Void> divided = new CompletableFuture<>();
    executor.execute(
        () -> {
          if (closing) {
            divided.completeExceptionally(new IllegalStateException(this + " is closed"));
          } else {
            awaiting.removeIf(CompletableFuture::isDone);
            awaiting.add(divided);
            step();
          }
        });
    return divided;
  }

  /**
   * Leaves like {@link #close}, without waiting.
   *
   * @return a future that completes when the ensemble has confirmed it
   */
  public CompletableFuture<Void> closeAsync() {
    setup.end();
    executor.execute(this::leave);
    return left.copy();
  }

  /**
   * Leaves: {@code onGivenUp} runs for each item, and then the other members get the items. Waits
   * at most the hand-over time and the request timeout. This process keeps an item until its
   * listener has returned. Never throws.
   */
  @Override
  public void close() {
    CompletableFuture<Void> end = closeAsync();
    CompletableFuture<?> told =
        Futures.all(items.values().stream().map(OwnedItem::givenUp).toList());
    if (Waits.quietly(client, told, handOver)) {
      Waits.forEnsemble(client, end);
    }
  }

  @Override
  public String toString() {
    return "member '" + id + "' of " + super.toString();
  }

  // ---- from here on confined to the executor ----------------------------------------------------

  @Override
  protected @Nullable ItemOwners present() {
    return null;
  }

  @Override
  protected @Nullable ItemOwners update(
      long zxid, Map<String, Znode> znodes, List<ZnodeChange> changes) {
    tried.clear();
    Map<String, Znode> children = new HashMap<>();
    znodes.forEach((at, znode) -> children.put(at.equals(path()) ? "" : ZnodePath.name(at), znode));
    Known before = known;
    String itemsPath = ZnodePath.child(path(), Division.ITEMS);
    if (changes.stream().anyMatch(change -> change.path().equals(itemsPath))) {
      list = ItemList.of(path(), children.get(Division.ITEMS));
      checked(itemsPath, list.problem());
      showFitness();
    }
    Division now =
        changes.isEmpty() && before != null
            ? before.division()
            : Division.of(list.items(), children);
    Znode own = children.get(Division.MEMBER + id);
    known =
        new Known(
            now,
            zxid,
            own == null ? 0 : own.stat().czxid(),
            children.containsKey(Division.ITEMS) && !list.isNewer());
    if (before == null || !before.division().members().equals(now.members())) {
      calmDown();
    }
    step();
    return null;
  }

  private void onFitness(Fitness now) {
    fitness = now;
    showFitness();
    if (!closing && !hasJoined) {
      hasJoined = true;
      membership.start();
    }
  }

  /** A member that cannot read or take the items looks sick, so that the others divide them. */
  private void showFitness() {
    Fitness shown = list.isNewer() || !stuck.isEmpty() ? Fitness.SICK : fitness;
    if (!closing && shown != null && !shown.text().equals(membership.get())) {
      var unused = membership.setAsync(shown.text());
    }
  }

  /** Nothing moves until the members have been the same for a while. */
  private void calmDown() {
    int mine = ++changes;
    calm = rebalanceAfter.isZero();
    if (!calm) {
      var unused = later(rebalanceAfter, () -> calm |= mine == changes);
    }
  }

  private Subscription later(Duration delay, Runnable action) {
    Runnable then =
        () -> {
          action.run();
          step();
        };
    return client.spi().schedule(delay, () -> executor.execute(then));
  }

  private void step() {
    Known now = known;
    if (now != null && !closing) {
      for (OwnedItem item : owned()) {
        if (!now.division().items().contains(item.name())) {
          var unused = item.releaseAsync();
        }
      }
      if (calm) {
        keepToShare(now.division());
      }
      if (now.hasItems()) {
        tellIfDivided(now.division());
      }
    }
  }

  private void keepToShare(Division now) {
    if (membership.problem().isPresent()) {
      share = 0;
    } else if (hasSeat()) {
      share = now.share(id);
    } else {
      // It has joined, or is about to, and this view does not show it yet.
      return;
    }
    List<OwnedItem> mine = new ArrayList<>(owned());
    mine.removeIf(item -> !now.items().contains(item.name()));
    if (mine.size() > share) {
      // What was taken last is given up first.
      mine.sort(Comparator.comparingLong(OwnedItem::fencingToken));
      for (OwnedItem surplus : mine.subList(share, mine.size())) {
        var unused = surplus.releaseAsync();
      }
    } else if (resting == null) {
      take(now, share - mine.size());
    }
  }

  private void tellIfDivided(Division now) {
    if (!awaiting.isEmpty() && now.isDone() && hasSeat() && owned().size() == now.share(id)) {
      awaiting.forEach(each -> each.complete(null));
      awaiting.clear();
    }
  }

  private boolean hasSeat() {
    Known now = known;
    return now != null && now.ownCzxid() != 0 && now.ownCzxid() == membership.czxid();
  }

  private void take(Division now, int atMost) {
    int left = Math.min(atMost, TAKES_MAX) - asked.size();
    for (String name : now.meantFor(id)) {
      if (left > 0 && !items.containsKey(name) && !asked.containsKey(name) && tried.add(name)) {
        left--;
        take(name);
      }
    }
  }

  private void take(String name) {
    long askedNanos = client.spi().nanoTime();
    CompletableFuture<Void> settled = new CompletableFuture<>();
    asked.put(name, settled);
    Futures.then(
        untimed.createAsync(
            ZnodePath.child(path(), Division.ITEM + name),
            id.getBytes(UTF_8),
            CreateMode.EPHEMERAL),
        executor,
        created -> {
          checked(Division.ITEM, null);
          Ephemeral znode = Ephemeral.of(created);
          ZnodeGrant grant = new ZnodeGrant(client, znode.path(), znode, null, List.of(), meters);
          Futures.then(
              grant.beginClaim(),
              executor,
              confirmed -> {
                asked.remove(name);
                if (closing || !grant.isHeld() || owned().size() >= share) {
                  Futures.then(grant.releaseAsync(), executor, settled::complete, failure -> {});
                } else {
                  meters.attempted(null, client.spi().nanoTime() - askedNanos);
                  own(name, grant);
                }
                step();
              },
              failure -> {});
        },
        failure -> {
          asked.remove(name);
          settled.complete(null);
          onRefused(failure);
          step();
        });
  }

  private void own(String name, ZnodeGrant grant) {
    if (!RunningWork.of(client).addTask(grant, () -> executor.execute(this::leave))) {
      var unused = grant.releaseAsync();
      leave();
      return;
    }
    Tenure tenure = new Tenure(client, grant, handOver, executor);
    OwnedItem item = new OwnedItem(tenure, name);
    items.put(name, item);
    tenure.begin(onTaken.tell(item, listeners), () -> onGivenUp.tell(item, listeners));
    Futures.then(tenure.stuck(), executor, done -> onStuck(item), failure -> {});
    Futures.then(
        tenure.over(),
        executor,
        done -> {
          // Not before: the listener has to deal with its end before it is taken again.
          items.remove(name);
          if (stuck.remove(name)) {
            showFitness();
          }
          if (tenure.hasFailed()) {
            rest();
          } else {
            pause.reset();
          }
          step();
        },
        failure -> {});
  }

  private void onStuck(OwnedItem item) {
    if (!item.givenUp().isDone()) {
      stuck.add(item.name());
      showFitness();
    }
  }

  private void onRefused(Throwable failure) {
    // Another member has the item, or the znode of this member is gone as well and comes back.
    boolean willChange =
        failure instanceof NodeExistsException
            || failure instanceof NoNodeException
            || Futures.isSessionEnd(failure)
            || failure instanceof ClientClosedException;
    if (!willChange) {
      checked(Division.ITEM, (QuorateException) failure);
      rest();
    }
  }

  private void rest() {
    if (resting == null) {
      resting =
          later(
              pause.next(),
              () -> {
                resting = null;
                tried.clear();
              });
    }
  }

  /** First it leaves, so that the others know at once what each of them is to have. */
  private void leave() {
    if (closing) {
      return;
    }
    closing = true;
    awaiting.forEach(
        each -> each.completeExceptionally(new IllegalStateException(this + " is closed")));
    awaiting.clear();
    if (resting != null) {
      resting.close();
    }
    super.close();
    health.close();
    List<CompletableFuture<Void>> ends = new ArrayList<>(asked.values());
    ends.add(membership.closeAsync());
    items.values().forEach(item -> ends.add(item.releaseAsync()));
    Futures.then(
        CompletableFuture.allOf(ends.toArray(CompletableFuture<?>[]::new)),
        executor,
        left::complete,
        left::completeExceptionally);
  }
}
