package io.quorate.recipes.internal.process;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateClientBuilder;
import io.quorate.client.Subscription;
import io.quorate.recipes.RequestCounts;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The facts that all configuration readers of one client share. Thread-safe. */
public final class ThisProcess {
  private static final int LABELS_MAX = 20;

  private record Claim(String rollout, long zxid) {}

  private volatile String application = "";
  private volatile Map<String, String> labels = Map.of();
  private volatile @Nullable Supplier<CompletableFuture<Map<String, String>>> health;
  private volatile @Nullable Supplier<CompletableFuture<Map<String, String>>> workHealth;
  private volatile Supplier<@Nullable RequestCounts> requests = () -> null;
  private volatile @Nullable String hostName;
  private volatile boolean isStopping;
  private final Map<Object, Claim> claims = new ConcurrentHashMap<>();
  private final Set<Runnable> onStop = new CopyOnWriteArraySet<>();
  private final List<Start> starts = new CopyOnWriteArrayList<>();

  /** A start of this process with the candidate of a rollout. Its reader completes the futures. */
  public record Start(CompletableFuture<Void> ready, CompletableFuture<Void> failed) {}

  public static ThisProcess of(QuorateClient client) {
    return client.spi().shared(ThisProcess.class, ThisProcess::new);
  }

  public void identify(String name, Map<String, String> newLabels) {
    if (newLabels.size() > LABELS_MAX) {
      throw new IllegalArgumentException(
          "Expected at most %d labels, found %d.".formatted(LABELS_MAX, newLabels.size()));
    }
    application = Objects.requireNonNull(name, "application");
    labels = Map.copyOf(newLabels);
  }

  public String application() {
    return application;
  }

  public Map<String, String> labels() {
    return labels;
  }

  /** Returns the label {@code host}, or else the name of this machine. */
  public String host() {
    String name = labels.getOrDefault("host", hostName);
    if (name == null) {
      name = QuorateClientBuilder.defaultClientName().split(" pid ", 2)[0];
      hostName = name;
    }
    return name;
  }

  /** Sets the host of a process on whose behalf a server reads. */
  public void setHost(String name) {
    hostName = name;
  }

  /** The supplier returns null while it knows of no requests. */
  public void setRequests(Supplier<@Nullable RequestCounts> counts) {
    requests = counts;
  }

  public @Nullable RequestCounts requests() {
    return requests.get();
  }

  /** Notes that this process starts with a candidate, so that it is not ready yet. */
  public Start newStart() {
    Start start = new Start(new CompletableFuture<>(), new CompletableFuture<>());
    starts.add(start);
    return start;
  }

  /** Completes when the start has passed its health checks, or at once if it tries no candidate. */
  public CompletableFuture<?> ready() {
    return CompletableFuture.allOf(
        starts.stream().map(Start::ready).toArray(CompletableFuture[]::new));
  }

  /** Completes if the start with a candidate fails, even after it was ready. */
  public CompletableFuture<?> failedStart() {
    return CompletableFuture.anyOf(
        starts.stream().map(Start::failed).toArray(CompletableFuture[]::new));
  }

  public boolean isReady() {
    return starts.stream().allMatch(it -> it.ready().isDone() && !it.failed().isDone());
  }

  /** Adds a task for {@link #stop}. */
  public Subscription onStop(Runnable task) {
    onStop.add(task);
    return () -> onStop.remove(task);
  }

  /** Tells the writers of rollouts that this process stops in order. Does not wait. */
  public void stop() {
    isStopping = true;
    onStop.forEach(Runnable::run);
  }

  /** Returns whether the application has announced its stop, or the JVM is shutting down. */
  public boolean isStopping() {
    try {
      // The JDK has no other way to ask. A running thread is no hook, so this removes nothing.
      Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
      return isStopping;
    } catch (IllegalStateException shutdown) {
      return true;
    }
  }

  public void setHealth(Supplier<CompletableFuture<Map<String, String>>> failures) {
    health = failures;
    workHealth = failures;
  }

  /** Gives elections, jobs and partitioners a check of their own, because they run it all day. */
  public void setWorkHealth(Supplier<CompletableFuture<Map<String, String>>> failures) {
    workHealth = failures;
  }

  public @Nullable Supplier<CompletableFuture<Map<String, String>>> workHealth() {
    return workHealth;
  }

  public @Nullable Supplier<CompletableFuture<Map<String, String>>> health() {
    return health;
  }

  /**
   * Notes that a staged rollout concerns this process.
   *
   * @param rollout its id; null removes the claim of this owner
   * @param zxid when it began
   */
  public void claim(Object owner, @Nullable String rollout, long zxid) {
    claims.compute(owner, (same, old) -> rollout == null ? null : new Claim(rollout, zxid));
  }

  /**
   * Returns the id of an older rollout. With two at once, a failure could be the fault of either.
   */
  public Optional<String> rivalOf(Object owner) {
    Claim own = claims.get(owner);
    return claims.values().stream()
        .filter(other -> own != null && other.zxid() < own.zxid())
        .map(Claim::rollout)
        .min(Comparator.naturalOrder());
  }
}
