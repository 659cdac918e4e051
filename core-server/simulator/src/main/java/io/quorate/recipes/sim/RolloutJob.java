package io.quorate.recipes.sim;

import static io.quorate.recipes.sim.RandomStream.MILLI;

import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.Codec;
import io.quorate.recipes.config.Config;
import io.quorate.recipes.config.ConfigSnapshot;
import io.quorate.recipes.config.ConfigTree;
import io.quorate.recipes.config.Draft;
import io.quorate.recipes.config.ReaderStatus;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.config.Rollout;
import io.quorate.recipes.config.RolloutStatus;
import io.quorate.recipes.config.RolloutStatus.Phase;
import io.quorate.recipes.config.Stages;
import io.quorate.recipes.internal.disk.CopyDirectory;
import io.quorate.recipes.sim.ConfigChange.Effect;
import io.quorate.recipes.sim.ConfigChange.Way;
import io.quorate.recipes.sim.RolloutChecker.Reader;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Reads configuration and changes it. Program 0 only writes, mostly in stages. The others read, and
 * now and then compete with it. The job also aims faults at drivers and canaries.
 */
final class RolloutJob implements Job {
  private static final List<String> STEPS = List.of("1", "1", "1,2", "2,3", "1,75%", "1,zone=1");

  private static final long UNREADY_NANOS_MAX = 15_000 * MILLI;

  final ClientContext context;
  final List<Reader> readers = new ArrayList<>();
  private final RolloutChecker checker;
  private final RandomStream random;
  private final Releases releases;
  private final Map<String, Config<String>> configs = new TreeMap<>();
  private long unhealthyNanos;
  private boolean isWriting;

  RolloutJob(ClientContext context, RolloutChecker checker) {
    this.context = context;
    this.checker = checker;
    this.random = context.random("rollout");
    this.releases = context.recipes().releases(RolloutChecker.ROOT);
    checker.add(this);
    if (context.program() > 0) {
      context.after(0, this::read); // it must also start while no server answers
    }
  }

  String application() {
    return "app" + context.program() % 3;
  }

  String host() {
    return "host" + context.program();
  }

  private int zone() {
    return context.program() % 2;
  }

  /** Returns when a health check has failed last. */
  long unhealthyNanos() {
    return unhealthyNanos;
  }

  // ---- reading

  private void read() {
    context
        .recipes()
        .identify(application(), Map.of("zone", Integer.toString(zone()), "host", host()));
    if (zone() == 1) {
      CopyDirectory.open(
          context.client(),
          checker.copyOf(this),
          (nanos, task) ->
              context.after(
                  nanos,
                  () -> {
                    task.run();
                    checker.checkCopyOf(this);
                  }));
    }
    if (context.program() % 3 != 0) {
      readTree();
    } else {
      readValue(RolloutChecker.LIVE.get(0));
    }
    if (context.program() % 3 == 1) {
      readAtStart();
    }
    if (random.oneIn(2)) {
      context.after(random.between(0, 2_000 * MILLI), () -> readValue(any(RolloutChecker.LIVE)));
    }
    // An operator replaces a process that stays unready, as it does after the death of a writer.
    context.after(UNREADY_NANOS_MAX, this::restartIfUnready);
  }

  private void restartIfUnready() {
    if (!context.recipes().isReady()) {
      context.crash();
    } else if (!checker.hasAgreed()) {
      context.after(UNREADY_NANOS_MAX, this::restartIfUnready);
    }
  }

  private void readTree() {
    ConfigTree tree = context.recipes().configTree(RolloutChecker.ROOT + "/" + RolloutChecker.TREE);
    Function<ConfigSnapshot, Map<String, String>> byKey =
        texts ->
            RolloutChecker.valuesOf(
                RolloutChecker.LIVE, key -> texts.get(ZnodePath.name("/" + key)));
    Reader reader =
        newReader(RolloutChecker.LIVE, () -> byKey.apply(tree.get()), tree.awaitAsync());
    tree.onChange(now -> use(reader, byKey.apply(now)));
    tree.validate(now -> validate(now.values().values())).health(() -> isHealthy(reader)).start();
  }

  private void readValue(String key) {
    if (checker.hasAgreed()) {
      return;
    }
    Config<String> config =
        context
            .recipes()
            .config(RolloutChecker.ROOT + "/" + key, Codec.TEXT)
            .initially(RolloutChecker.MISSING);
    Reader reader = newReader(List.of(key), () -> Map.of(key, config.get()), config.awaitAsync());
    config.onChange(now -> use(reader, Map.of(key, now)));
    configs.put(
        key,
        config.validate(now -> validate(List.of(now))).health(() -> isHealthy(reader)).start());
  }

