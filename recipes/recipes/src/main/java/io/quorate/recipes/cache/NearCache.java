package io.quorate.recipes.cache;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.quorate.client.QuorateClient;
import io.quorate.client.UnavailableException;
import io.quorate.client.Watch;
import io.quorate.client.WatchScope;
import io.quorate.client.Znode;
import io.quorate.client.ZnodeEvent;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.Codec;
import io.quorate.recipes.CodecException;
import io.quorate.recipes.internal.Setup;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.internal.follow.FollowedTree;
import io.quorate.recipes.internal.follow.Staleness;
import io.quorate.recipes.internal.znodes.RecipePaths;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Caches the values of the znodes below a path until they change.
 *
 * <p>One watch covers all of them. The event of a change replaces the entry if it carries the data.
 * Otherwise it drops the entry, and the next request loads it again. The cache also remembers that
 * a znode does not exist.
 *
 * <p>Thread-safe; see the {@linkplain io.quorate.recipes rules for threads and failures}.
 *
 * @param <T> the type of the values
 */
public final class NearCache<T> implements AutoCloseable {
  private static final long SIZE = 10_000;

  /** A lost permission causes no event, and hides later changes. */
  private static final Duration RELOAD_AFTER = Duration.ofMinutes(10);

  /**
   * @param zxid of the state that the value is from; the largest one if that is unknown
   */
  private record Entry<T>(Optional<T> value, long zxid) {}

  private final QuorateClient client;
  private final String root;
  private final Codec<T> codec;
  private final Setup setup = new Setup();
  private final Staleness staleness;

  /** Runs the codec for events, because a slow listener would let answers overtake events. */
  private final Executor decoder;

  /** Also has the reads that are under way. So an event drops their results, too. */
  private final Cache<String, CompletableFuture<Entry<T>>> entries;

  private final Object lock = new Object();

  // ---- guarded by lock
  private @Nullable Watch watch;
  private boolean closed;

  /**
   * Only for {@code Quorate.nearCache}.
   *
   * @param client the client that sends the requests
   * @param path the znode above the values
   * @param codec converts the values
   * @hidden
   */
  public NearCache(QuorateClient client, String path, Codec<T> codec) {
    this.client = client;
    this.root = RecipePaths.validOrRoot(path, "a near cache");
    this.codec = Objects.requireNonNull(codec, "codec");
    this.staleness = new Staleness(client);
    this.decoder = client.spi().newSerialExecutor("the codec of near cache " + root);
    this.entries =
        Caffeine.newBuilder()
            .maximumSize(SIZE)
            .expireAfterWrite(RELOAD_AFTER)
            .executor(client.spi().executor())
            .ticker(client.spi()::nanoTime)
            .build();
  }

  /**
   * Limits the number of entries, absent znodes included.
   *
   * @param size the limit; 10,000 by default
   * @return this
   * @throws IllegalArgumentException if {@code size} is negative
   */
  public NearCache<T> maximumSize(long size) {
    setup.allow(this, "maximumSize");
    entries.policy().eviction().orElseThrow().setMaximum(size);
    return this;
  }

  /**
   * Begins to watch for changes.
   *
   * @return this
   */
  public NearCache<T> start() {
    setup.start(this);
    staleness.start();
    synchronized (lock) {
      watchIfNeeded();
    }
    return this;
  }

  /** Holding the lock. */
  private void watchIfNeeded() {
    if (watch != null || closed) {
      return;
    }
    Watch added = client.watch(root, WatchScope.RECURSIVE, this::onEvent);
    watch = added;
    var unused =
        added
            .awaitAsync()
            .whenComplete(
                (done, failure) -> {
                  if (failure == null) {
                    staleness.confirmed(client.spi().nanoTime());
                  } else if (!(Futures.unwrap(failure) instanceof UnavailableException)) {
                    // If no server answered, the client registers it later.
                    unwatch(added);
                  }
                });
  }

  private void unwatch(Watch refused) {
    synchronized (lock) {
      if (watch == refused) {
        watch = null;
        refused.close();
        dropAll();
      }
    }
  }

