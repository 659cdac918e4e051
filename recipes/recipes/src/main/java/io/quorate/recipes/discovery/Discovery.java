package io.quorate.recipes.discovery;

import io.quorate.client.Deadline;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.UnavailableException;
import io.quorate.client.Znode;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.Call;
import io.quorate.recipes.Task;
import io.quorate.recipes.ZnodeChange;
import io.quorate.recipes.cache.LiveCopy;
import io.quorate.recipes.discovery.internal.Balancer;
import io.quorate.recipes.discovery.internal.Callers;
import io.quorate.recipes.discovery.internal.InstanceLimits;
import io.quorate.recipes.discovery.internal.Pick;
import io.quorate.recipes.discovery.internal.Roster;
import io.quorate.recipes.internal.Numbers;
import io.quorate.recipes.internal.Setup;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.disk.CopyDirectory;
import io.quorate.recipes.internal.disk.CopyKind;
import io.quorate.recipes.internal.follow.ChangeListeners;
import io.quorate.recipes.internal.follow.FollowedTree;
import io.quorate.recipes.internal.process.Announcements;
import io.quorate.recipes.internal.report.Report;
import io.quorate.recipes.internal.znodes.RecipePaths;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the instances of a service in memory, and chooses one for each call.
 *
 * <pre>{@code
 * Receipt receipt = pay.call(instance -> charge(instance.uri(), invoice));
 * }</pre>
 *
 * <p>It reports this process as a caller, and confirms a {@linkplain Registration#drain drain} when
 * the listeners have returned and the calls to that instance have ended.
 *
 * <p>An instance with invalid data is left out, and {@link #onProblem} reports it.
 *
 * <p>Thread-safe; see the {@linkplain io.quorate.recipes rules for threads and failures}.
 */
public final class Discovery implements LiveCopy {
  private final QuorateClient client;
  private final FollowedTree tree;

  /** They get the number of the change, because the instances are built on demand. */
  private final ChangeListeners<Long> onChange;

  private final String service;
  private final Setup setup = new Setup();
  private final Balancing endpoints;
  private final SavedZnodes saved = new SavedZnodes();
  private final Report<Callers.Confirmation> report;
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();

  /** One future for each asynchronous call that waits for a leader. */
  private final Set<CompletableFuture<Boolean>> sleepers = ConcurrentHashMap.newKeySet();

  private volatile Duration drainDelay = Duration.ZERO;
  private volatile boolean reporting = true;
  private volatile boolean isSaved;
  private volatile @Nullable String leaderAttribute;
  private volatile Duration leaderTimeout = Duration.ZERO;

  // ---- guarded by endpoints
  private final Roster roster;
  private String leaderId = "";

  /** Built on demand, so that a change costs the same in a service of any size. */
  private @Nullable Instances snapshot;

  /** Counts the changes, of which the first load is the first. */
  private long changeCount;

  /** The number and the zxid of the last change that a drain may wait for. */
  private long drainChange;

  private long drainZxid;
  private long confirmedZxid;

  /**
   * Only for {@code Quorate.discover}.
   *
   * @param client the client that sends the requests
   * @param root the znode above the services
   * @param service the name of the service
   * @hidden
   */
  public Discovery(QuorateClient client, String root, String service) {
    this.client = client;
    this.tree =
        new FollowedTree(
            client,
            "discovery",
            ZnodePath.child(
                RecipePaths.valid(root, "the services"),
                InstanceLimits.validName(service, "name of a service")),
            new Follower());
    this.onChange = new ChangeListeners<>(client, tree, this::present, (earlier, later) -> later);
    this.service = service;
    this.roster = new Roster(path());
    this.report = Callers.report(client, path(), this::confirmation);
    this.endpoints = new Balancing();
  }

  /** The endpoints, with the steps that need the state of this discovery. */
  private final class Balancing extends Endpoints implements Balancer {
    Balancing() {
      super(
          () -> snapshot().entries(),
          client.spi()::nanoTime,
          client.spi()::nextLong,
          report::changed);
    }

    @Override
    public Pick pick() {
      if (tree.isClosed() || !tree.isReady()) {
        throw new NoInstanceException(
            service,
            tree.isClosed()
                ? "the discovery is closed"
                : String.valueOf(tree.notReady().getMessage()));
      }
      return pick(service);
    }

    @Override
    public void delayDrains(Duration delay) {
      if (!delay.equals(drainDelay)) {
        drainDelay = delay;
        reportIfLoaded();
      }
    }

    @Override
    public synchronized void setReporting(boolean on) {
      if (on != reporting) {
        reporting = on;
        report.setEnabled(on);
        reportIfLoaded();
      }
    }
  }

  /**
   * Sets how this discovery chooses an instance.
   *
   * @param choice the strategy; {@link Strategy#weighted} by default
   * @return this
   */
  public Discovery strategy(Strategy choice) {
    setup.allow(this, "strategy");
    endpoints.use(choice);
    return this;
  }

  /**
   * Restricts the calls to some instances. {@link Strategy#prefer} falls back to the others, and
   * this method does not.
   *
   * @param condition for example a test of the attribute {@code version}; must not wait. Earlier
   *     conditions still apply.
   * @return this
   */
  public Discovery only(Predicate<? super Instance> condition) {
    setup.allow(this, "only");
    endpoints.only(condition);
    return this;
  }

  /**
   * Sends all calls to the leader of an election. Its instances must be registered with {@link
   * Registration#leaderOf}. A leader whose session has expired gets no calls.
   *
   * @param election the path of the election
   * @param timeout how long a call waits while there is no leader, for example during a change
   * @return this
   * @throws IllegalArgumentException if the time is negative
   */
  public Discovery leader(String election, Duration timeout) {
    setup.allow(this, "leader");
    leaderTimeout = Numbers.notNegative("the timeout", timeout);
    leaderAttribute = Announcements.ATTRIBUTE + RecipePaths.valid(election, "an election");
    endpoints.only(instance -> instance.id().equals(leaderId));
    return this;
  }

  /**
   * Makes each drain wait for requests that this process sends without {@link #call}, for example
   * to an address from {@link #instances}.
   *
   * @param delay the time that such a request needs; zero by default
   * @return this
   */
  public Discovery delayDrains(Duration delay) {
    setup.allow(this, "delayDrains");
    endpoints.delayDrains(Numbers.notNegative("the delay", delay));
    return this;
  }

  /**
   * Only watches the instances. This process does not appear as a caller, so drains do not wait for
   * it.
   *
   * @return this
   */
  public Discovery passive() {
    setup.allow(this, "passive");
    endpoints.setReporting(false);
    return this;
  }

  private void reportIfLoaded() {
    tree.execute(
        () -> {
          if (tree.isReady()) {
            report.changed();
          }
        });
  }

  /**
   * Begins to load the instances in the background.
   *
   * @return this
   */
  public Discovery start() {
    setup.start(this);
    isSaved = CopyDirectory.of(client).isPresent();
    tree.keepOnDisk(
        CopyKind.DISCOVERY,
        () -> Optional.of(saved.entries()),
        entries -> {
          apply(0, saved.restore(entries));
          onChange.tellAfterRestore();
        });
    // With this order, each drain either finds the report, or is a part of the first load.
    report.flush(() -> tree.begin(Roster.LEVELS));
    return this;
  }

  /**
   * Chooses an instance, and runs your call to it. A drain of the instance waits for the call.
   *
   * <p>If the work throws an exception, later calls avoid the instance for 5 to 10 s, and for up to
   * a minute after repeated failures. So throw if the instance is at fault, also for an answer such
   * as HTTP 503, and return any other answer. An interrupt counts as neither failure nor success.
   * The work is never repeated, because the instance may have run the request.
   *
   * <p>The strategy chooses among the {@link Instances#preferred} instances that have not failed
   * lately. If all have failed, the call goes to the one with the oldest failure.
   *
   * @param <T> the type of the result
   * @param <E> the checked exception of the work
   * @param work runs once, on the calling thread
   * @return the result of the work
   * @throws E if the work throws it
   * @throws NoInstanceException if there is no instance, or nothing is loaded yet. The work has not
   *     run
   * @throws InterruptedException if the work throws it, or while the call waits for a leader
   */
  public <T, E extends Exception> T call(Call<? super Instance, ? extends T, E> work)
      throws E, InterruptedException {
    Pick pick = awaitPick();
    try {
      T result = work.call(pick.instance());
      pick.succeeded();
      return result;
    } catch (Exception e) {
      blame(pick, e);
      throw e;
    } finally {
      pick.close();
    }
  }

  private Pick awaitPick() throws InterruptedException {
    if (leaderAttribute == null) {
      return endpoints.pick();
    }
    Deadline deadline = Deadline.after(leaderTimeout, client.spi()::nanoTime);
    synchronized (endpoints) {
      while (awaitsLeader(deadline)) {
        TimeUnit.NANOSECONDS.timedWait(
            endpoints, TimeUnit.NANOSECONDS.convert(deadline.remaining()));
      }
      return endpoints.pick();
    }
  }

  private boolean awaitsLeader(Deadline deadline) {
    return leaderAttribute != null
        && !deadline.hasPassed()
        && !tree.isClosed()
        && (!tree.isReady() || endpoints.usable().isEmpty());
  }

  /**
   * Runs work without a result, like {@link #call}.
   *
   * @param <E> the checked exception of the work
   * @param work runs once, on the calling thread
   * @throws E if the work throws it
   * @throws InterruptedException if the work throws it
   */
  public <E extends Exception> void run(Task<? super Instance, E> work)
      throws E, InterruptedException {
    call(
        instance -> {
          work.run(instance);
          return true;
        });
  }

  /**
   * Starts asynchronous work, like {@link #call}. The call ends when the future of the work
   * completes, even if you cancel the result before that.
   *
   * @param <T> the type of the result
   * @param work starts the work on the calling thread, or on one of the client after a wait for a
   *     leader. Put a timeout on its future, so that an instance that hangs counts as failed
   * @return a future of the work's result, which fails as {@link #call} does
   */
  public <T> CompletableFuture<T> callAsync(
      Function<? super Instance, ? extends CompletionStage<T>> work) {
    // The copy keeps a cancellation away from the stage that closes the pick.
    return pickAsync(Deadline.after(leaderTimeout, client.spi()::nanoTime))
        .thenCompose(pick -> observe(pick, work))
        .copy();
  }

  private CompletableFuture<Pick> pickAsync(Deadline deadline) {
    CompletableFuture<Boolean> woken = new CompletableFuture<>();
    synchronized (endpoints) {
      if (!awaitsLeader(deadline)) {
        return Futures.call(() -> CompletableFuture.completedFuture(endpoints.pick()));
      }
      sleepers.add(woken);
    }
    // A timer of the client would never fire after its close.
    return woken
        .completeOnTimeout(
            true, TimeUnit.NANOSECONDS.convert(deadline.remaining()), TimeUnit.NANOSECONDS)
        .thenComposeAsync(
            over -> {
              sleepers.remove(woken);
              return pickAsync(deadline);
            },
            client.spi().executor());
  }

  /** Lets the calls that wait for a leader look again. */
  private void wake() {
    synchronized (endpoints) {
      endpoints.notifyAll();
    }
    sleepers.forEach(woken -> woken.complete(true));
  }

  private static <T> CompletableFuture<T> observe(
      Pick pick, Function<? super Instance, ? extends CompletionStage<T>> work) {
    return CompletableFuture.completedFuture(pick.instance())
        .<T>thenCompose(work)
        .whenComplete(
            (result, failure) -> {
              if (failure == null) {
                pick.succeeded();
              } else {
                blame(pick, Futures.unwrap(failure));
              }
              pick.close();
            });
  }

  /** Reports a failure, unless the caller itself has ended the work. */
  private static void blame(Pick pick, Throwable failure) {
    if (!(failure instanceof InterruptedException
        || failure instanceof CancellationException
        || failure instanceof Error
        || Thread.currentThread().isInterrupted())) {
      pick.failed();
    }
  }

  /**
   * {@return an internal interface of this discovery} It is for Quorate's own adapters to Spring
   * and gRPC. Applications use {@link #call}.
   *
   * @param <T> the interface
   * @param type the class of the interface
   * @throws ClassCastException if there is no such interface
   */
  public <T> T unwrap(Class<T> type) {
    return type.cast(endpoints);
  }

  /**
   * {@return all instances} Does not wait.
   *
   * @throws UnavailableException if nothing is loaded yet
   */
  public Instances instances() {
    synchronized (endpoints) {
      if (changeCount == 0) {
        throw tree.notReady();
      }
      return snapshot();
    }
  }

  private Instances snapshot() {
    if (snapshot == null) {
      snapshot = roster.instances();
    }
    return snapshot;
  }

  /**
   * Adds a listener for changes.
   *
   * @param listener gets all instances when they are loaded, and after each change
   * @return this
   */
  public Discovery onChange(Consumer<? super Instances> listener) {
    Listener added = new Listener(listener);
    listeners.add(added);
    onChange.add(added);
    return this;
  }

  private final class Listener implements Consumer<Long> {
    private final Consumer<? super Instances> listener;

    /** The number of the last change that it has handled. */
    volatile long handled;

    Listener(Consumer<? super Instances> listener) {
      this.listener = listener;
    }

    @Override
    public void accept(Long change) {
      if (change <= handled) {
        return;
      }
      Instances now;
      long count;
      synchronized (endpoints) {
        now = instances();
        count = changeCount;
      }
      try {
        listener.accept(now);
      } finally {
        boolean showsDrain;
        synchronized (endpoints) {
          showsDrain = handled < drainChange;
          handled = count;
        }
        if (showsDrain) {
          report.changed();
        }
      }
    }
  }

  private final class Follower implements FollowedTree.Owner {
    @Override
    public void update(long zxid, Map<String, Znode> znodes, List<ZnodeChange> changed) {
      onChange.tellAfterUpdate(apply(zxid, isSaved ? saved.update(changed) : changed));
    }

    @Override
    public boolean needsOldData() {
      return false;
    }
  }

  private Long present() {
    synchronized (endpoints) {
      return changeCount;
    }
  }

  /**
   * @param zxid 0 for the local copy, which must not confirm a drain
   */
  private @Nullable Long apply(long zxid, List<ZnodeChange> changes) {
    synchronized (endpoints) {
      Map<String, Roster.Change> byId = new LinkedHashMap<>(2 * changes.size());
      for (ZnodeChange change : changes) {
        Roster.Change effect = put(change.path(), change.now());
        if (effect != null) {
          byId.merge(
              effect.id(),
              effect,
              (first, last) ->
                  new Roster.Change(
                      last.id(), first.was(), last.now(), first.drains() || last.drains(), null));
        }
      }
      roster.setZxid(zxid);
      snapshot = null;
      leaderId = leaderAttribute == null ? "" : leaderAmong(snapshot().list(), leaderAttribute);
      if (leaderAttribute != null) {
        tree.execute(
            this::wake); // The first load makes this discovery ready only after this method.
      }
      boolean isNew = changeCount == 0;
      boolean needsReport = drainZxid == 0;
      for (Roster.Change each : byId.values()) {
        Instances.Entry now = each.now();
        endpoints.changed(each.id(), now);
        isNew = isNew || !heard(now).equals(heard(each.was()));
        // A worker waits for a report even if its instance does not drain, or no longer does.
        needsReport |= each.drains() || (now != null && isDraining(each.was()));
        needsReport |= now != null && (now.instance().draining() || hasLed(each.was()));
      }
      changeCount += isNew ? 1 : 0;
      if (needsReport) {
        drainChange = changeCount;
        drainZxid = zxid;
        report.changed();
      }
      return isNew ? Long.valueOf(changeCount) : null;
    }
  }

  /** A former leader can still show its term, which has a lower token. */
  private static String leaderAmong(List<Instance> all, String attribute) {
    Function<Instance, String> token = it -> it.attributes().getOrDefault(attribute, "");
    return all.stream()
        .filter(it -> it.attributes().containsKey(attribute))
        .max(Comparator.comparing(token.andThen(String::length)).thenComparing(token))
        .map(Instance::id)
        .orElse("");
  }

  private static boolean isDraining(Instances.@Nullable Entry entry) {
    return entry != null && entry.instance().draining();
  }

  private static boolean hasLed(Instances.@Nullable Entry entry) {
    return entry != null
        && entry.instance().attributes().keySet().stream()
            .anyMatch(name -> name.startsWith(Announcements.ATTRIBUTE));
  }

  private Roster.@Nullable Change put(String at, @Nullable Znode znode) {
    Roster.Change effect = roster.put(at, znode);
    tree.checked(at, effect == null ? null : effect.problem());
    return effect;
  }

  /** Returns the parts of an entry whose changes the listeners hear. */
  private static List<Object> heard(Instances.@Nullable Entry entry) {
    return entry == null
        ? List.of()
        : List.of(entry.instance(), entry.missing(), Optional.ofNullable(entry.override()));
  }

  private Callers.Confirmation confirmation() {
    synchronized (endpoints) {
      if (listeners.stream().allMatch(listener -> listener.handled >= drainChange)) {
        confirmedZxid = drainZxid;
      }
      List<Integer> busy = endpoints.busy().stream().map(String::hashCode).toList();
      return new Callers.Confirmation(
          client.clientName(), confirmedZxid, busy, drainDelay.toMillis());
    }
  }

  /** Stops the updates, and refuses new calls. Drains no longer wait for this process. */
  @Override
  public void close() {
    tree.close();
    endpoints.only(instance -> false);
    report.close();
    wake();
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
  public Optional<QuorateException> problem() {
    return tree.problem();
  }

  @Override
  public Discovery onProblem(Consumer<? super QuorateException> listener) {
    tree.onProblem(listener);
    return this;
  }

  @Override
  public void await(Duration timeout) throws InterruptedException {
    tree.await(timeout);
  }

  @Override
  public CompletableFuture<Void> awaitAsync() {
    return tree.awaitAsync();
  }

  @Override
  public String toString() {
    return tree.toString();
  }
}
