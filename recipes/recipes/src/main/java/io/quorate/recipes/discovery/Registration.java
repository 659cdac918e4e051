package io.quorate.recipes.discovery;

import io.quorate.client.CreateOptions;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Subscription;
import io.quorate.client.Znode;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.Codec;
import io.quorate.recipes.CodecException;
import io.quorate.recipes.discovery.internal.InstanceLimits;
import io.quorate.recipes.discovery.internal.InstancePayload;
import io.quorate.recipes.discovery.internal.ServiceZnodes;
import io.quorate.recipes.discovery.internal.Workers;
import io.quorate.recipes.group.PersistentNode;
import io.quorate.recipes.group.internal.KeptZnode;
import io.quorate.recipes.internal.Numbers;
import io.quorate.recipes.internal.Setup;
import io.quorate.recipes.internal.async.CurrentProblem;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.internal.process.Announcements;
import io.quorate.recipes.internal.process.ThisProcess;
import io.quorate.recipes.internal.znodes.RecipePaths;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Registers an instance of a service from {@link #start} to {@link #close}, also after lost
 * sessions. Thread-safe.
 *
 * <p>Processes that register the same id, host and port are workers of one instance. It gets calls
 * while any of them is healthy and does not drain. If another address has the id, this registration
 * waits until the id is free.
 */
public final class Registration implements PersistentNode<Instance> {
  /** The default of {@link #keepIfMissing}. */
  public static final Duration KEEP_IF_MISSING = Duration.ofMinutes(10);

  /** The default of {@link #drainTimeout}, in seconds. */
  public static final int DRAIN_TIMEOUT_SECONDS = 10;

  /** Each step of a warm-up adds so many percent. */
  private static final int WARMTH_STEP = 10;

  private final QuorateClient client;
  private final InstanceCodec codec;
  private final KeptZnode<Instance> znode;
  private final Setup setup = new Setup();
  private volatile Duration keepIfMissing = KEEP_IF_MISSING;
  private volatile Duration warmUp = Duration.ZERO;
  private volatile Duration drainTimeout = Duration.ofSeconds(DRAIN_TIMEOUT_SECONDS);
  private volatile @Nullable Duration minDrainTime;
  private final Set<String> elections = new CopyOnWriteArraySet<>();
  private final List<Subscription> boards = new CopyOnWriteArrayList<>();

  /**
   * Only for {@code Quorate.register}.
   *
   * @param client the client that sends the requests
   * @param root the znode above the services
   * @param service the name of the service
   * @param instance the address and the attributes to publish
   * @hidden
   */
  public Registration(QuorateClient client, String root, String service, Instance instance) {
    this(
        client,
        RecipePaths.valid(root, "the services"),
        instance,
        new InstanceCodec(
            InstanceLimits.validName(service, "name of a service"),
            Workers.validId(instance.id()),
            HexFormat.of().toHexDigits(client.spi().nextLong())
                + HexFormat.of().toHexDigits(client.spi().nextLong()),
            client.clientName()));
  }

  private Registration(QuorateClient client, String root, Instance instance, InstanceCodec codec) {
    this.znode =
        new KeptZnode<>(
            client,
            ZnodePath.child(ZnodePath.child(root, codec.service), instance.id()),
            codec,
            instance,
            "discovery",
            new InstanceRules());
    this.client = client;
    this.codec = codec;
  }

  private static final class InstanceCodec implements Codec<Instance> {
    final String service;
    final String id;
    final String clientName;

    /** By this text, the process recognizes its own znodes. */
    final String token;

    /** The token of the first worker of the instance. An override is bound to it. */
    volatile String registration;

    InstanceCodec(String service, String id, String token, String clientName) {
      this.clientName = clientName;
      this.service = service;
      this.id = id;
      this.token = token;
      this.registration = token;
    }

    @Override
    public byte[] encode(Instance instance) {
      if (!instance.id().equals(id)) {
        throw new IllegalArgumentException(
            "an instance keeps its id: expected %s, found %s".formatted(id, instance.id()));
      }
      return InstancePayload.encode(service, instance, registration, token, clientName);
    }

    @Override
    public Instance decode(byte[] bytes) {
      return InstancePayload.decode(id, bytes);
    }
  }

  /**
   * Sets how long the instance stays {@linkplain Instances#missing missing}.
   *
   * @param time how long callers may use the instance after its session has expired; 10 minutes by
   *     default. Another registration at its address ends that time, but a program without one does
   *     not
   * @return this
   * @throws IllegalArgumentException if the time is negative
   */
  public Registration keepIfMissing(Duration time) {
    setup.allow(this, "keepIfMissing");
    keepIfMissing = Numbers.notNegative("keepIfMissing", time);
    return this;
  }

  /**
   * Lets the instance gain its weight gradually. It begins with 10%, and the time counts while the
   * instance takes requests.
   *
   * @param time the time until it has its whole weight; zero by default
   * @return this
   * @throws IllegalArgumentException if the time is negative
   */
  public Registration warmUp(Duration time) {
    setup.allow(this, "warmUp");
    warmUp = Numbers.notNegative("warmUp", time);
    return this;
  }

  /**
   * Limits how long {@link #drain} waits.
   *
   * @param time the longest wait for the callers; 10 s by default
   * @return this
   * @throws IllegalArgumentException if the time is negative
   */
  public Registration drainTimeout(Duration time) {
    setup.allow(this, "drainTimeout");
    drainTimeout = Numbers.notNegative("drainTimeout", time);
    return this;
  }

  /**
   * Makes {@link #drain} also wait for callers that cannot report. Such callers use Curator, or
   * lack the permission.
   *
   * @param time the shortest wait. By default it is 2 s if no caller reports, and otherwise zero
   * @return this
   * @throws IllegalArgumentException if the time is negative
   */
  public Registration minDrainTime(Duration time) {
    setup.allow(this, "minDrainTime");
    minDrainTime = Numbers.notNegative("minDrainTime", time);
    return this;
  }

  /**
   * Lets callers find this instance with {@link Discovery#leader} while this client leads an
   * election. The attribute {@code leader:PATH} then has the fencing token. Before a leader steps
   * down, it waits up to a second until the calls of these callers have ended.
   *
   * <p>Only this process may answer at the address of the instance.
   *
   * @param election the path of the election. Earlier elections still apply
   * @return this
   */
  public Registration leaderOf(String election) {
    setup.allow(this, "leaderOf");
    elections.add(RecipePaths.valid(election, "an election"));
    return this;
  }

  private final class LeaderAttribute implements Announcements.Board {
    private final String name;

    LeaderAttribute(String election) {
      name = Announcements.ATTRIBUTE + election;
    }

    @Override
    public void show(long fencingToken) {
      var unused = updateAsync(it -> it.with(name, Long.toString(fencingToken)));
    }

    @Override
    public CompletableFuture<?> clear() {
      Drain drain = new Drain(client, path(), Announcements.PATIENCE, Duration.ZERO);
      return updateAsync(it -> it.without(name))
          .thenCompose(done -> drain.await(znode.storedZxid()));
    }
  }

  @Override
  public Registration start() {
    setup.start(this);
    elections.forEach(it -> boards.add(Announcements.of(client).add(it, new LeaderAttribute(it))));
    if (!warmUp.isZero()) {
      warm(WARMTH_STEP);
    }
    // A process that tries the values of a rollout at its start must get no calls before it is
    // healthy.
    ThisProcess process = ThisProcess.of(client);
    var unused = process.ready().thenRun(znode::start);
    unused =
        process
            .failedStart()
            .thenCompose(
                failed ->
                    updateAsync(
                        it ->
                            it.health(
                                Health.DOWN,
                                "Its start with the values of a rollout has failed.")));
    return this;
  }

  /** The instance itself takes the steps, so that no reader needs a clock. */
  private void warm(int percent) {
    CompletableFuture<Void> written =
        get().warmth() == percent
            ? awaitAsync()
            : updateAsync(instance -> instance.warmth(percent));
    if (percent < InstanceLimits.WARM) {
      Duration step = warmUp.dividedBy(InstanceLimits.WARM / WARMTH_STEP - 1);
      Runnable next = () -> warm(percent + (get().isAvailable() ? WARMTH_STEP : 0));
      var unused = written.thenRun(() -> client.spi().schedule(step, next));
    }
  }

  @Override
  public Registration onPresenceChange(Consumer<Boolean> listener) {
    znode.onPresenceChange(listener);
    return this;
  }

  @Override
  public Registration onProblem(Consumer<? super QuorateException> listener) {
    znode.onProblem(listener);
    return this;
  }

  /**
   * Asks for no new requests, and waits until each caller has seen that and ended its calls. The
   * instance can then stop without a failed request. While other workers serve, calls continue, and
   * the web server of this process must finish those that it has accepted.
   *
   * <p>The call first waits and fails like {@link #update}. Then it waits for the callers, at most
   * the {@link #drainTimeout}.
   *
   * @return the answers of the callers, also after the timeout
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public DrainResult drain() throws InterruptedException {
    return Waits.forAnswer(client, "the drain of " + path(), this::drainAsync);
  }

  /** {@return the result of {@link #drain} as a future} */
  public CompletableFuture<DrainResult> drainAsync() {
    CompletableFuture<Void> written = updateAsync(instance -> instance.draining(true));
    Duration timeout = client.requestTimeout();
    Subscription timer =
        client
            .spi()
            .schedule(
                timeout,
                () ->
                    written.completeExceptionally(
                        Waits.timedOut(
                            client,
                            path() + " to be written",
                            timeout,
                            () -> CurrentProblem.describe(problem()))));
    return written
        .whenComplete((done, failure) -> timer.close())
        .thenCompose(done -> forgetMissing(client))
        .thenCompose(
            done ->
                new Drain(client, path(), drainTimeout, minDrainTime).await(znode.storedZxid()));
  }

  /**
   * Takes requests again after {@link #drain}. Waits and fails like {@link #update}.
   *
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void resume() throws InterruptedException {
    update(instance -> instance.draining(false));
  }

  /** {@return a future that completes when the result of {@link #resume} is written} */
  public CompletableFuture<Void> resumeAsync() {
    return updateAsync(instance -> instance.draining(false));
  }

  @Override
  public CompletableFuture<Void> closeAsync() {
    boards.forEach(Subscription::close);
    if (!codec.registration.equals(codec.token)) {
      // The client may close right after this registration, so a predecessor goes first.
      var unused = forgetMissing(client);
    }
    CompletableFuture<Void> closed = znode.closeAsync();
    // The znode of a lost session is missing now, or will be.
    QuorateClient patient = client.withRequestTimeout(KEEP_IF_MISSING);
    var unused =
        closed
            .thenCompose(done -> deleteIfOwn(patient, path()))
            .thenCompose(done -> forgetMissing(patient));
    return closed;
  }

  private CompletableFuture<?> forgetMissing(QuorateClient sender) {
    return Workers.forgetMissing(sender, ZnodePath.parent(path()), get());
  }

  /** Never fails, because the time to live ends the znode in any case. */
  private CompletableFuture<Boolean> deleteIfOwn(QuorateClient patient, String at) {
    return patient
        .getAsync(at)
        .thenCompose(
            found ->
                InstancePayload.isOf(codec.token, found.data())
                    ? patient
                        .multiAsync(Op.checkCzxid(at, found.stat().czxid()), Op.delete(at))
                        .thenApply(done -> true)
                    : CompletableFuture.completedFuture(false))
        .exceptionally(failure -> false);
  }

  @Override
  public String path() {
    return znode.path();
  }

  @Override
  public Instance get() {
    return znode.get();
  }

  @Override
  public boolean isPresent() {
    return znode.isPresent();
  }

  @Override
  public Optional<QuorateException> problem() {
    return znode.problem();
  }

  @Override
  public void await(Duration timeout) throws InterruptedException {
    znode.await(timeout);
  }

  @Override
  public CompletableFuture<Void> awaitAsync() {
    return znode.awaitAsync();
  }

  @Override
  public void set(Instance value) throws InterruptedException {
    znode.set(value);
  }

  @Override
  public CompletableFuture<Void> setAsync(Instance value) {
    return znode.setAsync(value);
  }

  @Override
  public void update(UnaryOperator<Instance> change) throws InterruptedException {
    znode.update(change);
  }

  @Override
  public CompletableFuture<Void> updateAsync(UnaryOperator<Instance> change) {
    return znode.updateAsync(change);
  }

  @Override
  public void close() {
    Waits.forEnsemble(client, closeAsync());
  }

  @Override
  public String toString() {
    return "Registration(" + path() + ")";
  }

  private final class InstanceRules implements KeptZnode.Rules {
    private boolean hasChosen;

    @Override
    public CompletableFuture<String> choosePath(String present) {
      QuorateClient untimed = client.spi().onIoThread().spi().withoutRequestTimeout();
      if (hasChosen) {
        return place(untimed, present);
      }
      hasChosen = true;
      return Workers.hasFurther(untimed, ZnodePath.parent(present), codec.id)
          .thenCompose(
              any -> any ? place(untimed, present) : CompletableFuture.completedFuture(present));
    }

    private CompletableFuture<String> place(QuorateClient untimed, String present) {
      return Workers.place(untimed, ZnodePath.parent(present), get(), codec.token)
          .thenApply(
              place -> {
                String joined = place.registration();
                // After a lost session it keeps its registration, which may have an override.
                if (joined != null
                    && znode.storedZxid() == 0
                    && !joined.equals(codec.registration)) {
                  codec.registration = joined;
                  var unused = updateAsync(same -> same); // encodes the instance again
                }
                // A further worker keeps its name, so that it replaces the znode of its last
                // session.
                return present.endsWith(codec.token) && !place.isTaken() ? present : place.path();
              })
          .exceptionally(tooLarge -> present);
    }

    @Override
    public CreateOptions createOptions() {
      return ServiceZnodes.createOptions(keepIfMissing);
    }

    @Override
    public boolean isDamaged(Znode found) {
      try {
        InstancePayload.decode(get().id(), found.data());
        return false;
      } catch (CodecException e) {
        return true;
      }
    }

    @Override
    public boolean isOwn(Znode found, long lostSession) {
      return InstancePayload.isOf(codec.token, found.data());
    }
  }
}
