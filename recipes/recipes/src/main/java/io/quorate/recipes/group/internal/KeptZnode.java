package io.quorate.recipes.group.internal;

import io.quorate.client.BadVersionException;
import io.quorate.client.ClientClosedException;
import io.quorate.client.CreateOptions;
import io.quorate.client.MultiResult;
import io.quorate.client.NodeExistsException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Subscription;
import io.quorate.client.Watch;
import io.quorate.client.Znode;
import io.quorate.client.ZnodeEvent;
import io.quorate.data.CreateMode;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.DataLimits;
import io.quorate.data.internal.Zxid;
import io.quorate.recipes.Codec;
import io.quorate.recipes.group.PersistentNode;
import io.quorate.recipes.group.ZnodeTakenException;
import io.quorate.recipes.internal.Setup;
import io.quorate.recipes.internal.async.Backoff;
import io.quorate.recipes.internal.async.CurrentProblem;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.internal.znodes.Parents;
import io.quorate.recipes.internal.znodes.RecipePaths;
import io.quorate.recipes.lock.internal.Ephemeral;
import io.quorate.recipes.lock.internal.Removal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The ephemeral znode of a {@link PersistentNode}, and of the recipes that need one.
 *
 * @param <T> the type of the values
 */
// Events and answers change the facts below, and then `step` sends the one request that they call
// for. Requests have no deadline of their own, so each ends by an answer or with its session.
public final class KeptZnode<T> implements PersistentNode<T> {
  /** What a recipe can do differently. The methods run on the I/O thread. */
  public interface Rules {
    Rules PLAIN = new Rules() {};

    /**
     * Returns whether an ephemeral znode at the path is the own one of an earlier session.
     *
     * @param lostSession the session that has ended last
     */
    default boolean isOwn(Znode found, long lostSession) {
      return found.stat().ephemeralOwner() == lostSession;
    }

    /** Returns the path for the next znode, before each creation, and again if it is taken. */
    default CompletableFuture<String> choosePath(String present) {
      return CompletableFuture.completedFuture(present);
    }

    /** Returns the options for each new znode. The mode must be an ephemeral one. */
    default CreateOptions createOptions() {
      return CreateOptions.of(CreateMode.EPHEMERAL);
    }

    /** Returns whether the value must be written again after a change by another client. */
    default boolean isDamaged(Znode found) {
      return false;
    }
  }

  private static final Logger LOG = LoggerFactory.getLogger(KeptZnode.class);

  private static final Duration RETRY_FIRST = Duration.ofMillis(100);
  private static final Duration RETRY_MAX = Duration.ofSeconds(10);

  private record Wanted<T>(T value, byte[] data) {}

  private final QuorateClient client;
  private final QuorateClient untimed;
  private final Codec<T> codec;
  private final Rules rules;
  private final AtomicReference<Wanted<T>> wanted;
  private final Executor executor;
  private final Backoff pause;
  private final Setup setup = new Setup();
  private final Presence presence;
  private final CurrentProblem problem;
  private final CompletableFuture<Void> gone = new CompletableFuture<>();

  // ---- facts, confined to the executor, which is the I/O thread

  /** Changes only by {@link Rules#choosePath}. Read by any thread. */
  private volatile String path;

  /** Identifies the znode that this object has created; 0 if there is none. Read by any thread. */
  private volatile long czxid;

  private volatile long ownerSession;
  private volatile long storedZxid;
  private int version;
  private byte @Nullable [] stored;

  /** Sessions up to this id are over. */
  private long lostSession;

  /** When a znode was last deleted at the path. */
  private long deletedZxid;

  /** The exception for later waiters; null until the close. */
  private @Nullable RuntimeException end;

  private boolean busy;
  private @Nullable Subscription retry;
  private Subscription losses = () -> {};

  /** Null before the start and after the close. */
  private @Nullable Watch watch;

  /** Futures that complete when the znode has the newest value. */
  private final List<CompletableFuture<Void>> waiters = new ArrayList<>();

  public KeptZnode(QuorateClient client, String path, Codec<T> codec, T value) {
    this(client, path, codec, value, "persistent-node", Rules.PLAIN);
  }

