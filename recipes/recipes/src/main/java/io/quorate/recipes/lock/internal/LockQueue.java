package io.quorate.recipes.lock.internal;

import io.quorate.client.Children;
import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.NumberRange;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.znodes.RemoteTree;
import io.quorate.recipes.internal.znodes.ZnodeReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides who holds a path, and what each other request waits for. Recipes, the HTTP API, the
 * commands and the console all ask this class, so they cannot disagree.
 *
 * <p>It is a pure function of the children of the path. Locks, read-write locks and elections wait
 * for each other, and permits wait only for permits. A request of Curator, kazoo or go-zookeeper
 * follows the rules of its own library. Immutable.
 */
public final class LockQueue {
  /** The time that even a request with a timeout of zero gives a cached holder to release. */
  static final Duration TIME_TO_YIELD = Duration.ofMillis(500);

  static final int NAMES_PER_PAGE = 1_000;

  /** The recipe that a request belongs to. */
  public enum Kind {
    LOCK,
    READ_WRITE_LOCK,
    SEMAPHORE,
    ELECTION
  }

  /** The two groups of requests at one path, which do not wait for each other. */
  public enum Group {
    /** Locks, read-write locks and elections. */
    LOCKS,
    PERMITS;

    static Group of(RequestType type) {
      return type == RequestType.PERMITS ? PERMITS : LOCKS;
    }

    boolean includes(QueueEntry entry) {
      return of(entry.type()) == this;
    }
  }

  /** In the order of their arrival. */
  private final List<QueueEntry> entries;

  private final Comparator<QueueEntry> order;
  private final Set<String> names;
  private final int limit;

  private LockQueue(List<QueueEntry> unordered, Set<String> names, int limit) {
    this.entries = new ArrayList<>(unordered);
    this.names = names;
    this.limit = limit;
    this.order = orderFrom(origin(unordered));
    entries.sort(order);
  }

  /**
   * Reads a queue from names. Only ephemeral znodes are requests, which a name does not show. A
   * persistent znode that the caller does not know yet can delay a grant, but never cause one.
   *
   * @param persistent the children that are known to be persistent, such as nested locks
   * @param limit the permits of a semaphore at this path
   */
  static LockQueue of(List<String> names, Set<String> persistent, int limit) {
    List<QueueEntry> entries = new ArrayList<>();
    for (String name : names) {
      QueueEntry entry = QueueEntry.parse(name);
      if (entry != null && !(entry.isRequest() && persistent.contains(name))) {
        entries.add(entry);
      }
    }
    return new LockQueue(entries, new HashSet<>(names), limit);
  }

  /** Reads a lock's queue from names alone. Trust its grants, but {@link #read} before you wait. */
  public static LockQueue of(List<String> names) {
    return of(names, Set.of(), 0);
  }

  // ---- the rule ---------------------------------------------------------------------------------

  /** Returns the nearest entry that a request of this queue waits for, or null if it is granted. */
  public @Nullable QueueEntry blockerOf(QueueEntry request) {
    List<QueueEntry> earlier = before(request);
    boolean isPermit = request.type() == RequestType.PERMITS;
    if (isPermit && permitsOf(earlier) + request.permits() <= limit) {
      return null;
    }
    for (int i = earlier.size() - 1; i >= 0; i--) {
      if (waitsFor(request, earlier.get(i))) {
        return earlier.get(i);
      }
    }
    return isPermit ? request : null; // it asks for more than the limit
  }

  /** Returns the labels of the participants that have a rank. A higher rank has a later label. */
  public List<String> ranks() {
    return requests().stream().map(QueueEntry::label).filter(RequestNames::isRanked).toList();
  }

  /** Returns whether a participant with a higher rank waits behind this one. */
  boolean isOutranked(QueueEntry request) {
    return RequestNames.isRanked(request.label())
        && after(request).stream()
            .filter(it -> it.isRequest() && RequestNames.isRanked(it.label()))
            .anyMatch(it -> it.label().compareTo(request.label()) > 0);
  }

  /** Returns whether the request with this name is in the queue, and is granted. */
  public boolean grants(String name) {
    QueueEntry request = find(name);
    return request != null && blockerOf(request) == null;
  }

