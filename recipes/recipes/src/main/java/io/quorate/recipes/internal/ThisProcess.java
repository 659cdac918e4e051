package io.quorate.recipes.internal;

import io.quorate.client.QuorateClient;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The facts that all configuration readers of one client share. Thread-safe. */
public final class ThisProcess {
  private static final int LABELS_MAX = 20;

  private record Claim(String rollout, long zxid) {}

  private volatile String application = "";
  private volatile Map<String, String> labels = Map.of();
  private volatile @Nullable Supplier<CompletableFuture<Map<String, String>>> health;
  private final Map<Object, Claim> claims = new ConcurrentHashMap<>();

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

  public void setHealth(Supplier<CompletableFuture<Map<String, String>>> failures) {
    health = failures;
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