  /**
   * @param recipe the name of the recipe in the meters
   */
  public KeptZnode(
      QuorateClient client, String path, Codec<T> codec, T value, String recipe, Rules rules) {
    this.rules = rules;
    this.client = client.spi().onIoThread();
    this.untimed = this.client.spi().withoutRequestTimeout();
    this.path = RecipePaths.valid(path, "a persistent node");
    this.codec = Objects.requireNonNull(codec, "codec");
    this.wanted = new AtomicReference<>(wanted(value));
    this.executor = this.client.spi().executor();
    this.pause = new Backoff(this.client.spi(), RETRY_FIRST, RETRY_MAX);
    Executor callbacks = client.spi().newCallbackExecutor("a listener of " + path);
    this.presence = new Presence(client.spi(), recipe, callbacks);
    this.problem = new CurrentProblem(path, callbacks);
  }

  private Wanted<T> wanted(T value) {
    byte[] data = codec.encode(Objects.requireNonNull(value, "value"));
    if (data.length > DataLimits.DATA_BYTES_MAX) {
      throw new IllegalArgumentException(
          "expected a value of at most %d bytes for %s, found %d"
              .formatted(DataLimits.DATA_BYTES_MAX, path, data.length));
    }
    return new Wanted<>(value, data);
  }

  @Override
  public KeptZnode<T> start() {
    setup.start(this);
    executor.execute(
        () -> {
          if (end != null) {
            return;
          }
          presence.startWaiting();
          losses =
              client.onSessionLost(loss -> executor.execute(() -> onSessionLost(loss.sessionId())));
          follow();
          step();
        });
    return this;
  }

  private void follow() {
    String at = path;
    watch = client.watch(at, event -> executor.execute(() -> onEvent(at, event)));
  }

  @Override
  public String path() {
    return path;
  }

  @Override
  public T get() {
    return now().value();
  }

  private Wanted<T> now() {
    return Objects.requireNonNull(wanted.get());
  }

  @Override
  public boolean isPresent() {
    return presence.value.get()
        && client.sessionId() == ownerSession
        && !client.safeUntil().hasPassed();
  }

  @Override
  public KeptZnode<T> onPresenceChange(Consumer<Boolean> listener) {
    presence.value.listen(listener);
    return this;
  }

  @Override
  public Optional<QuorateException> problem() {
    return problem.get();
  }

  @Override
  public KeptZnode<T> onProblem(Consumer<? super QuorateException> listener) {
    problem.listen(listener);
    return this;
  }

  @Override
  public void await(Duration timeout) throws InterruptedException {
    await(timeout, this::written);
  }

  private void await(Duration timeout, Supplier<CompletableFuture<Void>> written)
      throws InterruptedException {
    Waits.untilReady(
        client,
        path + " to be written",
        timeout,
        written,
        () -> CurrentProblem.describe(problem()));
  }

  @Override
  public CompletableFuture<Void> awaitAsync() {
    return Waits.forCaller(client, written(), done -> {});
  }

  private CompletableFuture<Void> written() {
    CompletableFuture<Void> written = new CompletableFuture<>();
    executor.execute(
        () -> {
          if (end != null) {
            written.completeExceptionally(end);
          } else {
            waiters.removeIf(CompletableFuture::isDone);
            waiters.add(written);
            step();
          }
        });
    return written;
  }

  @Override
  public void set(T value) throws InterruptedException {
    update(before -> value);
  }

  @Override
  public CompletableFuture<Void> setAsync(T value) {
    return updateAsync(before -> value);
  }

  @Override
  public void update(UnaryOperator<T> change) throws InterruptedException {
    await(client.requestTimeout(), () -> updateAsync(change));
  }

  @Override
  public CompletableFuture<Void> updateAsync(UnaryOperator<T> change) {
    wanted.updateAndGet(before -> wanted(change.apply(before.value())));
    return awaitAsync();
  }

  @Override
  public CompletableFuture<Void> closeAsync() {
    executor.execute(() -> end(new IllegalStateException(this + " is closed")));
    return Waits.forCaller(client, gone.copy(), done -> {});
  }

