package io.quorate.recipes.queue.internal;

import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.UnreadableRecordException;
import io.quorate.recipes.internal.znodes.ZnodeReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads a queue for people. Other clients can change it between two reads. */
public final class QueueReader {
  /** A status reads at most so many names of each kind. */
  public static final int COUNTED_MAX = 10_000;

  /** A backlog needs attention if its oldest item has been due for longer. */
  public static final Duration OLD_BACKLOG = Duration.ofMinutes(10);

  private static final int SAMPLE = 256;
  private static final int DEAD_NAMES_MAX = 1_000;

  /** The paths of the folders of a queue, relative to its root. */
  private static final List<String> FOLDERS = new QueueLayout("").folders();

  private static final Pattern TRAFFIC =
      Pattern.compile(
          "/(?:held|items/(?:ready|behind|dead))/[^/@]*+@\\d{13}-[^/]*+$"
              + "|/(?:keys|ids|returns|idle)/[0-9a-f]{19,32}$");

  private final ZnodeReader tree;
  private final QueueLayout layout;

  public QueueReader(ZnodeReader tree, String root) {
    this.tree = tree;
    layout = new QueueLayout(root);
  }

  /** Returns whether a znode is the root of a queue, perhaps of one with a {@link #problem}. */
  public static boolean isAt(ZnodeReader tree, String path) {
    return !path.equals(ZnodePath.ROOT)
        && tree.stat(ZnodePath.child(path, QueueLayout.FORMAT)) != null;
  }

  /** Returns whether a znode is a folder of a queue. A search for recipes must not enter it. */
  public static boolean isFolder(ZnodeReader tree, String path) {
    for (String folder : FOLDERS) {
      int rootChars = path.length() - folder.length();
      if (rootChars > 0 && path.endsWith(folder) && isAt(tree, path.substring(0, rootChars))) {
        return true;
      }
    }
    return false;
  }

  /** Takes the children of any znode, and leaves out the folders if that znode is a queue. */
  public static List<String> withoutFolders(List<String> children) {
    return children.contains(QueueLayout.FORMAT)
        ? children.stream().filter(name -> !FOLDERS.contains("/" + name)).toList()
        : children;
  }

  /** Returns whether a path looks like one of the znodes that come and go with each item. */
  public static boolean isTraffic(String path) {
    return TRAFFIC.matcher(path).find();
  }

  /**
   * The facts about a queue whose cost does not depend on its size.
   *
   * @param waiting the items that are ready, delayed or behind their key
   * @param blockedKeys the dead letters with a key, among the first 1,000
   * @param dueMillis when the oldest item became due, or when the next one will; {@link
   *     Long#MAX_VALUE} if there is none. An item behind a delayed or dead one does not count
   * @param changes differs after each move of an item
   */
  public record Glance(
      long waiting,
      long behindKey,
      long inFlight,
      long dead,
      long blockedKeys,
      int consumers,
      boolean isPaused,
      long dueMillis,
      long changes) {

    /** Returns how long the oldest item has been due. A paused queue has no backlog. */
    public long backlogMillis(long nowMillis) {
      return isPaused ? 0 : Math.max(0, nowMillis - dueMillis);
    }
  }

  /**
   * The numbers of a queue.
   *
   * @param ready the items that a consumer can take now
   * @param behindKey the items that wait for an earlier item of their key
   * @param delayed the items whose time has not come
   * @param isDelayedCut whether more items are delayed, which then count as ready
   * @param blockedKeys the dead letters with a key, among the first 1,000
   * @param ageMillis how long the oldest item has been due; 0 if none is
   * @param deliveries grows by one with each delivery, and wraps at 2^31. Two samples give a rate
   */
  public record Status(
      long ready,
      long behindKey,
      long delayed,
      boolean isDelayedCut,
      long inFlight,
      long dead,
      long blockedKeys,
      int consumers,
      boolean isPaused,
      long ageMillis,
      int deliveries) {

    public boolean hasOldBacklog() {
      return !isPaused && ageMillis > OLD_BACKLOG.toMillis();
    }

    /** Returns the number of deliveries since an earlier status. */
    public int deliveriesSince(Status earlier) {
      return (deliveries - earlier.deliveries) & Integer.MAX_VALUE;
    }
  }

  /**
   * A waiting or dead item.
   *
   * @param name the name of its znode
   * @param sinceMillis when it became due or dead
   * @param cause why it has last come back; empty if it never has
   */
  public record Entry(
      String name,
      String id,
      @Nullable String key,
      int priority,
      int attempts,
      long putMillis,
      long sinceMillis,
      String cause,
      byte[] payload) {}

  /** A registered consumer, with the name of its client. */
  public record Registered(String id, String clientName, long sessionId, long sinceMillis) {}

