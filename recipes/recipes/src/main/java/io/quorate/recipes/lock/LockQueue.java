package io.quorate.recipes.lock;

import static io.quorate.recipes.lock.DistributedReadWriteLock.READ;
import static io.quorate.recipes.lock.DistributedReadWriteLock.WRITE;

import io.quorate.client.Znode;
import io.quorate.data.ZnodePath;
import io.quorate.recipes.Contender;
import io.quorate.recipes.LockHolder;
import io.quorate.recipes.LockRequest;
import io.quorate.recipes.ZnodeReader;
import io.quorate.recipes.internal.CachedRequests;
import io.quorate.recipes.internal.HeldMarker;
import io.quorate.recipes.internal.QueueView;
import io.quorate.recipes.internal.RecipePaths;
import io.quorate.recipes.internal.SequentialNames;
import io.quorate.recipes.lock.PermitQueue.StoredLimit;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The requests for the locks, semaphores and elections at one path, for tools such as the console.
 * Applications use {@code Quorate.requests}.
 *
 * <p>It also understands the znodes of Curator and kazoo. A tool can add and remove requests to
 * find the holders at another time. Not thread-safe.
 */
public final class LockQueue {
  /** After the loss of a holder, nobody gets the lock until this child has expired. */
  public static final String DELAY_MARKER = HeldMarker.NAME;

  /** Curator begins its names with this prefix, a UUID and a dash. */
  private static final String CURATOR = "_c_";

  private static final int CURATOR_CHARS = 40;
  private static final String CURATOR_READ = "__READ__";
  private static final String KAZOO_READ = "__rlock__";
  private static final int NAMES_TO_RECOGNIZE = 12;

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

  /** A set of names that compete with each other. A client ignores the names of other families. */
  public enum Family {
    /** The exclusive locks of Quorate, Curator and kazoo, and kazoo's read-write lock. */
    MUTEX(Kind.LOCK, LockQueue::mutexLabel),
    /** Quorate's read-write lock. */
    READ_WRITE(Kind.READ_WRITE_LOCK, DistributedReadWriteLock.LABELS),
    /** Curator's {@code InterProcessReadWriteLock}. */
    CURATOR_READ_WRITE(Kind.READ_WRITE_LOCK, curatorLabels(CURATOR_READ, "__WRIT__")),
    /** Quorate's semaphore. */
    SEMAPHORE(Kind.SEMAPHORE, PermitQueue::labelOf),
    /** Quorate's election. */
    ELECTION(Kind.ELECTION, QueueView.labels(RecipePaths.PARTICIPANT)),
    /** Curator's {@code LeaderLatch}. */
    CURATOR_ELECTION(Kind.ELECTION, curatorLabels("latch-"));

    private final Kind kind;

    @SuppressWarnings("ImmutableEnumChecker") // the functions have no state
    private final Function<String, @Nullable String> labelOf;

    Family(Kind kind, Function<String, @Nullable String> labelOf) {
      this.kind = kind;
      this.labelOf = labelOf;
    }

    /** Gives all readers our own label, so that the rule of our read-write lock applies. */
    private Request request(Contender found) {
      boolean reads = found.label().endsWith(CURATOR_READ) || found.label().endsWith(KAZOO_READ);
      return new Request(this, reads ? new Contender(found.name(), READ, found.number()) : found);
    }
  }

  /**
   * One request, as the name of its znode describes it.
   *
   * @param family the requests that it competes with
   * @param contender its name, label and sequence number
   */
  public record Request(Family family, Contender contender) {
    /**
     * Returns the request with this name, or null if such a znode is no request.
     *
     * @param name the name of a znode, without the path
     * @return the request, or null
     */
    public static @Nullable Request parse(String name) {
      // The console asks this for each change, and most names end in no number.
      if (!name.isEmpty() && Character.isDigit(name.charAt(name.length() - 1))) {
        for (Family family : Family.values()) {
          String label = family.labelOf.apply(name);
          Integer number = label == null ? null : SequentialNames.number(label, name);
          if (label != null && number != null) {
            return family.request(new Contender(name, label, number));
          }
        }
      }
      return null;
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
      return contender.label().equals(READ) ? Kind.READ_WRITE_LOCK : family.kind;
    }

    /**
     * Returns "read", "write", a number of permits, or an empty text.
     *
     * @return an empty text for an exclusive lock or an election
     */
    public String mode() {
      return switch (kind()) {
        case LOCK, ELECTION -> "";
        case READ_WRITE_LOCK -> contender.label().equals(READ) ? "read" : "write";
        case SEMAPHORE -> String.valueOf(PermitQueue.sum(List.of(contender)));
      };
    }

    /** Returns the text for {@link LockRequest#kind}. */
    private String description() {
      return switch (kind()) {
        case LOCK -> "lock";
        case ELECTION -> LockRequest.LEADERSHIP;
        case READ_WRITE_LOCK -> mode();
        case SEMAPHORE -> mode().equals("1") ? "1 permit" : mode() + " permits";
      };
    }
  }

