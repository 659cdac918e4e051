package io.quorate.client;

import io.quorate.client.internal.ClientSpi;
import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.Identity;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.WriteOp;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A client of a Quorate ensemble.
 *
 * <pre>{@code
 * try (QuorateClient client = QuorateClient.connect("host1,host2,host3")) {
 *   client.create("/config", data);
 * }
 * }</pre>
 *
 * <p>A method that asks the ensemble waits for the answer, and throws {@link InterruptedException}.
 * The method with the suffix {@code Async} returns a future at once. The client reconnects by
 * itself, and opens a new session when it has lost one. It is thread-safe.
 *
 * <p><b>Order.</b> Operations take effect in the order of the calls. Futures complete and listeners
 * run on the callback executor, in the order in which the server sent the results and events. An
 * event always comes before a result that shows the same change. A waiting method needs no thread
 * of this executor, so it can return before a listener has received an earlier event.
 *
 * <p><b>Failures.</b> Methods throw a {@link QuorateException}, and futures fail with it. The
 * request timeout limits each operation, including all reconnects and retries. After an interrupt,
 * or if you cancel a future, a write may still take effect. Invalid arguments throw an {@link
 * IllegalArgumentException} at the call. Examples are an invalid path, more than 1 MiB of data, or
 * a multi of more than 1 MiB and 63 KiB. The methods list only their typical failures. Others, such
 * as {@link NoAuthException} and {@link UnavailableException}, apply to all operations.
 *
 * <p>On a callback thread of the client, waiting methods throw {@link IllegalStateException} and
 * send nothing, because the result would need this thread.
 *
 * <p><b>Byte arrays</b> are not copied. Do not change an array after you have passed it in.
 */
public abstract class QuorateClient implements AutoCloseable {
  /** The largest number of names in one page. */
  public static final int PAGE_MAX = 4096;

  QuorateClient() {}

  /**
   * {@return a client with the default settings} It connects in the background.
   *
   * @param servers the servers as {@code host:port,host:port}; the default port is 2181. A path
   *     behind the last server, as in {@code host:2181/app}, is the namespace
   * @throws IllegalArgumentException if the text is invalid
   */
  public static QuorateClient connect(String servers) {
    return builder(servers).build();
  }

  /**
   * {@return a builder for a client with other settings than {@link #connect}}
   *
   * @param servers see {@link #connect}
   */
  public static QuorateClientBuilder builder(String servers) {
    return new QuorateClientBuilder(servers);
  }

  // ---- writes ----------------------------------------------------------------------------------

  /**
   * Creates a persistent znode that inherits the access control list of its parent.
   *
   * @param path the path of the znode
   * @param data the data, at most 1 MiB, or null
   * @return the path and the stat of the new znode
   * @throws NodeExistsException if the znode already exists
   * @throws NoNodeException if the parent does not exist
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final Created create(String path, byte @Nullable [] data) throws InterruptedException {
    return create(path, data, CreateMode.PERSISTENT);
  }

  /**
   * As {@link #create(String, byte[])}, with a future.
   *
   * @param path the path of the znode
   * @param data the data, at most 1 MiB, or null
   * @return a future of the path and the stat of the new znode
   */
  public final CompletableFuture<Created> createAsync(String path, byte @Nullable [] data) {
    return createAsync(path, data, CreateMode.PERSISTENT);
  }

  /**
   * Creates a znode, for example an ephemeral or sequential one.
   *
   * @param path the path; for sequential modes its prefix, which may end in a slash
   * @param data the data, at most 1 MiB, or null
   * @param mode the kind of the znode
   * @return the path and the stat of the new znode
   * @throws NodeExistsException if the znode already exists
   * @throws NoNodeException if the parent does not exist
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final Created create(String path, byte @Nullable [] data, CreateMode mode)
      throws InterruptedException {
    return create(path, data, CreateOptions.of(mode));
  }

  /**
   * As {@link #create(String, byte[], CreateMode)}, with a future.
   *
   * @param path the path; for sequential modes its prefix, which may end in a slash
   * @param data the data, at most 1 MiB, or null
   * @param mode the kind of the znode
   * @return a future of the path and the stat of the new znode
   */
  public final CompletableFuture<Created> createAsync(
      String path, byte @Nullable [] data, CreateMode mode) {
    return createAsync(path, data, CreateOptions.of(mode));
  }

