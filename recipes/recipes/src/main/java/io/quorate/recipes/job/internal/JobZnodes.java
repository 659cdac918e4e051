package io.quorate.recipes.job.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.Znode;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.UnreadableRecordException;
import io.quorate.recipes.internal.Fitness;
import io.quorate.recipes.internal.ZnodeReader;
import io.quorate.recipes.internal.lock.Claim;
import io.quorate.recipes.internal.stored.StoredFormat;
import io.quorate.recipes.internal.stored.StoredJson;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The znodes of one job.
 *
 * @param children by name
 */
public record JobZnodes(String path, Map<String, Znode> children) {
  /** Has the {@link JobState}. */
  public static final String STATE = "job-state";

  /** Has {@link #PAUSED} or no data. Each start of a run checks its version. */
  public static final String SWITCH = "job-switch";

  /** Exists from the request of a manual run until its start. */
  public static final String REQUEST = "job-request";

  /** The ephemeral znode of a running attempt. Its czxid is the fencing token. */
  public static final String RUN = Claim.RUN;

  /** Begins the name of each process's ephemeral znode, which has its {@link Fitness}. */
  public static final String RUNNER = "runner-";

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

  private static final long OVERDUE_MILLIS = 60_000;
  private static final int CHILDREN_MAX = 1_000;

  /** In name order, these include the znodes that begin with "job-". */
  private static final int FIRST_CHILDREN = 16;

  private static final int STATE_BYTES_MAX = 32 << 10;

  /**
   * A job for people.
   *
   * @param state its progress. An open attempt waits for its repetition unless the job is running
   * @param problem why this build cannot read the job, and what to do; otherwise empty. The other
   *     components then say nothing about its runs
   * @param isDamaged whether no build can read the state. The job is then overdue
   * @param runningSinceMillis 0 unless it is running
   * @param overdueMillis from when on it is overdue, unless a run begins
   */
  public record Status(
      String path,
      JobState state,
      String problem,
      boolean isDamaged,
      boolean isPaused,
      boolean isRequested,
      long runningSinceMillis,
      long overdueMillis,
      int runners) {
    /** Returns the last attempt if it has failed, and will not be repeated. */
    public Optional<JobState.Entry> failure() {
      return state.history().stream()
          .reduce((earlier, later) -> later)
          .filter(last -> last.ending() == JobState.Ending.FAILED && state.open() == null);
    }
  }

  public static boolean isAt(ZnodeReader tree, String path) {
    return tree.stat(ZnodePath.child(path, STATE)) != null;
  }

  /** Returns empty if there is no job. */
  public static Optional<Status> statusAt(ZnodeReader tree, String path) {
    if (!isAt(tree, path)) {
      return Optional.empty();
    }
    // One page is one point in time. Separate reads could take a new attempt for a lost one.
    tree.prefetch(path, FIRST_CHILDREN);
    Map<String, Znode> children = new HashMap<>();
    for (String name : List.of(RUN, STATE, SWITCH, REQUEST)) {
      children.computeIfAbsent(
          name, any -> tree.getIfSmall(ZnodePath.child(path, name), STATE_BYTES_MAX));
    }
    List<String> runners =
        tree.page(path, RUNNER, CHILDREN_MAX).stream().filter(it -> it.startsWith(RUNNER)).toList();
    try {
      JobZnodes job = new JobZnodes(path, children);
      job.requireShown();
      return job.state().map(state -> job.status(state, runners.size()));
    } catch (UnreadableRecordException e) {
      return Optional.of(unreadable(tree, path, runners, e));
    }
  }

  /** A newer runner may well run the job. It is overdue only if each runner stands back. */
  private static Status unreadable(
      ZnodeReader tree, String path, List<String> runners, UnreadableRecordException e) {
    byte[] absent = ABSENT.getBytes(UTF_8);
    boolean goesOn =
        e.isNewer()
            && runners.stream()
                .map(name -> tree.getIfSmall(ZnodePath.child(path, name), absent.length))
                .anyMatch(runner -> runner != null && !Arrays.equals(runner.data(), absent));
    return new Status(
        path,
        JobState.first(0, JobState.NEVER),
        e.getMessage() + (goesOn || !e.isNewer() ? "" : " No running process can read the job."),
        !e.isNewer(),
        false,
        false,
        0,
        goesOn ? JobState.NEVER : 0,
        runners.size());
  }

  /** This build writes no state that is too large to show, but a newer one could. */
  private void requireShown() {
    Znode stored = children.get(STATE);
    if (stored != null && stored.stat().dataLength() > STATE_BYTES_MAX) {
      throw STATE_FORMAT.newer(
          path,
          "has %d bytes, but this process shows at most %d"
              .formatted(stored.stat().dataLength(), STATE_BYTES_MAX));
    }
  }

  private Status status(JobState state, int runners) {
    Znode run = children.get(RUN);
    JobState.Attempt open = state.open();
    long due =
        run == null && open != null
            ? Math.min(state.dueMillis(), open.retryMillis())
            : state.dueMillis();
    return new Status(
        path,
        state,
        "",
        false,
        isPaused(),
        children.containsKey(REQUEST),
        run == null ? 0 : run.stat().ctimeMillis(),
        isPaused() ? JobState.NEVER : due + OVERDUE_MILLIS,
        runners);
  }

  /**
   * Returns the progress; empty for a new job.
   *
   * @throws UnreadableRecordException if the state or the switch is damaged, or a newer build has
   *     written it
   */
  public Optional<JobState> state() {
    requireKnownSwitch();
    Znode stored = children.get(STATE);
    if (stored == null) {
      return Optional.empty();
    }
    JobState state = CODEC.decode(path, stored.data());
    return Optional.of(
        children.containsKey(RUN) ? state : state.withoutRunner(stored.stat().mtimeMillis()));
  }

  /** Throws {@link UnreadableRecordException} if a newer build has set the switch. */
  public void requireKnownSwitch() {
    String position = textOf(SWITCH);
    if (!position.isEmpty() && !position.equals(PAUSED)) {
      throw SWITCH_FORMAT.unknown(path, position);
    }
  }

  /**
   * Returns the data of the next state, with the fields of this one that this build does not know.
   */
  public byte[] encode(JobState next) {
    Znode stored = children.get(STATE);
    return stored == null ? CODEC.encode(next) : CODEC.rewrite(path, stored.data(), next);
  }

  public boolean isPaused() {
    return textOf(SWITCH).equals(PAUSED);
  }

  /**
   * Returns whether a runner should start the next run. The names are random, so the jobs spread
   * over the processes. Two runners can disagree for a moment, but only one can create {@link
   * #RUN}.
   */
  public boolean isTurnOf(String runner) {
    List<String> free =
        children.keySet().stream()
            .filter(name -> name.startsWith(RUNNER) && !textOf(name).equals(ABSENT))
            .toList();
    return !children.containsKey(RUN)
        && Fitness.able(free, this::textOf).stream()
            .max(Comparator.naturalOrder())
            .equals(Optional.of(runner));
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
