package io.quorate.recipes.internal.follow;

import io.quorate.client.ChildrenData;
import io.quorate.client.ClientClosedException;
import io.quorate.client.NoNodeException;
import io.quorate.client.Op;
import io.quorate.client.OperationException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Subscription;
import io.quorate.client.UnavailableException;
import io.quorate.client.Watch;
import io.quorate.client.WatchScope;
import io.quorate.client.Znode;
import io.quorate.client.ZnodeEvent;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.ZnodeChange;
import io.quorate.recipes.internal.async.Backoff;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.znodes.RecipePaths;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Follows a subtree, and tells its owner how all of it was at one zxid.
 *
 * <p>It loads the children of each znode in pages with their data. One watch tells which znodes
 * have changed. An event that carries the new state counts as the answer to a read at its zxid.
 * Plain reads get the data of the others, 64 at a time. An event arrives before every answer that
 * shows its change. So when all reads of a round are answered, the known znodes are the subtree at
 * each zxid from the newest change that was read up to the last one before the oldest change that
 * was not read. If there is no such zxid, the next round reads all znodes again that have changed
 * meanwhile. If they change faster than plain reads, a round is a multi, whose reads are all of one
 * zxid.
 *
 * <p>No event tells that a permission was given or taken away. So refused reads are repeated, and
 * now and then the whole subtree is read again.
 *
 * <p>Runs on the I/O thread. The owner can take its time on another one, and the next round begins
 * after that.
 */
public final class SubtreeFollower {
  private static final int READS_MAX = 64;

  /** Plain rounds in vain before a multi is tried. */
  private static final int PLAIN_ROUNDS_MAX = 3;

  private static final int MULTI_READS_MAX = 512;
  private static final int MULTI_BYTES_MAX = 512 << 10;

  /** Longer than any session lives without contact, so a read ends by an answer or with it. */
  private static final Duration TIMEOUT = Duration.ofDays(1);

  private static final Duration RETRY_FIRST = Duration.ofMillis(50);
  private static final Duration RETRY_LONGEST = Duration.ofSeconds(5);
  private static final Duration RELOAD_AFTER = Duration.ofMinutes(2);

  /** Many clients can lose the same server, and should not read everything at the same time. */
  private static final Duration SPREAD_PER_ZNODE = Duration.ofNanos(100_000);

  private static final Duration SPREAD_MAX = Duration.ofSeconds(2);

  /**
   * A large subtree rests after each round, so that frequent changes share the work of its owner. A
   * change after a quiet time does not wait.
   */
  private static final int REST_ZNODES_MIN = 100;

  private static final Duration REST_PER_ZNODE = Duration.ofNanos(100_000);
  private static final Duration REST_MAX = Duration.ofMillis(50);

  /** Hears of the heap that the followers of a client take. Set it with {@code spi().shared}. */
  public interface Usage {
    /** Runs on the I/O thread. The number is negative if they need less. */
    void grew(long bytes);

    /** Returns how much heap the followers may take before their client is closed. */
    default long bytesMax() {
      return Long.MAX_VALUE;
    }

    /** Returns the listener of a client. */
    static Usage of(QuorateClient client) {
      return client.spi().shared(Usage.class, () -> bytes -> {});
    }

    /** Estimates the heap for one znode; 0 for null. */
    static long of(String path, @Nullable Znode znode) {
      return znode == null ? 0 : of(path, znode.stat().dataLength());
    }

    /** Estimates the heap for one znode. */
    static long of(String path, int dataBytes) {
      return 256 + 2L * path.length() + dataBytes;
    }
  }

  /** Hears about the subtree, on the owner's executor. */
  public interface Owner {
    /**
     * This is the subtree at that zxid.
     *
     * @param znodes by path; read-only, and only valid during this call
     * @param changes since the last call, in path order
     */
    void changed(long zxid, Map<String, Znode> znodes, List<ZnodeChange> changes);