  /**
   * Creates a znode with an access control list or an expiry.
   *
   * @param path the path; for sequential modes its prefix, which may end in a slash
   * @param data the data, at most 1 MiB, or null
   * @param options the mode, the access control list and the lifetime
   * @return the path and the stat of the new znode
   * @throws NodeExistsException if the znode already exists
   * @throws NoNodeException if the parent does not exist
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final Created create(String path, byte @Nullable [] data, CreateOptions options)
      throws InterruptedException {
    return call(client -> client.createAsync(path, data, options));
  }

  /**
   * As {@link #create(String, byte[], CreateOptions)}, with a future.
   *
   * @param path the path; for sequential modes its prefix, which may end in a slash
   * @param data the data, at most 1 MiB, or null
   * @param options the mode, the access control list and the lifetime
   * @return a future of the path and the stat of the new znode
   */
  public abstract CompletableFuture<Created> createAsync(
      String path, byte @Nullable [] data, CreateOptions options);

  /**
   * Deletes a znode.
   *
   * @param path the path of the znode
   * @throws NoNodeException if the znode does not exist
   * @throws NotEmptyException if the znode has children
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final void delete(String path) throws InterruptedException {
    delete(path, WriteOp.ANY_VERSION);
  }

  /**
   * As {@link #delete(String)}, with a future.
   *
   * @param path the path of the znode
   * @return a future that completes on success
   */
  public final CompletableFuture<Void> deleteAsync(String path) {
    return deleteAsync(path, WriteOp.ANY_VERSION);
  }

  /**
   * Deletes a znode if it has the expected version.
   *
   * @param path the path of the znode
   * @param version the expected {@link ZnodeStat#version}; -1 for any
   * @throws NoNodeException if the znode does not exist
   * @throws NotEmptyException if the znode has children
   * @throws BadVersionException if the version differs
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final void delete(String path, int version) throws InterruptedException {
    call(client -> client.deleteAsync(path, version));
  }

  /**
   * As {@link #delete(String, int)}, with a future.
   *
   * @param path the path of the znode
   * @param version the expected {@link ZnodeStat#version}; -1 for any
   * @return a future that completes on success
   */
  public abstract CompletableFuture<Void> deleteAsync(String path, int version);

  /**
   * Replaces the data of a znode.
   *
   * @param path the path of the znode
   * @param data the data, at most 1 MiB, or null
   * @return the new stat
   * @throws NoNodeException if the znode does not exist
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final ZnodeStat set(String path, byte @Nullable [] data) throws InterruptedException {
    return set(path, data, WriteOp.ANY_VERSION);
  }

  /**
   * As {@link #set(String, byte[])}, with a future.
   *
   * @param path the path of the znode
   * @param data the data, at most 1 MiB, or null
   * @return a future of the new stat
   */
  public final CompletableFuture<ZnodeStat> setAsync(String path, byte @Nullable [] data) {
    return setAsync(path, data, WriteOp.ANY_VERSION);
  }

  /**
   * Replaces the data of a znode if it has the expected version.
   *
   * @param path the path of the znode
   * @param data the data, at most 1 MiB, or null
   * @param version the expected {@link ZnodeStat#version}; -1 for any
   * @return the new stat
   * @throws NoNodeException if the znode does not exist
   * @throws BadVersionException if the version differs
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final ZnodeStat set(String path, byte @Nullable [] data, int version)
      throws InterruptedException {
    return call(client -> client.setAsync(path, data, version));
  }

  /**
   * As {@link #set(String, byte[], int)}, with a future.
   *
   * @param path the path of the znode
   * @param data the data, at most 1 MiB, or null
   * @param version the expected {@link ZnodeStat#version}; -1 for any
   * @return a future of the new stat
   */
  public abstract CompletableFuture<ZnodeStat> setAsync(
      String path, byte @Nullable [] data, int version);

