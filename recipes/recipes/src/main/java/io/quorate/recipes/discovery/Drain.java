package io.quorate.recipes.discovery;

import io.quorate.client.ClientClosedException;
import io.quorate.client.ConnectionState;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.data.internal.Mirror;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.discovery.internal.Balancer;
import io.quorate.recipes.discovery.internal.Callers;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.report.Reports.Filed;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits until the callers of a service have stopped using an instance. */
final class Drain {
  private static final Logger LOG = LoggerFactory.getLogger(Drain.class);

  private final QuorateClient client;
  private final String path;
  private final Duration timeout;
  private final @Nullable Duration minimum;
  private final Executor executor;
  private final CompletableFuture<DrainResult> result = new CompletableFuture<>();

  // ---- confined to the executor
  private long zxid;
  private long beganNanos;
  private @Nullable List<Callers.Confirmation> reports;
  private boolean hadReports;

  /** The time that the callers needed to confirm; null while one has not. */
  private @Nullable Duration confirmedAfter;

  private Subscription timer = () -> {};

  /**
   * @param path the znode of the instance
   * @param minimum the time for callers that cannot report; null to guess whether there are any
   */
  Drain(QuorateClient client, String path, Duration timeout, @Nullable Duration minimum) {
    this.client = client;
    this.path = path;
    this.timeout = timeout;
    this.minimum = minimum;
    this.executor = client.spi().newSerialExecutor("the drain of " + path);
  }

  /**
   * Begins to wait.
   *
   * @param drainZxid the transaction that has stored the drain
   */
  CompletableFuture<DrainResult> await(long drainZxid) {
    executor.execute(
        () -> {
          zxid = drainZxid;
          beganNanos = client.spi().nanoTime();
          String service = Mirror.absolute(client.namespace(), ZnodePath.parent(path));
          Subscription following =
              Callers.REPORTS.follow(client, service, executor, this::onReports);
          Subscription losses = client.onSessionLost(loss -> endIfClientIsClosed());
          var unused =
              result.whenComplete(
                  (done, failure) -> {
                    following.close();
                    losses.close();
                  });
          endIfClientIsClosed();
          check();
        });
    return result;
  }

  /** A closed client runs no timers. */
  private void endIfClientIsClosed() {
    Futures.then(
        client.existsAsync(path),
        executor,
        stat -> {},
        failure -> {
          if (failure instanceof ClientClosedException) {
            result.completeExceptionally(failure);
          }
        });
  }

  private void onReports(List<Filed<Callers.Confirmation>> now) {
    reports = now.stream().map(Filed::value).toList();
    hadReports |= !now.isEmpty();
    check();
  }

  private void check() {
    timer.close();
    List<Callers.Confirmation> all = reports == null ? List.of() : reports;
    String id = ZnodePath.name(path);

    Duration elapsed = Duration.ofNanos(client.spi().nanoTime() - beganNanos);
    confirmedAfter =
        reports != null && all.stream().allMatch(it -> it.confirms(id, zxid))
            ? Objects.requireNonNullElse(confirmedAfter, elapsed)
            : null;
    Duration needed =
        confirmedAfter == null
            ? timeout
            : Collections.min(List.of(timeout, confirmedAfter.plus(delay(all))));
    Duration left =
        Collections.max(List.of(needed, minimum == null ? Duration.ZERO : minimum)).minus(elapsed);
    if (left.compareTo(Duration.ZERO) > 0) {
      timer = client.spi().schedule(left, () -> executor.execute(this::check));
    } else if (reports == null && client.state() != ConnectionState.CONNECTED) {
      result.completeExceptionally(
          client.spi().unavailable("Cannot read the callers of " + path + "; "));
    } else if (reports == null) {
      result.complete(new DrainResult(0, List.of("callers whose reports were not read")));
    } else {
      long waitedMillis =
          (confirmedAfter == null ? elapsed : elapsed.minus(confirmedAfter)).toMillis();
      finish(all, it -> !it.confirms(id, zxid) || it.delayMillis() > waitedMillis);
    }
  }

  private void finish(List<Callers.Confirmation> all, Predicate<Callers.Confirmation> isLate) {
    List<String> late = all.stream().filter(isLate).map(Callers.Confirmation::name).toList();
    if (result.complete(new DrainResult(all.size() - late.size(), late)) && !late.isEmpty()) {
      LOG.warn(
          "{} callers have not confirmed the drain of {} within {} ms, for example '{}'.",
          late.size(),
          path,
          timeout.toMillis(),
          late.get(0));
    }
  }

  /** Returns the time for the calls that nobody counts. */
  private Duration delay(List<Callers.Confirmation> all) {
    // A service without any report probably has callers that cannot report.
    long guessed = hadReports || minimum != null ? 0 : Balancer.UNCOUNTED_CALLS.toMillis();
    long millis =
        all.stream().mapToLong(Callers.Confirmation::delayMillis).reduce(guessed, Math::max);
    return Duration.ofMillis(millis);
  }
}