  @Override
  public void close() {
    Waits.forEnsemble(client, closeAsync());
  }

  @Override
  public String toString() {
    return "PersistentNode(" + path + ")";
  }

  // ---- for the recipes that are made of it

  /** {@return the zxid of this object's last write} */
  public long storedZxid() {
    return storedZxid;
  }

  /** Identifies the znode that this object has created; 0 while there is none. */
  public long czxid() {
    return czxid;
  }

  /** Completes when this object or its client is closed. */
  public CompletableFuture<Void> gone() {
    return gone.copy();
  }

  // ---- deciding; from here on confined to the executor ------------------------------------------

  private void step() {
    if (busy || retry != null || watch == null) {
      return;
    }
    if (czxid == 0) {
      atChosenPath(this::create);
    } else if (stored != now().data()) {
      write();
    } else {
      waiters.forEach(waiter -> waiter.complete(null));
      waiters.clear();
    }
  }

  private <A> void send(
      CompletableFuture<A> request, Consumer<A> onAnswer, Consumer<Throwable> onFailure) {
    busy = true;
    Futures.then(
        request,
        executor,
        answer -> {
          busy = false;
          onAnswer.accept(answer);
          proceed();
        },
        failure -> {
          busy = false;
          onFailure.accept(failure);
          proceed();
        });
  }

  private void proceed() {
    if (end == null) {
      step();
    } else if (!busy) {
      remove();
    }
  }

  /** Sends a transaction whose last operation writes the newest value. */
  private void store(
      Function<byte[], CompletableFuture<MultiResult>> transaction, Consumer<Throwable> onFailure) {
    byte[] data = now().data();
    List<CompletableFuture<Void>> served = List.copyOf(waiters);
    send(
        transaction.apply(data),
        result -> {
          ZnodeStat stat = result.stat(result.size() - 1);
          if (stat.ephemeralOwner() > lostSession && stat.mzxid() >= deletedZxid) {
            onStored(stat, data);
            served.forEach(waiter -> waiter.complete(null));
          } // else it was gone before the answer came
        },
        onFailure);
  }

  private void onStored(ZnodeStat stat, byte[] data) {
    czxid = stat.czxid();
    ownerSession = stat.ephemeralOwner();
    version = stat.version();
    stored = data;
    storedZxid = stat.mzxid();
    pause.reset();
    if (end == null) {
      problem.set(null);
      presence.gained();
    }
  }

  /**
   * Runs an action if the path is still the right one. Otherwise the next step begins at the new
   * path.
   */
  private void atChosenPath(Runnable action) {
    send(
        rules.choosePath(path),
        chosen -> {
          if (watch == null) {
            return;
          }
          if (chosen.equals(path)) {
            action.run();
          } else {
            watch.close();
            path = chosen;
            follow();
          }
        },
        this::onFailure);
  }

  private void create() {
    store(
        data ->
            Parents.write(
                untimed,
                path,
                () ->
                    untimed.multiAsync(Op.create(path, data, rules.createOptions().withParents()))),
        failure -> {
          if (failure instanceof NodeExistsException) {
            atChosenPath(this::read);
          } else {
            onFailure(failure);
          }
        });
  }

  /** Another znode is at the path. */
  private void read() {
    send(
        untimed.getAsync(path),
        found -> {
          if (found.stat().ephemeralOwner() != 0 && rules.isOwn(found, lostSession)) {
            replace(found.stat().czxid());
          } else {
            retryAfter(RETRY_MAX, takenBy(found.stat()));
          }
        },
        this::onFailureUnlessGone);
  }

  private ZnodeTakenException takenBy(ZnodeStat stat) {
    long owner = stat.ephemeralOwner();
    String who =
        owner == 0
            ? "%s is a persistent znode, which does not end with a session"
            : "%s belongs to session " + Zxid.format(owner);
    return new ZnodeTakenException(
        (who + ", since %s").formatted(path, Zxid.format(stat.czxid())), path, owner);
  }