  /**
   * Replaces the access control list of a znode. Needs the permission ADMIN.
   *
   * @param path the path of the znode
   * @param acl the new list, with at least one entry
   * @return the new stat
   * @throws NoNodeException if the znode does not exist
   * @throws InvalidAclException if the server does not accept an entry
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final ZnodeStat setAcl(String path, List<Acl> acl) throws InterruptedException {
    return setAcl(path, acl, WriteOp.ANY_VERSION);
  }

  /**
   * As {@link #setAcl(String, List)}, with a future.
   *
   * @param path the path of the znode
   * @param acl the new list, with at least one entry
   * @return a future of the new stat
   */
  public final CompletableFuture<ZnodeStat> setAclAsync(String path, List<Acl> acl) {
    return setAclAsync(path, acl, WriteOp.ANY_VERSION);
  }

  /**
   * Replaces the access control list of a znode if the list has the expected version. Needs the
   * permission ADMIN. No watch reports the change.
   *
   * @param path the path of the znode
   * @param acl the new list, with at least one entry
   * @param aversion the expected {@link ZnodeStat#aversion}; -1 for any
   * @return the new stat
   * @throws NoNodeException if the znode does not exist
   * @throws BadVersionException if the version differs
   * @throws InvalidAclException if the list has an unknown scheme, or the scheme {@code auth}
   *     although the client has no accepted credential
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final ZnodeStat setAcl(String path, List<Acl> acl, int aversion)
      throws InterruptedException {
    return call(client -> client.setAclAsync(path, acl, aversion));
  }

  /**
   * As {@link #setAcl(String, List, int)}, with a future.
   *
   * @param path the path of the znode
   * @param acl the new list, with at least one entry
   * @param aversion the expected {@link ZnodeStat#aversion}; -1 for any
   * @return a future of the new stat
   */
  public abstract CompletableFuture<ZnodeStat> setAclAsync(
      String path, List<Acl> acl, int aversion);

  /**
   * Sets or renews the expiry of a znode. The ensemble deletes the znode after this time, as soon
   * as it has no children.
   *
   * <p>The clock of the leader measures the time. Needs the permission WRITE, and for a new or
   * earlier expiry also DELETE on the parent. The version stays the same, and no watch reports the
   * new expiry.
   *
   * @param path the path of the znode
   * @param after the time until the expiry, from 1 ms to 2^40 - 1 ms, in whole milliseconds
   * @return the new stat
   * @throws NoNodeException if the znode does not exist
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final ZnodeStat setExpiry(String path, Duration after) throws InterruptedException {
    return call(client -> client.setExpiryAsync(path, after));
  }

  /**
   * As {@link #setExpiry(String, Duration)}, with a future.
   *
   * @param path the path of the znode
   * @param after the time until the expiry, from 1 ms to 2^40 - 1 ms, in whole milliseconds
   * @return a future of the new stat
   */
  public abstract CompletableFuture<ZnodeStat> setExpiryAsync(String path, Duration after);

  /**
   * Removes the expiry of a znode. A time to live stays in force.
   *
   * @param path the path of the znode
   * @return the new stat
   * @throws NoNodeException if the znode does not exist
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final ZnodeStat clearExpiry(String path) throws InterruptedException {
    return call(client -> client.clearExpiryAsync(path));
  }

  /**
   * As {@link #clearExpiry(String)}, with a future.
   *
   * @param path the path of the znode
   * @return a future of the new stat
   */
  public abstract CompletableFuture<ZnodeStat> clearExpiryAsync(String path);

  /**
   * Applies several operations as one transaction: either all or none. A read sees the changes of
   * the operations before it. A transaction can change at most 1,024 znodes that have a history.
   *
   * @param ops the operations in the order in which they apply, 1 to 4096
   * @return the results of all operations
   * @throws OperationException if an operation fails; the subclass names the reason
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final MultiResult multi(List<Op> ops) throws InterruptedException {
    return call(client -> client.multiAsync(ops));
  }

  /**
   * As {@link #multi(List)}, with a future.
   *
   * @param ops the operations in the order in which they apply, 1 to 4096
   * @return a future of the results of all operations
   */
  public abstract CompletableFuture<MultiResult> multiAsync(List<Op> ops);

