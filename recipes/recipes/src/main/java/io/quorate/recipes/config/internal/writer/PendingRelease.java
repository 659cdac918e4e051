package io.quorate.recipes.config.internal.writer;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.quorate.client.CreateOptions;
import io.quorate.client.NoAuthException;
import io.quorate.client.Op;
import io.quorate.client.OperationException;
import io.quorate.client.QuorateClient;
import io.quorate.client.RequestTooLargeException;
import io.quorate.client.Znode;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.DataLimits;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.config.Release;
import io.quorate.recipes.config.ReleaseConflictException;
import io.quorate.recipes.config.ValueChange;
import io.quorate.recipes.config.internal.format.ConfigLayout;
import io.quorate.recipes.config.internal.format.ConfigZnodes;
import io.quorate.recipes.config.internal.format.Documents;
import io.quorate.recipes.config.internal.format.LineMerge;
import io.quorate.recipes.config.internal.protocol.ConfigTenants;
import io.quorate.recipes.config.internal.protocol.ReleaseLabel;
import io.quorate.recipes.config.internal.protocol.ValueWrites;
import io.quorate.recipes.config.internal.writer.Options.Mode;
import io.quorate.recipes.config.internal.writer.ReleaseHistory.Rollback;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.znodes.Attempts;
import io.quorate.recipes.internal.znodes.Parents;
import io.quorate.recipes.internal.znodes.RemoteTree;
import io.quorate.recipes.internal.znodes.ZnodeReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The wanted values and the conditions of one release. It compares them with the stored values, and
 * stores the resulting {@link Plan} in one transaction. Not thread-safe.
 */
public final class PendingRelease {
  /** The size of the paths and the data of a release. A request has a little more room. */
  private static final int BYTES_MAX = DataLimits.DATA_BYTES_MAX + (16 << 10);

  private final QuorateClient client;
  private final ReleaseHistory history;
  private final Executor parser;
  private final @Nullable Supplier<CompletableFuture<Rollback>> rollback;
  private final SortedMap<String, Optional<byte[]>> wanted = new TreeMap<>();
  private final Map<String, Optional<ZnodeStat>> expected = new TreeMap<>();
  private final List<Op> further = new ArrayList<>();
  private String message = "";
  private String commit = "";
  private long after = -1;
  private String kind = ReleaseLabel.PLAIN;
  private List<String> withoutEvidence = List.of();

  /** The only changes that may be stored, because the readers have checked no others. */
  private Predicate<ValueChange> isChecked = change -> true;

  /**
   * @param zxid a reader that has reached it has the wanted values, or newer ones
   */
  public record Outcome(Optional<Release> release, long zxid) {}

  /**
   * @param parser parses the documents, away from the thread of the connection
   * @param rollback finds the values to restore; null for a release with new values
   */
  public PendingRelease(
      QuorateClient client,
      ReleaseHistory history,
      Executor parser,
      @Nullable Supplier<CompletableFuture<Rollback>> rollback) {
    this.client = client;
    this.history = history;
    this.parser = parser;
    this.rollback = rollback;
  }

  public String message() {
    return message;
  }

  public Executor parser() {
    return parser;
  }

  public void setMessage(String text) {
    message = text;
  }

  public void setCommit(String id) {
    commit = id;
  }

  public void setAfter(long number) {
    after = number;
  }

  public void expect(String key, @Nullable ZnodeStat stat) {
    expected.put(valid(key), Optional.ofNullable(stat));
  }

  public void add(Op op) {
    further.add(op);
  }

  public void edit(String key, Optional<byte[]> data) {
    // No policy holds up a rollback, so it must not carry a new value.
    if (rollback != null) {
      throw new IllegalStateException(
          "A rollback only restores values. Change " + key + " in a release of its own.");
    }
    wanted.put(valid(key), data);
  }

  private String valid(String key) {
    String fault =
        ConfigZnodes.isSkipped(key.isEmpty() ? history.root() : key)
            ? "names that begin with a dot are left out"
            : history.pathOf(key).length() > DataLimits.HISTORY_PATH_CHARS_MAX
                ? "its path has more than " + DataLimits.HISTORY_PATH_CHARS_MAX + " characters"
                : ZnodePath.problemWith(history.pathOf(key));
    if (fault != null) {
      throw new IllegalArgumentException(
          "config key '" + (key.isEmpty() ? history.root() : key) + "': " + fault);
    }
    return key;
  }

