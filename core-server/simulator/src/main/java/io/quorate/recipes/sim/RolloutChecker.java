package io.quorate.recipes.sim;

import static io.quorate.recipes.sim.RandomStream.MILLI;

import io.quorate.client.ConnectionState;
import io.quorate.data.internal.Attachments;
import io.quorate.recipes.Codec;
import io.quorate.recipes.config.Stages;
import io.quorate.recipes.internal.report.Topics;
import io.quorate.server.sim.SimEnvironment;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Compares the values that the processes use with those in the committed log. It decodes no report
 * and no candidate. {@link ConfigChange} has the rules that concern a single change.
 */
final class RolloutChecker implements AutoCloseable {
  static final String ROOT = "/config";
  static final String TREE = "tree";

  /** The keys that the processes read while they run. */
  static final List<String> LIVE = List.of(TREE + "/a", TREE + "/b");

  /** Some processes read this key, but only at their start. */
  static final String AT_START = "start";

  static final String UNREAD = "unread";

  private static final List<String> ALL = List.of(LIVE.get(0), LIVE.get(1), AT_START, UNREAD);

  /** Stands for a key that does not exist. */
  static final String MISSING = "missing";

  /** Outlasts the faults of the servers, because one lost session holds up rollouts for seconds. */
  private static final long BUSY_NANOS = 30_000 * MILLI;

  private static final long TICK_NANOS = 50 * MILLI;

  private static final long RESTART_NANOS = 3_000 * MILLI;

  /** Allows for timers and callbacks that run late. */
  private static final long RETURN_NANOS = 500 * MILLI;

  /** One {@code Config} or {@code ConfigTree}. */
  final class Reader {
    private final RolloutJob process;
    private final List<String> keys;
    private final Supplier<Map<String, String>> getter;
    private final Set<ConfigChange> tried = new HashSet<>();

    /** What its listener has heard last; empty before the start. */
    private Map<String, String> used = Map.of();

    // How long it has run with a candidate that it should have dropped.
    private long withoutContactNanos;
    private long withoutDriverNanos;

    /** How long it has been connected without getting the stored values. */
    private long behindNanos;

    private Reader(RolloutJob process, List<String> keys, Supplier<Map<String, String>> getter) {
      this.process = process;
      this.keys = keys;
      this.getter = getter;
    }

    Stream<ConfigChange> inUse() {
      return changesIn(used.values());
    }

    private Optional<ConfigChange> candidate() {
      return inUse().filter(it -> !it.wasStored()).findFirst();
    }

    void started() {
      mark(hasCanary(), Mark.STARTED_DURING_STAGE);
      mark(process.context.client().sessionId() == 0, Mark.STARTED_FROM_LOCAL_COPY);
      uses(getter.get());
    }

    void uses(Map<String, String> values) {
      ConfigChange before = candidate().orElse(null);
      boolean isStart = used.isEmpty();
      used = new TreeMap<>(values);
      ConfigChange now = candidate().orElse(null);
      if (isStart && now != null) {
        now.startedWith(process);
      }
      environment.trace(process.context.program(), 0, "uses " + used);
      require(states.stream().anyMatch(this::isBasedOn), "WholeReleases");
      require(inUse().noneMatch(it -> it.effect == ConfigChange.Effect.INVALID), "WholeReleases");
      if (now != before) {
        withoutContactNanos = 0;
        withoutDriverNanos = 0;
        mark(before != null && before.hasLostContact(process), Mark.RETURNED_WITHOUT_CONTACT);
        mark(before != null && before.hasLostDriver(), Mark.RETURNED_WITHOUT_DRIVER);
        if (now != null) {
          require(tried.add(now), "CandidateIsTriedOnce");
          now.triedBy(process, keys);
        }
      }
    }

    /** Whether it uses these stored values, or one whole candidate on top of them. */
    private boolean isBasedOn(Map<String, String> state) {
      return state.entrySet().containsAll(used.entrySet())
          || inUse()
              .anyMatch(
                  it ->
                      (it.way == ConfigChange.Way.STAGED || !it.wasStored())
                          && keys.stream()
                              .allMatch(
                                  key ->
                                      Objects.equals(
                                          used.get(key),
                                          it.keys.contains(key) ? it.value : state.get(key))));
    }

    boolean isLive() {
      return !keys.contains(AT_START);
    }