  /**
   * Applies several operations as one transaction: either all or none. A read sees the changes of
   * the operations before it.
   *
   * @param ops the operations in the order in which they apply, 1 to 4096
   * @return the results of all operations
   * @throws OperationException if an operation fails; the subclass names the reason
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final MultiResult multi(Op... ops) throws InterruptedException {
    return multi(List.of(ops));
  }

  /**
   * As {@link #multi(Op...)}, with a future.
   *
   * @param ops the operations in the order in which they apply, 1 to 4096
   * @return a future of the results of all operations
   */
  public final CompletableFuture<MultiResult> multiAsync(Op... ops) {
    return multiAsync(List.of(ops));
  }

  // ---- reads -----------------------------------------------------------------------------------

  /**
   * Reads the data and the stat of a znode.
   *
   * @param path the path of the znode
   * @return the data and the stat
   * @throws NoNodeException if the znode does not exist
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final Znode get(String path) throws InterruptedException {
    return get(path, Consistency.SESSION);
  }

  /**
   * As {@link #get(String)}, with a future.
   *
   * @param path the path of the znode
   * @return a future of the data and the stat
   */
  public final CompletableFuture<Znode> getAsync(String path) {
    return getAsync(path, Consistency.SESSION);
  }

  /**
   * Reads the data and the stat of a znode, with the given consistency.
   *
   * @param path the path of the znode
   * @param consistency how current the result must be
   * @return the data and the stat
   * @throws NoNodeException if the znode does not exist
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final Znode get(String path, Consistency consistency) throws InterruptedException {
    return call(client -> client.getAsync(path, consistency));
  }

  /**
   * As {@link #get(String, Consistency)}, with a future.
   *
   * @param path the path of the znode
   * @param consistency how current the result must be
   * @return a future of the data and the stat
   */
  public abstract CompletableFuture<Znode> getAsync(String path, Consistency consistency);

  /**
   * Reads a znode and sets a one-shot watch on it. There is no watch if the znode does not exist.
   *
   * <p>The client calls {@code listener} once: when the data changes, the znode is deleted, or the
   * session is lost ({@link ZnodeEvent.Type#RESYNC}). A one-shot watch skips changes that this
   * client may not read.
   *
   * @param path the path of the znode
   * @param listener runs on the callback executor
   * @return the data and the stat
   * @throws NoNodeException if the znode does not exist
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final Znode get(String path, WatchListener listener) throws InterruptedException {
    return call(client -> client.getAsync(path, listener));
  }

  /**
   * As {@link #get(String, WatchListener)}, with a future.
   *
   * @param path the path of the znode
   * @param listener runs on the callback executor
   * @return a future of the data and the stat
   */
  public abstract CompletableFuture<Znode> getAsync(String path, WatchListener listener);

  /**
   * Reads the stat of a znode.
   *
   * @param path the path of the znode
   * @return the stat; empty if the znode does not exist
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final Optional<ZnodeStat> exists(String path) throws InterruptedException {
    return exists(path, Consistency.SESSION);
  }

  /**
   * As {@link #exists(String)}, with a future.
   *
   * @param path the path of the znode
   * @return a future of the stat; empty if the znode does not exist
   */
  public final CompletableFuture<Optional<ZnodeStat>> existsAsync(String path) {
    return existsAsync(path, Consistency.SESSION);
  }

  /**
   * Reads the stat of a znode, with the given consistency.
   *
   * @param path the path of the znode
   * @param consistency how current the result must be
   * @return the stat; empty if the znode does not exist
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final Optional<ZnodeStat> exists(String path, Consistency consistency)
      throws InterruptedException {
    return call(client -> client.existsAsync(path, consistency));
  }

  /**
   * As {@link #exists(String, Consistency)}, with a future.
   *
   * @param path the path of the znode
   * @param consistency how current the result must be
   * @return a future of the stat; empty if the znode does not exist
   */
  public abstract CompletableFuture<Optional<ZnodeStat>> existsAsync(
      String path, Consistency consistency);

