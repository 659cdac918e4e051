package io.quorate.server.console;

import io.quorate.client.Znode;
import io.quorate.data.WatchEvent;
import io.quorate.data.ZnodePath;
import io.quorate.data.ZnodeStat;
import io.quorate.data.Zxid;
import io.quorate.recipes.LockHolder;
import io.quorate.recipes.LockRequest;
import io.quorate.recipes.config.ConfigZnodes;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.ServiceZnodes;
import io.quorate.recipes.lock.LockQueue;
import io.quorate.recipes.queue.QueueSizes;
import io.quorate.recipes.queue.QueueZnodes;
import io.quorate.recipes.queue.ReadyItem;
import io.quorate.server.audit.Journal;
import io.quorate.server.audit.JournalEntry;
import io.quorate.server.tree.FoundZnode;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds locks, elections, services, queues and configurations in the tree. The recipes read their
 * own znodes.
 */
record Recipes(ReadableTree tree, Journal journal) {
  /** The longest list of recipes of one kind, and of the parts of one recipe. */
  private static final int LIST_MAX = 100;

  private static final int INSTANCES_NAMED_MAX = 8;
  private static final int VERSIONS_MAX = 1_001;
  private static final int DIFFERENCES_MAX = 20;
  private static final String CONFIG_ROOT = "/config";

  private enum Kind {
    LOCK,
    SERVICE,
    QUEUE,
    CONFIG
  }

  /**
   * @param idle whether the holder only caches the lock
   * @param heldSinceMillis 0 if it waits, or if the journal does not reach back so far
   */
  record Request(
      Timeline.Owner owner,
      String mode,
      String library,
      boolean holds,
      boolean idle,
      long requestedMillis,
      long heldSinceMillis) {}

  /**
   * A lock, a semaphore or an election.
   *
   * @param delayedUntilMillis the end of the lock delay after a lost holder; otherwise 0
   * @param warnings about requests that do not exclude each other
   */
  record Lock(
      String path,
      LockQueue.Kind kind,
      List<Request> requests,
      int waiters,
      long delayedUntilMillis,
      List<String> warnings) {}

  record Member(String path, Instance instance, String session, long sinceMillis) {}

  record Service(String path, int count, List<Member> instances) {}

  record Item(String path, long sinceMillis, int attempts, String reason, String preview) {}

  record Queue(
      String path,
      long ready,
      long inFlight,
      long delayed,
      long dead,
      @Nullable Item oldest,
      List<Item> deadLetters) {}

  /**
   * @param timeMillis 0 if it is unknown
   * @param change that wrote it; null if the journal does not have it
   * @param difference to the version before; null if that is unknown
   */
  record Version(
      long version,
      long timeMillis,
      Changes.@Nullable Row change,
      @Nullable List<String> difference,
      byte @Nullable [] data) {}

  record Config(
      String path, int version, long modifiedMillis, String preview, List<Version> versions) {}

  /**
   * @param truncated whether a list has reached its limit
   */
  record Listing(
      List<Lock> locks,
      List<Service> services,
      List<Queue> queues,
      List<Config> configs,
      Timeline.Chart timeline,
      boolean truncated) {}

  /** Returns the paths of the locks that have waiters. */
  List<String> locksWithWaiters() {
    return find(path -> true).getOrDefault(Kind.LOCK, List.of()).stream()
        .filter(
            path -> {
              LockQueue queue = LockQueue.inspect(tree, path);
              return queue.kind() != LockQueue.Kind.ELECTION
                  && queue.size() > queue.holders().size();
            })
        .toList();
  }

  /** Returns the recipes whose path contains {@code q}. */
  Listing all(Query query) {
    Predicate<String> wanted = path -> query.matches("q", path);
    return listing(find(wanted), wanted, query, false);
  }

  /** Returns the recipe at {@code path}, if there is one, with all details. */
  Listing at(Query query) {
    String path = query.path();
    Kind kind = kindOf(path);
    if (kind == null && !ConfigZnodes.storedVersions(tree, path).isEmpty()) {
      kind = Kind.CONFIG;
    }
    return listing(
        kind == null ? Map.of() : Map.of(kind, List.of(path)), path::equals, query, true);
  }

