package io.quorate.recipes.queue;

import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.Envelope;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.lock.SequentialNames;
import io.quorate.recipes.queue.internal.QueueZnodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Knows the first items of each priority, and chooses the one to try next. It may know items that
 * other clients have taken; then the claim fails. Confined to the serial executor.
 */
final class ReadyReader {
  /** Names that are read at a time. */
  private static final int PAGE = 128;

  /** A page begins after this name: what sorts before the items is none. */
  private static final String BEFORE_ITEMS = "i";

  /** How far from the head an item is chosen at most when other clients want the head, too. */
  private static final int SPREAD_MAX = 64;

  /** How often the head is chosen even then, so that no item waits for luck. */
  private static final int HEAD_EVERY = 8;

  /** How often a lower priority is served, so that none starves. */
  private static final int LOWER_EVERY = 10;

  /** How long a busy consumer uses what was read. Later it may have to take other items first. */
  private static final Duration FRESH = Duration.ofMillis(100);

  /** An item that seems to be ready. */
  record Candidate(String path, int priority) {}

  /**
   * The known items of one priority.
   *
   * @param more whether there may be others after them
   */
  record Shelf(List<Candidate> items, boolean more) {}

  private final QueueCore core;

  /** Higher priorities first; none is empty. */
  private List<Shelf> shelves = List.of();

  /** Items that this queue object claims now. */
  private final Set<String> trying = new HashSet<>();

  private boolean stale = true;
  private long readNanos;
  private int spread = 1;
  private int choices;

  ReadyReader(QueueCore core) {
    this.core = core;
  }

  /** Whether {@link #fill} has to be called before {@link #next}. */
  boolean isStale() {
    return stale;
  }

  void outdate() {
    stale = true;
  }

  void outdateUnlessFresh() {
    stale |= shelves.isEmpty() || core.nanoTime() - readNanos > FRESH.toNanos();
  }

  /** A new item can be claimed without reading the names, if no other item is known. */
  void onCreated(String path) {
    if (stale || hasItems()) {
      stale = true;
      return;
    }
    String priority = ZnodePath.name(ZnodePath.parent(ZnodePath.parent(path)));
    Candidate created = new Candidate(path, Integer.parseInt(priority));
    shelves = new ArrayList<>(List.of(new Shelf(new ArrayList<>(List.of(created)), false)));
  }

  boolean hasItems() {
    return !shelves.isEmpty();
  }

  /** The item to try next; null if none is known. */
  @Nullable Candidate next() {
    if (stale || shelves.isEmpty()) {
      return null;
    }
    choices++;
    int lower = shelves.size() - 1;
    boolean serveLower = lower > 0 && choices % LOWER_EVERY == 0;
    Shelf shelf = shelves.get(serveLower ? 1 + choices / LOWER_EVERY % lower : 0);
    int among = choices % HEAD_EVERY == 0 ? 1 : Math.min(spread, shelf.items.size());
    int index = among == 1 ? 0 : Math.floorMod(core.client.spi().nextLong(), among);
    Candidate chosen = shelf.items.remove(index);
    if (shelf.items.isEmpty()) {
      shelves.remove(shelf);
      stale = shelf.more;
    }
    trying.add(chosen.path);
    return chosen;
  }

  /** The claim of an item has ended. */
  void tried(Candidate candidate, boolean conflict) {
    trying.remove(candidate.path);
    spread = conflict ? Math.min(SPREAD_MAX, spread * 2) : Math.max(1, spread - 1);
  }

  /** Reads the first items of each priority. Call {@link #outdate} if this fails. */
  CompletableFuture<Void> fill() {
    stale = false;
    readNanos = core.nanoTime();
    CompletableFuture<List<Shelf>> read =
        core.client
            .childrenAsync(core.path(QueueZnodes.READY))
            .thenComposeAsync(children -> read(children.names()), core.executor);
    return Futures.orIfGone(read, List.of())
        .thenAcceptAsync(found -> shelves = found, core.executor);
  }

  private CompletableFuture<List<Shelf>> read(List<String> priorities) {
    List<CompletableFuture<Shelf>> all = new ArrayList<>();
    for (int priority = Envelope.PRIORITY_MAX; priority >= 0; priority--) {
      if (priorities.contains(Integer.toString(priority))) {
        all.add(read(priority));
      }
    }
    return Futures.all(all)
        .thenApply(
            read ->
                new ArrayList<>(read.stream().filter(shelf -> !shelf.items.isEmpty()).toList()));
  }

  private CompletableFuture<Shelf> read(int priority) {
    return core.client
        .childrenAsync(core.ready(priority))
        .thenComposeAsync(
            children -> {
              List<String> folders = QueueZnodes.segments(children.names());
              folders.add(0, QueueZnodes.FRONT);
              return read(priority, folders);
            },
            core.executor);
  }

  /** Reads the first folder that has items. */
  private CompletableFuture<Shelf> read(int priority, List<String> folders) {
    if (folders.isEmpty()) {
      return CompletableFuture.completedFuture(new Shelf(new ArrayList<>(), false));
    }
    String folder = ZnodePath.child(core.ready(priority), folders.get(0));
    List<String> others = folders.subList(1, folders.size());
    return Futures.orIfGone(
            core.client.childrenPageAsync(folder, BEFORE_ITEMS, PAGE + trying.size()), null)
        .thenComposeAsync(
            page -> {
              List<Candidate> items = new ArrayList<>();
              for (String name : page == null ? List.<String>of() : page.names()) {
                String path = ZnodePath.child(folder, name);
                if (SequentialNames.number(QueueZnodes.ITEM, name) != null
                    && !trying.contains(path)) {
                  items.add(new Candidate(path, priority));
                }
              }
              if (page != null && !items.isEmpty()) {
                return CompletableFuture.completedFuture(
                    new Shelf(items, page.more() || !others.isEmpty()));
              }
              boolean isSegment = !folders.get(0).equals(QueueZnodes.FRONT);
              if (page != null && page.names().isEmpty() && isSegment && !others.isEmpty()) {
                // Never the last one, because the next segment gets the number after it. If this
                // fails, another client was faster.
                Futures.then(
                    core.client.deleteAsync(folder), core.executor, deleted -> {}, failure -> {});
              }
              return read(priority, others);
            },
            core.executor);
  }
}