  /**
   * Reads the stat of a znode and sets a one-shot watch, even if the znode does not exist.
   *
   * <p>The client calls {@code listener} once: when the znode is created or deleted, its data
   * changes, or the session is lost.
   *
   * @param path the path of the znode
   * @param listener runs on the callback executor
   * @return the stat; empty if the znode does not exist
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final Optional<ZnodeStat> exists(String path, WatchListener listener)
      throws InterruptedException {
    return call(client -> client.existsAsync(path, listener));
  }

  /**
   * As {@link #exists(String, WatchListener)}, with a future.
   *
   * @param path the path of the znode
   * @param listener runs on the callback executor
   * @return a future of the stat; empty if the znode does not exist
   */
  public abstract CompletableFuture<Optional<ZnodeStat>> existsAsync(
      String path, WatchListener listener);

  /**
   * Reads the names of all children of a znode.
   *
   * @param path the path of the parent
   * @return the names and the stat of the parent
   * @throws NoNodeException if the znode does not exist
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final Children children(String path) throws InterruptedException {
    return children(path, Consistency.SESSION);
  }

  /**
   * As {@link #children(String)}, with a future.
   *
   * @param path the path of the parent
   * @return a future of the names and the stat of the parent
   */
  public final CompletableFuture<Children> childrenAsync(String path) {
    return childrenAsync(path, Consistency.SESSION);
  }

  /**
   * Reads the names of all children of a znode, with the given consistency.
   *
   * <p>{@link Children#atOneInstant} tells whether a long list changed while it was read.
   *
   * @param path the path of the parent
   * @param consistency how current the result must be
   * @return the names and the stat of the parent
   * @throws NoNodeException if the znode does not exist
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final Children children(String path, Consistency consistency) throws InterruptedException {
    return call(client -> client.childrenAsync(path, consistency));
  }

  /**
   * As {@link #children(String, Consistency)}, with a future.
   *
   * @param path the path of the parent
   * @param consistency how current the result must be
   * @return a future of the names and the stat of the parent
   */
  public abstract CompletableFuture<Children> childrenAsync(String path, Consistency consistency);

  /**
   * Reads the children of a znode and sets a one-shot watch. There is no watch if the znode does
   * not exist.
   *
   * <p>The client calls {@code listener} once: when a child is created or deleted, the znode itself
   * is deleted, or the session is lost.
   *
   * @param path the path of the parent
   * @param listener runs on the callback executor
   * @return the names and the stat of the parent
   * @throws NoNodeException if the znode does not exist
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final Children children(String path, WatchListener listener) throws InterruptedException {
    return call(client -> client.childrenAsync(path, listener));
  }

  /**
   * As {@link #children(String, WatchListener)}, with a future.
   *
   * @param path the path of the parent
   * @param listener runs on the callback executor
   * @return a future of the names and the stat of the parent
   */
  public abstract CompletableFuture<Children> childrenAsync(String path, WatchListener listener);

  /**
   * Reads one page of the children of a znode, in name order.
   *
   * <p>To read all children, pass the last name of each page as {@code afterName} of the next one.
   * You then see every child that exists during the whole time exactly once.
   *
   * @param path the path of the parent
   * @param afterName the page starts after this name; empty for the first page
   * @param limit the largest number of names, from 1 to {@link #PAGE_MAX}. A page can have fewer
   *     names although more follow, see {@link ChildrenPage#more}
   * @return the names and the stat of the parent
   * @throws NoNodeException if the znode does not exist
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final ChildrenPage childrenPage(String path, String afterName, int limit)
      throws InterruptedException {
    return call(client -> client.childrenPageAsync(path, afterName, limit));
  }

  /**
   * As {@link #childrenPage(String, String, int)}, with a future.
   *
   * @param path the path of the parent
   * @param afterName the page starts after this name; empty for the first page
   * @param limit the largest number of names, from 1 to {@link #PAGE_MAX}. A page can have fewer
   *     names although more follow, see {@link ChildrenPage#more}
   * @return a future of the names and the stat of the parent
   */
  public abstract CompletableFuture<ChildrenPage> childrenPageAsync(
      String path, String afterName, int limit);