  /**
   * Returns the earliest entry that a blocked request for a lock waits for. {@link #inspect} has
   * checked that entry, whereas a nearer one may turn out to be persistent.
   */
  QueueEntry firstBlockerOf(QueueEntry request) {
    return before(request).stream().filter(it -> waitsFor(request, it)).findFirst().orElseThrow();
  }

  private boolean waitsFor(QueueEntry request, QueueEntry earlier) {
    RequestType type = request.type();
    if (type == RequestType.PERMITS || earlier.type() == RequestType.PERMITS) {
      return type == earlier.type();
    }
    if (request.number() == earlier.number() && haveOneOwner(request, earlier)) {
      return false;
    }
    return type.isOurs()
        ? !(type.reads() && earlier.type().reads())
        : visibility(earlier).isAwaitedBy(type);
  }

  /** A holder has placeholders, and a writer of Curator can also take the read lock. */
  private static boolean haveOneOwner(QueueEntry request, QueueEntry sameNumber) {
    return sameNumber.isRequest()
        ? request.type() == RequestType.CURATOR_READER
            && sameNumber.type() == RequestType.CURATOR_WRITER
        : sameNumber.placeholder() != Placeholder.BROKEN;
  }

  /**
   * Returns the requests that are granted. After the limit of a semaphore became smaller, some of
   * its holders can be missing.
   */
  public List<QueueEntry> holders() {
    List<QueueEntry> holders = new ArrayList<>();
    // If a request waits, so do all later ones of its type.
    Set<RequestType> waiting = EnumSet.noneOf(RequestType.class);
    for (QueueEntry entry : entries) {
      if (entry.isRequest() && !waiting.contains(entry.type())) {
        if (blockerOf(entry) == null) {
          holders.add(entry);
        } else {
          waiting.add(entry.type());
        }
      }
    }
    return holders;
  }

  /**
   * Returns how long a request waits for this blocker, however short its timeout is. A cached
   * holder may be idle, and releases the lock only when it sees another request.
   */
  public Duration minimumWaitFor(QueueEntry blocker) {
    boolean isCachedHolder =
        blocker.isRequest()
            && blocker.label().equals(RequestNames.CACHED_LOCK)
            && blockerOf(blocker) == null;
    return isCachedHolder ? TIME_TO_YIELD : Duration.ZERO;
  }

  // ---- the order --------------------------------------------------------------------------------

  /** Returns a number that the servers have assigned. An unknown name can have any number. */
  private static int origin(List<QueueEntry> entries) {
    int origin = 0;
    for (QueueEntry entry : entries) {
      if (entry.type() != RequestType.UNKNOWN) {
        return entry.number();
      }
      origin = entry.number();
    }
    return origin;
  }

  private static Comparator<QueueEntry> orderFrom(int origin) {
    return SequentialNames.orderAround(origin, QueueEntry::number)
        .thenComparing(QueueEntry::isRequest)
        // The nearest entry is awaited first, so a lock delay begins after the safe time.
        .thenComparing(entry -> entry.placeholder() == Placeholder.BROKEN)
        .thenComparing(entry -> entry.type().reads())
        .thenComparing(QueueEntry::name);
  }

  private int indexOf(QueueEntry entry) {
    return Collections.binarySearch(entries, entry, order);
  }

  /**
   * Returns the request with this name. Returns null if it or one of its aliases is missing,
   * because other libraries would then not wait for it.
   */
  public @Nullable QueueEntry find(String name) {
    QueueEntry entry = QueueEntry.parse(name);
    return entry != null && indexOf(entry) >= 0 && RequestNames.isComplete(name, names)
        ? entry
        : null;
  }

  List<QueueEntry> before(QueueEntry entry) {
    return entries.subList(0, indexOf(entry));
  }

  List<QueueEntry> after(QueueEntry entry) {
    return entries.subList(indexOf(entry) + 1, entries.size());
  }

  static long permitsOf(List<QueueEntry> entries) {
    return entries.stream().mapToLong(QueueEntry::permits).sum();
  }

  /** Returns the permits that are held or requested. */
  public long permits() {
    return permitsOf(entries);
  }

  /** Returns the holders and the waiters, in the order of their arrival. */
  public List<QueueEntry> requests() {
    return entries.stream().filter(QueueEntry::isRequest).toList();
  }

