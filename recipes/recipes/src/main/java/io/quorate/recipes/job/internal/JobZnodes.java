package io.quorate.recipes.job.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.Op;
import io.quorate.client.Znode;
import io.quorate.data.CreateMode;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.UnreadableRecordException;
import io.quorate.recipes.internal.process.Fitness;
import io.quorate.recipes.internal.stored.StoredFormat;
import io.quorate.recipes.internal.stored.StoredJson;
import io.quorate.recipes.internal.znodes.Parents;
import io.quorate.recipes.internal.znodes.ZnodeReader;
import io.quorate.recipes.lock.internal.Claim;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The znodes of one job.
 *
 * @param children by name
 */
public record JobZnodes(String path, Map<String, Znode> children) {
  /** Has the {@link JobState}. */
  public static final String STATE = "job-state";

  /** Has the {@link JobLedger}. */
  public static final String LEDGER = "job-ledger";

  /** Has the {@link JobOrder}s of operators, until a runner takes them over. */
  public static final String ORDERS = "job-orders";

  /** Has {@link #PAUSED} or no data. Each start of a run checks its version. */
  public static final String SWITCH = "job-switch";

  /** Exists from the request of a manual run until its start. */
  public static final String REQUEST = "job-request";

  /** The ephemeral znode of a running attempt. Its czxid is the fencing token. */
  public static final String RUN = Claim.RUN;

  /** Begins the name of each process's ephemeral znode, which has its {@link Fitness}. */
  public static final String RUNNER = "runner-";

  /**
   * Begins the name of a runner that keeps the ledger. It sorts after the names of older libraries,
   * which therefore leave the turn to it.
   */
  public static final String NEW_RUNNER = RUNNER + "v2-";

  /** Begins the name of the ephemeral znode of a process in which the job is turned off. */
  public static final String OFF = "off-";

  /** Replaces the fitness of a process that cannot start a run now. */
  public static final String ABSENT = "ABSENT";

  public static final String PAUSED = "paused";
  private static final StoredFormat STATE_FORMAT =
      new StoredFormat(
          "The state of the job",
          1,
          "Repair or delete PATH/" + STATE + ", as the runbook describes.");

  private static final StoredFormat SWITCH_FORMAT =
      new StoredFormat("The switch of the job", 1, "Empty it with 'quorate set'.");

  public static final StoredJson<JobState> CODEC =
      new StoredJson<>(STATE_FORMAT, JobState.class)
          .identifying("open", "plannedMillis", "isManual");

  public static final StoredJson<JobLedger> LEDGER_CODEC =
      new StoredJson<>(
          new StoredFormat("The ledger of the job", 1, "Repair or delete PATH/" + LEDGER + "."),
          JobLedger.class);

  public static final StoredJson<JobOrder.Waiting> ORDERS_CODEC =
      new StoredJson<>(
          new StoredFormat("The list of orders for the job", 1, "Delete PATH/" + ORDERS + "."),
          JobOrder.Waiting.class);

  private static final long OVERDUE_MILLIS = 60_000;
  private static final int CHILDREN_MAX = 1_000;

  /** In name order, these include the znodes that begin with "job-". */
  private static final int FIRST_CHILDREN = 16;

  private static final int STATE_BYTES_MAX = 32 << 10;

  public static boolean isAt(ZnodeReader tree, String path) {
    return tree.stat(ZnodePath.child(path, STATE)) != null;
  }

  /** Returns empty if there is no job. */
  public static Optional<JobStatus> statusAt(ZnodeReader tree, String path) {
    if (!isAt(tree, path)) {
      return Optional.empty();
    }
    // One page is one point in time. Separate reads could take a new attempt for a lost one.
    tree.prefetch(path, FIRST_CHILDREN);
    Map<String, Znode> children = new HashMap<>();
    for (String name : List.of(RUN, STATE, LEDGER, ORDERS, SWITCH, REQUEST)) {
      children.computeIfAbsent(
          name, any -> tree.getIfSmall(ZnodePath.child(path, name), STATE_BYTES_MAX));
    }
    List<String> runners =
        tree.page(path, RUNNER, CHILDREN_MAX).stream().filter(it -> it.startsWith(RUNNER)).toList();
    try {
      JobZnodes job = new JobZnodes(path, children);
      job.requireShown();
      boolean isOff =
          runners.isEmpty() && tree.page(path, OFF, 1).stream().anyMatch(it -> it.startsWith(OFF));
      return job.progress().map(progress -> job.status(progress, runners, isOff));
    } catch (UnreadableRecordException e) {
      return Optional.of(unreadable(tree, path, runners, e));
    }
  }