  /**
   * Reads a page of the children of a znode together with their data. A page ends at about 128 KiB.
   *
   * @param path the path of the parent
   * @param afterName the last name of the previous page; empty for the first page
   * @param limit the largest number of children, from 1 to {@link #PAGE_MAX}
   * @return the page
   * @throws NoNodeException if the parent does not exist
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final ChildrenData childrenData(String path, String afterName, int limit)
      throws InterruptedException {
    return call(client -> client.childrenDataAsync(path, afterName, limit));
  }

  /**
   * As {@link #childrenData}, with a future.
   *
   * @param path the path of the parent
   * @param afterName the last name of the previous page; empty for the first page
   * @param limit the largest number of children, from 1 to {@link #PAGE_MAX}
   * @return a future of the page
   */
  public abstract CompletableFuture<ChildrenData> childrenDataAsync(
      String path, String afterName, int limit);

  /**
   * Reads the access control list of a znode. Needs the permission READ or ADMIN.
   *
   * <p>Without ADMIN, the hashes of digest identities are masked.
   *
   * @param path the path of the znode
   * @return the list and the stat
   * @throws NoNodeException if the znode does not exist
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final ZnodeAcl getAcl(String path) throws InterruptedException {
    return call(client -> client.getAclAsync(path));
  }

  /**
   * As {@link #getAcl(String)}, with a future.
   *
   * @param path the path of the znode
   * @return a future of the list and the stat
   */
  public abstract CompletableFuture<ZnodeAcl> getAclAsync(String path);

  /**
   * Reads whether a znode is a container, its time to live, its expiry and its owner's session
   * timeout. Needs the permission READ.
   *
   * @param path the path of the znode
   * @return the conditions under which the ensemble deletes the znode
   * @throws NoNodeException if the znode does not exist
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final ZnodeLifetime getLifetime(String path) throws InterruptedException {
    return call(client -> client.getLifetimeAsync(path));
  }

  /**
   * As {@link #getLifetime(String)}, with a future.
   *
   * @param path the path of the znode
   * @return a future of the conditions under which the ensemble deletes the znode
   */
  public abstract CompletableFuture<ZnodeLifetime> getLifetimeAsync(String path);

  /**
   * Reads a value as it was after a change in its history.
   *
   * @param path the path of the value
   * @param number the number of a change in the history
   * @return the value, whose data is null if there was none
   * @throws NoNodeException if the history no longer has the data
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final Znode valueAt(String path, long number) throws InterruptedException {
    return call(client -> client.valueAtAsync(path, number));
  }

  /**
   * As {@link #valueAt}, with a future.
   *
   * @param path the path of the value
   * @param number the number of a change in the history
   * @return a future of the value, whose data is null if there was none
   */
  public abstract CompletableFuture<Znode> valueAtAsync(String path, long number);

  /**
   * Counts the znodes below a znode, at any depth.
   *
   * @param path the path of the znode
   * @return the number of descendants
   * @throws NoNodeException if the znode does not exist
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final long subtreeCount(String path) throws InterruptedException {
    return call(client -> client.subtreeCountAsync(path));
  }

  /**
   * As {@link #subtreeCount(String)}, with a future.
   *
   * @param path the path of the znode
   * @return a future of the number of descendants
   */
  public abstract CompletableFuture<Long> subtreeCountAsync(String path);

