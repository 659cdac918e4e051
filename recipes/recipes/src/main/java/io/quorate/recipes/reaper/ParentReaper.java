package io.quorate.recipes.reaper;

import io.quorate.client.BadVersionException;
import io.quorate.client.ChildrenPage;
import io.quorate.client.ClientClosedException;
import io.quorate.client.NoNodeException;
import io.quorate.client.NotEmptyException;
import io.quorate.client.Op;
import io.quorate.client.OperationException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Subscription;
import io.quorate.data.ZnodePath;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.internal.Backoff;
import io.quorate.recipes.internal.Problem;
import io.quorate.recipes.internal.RecipeMeters;
import io.quorate.recipes.internal.RecipePaths;
import io.quorate.recipes.internal.Settled;
import io.quorate.recipes.internal.Waits;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Deletes empty parent znodes that other clients have left below the given paths. It runs from
 * {@link #start} to {@link #close}, and deletes only persistent znodes that once had children and
 * have no data.
 *
 * <p>A parent stays if it has a child, if it was written or created anew, or if a child came and
 * went between two scans. Only a child that comes and goes within the last round trip is not
 * noticed. So clients that create children there must expect that the parent is gone. Several
 * processes can run a reaper at the same time.
 *
 * <p>Thread-safe; see the {@linkplain io.quorate.recipes rules for threads and failures}.
 */
public final class ParentReaper implements AutoCloseable {
  private static final int PAGE = 1000;

  /** So many are remembered from look to look; the others have their turn later. */
  private static final int REMEMBERED_MAX = 100_000;

  private final QuorateClient client;
  private final List<String> paths;
  private final Executor executor;

  /** A slow listener does not delay the reaping. */
  private final Executor listeners;

  private final List<Consumer<? super String>> onReaped = new CopyOnWriteArrayList<>();
  private final Problem problem;
  private final RecipeMeters meters;
  private volatile Duration emptyFor = Duration.ofMinutes(10);
  private volatile boolean closed;

  // ---- confined to the executor
  private Map<String, Seen> seen = new HashMap<>();
  private Subscription timer = () -> {};

  /**
   * An empty parent.
   *
   * @param pzxid at which its last child went
   * @param sinceNanos when it was first seen so
   */
  private record Seen(long czxid, long pzxid, long sinceNanos) {}

  /**
   * Use {@code Quorate.reaper}.
   *
   * @param client the client that sends the requests
   * @param paths the znodes to look below
   */
  public ParentReaper(QuorateClient client, List<String> paths) {
    this.client = client;
    this.paths = paths.stream().map(path -> RecipePaths.validOrRoot(path, "a reaper")).toList();
    if (paths.isEmpty()) {
      throw new IllegalArgumentException("a reaper needs a path to look below");
    }
    this.executor = client.spi().newSerialExecutor(toString());
    this.listeners = client.spi().newCallbackExecutor("a listener of " + this);
    this.problem = new Problem(toString(), listeners);
    this.meters = new RecipeMeters(client.spi().meters(), "reaper");
  }

  /**
   * Sets how long a parent has to be seen empty before it is deleted. Call it before the start.
   *
   * @param duration at least 1 ms; 10 minutes by default
   * @return this
   * @throws IllegalArgumentException if the time is below 1 ms
   */
  public ParentReaper emptyFor(Duration duration) {
    if (duration.compareTo(Duration.ofMillis(1)) < 0) {
      throw new IllegalArgumentException("emptyFor is 1 ms or more, found " + duration);
    }
    this.emptyFor = duration;
    return this;
  }

  /**
   * Adds a listener for deletions. It is not called if the answer was lost with the session.
   *
   * @param listener gets each path that this reaper has deleted
   * @return this
   */
  public ParentReaper onReaped(Consumer<? super String> listener) {
    onReaped.add(Objects.requireNonNull(listener, "listener"));
    return this;
  }

  /**
   * Adds a listener for refusals to show or to delete a znode. The reaper tries again.
   *
   * @param listener gets the first refusal if there are several
   * @return this
   */
  public ParentReaper onProblem(Consumer<? super QuorateException> listener) {
    problem.listen(listener);
    return this;
  }

  /**
   * {@return the parents that are empty now, and deletes nothing} Needs no start. Znodes that this
   * client may not read are left out.
   *
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public List<String> find() throws InterruptedException {
    return Waits.forAnswer(client, toString(), this::findAsync);
  }

  /** {@return the result of {@link #find} as a future} */
  public CompletableFuture<List<String>> findAsync() {
    List<String> found = new ArrayList<>();
    Walk walk =
        new Walk(
            (path, stat) -> {
              found.add(path);
              return CompletableFuture.completedFuture(null);
            },
            refusal -> {});
    executor.execute(walk::next);
    return walk.end.thenApply(done -> found);
  }

  /**
   * Begins to look and to delete. Does not wait, also if no server is there yet.
   *
   * @return this
   */
  public ParentReaper start() {
    executor.execute(this::look);
    return this;
  }

  private void look() {
    if (closed) {
      return;
    }
    long begunNanos = client.spi().nanoTime();
    Map<String, Seen> stillEmpty = new HashMap<>();
    List<OperationException> refusals = new ArrayList<>();
    Walk walk =
        new Walk((path, stat) -> visit(path, stat, stillEmpty, refusals::add), refusals::add);
    Settled.then(
        walk.end,
        executor,
        done -> {
          seen = stillEmpty;
          problem.set(refusals.isEmpty() ? null : refusals.get(0));
          lookAgain(null, begunNanos);
        },
        failure -> {
          if (!(failure instanceof ClientClosedException)) {
            lookAgain(failure, begunNanos);
          }
        });
    walk.next();
  }

  private void lookAgain(@Nullable Throwable failure, long begunNanos) {
    meters.attempted(failure, client.spi().nanoTime() - begunNanos);
    if (!closed) {
      Duration pause = Backoff.jittered(client.spi(), emptyFor.dividedBy(2));
      timer = client.spi().schedule(pause, () -> executor.execute(this::look));
    }
  }

  /** Deletes an empty parent if it has been so for long enough. */
  private CompletableFuture<?> visit(
      String path,
      ZnodeStat stat,
      Map<String, Seen> stillEmpty,
      Consumer<OperationException> onRefused) {
    long now = client.spi().nanoTime();
    Seen before = seen.get(path);
    Seen since =
        before != null && before.czxid() == stat.czxid() && before.pzxid() == stat.pzxid()
            ? before
            : new Seen(stat.czxid(), stat.pzxid(), now);
    if (stillEmpty.size() < REMEMBERED_MAX) {
      stillEmpty.put(path, since);
    }
    if (closed || now - since.sinceNanos() < emptyFor.toNanos()) {
      return CompletableFuture.completedFuture(null);
    }
    return client
        .multiAsync(Op.checkCzxid(path, stat.czxid()), Op.delete(path, stat.version()))
        .handleAsync(
            (done, failure) -> {
              Throwable cause = failure == null ? null : Settled.unwrap(failure);
              if (cause == null) {
                stillEmpty.remove(path);
                onReaped.forEach(each -> listeners.execute(() -> each.accept(path)));
              } else if (Settled.isGone(cause)
                  || cause instanceof NotEmptyException
                  || cause instanceof BadVersionException) {
                stillEmpty.remove(path); // it is in use again, or another reaper was faster
              } else if (cause instanceof OperationException refusal) {
                onRefused.accept(refusal);
              } else {
                throw (QuorateException) cause;
              }
              return true;
            },
            executor);
  }

  /** Reads one znode after the other, so that it disturbs nobody. Confined to the executor. */
  private final class Walk {
    private final BiFunction<String, ZnodeStat, CompletableFuture<?>> onEmptyParent;
    private final Consumer<OperationException> onRefused;
    private final CompletableFuture<@Nullable Void> end = new CompletableFuture<>();

    /** What is still to read, the next one first. */
    private final ArrayDeque<Unread> unread = new ArrayDeque<>();

    private record Unread(String path, String afterName, boolean isRoot) {}

    Walk(
        BiFunction<String, ZnodeStat, CompletableFuture<?>> onEmptyParent,
        Consumer<OperationException> onRefused) {
      this.onEmptyParent = onEmptyParent;
      this.onRefused = onRefused;
      paths.forEach(path -> unread.add(new Unread(path, "", true)));
    }

    void next() {
      Unread next = unread.poll();
      if (next == null) {
        end.complete(null);
        return;
      }
      Settled.then(
          client.childrenPageAsync(next.path(), next.afterName(), PAGE),
          executor,
          page -> onPage(next, page),
          failure -> {
            if (!(failure instanceof OperationException refusal)) {
              end.completeExceptionally(failure);
              return;
            }
            if (!(refusal instanceof NoNodeException)) {
              onRefused.accept(refusal);
            }
            next();
          });
    }

    private void onPage(Unread parent, ChildrenPage page) {
      if (page.more()) {
        unread.push(new Unread(parent.path(), page.last(), parent.isRoot()));
      }
      for (int i = page.names().size() - 1; i >= 0; i--) {
        unread.push(new Unread(ZnodePath.child(parent.path(), page.names().get(i)), "", false));
      }
      if (parent.isRoot() || !isEmptyParent(page.stat())) {
        next();
      } else {
        Settled.then(
            onEmptyParent.apply(parent.path(), page.stat()),
            executor,
            done -> next(),
            end::completeExceptionally);
      }
    }
  }

  /** Whether it had children and has none, and has no data, session or expiry. */
  private static boolean isEmptyParent(ZnodeStat stat) {
    return stat.numChildren() == 0
        && stat.cversion() != 0
        && stat.dataLength() == 0
        && stat.ephemeralOwner() == 0
        && stat.expiresAtMillis() == 0;
  }

  /** Ends it. A deletion that is under way may still happen. */
  @Override
  public void close() {
    closed = true;
    executor.execute(() -> timer.close());
  }

  @Override
  public String toString() {
    return "reaper below " + paths;
  }
}
