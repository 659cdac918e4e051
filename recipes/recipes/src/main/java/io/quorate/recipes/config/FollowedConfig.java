package io.quorate.recipes.config;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.UnavailableException;
import io.quorate.client.Znode;
import io.quorate.recipes.UnreadableRecordException;
import io.quorate.recipes.ZnodeChange;
import io.quorate.recipes.cache.LocalCopy;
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
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.RecipePaths;
import io.quorate.recipes.internal.Setup;
import io.quorate.recipes.internal.disk.CopyDirectory;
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
 * Connects {@link Config} and {@link ConfigTree} to a {@link ConfigReader}. A candidate lies over
 * their stored value and never replaces it, so it cannot reach a file or a write.
 */
abstract class FollowedConfig<S extends LocalCopy<S, C>, C> extends LocalCopy<S, C> {
  private static final Logger LOG = LoggerFactory.getLogger(ConfigReader.class);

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

  final Setup setup = new Setup();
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

  FollowedConfig(QuorateClient client, String what, String path) {
    super(client, what, RecipePaths.valid(path, "a " + what), (was, now) -> now);
    reader = new ConfigReader(client, new Delivery(), this::execute);
  }

  /** Takes over stored values, as in {@link #update}, and sets {@link #rejection}. */
  abstract @Nullable C store(long zxid, Map<String, Znode> znodes, List<ZnodeChange> changes);

  /** Returns the value that is in use without a candidate. */
  abstract @Nullable C settled();

  /** Returns the data of the entries of a local copy, by path. */
  abstract Map<String, byte[]> valuesIn(Map<String, String> entries);

  /** Returns the value of a candidate, or throws an exception whose message has no secret. */
  abstract C open(Values candidate, boolean isInUse);

  /** Checks a candidate without any effect. Any thread. */
  abstract Verdict check(Values candidate);

  /** Notes that the application reads a path of the candidate. */
  final void noteUse(String at) {
    if (!used.contains(at)) {
      used.add(at);
    }
  }

  /** Names the key and the kind of a fault. The message of the exception stays in this process. */
  abstract Fault faultOf(Throwable failure);

  /**
   * Begins to follow the values.
   *
   * @param entries returns the texts for the local copy, or empty to leave it unchanged
   * @param restore takes them over if no server answers
   */
  final void follow(
      Supplier<Optional<Map<String, String>>> entries, Consumer<Map<String, String>> restore) {
    Function<Map<String, String>, Map<String, String>> withoutOrigin =
        saved -> {
          Map<String, String> texts = new TreeMap<>(saved);
          texts.remove(Origin.ENTRY);
          return texts;
        };
    keepOnDisk(
        () -> entries.get().map(texts -> origin.addTo(texts)),
        saved -> restore.accept(withoutOrigin.apply(saved)));
    CopyDirectory.of(client)
        .map(directory -> directory.file(toString()).peek())
        .ifPresent(
            copy ->
                reader.remembers(
                    copy.thenApply(
                        saved -> Origin.ofCopy(saved, valuesIn(withoutOrigin.apply(saved))))));
    begin(reader.follow(path())::age, reader::close);
  }

  /**
   * Follows only stored values, for a program that shows or edits them. It does not appear among
   * the {@link Releases#readers}, and no rollout asks or chooses it.
   *
   * @return this
   */
  public S passive() {
    setup.allow(this, "passive");
    reader.passive();
    return self();
  }

  /**
   * Leaves encrypted values as they are, for a program that shows, copies or edits them. This
   * implies {@link #passive}.
   *
   * @return this
   */
  public S withoutDecryption() {
    setup.allow(this, "withoutDecryption");
    decrypts = false;
    return passive();
  }

  /**
   * Lets the stages of a {@link Rollout} watch the health of this process.
   *
   * @param added returns false or throws if the process is unhealthy. It runs about once a second
   *     during a stage, on a thread of the client
   * @return this
   */
  public S health(Callable<Boolean> added) {
    setup.allow(this, "health");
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
    return self();
  }

  /** Logs a failure of the application, and returns its kind for other clients. */
  private String logged(Throwable failure) {
    LOG.warn(
        "The application has failed with the values of {}.",
        this,
        Decryption.of(client).forLog(failure));
    return Fault.threw(failure);
  }

  /** Runs code of the application so that it delays neither a value nor another check. */
  private <T> CompletableFuture<T> beside(Supplier<T> task) {
    return CompletableFuture.supplyAsync(
        task, client.spi().newSerialExecutor("a check of " + this));
  }

  @Override
  protected final @Nullable C update(
      long at, Map<String, Znode> stored, List<ZnodeChange> changes) {
    // In this order, no thread sees the old value between a candidate and its commit.
    C news = store(at, stored, changes);
    overlay = nextOverlay;
    if (!isOverlayNew) {
      return overlay == null ? news : null;
    }
    isOverlayNew = false;
    return isCommit ? null : overlay == null ? settled() : overlay;
  }

  private final class Delivery implements Application {
    @Override
    public CompletableFuture<Verdict> check(Values values) {
      return beside(
          () -> {
            try {
              return FollowedConfig.this.check(values);
            } catch (RuntimeException | Error e) {
              LOG.info("This process refuses a proposed value of {}: {}", path(), Texts.of(e));
              return Verdict.rejected(faultOf(e));
            }
          });
    }

    @Override
    public boolean isStarting() {
      return !isReady() && !wasReadEarly;
    }

    @Override
    public boolean hasUsed(Key key) {
      return hasListener || used.contains(key.path()) || used.contains(path());
    }

    @Override
    public CompletableFuture<Verdict> apply(Values values) {
      isReadable = values.refused().isEmpty() || !values.stored().isEmpty() || !znodes.isEmpty();
      List<ZnodeChange> changes = changesTo(values.stored());
      C candidate = values.isCandidate() ? open(values, true) : null;
      nextOverlay = candidate;
      isOverlayNew = overlay != null || candidate != null;
      isCommit = candidate == null && overlay != null && haveSameData(tried, values.stored());
      if (overlay == null || !haveSameData(tried, values.znodes())) {
        used.clear();
      }
      tried = candidate == null ? Map.of() : values.znodes();
      origin = values.origin();
      checked("ensemble", origin.problem().map(UnavailableException::new).orElse(null));
      znodes = values.stored();
      show(values.zxid(), changes);
      if (rejection != null && candidate == null) {
        return completedFuture(Verdict.rejected(rejection));
      }
      return listenersReturned()
          .handle(
              (done, failure) ->
                  failure == null
                      ? Verdict.VALID
                      : Verdict.rejected(
                          null,
                          "a listener of " + path() + " " + Fault.threw(Futures.unwrap(failure))));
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
        onChanged(zxid, znodes, changes);
      }
    }

    @Override
    public void refused(String where, @Nullable QuorateException refusal) {
      onRefused(where, refusal);
    }

    @Override
    public void missesRollout(@Nullable UnreadableRecordException problem) {
      checked("rollout", problem);
    }
  }
}
