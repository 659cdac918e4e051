package io.quorate.recipes.group;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.UnavailableException;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.Codec;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.cache.LiveCopy;
import io.quorate.recipes.group.internal.KeptZnode;
import io.quorate.recipes.internal.Numbers;
import io.quorate.recipes.internal.Setup;
import io.quorate.recipes.internal.async.CurrentProblem;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.internal.znodes.RecipePaths;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Shows which processes are alive. Each member has an id and a value. You can read the group
 * without joining it.
 *
 * <p>While this client's session may have expired, the list omits the members that joined through
 * this client.
 *
 * <p>Thread-safe; see the {@linkplain io.quorate.recipes rules for threads and failures}.
 *
 * @param <T> the type of the values
 */
public final class Group<T> implements LiveCopy {
  private final QuorateClient client;
  private final GroupView<T> view;
  private final Setup setup = new Setup();
  private final Codec<T> codec;

  private volatile @Nullable PersistentNode<T> self;

  /** For the znode of a later {@link #join}. */
  private final List<Consumer<? super QuorateException>> problemListeners =
      new CopyOnWriteArrayList<>();

  /**
   * Only for {@code Quorate.group}.
   *
   * @param client the client that sends the requests
   * @param path the path of the group
   * @param codec converts the values
   * @hidden
   */
  public Group(QuorateClient client, String path, Codec<T> codec) {
    this.client = client;
    this.codec = Objects.requireNonNull(codec, "codec");
    this.view = new GroupView<>(client, RecipePaths.valid(path, "a group"), codec);
  }

  /**
   * Joins the group from {@link #start} to {@link #close}, also after lost sessions. While another
   * member has the id, {@link #problem} is a {@link ZnodeTakenException}.
   *
   * @param id the name of the znode
   * @param value shown to the others; {@link #set} changes it
   * @return this
   * @throws IllegalArgumentException if the id is invalid, or the encoded value exceeds 1 MiB
   */
  public Group<T> join(String id, T value) {
    setup.allow(this, "join");
    String node = ZnodePath.child(path(), RecipePaths.validName(id, "id of a member"));
    self = new KeptZnode<>(client, node, codec, value, "group", KeptZnode.Rules.PLAIN);
    problemListeners.forEach(self::onProblem);
    return this;
  }

  /**
   * Begins to load the members in the background, and joins if it should.
   *
   * @return this
   */
  public Group<T> start() {
    setup.start(this);
    view.start();
    if (self != null) {
      self.start();
    }
    return this;
  }

  /**
   * Changes the value of the member that {@link #join} added. Waits and fails like {@link
   * PersistentNode#set}.
   *
   * @param value the new value
   * @throws IllegalStateException if {@link #join} was not called
   * @throws IllegalArgumentException if the encoded value exceeds 1 MiB
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void set(T value) throws InterruptedException {
    joined().set(value);
  }

  /**
   * {@return a future that completes when {@link #set} would return}
   *
   * @param value the new value
   */
  public CompletableFuture<Void> setAsync(T value) {
    return joined().setAsync(value);
  }

  private PersistentNode<T> joined() {
    PersistentNode<T> own = self;
    if (own == null) {
      throw new IllegalStateException(
          this + " was not joined: call join(id, value) before start()");
    }
    return own;
  }

  @Override
  public Optional<QuorateException> problem() {
    return view.tree.problem().or(() -> self == null ? Optional.empty() : self.problem());
  }

  @Override
  public Group<T> onProblem(Consumer<? super QuorateException> listener) {
    problemListeners.add(listener);
    if (self != null) {
      self.onProblem(listener);
    }
    view.tree.onProblem(listener);
    return this;
  }

  /** Waits until the members are loaded, and this process has joined if it should. */
  @Override
  public void await(Duration timeout) throws InterruptedException {
    Waits.untilReady(
        client,
        this + " to be loaded",
        timeout,
        this::awaitAsync,
        () -> CurrentProblem.describe(problem()));
  }

  /** Completes when the members are loaded, and this process has joined if it should. */
  @Override
  public CompletableFuture<Void> awaitAsync() {
    CompletableFuture<Void> loaded = view.tree.awaitAsync();
    PersistentNode<T> own = self;
    return own == null ? loaded : loaded.thenCompose(done -> own.awaitAsync());
  }

  /**
   * {@return a consistent snapshot of the members} Does not wait.
   *
   * @throws UnavailableException if nothing is loaded yet
   */
  public Members<T> members() {
    view.tree.requireReady();
    return view.alive();
  }

  /**
   * Waits until the group has enough members. They can leave again at any time.
   *
   * @param count the least number of members, this process included if it has joined
   * @param timeout the longest time to wait
   * @return the members at that moment
   * @throws WaitTimeoutException if members were missing; names the present ones
   * @throws UnavailableException if no server answered in time
   * @throws IllegalStateException if this group is not started, or is closed
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public Members<T> awaitMembers(int count, Duration timeout) throws InterruptedException {
    return Waits.untilReady(
        client,
        count + " members of " + this,
        timeout,
        () -> awaitMembersAsync(count),
        () -> "it has " + view.alive().ids());
  }

  /**
   * {@return the result of {@link #awaitMembers} as a future, without a timeout}
   *
   * @param count the least number of members
   */
  public CompletableFuture<Members<T>> awaitMembersAsync(int count) {
    if (!setup.hasEnded()) {
      throw new IllegalStateException(this + " has not been started");
    }
    return view.whenAtLeast(Numbers.inRange("the number of members", count, 0, Integer.MAX_VALUE));
  }

  /**
   * Adds a listener that hears when members join, leave or change their value.
   *
   * @param listener first gets all present members as joined, and then each change
   * @return this
   */
  public Group<T> onChange(Consumer<? super MembersChange<T>> listener) {
    view.listeners.add(listener);
    return this;
  }

  /** Leaves the group, and stops the updates. */
  @Override
  public void close() {
    setup.end();
    view.close();
    if (self != null) {
      self.close();
    }
  }

  @Override
  public String path() {
    return view.tree.path();
  }

  @Override
  public Duration age() {
    return view.tree.age();
  }

  @Override
  public String toString() {
    return view.tree.toString();
  }
}
