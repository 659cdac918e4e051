package io.quorate.recipes.internal;

import io.quorate.client.MultiResult;
import io.quorate.client.NoNodeException;
import io.quorate.client.NodeExistsException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.ZnodeEvent;
import io.quorate.data.CreateMode;
import io.quorate.data.ZnodePath;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The settings of an {@link Acquisition}. By default, requests are granted one at a time, first
 * come, first served. Do not change it after the acquisition has begun.
 */
public final class AcquireRequest {
  final String what;
  final String directory;
  final String prefix;

  /** The labels of the aliases. Only locks and elections have any. */
  final List<String> aliases;

  Function<String, @Nullable String> labelOf;
  QueuePolicy policy = QueuePolicy.FIRST;
  Duration maxHold = Duration.ZERO;

  /**
   * Returns what a release does in its transaction. Gets the result of the transaction that made
   * the grant.
   */
  Function<MultiResult, List<Op>> atRelease = granted -> List.of();

  byte @Nullable [] data;
  byte @Nullable [] directoryData;
  boolean listed = true;
  boolean wakesNext;

  /**
   * @param what for messages, such as "lock /locks/a"
   * @param directory the znode that the queue is below; created if it is missing
   * @param prefix what the names of the request's znode and of its competitors begin with. A lock
   *     or an election competes with all {@link RequestNames}
   */
  public AcquireRequest(String what, String directory, String prefix) {
    this.what = what;
    this.directory = directory;
    this.prefix = prefix;
    this.aliases = RequestNames.aliasLabels(prefix);
    this.labelOf = aliases.isEmpty() ? QueueView.labels(prefix) : RequestNames::labelOf;
  }

  /**
   * Sets which znodes compete, and the rule that chooses among them.
   *
   * @param labels as for {@link QueueView#of}
   */
  public AcquireRequest policy(Function<String, @Nullable String> labels, QueuePolicy rule) {
    this.labelOf = labels;
    this.policy = rule;
    return this;
  }

  /** Sets the data of the request's znode, which otherwise is the name of the client. */
  public AcquireRequest data(byte[] bytes) {
    this.data = bytes;
    return this;
  }

  /** Sets the first data of the directory, which the policy then gets with the queue. */
  public AcquireRequest directoryData(byte[] bytes) {
    this.directoryData = bytes;
    return this;
  }

  /** Sets the time after which the ensemble takes the grant back; zero for never. */
  public AcquireRequest maxHold(Duration longest) {
    this.maxHold = longest;
    return this;
  }

  /** Sets a pause after an owner that did not release its grant; zero for none. */
  public AcquireRequest lockDelay(QuorateClient client, Duration delay) {
    if (!delay.isZero()) {
      HeldMarker marker = new HeldMarker(client, directory, delay);
      this.policy = marker;
      this.atRelease = marker::atRelease;
    }
    return this;
  }

  /** Lets the grant write to its znode if another request may be behind it and watch it. */
  public AcquireRequest wakingNext() {
    this.wakesNext = true;
    return this;
  }

  /** Keeps the grant out of the {@link HeldGrants}, because only the recipe itself uses it. */
  public AcquireRequest unlisted() {
    this.listed = false;
    return this;
  }

  /** Returns the queue at the zxid of an event; null if the event does not carry all of it. */
  @Nullable QueueView queueIn(ZnodeEvent event, String ownName) {
    List<String> names = event.names();
    boolean isDeleted = event.type() == ZnodeEvent.Type.DELETED;
    if (names == null
        || !directory.equals(isDeleted ? ZnodePath.parent(event.path()) : event.path())
        || (directoryData != null && event.znode() == null)) {
      return null;
    }
    return QueueView.of(names, ownName, labelOf)
        .with(directoryData == null ? null : event.znode(), true);
  }

  /**
   * Creates the request's znode with its aliases and reads the queue, in one transaction. The
   * results are the znode, the names, and the directory if it has data.
   */
  CompletableFuture<MultiResult> enqueue(QuorateClient client, int namesMax) {
    String path = ZnodePath.child(directory, prefix);
    Op names = Op.children(directory, "", namesMax);
    if (directoryData == null) {
      byte[] owner = dataFor(client);
      List<Op> ops = new ArrayList<>();
      ops.add(Parents.child(path, owner, CreateMode.EPHEMERAL_SEQUENTIAL));
      for (String alias : aliases) {
        ops.add(
            Op.create(ZnodePath.child(directory, alias), owner, CreateMode.EPHEMERAL_SEQUENTIAL));
      }
      ops.add(names);
      return Parents.write(client, path, () -> client.multiAsync(ops))
          .thenApply(
              done ->
                  new MultiResult(
                      done.zxid(),
                      List.of(done.results().get(0), done.results().get(ops.size() - 1))));
    }
    // A directory with data cannot be created as a mere parent.
    Op create = Op.create(path, dataFor(client), CreateMode.EPHEMERAL_SEQUENTIAL);
    List<Op> ops = List.of(create, names, Op.get(directory));
    return Futures.recover(
        NoNodeException.class,
        client.multiAsync(ops),
        () ->
            Futures.recover(
                NodeExistsException.class, // another client was faster
                inNewDirectory(client, ops),
                () -> enqueue(client, namesMax)));
  }

  /** Creates the directory in the same transaction. Returns only the results of {@code ops}. */
  private CompletableFuture<MultiResult> inNewDirectory(QuorateClient client, List<Op> ops) {
    List<Op> all = new ArrayList<>(ops);
    all.add(0, Parents.child(directory, directoryData, CreateMode.CONTAINER));
    return Parents.write(client, directory, () -> client.multiAsync(all))
        .thenApply(done -> new MultiResult(done.zxid(), done.results().subList(1, all.size())));
  }

  byte[] dataFor(QuorateClient client) {
    return data == null ? client.clientName().getBytes(StandardCharsets.UTF_8) : data;
  }

  /** Writes the first data to a directory that was created as a parent. */
  CompletableFuture<@Nullable Void> fillDirectory(QuorateClient client) {
    return Parents.create(client, List.of(directory), directoryData, CreateMode.CONTAINER);
  }
}