  /** A newer runner may well run the job. It is overdue only if each runner stands back. */
  private static JobStatus unreadable(
      ZnodeReader tree, String path, List<String> runners, UnreadableRecordException e) {
    byte[] absent = ABSENT.getBytes(UTF_8);
    boolean goesOn =
        e.isNewer()
            && runners.stream()
                .map(name -> tree.getIfSmall(ZnodePath.child(path, name), absent.length))
                .anyMatch(runner -> runner != null && !Arrays.equals(runner.data(), absent));
    return new JobStatus(
        path,
        JobState.first(0, JobState.NEVER),
        JobLedger.first(0),
        e.getMessage() + (goesOn || !e.isNewer() ? "" : " No running process can read the job."),
        !e.isNewer(),
        false,
        false,
        false,
        0,
        goesOn ? JobState.NEVER : 0,
        runners.size(),
        0,
        false);
  }

  /** This build writes no state that is too large to show, but a newer one could. */
  private void requireShown() {
    for (String name : List.of(STATE, LEDGER, ORDERS)) {
      Znode stored = children.get(name);
      if (stored != null && stored.stat().dataLength() > STATE_BYTES_MAX) {
        throw STATE_FORMAT.newer(
            path,
            "has %d bytes, but this process shows at most %d"
                .formatted(stored.stat().dataLength(), STATE_BYTES_MAX));
      }
    }
  }

  private JobStatus status(JobProgress progress, List<String> runners, boolean isOff) {
    JobState state = progress.state();
    JobState.Attempt stored =
        CODEC.decode(path, Objects.requireNonNull(children.get(STATE)).data()).open();
    Znode run = children.get(RUN);
    JobState.Attempt open = state.open();
    long due =
        run == null && open != null
            ? Math.min(state.dueMillis(), open.retryMillis())
            : state.dueMillis();
    return new JobStatus(
        path,
        state,
        progress.ledger(),
        "",
        false,
        isPaused(),
        isOff,
        children.containsKey(REQUEST),
        run == null ? 0 : run.stat().ctimeMillis(),
        isPaused() || isOff ? JobState.NEVER : due + OVERDUE_MILLIS,
        runners.size(),
        stored == null ? 0 : stored.plannedMillis(),
        run == null
            ? !runners.isEmpty() && runners.stream().noneMatch(it -> it.startsWith(NEW_RUNNER))
            : !isLedgerCurrent());
  }

  /**
   * Returns the progress, with the effects of a lost attempt, of an older library and of the
   * waiting orders; empty for a new job.
   *
   * @throws UnreadableRecordException if a record or the switch is damaged, or a newer build has
   *     written it
   */
  public Optional<JobProgress> progress() {
    requireKnownSwitch();
    JobLedger ledger = ledger();
    List<JobOrder> orders = orders();
    Znode stored = children.get(STATE);
    if (stored == null) {
      return Optional.empty();
    }
    JobState state = CODEC.decode(path, stored.data());
    JobProgress progress =
        ledger != null && isLedgerCurrent()
            ? new JobProgress(state, ledger)
            : JobProgress.afterOlderLibrary(
                state, ledger, ledger == null ? 0 : modifiedMillis(LEDGER));
    if (!children.containsKey(RUN)) {
      progress = progress.withoutRunner(modifiedMillis(STATE));
    }
    for (JobOrder each : orders) {
      progress = progress.obey(each, modifiedMillis(ORDERS));
    }
    return Optional.of(progress);
  }

  /**
   * Returns the progress of a job that has no state.
   *
   * @param joinedMillis when the caller has begun to take part
   */
  public JobProgress first(long joinedMillis, long nowMillis) {
    // If somebody has deleted only the state, the periods so far have run already.
    return children.containsKey(SWITCH)
        ? JobProgress.first(nowMillis, ledger()).unknownUntil(nowMillis)
        : JobProgress.first(joinedMillis, null);
  }

  private @Nullable JobLedger ledger() {
    Znode stored = children.get(LEDGER);
    return stored == null ? null : LEDGER_CODEC.decode(path, stored.data());
  }

  /** Returns the orders that no runner has taken over, the oldest first. */
  public List<JobOrder> orders() {
    Znode stored = children.get(ORDERS);
    return stored == null ? List.of() : ORDERS_CODEC.decode(path, stored.data()).orders();
  }