  /** The znode with the version of a queue. */
  record Format(String path, Znode znode) {
    void requireSupported() {
      QueueLayout.STORED.requireSupported(path, text(znode).strip());
    }
  }

  private static String text(@Nullable Znode znode) {
    byte[] data = znode == null ? null : znode.data();
    return data == null ? "" : new String(data, StandardCharsets.UTF_8);
  }

  /**
   * Returns whether the path is a queue.
   *
   * @throws UnreadableRecordException if a newer library has made it
   */
  public boolean exists() {
    Znode format = tree.getIfSmall(layout.format, SAMPLE);
    if (format != null) {
      new Format(layout.format, format).requireSupported();
    }
    return format != null;
  }

  /** Returns why this library cannot read the queue; empty if it can. */
  public String problem() {
    try {
      var unused = exists();
      return "";
    } catch (UnreadableRecordException e) {
      return String.valueOf(e.getMessage());
    }
  }

  /** Returns the number of items that are ready, delayed or behind their key. */
  public long waitingCount() {
    return (long) tree.childCount(layout.ready) + tree.childCount(layout.behind);
  }

  boolean isPaused() {
    return tree.stat(layout.paused) != null;
  }

  public long deadCount() {
    return tree.childCount(layout.dead);
  }

  /**
   * @param nowMillis the time of the servers
   */
  public Glance glance(long nowMillis) {
    return new Glance(
        waitingCount(),
        tree.childCount(layout.behind),
        tree.childCount(layout.held),
        deadCount(),
        blockingNames().count(),
        tree.childCount(layout.consumers),
        isPaused(),
        oldestTickets(nowMillis)
            .mapToLong(Ticket::dueMillis)
            .filter(millis -> millis > 0) // a foreign znode has no time
            .min()
            .orElse(Long.MAX_VALUE),
        Stream.of(layout.ready, layout.behind, layout.held, layout.dead)
            .map(tree::stat)
            .mapToLong(stat -> stat == null ? 0 : stat.cversion())
            .sum());
  }

  /** Returns a sample of the items that wait for a consumer, with the first one of each lane. */
  private Stream<Ticket> oldestTickets(long nowMillis) {
    List<Ticket> tickets = new ArrayList<>(heads().stream().map(Ticket::of).toList());
    boolean hasBehind = tree.childCount(layout.behind) > 0;
    boolean hasConsumer = tree.childCount(layout.consumers) > 0;
    List<Ticket> held =
        hasBehind || !hasConsumer
            ? tree.page(layout.held, "", SAMPLE).stream()
                .map(QueueLayout::ticketAfterPrefix)
                .toList()
            : List.of();
    if (!hasConsumer) {
      tickets.addAll(held); // only a consumer can return the items of a dead one
    }
    if (hasBehind) {
      // The first item of a key is dated anew, so the one behind it shows the age of a backlog.
      Stream.concat(held.stream(), dueNames(nowMillis, SAMPLE).stream().map(Ticket::of))
          .flatMap(ticket -> Stream.ofNullable(ticket.key()))
          .map(QueueLayout::prefix)
          .flatMap(key -> names(layout.behind, key, key, 1))
          .forEach(name -> tickets.add(QueueLayout.ticketBehind(name)));
    }
    return tickets.stream();
  }

  /**
   * @param nowMillis the time of the servers
   * @param countedMax how many delayed items to count at most
   */
  public Status status(long nowMillis, int countedMax) {
    Glance queue = glance(nowMillis);
    long inLanes = queue.waiting() - queue.behindKey();
    long delayed = 0;
    for (String lane : lanes()) {
      String later = lane + Ticket.time(nowMillis + 1);
      delayed += names(layout.ready, later, lane, countedMax - delayed).count();
    }
    boolean isCut = delayed >= countedMax;
    if (isCut) {
      int due = dueNames(nowMillis, countedMax).size();
      isCut = due >= countedMax;
      delayed = isCut ? delayed : inLanes - due;
    }
    ZnodeStat held = tree.stat(layout.held);
    return new Status(
        Math.max(0, inLanes - delayed),
        queue.behindKey(),
        delayed,
        isCut,
        queue.inFlight(),
        queue.dead(),
        queue.blockedKeys(),
        queue.consumers(),
        queue.isPaused(),
        Math.max(0, nowMillis - queue.dueMillis()),
        held == null ? 0 : (held.cversion() + held.numChildren()) >>> 1);
  }

  /** Returns the first names of the items that a consumer can take. */
  private List<String> dueNames(long nowMillis, int max) {
    List<String> due = new ArrayList<>();
    for (String lane : lanes()) {
      String later = lane + Ticket.time(nowMillis + 1);
      names(layout.ready, lane, name -> name.compareTo(later) < 0, max - due.size())
          .forEach(due::add);
    }
    return due;
  }