  /** Holding the lock. */
  private void dropAll() {
    entries.invalidateAll();
    staleness.doubtful();
  }

  private void onEvent(ZnodeEvent event) {
    synchronized (lock) {
      if (event.type() == ZnodeEvent.Type.RESYNC) {
        dropAll();
        // From now on, events tell every change again.
        staleness.confirmed(client.spi().nanoTime());
        return;
      }
      Znode znode = event.znode();
      // A deletion only drops the entry, because the same transaction may create the znode again.
      if (znode != null && isOutdatedBy(event)) {
        CompletableFuture<Entry<T>> entry =
            CompletableFuture.supplyAsync(() -> entry(znode), decoder);
        entries.put(event.path(), entry);
        dropIfItFails(event.path(), entry);
      } else {
        entries.invalidate(event.path());
      }
    }
  }

  /** Whether the znode is cached, and its entry is known to be older than the event. */
  private boolean isOutdatedBy(ZnodeEvent event) {
    CompletableFuture<Entry<T>> cached = entries.policy().getIfPresentQuietly(event.path());
    return cached != null
        && cached.isDone()
        && !cached.isCompletedExceptionally()
        && cached.join().zxid() < event.zxid();
  }

  private void dropIfItFails(String path, CompletableFuture<Entry<T>> entry) {
    var unused =
        entry.whenComplete(
            (value, failure) -> {
              if (failure != null) {
                entries.asMap().remove(path, entry);
              }
            });
  }

  /**
   * {@return the value of a znode; empty if there is no such znode} Asks the ensemble if it is not
   * cached.
   *
   * @param key the path of the znode, relative to the path of this cache
   * @throws CodecException if the znode has other data
   * @throws IllegalArgumentException if the key does not give a valid path
   * @throws IllegalStateException if this cache is closed
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public Optional<T> get(String key) throws InterruptedException {
    return Waits.forAnswer(client, toString(), () -> getAsync(key));
  }

  /**
   * {@return the result of {@link #get} as a future} Concurrent requests of a key cause one read.
   *
   * @param key the path of the znode, relative to the path of this cache
   */
  public CompletableFuture<Optional<T>> getAsync(String key) {
    String path = ZnodePath.child(root, Objects.requireNonNull(key, "key"));
    String fault = ZnodePath.problemWith(path);
    if (fault != null) {
      throw new IllegalArgumentException("key '%s' of %s: %s".formatted(key, this, fault));
    }
    CompletableFuture<Entry<T>> hit = entries.getIfPresent(path);
    if (hit != null) {
      return hit.thenApply(Entry::value);
    }
    CompletableFuture<Entry<T>> load;
    synchronized (lock) {
      if (closed) {
        return CompletableFuture.failedFuture(new IllegalStateException(this + " is closed"));
      }
      // The server gets the watch before the read, so no change between them is missed.
      watchIfNeeded();
      load = entries.get(path, this::load);
    }
    dropIfItFails(path, load);
    return load.thenApply(Entry::value);
  }

  private CompletableFuture<Entry<T>> load(String path) {
    return Futures.orIfGone(
        client.getAsync(path).thenApply(this::entry),
        new Entry<>(Optional.empty(), Long.MAX_VALUE));
  }

  private Entry<T> entry(Znode znode) {
    return new Entry<>(Optional.of(FollowedTree.decode(codec, znode)), znode.zxid());
  }

  /** {@return the time since the last proof that no change was missed} */
  public Duration age() {
    return staleness.age();
  }

  /** {@return the approximate number of entries} */
  public long size() {
    entries.cleanUp();
    return entries.estimatedSize();
  }

  /** Stops watching and drops all entries. */
  @Override
  public void close() {
    synchronized (lock) {
      if (closed) {
        return;
      }
      closed = true;
      if (watch != null) {
        watch.close();
      }
      staleness.close();
      dropAll();
    }
  }

  @Override
  public String toString() {
    return "near cache " + root;
  }
}