    /**
     * A znode cannot be read any more; its last data stays.
     *
     * @param refusal null if it can be read again. {@link ClientClosedException} is the last call
     */
    void refused(String path, @Nullable QuorateException refusal);

    /** If true, {@link #changed} is also called if refusals leave no znode to show. Any thread. */
    default boolean acceptsUnreadableRoots() {
      return false;
    }

    /** If false, the znode counts as missing and takes no memory. Runs on the I/O thread. */
    default boolean keeps(String path, @Nullable Znode was, Znode now) {
      return true;
    }

    /** Hears each event before {@link #changed}, which can skip states. Runs on the I/O thread. */
    default void heard(ZnodeEvent event) {}

    /** If false, only the new znode of a change has its data, which saves memory. Any thread. */
    default boolean needsOldData() {
      return true;
    }
  }

  /**
   * The zxids of the first and the last change of a znode that were not read yet.
   *
   * @param event of the last change; null if a later event may have been missed
   */
  private record Unread(long first, long last, @Nullable ZnodeEvent event) {
    /** Makes a round read the znode, whether it has changed or not. */
    static final Unread IN_ANY_CASE = new Unread(0, 0, null);

    Unread and(Unread later) {
      return new Unread(Math.min(first, later.first), Math.max(last, later.last), later.event);
    }
  }

  private final QuorateClient client;
  private final List<String> roots;
  private final Executor executor;
  private final Executor ownersExecutor;
  private final Owner owner;
  private final Staleness staleness;
  private final Backoff pause;

  private int depth;
  private volatile boolean closed;
  private final Map<String, Watch> watches = new LinkedHashMap<>();
  private final TransactionBatcher batcher;
  private Subscription timer = () -> {};

  private final Map<String, Znode> known = new HashMap<>();
  private final TreeSet<String> refused = new TreeSet<>();

  /** When the refused znodes are read again. Other changes do not cause that. */
  private long retryNanos;

  /** The changes that the owner has not heard, by path. */
  private Map<String, ZnodeChange> untold = new LinkedHashMap<>();

  private final Map<String, Unread> unread = new LinkedHashMap<>();

  /** Read in each round until one succeeds, because they changed during these rounds. */
  private Set<String> changing = new LinkedHashSet<>();

  private int vainRounds;
  private boolean isRoundQueued;

  /** The newest change in {@link #known}. */
  private long newestChange;

  /** The newest zxid of an event or an answer. */
  private long heardZxid;

  private final List<CompletableFuture<Void>> awaitNextRound = new ArrayList<>();

  // ---- the present round
  private final List<CompletableFuture<Void>> awaitThisRound = new ArrayList<>();
  private final ArrayDeque<Runnable> queue = new ArrayDeque<>();
  private int underWay;
  private boolean roundRuns;

  /** Whether the owner is reading {@link #known}, or the rest after that lasts. */
  private boolean telling;

  private boolean roundFailed;
  private long roundSentNanos;

  /** Changes when a round is given up. Its answers are ignored. */
  private int epoch;

  /** The ensemble from which {@link #known} comes. */
  private volatile long clusterId;

  private boolean reloading;
  private boolean reloadDue = true;
  private long reloadNanos;

  /** The known znodes that the present reload has not met. */
  private Set<String> unlisted = new HashSet<>();

  /**
   * @param ownersExecutor runs tasks one after another
   */
  public SubtreeFollower(QuorateClient client, String root, Executor ownersExecutor, Owner owner) {
    this(client, List.of(root), ownersExecutor, owner);
  }

  /** Follows several subtrees as one. A root may lie below an earlier one. */
  public SubtreeFollower(
      QuorateClient client, List<String> roots, Executor ownersExecutor, Owner owner) {
    this.client = client.spi().onIoThread().withRequestTimeout(TIMEOUT);
    this.roots = roots;
    this.executor = this.client.spi().executor();
    this.ownersExecutor = ownersExecutor;
    this.owner = owner;
    this.batcher = new TransactionBatcher(executor, this::onEvents);
    this.staleness = new Staleness(client);
    this.pause = new Backoff(client.spi(), RETRY_FIRST, RETRY_LONGEST);
  }

