package io.quorate.recipes.group;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.UnavailableException;
import io.quorate.recipes.UnreadableRecordException;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.cache.LiveCopy;
import io.quorate.recipes.internal.Numbers;
import io.quorate.recipes.internal.Setup;
import io.quorate.recipes.internal.async.CurrentProblem;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.async.ListenerChain;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.internal.follow.FollowedTree;
import io.quorate.recipes.internal.znodes.RecipePaths;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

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
 * If {@link #onTaken} fails, the item moves to another member.
 *
 * <p>Listeners run one at a time, and strictly alternate for each item.
 *
 * <p>Thread-safe; see the {@linkplain io.quorate.recipes rules for threads and failures}.
 */
// PartitionMachine has the states and the rules.
public final class SetPartitioner implements LiveCopy {
  private final QuorateClient client;
  private final String id;
  private final PartitionDriver driver;
  private final FollowedTree tree;
  private final Setup setup = new Setup();
  private final ListenerChain<OwnedItem> onTaken = new ListenerChain<>();
  private final ListenerChain<OwnedItem> onGivenUp = new ListenerChain<>();

  private volatile Duration handOver = Duration.ofSeconds(10);
  private volatile Duration rebalanceAfter = Duration.ofMillis(500);

  /**
   * Only for {@code Quorate.partitioner}.
   *
   * @param client the client that sends the requests
   * @param path the path that all members share
   * @param memberId the unique id of this member
   * @hidden
   */
  public SetPartitioner(QuorateClient client, String path, String memberId) {
    this.client = client;
    RecipePaths.valid(path, "a partitioner");
    this.id = RecipePaths.validName(memberId, "id of a member");
    this.driver = new PartitionDriver(client, path, id);
    this.tree = driver.tree;
  }

  /**
   * Adds a listener for new items. If the listener throws, the item is given up, and {@link
   * #problem} has the cause. This member then takes no further item for a growing time, unless the
   * listeners of all other members have failed too.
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
    driver.start(new PartitionDriver.Settings(handOver, rebalanceAfter, onTaken, onGivenUp));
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

  private CompletableFuture<Void> writeItems(boolean replacesAll, Consumer<Set<String>> change) {
    return driver.znodes.writeItems(client, replacesAll, change).thenCompose(tree::shown);
  }

  /** {@return the id of this member} */
  public String id() {
    return id;
  }

  /** {@return what this member owns now, in order of the names; without what it is giving up} */
  public List<OwnedItem> owned() {
    return driver.owned();
  }

  /**
   * {@return the item if this member owns it now}
   *
   * @param item the name of the item
   */
  public Optional<OwnedItem> find(String item) {
    return Optional.ofNullable(driver.items.get(item)).filter(OwnedItem::isKept);
  }

  /** {@return the owners of all items as this member knows them, with the age of this view} */
  public ItemOwners owners() {
    return driver.znodes.owners(age());
  }

  /**
   * Returns why this member does not get its share: {@link ZnodeTakenException} if another one has
   * its id, a refusal, or a failure of {@link #onTaken}. That one ends when this member takes the
   * same item with success, or after ten minutes.
   */
  @Override
  public Optional<QuorateException> problem() {
    return driver.membership.problem().or(tree::problem);
  }

  @Override
  public SetPartitioner onProblem(Consumer<? super QuorateException> listener) {
    tree.onProblem(listener);
    driver.membership.onProblem(listener);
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
    if (driver.znodes.isLoaded() && !driver.znodes.hasItems() && problem().isEmpty()) {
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
    return driver.whenDivided();
  }

  /**
   * Leaves like {@link #close}, without waiting.
   *
   * @return a future that completes when the ensemble has confirmed it
   */
  public CompletableFuture<Void> closeAsync() {
    setup.end();
    return driver.leave();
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
        Futures.all(driver.items.values().stream().map(OwnedItem::givenUp).toList());
    if (Waits.quietly(client, told, handOver)) {
      Waits.forEnsemble(client, end);
    }
  }

  @Override
  public String path() {
    return tree.path();
  }

  @Override
  public Duration age() {
    return tree.age();
  }

  @Override
  public String toString() {
    return driver.toString();
  }
}
