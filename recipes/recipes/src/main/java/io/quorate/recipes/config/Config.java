package io.quorate.recipes.config;

import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Znode;
import io.quorate.recipes.Codec;
import io.quorate.recipes.InvalidValueException;
import io.quorate.recipes.ZnodeChange;
import io.quorate.recipes.cache.LocalCopy;
import io.quorate.recipes.internal.Attempts;
import io.quorate.recipes.internal.Numbers;
import io.quorate.recipes.internal.RecipePaths;
import io.quorate.recipes.internal.Waits;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A value in one znode that every process keeps in memory and follows.
 *
 * <p>If the stored value is corrupt or fails the check, {@link #value} does not change, and {@link
 * #onProblem} reports an {@link InvalidValueException}.
 *
 * <p>A write fails with {@link OutcomeUnknownException} if its session ended before the answer.
 */
public final class Config<T> extends LocalCopy<T> {
  /** The largest number of earlier versions that a history keeps. */
  public static final int HISTORY_MAX = 1000;

  private final Codec<T> codec;
  private final VersionedZnode znode;
  private Consumer<? super T> check = value -> {};
  private @Nullable T initial;
  private int history;
  private volatile @Nullable T value;

  /** As it was when this copy last changed; null if it does not exist. */
  private volatile @Nullable Znode copied;

  /** Whether the value was read; confined to the executor. */
  private boolean stored;

  /** Use {@code Quorate.config}. */
  public Config(QuorateClient client, String path, Codec<T> codec) {
    super(client, "config", RecipePaths.valid(path, "a config"), (was, now) -> now);
    this.codec = Objects.requireNonNull(codec, "codec");
    this.znode = new VersionedZnode(path);
  }

  /** Uses this value until the stored one is loaded, or if there is none. It is not written. */
  public Config<T> initially(T initialValue) {
    initial = Objects.requireNonNull(initialValue, "initialValue");
    value = initialValue;
    return this;
  }

  /**
   * Checks each value that is read or to be written.
   *
   * @param checking throws an exception if the value is wrong
   */
  public Config<T> validate(Consumer<? super T> checking) {
    check = Objects.requireNonNull(checking, "checking");
    return this;
  }

  /**
   * Keeps earlier values for {@link #rollBackTo}. The client sends a value together with the
   * previous one, so both together can have at most 1 MiB.
   *
   * @param versions how many, up to 1000; the default is 0
   */
  public Config<T> history(int versions) {
    history = Numbers.inRange("the number of versions", versions, 0, HISTORY_MAX);
    return this;
  }

  /** Begins to load the value in the background. Returns this. */
  public Config<T> start() {
    begin(0);
    return this;
  }

  /**
   * Returns the newest valid value, or the initial one. Does not wait.
   *
   * @throws QuorateException if there is neither. The message says why
   */
  public T value() {
    T now = value;
    if (now == null) {
      throw notReady();
    }
    return now;
  }

  /**
   * Adds a listener that gets each new valid value. If a value is loaded, the listener gets it
   * first.
   */
  public void onChange(Consumer<? super T> listener) {
    addListener(listener);
  }

  @Override
  protected @Nullable T present() {
    return stored ? value : null;
  }

  @Override
  protected @Nullable T update(
      long zxid, SortedMap<String, Znode> znodes, List<ZnodeChange> changes) {
    Znode found = znodes.get(path());
    copied = found;
    if (found == null || isUnset(found)) {
      checked(path(), initial == null ? absent() : null);
      return null;
    }
    if (changes.isEmpty()) {
      return null;
    }
    T next = read(path(), found, this::valid);
    if (next != null) {
      value = next;
      stored = true;
    }
    return next;
  }

  private T valid(Znode found) {
    T read = decode(codec, found);
    check.accept(read);
    return read;
  }

  @Override
  protected boolean isComplete() {
    return value != null;
  }

  /** Whether the znode may exist only as the parent of others. */
  private boolean isUnset(Znode found) {
    return found.data() == null && initial != null;
  }

  private InvalidValueException absent() {
    return new InvalidValueException(
        path(),
        0,
        "it does not exist. Write the first value with set(value), or use initially(value)",
        null);
  }

  /** Stores a value and returns its version. */
  public long set(T newValue) throws InterruptedException {
    return Waits.forAnswer(client, toString(), () -> setAsync(newValue));
  }

  /** As {@link #set}. */
  public CompletableFuture<Long> setAsync(T newValue) {
    return CompletableFuture.completedFuture(newValue)
        .thenApply(this::encoded)
        .thenCompose(data -> write(Runnable::run, current -> data))
        .thenApply(now -> (long) now.stat().version());
  }

  /**
   * Computes a new value from the present one, stores it and returns it. If another client was
   * faster, this starts again with the newer value.
   *
   * @param change can be called several times
   */
  public T update(UnaryOperator<T> change) throws InterruptedException {
    return Waits.forAnswer(client, toString(), () -> updateAsync(change));
  }

  /** As {@link #update}. */
  public CompletableFuture<T> updateAsync(UnaryOperator<T> change) {
    return write(
            slow(),
            current -> {
              T before = current == null || isUnset(current) ? value : decode(codec, current);
              if (before == null) {
                throw absent();
              }
              return encoded(change.apply(before));
            })
        .thenApply(written -> decode(codec, written));
  }

  /**
   * Stores the value that an earlier version had, and returns the new version.
   *
   * @throws InvalidValueException if the {@link #history} does not have it
   */
  public long rollBackTo(long version) throws InterruptedException {
    return Waits.forAnswer(client, toString(), () -> rollBackToAsync(version));
  }

  /** As {@link #rollBackTo}. */
  public CompletableFuture<Long> rollBackToAsync(long version) {
    return znode
        .read(client, version)
        .thenCompose(old -> write(slow(), current -> encoded(decode(codec, old))))
        .thenApply(now -> (long) now.stat().version());
  }

  /** Returns the earlier versions that {@link #rollBackTo} accepts, oldest first. */
  public List<Long> versions() throws InterruptedException {
    return Waits.forAnswer(client, toString(), this::versionsAsync);
  }

  /** As {@link #versions}. */
  public CompletableFuture<List<Long>> versionsAsync() {
    return znode.versions(client);
  }

  /** Describes the earlier versions and the present one, oldest first. */
  public List<Revision> revisions() throws InterruptedException {
    return Waits.forAnswer(client, toString(), this::revisionsAsync);
  }

  /** As {@link #revisions}. */
  public CompletableFuture<List<Revision>> revisionsAsync() {
    return znode.revisions(client);
  }

  /**
   * Reads the value of the present version or of an earlier one.
   *
   * @throws InvalidValueException if the {@link #history} does not have it
   */
  public T valueAt(long version) throws InterruptedException {
    return Waits.forAnswer(client, toString(), () -> valueAtAsync(version));
  }

  /** As {@link #valueAt}. */
  public CompletableFuture<T> valueAtAsync(long version) {
    return client
        .getAsync(path())
        .thenCompose(
            now ->
                now.stat().version() == version
                    ? CompletableFuture.completedFuture(now)
                    : znode.read(client, version))
        .thenApplyAsync(found -> decode(codec, found), slow());
  }

  /** Returns the version of the stored value. */
  public long version() throws InterruptedException {
    return Waits.forAnswer(client, toString(), this::versionAsync);
  }

  /** As {@link #version}. */
  public CompletableFuture<Long> versionAsync() {
    return client.getAsync(path()).thenApply(now -> (long) now.stat().version());
  }

  /** Returns an executor for functions of the application, which may take long. */
  private Executor slow() {
    return client.spi().newSerialExecutor("a write of " + this);
  }

  private byte[] encoded(T next) {
    check.accept(next);
    return codec.encode(next);
  }

  private CompletableFuture<Znode> write(
      Executor executor, Function<@Nullable Znode, byte[]> change) {
    // For the first attempt. The next one reads, because the copy may be outdated.
    AtomicReference<@Nullable Znode> known = new AtomicReference<>(copied);
    return new Attempts(client, toString())
        .repeat(
            inTime -> {
              Znode copy = known.getAndSet(null);
              return (copy == null
                      ? znode.read(inTime)
                      : CompletableFuture.<@Nullable Znode>completedFuture(copy))
                  .thenComposeAsync(
                      current -> znode.write(inTime, current, change.apply(current), history),
                      executor);
            })
        .thenCompose(written -> shown(written.zxid()).thenApply(done -> written));
  }
}