  /** Returns the ensemble of the znodes in {@link Owner#changed}. The client can be at another. */
  public long clusterId() {
    return clusterId;
  }

  /** Any thread. */
  public Duration age() {
    return staleness.age();
  }

  /**
   * @param levels how many levels below the root to follow; 0 for the root alone
   */
  public void start(int levels) {
    depth = levels;
    staleness.start();
    executor.execute(this::nextRound);
  }

  /** Completes when the owner has heard of all changes that earlier answers have shown. */
  public CompletableFuture<Void> catchUp() {
    CompletableFuture<Void> heard = new CompletableFuture<>();
    Runnable await =
        () -> {
          awaitNextRound.add(heard);
          nextRound();
        };
    // The events before those answers also pass through the queue twice, see TransactionBatcher.
    executor.execute(() -> executor.execute(await));
    return heard;
  }

  public void close() {
    closed = true;
    staleness.close();
    executor.execute(
        () -> {
          watches.values().forEach(Watch::close);
          timer.close();
        });
  }

  private boolean isWatched(String path) {
    // A watch above the attachments does not see them.
    return watches.containsKey(path)
        || (depthAt(path) > 0
            && !path.equals(ZnodePath.ROOT)
            && !path.equals(Attachments.AREA)
            && isWatched(ZnodePath.parent(path)));
  }

  private void register(String root) {
    WatchScope scope = depthAt(root) == 0 ? WatchScope.ZNODE : WatchScope.RECURSIVE;
    // Queued on the executor like the answers, so that both keep their order.
    Watch added = client.watch(root, scope, batcher);
    watches.put(root, added);
    Futures.then(
        added.awaitAsync(),
        executor,
        done -> {},
        failure -> {
          // If no server answered, the client registers it later. Otherwise there is no watch.
          if (!(failure instanceof UnavailableException) && watches.remove(root, added)) {
            added.close();
          }
        });
  }

  private void onEvents(List<ZnodeEvent> transaction) {
    if (closed) {
      return;
    }
    boolean isAnyNew = false;
    for (ZnodeEvent event : transaction) {
      owner.heard(event);
      isAnyNew |= note(event);
    }
    if (isAnyNew && !isRoundQueued) {
      // The transactions that have arrived together share one round.
      isRoundQueued = true;
      executor.execute(this::afterEvents);
    }
  }

  private void afterEvents() {
    isRoundQueued = false;
    if (unread.isEmpty() || reloadDue) {
      return;
    }
    if (telling) {
      staleness.doubtful();
    } else {
      nextRound();
    }
  }

  /** Returns whether the event tells of a change that was not read yet. */
  private boolean note(ZnodeEvent event) {
    if (event.type() == ZnodeEvent.Type.RESYNC) {
      staleness.doubtful();
      reloadDue = true;
      epoch++;
      queue.clear();
      underWay = 0;
      roundRuns = false;
      long spread = SPREAD_PER_ZNODE.toNanos() * known.size();
      nextRoundIn(
          Backoff.jittered(client.spi(), Duration.ofNanos(Math.min(SPREAD_MAX.toNanos(), spread))));
      return false;
    }
    heardZxid = Math.max(heardZxid, event.zxid());
    Znode before = known.get(event.path());
    if (event.type() == ZnodeEvent.Type.CHILDREN_CHANGED
        || !isFollowed(event.path())
        || (before != null && event.zxid() <= before.zxid())) {
      return false;
    }
    if (event.type() == ZnodeEvent.Type.DELETED && before == null && (reloading || reloadDue)) {
      // The pages leave this znode out, so they show its deletion.
      newestChange = Math.max(newestChange, event.zxid());
    }
    unread.merge(
        event.path(),
        new Unread(event.zxid(), event.zxid(), reloading ? null : event),
        Unread::and);
    return true;
  }

