package io.quorate.recipes.config;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.quorate.client.QuorateClient;
import io.quorate.recipes.config.RolloutMachine.Mode;
import io.quorate.recipes.config.internal.Fleet;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.RemoteTree;
import io.quorate.recipes.internal.Setup;
import io.quorate.recipes.internal.Waits;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Asks the running processes about a {@link Draft}, releases it, and waits for their results.
 *
 * <pre>{@code
 * RolloutStatus result = draft.rollout().stages(Stages.parse("1,25%")).start().await();
 * result.lines().forEach(System.out::println);
 * }</pre>
 *
 * <p>The rollout ends with the session of this client. All processes then use the stored values.
 *
 * <p>Set the options before {@link #start}. After that it is thread-safe.
 */
public final class Rollout {
  /** A {@link #check} that takes longer fails its stage. */
  public static final Duration CHECK_TIMEOUT = Duration.ofMinutes(1);

  private static final Stages AT_ONCE = Stages.parse("100%");

  private final QuorateClient client;
  private final Draft draft;
  private final String id;
  private final CompletableFuture<RolloutStatus> result = new CompletableFuture<>();
  private final CompletableFuture<Void> aborted = new CompletableFuture<>();
  private final Setup setup = new Setup();
  private final Executor callbacks;
  private @Nullable Stages stages;
  private Duration deadline = Duration.ofSeconds(5);
  private @Nullable Function<RolloutStatus, CompletableFuture<?>> check;
  private boolean forced;
  private boolean dryRun;
  private boolean allowsUnknownKeys;
  private Consumer<RolloutStatus> listener = status -> {};
  private volatile RolloutStatus status;
  private volatile @Nullable RolloutDriver driver;

  Rollout(QuorateClient client, Draft draft) {
    this.client = client.spi().forRecipes();
    this.draft = draft;
    this.id = HexFormat.of().toHexDigits((int) client.spi().nextLong());
    this.callbacks = client.spi().newCallbackExecutor("a listener of rollout " + id);
    this.status =
        new RolloutStatus(
            id,
            draft.message(),
            List.of(),
            List.of(),
            0,
            RolloutStatus.Phase.PREPARING,
            RolloutStatus.Outcome.RUNNING,
            "",
            0,
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of());
  }

  /**
   * Releases in stages.
   *
   * @param wanted they can only add to a policy, see {@link Stages#and}
   * @return this
   */
  public Rollout stages(Stages wanted) {
    setup.allow(this, "stages");
    stages = Objects.requireNonNull(wanted, "wanted");
    return this;
  }

  /**
   * Sets how long the processes have for each answer.
   *
   * @param time more than zero and at most one hour; 5 s by default
   * @return this
   */
  public Rollout deadline(Duration time) {
    setup.allow(this, "deadline");
    if (time.isNegative() || time.isZero() || time.compareTo(Duration.ofHours(1)) > 0) {
      throw new IllegalArgumentException(
          "Expected a deadline above zero and up to one hour, found " + time + ".");
    }
    deadline = time;
    return this;
  }

  /**
   * Asks your own monitoring after each observation and approval. Without other stages, this
   * implies the single stage {@code 100%}.
   *
   * @param monitoring must not block. The stage fails unless the future succeeds within a minute.
   *     All readers of the values can see the message of a failure
   * @return this
   */
  public Rollout check(Function<RolloutStatus, CompletableFuture<?>> monitoring) {
    setup.allow(this, "check");
    Objects.requireNonNull(monitoring, "monitoring");
    var earlier = check;
    check =
        earlier == null
            ? monitoring
            : now -> earlier.apply(now).thenCompose(ok -> monitoring.apply(now));
    return this;
  }

  /**
   * Accepts new keys that no running process knows, for example for the next version of an
   * application. By default the rollout refuses them, because they may be misspelled. A rollback
   * always accepts them.
   *
   * @return this
   */
  public Rollout allowUnknownKeys() {
    setup.allow(this, "allowUnknownKeys");
    allowsUnknownKeys = true;
    return this;
  }

  /**
   * Stores the release without asking and without stages, also under a policy. The history and the
   * audit log show this.
   *
   * @return this
   */
  public Rollout force() {
    setup.allow(this, "force");
    forced = true;
    return this;
  }

  /**
   * Only asks, whatever the other options say. This needs the permission to write the values.
   *
   * @return this
   */
  public Rollout dryRun() {
    setup.allow(this, "dryRun");
    dryRun = true;
    return this;
  }

  /**
   * Adds a listener for the progress.
   *
   * @param added gets each new status, and the last one before {@link #await} returns
   * @return this
   */
  public Rollout onProgress(Consumer<? super RolloutStatus> added) {
    setup.allow(this, "onProgress");
    listener = listener.andThen(added);
    return this;
  }

  /**
   * Begins in the background.
   *
   * @return this
   */
  public Rollout start() {
    setup.start(this);
    Futures.then(
        Futures.call(() -> draft.plan(client))
            .thenCompose(plan -> stagesFor(plan).thenCompose(all -> drive(plan, all))),
        callbacks,
        result::complete,
        result::completeExceptionally);
    return this;
  }

  private CompletableFuture<Optional<Stages>> stagesFor(Draft.Plan plan) {
    if (forced || dryRun) {
      return completedFuture(Optional.empty());
    }
    List<String> paths = plan.isRollback() ? List.of() : plan.paths();
    return RemoteTree.read(
            client,
            tree -> paths.stream().flatMap(path -> new Fleet(tree).policy(path).stream()).toList())
        .thenApply(
            policies ->
                Stream.concat(policies.stream(), Stream.ofNullable(stages))
                    .reduce(Stages::and)
                    .or(() -> Optional.ofNullable(check).map(any -> AT_ONCE)));
  }

  private CompletableFuture<RolloutStatus> drive(Draft.Plan plan, Optional<Stages> all) {
    Mode mode =
        dryRun ? Mode.DRY_RUN : forced ? Mode.FORCED : all.isPresent() ? Mode.STAGED : Mode.ASKED;
    RolloutDriver next =
        new RolloutDriver(
            client,
            new RolloutMachine(
                mode,
                all.orElse(AT_ONCE),
                deadline,
                check != null,
                allowsUnknownKeys || plan.isRollback()),
            new Proposal(client, id, draft, plan, mode),
            Objects.requireNonNullElse(check, any -> completedFuture(true)),
            now -> {
              status = now;
              callbacks.execute(() -> listener.accept(now));
            });
    driver = next;
    return next.run(aborted);
  }

  /** {@return the id for {@link Releases#approve} and {@link Releases#abort}} */
  public String id() {
    return id;
  }

  /** {@return the newest status} Does not wait. */
  public RolloutStatus status() {
    return status;
  }

  /** {@return the release, as soon as it is stored} */
  public Optional<Release> release() {
    return Optional.ofNullable(driver).flatMap(RolloutDriver::release);
  }

  /** Withdraws the values, and undoes the release in the last stage. Does not wait. */
  public void abort() {
    aborted.complete(null);
  }

  /**
   * {@return the result} A refusal is a result, so check {@link RolloutStatus#succeeded}. A fault
   * of the draft or a missing permission causes the exception of {@link Draft#publish}.
   *
   * @throws InterruptedException if the thread is interrupted while it waits. The rollout goes on
   */
  public RolloutStatus await() throws InterruptedException {
    return Waits.forAnswer(client, toString(), this::awaitAsync);
  }

  /** {@return the result of {@link #await} as a future} */
  public CompletableFuture<RolloutStatus> awaitAsync() {
    return result.copy();
  }

  @Override
  public String toString() {
    return "rollout " + id;
  }
}