  /** Replaces the znode in one transaction, so that other clients never see it missing. */
  private void replace(long old) {
    store(
        data ->
            untimed.multiAsync(
                Op.checkCzxid(path, old),
                Op.delete(path),
                Op.create(path, data, rules.createOptions())),
        this::onFailureUnlessGone);
  }

  private void write() {
    store(
        data -> untimed.multiAsync(Op.checkCzxid(path, czxid), Op.set(path, data, version)),
        failure -> {
          if (Futures.isGone(failure)) {
            onGone();
          } else if (failure instanceof BadVersionException changed) {
            LOG.info("Another client has changed {}. It is written again.", path);
            version = changed.found();
          } else {
            onFailure(failure);
          }
        });
  }

  private void onGone() {
    czxid = 0;
    presence.lost();
  }

  private void onEvent(String at, ZnodeEvent event) {
    if (!at.equals(path)) {
      return;
    }
    if (event.type() == ZnodeEvent.Type.DELETED) {
      deletedZxid = Math.max(deletedZxid, event.zxid());
      if (czxid < deletedZxid) {
        onGone();
      }
    } else if (event.type() == ZnodeEvent.Type.RESYNC) {
      verify(czxid);
    } else {
      Znode now = event.znode();
      if (event.type() == ZnodeEvent.Type.DATA_CHANGED && (now == null || isSuspect(now))) {
        verify(czxid);
      }
      return;
    }
    readAgainIfTaken();
  }

  /** Most events are about this process's own writes, which need no check. */
  private boolean isSuspect(Znode found) {
    return !Arrays.equals(found.data(), now().data()) && rules.isDamaged(found);
  }

  private void onSessionLost(long sessionId) {
    lostSession = Math.max(lostSession, sessionId);
    if (ownerSession <= lostSession) {
      onGone();
    }
    readAgainIfTaken();
  }

  private void readAgainIfTaken() {
    if (problem.get().filter(ZnodeTakenException.class::isInstance).isPresent()) {
      cancelRetry();
    }
    step();
  }

  /** Finds a deletion that was missed, and damaged data. */
  private void verify(long expectedCzxid) {
    if (expectedCzxid == 0) {
      return;
    }
    Futures.then(
        Futures.orIfGone(client.getAsync(path).thenApply(Optional::of), Optional.<Znode>empty()),
        executor,
        znode -> {
          if (czxid != expectedCzxid) {
            return;
          }
          if (znode.isEmpty() || znode.get().stat().czxid() != expectedCzxid) {
            onGone();
          } else if (rules.isDamaged(znode.get())) {
            stored = null;
          }
          step();
        },
        failure -> {});
  }

  private void onFailureUnlessGone(Throwable failure) {
    if (!Futures.isGone(failure)) {
      onFailure(failure);
    }
  }

  private void onFailure(Throwable failure) {
    if (failure instanceof ClientClosedException closed) {
      czxid = 0;
      end(closed);
    } else if (Futures.isSessionEnd(failure)) {
      LOG.debug("{} is written again in the next session: {}", path, failure.getMessage());
    } else {
      retryAfter(pause.next(), (QuorateException) failure);
    }
  }

  private void retryAfter(Duration delay, QuorateException cause) {
    if (end != null) {
      return;
    }
    problem.set(cause);
    Runnable again =
        () -> {
          cancelRetry();
          step();
        };
    retry = client.spi().schedule(delay, () -> executor.execute(again));
  }

  private void cancelRetry() {
    if (retry != null) {
      retry.close();
      retry = null;
    }
  }

  private void end(RuntimeException why) {
    if (end != null) {
      return;
    }
    end = why;
    waiters.forEach(waiter -> waiter.completeExceptionally(why));
    waiters.clear();
    cancelRetry();
    losses.close();
    if (watch != null) {
      watch.close();
      watch = null;
    }
    presence.close();
    if (!busy) {
      remove();
    }
  }

  private void remove() {
    busy = true;
    Runnable removed = () -> gone.complete(null);
    if (czxid == 0) {
      removed.run();
    } else {
      new Removal(client, new Ephemeral(path, czxid, ownerSession), List.of(), removed).begin();
    }
  }
}
