package io.quorate.recipes.cache;

import io.quorate.client.ClientClosedException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Subscription;
import io.quorate.client.UnavailableException;
import io.quorate.client.Znode;
import io.quorate.recipes.Codec;
import io.quorate.recipes.InvalidValueException;
import io.quorate.recipes.UnreadableRecordException;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.ZnodeChange;
import io.quorate.recipes.internal.ConflatingListener;
import io.quorate.recipes.internal.CurrentProblem;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.SubtreeFollower;
import io.quorate.recipes.internal.Waits;
import io.quorate.recipes.internal.disk.CopyDirectory;
import io.quorate.recipes.internal.disk.CopyFile;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The base class of recipes that keep znodes in memory and follow their changes.
 *
 * <p>The copy never shows half of a transaction, and never goes back to an older state. While no
 * server answers, it stays unchanged, and {@link #age} grows.
 *
 * <p>Each listener gets its calls one after another. If changes come faster than it handles them,
 * it gets several of them as one.
 *
 * <p>Thread-safe; see the {@linkplain io.quorate.recipes rules for threads and failures}.
 *
 * @param <S> the class of the recipe, which its options return
 * @param <C> the type of the changes that listeners receive
 */
public abstract class LocalCopy<S extends LocalCopy<S, C>, C> implements AutoCloseable {
  /** The place of a problem with the file, see {@link #checked}. */
  private static final String SAVED_COPY = "local copy";

  /** The client that sends the requests. */
  protected final QuorateClient client;

  private final String path;
  private final String name;
  private final BiFunction<C, C, @Nullable C> merge;
  private final Executor executor;
  private final SubtreeFollower follower;
  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private final CurrentProblem problem;
  private volatile boolean closed;
  private volatile Supplier<Duration> sourceAge;

  /** Completes, always empty, when a server has sent data or has refused it. */
  private final CompletableFuture<Optional<CopyFile.Content>> answered = new CompletableFuture<>();

  /** When the data from the file was current; null unless that data is in use. */
  private volatile @Nullable Long restoredAsOfNanos;

  // ---- confined to the executor
  private final List<ConflatingListener<C>> changeListeners = new ArrayList<>();

  /** By place, see {@link #checked}. */
  private final TreeMap<String, QuorateException> problems = new TreeMap<>();

  /** By zxid, until this copy shows them. */
  private final TreeMap<Long, CompletableFuture<Void>> writes = new TreeMap<>();

  private Subscription source;
  private long shownZxid;
  private boolean started;
  private Runnable save = () -> {};

  /**
   * Creates a copy that is not started.
   *
   * @param client the client that sends the requests
   * @param what for messages, such as "tree cache"
   * @param path the root of the copied znodes
   * @param merge makes one change of an earlier and a later one; null if they cancel each other
   */
  protected LocalCopy(
      QuorateClient client, String what, String path, BiFunction<C, C, @Nullable C> merge) {
    this.client = client;
    this.path = path;
    this.name = what + " " + path;
    this.merge = merge;
    this.executor = client.spi().newSerialExecutor(name);
    this.problem =
        new CurrentProblem(name, client.spi().newCallbackExecutor("onProblem of " + name));
    this.follower = new SubtreeFollower(client, path, executor, new Owner());
    this.sourceAge = follower::age;
    this.source = follower::close;
  }

  /** {@return the path of the copied znodes} */
  public final String path() {
    return path;
  }

  /** {@return the time since this copy was last known to be current} It can be older, not newer. */
  public final Duration age() {
    Long asOfNanos = restoredAsOfNanos;
    return asOfNanos == null
        ? sourceAge.get()
        : Duration.ofNanos(client.spi().nanoTime() - asOfNanos);
  }

  /**
   * {@return what is wrong now: a znode cannot be read, or has no valid value} Its last valid data
   * stays in use. A lost connection is not a problem, see {@link #age}.
   */
  public Optional<QuorateException> problem() {
    return problem.get();
  }

  /**
   * Adds a listener for problems.
   *
   * @param listener gets the present {@link #problem} and each new one
   * @return this
   */
  public S onProblem(Consumer<? super QuorateException> listener) {
    problem.listen(listener);
    return self();
  }

  /** {@return this recipe, for the result of an option} */
  @SuppressWarnings("unchecked") // each subclass names itself as S
  protected final S self() {
    return (S) this;
  }

  /**
   * Waits until the data is loaded for the first time.
   *
   * @param timeout the longest time to wait
   * @throws UnavailableException if no server answered in time
   * @throws WaitTimeoutException if a {@link #problem} prevented it
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void await(Duration timeout) throws InterruptedException {
    Waits.untilReady(
        client,
        name + " to be loaded",
        timeout,
        this::awaitAsync,
        () -> CurrentProblem.describe(problem()));
  }

  /** {@return a future that completes when the data is loaded for the first time} */
  public CompletableFuture<Void> awaitAsync() {
    return ready.copy();
  }

  /** Stops the updates and the calls of listeners. The last data stays readable. */
  @Override
  public void close() {
    closed = true;
    answered.complete(Optional.empty());
    ready.completeExceptionally(new IllegalStateException(name + " is closed"));
    execute(
        () -> {
          source.close();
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
   * @param zxid the zxid of the new state
   * @param znodes by path, as of {@code zxid}; only valid during this call
   * @param changes since the last call
   * @return what the listeners hear; null for nothing
   */
  protected abstract @Nullable C update(
      long zxid, Map<String, Znode> znodes, List<ZnodeChange> changes);

  /** {@return whether there is something to show after an {@link #update}} */
  protected boolean isComplete() {
    return true;
  }

  /** {@return false if {@link #update} reads data only from the new znodes of its changes} */
  protected boolean needsOldData() {
    return true;
  }

  /** {@return what a new listener hears first; null for nothing} */
  protected abstract @Nullable C present();

  /**
   * Starts to copy in the background.
   *
   * @param levels how many levels below the path to copy; 0 for the znode alone
   */
  protected final void begin(int levels) {
    execute(
        () -> {
          started = true;
          if (!closed) {
            follower.start(levels);
          }
        });
  }

  /**
   * Starts with another source, which calls {@link #onChanged} and {@link #onRefused} from tasks of
   * {@link #execute}.
   *
   * @param age returns the {@link #age} of its data
   * @param running stops the source when it is closed
   */
  protected final void begin(Supplier<Duration> age, Subscription running) {
    sourceAge = age;
    execute(
        () -> {
          started = true;
          source = running;
          if (closed) {
            running.close();
          }
        });
  }

  /**
   * Keeps the data in a file, if the client has a directory for its local copy. Call it before
   * {@link #begin}.
   *
   * @param entries returns the texts to save, or empty to leave the file unchanged. It runs on
   *     another thread, some time after an {@link #update}
   * @param restore takes over saved texts if no server answers. It runs at most once, before the
   *     first {@link #update}, which must replace all of them
   */
  protected final void keepOnDisk(
      Supplier<Optional<Map<String, String>>> entries, Consumer<Map<String, String>> restore) {
    CopyFile file = CopyDirectory.of(client).map(directory -> directory.file(name)).orElse(null);
    if (file == null) {
      return;
    }
    Supplier<Optional<CopyFile.Content>> content =
        () -> {
          Duration age = age();
          return entries.get().map(texts -> new CopyFile.Content(texts, age));
        };
    execute(() -> save = () -> file.save(content));
    Futures.then(
        file.fallBack(answered, Optional::of),
        executor,
        saved -> saved.ifPresent(found -> startFrom(found, restore)),
        ready::completeExceptionally);
  }

  private void startFrom(CopyFile.Content saved, Consumer<Map<String, String>> restore) {
    if (answered.isDone() || isReady()) {
      return;
    }
    restoredAsOfNanos = client.spi().nanoTime() - saved.age().toNanos();
    try {
      restore.accept(saved.entries());
    } catch (UnreadableRecordException e) {
      restoredAsOfNanos = null;
      checked(SAVED_COPY, e);
      return;
    }
    if (isComplete()) {
      ready.complete(null);
      C now = present();
      if (now != null) {
        tell(now);
      }
    }
  }

  /**
   * Runs a task between two calls of {@link #update}.
   *
   * @param task must not block
   */
  protected final void execute(Runnable task) {
    executor.execute(task);
  }

  /**
   * Adds a listener for changes.
   *
   * @param listener gets {@link #present} first, and then each change
   */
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

  private void tell(C change) {
    changeListeners.forEach(listener -> listener.offer(change));
  }

  /** {@return whether the data has been loaded} */
  protected final boolean isReady() {
    return ready.isDone() && !ready.isCompletedExceptionally();
  }

  /** {@return whether this copy is closed} */
  protected final boolean isClosed() {
    return closed;
  }

  /**
   * Checks that the data has been loaded.
   *
   * @throws QuorateException from {@link #notReady} if it has not
   */
  protected final void requireReady() {
    if (!isReady()) {
      throw notReady();
    }
  }

  /** {@return the reason why there is no data} */
  protected final QuorateException notReady() {
    return problem
        .get()
        .map(QuorateException::forCaller)
        .orElseGet(
            () ->
                new UnavailableException(
                    name + " is not loaded yet. The client is " + client.describeConnection()));
  }

  /**
   * {@return the value of a znode}
   *
   * @param <T> the type of the values
   * @param codec converts the values
   * @param znode the znode; null data counts as empty
   */
  protected static <T> T decode(Codec<T> codec, Znode znode) {
    byte[] data = znode.data();
    return codec.decode(data == null ? new byte[0] : data);
  }

  /**
   * Reads the value of a znode, and notes a failure as a problem.
   *
   * @param <T> the type of the values
   * @param where the path of the znode
   * @param znode the znode to read
   * @param decoder throws an exception if the value is invalid
   * @return the value; null after a failure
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

  /**
   * {@return a future that completes when this copy shows a write, or after the request timeout}
   *
   * @param zxid the zxid of the write
   */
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

  /** {@return a future that completes when the listeners have returned} It fails if one threw. */
  protected final CompletableFuture<?> listenersReturned() {
    return Futures.all(changeListeners.stream().map(ConflatingListener::returned).toList());
  }

  /**
   * Calls {@link #update}, and then the listeners.
   *
   * @param zxid the zxid of the new state
   * @param znodes by path, as of {@code zxid}
   * @param changes since the last call
   */
  protected final void onChanged(long zxid, Map<String, Znode> znodes, List<ZnodeChange> changes) {
    C change = update(zxid, znodes, changes);
    answered.complete(Optional.empty());
    restoredAsOfNanos = null;
    checked(SAVED_COPY, null);
    save.run();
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

  /**
   * Notes that a znode cannot be read.
   *
   * @param where the path of the znode
   * @param refusal null if it can be read again
   */
  protected final void onRefused(String where, @Nullable QuorateException refusal) {
    if (where.equals(path)) {
      answered.complete(Optional.empty());
    }
    String place = "refused " + where;
    if (refusal == null || !problems.containsKey(place)) {
      checked(place, refusal);
    }
    if (refusal instanceof ClientClosedException) {
      ready.completeExceptionally(refusal);
    }
  }

  private final class Owner implements SubtreeFollower.Owner {
    @Override
    public boolean needsOldData() {
      return LocalCopy.this.needsOldData();
    }

    @Override
    public void changed(long zxid, Map<String, Znode> znodes, List<ZnodeChange> changes) {
      onChanged(zxid, znodes, changes);
    }

    @Override
    public void refused(String where, @Nullable QuorateException refusal) {
      onRefused(where, refusal);
    }
  }
}
