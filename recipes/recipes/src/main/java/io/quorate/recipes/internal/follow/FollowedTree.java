package io.quorate.recipes.internal.follow;

import io.quorate.client.ClientClosedException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Subscription;
import io.quorate.client.UnavailableException;
import io.quorate.client.Znode;
import io.quorate.recipes.Codec;
import io.quorate.recipes.InvalidValueException;
import io.quorate.recipes.UnreadableRecordException;
import io.quorate.recipes.ZnodeChange;
import io.quorate.recipes.internal.async.CurrentProblem;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.internal.disk.CopyFile;
import io.quorate.recipes.internal.disk.CopyKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Follows a subtree for one recipe. It knows whether the data is loaded, how old it is and what is
 * wrong with it, and can keep it in a file. {@code LiveCopy} describes what users get from it.
 *
 * <p>Thread-safe. Its owner runs on a serial executor.
 */
public final class FollowedTree {
  /** The recipe, which keeps the data in its own form. */
  public interface Owner {
    /**
     * Takes over new data.
     *
     * @param znodes by path, as of {@code zxid}; only valid during this call
     * @param changes since the last call
     */
    void update(long zxid, Map<String, Znode> znodes, List<ZnodeChange> changes);

    /** Returns whether there is something to show after an {@link #update}. */
    default boolean isComplete() {
      return true;
    }

    /** Returns false if {@link #update} reads data only from the new znodes of its changes. */
    default boolean needsOldData() {
      return true;
    }
  }

  /** The place of a problem with the file, see {@link #checked}. */
  private static final String SAVED_COPY = "local copy";

  private final QuorateClient client;
  private final Owner owner;
  private final String path;
  private final String name;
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

  /** By place, see {@link #checked}. */
  private final TreeMap<String, QuorateException> problems = new TreeMap<>();

  /** By zxid, until this copy shows them. */
  private final TreeMap<Long, CompletableFuture<Void>> writes = new TreeMap<>();

  private final List<Runnable> afterUpdate = new ArrayList<>();
  private Subscription source;
  private long shownZxid;
  private boolean started;
  private Runnable save = () -> {};

  /**
   * @param what for messages, such as "tree cache"
   */
  public FollowedTree(QuorateClient client, String what, String path, Owner owner) {
    this.client = client;
    this.owner = owner;
    this.path = path;
    this.name = what + " " + path;
    this.executor = client.spi().newSerialExecutor(name);
    this.problem =
        new CurrentProblem(name, client.spi().newCallbackExecutor("onProblem of " + name));
    this.follower = new SubtreeFollower(client, path, executor, new Source());
    this.sourceAge = follower::age;
    this.source = follower::close;
  }

  public String path() {
    return path;
  }

  public Duration age() {
    Long asOfNanos = restoredAsOfNanos;
    return asOfNanos == null
        ? sourceAge.get()
        : Duration.ofNanos(client.spi().nanoTime() - asOfNanos);
  }

  public Optional<QuorateException> problem() {
    return problem.get();
  }

  public void await(Duration timeout) throws InterruptedException {
    Waits.untilReady(
        client,
        name + " to be loaded",
        timeout,
        this::awaitAsync,
        () -> CurrentProblem.describe(problem()));
  }

  public CompletableFuture<Void> awaitAsync() {
    return ready.copy();
  }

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

  public void onProblem(Consumer<? super QuorateException> listener) {
    problem.listen(listener);
  }

  @Override
  public String toString() {
    return name;
  }

  /**
   * Starts to copy in the background.
   *
   * @param levels how many levels below the path to copy; 0 for the znode alone
   */
  public void begin(int levels) {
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
  public void begin(Supplier<Duration> age, Subscription running) {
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
   *     another thread, some time after an {@link Owner#update}
   * @param restore takes over saved texts if no server answers. It runs at most once, before the
   *     first {@link Owner#update}, which must replace all of them
   */
  public void keepOnDisk(
      CopyKind kind,
      Supplier<Optional<Map<String, String>>> entries,
      Consumer<Map<String, String>> restore) {
    CopyFile file = kind.fileOf(client, path).orElse(null);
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
      afterUpdate.clear();
      checked(SAVED_COPY, e);
      return;
    }
    finishUpdate();
  }

  /**
   * Runs a task between two calls of {@link Owner#update}.
   *
   * @param task must not block
   */
  public void execute(Runnable task) {
    executor.execute(task);
  }

  /** {@return whether the data has been loaded} */
  public boolean isReady() {
    return ready.isDone() && !ready.isCompletedExceptionally();
  }

  /** {@return whether this copy is closed} */
  public boolean isClosed() {
    return closed;
  }

  /**
   * Checks that the data has been loaded.
   *
   * @throws QuorateException from {@link #notReady} if it has not
   */
  public void requireReady() {
    if (!isReady()) {
      throw notReady();
    }
  }

  /** {@return the reason why there is no data} */
  public QuorateException notReady() {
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
   * @param znode the znode; null data counts as empty
   */
  public static <T> T decode(Codec<T> codec, Znode znode) {
    byte[] data = znode.data();
    return codec.decode(data == null ? new byte[0] : data);
  }

  /**
   * Reads the value of a znode, and notes a failure as a problem.
   *
   * @param decoder throws an exception if the value is invalid
   * @return the value; null after a failure
   */
  public <T> @Nullable T read(String where, Znode znode, Function<Znode, T> decoder) {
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
  public void checked(String where, @Nullable QuorateException fault) {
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
   */
  public CompletableFuture<Void> shown(long zxid) {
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

  /**
   * Calls {@link Owner#update}, and then the listeners.
   *
   * @param znodes by path, as of {@code zxid}
   * @param changes since the last call
   */
  public void onChanged(long zxid, Map<String, Znode> znodes, List<ZnodeChange> changes) {
    owner.update(zxid, znodes, changes);
    answered.complete(Optional.empty());
    restoredAsOfNanos = null;
    checked(SAVED_COPY, null);
    save.run();
    shownZxid = zxid;
    SortedMap<Long, CompletableFuture<Void>> shown = writes.headMap(zxid, true);
    shown.values().forEach(write -> write.complete(null));
    shown.clear();
    finishUpdate();
  }

  /** Runs a task when the present update has taken effect, so that listeners find the data. */
  void afterUpdate(Runnable task) {
    afterUpdate.add(task);
  }

  private void finishUpdate() {
    if (owner.isComplete()) {
      ready.complete(null);
    }
    afterUpdate.forEach(Runnable::run);
    afterUpdate.clear();
  }

  /**
   * Notes that a znode cannot be read.
   *
   * @param refusal null if it can be read again
   */
  public void onRefused(String where, @Nullable QuorateException refusal) {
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

  private final class Source implements SubtreeFollower.Owner {
    @Override
    public boolean needsOldData() {
      return owner.needsOldData();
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