  /**
   * Lists the ephemeral znodes of this client's session, in path order.
   *
   * <p>The client reads a long list in pages. Znodes that are created or deleted in the meantime
   * may or may not be in the result.
   *
   * @return the paths
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final List<String> ephemerals() throws InterruptedException {
    return call(QuorateClient::ephemeralsAsync);
  }

  /**
   * As {@link #ephemerals()}, with a future.
   *
   * @return a future of the paths
   */
  public abstract CompletableFuture<List<String>> ephemeralsAsync();

  /**
   * Lists the identities of this client: its address, and one for each accepted credential.
   *
   * @return the identities
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final List<Identity> whoAmI() throws InterruptedException {
    return call(client -> client.whoAmIAsync());
  }

  /**
   * As {@link #whoAmI()}, with a future.
   *
   * @return a future of the identities
   */
  public abstract CompletableFuture<List<Identity>> whoAmIAsync();

  /**
   * Waits until the server of this session has applied every write that completed before this call,
   * on any client. Later reads then see these writes.
   *
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final void sync() throws InterruptedException {
    call(client -> client.syncAsync());
  }

  /**
   * As {@link #sync()}, with a future.
   *
   * @return a future that completes on success
   */
  public abstract CompletableFuture<Void> syncAsync();

  // ---- identity --------------------------------------------------------------------------------

  /**
   * Authenticates this client with a credential, in addition to those that it already has.
   *
   * <p>All later operations have the new identity. The client presents the credential on each new
   * connection. If this throws an exception, the client does not keep the credential. Unless the
   * server has refused it, the identity may last until the current connection ends.
   *
   * @param scheme for example {@code digest}
   * @param credential for {@code digest}, {@code user:password} in UTF-8. Copied, and never logged
   * @throws AuthFailedException if the server does not accept the credential
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final void addCredential(String scheme, byte[] credential) throws InterruptedException {
    call(client -> client.addCredentialAsync(scheme, credential));
  }

  /**
   * As {@link #addCredential(String, byte[])}, with a future.
   *
   * @param scheme for example {@code digest}
   * @param credential for {@code digest}, {@code user:password} in UTF-8. Copied, and never logged
   * @return a future that completes on success
   */
  public abstract CompletableFuture<Void> addCredentialAsync(String scheme, byte[] credential);

  /**
   * Authenticates this client with a credential as text, for example {@code user:password}.
   *
   * @param scheme for example {@code digest}
   * @param credential for {@code digest}, {@code user:password}
   * @throws AuthFailedException if the server does not accept the credential
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final void addCredential(String scheme, String credential) throws InterruptedException {
    addCredential(scheme, credential.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * As {@link #addCredential(String, String)}, with a future.
   *
   * @param scheme for example {@code digest}
   * @param credential for {@code digest}, {@code user:password}
   * @return a future that completes on success
   */
  public final CompletableFuture<Void> addCredentialAsync(String scheme, String credential) {
    return addCredentialAsync(scheme, credential.getBytes(StandardCharsets.UTF_8));
  }

  // ---- watches ----------------------------------------------------------------------------------

  /**
   * Watches a znode until the watch is closed. The znode need not exist.
   *
   * @param path the path of the znode
   * @param listener runs on the callback executor
   * @return the watch; close it to end it
   */
  public final Watch watch(String path, WatchListener listener) {
    return watch(path, WatchScope.ZNODE, listener);
  }

  /**
   * Watches a znode, or a whole subtree, until the watch is closed. The znode need not exist.
   *
   * <p>Returns at once. The watch sees every change after the operations that you call next. Events
   * come in the order of the changes. The watch skips changes that this client may not read.
   *
   * @param path the path of the znode
   * @param scope the znode alone, or its whole subtree
   * @param listener runs on the callback executor
   * @return the watch; close it to end it
   */
  public abstract Watch watch(String path, WatchScope scope, WatchListener listener);

  // ---- session ----------------------------------------------------------------------------------

  /** {@return the current state of the session} */
  public abstract ConnectionState state();

  /**
   * Calls {@code listener} after each change of the state, in order.
   *
   * <p>{@link #close} changes the state to {@link ConnectionState#LOST} without a call.
   *
   * @param listener runs on the callback executor
   * @return removes the listener when it is closed
   */
  public abstract Subscription onStateChange(Consumer<ConnectionState> listener);

