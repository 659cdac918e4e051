package io.quorate.recipes.config;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.quorate.client.BadVersionException;
import io.quorate.client.MultiResult;
import io.quorate.client.NoAuthException;
import io.quorate.client.NoNodeException;
import io.quorate.client.NodeExistsException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.DataLimits;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.Protection;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.UnreadableRecordException;
import io.quorate.recipes.config.internal.format.ConfigZnodes;
import io.quorate.recipes.config.internal.format.Documents;
import io.quorate.recipes.config.internal.protocol.Fleet;
import io.quorate.recipes.config.internal.protocol.Places;
import io.quorate.recipes.config.internal.protocol.Policies;
import io.quorate.recipes.config.internal.protocol.ReleaseLabel;
import io.quorate.recipes.config.internal.protocol.StoredPolicy;
import io.quorate.recipes.config.internal.protocol.Texts;
import io.quorate.recipes.config.internal.protocol.ValueWrites;
import io.quorate.recipes.config.internal.writer.PendingRelease;
import io.quorate.recipes.config.internal.writer.ReleaseHistory;
import io.quorate.recipes.config.internal.writer.ReleaseHistory.Rollback;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.async.Retries;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.internal.report.Reports;
import io.quorate.recipes.internal.report.Topics;
import io.quorate.recipes.internal.znodes.RecipePaths;
import io.quorate.recipes.internal.znodes.RemoteTree;
import io.quorate.recipes.internal.znodes.ZnodeReader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Changes the values below one path atomically, lists these changes, and rolls them back.
 *
 * <p>A key is the path of a value below the root, such as {@code shop/db.yml}. The empty key stands
 * for the root itself. The servers keep the history and record each author.
 *
 * <p>The history covers the values that a release has written, the folders that it has created, and
 * the paths that were {@linkplain #adopt adopted}. It never includes {@code /config} as a whole
 * unless that is adopted, because programs such as Kafka use this folder too.
 *
 * <p>Thread-safe; see the {@linkplain io.quorate.recipes rules for threads and failures}.
 */
public final class Releases {
  private static final int POLICY_ATTEMPTS = 8;

  private final QuorateClient client;
  private final String root;
  private final Executor parser;
  private final ReleaseHistory history;

  /**
   * Only for {@code Quorate.releases}.
   *
   * @param client the client that sends the requests
   * @param root a folder of values, or a single value
   * @hidden
   */
  public Releases(QuorateClient client, String root) {
    this(
        client, root, task -> client.spi().newSerialExecutor("a release of " + root).execute(task));
  }

  /**
   * For a client whose callbacks run on an event loop.
   *
   * @param client the client that sends the requests
   * @param root a folder of values, or a single value
   * @param parser checks the syntax of new values and decodes reports, and can complete the futures
   */
  public Releases(QuorateClient client, String root, Executor parser) {
    this.parser = parser;
    this.client = client;
    this.root =
        client.namespace().equals(ZnodePath.ROOT)
            ? RecipePaths.valid(root, "a configuration")
            : RecipePaths.validOrRoot(root, "a configuration");
    this.history = new ReleaseHistory(client, this.root);
  }

  /**
   * {@return the usual root for a path} It ends at the first name {@code config}. Without that
   * name, it is the top-level znode.
   *
   * @param path the absolute path of a value or a folder
   */
  public static String rootOf(String path) {
    return ConfigZnodes.rootOf(path);
  }

  /** {@return the path above the keys} */
  public String root() {
    return root;
  }

  /**
   * {@return the key of a path}
   *
   * @param path the root, or an absolute path below it
   * @throws IllegalArgumentException if it is outside the root
   */
  public String keyOf(String path) {
    if (!ZnodePath.isInSubtree(path, root)) {
      throw new IllegalArgumentException(path + " is not below " + root);
    }
    return ZnodePath.keyOf(root, path);
  }

  /**
   * {@return the absolute path of a key}
   *
   * @param key the path of a value below the root
   */
  public String pathOf(String key) {
    return ZnodePath.pathOf(root, key);
  }

  /** {@return a new draft without changes} */
  public Draft draft() {
    return draftOf(null);
  }

  private Draft draftOf(@Nullable Supplier<CompletableFuture<Rollback>> rollback) {
    return new Draft(client, new PendingRelease(client, history, parser, rollback));
  }

  /**
   * {@return all values as of one moment, by key} Names that begin with a dot are left out.
   *
   * @throws NoAuthException if this client may not read one of them
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public SortedMap<String, StoredValue> values() throws InterruptedException {
    return Waits.forAnswer(client, toString(), this::valuesAsync);
  }

  /** {@return the result of {@link #values} as a future} */
  public CompletableFuture<SortedMap<String, StoredValue>> valuesAsync() {
    return readValues(false);
  }

  /**
   * {@return those {@link #values} that this client may read}
   *
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public SortedMap<String, StoredValue> readableValues() throws InterruptedException {
    return Waits.forAnswer(client, toString(), this::readableValuesAsync);
  }

  /** {@return the result of {@link #readableValues} as a future} */
  public CompletableFuture<SortedMap<String, StoredValue>> readableValuesAsync() {
    return readValues(true);
  }

  /**
   * Takes the values that changed during the walk from the history, so writers cannot starve it.
   */
  private CompletableFuture<SortedMap<String, StoredValue>> readValues(boolean skipsProtected) {
    return newestAsync()
        .thenCompose(
            start ->
                RemoteTree.read(
                        client,
                        path -> skipsProtected,
                        tree -> collect(tree, root, new TreeMap<>()))
                    .thenCompose(
                        found ->
                            history
                                .pages(DataLimits.HISTORY_VERSIONS_MAX)
                                .thenCompose(all -> asOf(start, found, all))));
  }

  private Map<String, Znode> collect(ZnodeReader tree, String path, Map<String, Znode> found) {
    Znode znode = tree.get(path);
    if (znode != null) {
      found.put(keyOf(path), znode);
      if (znode.stat().numChildren() > 0) {
        tree.prefetch(path, Integer.MAX_VALUE);
        tree.children(path).stream()
            .filter(name -> !ConfigZnodes.isSkipped(name))
            .forEach(name -> collect(tree, ZnodePath.child(path, name), found));
      }
    }
    return found;
  }

  private CompletableFuture<SortedMap<String, StoredValue>> asOf(
      long number, Map<String, Znode> found, OpResult.HistoryPage page) {
    Map<Long, Long> byZxid = new HashMap<>();
    page.entries().stream()
        .filter(entry -> ReleaseLabel.isRelease(entry))
        .forEach(entry -> byZxid.put(entry.zxid(), entry.number()));
    return history
        .valuesAt(ReleaseHistory.keys(page, entry -> entry.number() > number), number)
        .thenApply(
            older -> {
              found.putAll(older);
              SortedMap<String, StoredValue> values = new TreeMap<>();
              found.forEach(
                  (key, znode) -> {
                    byte[] data = Documents.dataOf(znode);
                    if (data != null
                        && !ConfigZnodes.isSkipped(key)
                        && (data.length > 0 || !key.isEmpty())) {
                      values.put(
                          key,
                          new StoredValue(
                              data, znode.stat(), byZxid.getOrDefault(znode.stat().mzxid(), 0L)));
                    }
                  });
              if (values.size() > 1) {
                values.remove(""); // the root is a folder
              }
              return values;
            });
  }

  /**
   * {@return the number of the newest change, for {@link Draft#after}; 0 if there is none}
   *
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public long newest() throws InterruptedException {
    return Waits.forAnswer(client, toString(), this::newestAsync);
  }

  /** {@return the result of {@link #newest} as a future} */
  public CompletableFuture<Long> newestAsync() {
    return history.newest();
  }

  /**
   * {@return the releases and the changes outside a release, the newest first}
   *
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public List<Release> list() throws InterruptedException {
    return Waits.forAnswer(client, toString(), this::listAsync);
  }

  /** {@return the result of {@link #list} as a future} */
  public CompletableFuture<List<Release>> listAsync() {
    return history.list();
  }

  /**
   * {@return the changes of a release that this client may see, in the order of their keys}
   *
   * @param number the number of a release, or of a change outside a release
   * @throws ReleaseNotFoundException if the history does not have the data
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public List<ValueChange> changes(long number) throws InterruptedException {
    return Waits.forAnswer(client, toString(), () -> changesAsync(number));
  }

  /**
   * {@return the result of {@link #changes} as a future}
   *
   * @param number the number of a release, or of a change outside a release
   */
  public CompletableFuture<List<ValueChange>> changesAsync(long number) {
    return history.changes(number);
  }

  /**
   * {@return a value as it was after a release; empty if it did not exist}
   *
   * @param key the path of the value below the root
   * @param number the number of a release, or of a change outside a release
   * @throws ReleaseNotFoundException if the history does not have the data
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public Optional<byte[]> valueAt(String key, long number) throws InterruptedException {
    return Waits.forAnswer(client, toString(), () -> valueAtAsync(key, number));
  }

  /**
   * {@return the result of {@link #valueAt} as a future}
   *
   * @param key the path of the value below the root
   * @param number the number of a release, or of a change outside a release
   */
  public CompletableFuture<Optional<byte[]>> valueAtAsync(String key, long number) {
    return history.valueAt(key, number);
  }

  /**
   * Makes an existing znode and all znodes below it configuration. The history then records their
   * changes, a rollback reverts these, and a policy covers them.
   *
   * @param key the path of a value or a folder below the root
   * @throws NoAuthException without the permission WRITE or ADMIN on each of the znodes
   * @throws NoNodeException if the znode does not exist
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void adopt(String key) throws InterruptedException {
    Waits.forAnswer(client, toString(), () -> adoptAsync(key));
  }

  /**
   * {@return a future that completes when {@link #adopt} would return}
   *
   * @param key the path of a value or a folder below the root
   */
  public CompletableFuture<Void> adoptAsync(String key) {
    return client.multiAsync(Op.startHistory(pathOf(key))).thenAccept(done -> {});
  }

  /**
   * Erases the old data of a value, for example after a leak. Replace or delete the value first.
   *
   * <p>Log files, snapshots and backups keep their copies. Always replace a leaked password.
   *
   * @param key the path of the value below the root
   * @throws NoAuthException without the permission ADMIN on the value
   * @throws NoNodeException if the value has no history
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void purge(String key) throws InterruptedException {
    Waits.forAnswer(client, toString(), () -> purgeAsync(key));
  }

  /**
   * {@return a future that completes when {@link #purge} would return}
   *
   * @param key the path of the value below the root
   */
  public CompletableFuture<Void> purgeAsync(String key) {
    return client.multiAsync(Op.purgeHistory(pathOf(key))).thenAccept(done -> {});
  }

  /**
   * {@return a draft that makes all values as they were after a release} It deletes newer values
   * and restores deleted ones. The draft reads the history when it is used.
   *
   * @param number the number of a release, or of a change outside a release
   */
  public Draft rollbackTo(long number) {
    return draftOf(() -> history.rollbackTo(number)).message("Roll back to release " + number);
  }

  /**
   * {@return a draft that reverts one release and keeps all others} It merges by lines, and fails
   * with {@link ReleaseConflictException} if a later change conflicts with it.
   *
   * @param number the number of a release, or of a change outside a release
   */
  public Draft undo(long number) {
    return draftOf(() -> history.undo(number)).message("Undo release " + number);
  }

  /**
   * {@return the running readers of the values that this client may see}
   *
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public List<ReaderStatus> readers() throws InterruptedException {
    return Waits.forAnswer(client, toString(), this::readersAsync);
  }

  /** {@return the result of {@link #readers} as a future} */
  public CompletableFuture<List<ReaderStatus>> readersAsync() {
    return inspect(tree -> new Fleet(tree).readers(root));
  }

  /**
   * {@return the running rollouts of the values that this client may see, the oldest first}
   *
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public List<RolloutStatus> rollouts() throws InterruptedException {
    return Waits.forAnswer(client, toString(), this::rolloutsAsync);
  }

  /** {@return the result of {@link #rollouts} as a future} */
  public CompletableFuture<List<RolloutStatus>> rolloutsAsync() {
    return inspect(tree -> new Fleet(tree).rollouts(root));
  }

  /**
   * Lets a waiting rollout go on. This needs the permission to write all its values.
   *
   * @param id the id of the rollout
   * @param stage the stage that has passed, so that a repeated call cannot approve the next one
   * @throws ReleaseNotFoundException if no such rollout is running
   * @throws ReleaseConflictException if it does not wait after that stage
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void approve(String id, int stage) throws InterruptedException {
    Waits.forAnswer(client, toString(), () -> approveAsync(id, stage));
  }

  /**
   * {@return a future that completes when {@link #approve} would return}
   *
   * @param id the id of the rollout
   * @param stage the stage that has passed, so that a repeated call cannot approve the next one
   */
  public CompletableFuture<Void> approveAsync(String id, int stage) {
    return Futures.recover(
        NoNodeException.class,
        ordersOf(id)
            .thenCompose(
                orders ->
                    deleteAll(
                        orders.stream()
                            .map(
                                it ->
                                    Topics.CANDIDATES.entry(
                                        Attachments.subjectOf(it), id + Places.GATE + stage))
                            .toList())),
        () ->
            failedFuture(
                new ReleaseConflictException(
                    "The rollout %s does not wait for the approval of stage %d."
                        .formatted(id, stage))));
  }

  /**
   * Withdraws the values of a rollout, even if its writer is frozen. This needs the permission to
   * write the values.
   *
   * @param id the id of the rollout
   * @throws ReleaseNotFoundException if no such rollout is running
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void abort(String id) throws InterruptedException {
    Waits.forAnswer(client, toString(), () -> abortAsync(id));
  }

  /**
   * {@return a future that completes when {@link #abort} would return}
   *
   * @param id the id of the rollout
   */
  public CompletableFuture<Void> abortAsync(String id) {
    return ordersOf(id)
        .thenCompose(
            orders ->
                Futures.recover(NoNodeException.class, deleteAll(orders), () -> abortAsync(id)));
  }

  private CompletableFuture<List<String>> ordersOf(String id) {
    return inspect(tree -> new Fleet(tree).orders(root, id))
        .thenCompose(
            orders ->
                orders.isEmpty()
                    ? failedFuture(
                        new ReleaseNotFoundException(
                            "No rollout %s of %s is running.".formatted(id, root)))
                    : completedFuture(orders));
  }

  private CompletableFuture<Void> deleteAll(List<String> paths) {
    return client.multiAsync(paths.stream().map(Op::delete).toList()).thenAccept(done -> {});
  }

  /**
   * {@return the nearest policy at or above a key}
   *
   * @param key the path of a value or a folder below the root
   * @throws UnreadableRecordException if that policy is damaged or has a newer version
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public Optional<Stages> policy(String key) throws InterruptedException {
    return Waits.forAnswer(client, toString(), () -> policyAsync(key));
  }

  /**
   * {@return the result of {@link #policy} as a future}
   *
   * @param key the path of a value or a folder below the root
   */
  public CompletableFuture<Optional<Stages>> policyAsync(String key) {
    return inspect(tree -> new Policies(tree).nearest(pathOf(key)))
        .thenApply(found -> found.map(Policies.Policy::require));
  }

  /**
   * {@return the policies at and below the root, by their paths}
   *
   * @throws UnreadableRecordException if one of them is damaged or has a newer version
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public SortedMap<String, Stages> policies() throws InterruptedException {
    return Waits.forAnswer(client, toString(), this::policiesAsync);
  }

  /** {@return the result of {@link #policies} as a future} */
  public CompletableFuture<SortedMap<String, Stages>> policiesAsync() {
    return inspect(tree -> new Policies(tree).below(root))
        .thenApply(
            found -> {
              SortedMap<String, Stages> all = new TreeMap<>();
              found.forEach((path, policy) -> all.put(path, policy.require()));
              return all;
            });
  }

  /**
   * Requires stages for all values at and below a key. The servers then refuse each write that is
   * not a {@link Rollout} or a rollback. A policy of {@code /config} covers only the values and
   * folders that have a history, because other programs use this folder too.
   *
   * <p>It replaces an earlier policy of the key, even one that this process cannot read.
   *
   * @param key the path of a value or a folder below the root
   * @param stages the least that each rollout must do
   * @throws ReleaseConflictException if any other folder has values without a history. {@link
   *     #adopt} it first
   * @throws NoAuthException without the permission ADMIN there
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void setPolicy(String key, Stages stages) throws InterruptedException {
    Waits.forAnswer(client, toString(), () -> setPolicyAsync(key, stages));
  }

  /**
   * {@return a future that completes when {@link #setPolicy} would return}
   *
   * @param key the path of a value or a folder below the root
   * @param stages the least that each rollout must do
   */
  public CompletableFuture<Void> setPolicyAsync(String key, Stages stages) {
    String path = policyOf(key);
    boolean coversAll = !pathOf(key).equals(ConfigZnodes.DEFAULT_ROOT);
    return (coversAll ? requireOwnValues(pathOf(key)) : completedFuture(true))
        .thenCompose(
            checked ->
                Retries.run(
                    Retries.immediate(POLICY_ATTEMPTS, Releases::isOutdated),
                    (pause, task) -> task.run(),
                    () -> writePolicy(path, stages, coversAll)))
        .thenAccept(done -> {});
  }

  private CompletableFuture<MultiResult> writePolicy(
      String path, Stages stages, boolean coversAll) {
    return Futures.<@Nullable Znode>orIfGone(client.getAsync(path), null)
        .thenComposeAsync(
            stored ->
                client.multiAsync(
                    stored == null
                        ? Op.create(path, StoredPolicy.encode(stages, coversAll, null))
                        : Op.set(
                            path,
                            StoredPolicy.encode(stages, coversAll, Reports.dataOf(stored)),
                            stored.stat().version())),
            parser);
  }

  private static boolean isOutdated(Throwable failure) {
    return failure instanceof BadVersionException
        || failure instanceof NodeExistsException
        || Futures.isGone(failure);
  }

  /** A policy must not stop another program by surprise. */
  private CompletableFuture<?> requireOwnValues(String folder) {
    return Futures.orIf(
            NoAuthException.class,
            new Releases(client, folder, parser).readableValuesAsync(),
            new TreeMap<>())
        .thenCompose(
            values ->
                ValueWrites.foreign(
                    client,
                    folder,
                    values.keySet().stream().filter(key -> !key.isEmpty()).toList()))
        .thenAccept(
            keys -> {
              if (!keys.isEmpty()) {
                throw new ReleaseConflictException(
                    "%s has values that no release has written: %s. If they are configuration, run 'quorate config adopt %s' first. Otherwise set the policy on a folder below it."
                        .formatted(folder, Texts.list(keys), folder));
              }
            });
  }

  /**
   * Removes the policy of exactly this key.
   *
   * @param key the path of a value or a folder below the root
   * @return whether there was one
   * @throws NoAuthException without the permission ADMIN there
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public boolean removePolicy(String key) throws InterruptedException {
    return Waits.forAnswer(client, toString(), () -> removePolicyAsync(key));
  }

  /**
   * {@return the result of {@link #removePolicy} as a future}
   *
   * @param key the path of a value or a folder below the root
   */
  public CompletableFuture<Boolean> removePolicyAsync(String key) {
    return Futures.orIfGone(deleteAll(List.of(policyOf(key))).thenApply(done -> true), false);
  }

  private String policyOf(String key) {
    return Protection.pathOf(Attachments.absolute(client.namespace(), pathOf(key)));
  }

  private <T> CompletableFuture<T> inspect(Function<ZnodeReader, T> question) {
    return client
        .syncAsync()
        .thenCompose(synced -> RemoteTree.read(client, path -> true, parser, question));
  }

  @Override
  public String toString() {
    return "releases of " + root;
  }
}