  private Listing listing(
      Map<Kind, List<String>> found, Predicate<String> wanted, Query query, boolean inDetail) {
    Function<Kind, Stream<String>> first =
        kind -> found.getOrDefault(kind, List.of()).stream().limit(LIST_MAX);
    List<String> locks =
        found.getOrDefault(Kind.LOCK, List.of()).stream()
            .map(path -> Map.entry(path, tree.childCount(path)))
            .sorted(Map.Entry.<String, Integer>comparingByValue().reversed())
            .limit(LIST_MAX)
            .map(Map.Entry::getKey)
            .sorted()
            .toList();
    long fromMillis =
        System.currentTimeMillis() - TimeUnit.MINUTES.toMillis(query.number("minutes", 5));
    Timeline timeline = new Timeline(tree, journal, fromMillis, locks, wanted);
    return new Listing(
        locks.stream().map(path -> lock(path, timeline)).toList(),
        first
            .apply(Kind.SERVICE)
            .map(path -> service(path, inDetail ? LIST_MAX : INSTANCES_NAMED_MAX))
            .toList(),
        first.apply(Kind.QUEUE).map(path -> queue(path, inDetail)).toList(),
        first.apply(Kind.CONFIG).map(path -> config(path, inDetail)).toList(),
        timeline.chart(),
        found.values().stream().anyMatch(paths -> paths.size() > LIST_MAX));
  }

  // ---- search

  /** Walks only over znodes with children, so a million leaves cost nothing. */
  private Map<Kind, List<String>> find(Predicate<String> wanted) {
    Map<Kind, List<String>> found = new EnumMap<>(Kind.class);
    Set<String> configs = new TreeSet<>();
    tree.walk(
        ZnodePath.ROOT,
        (path, znode) -> {
          if (znode.childCount() == 0 || path.length() > ReadableTree.PATH_CHARS_MAX) {
            return false;
          }
          boolean isHistory = ConfigZnodes.isHistory(path);
          if (configs.size() <= LIST_MAX
              && (isHistory || ZnodePath.isInSubtree(path, CONFIG_ROOT))) {
            ConfigZnodes.namedIn(tree, path, VERSIONS_MAX)
                .filter(config -> config.length() <= ReadableTree.PATH_CHARS_MAX)
                .filter(wanted)
                .limit(Math.max(0, LIST_MAX + 1 - configs.size()))
                .forEach(configs::add);
          }
          Kind kind = isHistory ? null : kindOf(path);
          if (kind != null && wanted.test(path)) {
            tree.budget().spend(path.length());
            found.computeIfAbsent(kind, any -> new ArrayList<>()).add(path);
          }
          return !isHistory && kind != Kind.QUEUE && znode.descendants() > znode.childCount();
        });
    found.put(Kind.CONFIG, List.copyOf(configs));
    return found;
  }

  /** Whether a znode is a request for a lock or its alias, a part of a queue, or in a history. */
  static boolean isTraffic(ReadableTree tree, String path) {
    int slash = path.lastIndexOf('/');
    String name = path.substring(slash + 1);
    return LockQueue.Request.parse(name) != null
        || LockQueue.isAlias(name)
        || ConfigZnodes.isHistory(path.substring(0, slash + 1))
        || QueueZnodes.isTraffic(tree, path);
  }

  private @Nullable Kind kindOf(String path) {
    if (new QueueZnodes(tree, path).exists()) {
      return Kind.QUEUE;
    }
    if (LockQueue.isAt(tree, path)) {
      return Kind.LOCK;
    }
    return ServiceZnodes.inspect(tree, path, 1).isEmpty() ? null : Kind.SERVICE;
  }

  // ---- locks and elections

  private Lock lock(String path, Timeline timeline) {
    LockQueue queue = LockQueue.inspect(tree, path);
    List<LockQueue.Request> holders = queue.holders();
    List<Request> requests = new ArrayList<>();
    for (LockQueue.Request request : queue.first(LIST_MAX)) {
      boolean holds = holders.contains(request);
      long heldSinceMillis = holds ? timeline.heldSinceMillis(path, request) : 0;
      String mode = request.kind() == queue.kind() ? request.mode() : request.description();
      requests.add(
          request(
              ZnodePath.child(path, request.name()),
              mode,
              request.library(),
              holds,
              heldSinceMillis));
    }
    queue.turns().stream()
        .limit(LIST_MAX)
        .forEach(turn -> requests.add(request(turn, "by policy", LockRequest.QUORATE, false, 0)));
    int waiters = queue.size() - holders.size();
    return new Lock(
        path, queue.kind(), requests, waiters, queue.delayedUntilMillis(), queue.warnings());
  }