  private boolean isFollowed(String path) {
    int levels = 0;
    for (String at = path; !roots.contains(at); at = ZnodePath.parent(at)) {
      levels++;
      if (RecipePaths.isInternal(ZnodePath.name(at))) {
        return false;
      }
    }
    // The last level of a topic also has the folders of other subjects.
    return levels < depthAt(path)
        || (levels == depthAt(path) && (!Attachments.contains(path) || Attachments.isEntry(path)));
  }

  /** The attachments of a subject are the children of its folder. */
  private int depthAt(String path) {
    return Attachments.contains(path) ? Math.max(1, depth) : depth;
  }

  private void nextRoundIn(Duration delay) {
    timer.close();
    if (!closed) { // The timer would keep all znodes in memory.
      timer = client.spi().schedule(delay, this::nextRound);
    }
  }

  private void nextRound() {
    if (closed || roundRuns || telling) {
      return;
    }
    timer.close();
    for (String root : roots) {
      if (!isWatched(root)) {
        reloadDue = true;
        register(root);
      }
    }
    awaitThisRound.addAll(awaitNextRound);
    awaitNextRound.clear();
    roundRuns = true;
    roundFailed = false;
    roundSentNanos = client.spi().nanoTime();
    if (reloadDue || roundSentNanos - reloadNanos >= 0) {
      reloadDue = false;
      reloadNanos = roundSentNanos + Backoff.jittered(client.spi(), RELOAD_AFTER).toNanos();
      reloading = true;
      unread.replaceAll((path, change) -> new Unread(change.first(), change.last(), null));
      unlisted = new HashSet<>(known.keySet());
      changing.clear();
      vainRounds = 0;
      roots.forEach(root -> visit(root, 0, null));
    } else {
      if (!refused.isEmpty() && roundSentNanos - retryNanos >= 0) {
        retryNanos = roundSentNanos + pause.next().toNanos();
        refused.forEach(path -> unread.putIfAbsent(path, Unread.IN_ANY_CASE));
      }
      changing.addAll(unread.keySet());
      if (changing.size() > unread.size() && !fitIntoAMulti()) {
        changing.retainAll(unread.keySet());
      }
      if (vainRounds >= PLAIN_ROUNDS_MAX && fitIntoAMulti()) {
        getTogether();
      } else {
        changing.forEach(this::refresh);
        if (queue.isEmpty()) {
          // Without a read, only the last contact proves that no event is under way.
          roundSentNanos = client.spi().lastContactNanos();
        }
      }
    }
    pump();
  }

  /** Takes the state of a znode from its last event, or else reads it. */
  private void refresh(String path) {
    ZnodeEvent event = unread.getOrDefault(path, Unread.IN_ANY_CASE).event();
    Znode carried = event == null ? null : event.znode();
    if (carried != null) {
      put(path, carried);
    } else if (event != null && event.type() == ZnodeEvent.Type.DELETED) {
      absent(path, event.zxid());
    } else {
      queue.add(() -> get(path));
    }
  }

  /**
   * @param znode from the page of its parent; null if it has to be read
   */
  private void visit(String path, int level, @Nullable Znode znode) {
    unlisted.remove(path);
    if (znode == null) {
      queue.add(() -> get(path));
    } else {
      put(path, znode);
    }
    // An event announces each later child.
    if (level < depthAt(path) && (znode == null || znode.stat().numChildren() > 0)) {
      queue.add(() -> list(path, level, ""));
    }
  }

  private void pump() {
    if (closed) {
      return;
    }
    while (underWay < READS_MAX && !queue.isEmpty()) {
      queue.remove().run();
    }
    if (underWay > 0 || !roundRuns) {
      return;
    }
    if (reloading && !roundFailed) {
      reloading = false;
      clusterId = client.spi().clusterId();
      // Each of these was deleted, or its parent cannot be read.
      unlisted.forEach(path -> queue.add(() -> get(path)));
      pump();
    } else {
      endRound();
    }
  }