  /** Returns the values that would change, and stores nothing. */
  public CompletableFuture<List<ValueChange>> changes() {
    return plan(client)
        .thenCompose(
            plan ->
                ConfigTenants.check(client, written(plan)).thenApply(checked -> plan.changes()));
  }

  public PendingRelease copy(boolean isForced) {
    PendingRelease copy = withConditions(new PendingRelease(client, history, parser, rollback));
    copy.wanted.putAll(wanted);
    copy.kind = isForced ? ReleaseLabel.FORCED : ReleaseLabel.PLAIN;
    return copy;
  }

  /**
   * Returns a release with the changes of a plan that has passed its stages. Other values matter
   * only for the conditions.
   */
  private PendingRelease exactly(Plan plan) {
    Rollback fixed = new Rollback(plan.restores(), -1, false, plan.changes());
    PendingRelease copy =
        withConditions(
            new PendingRelease(
                client, history, parser, () -> client.syncAsync().thenApply(synced -> fixed)));
    copy.kind = ReleaseLabel.STAGED;
    for (ValueChange change : plan.changes()) {
      Znode old = plan.found().get(change.key());
      copy.expected.put(
          change.key(),
          old == null || change.before() == null ? Optional.empty() : Optional.of(old.stat()));
    }
    return copy;
  }

  /** Stores the release of a rollout. */
  public CompletableFuture<Optional<Release>> store(
      Plan plan, Mode mode, List<Op> ops, List<String> unproven) {
    PendingRelease last = mode == Mode.STAGED ? exactly(plan) : copy(mode == Mode.FORCED);
    last.isChecked = mode == Mode.FORCED || ops.isEmpty() ? isChecked : plan::has;
    last.further.addAll(ops);
    last.withoutEvidence = mode == Mode.FORCED ? List.of() : unproven;
    return last.store().thenApply(Outcome::release);
  }

  private PendingRelease withConditions(PendingRelease other) {
    other.expected.putAll(expected);
    other.further.addAll(further);
    other.after = after;
    other.message = message;
    other.commit = commit;
    return other;
  }

  public CompletableFuture<Outcome> store() {
    return new Attempts(client, toString())
        .repeat(inTime -> prepare(inTime).thenCompose(plan -> attempt(inTime, plan)))
        .thenApply(Supplier::get);
  }

  /** The supplier throws the failure of a further operation, which must not be retried. */
  private CompletableFuture<Supplier<Outcome>> attempt(QuorateClient inTime, Plan plan) {
    CompletableFuture<Outcome> sent = send(inTime, plan);
    Supplier<Outcome> outcome = sent::join;
    return sent.thenApply(done -> outcome)
        .exceptionallyCompose(
            failure ->
                Futures.unwrap(failure) instanceof OperationException refusal
                        && refusal.opIndex() >= plan.ops().size() - further.size()
                    ? completedFuture(outcome)
                    : failedFuture(failure));
  }

  private CompletableFuture<Outcome> send(QuorateClient inTime, Plan plan) {
    if (plan.changes().isEmpty()) {
      return completedFuture(new Outcome(Optional.empty(), plan.zxid()));
    }
    return ValueWrites.send(inTime, plan.ops())
        .thenApply(
            done -> {
              OpResult.Recorded made = (OpResult.Recorded) inTime.spi().resultOf(done, 1);
              return new Outcome(
                  Optional.of(
                      new Release(
                          made.number(),
                          done.zxid(),
                          made.timeMillis(),
                          made.author(),
                          message,
                          commit,
                          plan.keys(),
                          false,
                          kind.equals(ReleaseLabel.FORCED),
                          plan.isRollback(),
                          withoutEvidence)),
                  done.zxid());
            });
  }

