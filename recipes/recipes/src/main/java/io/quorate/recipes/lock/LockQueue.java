package io.quorate.recipes.lock;

import io.quorate.client.Znode;
import io.quorate.data.ZnodePath;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.Contender;
import io.quorate.recipes.LockHolder;
import io.quorate.recipes.LockRequest;
import io.quorate.recipes.ZnodeReader;
import io.quorate.recipes.internal.HeldMarker;
import io.quorate.recipes.internal.QueueView;
import io.quorate.recipes.internal.RequestNames;
import io.quorate.recipes.internal.RequestType;
import io.quorate.recipes.internal.SequentialNames;
import io.quorate.recipes.internal.Visibility;
import io.quorate.recipes.lock.PermitQueue.StoredLimit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The requests for the locks, semaphores and elections at one path, for tools such as the console.
 * Applications use {@code Quorate.requests}.
 *
 * <p>It also understands the znodes of Curator, kazoo and go-zookeeper, and knows which of them
 * wait for each other. A tool can add and remove requests to find the holders at another time. Not
 * thread-safe.
 */
public final class LockQueue {
  /** After the loss of a holder, nobody gets the lock until this child has expired. */
  public static final String DELAY_MARKER = HeldMarker.NAME;

  private static final int NAMES_PER_PAGE = 1_000;

  /** The recipe that a request belongs to. */
  public enum Kind {
    /** An exclusive lock. */
    LOCK,
    /** A lock with many readers or one writer. */
    READ_WRITE_LOCK,
    /** A limited number of permits. */
    SEMAPHORE,
    /** A leader election. */
    ELECTION
  }

  /** A group of recipes with similar names. All groups except semaphores share one queue. */
  public enum Family {
    /** The exclusive locks of Quorate, Curator, kazoo and go-zookeeper, and kazoo's read lock. */
    MUTEX(Kind.LOCK),
    /** Quorate's read-write lock. */
    READ_WRITE(Kind.READ_WRITE_LOCK),
    /** Curator's {@code InterProcessReadWriteLock}. */
    CURATOR_READ_WRITE(Kind.READ_WRITE_LOCK),
    /** Quorate's semaphore. */
    SEMAPHORE(Kind.SEMAPHORE),
    /** Quorate's election. */
    ELECTION(Kind.ELECTION),
    /** Curator's {@code LeaderLatch}. */
    CURATOR_ELECTION(Kind.ELECTION),
    /** Any other sequential znode. */
    UNKNOWN(Kind.LOCK);

    private final Kind kind;

    Family(Kind kind) {
      this.kind = kind;
    }

    private static Family of(String label) {
      if (PermitQueue.labelOf(label) != null) {
        return SEMAPHORE;
      }
      return switch (RequestType.of(label)) {
        case LOCK, CURATOR_MUTEX, KAZOO_LOCK, KAZOO_READER, GO_LOCK -> MUTEX;
        case READER, WRITER -> READ_WRITE;
        case CURATOR_READER, CURATOR_WRITER -> CURATOR_READ_WRITE;
        case ELECTION -> ELECTION;
        case CURATOR_LATCH -> CURATOR_ELECTION;
        case UNKNOWN -> RequestType.isKnown(label) ? MUTEX : UNKNOWN;
      };
    }
  }

  /**
   * One request, as the name of its znode describes it.
   *
   * @param family the group of its recipe
   * @param contender its name, label and sequence number
   */
  public record Request(Family family, Contender contender) {
    /**
     * Returns the request with this name, or null if no known recipe uses such a name.
     *
     * @param name the name of a znode, without the path
     * @return the request, or null
     */
    public static @Nullable Request parse(String name) {
      Request request = parseAny(name);
      return request == null || request.family == Family.UNKNOWN ? null : request;
    }

    /**
     * Like {@link #parse}, but also accepts a sequential znode of an unknown library.
     *
     * @param name the name of a znode in a queue, without the path
     * @return the request, or null
     */
    public static @Nullable Request parseAny(String name) {
      String label =
          name.startsWith(RequestNames.PERMITS)
              ? PermitQueue.labelOf(name)
              : RequestNames.labelOf(name);
      Integer number = label == null ? null : SequentialNames.number(label, name);
      return label == null || number == null ? null : of(new Contender(name, label, number));
    }

    private static Request of(Contender contender) {
      return new Request(Family.of(contender.label()), contender);
    }

    /**
     * Returns the library that made it.
     *
     * @return a value of {@link LockRequest#library}
     */
    public String library() {
      return family == Family.SEMAPHORE
          ? LockRequest.QUORATE
          : RequestType.of(contender.label()).library();
    }

    /**
     * Returns the name of its znode.
     *
     * @return the name, without the path
     */
    public String name() {
      return contender.name();
    }

    /**
     * Returns the recipe that it belongs to.
     *
     * @return the kind of the recipe
     */
    public Kind kind() {
      return RequestNames.reads(contender) ? Kind.READ_WRITE_LOCK : family.kind;
    }