  /**
   * Calls {@code listener} after each loss of a session.
   *
   * <p>Listeners run in the order in which they were added, and before the state listeners receive
   * {@link ConnectionState#LOST}.
   *
   * @param listener runs on the callback executor
   * @return removes the listener when it is closed
   */
  public abstract Subscription onSessionLost(Consumer<SessionLoss> listener);

  /** {@return the id of the current session; 0 if there is none} */
  public abstract long sessionId();

  /** {@return the server that serves the session, as {@code host:port}; empty if there is none} */
  public abstract Optional<String> server();

  /**
   * {@return a description of the connection for logs and messages}
   *
   * <p>The text contains the state and the server. Without a connection, it lists each server with
   * the result of the last attempt.
   */
  public abstract String describeConnection();

  /**
   * {@return the time until which the ensemble keeps the session, with its locks and ephemerals}
   *
   * <p>Pings and writes extend this time while a server serves the session. Without a session, it
   * is in the past.
   */
  public abstract Deadline safeUntil();

  /** {@return the name of this client} */
  public abstract String clientName();

  /**
   * {@return the path that contains all znodes of this client; {@code /} if it has no namespace}
   */
  public abstract String namespace();

  /** {@return the session timeout that the server granted, or the requested one before that} */
  public abstract Duration sessionTimeout();

  /** {@return the time limit for each operation, including reconnects and retries} */
  public abstract Duration requestTimeout();

  /**
   * {@return a view of this client with another request timeout} Both share the same session.
   * Closing the view closes this client.
   *
   * @param timeout positive, and at most 3650 days
   * @throws IllegalArgumentException if the timeout is outside this range
   */
  public abstract QuorateClient withRequestTimeout(Duration timeout);

  /**
   * {@return the interface for libraries that build on this client} Applications do not need it.
   */
  public abstract ClientSpi spi();

  /**
   * Ends the session and closes the client. The ephemeral znodes of the session are deleted at
   * once.
   *
   * <p>Earlier operations complete first. The call waits until a server has confirmed the end, but
   * no longer than the request timeout. It never throws, and does not wait on a callback thread.
   *
   * <p>If there has been no connection for 2 s, the client gives up. Unfinished operations fail,
   * and the ensemble ends the session after the session timeout.
   */
  @Override
  public abstract void close();

  // ---- waiting ----------------------------------------------------------------------------------

  private <T> T call(Function<QuorateClient, CompletableFuture<T>> request)
      throws InterruptedException {
    requireWaitingAllowed();
    return join(request.apply(forWaiting()));
  }

  /**
   * Returns a view for a thread that waits for the result and does nothing else with the future.
   */
  abstract QuorateClient forWaiting();

  private void requireWaitingAllowed() {
    if (spi().onCallbackThread()) {
      throw new IllegalStateException(
          "Client '%s' cannot wait on its callback thread, because the result needs this thread."
                  .formatted(clientName())
              + " Use the method with the suffix Async, or another thread.");
    }
  }

  /**
   * Waits for a future of this client, or for one that depends on such a future.
   *
   * @param <T> the type of the result
   * @param future the future to wait for
   * @return the result of the future
   * @throws QuorateException if the future failed with one; it has the stack trace of the caller
   * @throws IllegalStateException if the future failed with a checked exception, or if this is a
   *     callback thread of the client
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public final <T> T join(CompletableFuture<T> future) throws InterruptedException {
    if (!future.isDone()) {
      requireWaitingAllowed();
    }
    return result(future);
  }

  static <T> T result(CompletableFuture<T> future) throws InterruptedException {
    try {
      return future.get();
    } catch (ExecutionException e) {
      Throwable cause = e.getCause();
      if (cause instanceof QuorateException failure) {
        throw failure.forCaller();
      }
      if (cause instanceof RuntimeException unchecked) {
        throw unchecked;
      }
      if (cause instanceof Error error) {
        throw error;
      }
      throw new IllegalStateException(cause);
    }
  }
}