  /** Like the address of a database, this value is never read again. */
  private void readAtStart() {
    String key = RolloutChecker.AT_START;
    Config<String> config =
        context
            .recipes()
            .config(RolloutChecker.ROOT + "/" + key, Codec.TEXT)
            .initially(RolloutChecker.MISSING);
    Reader reader = newReader(List.of(key), () -> Map.of(key, config.get()), config.awaitAsync());
    config.validate(now -> validate(List.of(now))).health(() -> isHealthy(reader)).start();
  }

  private Reader newReader(
      List<String> keys, Supplier<Map<String, String>> getter, CompletableFuture<?> loaded) {
    Reader reader = checker.newReader(this, keys, getter);
    readers.add(reader);
    context.then(loaded, done -> started(reader), failure -> context.failed("start", failure));
    return reader;
  }

  private void started(Reader reader) {
    reader.started();
    if (!reader.isLive()) {
      suffer(reader); // the others do that in their listeners
    }
  }

  private void validate(Collection<String> values) {
    for (ConfigChange change : checker.changesIn(values).filter(it -> !it.wasStored()).toList()) {
      change.checkedBy(this);
      if (change.effect == Effect.FATAL_CHECK && !context.process().isDead()) {
        context.crash();
      }
    }
    if (checker.changesIn(values).anyMatch(it -> it.effect == Effect.INVALID)) {
      throw new IllegalArgumentException("invalid");
    }
  }

  private void use(Reader reader, Map<String, String> values) {
    reader.uses(values);
    suffer(reader);
  }

  private void suffer(Reader reader) {
    for (ConfigChange change : reader.inUse().toList()) {
      long nanos = random.between(0, change.stages.observation().toNanos());
      if (change.effect == Effect.FATAL) {
        strike(random.oneIn(2) ? 0 : nanos, context::crash);
        if (change.hasStarted(this)) {
          checker.restartInALoop(host(), change);
        }
      } else if (!change.wasStored() && random.oneIn(10)) {
        strike(2 * nanos, random.oneIn(2) ? context::freeze : context::isolate);
      }
    }
  }

  private boolean isHealthy(Reader asked) {
    boolean isHealthy = readers.stream().flatMap(Reader::inUse).noneMatch(ConfigChange::harms);
    asked.inUse().forEach(change -> change.probed(this, isHealthy));
    unhealthyNanos = isHealthy ? unhealthyNanos : context.monitor().nowNanos();
    return isHealthy;
  }

  // ---- writing

  @Override
  public void begin() {
    isWriting = false;
    context.after(random.between(0, (context.program() == 0 ? 300 : 15_000) * MILLI), this::write);
  }

  private void write() {
    if (!checker.isBusy()) {
      return;
    }
    isWriting = true;
    Way way = context.program() == 0 && !random.oneIn(5) ? Way.STAGED : any(List.of(Way.values()));
    if (context.program() == 0 && random.oneIn(20)) {
      way = Way.ASKED;
      checker.freezeReaders();
    }
    Effect effect =
        switch (way) {
          case PLAIN, FORCED -> Effect.NONE;
          case ASKED, DRY_RUN ->
              any(List.of(Effect.NONE, Effect.NONE, Effect.INVALID, Effect.FATAL_CHECK));
          case STAGED -> random.oneIn(3) ? Effect.NONE : any(List.of(Effect.values()));
        };
    List<String> live = random.oneIn(3) ? RolloutChecker.LIVE : List.of(any(RolloutChecker.LIVE));
    List<String> keys =
        switch (way == Way.STAGED ? random.below(10) : 9) {
          case 0, 1 -> List.of(RolloutChecker.AT_START);
          case 2 -> List.of(RolloutChecker.AT_START, live.get(0));
          case 3 -> List.of(RolloutChecker.UNREAD, live.get(0));
          default -> live;
        };
    if (keys.contains(RolloutChecker.AT_START) && random.oneIn(3)) {
      effect = Effect.FATAL;
    }
    // Few rollouts get as far as a start. The first one has the best chance, because all readers
    // run.
    if (way == Way.STAGED && !checker.hasChanges() && random.oneIn(2)) {
      keys = List.of(RolloutChecker.AT_START);
      effect = Effect.FATAL;
    }
    Stages stages =
        new Stages(
            Stages.parse(any(STEPS)).steps(), random.millis(20, 400), random.oneIn(3), List.of());
    ConfigChange change = checker.newChange(context, way, effect, keys, stages);
    Draft draft = releases.draft();
    keys.forEach(key -> draft.put(key, Codec.TEXT.encode(change.value)));
    CompletableFuture<?> result =
        way == Way.PLAIN ? writePlainly(change, draft) : drive(change, draft.rollout());
    context.then(
        result,
        done -> begin(),
        failure -> {
          context.trace(change.value + " failed: " + failure.getClass().getSimpleName());
          context.failed(change.value, failure);
          begin();
        });
  }

