package io.quorate.recipes.discovery;

import io.quorate.client.OperationException;
import io.quorate.client.QuorateClient;
import io.quorate.client.UnavailableException;
import io.quorate.client.Znode;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.CodecException;
import io.quorate.recipes.InvalidValueException;
import io.quorate.recipes.ZnodeChange;
import io.quorate.recipes.cache.LocalCopy;
import io.quorate.recipes.discovery.internal.Callers;
import io.quorate.recipes.discovery.internal.Roster;
import io.quorate.recipes.discovery.internal.ServiceZnodes;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.Numbers;
import io.quorate.recipes.internal.RecipePaths;
import io.quorate.recipes.internal.disk.CopyDirectory;
import io.quorate.recipes.internal.disk.CopyFile;
import io.quorate.recipes.internal.report.Report;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the instances of a service in memory, and picks one for each request.
 *
 * <p>It reports this process as a caller, and confirms a {@linkplain Registration#drain drain} when
 * the listeners have returned and the picks of that instance are closed.
 *
 * <p>An instance with invalid data is left out, and {@link #onProblem} reports it.
 *
 * <p>Thread-safe; see the {@linkplain io.quorate.recipes rules for threads and failures}.
 */
public final class Discovery extends LocalCopy<Long> {
  /** The time that a drain allows for requests that nobody counts, see {@link #delayDrains}. */
  public static final Duration UNCOUNTED_CALLS = Duration.ofSeconds(2);

  private final String service;
  private final Strategy strategy;
  private final Predicate<? super Instance> wanted;
  private final Endpoints endpoints;
  private final SavedZnodes saved = new SavedZnodes();
  private final Report<Callers.Confirmation> report;
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();
  private volatile Duration drainDelay = Duration.ZERO;
  private volatile boolean reporting = true;
  private volatile boolean isSaved;

  // ---- guarded by endpoints
  private final Roster roster;

  /** Built on demand, so that a change costs the same in a service of any size. */
  private @Nullable Instances snapshot;

  /** Counts the changes, of which the first load is the first. */
  private long changeCount;

  /** The number and the zxid of the last change that a drain may wait for. */
  private long drainChange;

  private long drainZxid;
  private long confirmedZxid;

  /**
   * Use {@code Quorate.discover}.
   *
   * @param client the client that sends the requests
   * @param service the name of the service
   */
  public Discovery(QuorateClient client, String service) {
    this(
        client,
        ServiceZnodes.ROOT,
        Roster.validName(service, "name of a service"),
        Strategy.weighted(),
        instance -> true);
  }

  private Discovery(
      QuorateClient client,
      String root,
      String service,
      Strategy strategy,
      Predicate<? super Instance> wanted) {
    super(
        client,
        "discovery",
        ZnodePath.child(RecipePaths.valid(root, "the services"), service),
        (earlier, later) -> later);
    this.service = service;
    this.strategy = strategy;
    this.wanted = wanted;
    this.roster = new Roster(path());
    this.report = Callers.report(client, path(), this::confirmation);
    this.endpoints =
        new Endpoints(
            () -> snapshot().entries(),
            strategy,
            wanted,
            client.spi()::nanoTime,
            client.spi()::nextLong,
            report::changed);
  }

  /**
   * {@return a new discovery with another strategy} It is not started.
   *
   * @param choice the strategy; {@link Strategy#weighted} by default
   */
  public Discovery strategy(Strategy choice) {
    return new Discovery(client, ZnodePath.parent(path()), service, choice, wanted)
        .delayDrains(drainDelay)
        .reporting(reporting);
  }

  /**
   * {@return a new discovery that looks below another znode} It is not started.
   *
   * @param root the znode above the services; {@code /services} by default
   * @throws IllegalArgumentException if the path is invalid
   */
  public Discovery root(String root) {
    return new Discovery(client, root, service, strategy, wanted)
        .delayDrains(drainDelay)
        .reporting(reporting);
  }

  /**
   * {@return a new discovery that picks only some instances} It is not started. {@link
   * Strategy#prefer} falls back to the others, and this method does not.
   *
   * @param condition for example a test of the attribute {@code version}; must not wait. Earlier
   *     conditions still apply.
   */
  public Discovery only(Predicate<? super Instance> condition) {
    return new Discovery(
            client,
            ZnodePath.parent(path()),
            service,
            strategy,
            instance -> wanted.test(instance) && condition.test(instance))
        .delayDrains(drainDelay)
        .reporting(reporting);
  }

  /**
   * Makes each drain wait for requests that this process sends without a {@link Pick}. You can call
   * this at any time.
   *
   * @param delay the time that such a request needs; zero by default
   * @return this
   */
  public Discovery delayDrains(Duration delay) {
    if (!Numbers.notNegative("the delay", delay).equals(drainDelay)) {
      drainDelay = delay;
      reportIfLoaded();
    }
    return this;
  }

  /**
   * Sets whether this process appears as a caller. Turn it off if you only watch the instances.
   * Drains then do not wait for this process. You can call this at any time.
   *
   * @param on true by default
   * @return this
   */
  public synchronized Discovery reporting(boolean on) {
    if (on != reporting) {
      reporting = on;
      report.setEnabled(on);
      reportIfLoaded();
    }
    return this;
  }

  private void reportIfLoaded() {
    execute(
        () -> {
          if (isReady()) {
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
    isSaved = CopyDirectory.of(client).isPresent();
    keepOnDisk(() -> Optional.of(saved.entries()), entries -> apply(0, saved.restore(entries)));
    begin(Roster.LEVELS);
    return this;
  }

  /**
   * Picks an instance for a request. Does not wait.
   *
   * <p>It leaves out the instances that have failed lately. The strategy chooses among the {@link
   * Instances#preferred} ones of the rest. If all have failed, it picks the one with the oldest
   * failure.
   *
   * @return the pick; close it after the request
   * @throws NoInstanceException if there is none, or nothing is loaded yet
   */
  public Pick pick() {
    if (isClosed() || !isReady()) {
      throw new NoInstanceException(
          service,
          isClosed() ? "the discovery is closed" : String.valueOf(notReady().getMessage()));
    }
    return endpoints.pick(service);
  }

  /**
   * Picks an instance for a retry, like {@link #pick}.
   *
   * @param tried the ids of the instances that this request has tried
   * @return empty if no other instance takes requests
   */
  public Optional<Pick> pickExcept(Set<String> tried) {
    return isClosed() ? Optional.empty() : endpoints.pickExcept(tried);
  }

  /**
   * {@return the instances that {@link #pick} could return now} This is for another load balancer,
   * which should {@link #track} its requests. The list also changes without a call of a listener,
   * when an instance fails or has rested.
   */
  public List<Instance> usable() {
    return isClosed() ? List.of() : endpoints.usable();
  }

  /**
   * {@return the instances that can get requests, also those that do only if others fail} This is
   * for a client that connects in advance.
   *
   * @throws UnavailableException if nothing is loaded yet
   */
  public List<Instances.Entry> eligible() {
    requireReady();
    return isClosed() ? List.of() : endpoints.eligible();
  }

  /**
   * Chooses an instance like {@link #pickExcept}, but counts no request. Call {@link #track} if you
   * send one.
   *
   * @param except the ids of the instances to leave out
   * @return empty if no other instance takes requests
   */
  public Optional<Instance> choose(Set<String> except) {
    return isClosed() ? Optional.empty() : endpoints.choose(except);
  }

  /**
   * Counts a request to an instance that another load balancer has chosen.
   *
   * @param id the id of the instance
   * @return empty if the instance takes no requests any more
   */
  public Optional<Pick> track(String id) {
    return isClosed() ? Optional.empty() : endpoints.track(id);
  }

  /**
   * {@return all instances} Does not wait.
   *
   * @throws UnavailableException if nothing is loaded yet
   */
  public Instances instances() {
    synchronized (endpoints) {
      if (changeCount == 0) {
        throw notReady();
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

  /** {@return the ids of the instances that are not picked because they have failed lately} */
  public List<String> resting() {
    return endpoints.resting();
  }

  /**
   * {@return the number of open picks of an instance}
   *
   * @param id the id of the instance
   */
  public int outstanding(String id) {
    return endpoints.outstanding(id);
  }

  /**
   * Adds a listener for changes.
   *
   * @param listener gets all instances when they are loaded, and after each change
   */
  public void onChange(Consumer<? super Instances> listener) {
    Listener added = new Listener(listener);
    listeners.add(added);
    addListener(added);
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
      boolean showsDrain;
      synchronized (endpoints) {
        now = instances();
        count = changeCount;
        showsDrain = handled < drainChange;
      }
      try {
        listener.accept(now);
      } finally {
        handled = count;
        if (showsDrain) {
          report.changed();
        }
      }
    }
  }

  @Override
  protected boolean needsOldData() {
    return false;
  }

  @Override
  protected @Nullable Long present() {
    synchronized (endpoints) {
      return changeCount;
    }
  }

  @Override
  protected @Nullable Long update(long zxid, Map<String, Znode> znodes, List<ZnodeChange> changes) {
    return apply(zxid, isSaved ? saved.update(changes) : changes);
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
              (first, last) -> new Roster.Change(last.id(), first.was(), last.now(), null));
        }
      }
      roster.setZxid(zxid);
      snapshot = null;
      boolean isNew = changeCount == 0;
      boolean needsReport = drainZxid == 0;
      for (Roster.Change each : byId.values()) {
        Instances.Entry now = each.now();
        endpoints.changed(each.id(), now);
        isNew = isNew || !heard(now).equals(heard(each.was()));
        needsReport |= now != null && now.instance().draining();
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

  private Roster.@Nullable Change put(String at, @Nullable Znode znode) {
    Roster.Change effect = roster.put(at, znode);
    CodecException problem = effect == null ? null : effect.problem();
    checked(
        at,
        znode == null || problem == null
            ? null
            : new InvalidValueException(
                at, znode.stat().mzxid(), String.valueOf(problem.getMessage()), problem));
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

  /** Stops the updates and the picks. Drains no longer wait for this process. */
  @Override
  public void close() {
    super.close();
    report.close();
  }

  /**
   * {@return a future of the services that have a registered or missing instance} Use {@code
   * Quorate.servicesAsync}.
   *
   * @param client the client that sends the requests
   */
  public static CompletableFuture<List<String>> services(QuorateClient client) {
    return services(client, ServiceZnodes.ROOT);
  }

  /**
   * Lists the services that have instances below another root.
   *
   * @param client the client that reads
   * @param root see {@link #root}
   * @return a future of the names, in their order
   */
  public static CompletableFuture<List<String>> services(QuorateClient client, String root) {
    CompletableFuture<List<String>> live = listServices(client, root);
    CopyFile file =
        CopyDirectory.of(client).map(directory -> directory.file("services " + root)).orElse(null);
    if (file == null) {
      return live;
    }
    return file.fallBack(
        live.thenApply(
            names -> {
              Map<String, String> entries =
                  names.stream().collect(Collectors.toMap(name -> name, name -> ""));
              file.save(() -> Optional.of(new CopyFile.Content(entries, Duration.ZERO)));
              return names;
            }),
        saved -> List.copyOf(saved.entries().keySet()));
  }

  private static CompletableFuture<List<String>> listServices(QuorateClient client, String root) {
    return children(client, root)
        .thenCompose(
            services ->
                Futures.all(
                    services.stream().map(service -> ifUsed(client, root, service)).toList()))
        .thenApply(used -> used.stream().flatMap(Optional::stream).toList());
  }

  /** A service that this client may not read can have instances. */
  private static CompletableFuture<Optional<String>> ifUsed(
      QuorateClient client, String root, String service) {
    String path = ZnodePath.child(root, service);
    return Futures.orIf(
        OperationException.class,
        children(client, path)
            .thenCompose(
                ids ->
                    ids.isEmpty()
                        ? children(client, ZnodePath.child(path, ZnodePath.MISSING))
                        : CompletableFuture.completedFuture(ids))
            .thenApply(instances -> Optional.of(service).filter(used -> !instances.isEmpty())),
        Optional.of(service));
  }

  private static CompletableFuture<List<String>> children(QuorateClient client, String path) {
    return Futures.names(client.childrenAsync(path))
        .thenApply(names -> names.stream().filter(Roster::isListed).toList());
  }
}