  private Request request(
      String path, String mode, String library, boolean holds, long heldSinceMillis) {
    Znode znode = tree.get(path);
    long requestedMillis = znode == null ? 0 : znode.stat().ctimeMillis();
    boolean idle = znode != null && LockHolder.of(znode).idle();
    return new Request(
        Timeline.ownerOf(tree, path), mode, library, holds, idle, requestedMillis, heldSinceMillis);
  }

  // ---- services

  private Service service(String path, int instancesMax) {
    List<Member> members = new ArrayList<>();
    for (ServiceZnodes.Entry entry : ServiceZnodes.inspect(tree, path, instancesMax)) {
      ZnodeStat stat = entry.stat();
      tree.budget().spend((long) entry.path().length() + stat.dataLength());
      String session = stat.ephemeralOwner() == 0 ? "" : Zxid.format(stat.ephemeralOwner());
      members.add(new Member(entry.path(), entry.instance(), session, stat.ctimeMillis()));
    }
    int children = tree.childCount(path);
    return new Service(path, children > instancesMax ? children : members.size(), members);
  }

  // ---- queues

  private Queue queue(String path, boolean withDeadLetters) {
    QueueZnodes queue = new QueueZnodes(tree, path);
    QueueSizes sizes = queue.sizes();
    return new Queue(
        path,
        sizes.ready(),
        sizes.inFlight(),
        sizes.delayed(),
        sizes.dead(),
        queue.oldest().map(this::item).orElse(null),
        withDeadLetters ? queue.deadLetters(LIST_MAX).map(this::item).toList() : List.of());
  }

  private Item item(QueueZnodes.Entry entry) {
    tree.budget().spend(entry.path().length());
    ReadyItem item = entry.item();
    String preview = Value.preview(item.payload());
    return new Item(entry.path(), item.sinceMillis(), item.attempts(), entry.reason(), preview);
  }

  // ---- configurations

  private Config config(String path, boolean withVersions) {
    FoundZnode znode = tree.require(path);
    ZnodeStat stat = znode.stat();
    return new Config(
        path,
        stat.version(),
        stat.mtimeMillis(),
        Value.preview(ReadableTree.dataOf(znode)),
        withVersions ? versions(path, znode) : List.of());
  }

  /** Returns the newest versions first. */
  private List<Version> versions(String path, FoundZnode present) {
    NavigableMap<Long, ConfigZnodes.Version> kept = ConfigZnodes.inspect(tree, path);
    TreeMap<Long, Changes.Row> writes = new TreeMap<>();
    journal
        .newestFirst(path::equals)
        .filter(entry -> storesValue(entry) && Changes.isVisible(tree, entry))
        .limit(VERSIONS_MAX)
        .forEach(entry -> writes.putIfAbsent(entry.zxid(), Changes.row(entry)));
    List<Version> versions = new ArrayList<>();
    for (Map.Entry<Long, ConfigZnodes.Version> entry :
        kept.descendingMap().entrySet().stream().limit(DIFFERENCES_MAX).toList()) {
      ConfigZnodes.Version version = entry.getValue();
      byte[] data = dataOf(version);
      ConfigZnodes.Version previous = kept.get(entry.getKey() - 1);
      byte[] before =
          previous != null ? dataOf(previous) : entry.getKey() == 0 ? new byte[0] : null;
      long zxid = entry.getKey() == 0 ? present.stat().czxid() : version.stat().mzxid();
      if (version.isPlain()) {
        // The plain set is the last write before the one that saved its value.
        zxid = Objects.requireNonNullElse(writes.lowerKey(version.stat().mzxid()), 0L);
      }
      Changes.Row write = writes.get(zxid);
      long storedMillis = version.isPlain() ? 0 : version.stat().mtimeMillis();
      versions.add(
          new Version(
              entry.getKey(),
              write == null ? storedMillis : write.timeMillis(),
              write,
              before == null ? null : Difference.of(before, data),
              data.length <= Value.SHOWN_BYTES_MAX ? data : null));
    }
    return versions;
  }

  private static boolean storesValue(JournalEntry entry) {
    JournalEntry.Change change = entry.change();
    return change != null
        && (change.type() == WatchEvent.Type.NODE_CREATED
            || change.type() == WatchEvent.Type.NODE_DATA_CHANGED);
  }

  private byte[] dataOf(ConfigZnodes.Version version) {
    return ReadableTree.dataOf(tree.require(version.path()));
  }
}