  /** Returns false if the state was last written without the ledger, as older libraries do. */
  public boolean isLedgerCurrent() {
    return children.containsKey(LEDGER) && statOf(LEDGER).mzxid() == statOf(STATE).mzxid();
  }

  /** Throws {@link UnreadableRecordException} if a newer build has set the switch. */
  public void requireKnownSwitch() {
    String position = textOf(SWITCH);
    if (!position.isEmpty() && !position.equals(PAUSED)) {
      throw SWITCH_FORMAT.unknown(path, position);
    }
  }

  /**
   * Returns the transaction that stores the next progress, unless the job has changed. Its first
   * operation writes the state.
   *
   * @param holder if the progress begins an attempt, the name of its process. The last operation
   *     then creates {@link #RUN}
   */
  public List<Op> replacement(JobProgress next, @Nullable String holder) {
    List<Op> ops = new ArrayList<>();
    ops.addAll(
        Parents.replace(pathOf(STATE), children.get(STATE), encode(STATE, CODEC, next.state())));
    ops.addAll(
        Parents.replace(
            pathOf(LEDGER), children.get(LEDGER), encode(LEDGER, LEDGER_CODEC, next.ledger())));
    ops.add(
        children.containsKey(SWITCH)
            ? Op.check(pathOf(SWITCH), statOf(SWITCH).version())
            : Op.create(pathOf(SWITCH), null));
    if (children.containsKey(ORDERS) && children.containsKey(STATE)) {
      ops.add(Op.delete(pathOf(ORDERS), statOf(ORDERS).version()));
    }
    if (holder != null) {
      JobState.Attempt attempt = Objects.requireNonNull(next.state().open());
      if (attempt.isManual() && attempt.number() == 1) {
        ops.add(Op.delete(pathOf(REQUEST)));
      }
      ops.add(Op.create(pathOf(RUN), holder.getBytes(UTF_8), CreateMode.EPHEMERAL));
    }
    return ops;
  }

  /**
   * Returns the operations that store the end of an attempt. These znodes are from before it.
   *
   * @param version of the state, after the attempt has begun
   */
  public List<Op> report(JobProgress begun, int version, JobProgress ended) {
    byte[] state = CODEC.rewrite(path, encode(STATE, CODEC, begun.state()), ended.state());
    return List.of(
        Op.set(pathOf(STATE), state, version),
        Op.set(pathOf(LEDGER), encode(LEDGER, LEDGER_CODEC, ended.ledger())));
  }

  /** Keeps the fields of the stored record that this build does not know. */
  private <T> byte[] encode(String name, StoredJson<T> codec, T next) {
    Znode stored = children.get(name);
    return stored == null ? codec.encode(next) : codec.rewrite(path, stored.data(), next);
  }

  /** Returns the stat of a child that exists. */
  public ZnodeStat statOf(String name) {
    return Objects.requireNonNull(children.get(name)).stat();
  }

  private long modifiedMillis(String name) {
    return statOf(name).mtimeMillis();
  }

  public boolean hasRunners() {
    return children.keySet().stream().anyMatch(name -> name.startsWith(RUNNER));
  }

  public boolean isPaused() {
    return textOf(SWITCH).equals(PAUSED);
  }

  /**
   * Returns whether a runner should start the next run. The names are random, so the jobs spread
   * over the processes. Two runners can disagree for a moment, but only one can create {@link
   * #RUN}.
   *
   * @param suspects they come last, and take turns
   */
  public boolean isTurnOf(String runner, List<String> suspects) {
    List<String> free =
        children.keySet().stream()
            .filter(name -> name.startsWith(RUNNER) && !textOf(name).equals(ABSENT))
            .toList();
    Comparator<String> preference =
        Comparator.<String, Boolean>comparing(name -> name.startsWith(NEW_RUNNER))
            .thenComparingInt(name -> -suspects.indexOf(name))
            .thenComparing(Comparator.naturalOrder());
    return !children.containsKey(RUN)
        && Fitness.able(free, this::textOf).stream().max(preference).equals(Optional.of(runner));
  }

  public String pathOf(String name) {
    return ZnodePath.child(path, name);
  }

  private String textOf(String name) {
    Znode znode = children.get(name);
    byte[] data = znode == null ? null : znode.data();
    return data == null ? "" : new String(data, UTF_8);
  }
}