  /** Returns the placeholders whose holders have left. New requests wait until they expire. */
  public List<QueueEntry> placeholders() {
    Set<Integer> present = requests().stream().map(QueueEntry::number).collect(Collectors.toSet());
    return entries.stream().filter(entry -> !present.contains(entry.number())).toList();
  }

  /** Returns this queue with another limit for its semaphore. */
  public LockQueue withLimit(int another) {
    return new LockQueue(entries, names, another);
  }

  /** Returns this queue with a further entry and its aliases, to find the holders of the past. */
  public LockQueue with(QueueEntry entry) {
    if (indexOf(entry) >= 0) {
      return this;
    }
    Set<String> more = new HashSet<>(names);
    more.addAll(RequestNames.aliasesOf(entry.name()));
    return new LockQueue(Stream.concat(entries.stream(), Stream.of(entry)).toList(), more, limit);
  }

  /** Returns this queue with the entries of one group. */
  public LockQueue only(Group group) {
    return new LockQueue(entries.stream().filter(group::includes).toList(), names, limit);
  }

  /** Returns this queue without some entries. */
  public LockQueue without(Set<QueueEntry> gone) {
    return new LockQueue(entries.stream().filter(it -> !gone.contains(it)).toList(), names, limit);
  }

  // ---- reading a tree ---------------------------------------------------------------------------

  /** Reads the queue at a path from the servers. It is empty if the znode is missing. */
  public static CompletableFuture<LockQueue> read(QuorateClient client, String path) {
    return names(client, path, null)
        .thenCompose(names -> RemoteTree.read(client, tree -> inspect(tree, path, names)));
  }

  /**
   * Lists the children of a path, so that no earlier request is missing. The list is empty if the
   * znode is missing.
   *
   * <p>A writer that becomes a reader can move to an earlier page, so one pass can miss both its
   * names. It moves only once, so one of two passes finds it.
   *
   * @param numbers the entries that the caller needs; null for all
   */
  static CompletableFuture<List<String>> names(
      QuorateClient client, String path, @Nullable NumberRange numbers) {
    Supplier<CompletableFuture<Children>> pass =
        () ->
            numbers == null
                ? client.childrenAsync(path)
                : client.spi().childrenAsync(path, numbers);
    return Futures.orIfGone(
        pass.get()
            .thenCompose(
                first ->
                    first.atOneInstant()
                        ? CompletableFuture.completedFuture(first.names())
                        : pass.get()
                            .thenApply(second -> withWritersOf(first.names(), second.names()))),
        List.of());
  }

  /** Adds the writers of an earlier pass that may have become readers during the later one. */
  private static List<String> withWritersOf(List<String> earlier, List<String> later) {
    Set<String> names = new LinkedHashSet<>(later);
    for (String name : earlier) {
      QueueEntry entry = QueueEntry.parse(name);
      if (entry != null && entry.isRequest() && entry.type().canBecomeReader()) {
        names.add(name);
      }
    }
    return List.copyOf(names);
  }

  /** Reads the queue at a path. It is empty if the znode is missing. */
  public static LockQueue inspect(ZnodeReader tree, String path) {
    return inspect(tree, path, tree.children(path));
  }

  private static LockQueue inspect(ZnodeReader tree, String path, List<String> names) {
    LockQueue queue = of(names);
    if (queue.permits() > 0) {
      queue = queue.withLimit(limitAt(tree, path));
    }
    while (true) {
      Set<QueueEntry> persistent = persistentAmong(tree, path, queue.inDoubt());
      if (persistent.isEmpty()) {
        return queue;
      }
      queue = queue.without(persistent);
    }
  }

  /** Returns whether one of these children of the path keeps a lock request of Quorate waiting. */
  static boolean hasBlocker(ZnodeReader tree, String path, List<String> children, String request) {
    LockQueue part = of(Stream.concat(Stream.of(request), children.stream()).distinct().toList());
    QueueEntry own = Objects.requireNonNull(QueueEntry.parse(request));
    boolean found = false;
    for (QueueEntry earlier : part.before(own)) {
      if (part.waitsFor(own, earlier)) {
        ZnodeStat stat = tree.stat(ZnodePath.child(path, earlier.name()));
        // A request that has just left may have a replacement, but a nested lock has none.
        found |=
            stat == null ? earlier.isKnown() : !earlier.isRequest() || stat.ephemeralOwner() != 0;
      }
    }
    return found;
  }