  private final Map<Family, List<Contender>> queues = new EnumMap<>(Family.class);
  private final List<String> turns;
  private final int permits;
  private final long delayedUntilMillis;
  private Kind kind = Kind.LOCK;
  private boolean isDelayed;

  private LockQueue(ZnodeReader tree, String path) {
    List<String> names = tree.children(path);
    for (Family family : Family.values()) {
      for (Contender found : QueueView.of(names, "", family.labelOf).contenders()) {
        Request request = family.request(found);
        queueOf(family).add(request.contender);
        kind = request.kind();
      }
    }
    turns = Turn.waiting(tree, path, names);
    delayedUntilMillis = HeldMarker.delayedUntilMillis(tree, path, names);
    isDelayed = delayedUntilMillis != 0;
    // Without a limit, as after the deletion of a semaphore, at least one permit was available.
    Znode directory = tree.get(path);
    StoredLimit stored =
        directory == null ? StoredLimit.of(1) : StoredLimit.parse(directory.data());
    permits = stored == null ? 0 : stored.limit();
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
   * Returns whether a znode has requests. Reads only a few names, even if it has millions.
   *
   * @param tree the znodes to read
   * @param path any absolute path
   * @return true if a child has the name of a request
   */
  public static boolean isAt(ZnodeReader tree, String path) {
    Stream<String> names = tree.page(path, "", NAMES_TO_RECOGNIZE).stream();
    if (tree.childCount(path) > NAMES_TO_RECOGNIZE) {
      // Other children can come before the requests.
      Stream<String> firstPerPrefix =
          Stream.of(
                  CURATOR,
                  DistributedLock.PREFIX,
                  CachedRequests.PREFIX,
                  RecipePaths.PARTICIPANT,
                  PermitQueue.PREFIX,
                  READ,
                  WRITE)
              .flatMap(prefix -> tree.page(path, prefix, 1).stream());
      names = Stream.concat(names, firstPerPrefix);
    }
    return names.anyMatch(name -> Request.parse(name) != null);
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
                request.description(), holders.contains(request), LockHolder.of(znode)));
      }
    }
    for (String turn : queue.turns) {
      Znode znode = tree.get(turn);
      if (znode != null) {
        found.add(new LockRequest("lock", false, LockHolder.of(znode)));
      }
    }
    return List.copyOf(found);
  }

  /** The readers of kazoo's read-write lock share the queue of its mutex. */
  private static @Nullable String mutexLabel(String name) {
    int at = name.lastIndexOf(KAZOO_READ);
    return at < 0 ? DistributedLock.labelOf(name) : name.substring(0, at) + KAZOO_READ;
  }

  private static Function<String, @Nullable String> curatorLabels(String... labels) {
    Function<String, @Nullable String> labelOf = QueueView.labels(labels);
    return name -> {
      int at = name.startsWith(CURATOR) && name.length() > CURATOR_CHARS ? CURATOR_CHARS : 0;
      String label = labelOf.apply(name.substring(at));
      return label == null ? null : name.substring(0, at) + label;
    };
  }

  private List<Contender> queueOf(Family family) {
    return queues.computeIfAbsent(family, any -> new ArrayList<>());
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
    kind = request.kind();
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
   * Returns the kind of the request that was added last.
   *
   * @return {@link Kind#LOCK} if there was no request
   */
  public Kind kind() {
    return kind;
  }

  /**
   * Returns the number of holders and waiters, including the {@link #turns}.
   *
   * @return the number of requests
   */
  public int size() {
    return queues.values().stream().mapToInt(List::size).sum() + turns.size();
  }

  /**
   * Returns the paths of the requests that wait for a {@code LockPolicy}, oldest first.
   *
   * @return the absolute paths
   */
  public List<String> turns() {
    return turns;
  }

  /**
   * Returns the first requests in the order in which they came, one recipe after the other.
   *
   * @param count the largest number of requests
   * @return a new list
   */
  public List<Request> first(int count) {
    List<Request> first = new ArrayList<>();
    queues.forEach(
        (family, queue) ->
            queue.stream()
                .limit(count - first.size())
                .forEach(each -> first.add(new Request(family, each))));
    return first;
  }

  /**
   * Returns the requests that are granted. After the limit of a semaphore became smaller, some of
   * its holders can be missing.
   *
   * @return a new list
   */
  public List<Request> holders() {
    List<Request> holders = new ArrayList<>();
    queues.forEach(
        (family, queue) ->
            holders(family, queue).forEach(each -> holders.add(new Request(family, each))));
    return holders;
  }

  private List<Contender> holders(Family family, List<Contender> queue) {
    if (family == Family.SEMAPHORE) {
      return PermitQueue.within(queue, permits);
    }
    if (isDelayed && (family == Family.MUTEX || family == Family.ELECTION)) {
      return List.of();
    }
    int count = DistributedReadWriteLock.holders(queue).size();
    // A writer of Curator that also takes the read lock uses its number twice.
    boolean holdsBoth =
        family == Family.CURATOR_READ_WRITE
            && queue.size() > 1
            && queue.get(0).number() == queue.get(1).number();
    return queue.subList(0, holdsBoth ? 2 : count);
  }
}
