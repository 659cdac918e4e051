package io.quorate.recipes.cache;

import io.quorate.client.ClientClosedException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Subscription;
import io.quorate.client.UnavailableException;
import io.quorate.client.Znode;
import io.quorate.recipes.Codec;
import io.quorate.recipes.InvalidValueException;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.ZnodeChange;
import io.quorate.recipes.internal.ConflatingListener;
import io.quorate.recipes.internal.Problem;
import io.quorate.recipes.internal.SubtreeFollower;
import io.quorate.recipes.internal.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A copy of znodes in this process that is kept current.
 *
 * <p>It always shows them as they were together at one zxid, and never goes back to an older zxid.
 * While no server answers, it stays as it is, and {@link #age} grows. Thread-safe.
 *
 * <p>Each listener gets its calls one after another. If changes come faster than it handles them,
 * it gets several of them as one.
 *
 * @param <C> what a listener of changes hears
 */
public abstract class LocalCopy<C> implements AutoCloseable {
  protected final QuorateClient client;
  private final String path;
  private final String name;
  private final BiFunction<C, C, @Nullable C> merge;
  private final Executor executor;
  private final SubtreeFollower follower;
  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private final Problem problem;
  private volatile boolean closed;

  // ---- confined to the executor
  private final List<ConflatingListener<C>> changeListeners = new ArrayList<>();

  /** By place, see {@link #checked}. */
  private final TreeMap<String, QuorateException> problems = new TreeMap<>();

  /** By zxid, until this copy shows them. */
  private final TreeMap<Long, CompletableFuture<Void>> writes = new TreeMap<>();

  private long shownZxid;
  private boolean started;

  /**
   * @param what for messages, such as "group"
   * @param merge makes one change of an earlier and a later one; null if they cancel each other
   */
  protected LocalCopy(
      QuorateClient client, String what, String path, BiFunction<C, C, @Nullable C> merge) {
    this.client = client;
    this.path = path;
    this.name = what + " " + path;
    this.merge = merge;
    this.executor = client.spi().newSerialExecutor(name);
    this.problem = new Problem(name, client.spi().newCallbackExecutor("onProblem of " + name));
    this.follower = new SubtreeFollower(client, path, executor, new Owner());
  }

  public final String path() {
    return path;
  }

  /** Returns the time since this copy was last known to be current. It can be older, not newer. */
  public final Duration age() {
    return follower.age();
  }

  /**
   * Returns what is wrong now: a znode cannot be read, or has no valid value. Its last valid data
   * stays in use. A lost connection is not a problem, see {@link #age}.
   */
  public Optional<QuorateException> problem() {
    return problem.get();
  }

  /** Adds a listener that hears of the present {@link #problem}, and of each new one. */
  public void onProblem(Consumer<? super QuorateException> listener) {
    problem.listen(listener);
  }

  /**
   * Waits until the data is loaded for the first time.
   *
   * @throws UnavailableException if no server answered in time
   * @throws WaitTimeoutException if a {@link #problem} prevented it
   */
  public void await(Duration timeout) throws InterruptedException {
    Waits.untilReady(
        client,
        name + " to be loaded",
        timeout,
        this::awaitAsync,
        () -> Problem.describe(problem()));
  }

  /** Completes when the data is loaded for the first time. */
  public CompletableFuture<Void> awaitAsync() {
    return ready.copy();
  }

  /** Stops the updates and the calls of listeners. The last data stays readable. */
  @Override
  public void close() {
    closed = true;
    ready.completeExceptionally(new IllegalStateException(name + " is closed"));
    execute(
        () -> {
          follower.close();
          writes.values().forEach(shown -> shown.complete(null));
        });
  }

  @Override
  public String toString() {
    return name;
  }

  /**
   * Takes over new data. The calls come one after another.
   *
   * @param znodes by path, as of {@code zxid}; only valid during this call
   * @param changes since the last call
   * @return what the listeners hear; null for nothing
   */
  protected abstract @Nullable C update(
      long zxid, SortedMap<String, Znode> znodes, List<ZnodeChange> changes);

  /** Returns whether there is something to show after an {@link #update}. */
  protected boolean isComplete() {
    return true;
  }

  /** Returns what a new listener hears first; null for nothing. */
  protected abstract @Nullable C present();

  /**
   * @param levels how many levels below the path to copy; 0 for the znode alone
   */
  protected final void begin(int levels) {
    execute(
        () -> {
          started = true;
          follower.start(levels);
        });
  }

  /** Runs a task between two calls of {@link #update}. */
  protected final void execute(Runnable task) {
    executor.execute(task);
  }

  protected final void addListener(Consumer<? super C> listener) {
    execute(
        () -> {
          ConflatingListener<C> added =
              new ConflatingListener<>(
                  client.spi().newCallbackExecutor("onChange of " + name),
                  change -> {
                    if (!closed) {
                      listener.accept(change);
                    }
                  },
                  merge);
          changeListeners.add(added);
          C now = isReady() ? present() : null;
          if (now != null) {
            added.offer(now);
          }
        });
  }

  protected final void tell(C change) {
    changeListeners.forEach(listener -> listener.offer(change));
  }

  protected final boolean isReady() {
    return ready.isDone() && !ready.isCompletedExceptionally();
  }

  protected final boolean isClosed() {
    return closed;
  }

  protected final void requireReady() {
    if (!isReady()) {
      throw notReady();
    }
  }

  /** Returns the reason why there is no data. */
  protected final QuorateException notReady() {
    return problem
        .get()
        .map(QuorateException::forCaller)
        .orElseGet(
            () ->
                new UnavailableException(
                    name + " is not loaded yet. The client is " + client.describeConnection()));
  }

  protected static <T> T decode(Codec<T> codec, Znode znode) {
    byte[] data = znode.data();
    return codec.decode(data == null ? new byte[0] : data);
  }

  /**
   * Reads the value of a znode. If {@code decoder} throws an exception, this notes the problem and
   * returns null.
   */
  protected final <T> @Nullable T read(String where, Znode znode, Function<Znode, T> decoder) {
    try {
      T value = decoder.apply(znode);
      checked(where, null);
      return value;
    } catch (RuntimeException | Error e) {
      String reason = String.valueOf(e.getMessage());
      checked(where, new InvalidValueException(where, znode.stat().mzxid(), reason, e));
      return null;
    }
  }

  /**
   * Notes a problem.
   *
   * @param where the path that has it, or another name for its place
   * @param fault replaces the earlier problem of this place; null if there is none
   */
  protected final void checked(String where, @Nullable QuorateException fault) {
    QuorateException before = problems.get(where);
    if (fault == null) {
      problems.remove(where);
      if (before != null && problem.get().filter(before::equals).isPresent()) {
        problem.set(problems.isEmpty() ? null : problems.firstEntry().getValue());
      }
    } else if (before == null || !String.valueOf(before.getMessage()).equals(fault.getMessage())) {
      problems.put(where, fault);
      problem.set(fault);
    }
  }

  /** Completes when this copy shows a write, or after the request timeout. */
  protected final CompletableFuture<Void> shown(long zxid) {
    CompletableFuture<Void> shown = new CompletableFuture<>();
    execute(
        () -> {
          if (!started || closed || zxid <= shownZxid) {
            shown.complete(null);
          } else {
            writes.put(zxid, shown);
          }
        });
    Subscription timeout =
        client.spi().schedule(client.requestTimeout(), () -> shown.complete(null));
    return shown.whenComplete((done, failure) -> timeout.close());
  }

  private final class Owner implements SubtreeFollower.Owner {
    @Override
    public void changed(long zxid, SortedMap<String, Znode> znodes, List<ZnodeChange> changes) {
      C change = update(zxid, znodes, changes);
      shownZxid = zxid;
      SortedMap<Long, CompletableFuture<Void>> shown = writes.headMap(zxid, true);
      shown.values().forEach(write -> write.complete(null));
      shown.clear();
      if (isComplete()) {
        ready.complete(null);
      }
      if (change != null) {
        tell(change);
      }
    }

    @Override
    public void refused(String where, @Nullable QuorateException refusal) {
      String place = "refused " + where;
      if (refusal == null || !problems.containsKey(place)) {
        checked(place, refusal);
      }
      if (refusal instanceof ClientClosedException) {
        ready.completeExceptionally(refusal);
      }
    }
  }
}
