package io.quorate.recipes.config;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.UnavailableException;
import io.quorate.client.Znode;
import io.quorate.recipes.UnreadableRecordException;
import io.quorate.recipes.ZnodeChange;
import io.quorate.recipes.config.internal.format.Documents;
import io.quorate.recipes.config.internal.protocol.Fault;
import io.quorate.recipes.config.internal.protocol.Key;
import io.quorate.recipes.config.internal.protocol.Texts;
import io.quorate.recipes.config.internal.protocol.Verdict;
import io.quorate.recipes.config.internal.reader.Application;
import io.quorate.recipes.config.internal.reader.ConfigReader;
import io.quorate.recipes.config.internal.reader.Origin;
import io.quorate.recipes.config.internal.reader.Values;
import io.quorate.recipes.config.internal.secret.Decryption;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.disk.CopyFile;
import io.quorate.recipes.internal.disk.CopyKind;
import io.quorate.recipes.internal.follow.ChangeListeners;
import io.quorate.recipes.internal.follow.FollowedTree;
import io.quorate.recipes.internal.znodes.RecipePaths;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the content of a configuration to a {@link ConfigReader}. A candidate lies over the
 * stored value and never replaces it, so it cannot reach a file or a write.
 */
final class FollowedConfig<C> {
  private static final Logger LOG = LoggerFactory.getLogger(ConfigReader.class);

  /** The values of one kind of configuration. */
  interface Content<C> {
    /** Takes over stored values, sets the rejection, and returns what listeners hear. */
    @Nullable C store(long zxid, Map<String, Znode> znodes, List<ZnodeChange> changes);

    /** Returns the value that is in use without a candidate. */
    @Nullable C settled();

    /** Returns the data of the entries of a local copy, by path. */
    Map<String, byte[]> valuesIn(Map<String, String> entries);

    /** Returns the value of a candidate, or throws an exception whose message has no secret. */
    C open(Values candidate, boolean isInUse);

    /** Checks a candidate without any effect. Any thread. */
    Verdict check(Values candidate);

    /**
     * Names the key and the kind of a fault. The message of the exception stays in this process.
     */
    Fault faultOf(Throwable failure);

    /** Returns what a new listener hears first; null for nothing. */
    @Nullable C present();

    /** Returns whether there is a value to show. */
    boolean isComplete();
  }

  private final QuorateClient client;
  private final CopyKind kind;
  private final Content<C> content;
  private final ChangeListeners<C> listeners;
  final FollowedTree tree;
  final ConfigReader reader;

  /** The candidate that is in use instead of the stored one. */
  volatile @Nullable C overlay;

  /** Whether the application has asked for a value before the servers have sent one. */
  volatile boolean wasReadEarly;

  /** A listener gets each value, so it counts as a use of all keys. */
  volatile boolean hasListener;

  /** The paths that the application has read since it took the candidate. */
  final Set<String> used = ConcurrentHashMap.newKeySet();

  private volatile Origin origin = Origin.UNKNOWN;

  boolean decrypts = true;
  private volatile Callable<Boolean> isHealthy = () -> true;

  // ---- confined to the executor

  /** Why the last change of the stored values was rejected. */
  @Nullable Fault rejection;

  private Map<String, Znode> znodes = Map.of();
  private boolean isReadable;
  private long zxid;
  private @Nullable C nextOverlay;
  private boolean isOverlayNew;

  /**
   * The znodes of the candidate in use. The listeners need not hear them again when they are
   * stored.
   */
  private Map<String, Znode> tried = Map.of();

  private boolean isCommit;

  /**
   * @param what for messages, such as "config tree"
   */
  FollowedConfig(
      QuorateClient client, CopyKind kind, String what, String path, Content<C> content) {
    this.client = client;
    this.kind = kind;
    this.content = content;
    this.tree =
        new FollowedTree(client, what, RecipePaths.valid(path, "a " + what), new Follower());
    this.listeners = new ChangeListeners<>(client, tree, content::present, (was, now) -> now);
    this.reader = new ConfigReader(client, new Delivery(), tree::execute);
  }

  void onChange(Consumer<? super C> listener) {
    hasListener = true;
    listeners.add(listener);
  }

  /** Notes that the application reads a path of the candidate. */
  void noteUse(String at) {
    if (!used.contains(at)) {
      used.add(at);
    }
  }

  /**
   * Begins to follow the values.
   *
   * @param entries returns the texts for the local copy, or empty to leave it unchanged
   * @param restore takes them over if no server answers
   */
  void follow(
      Supplier<Optional<Map<String, String>>> entries, Consumer<Map<String, String>> restore) {
    Function<Map<String, String>, Map<String, String>> withoutOrigin =
        saved -> {
          Map<String, String> texts = new TreeMap<>(saved);
          texts.remove(Origin.ENTRY);
          return texts;
        };
    tree.keepOnDisk(
        kind,
        () -> entries.get().map(texts -> origin.addTo(texts)),
        saved -> {
          restore.accept(withoutOrigin.apply(saved));
          listeners.tellAfterRestore();
        });
    kind.fileOf(client, tree.path())
        .map(CopyFile::peek)
        .ifPresent(
            copy ->
                reader.remembers(
                    copy.thenApply(
                        saved ->
                            Origin.ofCopy(saved, content.valuesIn(withoutOrigin.apply(saved))))));
    tree.begin(reader.follow(tree.path())::age, reader::close);
  }

