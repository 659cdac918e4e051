package io.quorate.server.console;

import io.quorate.data.ZnodePath;
import io.quorate.data.ZnodeStat;
import io.quorate.data.Zxid;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.internal.Envelope;
import io.quorate.recipes.internal.RecipePaths;
import io.quorate.server.audit.Journal;
import io.quorate.server.tree.FoundZnode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds locks, elections, services, queues and configurations by the shape of their znodes. */
record Recipes(ReadableTree tree, Journal journal) {
  /** The longest list of recipes of one kind, and of the parts of one recipe. */
  private static final int LIST_MAX = 100;

  /** The number of children that we read to recognize a recipe. A queue has nine. */
  private static final int NAMES_TO_RECOGNIZE = 12;

  private static final int INSTANCES_NAMED_MAX = 8;
  private static final int VERSIONS_MAX = 1_001;
  private static final int DIFFERENCES_MAX = 20;
  private static final String CONFIG_ROOT = "/config";

  private static final Pattern QUEUE_FOLDER =
      Pattern.compile("/(ready|inflight|claims|delayed|timers|room|idle|keepers)/");

  private enum Kind {
    LOCK,
    SERVICE,
    QUEUE,
    CONFIG
  }

  /**
   * @param heldSinceMillis 0 if it waits, or if the journal does not reach back so far
   */
  record Request(
      Timeline.Owner owner,
      String mode,
      boolean holds,
      long requestedMillis,
      long heldSinceMillis) {}

  /**
   * A lock, a semaphore or an election.
   *
   * @param delayedUntilMillis the end of the lock delay after a lost holder; otherwise 0
   */
  record Lock(
      String path,
      LockQueue.Kind kind,
      List<Request> requests,
      int waiters,
      long delayedUntilMillis) {}

  record Member(String path, Instance instance, String session, long sinceMillis) {}

  record Service(String path, int count, List<Member> instances) {}

  record Item(String path, long sinceMillis, int attempts, String reason, String preview) {}