    private void tick() {
      boolean isReady = process.context.recipes().isReady();
      require(
          !isReady
              || inUse()
                  .noneMatch(
                      it -> it.hasStarted(process) && it.effect == ConfigChange.Effect.HARMFUL),
          "UnreadyUntilHealthy");
      // An unready process keeps the values of its start until its health is known.
      if (!isReady || !isLive()) {
        return;
      }
      // The view of a client can be as old as its session timeout.
      long lagNanos = environment.sessionTimeoutMillis() * MILLI + RETURN_NANOS;
      ConfigChange candidate = candidate().orElse(null);
      boolean isConnected =
          process.context.process().isAwake()
              && process.context.client().state() == ConnectionState.CONNECTED;
      behindNanos = isConnected && candidate == null && !isCurrent() ? behindNanos + TICK_NANOS : 0;
      require(behindNanos <= lagNanos, "AllEndOnOneRelease");
      if (candidate != null && process.context.process().isAwake()) {
        withoutContactNanos += candidate.hasLostContact(process) ? TICK_NANOS : 0;
        withoutDriverNanos += candidate.isOver() ? TICK_NANOS : 0;
        require(withoutContactNanos <= RETURN_NANOS, "ReturnsWithoutContact");
        require(withoutDriverNanos <= lagNanos, "CandidateEndsWithDriver");
      }
    }

    /** If nobody answers, even an invalid value is stored. Each reader then keeps its last one. */
    private boolean isCurrent() {
      if (!isLive()) {
        return !used.isEmpty();
      }
      return changesIn(keys.stream().map(stored()::get).toList())
              .anyMatch(it -> it.effect == ConfigChange.Effect.INVALID)
          ? candidate().isEmpty()
          : !used.isEmpty()
              && used.equals(getter.get())
              && stored().entrySet().containsAll(used.entrySet());
    }

    private void mark(boolean isReached, Mark mark) {
      process.context.monitor().markIf(isReached, mark);
    }

    private void require(boolean holds, String rule) {
      if (!holds) {
        report(process, rule, "uses " + used);
      }
    }

    @Override
    public String toString() {
      return used.toString();
    }
  }

  private final SimEnvironment environment;
  private final Path copies;
  private final Map<Integer, RolloutJob> processes = new TreeMap<>();
  private final Map<String, ConfigChange> changes = new LinkedHashMap<>();

  /** The stored values after each change. */
  private final List<Map<String, String>> states =
      new ArrayList<>(List.of(valuesOf(ALL, key -> Optional.empty())));

  private long elapsedNanos;
  private long restNanos;
  private boolean hasAgreed;