    /**
     * Returns "read", "write", a number of permits, or an empty text.
     *
     * @return an empty text for an exclusive lock or an election
     */
    public String mode() {
      return switch (kind()) {
        case LOCK, ELECTION -> "";
        case READ_WRITE_LOCK -> RequestNames.reads(contender) ? "read" : "write";
        case SEMAPHORE -> String.valueOf(PermitQueue.sum(List.of(contender)));
      };
    }

    /**
     * Returns what it asks for.
     *
     * @return a value of {@link LockRequest#kind}
     */
    public String description() {
      return switch (kind()) {
        case LOCK -> "lock";
        case ELECTION -> LockRequest.LEADERSHIP;
        case READ_WRITE_LOCK -> mode();
        case SEMAPHORE -> mode().equals("1") ? "1 permit" : mode() + " permits";
      };
    }
  }

  /** The requests for locks and for leadership. */
  private final List<Contender> exclusive = new ArrayList<>();

  private final List<Contender> forPermits = new ArrayList<>();

  /** Has an entry for each name that is or was in {@link #exclusive}. */
  private final Map<String, Visibility> visibilities = new HashMap<>();

  private final Set<Visibility> distinctVisibilities = new LinkedHashSet<>();
  private final Map<Visibility, String> warnings;
  private final int permits;
  private final long delayedUntilMillis;
  private Kind kind = Kind.LOCK;
  private boolean isDelayed;

  private LockQueue(ZnodeReader tree, String path) {
    List<String> names = tree.children(path);
    forPermits.addAll(QueueView.of(names, "", PermitQueue::labelOf).contenders());
    QueueView queue = QueueView.of(names, "", RequestNames::labelOf);
    if (areRequests(tree, path, queue.contenders())) {
      Set<String> aliases = new HashSet<>(queue.others());
      for (Contender found : queue.contenders()) {
        exclusive.add(found);
        note(Request.of(found), aliases::contains);
      }
    }
    forPermits.forEach(found -> note(Request.of(found), alias -> false));
    warnings = Visibility.warnings(distinctVisibilities);
    delayedUntilMillis = HeldMarker.delayedUntilMillis(tree, path, names);
    isDelayed = delayedUntilMillis != 0;
    // Without a limit, as after the deletion of a semaphore, at least one permit was available.
    Znode directory = tree.get(path);
    StoredLimit stored =
        directory == null ? StoredLimit.of(1) : StoredLimit.parse(directory.data());
    permits = stored == null ? 0 : stored.limit();
  }

  /** Tells a queue of an unknown library from other sequential znodes, such as stored items. */
  private static boolean areRequests(ZnodeReader tree, String path, List<Contender> found) {
    if (found.isEmpty() || found.stream().anyMatch(each -> RequestType.isKnown(each.label()))) {
      return true;
    }
    ZnodeStat first = tree.stat(ZnodePath.child(path, found.get(0).name()));
    return first != null && first.ephemeralOwner() != 0;
  }

  private void note(Request request, Predicate<String> exists) {
    if (request.family != Family.SEMAPHORE) {
      Visibility visibility = Visibility.of(request.contender, exists);
      visibilities.put(request.name(), visibility);
      distinctVisibilities.add(visibility);
    }
    if (kind != Kind.ELECTION) {
      kind = request.kind();
    }
  }

  /**
   * Returns whether a znode is an alias. Each request for a lock or for leadership has a few, which
   * make other libraries wait for it.
   *
   * @param name the name of a znode, without the path
   * @return true for an alias
   */
  public static boolean isAlias(String name) {
    return RequestNames.isAlias(name);
  }

  /**
   * Reads the requests at {@code path}. There are none if the znode is missing.
   *
   * @param tree the znodes to read
   * @param path the path of the lock, semaphore or election
   * @return a copy that does not follow later changes
   */
  public static LockQueue inspect(ZnodeReader tree, String path) {
    return new LockQueue(tree, path);
  }

  /**
   * Returns whether a znode has requests. A request of kazoo can follow any other name, so this
   * reads all names of a znode that has none.
   *
   * @param tree the znodes to read
   * @param path any absolute path
   * @return true if a child has the name of a request
   */
  public static boolean isAt(ZnodeReader tree, String path) {
    List<String> names = tree.page(path, "", NAMES_PER_PAGE);
    while (!names.isEmpty() && names.stream().noneMatch(LockQueue::isRequest)) {
      names = tree.page(path, names.get(names.size() - 1), NAMES_PER_PAGE);
    }
    return !names.isEmpty();
  }

  /**
   * Returns whether a child with this name makes its parent a lock, a semaphore or an election.
   *
   * @param name the name of a znode, without the path
   * @return true for the name of a request of any known library
   */
  public static boolean isRequest(String name) {
    return Request.parse(name) != null;
  }

  /**
   * Reads the requests at {@code path} with their clients. Leaves out clients that have left.
   *
   * @param tree the znodes to read
   * @param path the path of the lock, semaphore or election
   * @return an unmodifiable list in the order of the queue
   */
  public static List<LockRequest> describe(ZnodeReader tree, String path) {
    LockQueue queue = inspect(tree, path);
    Set<Request> holders = Set.copyOf(queue.holders());
    List<LockRequest> found = new ArrayList<>();
    for (Request request : queue.first(Integer.MAX_VALUE)) {
      Znode znode = tree.get(ZnodePath.child(path, request.name()));
      if (znode != null) {
        found.add(
            new LockRequest(
                request.description(),
                holders.contains(request),
                LockHolder.of(znode),
                request.library(),
                queue.warning(request)));
      }
    }
    return List.copyOf(found);
  }