  record Queue(
      String path,
      long ready,
      int inFlight,
      int delayed,
      int dead,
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
              LockQueue queue = new LockQueue(tree, path);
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
    FoundZnode znode = tree.at(path);
    Kind kind = znode == null ? null : kindOf(path, znode);
    if (znode != null && kind == null && !versionNames(tree, path).isEmpty()) {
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
            .map(path -> Map.entry(path, childCount(path)))
            .sorted(Map.Entry.<String, Integer>comparingByValue().reversed())
            .limit(LIST_MAX)
            .map(Map.Entry::getKey)
            .sorted()
            .toList();
    long fromMillis =
        System.currentTimeMillis() - TimeUnit.MINUTES.toMillis(query.number("minutes", 5));
    Timeline timeline = Timeline.replay(tree, journal, fromMillis, locks, wanted);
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
          boolean isHistory = znode.name().equals(RecipePaths.HISTORY);
          if (configs.size() <= LIST_MAX
              && (isHistory || ZnodePath.isInSubtree(path, CONFIG_ROOT))) {
            configsNamedIn(path, isHistory ? ZnodePath.parent(path) : path)
                .filter(wanted)
                .limit(Math.max(0, LIST_MAX + 1 - configs.size()))
                .forEach(configs::add);
          }
          Kind kind = isHistory ? null : kindOf(path, znode);
          if (kind != null && wanted.test(path)) {
            tree.budget().spend(path.length());
            found.computeIfAbsent(kind, any -> new ArrayList<>()).add(path);
          }
          return !isHistory && kind != Kind.QUEUE && znode.descendants() > znode.childCount();
        });
    found.put(Kind.CONFIG, List.copyOf(configs));
    return found;
  }

  /** Returns the children of {@code parent} that have data and a namesake in {@code folder}. */
  private Stream<String> configsNamedIn(String folder, String parent) {
    return tree.children(folder, VERSIONS_MAX).stream()
        .map(name -> ZnodePath.child(parent, name))
        .filter(path -> path.length() <= ReadableTree.PATH_CHARS_MAX)
        .filter(
            path -> {
              FoundZnode config = tree.at(path);
              return config != null && config.stat().dataLength() > 0;
            });
  }

  /** Whether a znode is a request for a lock, a part of a queue, or in a history. */
  static boolean isTraffic(ReadableTree tree, String path) {
    Matcher inQueue = QUEUE_FOLDER.matcher(path);
    return LockQueue.Request.parse(path.substring(path.lastIndexOf('/') + 1)) != null
        || path.contains("/" + RecipePaths.HISTORY + "/")
        || (inQueue.find()
            && tree.state().tree().exists(path.substring(0, inQueue.start()) + "/inflight"));
  }

  private @Nullable Kind kindOf(String path, FoundZnode znode) {
    List<String> names = znode.children("", NAMES_TO_RECOGNIZE).names();
    if (names.contains("ready") && names.contains("inflight")) {
      return Kind.QUEUE;
    }
    // Other children may come before the requests of a lock.
    Stream<String> firstPerPrefix =
        LockQueue.REQUEST_PREFIXES.stream()
            .flatMap(prefix -> znode.children(prefix, 1).names().stream());
    if (Stream.concat(names.stream(), firstPerPrefix)
        .anyMatch(name -> LockQueue.Request.parse(name) != null)) {
      return Kind.LOCK;
    }
    return names.stream()
            .filter(name -> !RecipePaths.isInternal(name))
            .limit(1)
            .anyMatch(name -> member(ZnodePath.child(path, name)) != null)
        ? Kind.SERVICE
        : null;
  }

  private int childCount(String path) {
    FoundZnode znode = tree.at(path);
    return znode == null ? 0 : znode.childCount();
  }

  // ---- locks and elections

  private Lock lock(String path, Timeline timeline) {
    LockQueue queue = new LockQueue(tree, path);
    List<LockQueue.Request> holders = queue.holders();
    FoundZnode marker = tree.at(ZnodePath.child(path, LockQueue.DELAY_MARKER));
    long delayedUntilMillis = marker == null ? 0 : marker.dueMillis();
    List<Request> requests = new ArrayList<>();
    for (LockQueue.Request request : queue.first(LIST_MAX)) {
      boolean holds = holders.contains(request);
      long heldSinceMillis = holds ? timeline.heldSinceMillis(path, request) : 0;
      requests.add(
          request(ZnodePath.child(path, request.name()), request.mode(), holds, heldSinceMillis));
    }
    queue.turns().stream()
        .limit(LIST_MAX)
        .forEach(turn -> requests.add(request(ZnodePath.child(path, turn), "by policy", false, 0)));
    int waiters = queue.size() - holders.size();
    return new Lock(path, queue.kind(), requests, waiters, delayedUntilMillis);
  }

  private Request request(String path, String mode, boolean holds, long heldSinceMillis) {
    FoundZnode znode = tree.at(path);
    long requestedMillis = znode == null ? 0 : znode.stat().ctimeMillis();
    return new Request(Timeline.ownerOf(tree, path), mode, holds, requestedMillis, heldSinceMillis);
  }

  // ---- services

  private Service service(String path, int instancesMax) {
    List<Member> members = new ArrayList<>();
    for (String child : paths(path, instancesMax)) {
      Member member = member(child);
      if (member != null) {
        tree.budget().spend(tree.require(child).stat().dataLength());
        members.add(member);
      }
    }
    int children = childCount(path);
    return new Service(path, children > instancesMax ? children : members.size(), members);
  }

  private @Nullable Member member(String path) {
    FoundZnode znode = tree.at(path);
    if (znode == null
        || znode.stat().dataLength() > Value.SHOWN_BYTES_MAX
        || (znode.owner() == 0 && !path.startsWith("/services/"))) {
      return null;
    }
    Instance instance = Formats.instanceOf(znode.name(), ReadableTree.dataOf(znode));
    String session = znode.owner() == 0 ? "" : Zxid.format(znode.owner());
    return instance == null
        ? null
        : new Member(path, instance, session, znode.stat().ctimeMillis());
  }

  // ---- queues

  private Queue queue(String path, boolean withDeadLetters) {
    long ready = 0;
    List<Item> heads = new ArrayList<>();
    for (String priority : paths(path + "/ready", Envelope.PRIORITY_MAX + 1)) {
      FoundZnode folders = tree.at(priority);
      ready += folders == null ? 0 : folders.descendants() - folders.childCount();
      // The folder "front" and the first segments have the oldest items.
      paths(priority, NAMES_TO_RECOGNIZE).forEach(folder -> heads.addAll(items(folder, 1)));
    }
    return new Queue(
        path,
        ready,
        childCount(path + "/inflight"),
        childCount(path + "/delayed"),
        childCount(path + "/dead"),
        heads.stream().min(Comparator.comparingLong(Item::sinceMillis)).orElse(null),
        withDeadLetters ? items(path + "/dead", LIST_MAX) : List.of());
  }

  private List<Item> items(String folder, int max) {
    List<Item> items = new ArrayList<>();
    for (String path : paths(folder, max)) {
      FoundZnode znode = tree.at(path);
      if (znode != null) {
        byte[] data = ReadableTree.dataOf(znode);
        Envelope item =
            Objects.requireNonNullElse(
                Formats.itemOf(data), new Envelope("", 0, false, 0, "no valid item", data));
        items.add(
            new Item(
                path,
                znode.stat().ctimeMillis(),
                item.attempts(),
                Envelope.shortened(item.reason()),
                Value.preview(item.payload())));
      }
    }
    return items;
  }

  private List<String> paths(String parent, int max) {
    return tree.children(parent, max).stream().map(name -> ZnodePath.child(parent, name)).toList();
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
    TreeMap<Long, FoundZnode> kept = new TreeMap<>();
    for (String name : versionNames(tree, path)) {
      FoundZnode znode = tree.at(ZnodePath.child(historyOf(path), name));
      if (znode != null) {
        kept.put(Long.valueOf(name.substring(name.indexOf('-') + 1)), znode);
      }
    }
    kept.put((long) present.stat().version(), present);
    TreeMap<Long, Changes.Row> writes = new TreeMap<>();
    journal
        .newestFirst(path::equals)
        .filter(entry -> entry.operation().matches("create|set") && Changes.isVisible(tree, entry))
        .limit(VERSIONS_MAX)
        .forEach(entry -> writes.putIfAbsent(entry.zxid(), Changes.row(entry)));
    List<Version> versions = new ArrayList<>();
    for (Map.Entry<Long, FoundZnode> entry :
        kept.descendingMap().entrySet().stream().limit(DIFFERENCES_MAX).toList()) {
      byte[] data = ReadableTree.dataOf(entry.getValue());
      FoundZnode previous = kept.get(entry.getKey() - 1);
      byte[] before =
          previous != null
              ? ReadableTree.dataOf(previous)
              : entry.getKey() == 0 ? new byte[0] : null;
      // A plain set creates no history znode. The recipe's next write saves that version, so both
      // have the same mzxid. The plain set is the last write before that zxid.
      ZnodeStat stat = entry.getValue().stat();
      FoundZnode next = kept.get(entry.getKey() + 1);
      boolean bypassedRecipe = next != null && next.stat().mzxid() == stat.mzxid();
      long zxid = entry.getKey() == 0 ? present.stat().czxid() : stat.mzxid();
      if (bypassedRecipe) {
        zxid = Objects.requireNonNullElse(writes.lowerKey(stat.mzxid()), 0L);
      }
      Changes.Row write = writes.get(zxid);
      long storedMillis = bypassedRecipe ? 0 : stat.mtimeMillis();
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

  /** Returns the names of the versions that the recipe {@code Config} keeps for a znode. */
  static List<String> versionNames(ReadableTree tree, String path) {
    FoundZnode znode = tree.at(path);
    if (znode == null || path.equals(ZnodePath.ROOT)) {
      return List.of();
    }
    String pattern = "%016x-[0-9]{10}".formatted(znode.stat().czxid());
    return tree.children(historyOf(path), VERSIONS_MAX).stream()
        .filter(name -> name.matches(pattern))
        .toList();
  }

  private static String historyOf(String path) {
    return ZnodePath.child(
        ZnodePath.child(ZnodePath.parent(path), RecipePaths.HISTORY), ZnodePath.name(path));
  }
}
