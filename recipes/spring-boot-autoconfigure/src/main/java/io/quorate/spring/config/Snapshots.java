package io.quorate.spring.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.Quorate;
import io.quorate.client.ClientClosedException;
import io.quorate.client.OperationException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Znode;
import io.quorate.data.ConfigZnodes;
import io.quorate.data.ZnodePath;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.ZnodeChange;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.internal.SubtreeFollower;
import io.quorate.recipes.internal.Waits;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Follows the znodes that an application imports. One thread reads, and any thread may close. */
final class Snapshots implements AutoCloseable {
  private final QuorateClient client;
  private final Runnable onChange;
  private volatile @Nullable Following following;
  private boolean closed;

  /** The release of each value in the last snapshot. */
  private Map<Version, Long> releases = Map.of();

  private record Version(String path, long mzxid) {}

  private record State(Map<String, Znode> values, Map<String, String> refused) {}

  Snapshots(QuorateClient client, Runnable onChange) {
    this.client = client.spi().forRecipes();
    this.onChange = onChange;
  }

  /**
   * Returns the newest snapshot that has at least these roots.
   *
   * @throws UnavailableException if no server answers within the request timeout
   */
  Snapshot read(Set<String> roots) throws InterruptedException {
    Following now = following;
    if (now == null || !now.roots.containsAll(roots)) {
      // The server of a new session can be behind the one that gave us the last snapshot.
      client.sync();
      now = follow(roots);
    }
    Waits.untilReady(
        client,
        "the configuration to be loaded",
        client.requestTimeout(),
        now.loaded::copy,
        () -> "");
    State state = now.state;
    Map<String, Snapshot.Value> values = new HashMap<>();
    Map<Version, Long> numbers = new HashMap<>();
    for (Map.Entry<String, Znode> entry : state.values().entrySet()) {
      String path = entry.getKey();
      Znode znode = entry.getValue();
      Version version = new Version(path, znode.stat().mzxid());
      Long known = releases.get(version);
      long release = known != null ? known : releaseOf(path, znode.stat());
      numbers.put(version, release);
      values.put(
          path,
          new Snapshot.Value(
              new String(Objects.requireNonNull(znode.data()), ISO_8859_1), release));
    }
    releases = numbers;
    return new Snapshot(now.roots, values, state.refused());
  }

  private long releaseOf(String path, ZnodeStat stat) throws InterruptedException {
    Releases history = Quorate.on(client).releases(Releases.rootOf(path));
    try {
      return history.numberOf(history.keyOf(path), stat);
    } catch (OperationException e) {
      return 0; // The value or its permissions have changed since it was read.
    }
  }

  private synchronized Following follow(Set<String> roots) throws InterruptedException {
    if (closed) {
      throw new InterruptedException("The application has stopped.");
    }
    Optional.ofNullable(following).ifPresent(old -> old.follower.close());
    Following next = new Following(roots);
    following = next;
    next.follower.start(Integer.MAX_VALUE);
    return next;
  }

  @Override
  public synchronized void close() {
    closed = true;
    Optional.ofNullable(following).ifPresent(old -> old.follower.close());
  }

  private final class Following implements SubtreeFollower.Owner {
    final Set<String> roots;
    final SubtreeFollower follower;
    final CompletableFuture<Void> loaded = new CompletableFuture<>();
    volatile State state = new State(Map.of(), Map.of());
    private final List<String> outermost;
    private final Map<String, String> refused = new HashMap<>();

    /** The paths that were seen with children. The stats do not show later children. */
    private final Set<String> parents = new HashSet<>();

    Following(Set<String> roots) {
      this.roots = roots;
      outermost =
          roots.stream()
              .filter(path -> roots.stream().noneMatch(it -> path.startsWith(it + "/")))
              .toList();
      follower =
          new SubtreeFollower(client, outermost, client.spi().newSerialExecutor("import"), this);
    }

    @Override
    public void changed(long zxid, Map<String, Znode> znodes, List<ZnodeChange> changes) {
      znodes.keySet().forEach(path -> parents.add(ZnodePath.parent(path)));
      parents.retainAll(znodes.keySet());
      Map<String, Znode> values = new HashMap<>(znodes);
      values.entrySet().removeIf(it -> isFolder(it.getKey(), it.getValue()));
      state = new State(values, Map.copyOf(refused));
      loaded.complete(null);
      onChange.run();
    }

    @Override
    public boolean acceptsUnreadableRoots() {
      return true;
    }

    private boolean isFolder(String path, Znode znode) {
      return znode.data() == null || ConfigZnodes.isFolder(znode.stat(), parents.contains(path));
    }

    @Override
    public void refused(String path, @Nullable QuorateException refusal) {
      if (refusal == null) {
        refused.remove(path);
      } else if (refusal instanceof ClientClosedException) {
        loaded.completeExceptionally(refusal);
      } else {
        refused.put(path, String.valueOf(refusal.getMessage()));
      }
    }
  }
}
