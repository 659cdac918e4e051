package io.quorate.recipes.config;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.quorate.client.CreateOptions;
import io.quorate.client.NoAuthException;
import io.quorate.client.Op;
import io.quorate.client.OperationException;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorateClient;
import io.quorate.client.RequestTooLargeException;
import io.quorate.client.Znode;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.DataLimits;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.config.internal.format.ConfigLayout;
import io.quorate.recipes.config.internal.format.ConfigZnodes;
import io.quorate.recipes.config.internal.format.Documents;
import io.quorate.recipes.config.internal.format.LineMerge;
import io.quorate.recipes.config.internal.protocol.ConfigTenants;
import io.quorate.recipes.config.internal.protocol.ReleaseLabel;
import io.quorate.recipes.config.internal.protocol.ValueWrites;
import io.quorate.recipes.config.internal.writer.Options.Mode;
import io.quorate.recipes.config.internal.writer.Plan;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.internal.znodes.Attempts;
import io.quorate.recipes.internal.znodes.Parents;
import io.quorate.recipes.internal.znodes.RemoteTree;
import io.quorate.recipes.internal.znodes.ZnodeReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Collects the changes of one release. Nothing is stored before {@link #publish}.
 *
 * <p>Not thread-safe. Do not change a draft or its arrays while one of its requests runs.
 */
public final class Draft {
  /** The size of the paths and the data of a release. A request has a little more room. */
  private static final int BYTES_MAX = DataLimits.DATA_BYTES_MAX + (16 << 10);

  private final QuorateClient client;
  private final Releases releases;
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
   * @param number the change whose values are restored
   * @param newest the changes are right only while this is the newest number; -1 if always
   * @param expectsBefore whether to keep what has changed since the old data of the changes
   */
  record Rollback(long number, long newest, boolean expectsBefore, List<ValueChange> changes) {}

  /**
   * @param zxid a reader that has reached it has the wanted values, or newer ones
   */
  record Outcome(Optional<Release> release, long zxid) {}

  Draft(
      QuorateClient client,
      Releases releases,
      @Nullable Supplier<CompletableFuture<Rollback>> rollback) {
    this.client = client;
    this.releases = releases;
    this.rollback = rollback;
  }

  /**
   * Sets the reason for the release. All readers of its values can see it.
   *
   * @param text together with the commit at most 1 KiB
   * @return this
   */
  public Draft message(String text) {
    message = Objects.requireNonNull(text, "text");
    return this;
  }

  String message() {
    return message;
  }

  /**
   * Names the commit from which the values come.
   *
   * @param id for example a Git hash
   * @return this
   */
  public Draft commit(String id) {
    commit = Objects.requireNonNull(id, "id");
    return this;
  }

  /**
   * Creates or replaces a value.
   *
   * @param key the path of the value below the root
   * @param data the new value
   * @return this
   * @throws IllegalStateException if this draft is a rollback
   */
  public Draft put(String key, byte[] data) {
    return edit(key, Optional.of(data));
  }

  /**
   * Deletes a value if it exists. The values below it stay.
   *
   * @param key the path of the value below the root
   * @return this
   * @throws IllegalStateException if this draft is a rollback
   */
  public Draft delete(String key) {
    return edit(key, Optional.empty());
  }

  private Draft edit(String key, Optional<byte[]> data) {
    // No policy holds up a rollback, so it must not carry a new value.
    if (rollback != null) {
      throw new IllegalStateException(
          "A rollback only restores values. Change " + key + " in a release of its own.");
    }
    wanted.put(valid(key), data);
    return this;
  }

  /**
   * Requires that a value has not changed since it was read.
   *
   * @param key the path of the value below the root
   * @param stat its stat; null if the value must not exist. Unless the draft creates the value,
   *     this needs the permission to read the root
   * @return this
   */
  public Draft expect(String key, @Nullable ZnodeStat stat) {
    expected.put(valid(key), Optional.ofNullable(stat));
    return this;
  }

  /**
   * Requires that no value below the root has changed since a release. To give a folder an exact
   * content, read {@link Releases#newest} first and then the values.
   *
   * @param number the newest change that the caller knows; 0 for none
   * @return this
   */
  public Draft after(long number) {
    if (number < 0) {
      throw new IllegalArgumentException("Expected a release of 0 or more, found " + number);
    }
    after = number;
    return this;
  }

  /**
   * Adds an operation to the transaction, for example the guard of a lock. It is not sent if no
   * value differs.
   *
   * @param op if it fails, nothing is stored
   * @return this
   */
  public Draft with(Op op) {
    further.add(op);
    return this;
  }

  private String valid(String key) {
    String fault =
        ConfigZnodes.isSkipped(key.isEmpty() ? releases.root() : key)
            ? "names that begin with a dot are left out"
            : releases.pathOf(key).length() > DataLimits.HISTORY_PATH_CHARS_MAX
                ? "its path has more than " + DataLimits.HISTORY_PATH_CHARS_MAX + " characters"
                : ZnodePath.problemWith(releases.pathOf(key));
    if (fault != null) {
      throw new IllegalArgumentException(
          "config key '" + (key.isEmpty() ? releases.root() : key) + "': " + fault);
    }
    return key;
  }

  /**
   * {@return the values that would change, in the order of their keys} Stores nothing.
   *
   * @throws ReleaseConflictException if a condition does not hold
   * @throws DocumentSyntaxException if a new value is broken JSON, YAML or properties
   * @throws IllegalArgumentException if the release does not fit into one request
   * @throws ReleaseNotFoundException if the history does not have the data
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public List<ValueChange> changes() throws InterruptedException {
    return Waits.forAnswer(client, toString(), this::changesAsync);
  }

  /** {@return the result of {@link #changes} as a future} */
  public CompletableFuture<List<ValueChange>> changesAsync() {
    return plan(client)
        .thenCompose(
            plan ->
                ConfigTenants.check(client, written(plan)).thenApply(checked -> plan.changes()));
  }

  /**
   * Stores all changes in one transaction, without asking any process. See also {@link #rollout}.
   *
   * @return the release; empty if no value differs
   * @throws ReleaseConflictException if a condition does not hold
   * @throws DocumentSyntaxException if a new value is broken JSON, YAML or properties
   * @throws IllegalArgumentException if the release does not fit into one request
   * @throws ReleaseNotFoundException if the history does not have the data
   * @throws NoAuthException if a permission is missing, or if a rollback would show the data of a
   *     deleted znode to more readers
   * @throws io.quorate.client.ProtectedException if a policy covers a value
   * @throws OutcomeUnknownException if the session ended before the answer
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public Optional<Release> publish() throws InterruptedException {
    return Waits.forAnswer(client, toString(), this::publishAsync);
  }

  /** {@return the result of {@link #publish} as a future} */
  public CompletableFuture<Optional<Release>> publishAsync() {
    return store().thenApply(Outcome::release);
  }

  /** {@return a rollout, which asks the running processes before it stores the changes} */
  public Rollout rollout() {
    return new Rollout(client, copy(false));
  }

  Releases releases() {
    return releases;
  }

  Draft copy(boolean isForced) {
    Draft copy = withConditions(new Draft(client, releases, rollback));
    copy.wanted.putAll(wanted);
    copy.kind = isForced ? ReleaseLabel.FORCED : ReleaseLabel.PLAIN;
    return copy;
  }

  /**
   * Returns a draft with the changes of a plan that has passed its stages. Other values matter only
   * for the conditions.
   */
  private Draft exactly(Plan plan) {
    Rollback fixed = new Rollback(plan.restores(), -1, false, plan.changes());
    Draft copy =
        withConditions(
            new Draft(client, releases, () -> client.syncAsync().thenApply(synced -> fixed)));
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
  CompletableFuture<Optional<Release>> store(
      Plan plan, Mode mode, List<Op> ops, List<String> unproven) {
    Draft last = mode == Mode.STAGED ? exactly(plan) : copy(mode == Mode.FORCED);
    last.isChecked = mode == Mode.FORCED || ops.isEmpty() ? isChecked : plan::has;
    last.further.addAll(ops);
    last.withoutEvidence = mode == Mode.FORCED ? List.of() : unproven;
    return last.publishAsync();
  }

  private Draft withConditions(Draft other) {
    other.expected.putAll(expected);
    other.further.addAll(further);
    other.after = after;
    return other.message(message).commit(commit);
  }

  CompletableFuture<Outcome> store() {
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
  CompletableFuture<Plan> prepare(QuorateClient inTime) {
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
        .map(change -> releases.pathOf(change.key()))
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
                    ? Futures.orIf(NoAuthException.class, releases.newestAsync(), 0L)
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
              .thenApplyAsync(found -> compare(restored, target, found), releases.parser());
        });
  }

  private Map<String, Znode> read(ZnodeReader tree, Set<String> keys) {
    Map<String, Znode> found = new HashMap<>();
    Stream.concat(keys.stream(), expected.keySet().stream())
        .forEach(
            key ->
                Optional.ofNullable(tree.get(releases.pathOf(key)))
                    .ifPresent(znode -> found.put(key, znode)));
    return found;
  }

  private CompletableFuture<?> requireAfter() {
    return after < 0
        ? completedFuture(true)
        : releases
            .newestAsync()
            .thenAccept(
                newest -> {
                  if (newest > after) {
                    throw new ReleaseConflictException(
                        "Expected no change of %s after release %d, found release %d. Nothing was stored."
                            .formatted(releases.root(), after, newest));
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
      String path = releases.pathOf(key);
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
                releases.root(), after >= 0 ? Math.min(after, newest) : newest, restored.number()));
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
        changes.stream().map(each -> releases.pathOf(each.key())).toList(),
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
    String path = releases.pathOf(inverse.key());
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
      String path = releases.pathOf(change.key());
      if (wanted.containsKey(change.key()) && change.after() != null) {
        Documents.check(
            change.key().isEmpty() ? path : change.key(), change.before(), change.after());
        ConfigLayout.requireLoadable(path);
      }
    }
  }

  private ReleaseConflictException changed(String key, String since) {
    return new ReleaseConflictException(
        "%s has changed since %s. Nothing was stored.".formatted(releases.pathOf(key), since));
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
    return "a release of " + releases.root();
  }
}