  void addHealthCheck(Callable<Boolean> added) {
    Objects.requireNonNull(added, "added");
    Callable<Boolean> earlier = isHealthy;
    isHealthy = () -> earlier.call() && added.call();
    reader.health(
        () ->
            beside(
                () -> {
                  try {
                    return isHealthy.call()
                        ? Map.of()
                        : Map.of("", "its health check returned false");
                  } catch (Exception | Error e) {
                    return Map.of("", "its health check " + logged(e));
                  }
                }));
  }

  /** Logs a failure of the application, and returns its kind for other clients. */
  private String logged(Throwable failure) {
    LOG.warn(
        "The application has failed with the values of {}.",
        tree,
        Decryption.of(client).forLog(failure));
    return Fault.threw(failure);
  }

  /** Runs code of the application so that it delays neither a value nor another check. */
  private <T> CompletableFuture<T> beside(Supplier<T> task) {
    return CompletableFuture.supplyAsync(
        task, client.spi().newSerialExecutor("a check of " + tree));
  }

  private final class Follower implements FollowedTree.Owner {
    @Override
    public void update(long at, Map<String, Znode> stored, List<ZnodeChange> changes) {
      listeners.tellAfterUpdate(takeOver(at, stored, changes));
    }

    @Override
    public boolean isComplete() {
      return content.isComplete();
    }
  }

  /** Returns what the listeners hear; null for nothing. */
  private @Nullable C takeOver(long at, Map<String, Znode> stored, List<ZnodeChange> changes) {
    // In this order, no thread sees the old value between a candidate and its commit.
    C news = content.store(at, stored, changes);
    overlay = nextOverlay;
    if (!isOverlayNew) {
      return overlay == null ? news : null;
    }
    isOverlayNew = false;
    return isCommit ? null : overlay == null ? content.settled() : overlay;
  }

  private final class Delivery implements Application {
    @Override
    public CompletableFuture<Verdict> check(Values values) {
      return beside(
          () -> {
            try {
              return content.check(values);
            } catch (RuntimeException | Error e) {
              LOG.info("This process refuses a proposed value of {}: {}", tree.path(), Texts.of(e));
              return Verdict.rejected(content.faultOf(e));
            }
          });
    }

    @Override
    public boolean isStarting() {
      return !tree.isReady() && !wasReadEarly;
    }

    @Override
    public boolean hasUsed(Key key) {
      return hasListener || used.contains(key.path()) || used.contains(tree.path());
    }

    @Override
    public CompletableFuture<Verdict> apply(Values values) {
      isReadable = values.refused().isEmpty() || !values.stored().isEmpty() || !znodes.isEmpty();
      List<ZnodeChange> changes = changesTo(values.stored());
      C candidate = values.isCandidate() ? content.open(values, true) : null;
      nextOverlay = candidate;
      isOverlayNew = overlay != null || candidate != null;
      isCommit = candidate == null && overlay != null && haveSameData(tried, values.stored());
      if (overlay == null || !haveSameData(tried, values.znodes())) {
        used.clear();
      }
      tried = candidate == null ? Map.of() : values.znodes();
      origin = values.origin();
      tree.checked("ensemble", origin.problem().map(UnavailableException::new).orElse(null));
      znodes = values.stored();
      show(values.zxid(), changes);
      if (rejection != null && candidate == null) {
        return completedFuture(Verdict.rejected(rejection));
      }
      return listeners
          .returned()
          .handle(
              (done, failure) ->
                  failure == null
                      ? Verdict.VALID
                      : Verdict.rejected(
                          null,
                          "a listener of "
                              + tree.path()
                              + " "
                              + Fault.threw(Futures.unwrap(failure))));
    }

    private static boolean haveSameData(Map<String, Znode> one, Map<String, Znode> other) {
      return Stream.concat(one.keySet().stream(), other.keySet().stream())
          .allMatch(
              at -> Arrays.equals(Documents.dataOf(one.get(at)), Documents.dataOf(other.get(at))));
    }

    private List<ZnodeChange> changesTo(Map<String, Znode> next) {
      List<ZnodeChange> changes = new ArrayList<>();
      next.forEach(
          (at, now) -> {
            if (ZnodeChange.isOne(znodes.get(at), now)) {
              changes.add(new ZnodeChange(at, znodes.get(at), now));
            }
          });
      znodes.forEach(
          (at, was) -> {
            if (!next.containsKey(at)) {
              changes.add(new ZnodeChange(at, was, null));
            }
          });
      return changes;
    }

    @Override
    public void unchanged(long at) {
      show(at, List.of());
    }

    private void show(long at, List<ZnodeChange> changes) {
      zxid = Math.max(zxid, at);
      if (isReadable) {
        tree.onChanged(zxid, znodes, changes);
      }
    }

    @Override
    public void refused(String where, @Nullable QuorateException refusal) {
      tree.onRefused(where, refusal);
    }

    @Override
    public void missesRollout(@Nullable UnreadableRecordException problem) {
      tree.checked("rollout", problem);
    }
  }
}