  private void endRound() {
    roundRuns = false;
    if (roundFailed) {
      reloadDue |= reloading;
      reloading = false;
      nextRoundIn(pause.next());
      return;
    }
    long zxid = heardZxid;
    for (Unread each : unread.values()) {
      zxid = Math.min(zxid, each.first() - 1);
    }
    if (newestChange <= zxid) {
      tell(zxid);
    } else {
      vainRounds++;
      afterRound();
    }
  }

  private void afterRound() {
    if (!unread.isEmpty() || reloadDue || !awaitNextRound.isEmpty()) {
      nextRound();
    } else if (refused.isEmpty()) {
      pause.reset();
      long left = reloadNanos - client.spi().nanoTime();
      nextRoundIn(Duration.ofNanos(Math.max(0, left)));
    } else {
      nextRoundIn(Duration.ofNanos(retryNanos - client.spi().nanoTime()));
    }
  }

  private void tell(long zxid) {
    vainRounds = 0;
    List<ZnodeChange> changes = new ArrayList<>(untold.values());
    changes.removeIf(change -> !ZnodeChange.isOne(change.was(), change.now()));
    // Clearing would take as long as the largest round.
    changing = new LinkedHashSet<>();
    untold = new LinkedHashMap<>();
    changes.sort(Comparator.comparing(ZnodeChange::path));
    boolean isAny =
        refused.isEmpty()
            || owner.acceptsUnreadableRoots()
            || !known.isEmpty()
            || !changes.isEmpty();
    telling = true;
    ownersExecutor.execute(
        () -> {
          try {
            if (isAny && !closed) {
              owner.changed(zxid, Collections.unmodifiableMap(known), changes);
            }
          } finally {
            executor.execute(this::onTold);
          }
        });
  }

  private void onTold() {
    awaitThisRound.forEach(heard -> heard.complete(null));
    awaitThisRound.clear();
    if (roots.stream().allMatch(root -> refused.contains(root) || Attachments.contains(root))) {
      staleness.doubtful();
    } else if (unread.isEmpty()) {
      staleness.confirmed(roundSentNanos);
    } else {
      staleness.wasCurrentAt(roundSentNanos);
    }
    if (known.size() < REST_ZNODES_MIN) {
      afterRest();
    } else {
      long nanos = Math.min(REST_MAX.toNanos(), REST_PER_ZNODE.toNanos() * known.size());
      client.spi().schedule(Duration.ofNanos(nanos), this::afterRest);
    }
  }

  private void afterRest() {
    telling = false;
    afterRound();
  }

  private void get(String path) {
    read(client.getAsync(path), znode -> put(path, znode), failure -> failed(path, failure));
  }

  private void list(String path, int level, String afterName) {
    read(
        client.childrenDataAsync(path, afterName, QuorateClient.PAGE_MAX),
        page -> {
          if (page.more()) {
            String last = page.last();
            queue.add(() -> list(path, level, last));
          }
          for (ChildrenData.Child child : page.children()) {
            String below = ZnodePath.child(path, child.name());
            if (isFollowed(below)) {
              visit(below, level + 1, child.znode());
            }
          }
        },
        failure -> failed(path, failure));
  }

  private <A> void read(
      CompletableFuture<A> answer, Consumer<A> onAnswer, Consumer<Throwable> onFailure) {
    int mine = epoch;
    underWay++;
    Futures.then(
        answer,
        executor,
        value -> answered(mine, () -> onAnswer.accept(value)),
        failure -> answered(mine, () -> onFailure.accept(failure)));
  }

  private void answered(int mine, Runnable reaction) {
    if (!closed && mine == epoch) {
      underWay--;
      reaction.run();
      pump();
    }
  }