  private CompletableFuture<?> writePlainly(ConfigChange change, Draft draft) {
    Config<String> config = change.keys.size() == 1 ? configs.get(change.keys.get(0)) : null;
    return config == null
        ? draft.publishAsync()
        : config.updateAsync(
            old -> {
              checker.requireStored(this, "an update", List.of(old));
              return change.value;
            });
  }

  private CompletableFuture<?> drive(ConfigChange change, Rollout rollout) {
    switch (change.way) {
      case FORCED -> rollout.force();
      case DRY_RUN -> rollout.dryRun();
      case STAGED ->
          rollout
              .stages(change.stages)
              .check(status -> check(change, status))
              .restart(
                  process -> restart(change, rollout, process.host()), ReaderStatus.UNAUTHENTICATED)
              .restartOnlyInstance()
              // The timeout starts again after an election, a granted start and a withdrawal. All
              // these waits must fit into the time in which the application has to settle.
              .restartTimeout(random.millis(3_000, 20_000));
      default -> {}
    }
    change.drivenBy(rollout);
    return rollout
        .deadline(random.millis(200, random.oneIn(3) ? 6_000 : 1_000))
        .onProgress(status -> progressed(change, rollout, status))
        .start()
        .awaitAsync()
        .thenAccept(
            last -> {
              context.trace(change.value + " " + last.outcome() + " " + last.lines());
              change.ended(last.outcome());
            });
  }

  private CompletableFuture<?> restart(ConfigChange change, Rollout rollout, String host) {
    change.restarting(host, rollout.status().phase());
    context.after(0, () -> checker.restart(host));
    return CompletableFuture.completedFuture(true);
  }

  private CompletableFuture<?> check(ConfigChange change, RolloutStatus status) {
    boolean passes = !random.oneIn(20);
    change.observed(status, passes);
    return passes
        ? CompletableFuture.completedFuture(true)
        : CompletableFuture.failedFuture(new IllegalStateException("too many errors"));
  }

  private void progressed(ConfigChange change, Rollout rollout, RolloutStatus status) {
    change.progressed(status.phase());
    context.trace(change.value + " " + status.phase() + " " + status.stage());
    long soonNanos = random.oneIn(3) ? 0 : random.between(0, 20 * MILLI);
    // Most can go wrong around the commit, and few rollouts get that far.
    if (random.oneIn(status.phase() == Phase.STORING || status.release() > 0 ? 6 : 25)) {
      strike(
          soonNanos,
          switch (random.below(8)) {
            case 0 -> context::freeze;
            case 1 -> context::isolate;
            case 2 -> rollout::abort;
            case 3 -> () -> context.afterwards(releases.abortAsync(rollout.id()), () -> {});
            default -> () -> killDriver(rollout.status());
          });
    }
    if (status.phase() == Phase.WAITING) {
      context.after(
          random.between(0, 500 * MILLI),
          () -> {
            change.approving(status.stage());
            context.then(
                releases.approveAsync(rollout.id(), status.stage()),
                done -> {},
                failure -> rollout.abort());
          });
    }
  }

  private void killDriver(RolloutStatus status) {
    RecipeMonitor monitor = context.monitor();
    boolean isObserving = status.phase() == Phase.APPLYING || status.phase() == Phase.OBSERVING;
    monitor.markIf(status.phase() == Phase.ASKING, Mark.DRIVER_KILLED_WHILE_ASKING);
    monitor.markIf(isObserving && status.release() == 0, Mark.DRIVER_KILLED_DURING_STAGE);
    monitor.markIf(status.phase() == Phase.STORING, Mark.DRIVER_KILLED_WHILE_STORING);
    monitor.markIf(
        status.phase() != Phase.ENDED && status.release() > 0, Mark.DRIVER_KILLED_AFTER_STORING);
    context.crash();
  }

  private void strike(long nanos, Runnable fault) {
    context.after(
        nanos,
        () -> {
          if (checker.isBusy()) {
            fault.run();
          }
        });
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.below(choices.size()));
  }

  // ---- the end

  boolean isAtRest() {
    return context.isSettling() && context.process().isAwake() && !isWriting;
  }

  @Override
  public void settle() {
    // The checker decides when the writers stop.
  }

  @Override
  public boolean isSettled() {
    return checker.hasAgreed();
  }

  @Override
  public String toString() {
    return context.name() + (isWriting ? " (writing) " : " ") + readers;
  }
}