  /**
   * Returns the persistent znodes in the queue at {@code path}. Each later request waits for them,
   * and no end of a session removes them.
   *
   * @param tree the znodes to read
   * @param path the path of the lock or election
   * @param max how many znodes at the head of the queue to examine
   * @return the absolute paths, in the order of the queue
   */
  public static List<String> blockers(ZnodeReader tree, String path, int max) {
    return QueueView.of(tree.children(path), "", RequestNames::labelOf).contenders().stream()
        .limit(max)
        .map(contender -> ZnodePath.child(path, contender.name()))
        .filter(
            child -> {
              ZnodeStat stat = tree.stat(child);
              return stat != null && stat.ephemeralOwner() == 0;
            })
        .toList();
  }

  /**
   * Returns why a request was unsafe beside the others when the queue was read.
   *
   * @param request one of the requests that were read
   * @return a value of {@link LockRequest#warning}; usually empty
   */
  public String warning(Request request) {
    return warnings.getOrDefault(visibilities.get(request.name()), "");
  }

  /**
   * Returns the {@linkplain #warning warnings} of all requests.
   *
   * @return each text once; usually none
   */
  public List<String> warnings() {
    return warnings.values().stream().distinct().toList();
  }

  private List<Contender> queueOf(Family family) {
    return family == Family.SEMAPHORE ? forPermits : exclusive;
  }

  /**
   * Puts a request at the place that its number gives it, unless it is there already.
   *
   * @param request the request to add to this copy
   */
  public void add(Request request) {
    List<Contender> queue = queueOf(request.family);
    int at = 0;
    while (at < queue.size()
        && !SequentialNames.isBefore(request.contender.number(), queue.get(at).number())) {
      if (queue.get(at++).equals(request.contender)) {
        return;
      }
    }
    queue.add(at, request.contender);
    note(request, alias -> true);
  }

  /**
   * Removes a request, if it is there.
   *
   * @param request the request to remove from this copy
   */
  public void remove(Request request) {
    List<Contender> queue = queueOf(request.family);
    int at = queue.lastIndexOf(request.contender); // usually the newest one
    if (at >= 0) {
      queue.remove(at);
    }
  }

  /**
   * Sets whether a lock delay keeps the first request waiting.
   *
   * @param delayed true while the {@link #DELAY_MARKER} exists
   */
  public void setDelayed(boolean delayed) {
    isDelayed = delayed;
  }

  /**
   * Returns the end of the lock delay that was read, by the leader's wall clock; 0 for none.
   *
   * @return milliseconds since the epoch, or 0
   */
  public long delayedUntilMillis() {
    return delayedUntilMillis;
  }

  /**
   * Returns the kind of the request that was added last. A path with a participant is an election,
   * except while a lock keeps the participants waiting.
   *
   * @return {@link Kind#LOCK} if there was no request
   */
  public Kind kind() {
    boolean isLocked =
        kind == Kind.ELECTION
            && !exclusive.isEmpty()
            && !RequestType.of(exclusive.get(0).label()).mayLead();
    return isLocked ? Request.of(exclusive.get(0)).kind() : kind;
  }

  /**
   * Returns the number of holders and waiters.
   *
   * @return the number of requests
   */
  public int size() {
    return exclusive.size() + forPermits.size();
  }

  /**
   * Returns the first requests in the order in which they came. Requests for permits come last.
   *
   * @param count the largest number of requests
   * @return a new list
   */
  public List<Request> first(int count) {
    return Stream.concat(exclusive.stream(), forPermits.stream())
        .limit(count)
        .map(Request::of)
        .collect(Collectors.toCollection(ArrayList::new));
  }

  /**
   * Returns the requests that are granted, each by the rules of its own library. After the limit of
   * a semaphore became smaller, some of its holders can be missing.
   *
   * @return a new list
   */
  public List<Request> holders() {
    List<Request> holders = new ArrayList<>();
    Set<Visibility> unblocked = new HashSet<>(distinctVisibilities);
    Contender granted = null;
    for (Contender each : exclusive) {
      // A writer of Curator that also takes the read lock uses its number twice.
      boolean holdsBoth = granted != null && granted.number() == each.number();
      if (unblocked.isEmpty() && !holdsBoth) {
        break;
      }
      Visibility visibility = Objects.requireNonNull(visibilities.get(each.name()));
      RequestType type = visibility.type();
      boolean pauses = isDelayed && (type == RequestType.LOCK || type == RequestType.ELECTION);
      if (holdsBoth || (unblocked.contains(visibility) && !pauses)) {
        holders.add(Request.of(each));
        granted = each;
      }
      unblocked.removeIf(later -> later.waitsFor(visibility));
    }
    PermitQueue.within(forPermits, permits).forEach(each -> holders.add(Request.of(each)));
    return holders;
  }
}