  private void put(String path, Znode znode) {
    heardZxid = Math.max(heardZxid, znode.zxid());
    newestChange = Math.max(newestChange, znode.stat().mzxid());
    Unread change = unread.get(path);
    if (change != null && change.first() <= znode.zxid()) {
      unread.remove(path);
    }
    Znode before = known.remove(path);
    Znode now = owner.keeps(path, before, znode) ? znode : null;
    if (now != null) {
      known.put(path, owner.needsOldData() ? now : new Znode(null, now.stat(), now.zxid()));
    }
    if (ZnodeChange.isOne(before, now)) {
      noteChange(path, before, now);
    }
    if (refused.remove(path)) {
      ownersExecutor.execute(() -> owner.refused(path, null));
      reloadDue |= !reloading; // its children may be readable, too
    }
  }

  private void noteChange(String path, @Nullable Znode was, @Nullable Znode now) {
    Usage.of(client).grew(Usage.of(path, now) - Usage.of(path, was));
    untold.merge(
        path,
        new ZnodeChange(path, was, now),
        (first, last) -> new ZnodeChange(last.path(), first.was(), last.now()));
  }

  private void absent(String path, long zxid) {
    heardZxid = Math.max(heardZxid, zxid);
    Unread change = unread.remove(path);
    Znode before = known.remove(path);
    if (before != null) {
      noteChange(path, before, null);
    }
    if (change != null && change.last() != 0) {
      newestChange = Math.max(newestChange, change.last());
    } else if (before != null) {
      newestChange = Math.max(newestChange, zxid);
    }
    if (refused.remove(path)) {
      ownersExecutor.execute(() -> owner.refused(path, null));
    }
  }

  private void failed(String path, Throwable failure) {
    if (failure instanceof NoNodeException) {
      // The answer has no zxid. But if the znode existed, the event of its deletion came before.
      absent(path, heardZxid);
    } else if (failure instanceof OperationException refusal) {
      unread.remove(path);
      if (refused.isEmpty()) {
        retryNanos = client.spi().nanoTime() + pause.next().toNanos();
      }
      refused.add(path);
      ownersExecutor.execute(() -> owner.refused(path, refusal));
    } else if (failure instanceof ClientClosedException end) {
      close();
      ownersExecutor.execute(() -> owner.refused(roots.get(0), end));
    } else {
      unread.putIfAbsent(path, Unread.IN_ANY_CASE);
      roundFailed = true;
    }
  }

  private boolean fitIntoAMulti() {
    long bytes = 0;
    for (String path : changing) {
      Znode znode = known.get(path);
      bytes += path.length() + (znode == null ? 0 : znode.stat().dataLength());
    }
    return changing.size() <= MULTI_READS_MAX && bytes <= MULTI_BYTES_MAX;
  }

  private void getTogether() {
    List<String> paths = new ArrayList<>();
    List<Op> reads = new ArrayList<>();
    for (String path : changing) {
      if (refused.contains(path)) {
        queue.add(() -> get(path)); // it would make the multi fail
      } else {
        paths.add(path);
        reads.add(known.containsKey(path) ? Op.get(path) : Op.exists(path));
      }
    }
    if (paths.isEmpty()) {
      return;
    }
    read(
        client.multiAsync(reads),
        result -> {
          for (int i = 0; i < paths.size(); i++) {
            String path = paths.get(i);
            if (known.containsKey(path)) {
              put(path, result.znode(i));
            } else if (result.existence(i).isEmpty()) {
              absent(path, result.zxid());
            } else {
              queue.add(() -> get(path));
            }
          }
        },
        failure -> {
          if (failure instanceof NoNodeException gone) {
            queue.add(() -> get(gone.path()));
            unread.putIfAbsent(gone.path(), Unread.IN_ANY_CASE);
          } else if (failure instanceof OperationException) {
            vainRounds = 0; // plain reads tell which one was refused
          } else {
            failed(roots.get(0), failure);
          }
        });
  }
}
