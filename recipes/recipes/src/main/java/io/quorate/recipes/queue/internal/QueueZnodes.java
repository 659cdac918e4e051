package io.quorate.recipes.queue.internal;

import io.quorate.client.Znode;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.Envelope;
import io.quorate.recipes.internal.ZnodeReader;
import io.quorate.recipes.internal.lock.SequentialNames;
import io.quorate.recipes.queue.QueueSizes;
import io.quorate.recipes.queue.ReadyItem;
import io.quorate.recipes.queue.WorkQueue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the znodes of a work queue, for tools such as the console. Applications use {@link
 * WorkQueue}, which gives the same answers.
 *
 * @param tree the znodes to read
 * @param root the path of the queue
 */
public record QueueZnodes(ZnodeReader tree, String root) {
  // docs/recipes/internals/queue.md explains these folders.
  public static final String READY = "ready";
  public static final String FRONT = "front";
  public static final String ROOM = "room";
  public static final String INFLIGHT = "inflight";
  public static final String CLAIMS = "claims";
  public static final String DELAYED = "delayed";
  public static final String TIMERS = "timers";
  public static final String DEAD = "dead";
  public static final String IDLE = "idle";
  public static final String KEEPERS = "keepers";

  /** Prefixes of segments and of their items. The server appends a number. */
  public static final String SEGMENT = "s-";

  public static final String ITEM = "i-";

  /** A queue has nine children. */
  private static final int NAMES_TO_RECOGNIZE = 12;

  /** Consumers delete the empty segments that they pass, so one page is usually enough. */
  private static final int SEGMENTS_PER_PAGE = 16;

  private static final int SEGMENTS_PER_PAGE_MAX = 1024;

  /** Consumers can take the first items during the read, so we read some more. */
  private static final int HEAD_ITEMS = 3;

  /** Matches each folder except that of the dead letters. */
  private static final Pattern BUSY_FOLDER =
      Pattern.compile(
          "/(%s)/"
              .formatted(
                  String.join("|", READY, INFLIGHT, CLAIMS, DELAYED, TIMERS, ROOM, IDLE, KEEPERS)));

  /**
   * An item in its znode.
   *
   * @param path of the znode
   * @param item its content. Data that is no item becomes the payload
   * @param reason of the last failure, or why the data is no item; empty if there is none
   */
  public record Entry(String path, ReadyItem item, String reason) {}

  /**
   * Returns whether the znode has the folders of a queue.
   *
   * @return false if the znode is missing or is no queue
   */
  public boolean exists() {
    return tree.page(root, "", NAMES_TO_RECOGNIZE).containsAll(List.of(READY, INFLIGHT));
  }

  /**
   * Returns whether a queue creates and deletes this znode in its normal work.
   *
   * @param tree the znodes to read
   * @param path any absolute path
   * @return false for dead letters and for znodes outside a queue
   */
  public static boolean isTraffic(ZnodeReader tree, String path) {
    Matcher folder = BUSY_FOLDER.matcher(path);
    return folder.find() && tree.stat(path.substring(0, folder.start() + 1) + INFLIGHT) != null;
  }

  /**
   * Returns the path of the queue of a dead letter, or null if no dead letter has such a path.
   *
   * @param path any absolute path
   * @return the path of the queue, or null
   */
  public static @Nullable String queueOfDeadLetter(String path) {
    return path.matches("/.+/" + DEAD + "/[^/]+") ? ZnodePath.parent(ZnodePath.parent(path)) : null;
  }

  /**
   * Counts the items.
   *
   * @return the number of items in each state
   */
  public QueueSizes sizes() {
    long ready = tree.descendants(folder(READY)) - tree.childCount(folder(READY));
    for (String priority : priorities().toList()) {
      ready -= tree.childCount(priority);
    }
    return new QueueSizes(
        Math.max(0, ready),
        tree.childCount(folder(INFLIGHT)),
        tree.childCount(folder(DELAYED)),
        tree.childCount(folder(DEAD)));
  }

  /**
   * Returns the ready item that has waited longest.
   *
   * @return the item, or empty if no item is ready
   */
  public Optional<Entry> oldest() {
    return priorities()
        .flatMap(
            priority ->
                Stream.concat(head(priority, Stream.of(FRONT)), head(priority, segments(priority))))
        .min(Comparator.comparingLong(entry -> entry.item().sinceMillis()));
  }

  /**
   * Returns the first dead letters in the order of their ids. The stream reads one at a time.
   *
   * @param max the largest number of dead letters
   * @return a lazy stream
   */
  public Stream<Entry> deadLetters(int max) {
    return paths(folder(DEAD), "", max).flatMap(this::entry);
  }

  /**
   * Returns the names of the segments of a priority. The stream reads one page at a time. The pages
   * grow, because a remote reader starts again after each one.
   */
  private Stream<String> segments(String priority) {
    return Stream.iterate(
            tree.page(priority, SEGMENT, SEGMENTS_PER_PAGE),
            page -> !page.isEmpty(),
            page ->
                tree.page(
                    priority,
                    page.get(page.size() - 1),
                    Math.min(2 * page.size(), SEGMENTS_PER_PAGE_MAX)))
        .flatMap(page -> segments(page).stream());
  }

  /** Returns the first item in some folders of a priority, if there is one. */
  private Stream<Entry> head(String priority, Stream<String> folders) {
    return folders
        .flatMap(name -> paths(ZnodePath.child(priority, name), ITEM, HEAD_ITEMS))
        .limit(2 * HEAD_ITEMS)
        .flatMap(this::entry)
        .findFirst()
        .stream();
  }

  private Stream<Entry> entry(String path) {
    Znode znode = tree.get(path);
    if (znode == null) {
      return Stream.empty();
    }
    Envelope data = envelope(ZnodePath.name(path), znode);
    long since = znode.stat().ctimeMillis();
    ReadyItem item =
        new ReadyItem(data.id(), data.priority(), data.attempts(), since, data.payload());
    return Stream.of(new Entry(path, item, Envelope.shortened(data.reason())));
  }

  public static Envelope envelope(String id, Znode znode) {
    try {
      return Envelope.decode(Envelope.bytes(znode));
    } catch (IllegalArgumentException e) {
      return new Envelope(id, 0, false, 0, String.valueOf(e.getMessage()), Envelope.bytes(znode));
    }
  }

  private Stream<String> priorities() {
    return IntStream.rangeClosed(0, Envelope.PRIORITY_MAX)
        .mapToObj(priority -> folder(READY) + "/" + priority);
  }

  private Stream<String> paths(String parent, String afterName, int max) {
    return tree.page(parent, afterName, max).stream().map(name -> ZnodePath.child(parent, name));
  }

  private String folder(String name) {
    return ZnodePath.child(root, name);
  }

  /** The segments among the folders of a priority, in the order of their numbers. */
  public static List<String> segments(List<String> names) {
    List<String> segments = new ArrayList<>(names);
    segments.removeIf(name -> SequentialNames.number(SEGMENT, name) == null);
    // A hundred items each: their numbers never wrap around, so the names are in the same order.
    Collections.sort(segments);
    return segments;
  }
}