  /**
   * Plans the release. The new document of a tenant first gets a private znode without data,
   * because the readers of a rollout's proposal are those of its znode.
   */
  public CompletableFuture<Plan> prepare(QuorateClient inTime) {
    return plan(inTime)
        .thenCompose(
            plan ->
                ConfigTenants.check(inTime, written(plan))
                    .thenCompose(
                        missing ->
                            missing.isEmpty()
                                ? completedFuture(plan)
                                : ConfigTenants.reserve(inTime, missing)
                                    .thenCompose(reserved -> plan(inTime))));
  }

  /** Nothing holds up a rollback, and the servers give a restored value its old readers. */
  private List<String> written(Plan plan) {
    return plan.changes().stream()
        .filter(change -> change.after() != null && !plan.isRollback())
        .map(change -> history.pathOf(change.key()))
        .toList();
  }

  private CompletableFuture<Plan> plan(QuorateClient inTime) {
    // A transaction cannot check that a znode is missing, but it can check the whole folder.
    // If this client may not read the folder, the servers refuse a release that needs the check.
    boolean needsNewest =
        Stream.concat(wanted.keySet().stream(), expected.keySet().stream()).distinct().count() > 1
            && (wanted.containsValue(Optional.empty()) || expected.containsValue(Optional.empty()));
    CompletableFuture<Rollback> base =
        rollback != null
            ? rollback.get()
            : (needsNewest
                    ? Futures.orIf(NoAuthException.class, history.newest(), 0L)
                    : inTime.syncAsync().thenApply(synced -> -1L))
                .thenApply(newest -> new Rollback(-1, newest, false, List.of()));
    return base.thenCompose(
        restored -> {
          SortedMap<String, Optional<byte[]>> target = new TreeMap<>();
          restored
              .changes()
              .forEach(each -> target.put(each.key(), Optional.ofNullable(each.after())));
          target.putAll(wanted);
          return RemoteTree.read(inTime, tree -> read(tree, target.keySet()))
              .thenCompose(found -> requireAfter().thenApply(holds -> found))
              // Parsing must not occupy the thread that serves the connection.
              .thenApplyAsync(found -> compare(restored, target, found), parser);
        });
  }

  private Map<String, Znode> read(ZnodeReader tree, Set<String> keys) {
    Map<String, Znode> found = new HashMap<>();
    Stream.concat(keys.stream(), expected.keySet().stream())
        .forEach(
            key ->
                Optional.ofNullable(tree.get(history.pathOf(key)))
                    .ifPresent(znode -> found.put(key, znode)));
    return found;
  }

  private CompletableFuture<?> requireAfter() {
    return after < 0
        ? completedFuture(true)
        : history
            .newest()
            .thenAccept(
                newest -> {
                  if (newest > after) {
                    throw new ReleaseConflictException(
                        "Expected no change of %s after release %d, found release %d. Nothing was stored."
                            .formatted(history.root(), after, newest));
                  }
                });
  }