  /** Returns the lanes that have an item. */
  private List<String> lanes() {
    return heads().stream().map(head -> head.substring(0, head.indexOf('@') + 1)).toList();
  }

  /** Returns the first item of each lane. */
  private List<String> heads() {
    if (tree.childCount(layout.ready) == 0) {
      return List.of();
    }
    return Stream.concat(Lanes.IN_ORDER.stream(), Stream.of(Ticket.SUSPECTS))
        .flatMap(lane -> names(layout.ready, lane, lane, 1))
        .filter(name -> name.indexOf('@') > 0)
        .toList();
  }

  /** Returns the names with a prefix that follow a name. */
  private Stream<String> names(String folder, String after, String prefix, long max) {
    return names(folder, after, name -> name.startsWith(prefix), max);
  }

  /** Returns the names that follow a name, as long as they fit. The first page is small. */
  private Stream<String> names(String folder, String after, Predicate<String> fits, long max) {
    List<List<String>> pages = new ArrayList<>();
    long left = max;
    String last = after;
    for (int size = SAMPLE; left > 0; size = QuorateClient.PAGE_MAX) {
      List<String> page = tree.page(folder, last, (int) Math.min(size, left));
      pages.add(page);
      if (page.isEmpty() || !fits.test(page.get(page.size() - 1))) {
        break;
      }
      last = page.get(page.size() - 1);
      left -= page.size();
    }
    return pages.stream().flatMap(List::stream).filter(fits);
  }

  /** Returns the ready item that has been due for the longest time. */
  public Optional<Entry> oldest(long nowMillis) {
    return heads().stream()
        .filter(name -> Ticket.of(name).dueMillis() <= nowMillis)
        .min(Comparator.comparingLong(name -> Ticket.of(name).dueMillis()))
        .flatMap(name -> entry(layout.ready, name, Ticket.of(name)));
  }

  /**
   * Returns a page of dead letters.
   *
   * @param afterName the {@link Entry#name} of the last one of the previous page, or empty
   */
  public List<Entry> deadLetters(String afterName, int max) {
    return deadNames(afterName, max).stream().flatMap(name -> dead(name).stream()).toList();
  }

  /** As {@link #deadLetters}, for callers that read the payloads one by one with {@link #dead}. */
  public List<String> deadNames(String afterName, int max) {
    return names(layout.dead, afterName, "", max).toList();
  }

  private Stream<String> blockingNames() {
    return deadNames("", deadCount() == 0 ? 0 : DEAD_NAMES_MAX).stream()
        .filter(name -> QueueLayout.ticketAfterPrefix(name).key() != null);
  }

  /** Returns some of the dead letters that have a key. */
  List<Entry> blockingLetters(int max) {
    return blockingNames().limit(max).flatMap(name -> dead(name).stream()).toList();
  }

  /** Returns the dead letter with the id that its put has returned. */
  public Optional<Entry> deadLetter(String id) {
    return deadName(id).flatMap(this::dead);
  }

  Optional<String> deadName(String id) {
    return Stream.of(Ticket.token(id), id)
        .filter(it -> it.length() <= Ticket.TOKEN_CHARS)
        .map(QueueLayout::prefix)
        .flatMap(prefix -> names(layout.dead, prefix, prefix, 1))
        .findFirst();
  }

  /** Returns the dead letter with one of the {@link #deadNames}. */
  public Optional<Entry> dead(String name) {
    return entry(layout.dead, name, QueueLayout.ticketAfterPrefix(name));
  }

  private Optional<Entry> entry(String folder, String name, Ticket ticket) {
    Znode returned = ticket.hasReturned() ? tree.get(layout.returnOf(ticket.serial())) : null;
    return Optional.ofNullable(tree.get(folder + "/" + name))
        .map(
            znode -> {
              Envelope envelope = Envelope.forDisplay(znode.data());
              return new Entry(
                  name,
                  Objects.requireNonNullElse(envelope.id(), ticket.serial()),
                  envelope.key(),
                  ticket.priority(),
                  ticket.usedAttempts(),
                  znode.stat().ctimeMillis(),
                  folder.equals(layout.dead) ? znode.stat().mtimeMillis() : ticket.dueMillis(),
                  text(returned),
                  envelope.payload());
            });
  }

  public List<Registered> consumers(int max) {
    tree.prefetch(layout.consumers, max);
    List<Registered> found = new ArrayList<>();
    for (String id : tree.page(layout.consumers, "", max)) {
      Znode znode = tree.getIfSmall(layout.consumers + "/" + id, 4 << 10);
      if (znode != null) {
        ZnodeStat stat = znode.stat();
        found.add(new Registered(id, text(znode), stat.ephemeralOwner(), stat.ctimeMillis()));
      }
    }
    return found;
  }
}