  RolloutChecker(SimEnvironment environment) {
    this.environment = environment;
    try {
      copies = Files.createTempDirectory("quorate-rollout");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static Map<String, String> valuesOf(
      List<String> keys, Function<String, Optional<String>> source) {
    Map<String, String> values = new TreeMap<>();
    keys.forEach(key -> values.put(key, source.apply(key).orElse(MISSING)));
    return values;
  }

  void add(RolloutJob process) {
    if (processes.isEmpty()) {
      environment.after(TICK_NANOS, this::tick);
    }
    processes.put(process.context.program(), process);
  }

  Reader newReader(RolloutJob process, List<String> keys, Supplier<Map<String, String>> getter) {
    return new Reader(process, keys, getter);
  }

  boolean hasChanges() {
    return !changes.isEmpty();
  }

  ConfigChange newChange(
      ClientContext writer,
      ConfigChange.Way way,
      ConfigChange.Effect effect,
      List<String> keys,
      Stages stages) {
    ConfigChange change =
        new ConfigChange(environment, writer, changes.size(), way, effect, keys, stages);
    changes.put(change.value, change);
    readers()
        .filter(
            it ->
                !it.used.isEmpty()
                    && it.process.context.recipes().isReady()
                    && it.keys.stream().anyMatch(keys::contains)
                    && hasReported(it.process))
        .forEach(
            it ->
                change.witnesses.add(
                    new ConfigChange.Witness(
                        it.process.context.client().sessionId(),
                        it.process.application(),
                        it.keys)));
    environment.trace(
        writer.program(), 0, "changes " + keys + " to " + change.value + ", " + stages);
    if (hasCanary()) {
      writer
          .monitor()
          .mark(
              switch (way) {
                case PLAIN -> Mark.PLAIN_WRITE_DURING_STAGE;
                case FORCED -> Mark.FORCED_WRITE_DURING_STAGE;
                default -> Mark.ROLLOUT_DURING_STAGE;
              });
    }
    return change;
  }

  Map<String, String> stored() {
    return states.get(states.size() - 1);
  }

  /** Whether the writers go on, and the jobs cause faults of their own. */
  boolean isBusy() {
    return elapsedNanos < BUSY_NANOS;
  }

  /** Whether all processes have ended on the stored values. */
  boolean hasAgreed() {
    return hasAgreed;
  }

  Stream<ConfigChange> changesIn(Collection<String> values) {
    return values.stream().distinct().flatMap(value -> Stream.ofNullable(changes.get(value)));
  }

  private Stream<Reader> readers() {
    return processes.values().stream()
        .filter(it -> !it.context.process().isDead())
        .flatMap(it -> it.readers.stream());
  }

  private boolean hasCanary() {
    return readers().anyMatch(it -> it.isLive() && it.candidate().isPresent());
  }

  private boolean hasReported(RolloutJob process) {
    long session = process.context.client().sessionId();
    return ownersIn(Topics.READERS).stream().filter(owner -> owner == session).count()
        == process.readers.size();
  }

  private List<Long> ownersIn(Attachments topic) {
    return environment.ownersBelow(topic.folder(SimEnvironment.ROOT));
  }

  /** Looks at the znodes of the values, which are all that a ZooKeeper client reads. */
  void committed() {
    Map<String, String> before = stored();
    Map<String, String> now =
        valuesOf(
            ALL,
            key ->
                environment.data(SimEnvironment.ROOT + ROOT + "/" + key).map(Codec.TEXT::decode));
    if (now.equals(before)) {
      return;
    }
    states.add(now);
    readers().forEach(it -> it.behindNanos = 0);
    environment.trace(0, 0, "stored " + now);
    List<ConfigChange> fresh = changesIn(now.values()).filter(it -> !it.wasStored()).toList();
    fresh.forEach(ConfigChange::stored);
    before.forEach(
        (key, old) -> {
          String value = now.getOrDefault(key, MISSING);
          if (!value.equals(old)) {
            changes.values().forEach(it -> it.otherValueStored(key));
            if (fresh.isEmpty()) {
              throw environment.violation(
                  "R36 NoWriteIsLost", 0, old + " was replaced by the older " + value);
            }
          }
        });
  }

  /** Kills the process on a host. The workload starts it again. */
  void restart(String host) {
    processes.values().stream()
        .filter(it -> it.host().equals(host) && !it.context.process().isDead())
        .toList()
        .forEach(it -> it.context.crash());
  }

  /** Restarts a host while the rollout runs, so that each renewed offer would find a start. */
  void restartInALoop(String host, ConfigChange change) {
    environment.after(
        RESTART_NANOS,
        () -> {
          if (isBusy() && !change.isOver()) {
            restart(host);
            restartInALoop(host, change);
          }
        });
  }

  /** Lets all readers fall silent at once. Their sessions last for one more timeout. */
  void freezeReaders() {
    readers().map(it -> it.process.context).distinct().forEach(ClientContext::freeze);
  }

  /** Returns the directory of a local copy, which survives a restart. */
  Path copyOf(RolloutJob process) {
    return copies.resolve("p" + process.context.program());
  }

  void checkCopyOf(RolloutJob process) {
    try (Stream<Path> files = Files.list(copyOf(process))) {
      for (Path file : files.toList()) {
        Properties saved = new Properties();
        try (InputStream in = Files.newInputStream(file)) {
          saved.load(in);
        }
        requireStored(
            process, "its local copy", saved.values().stream().map(String::valueOf).toList());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    process.readers.forEach(
        it -> it.mark(it.candidate().isPresent(), Mark.CANARY_SAVED_LOCAL_COPY));
  }

  void requireStored(RolloutJob process, String purpose, Collection<String> values) {
    changesIn(values)
        .filter(it -> !it.wasStored())
        .forEach(
            it -> report(process, "OthersGetStoredValue", "got " + it.value + " for " + purpose));
  }

  private void tick() {
    elapsedNanos += TICK_NANOS;
    readers().forEach(Reader::tick);
    if (!isBusy() && processes.values().stream().allMatch(RolloutJob::isAtRest)) {
      restNanos += TICK_NANOS;
      Optional<RolloutJob> behind =
          processes.values().stream()
              .filter(
                  it ->
                      !hasReported(it)
                          || !it.context.recipes().isReady()
                          || !it.readers.stream().allMatch(Reader::isCurrent))
              .findFirst();
      int leftovers = ownersIn(Topics.CANDIDATES).size() + ownersIn(Topics.ROLLOUTS).size();
      hasAgreed = behind.isEmpty() && leftovers == 0;
      if (restNanos > 2 * BUSY_NANOS) {
        throw environment.violation(
            "R36 AllEndOnOneRelease",
            0,
            "stored: %s; znodes of rollouts: %d; behind or without a report: %s"
                .formatted(stored(), leftovers, behind));
      }
    }
    if (!hasAgreed) {
      environment.after(TICK_NANOS, this::tick);
    }
  }

  private void report(RolloutJob process, String rule, String fault) {
    ClientContext context = process.context;
    context
        .monitor()
        .report(
            "R36 " + rule,
            context.program(),
            context.name() + " " + fault + "; stored: " + stored());
  }

  @Override
  public void close() {
    try (Stream<Path> files = Files.walk(copies)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