  private Plan compare(
      Rollback restored, SortedMap<String, Optional<byte[]>> target, Map<String, Znode> found) {
    List<Op> ops = new ArrayList<>();
    List<Op> writes = new ArrayList<>();
    List<ValueChange> changes = new ArrayList<>();
    boolean reliesOnFolder = rollback != null;
    requireConditions(found);
    if (restored.expectsBefore()) {
      restored.changes().forEach(it -> target.put(it.key(), reverted(restored, it, found)));
    }
    SortedSet<String> keys = new TreeSet<>(target.keySet());
    keys.addAll(expected.keySet());
    long bytes = 0;
    for (String key : keys) {
      String path = history.pathOf(key);
      Znode znode = found.get(key);
      byte[] old = Documents.dataOf(znode);
      byte[] data = target.getOrDefault(key, Optional.ofNullable(old)).orElse(null);
      boolean differs = !Arrays.equals(old, data);
      if (znode != null && (!differs || expected.containsKey(key) || restored.expectsBefore())) {
        ops.add(Op.check(path, znode.stat().version()));
        ops.add(Op.checkCzxid(path, znode.stat().czxid()));
      }
      reliesOnFolder |= znode == null && !differs;
      if (differs) {
        if (!isChecked.test(new ValueChange(key, old, data))) {
          throw changed(key, "the processes were asked");
        }
        ValueWrites.requireLasting(path, znode, data != null && wanted.containsKey(key));
        changes.add(new ValueChange(key, old, data));
        writes.addAll(write(path, znode, data));
        bytes += path.length() + (data == null ? 0 : data.length);
      }
    }
    long newest = reliesOnFolder && restored.newest() >= 0 ? restored.newest() : after;
    String asRollback =
        kind.equals(ReleaseLabel.FORCED) ? ReleaseLabel.FORCED_ROLLBACK : ReleaseLabel.ROLLBACK;
    ops.addAll(
        0,
        new ReleaseLabel(
                restored.number() >= 0 ? asRollback : kind, commit, message, withoutEvidence)
            .begin(
                history.root(), after >= 0 ? Math.min(after, newest) : newest, restored.number()));
    ops.addAll(writes);
    ops.addAll(further);
    boolean isTooLarge =
        bytes > BYTES_MAX
            || changes.size() > DataLimits.HISTORY_VALUES_MAX
            || ops.size() > DataLimits.MULTI_OPS_MAX;
    if (!changes.isEmpty() && isTooLarge) {
      String why =
          ("The release is too large: it changes %d values with %d bytes in %d operations."
                  + " The limits are %d values, 1 MiB and %d operations. Nothing was stored."
                  + " Divide it, or roll back one release at a time.")
              .formatted(
                  changes.size(),
                  bytes,
                  ops.size(),
                  DataLimits.HISTORY_VALUES_MAX,
                  DataLimits.MULTI_OPS_MAX);
      throw new IllegalArgumentException(why, new RequestTooLargeException(why));
    }
    checkNewValues(changes);
    return new Plan(
        changes,
        ops,
        found.values().stream().mapToLong(each -> each.stat().mzxid()).max().orElse(0),
        changes.stream().map(each -> history.pathOf(each.key())).toList(),
        found,
        restored.number());
  }

  private void requireConditions(Map<String, Znode> found) {
    expected.forEach(
        (key, stat) -> {
          Znode now = found.get(key);
          if (stat.isEmpty()
              ? Documents.dataOf(now) != null
              : now == null
                  || now.stat().czxid() != stat.get().czxid()
                  || now.stat().version() != stat.get().version()) {
            throw changed(key, "it was read");
          }
        });
  }

  /** Returns a value without the change that an undo takes back, but with all later ones. */
  private Optional<byte[]> reverted(Rollback undo, ValueChange inverse, Map<String, Znode> found) {
    String path = history.pathOf(inverse.key());
    byte[] now = Documents.dataOf(found.get(inverse.key()));
    byte[] released = inverse.before();
    byte[] earlier = inverse.after();
    if (Arrays.equals(now, released) || Arrays.equals(now, earlier)) {
      return Optional.ofNullable(earlier);
    }
    Optional<byte[]> merged =
        now == null || released == null || earlier == null
            ? Optional.empty()
            : LineMerge.of(path, released, now, earlier);
    if (merged.isEmpty()) {
      throw new ReleaseConflictException(
          "%s has changed since release %d, and that change conflicts with the undo. Nothing was stored. Undo the later release first, or correct the value in a new one."
              .formatted(path, undo.number() + 1));
    }
    return merged;
  }

  /** A rollback restores even a broken value. */
  private void checkNewValues(List<ValueChange> changes) {
    for (ValueChange change : changes) {
      String path = history.pathOf(change.key());
      if (wanted.containsKey(change.key()) && change.after() != null) {
        Documents.check(
            change.key().isEmpty() ? path : change.key(), change.before(), change.after());
        ConfigLayout.requireLoadable(path);
      }
    }
  }

  private ReleaseConflictException changed(String key, String since) {
    return new ReleaseConflictException(
        "%s has changed since %s. Nothing was stored.".formatted(history.pathOf(key), since));
  }

  private static List<Op> write(String path, @Nullable Znode found, byte @Nullable [] data) {
    Op set = Op.set(path, data);
    if (found == null) {
      return ValueWrites.create(path, data, CreateOptions.DEFAULT);
    }
    if (data == null) {
      return List.of(found.stat().numChildren() == 0 ? Op.delete(path) : set);
    }
    return Parents.isUnwritten(found.stat()) ? List.of(set, Parents.keep(path)) : List.of(set);
  }

  @Override
  public String toString() {
    return "a release of " + history.root();
  }
}
