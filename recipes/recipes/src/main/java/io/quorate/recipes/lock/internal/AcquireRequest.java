package io.quorate.recipes.lock.internal;

import io.quorate.client.ChildrenPage;
import io.quorate.client.Created;
import io.quorate.client.MultiResult;
import io.quorate.client.NoNodeException;
import io.quorate.client.NodeExistsException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.client.ZnodeEvent;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.LockHolder;
import io.quorate.recipes.internal.RecipeMeters;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.znodes.Parents;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The settings of an {@link Acquisition}. Do not change them after it has begun. */
public final class AcquireRequest {
  /**
   * So many names come with the own znode, and a longer queue is read separately. With more, the
   * answers to 1,024 writes could exceed the 8 MiB that the servers store for a session.
   */
  private static final int FIRST_PAGE = 256;

  final String what;
  final String directory;
  final String prefix;

  final QueuePolicy policy;
  final RecipeMeters meters;
  Duration maxHold = Duration.ZERO;
  byte @Nullable [] data;
  byte @Nullable [] directoryData;
  boolean keepsDirectory = true;

  /**
   * @param what for messages, such as "lock /locks/a"
   * @param directory the znode that the queue is below; created if it is missing
   * @param prefix the name of the request's znode without its number
   */
  public AcquireRequest(
      String what, String directory, String prefix, QueuePolicy policy, RecipeMeters meters) {
    this.what = what;
    this.directory = directory;
    this.prefix = prefix;
    this.policy = policy;
    this.meters = meters;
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

  /** Lets the ensemble delete the directory and its data some time after the last request. */
  public AcquireRequest inTemporaryDirectory() {
    this.keepsDirectory = false;
    return this;
  }

  /** Sets the time after which the ensemble takes the grant back; zero for never. */
  public AcquireRequest maxHold(Duration longest) {
    this.maxHold = longest;
    return this;
  }

  /** Returns the queue at the zxid of an event; null if the event does not carry all of it. */
  @Nullable QueueListing listingIn(ZnodeEvent event) {
    List<String> names = event.names();
    boolean isDeleted = event.type() == ZnodeEvent.Type.DELETED;
    if (names == null
        || !directory.equals(isDeleted ? ZnodePath.parent(event.path()) : event.path())
        || (directoryData != null && event.znode() == null)) {
      return null;
    }
    return new QueueListing(names, directoryData == null ? null : event.znode(), true);
  }

  /**
   * A new request, and its queue at the same zxid.
   *
   * @param directory null unless the request stores something in the directory
   */
  public record Queued(Created znode, ChildrenPage names, @Nullable Znode directory) {
    /** Reads the three results that begin at an index. */
    private static Queued at(int index, MultiResult done) {
      return new Queued(done.created(index), done.children(index + 1), done.znode(index + 2));
    }
  }

  /** Creates the request's znode with its aliases and reads the queue, in one transaction. */
  CompletableFuture<Queued> enqueue(QuorateClient client, byte[] owner) {
    if (directoryData == null) {
      return enqueue(client, directory, prefix, owner);
    }
    String path = ZnodePath.child(directory, prefix);
    Op names = Op.children(directory, "", FIRST_PAGE);
    // A directory with data cannot be created as a mere parent.
    Op create = Op.create(path, owner, CreateMode.EPHEMERAL_SEQUENTIAL);
    List<Op> ops = List.of(create, names, Op.get(directory));
    return Futures.recover(
        NoNodeException.class,
        client.multiAsync(ops).thenApply(done -> Queued.at(0, done)),
        () ->
            Futures.recover(
                NodeExistsException.class, // another client was faster
                inNewDirectory(client, ops),
                () -> enqueue(client, owner)));
  }

  /** Creates a request in a directory without data. */
  public static CompletableFuture<Queued> enqueue(
      QuorateClient client, String directory, String prefix, byte[] owner) {
    String path = ZnodePath.child(directory, prefix);
    List<Op> ops = new ArrayList<>();
    ops.add(Parents.child(path, owner, CreateMode.EPHEMERAL_SEQUENTIAL));
    for (String alias : RequestNames.aliasLabels(prefix)) {
      ops.add(Op.create(ZnodePath.child(directory, alias), owner, CreateMode.EPHEMERAL_SEQUENTIAL));
    }
    ops.add(Op.children(directory, "", FIRST_PAGE));
    return Parents.write(client, path, () -> client.multiAsync(ops))
        .thenApply(done -> new Queued(done.created(0), done.children(ops.size() - 1), null));
  }

  /** Creates the directory in the same transaction. */
  private CompletableFuture<Queued> inNewDirectory(QuorateClient client, List<Op> ops) {
    List<Op> all = new ArrayList<>();
    all.add(Parents.child(directory, directoryData, CreateMode.CONTAINER));
    if (keepsDirectory) {
      all.add(Parents.keep(directory));
    }
    int first = all.size();
    all.addAll(ops);
    return Parents.write(client, directory, () -> client.multiAsync(all))
        .thenApply(done -> Queued.at(first, done));
  }

  /**
   * @param waiting see {@link LockHolder#waiting}
   */
  byte[] dataFor(QuorateClient client, int waiting) {
    return data == null ? LockHolder.data(client.clientName(), waiting, false) : data;
  }

  /** Writes the first data to a directory that was created as a parent. */
  CompletableFuture<@Nullable Void> fillDirectory(QuorateClient client) {
    return Parents.create(client, directory, directoryData);
  }
}