  /** Returns the limit of a semaphore. A deleted one had at least one permit. */
  public static int limitAt(ZnodeReader tree, String path) {
    Znode directory = tree.get(path);
    StoredLimit stored =
        directory == null ? StoredLimit.of(1) : StoredLimit.parse(directory.data());
    return stored == null ? 0 : stored.limit();
  }

  /**
   * Returns the unknown names, and the requests on which the holders depend. So thousands of
   * waiters cost no reads.
   */
  private List<QueueEntry> inDoubt() {
    Set<QueueEntry> holders = new HashSet<>(holders());
    Set<RequestType> waiting = EnumSet.noneOf(RequestType.class);
    List<QueueEntry> doubtful = new ArrayList<>();
    for (QueueEntry each : requests()) {
      if (each.type() == RequestType.UNKNOWN
          || holders.contains(each)
          || waiting.add(each.type())) {
        doubtful.add(each);
      }
    }
    return doubtful;
  }

  /** Returns the entries that only look like requests. Permits count by their names alone. */
  static Set<QueueEntry> persistentAmong(ZnodeReader tree, String path, List<QueueEntry> entries) {
    Set<QueueEntry> persistent = new HashSet<>();
    for (QueueEntry entry : entries) {
      if (entry.isRequest() && entry.type() != RequestType.PERMITS) {
        ZnodeStat stat = tree.stat(ZnodePath.child(path, entry.name()));
        if (stat != null && stat.ephemeralOwner() == 0) {
          persistent.add(entry);
        }
      }
    }
    return persistent;
  }

  // ---- for tools --------------------------------------------------------------------------------

  /**
   * Returns whether a znode has a queue. A request of kazoo can follow any other name, so this
   * reads all names of a znode that has none.
   */
  public static boolean isAt(ZnodeReader tree, String path) {
    List<String> names = tree.page(path, "", NAMES_PER_PAGE);
    while (!names.isEmpty() && names.stream().noneMatch(LockQueue::isEntry)) {
      names = tree.page(path, names.get(names.size() - 1), NAMES_PER_PAGE);
    }
    return !names.isEmpty();
  }

  /** Returns whether a child with this name makes its parent a lock, semaphore or election. */
  public static boolean isEntry(String name) {
    QueueEntry entry = QueueEntry.parse(name);
    return entry != null && entry.isKnown();
  }

  /**
   * A time in which a placeholder keeps requests waiting.
   *
   * @param reason see {@link Placeholder#description}
   * @param untilMillis by the leader's wall clock; 0 if no waiter has started the lock delay yet
   */
  public record Pause(Placeholder kind, String znode, String reason, long untilMillis) {}

  /** Describes the {@link #placeholders}. */
  public List<Pause> pauses(ZnodeReader tree, String path) {
    List<Pause> pauses = new ArrayList<>();
    for (QueueEntry entry : placeholders()) {
      ZnodeStat stat = tree.stat(ZnodePath.child(path, entry.name()));
      Placeholder kind = entry.placeholder();
      if (stat != null && kind != null) {
        pauses.add(new Pause(kind, entry.name(), kind.description(), stat.expiresAtMillis()));
      }
    }
    return pauses;
  }

  /**
   * Returns the kind of the newest entry. A path with a participant is an election, except while a
   * lock keeps the participants waiting.
   */
  public Kind kind() {
    if (entries.stream().anyMatch(entry -> entry.kind() == Kind.ELECTION)) {
      return entries.get(0).type().mayLead() ? Kind.ELECTION : entries.get(0).kind();
    }
    return entries.isEmpty() ? Kind.LOCK : entries.get(entries.size() - 1).kind();
  }

  /** Returns why requests are unsafe beside the others, by their type; usually empty. */
  Map<RequestType, String> warningsByType() {
    List<QueueEntry> all = only(Group.LOCKS).requests();
    return Visibility.warnings(all.stream().map(this::visibility).toList());
  }

  /** Returns why requests are unsafe beside the others; usually empty. */
  public List<String> warnings() {
    for (QueueEntry entry : entries) {
      if (entry.isRequest() && !entry.type().isOurs()) {
        return List.copyOf(warningsByType().values());
      }
    }
    return List.of();
  }

  private Visibility visibility(QueueEntry entry) {
    return Visibility.of(entry, names::contains);
  }
}
