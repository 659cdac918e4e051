package io.quorate.recipes.config;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.quorate.client.QuorateClient;
import io.quorate.recipes.UnreadableRecordException;
import io.quorate.recipes.config.internal.protocol.Policies;
import io.quorate.recipes.config.internal.writer.Options;
import io.quorate.recipes.config.internal.writer.Options.Mode;
import io.quorate.recipes.config.internal.writer.PendingRelease;
import io.quorate.recipes.config.internal.writer.Plan;
import io.quorate.recipes.config.internal.writer.Proposal;
import io.quorate.recipes.config.internal.writer.RolloutDriver;
import io.quorate.recipes.internal.Setup;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.internal.znodes.RemoteTree;
import java.time.Duration;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Asks the running processes about a {@link Draft}, lets them try it in stages, and then stores it.
 *
 * <pre>{@code
 * RolloutStatus result = draft.rollout().stages(Stages.parse("1,25%")).start().await();
 * result.lines().forEach(System.out::println);
 * }</pre>
 *
 * <p>Stages need evidence for each changed key from each running application that reads it. A
 * process must have used the new value, or have started with it, and must have stayed healthy.
 * Without stages, the processes only check the values.
 *
 * <p>The rollout ends with the session of this client. All processes then use the stored values.
 *
 * <p>Set the options before {@link #start}. After that it is thread-safe.
 */
public final class Rollout {
  /** A {@link #check} that takes longer fails its stage. */
  public static final Duration CHECK_TIMEOUT = Options.CHECK_TIMEOUT;

  /** The default of {@link #restartTimeout}. */
  public static final Duration RESTART_TIMEOUT = Duration.ofMinutes(3);

  private static final Stages AT_ONCE = Stages.parse("100%");

  private final QuorateClient client;
  private final PendingRelease draft;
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
  private final Set<String> withoutEvidence = new TreeSet<>();
  private final Set<String> overruled = new TreeSet<>();
  private final Set<String> restartable = new TreeSet<>();
  private @Nullable Function<RolloutStatus.Mark, CompletableFuture<?>> restart;
  private boolean restartsOnlyInstance;
  private Duration restartTimeout = RESTART_TIMEOUT;
  private Consumer<RolloutStatus> listener = status -> {};
  private volatile RolloutStatus status;
  private volatile @Nullable RolloutDriver driver;

  Rollout(QuorateClient client, PendingRelease draft) {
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
   * Sets how long the processes have for each answer. If the servers elect a leader during such a
   * wait, the rollout waits that long again.
   *
   * @param time more than zero and at most one hour; 5 s by default
   * @return this
   */
  public Rollout deadline(Duration time) {
    setup.allow(this, "deadline");
    deadline = upToAnHour("deadline", time);
    return this;
  }

  private static Duration upToAnHour(String what, Duration time) {
    if (time.isNegative() || time.isZero() || time.compareTo(Duration.ofHours(1)) > 0) {
      throw new IllegalArgumentException(
          "Expected a " + what + " above zero and up to one hour, found " + time + ".");
    }
    return time;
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
   * Lets keys or applications pass without evidence, such as a key whose code comes later. A
   * rejection or a failure still stops the release. If it needs one of the names, the history shows
   * it as unproven.
   *
   * @param names as in {@link RolloutStatus#missingEvidence}. Each stands for exactly one key, list
   *     or application
   * @return this
   */
  public Rollout withoutEvidence(String... names) {
    setup.allow(this, "withoutEvidence");
    Stream.of(names).filter(name -> !name.isEmpty()).forEach(withoutEvidence::add);
    return this;
  }

  /**
   * Ignores the answers of one process, and keeps the stages for the others. The history shows the
   * release as unproven.
   *
   * @param process the name or the session id of the process
   * @return this
   */
  public Rollout overrule(String process) {
    setup.allow(this, "overrule");
    overruled.add(process);
    return this;
  }

  /**
   * Restarts one process of each application that can try a key only at its start. If the rollout
   * then fails, it restarts the new process too. Without this option, the rollout waits for
   * somebody else to restart a process.
   *
   * <p>A process names its own host. So the command runs only for the identities that you or a
   * policy name, and only for a valid host name that no other application uses.
   *
   * @param command must not block. A failed future ends the rollout, unless the start has begun
   * @param identities as in {@link ReaderStatus#identity}
   * @return this
   */
  public Rollout restart(
      Function<RolloutStatus.Mark, CompletableFuture<?>> command, String... identities) {
    setup.allow(this, "restart");
    restart = Objects.requireNonNull(command, "command");
    restartable.addAll(List.of(identities));
    return this;
  }

  /**
   * Lets {@link #restart} stop an application whose processes all run on one host.
   *
   * @return this
   */
  public Rollout restartOnlyInstance() {
    setup.allow(this, "restartOnlyInstance");
    restartsOnlyInstance = true;
    return this;
  }

  /**
   * Sets how long the rollout waits for a start to begin, and then for it to become ready. If the
   * servers elect a leader during such a wait, the rollout waits that long again.
   *
   * @param time more than zero and at most one hour; 3 minutes by default
   * @return this
   */
  public Rollout restartTimeout(Duration time) {
    setup.allow(this, "restartTimeout");
    restartTimeout = upToAnHour("restart timeout", time);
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
        Futures.call(() -> draft.prepare(client))
            .thenCompose(
                plan -> policiesOf(plan).thenApplyAsync(all -> propose(plan, all), draft.parser()))
            .thenComposeAsync(this::drive, client.spi().executor()),
        callbacks,
        result::complete,
        result::completeExceptionally);
    return this;
  }

  /** Returns the different policies of the changed values. Empty stands for values without one. */
  private CompletableFuture<List<Optional<Stages>>> policiesOf(Plan plan) {
    List<String> paths = forced ? List.of() : plan.paths();
    return RemoteTree.read(client, tree -> paths.stream().map(new Policies(tree)::nearest).toList())
        .thenApply(
            all -> all.stream().map(it -> it.map(Policies.Policy::require)).distinct().toList());
  }

  private Proposal propose(Plan plan, List<Optional<Stages>> policies) {
    // No policy holds up a rollback, but its identities still say whose answers count.
    boolean hasPolicy = policies.stream().anyMatch(Optional::isPresent) && !plan.isRollback();
    boolean isStaged = !forced && !dryRun && (hasPolicy || stages != null || check != null);
    List<Stages> required =
        isStaged && hasPolicy
            ? policies.stream()
                .map(it -> it.orElse(AT_ONCE.observe(Duration.ZERO)))
                .sorted(Comparator.comparingInt(it -> it.identities().size()))
                .toList()
            : policies.stream()
                .filter(any -> policies.size() == 1)
                .flatMap(Optional::stream)
                .map(it -> AT_ONCE.observe(Duration.ZERO).countOnly(it.identities()))
                .toList();
    Stages wanted = stages != null || hasPolicy ? stages : AT_ONCE;
    Stages all =
        Stream.concat(required.stream(), Stream.ofNullable(isStaged ? wanted : null))
            .reduce(Stages::and)
            .orElse(AT_ONCE);
    Mode mode = dryRun ? Mode.DRY_RUN : forced ? Mode.FORCED : isStaged ? Mode.STAGED : Mode.ASKED;
    Options options =
        new Options(
            mode,
            all,
            deadline,
            plan.isRollback(),
            withoutEvidence,
            overruled,
            restart == null ? null : restartable,
            restartsOnlyInstance,
            restartTimeout);
    return new Proposal(
        client,
        id,
        draft.message(),
        plan,
        options,
        (ops, unproven) -> draft.store(plan, mode, ops, unproven));
  }

  private CompletableFuture<RolloutStatus> drive(Proposal proposal) {
    RolloutDriver next =
        new RolloutDriver(
            client,
            proposal,
            Objects.requireNonNullElse(check, any -> completedFuture(true)),
            Objects.requireNonNullElse(restart, any -> completedFuture(true)),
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

  /** Withdraws the values, unless they are stored already. Does not wait. */
  public void abort() {
    aborted.complete(null);
  }

  /**
   * {@return the result} A refusal is a result, so check {@link RolloutStatus#succeeded}. A fault
   * of the draft or a missing permission causes the exception of {@link Draft#publish}.
   *
   * @throws UnreadableRecordException if this process cannot read the policy of a changed value,
   *     unless the rollout is forced. Nothing was changed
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
