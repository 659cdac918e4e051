package io.quorate.recipes.group;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Subscription;
import io.quorate.client.UnavailableException;
import io.quorate.client.Znode;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.Codec;
import io.quorate.recipes.CodecException;
import io.quorate.recipes.ZnodeChange;
import io.quorate.recipes.cache.LocalCopy;
import io.quorate.recipes.internal.RecipePaths;
import io.quorate.recipes.internal.Setup;
import io.quorate.recipes.internal.Waits;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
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
public final class Group<T> extends LocalCopy<Group<T>, MembersChange<T>> {
  private final Setup setup = new Setup();
  private final Codec<T> codec;
  private volatile Members<T> stored = new Members<>(List.of(), 0);

  /** Also those that are over. */
  private final Set<Long> ownSessions = ConcurrentHashMap.newKeySet();

  private volatile Subscription losses = () -> {};
  private volatile @Nullable PersistentNode<T> self;

  /** For the znode of a later {@link #join}. */
  private final List<Consumer<? super QuorateException>> problemListeners =
      new CopyOnWriteArrayList<>();

  /** What the listeners know; confined to the executor. */
  private @Nullable Members<T> told;

  /**
   * Use {@code Quorate.group}.
   *
   * @param client the client that sends the requests
   * @param path the path of the group
   * @param codec converts the values
   */
  public Group(QuorateClient client, String path, Codec<T> codec) {
    super(client, "group", RecipePaths.valid(path, "a group"), Group::merged);
    this.codec = Objects.requireNonNull(codec, "codec");
  }

  private static <T> MembersChange<T> merged(MembersChange<T> first, MembersChange<T> next) {
    return new MembersChange<>(first.was(), next.now());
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
    self = new PersistentNode<>(client, node, codec, value, "group");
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
    losses = client.onSessionLost(loss -> execute(() -> sessionLost(loss.sessionId())));
    begin(1);
    if (self != null) {
      self.start();
    }
    return this;
  }

  /**
   * Changes the value of the member that {@link #join} added. Waits without a time limit until the
   * value is written.
   *
   * @param value the new value
   * @throws IllegalStateException if {@link #join} was not called
   * @throws IllegalArgumentException if the encoded value exceeds 1 MiB
   * @throws InterruptedException if the thread is interrupted while it waits
   */
  public void set(T value) throws InterruptedException {
    Waits.forAnswer(client, toString(), () -> setAsync(value));
  }

  /**
   * {@return a future that completes when {@link #set} would return}
   *
   * @param value the new value
   */
  public CompletableFuture<Void> setAsync(T value) {
    if (self == null) {
      throw new IllegalStateException(
          this + " was not joined: call join(id, value) before start()");
    }
    return self.setAsync(value);
  }

  @Override
  public Optional<QuorateException> problem() {
    return super.problem().or(() -> self == null ? Optional.empty() : self.problem());
  }

  @Override
  public Group<T> onProblem(Consumer<? super QuorateException> listener) {
    problemListeners.add(listener);
    if (self != null) {
      self.onProblem(listener);
    }
    return super.onProblem(listener);
  }

  /** Completes when the members are loaded, and this process has joined if it should. */
  @Override
  public CompletableFuture<Void> awaitAsync() {
    CompletableFuture<Void> loaded = super.awaitAsync();
    PersistentNode<T> own = self;
    return own == null ? loaded : loaded.thenCompose(done -> own.awaitAsync());
  }

  /**
   * {@return a consistent snapshot of the members} Does not wait.
   *
   * @throws UnavailableException if nothing is loaded yet
   */
  public Members<T> members() {
    requireReady();
    return alive();
  }

  private Members<T> alive() {
    Members<T> all = stored;
    return new Members<>(all.list().stream().filter(this::isAlive).toList(), all.zxid());
  }

  private boolean isAlive(Member<T> member) {
    if (member.sessionId() == 0) {
      return true; // created by hand
    }
    // In this order: the deadline may be that of the session before.
    boolean safe = !client.safeUntil().hasPassed();
    boolean ofThisSession = client.sessionId() == member.sessionId();
    return ofThisSession ? safe : !ownSessions.contains(member.sessionId());
  }

  /**
   * Adds a listener that hears when members join, leave or change their value.
   *
   * @param listener first gets all present members as joined, and then each change
   * @return this
   */
  public Group<T> onChange(Consumer<? super MembersChange<T>> listener) {
    addListener(listener);
    return this;
  }

  @Override
  protected @Nullable MembersChange<T> present() {
    return told == null ? null : new MembersChange<>(new Members<>(List.of(), 0), told);
  }

  @Override
  protected @Nullable MembersChange<T> update(
      long zxid, Map<String, Znode> znodes, List<ZnodeChange> changes) {
    ownSessions.add(client.sessionId());
    Map<String, Member<T>> members = new HashMap<>();
    stored.list().forEach(member -> members.put(member.id(), member));
    for (ZnodeChange change : changes) {
      String id = ZnodePath.name(change.path());
      if (change.now() == null) {
        members.remove(id);
      } else if (!change.path().equals(path())) {
        members.put(id, member(id, change.now()));
      }
    }
    stored =
        new Members<>(
            members.values().stream().sorted(Comparator.comparingLong(Member::joinedZxid)).toList(),
            zxid);
    return change();
  }

  /** What the listeners do not know yet; null if they know everything. */
  private @Nullable MembersChange<T> change() {
    Members<T> was = told == null ? new Members<>(List.of(), 0) : told;
    MembersChange<T> change = new MembersChange<>(was, alive());
    if (told != null && change.isEmpty()) {
      return null;
    }
    told = change.now();
    return change;
  }

  private void sessionLost(long sessionId) {
    ownSessions.add(sessionId);
    MembersChange<T> change = isReady() ? change() : null;
    if (change != null) {
      tell(change);
    }
  }

  private Member<T> member(String id, Znode znode) {
    T value = null;
    CodecException problem = null;
    try {
      value = decode(codec, znode);
    } catch (CodecException e) {
      problem = e;
    } catch (RuntimeException | Error e) {
      problem = new CodecException(e.toString(), e);
    }
    return new Member<>(
        id,
        value,
        problem,
        znode.stat().czxid(),
        znode.stat().mzxid(),
        znode.stat().ephemeralOwner());
  }

  /** Leaves the group, and stops the updates. */
  @Override
  public void close() {
    losses.close();
    super.close();
    if (self != null) {
      self.close();
    }
  }
}
