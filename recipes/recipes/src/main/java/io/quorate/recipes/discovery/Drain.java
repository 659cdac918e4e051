package io.quorate.recipes.discovery;

import io.quorate.client.ChildrenData;
import io.quorate.client.ClientClosedException;
import io.quorate.client.ConnectionState;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.client.Watch;
import io.quorate.client.WatchScope;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.discovery.internal.Balancer;
import io.quorate.recipes.discovery.internal.Callers;
import io.quorate.recipes.discovery.internal.Workers;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.report.Reports.Filed;
import io.quorate.recipes.internal.report.Topics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits until the callers of a service have stopped using an instance.
 *
 * <p>It reads their reports page by page after each change, and keeps only a summary. So no number
 * or size of reports can fill the heap of a server that waits for an HTTP client.
 */
final class Drain {
  private static final Logger LOG = LoggerFactory.getLogger(Drain.class);

  private static final int NAMES_MAX = 1_000;
  private static final Duration RETRY_PAUSE = Duration.ofMillis(250);

  private final QuorateClient client;
  private final String path;
  private final String folder;
  private final Duration timeout;
  private final @Nullable Duration minimum;
  private final Executor executor;
  private final CompletableFuture<DrainResult> result = new CompletableFuture<>();

  // ---- confined to the executor
  private long zxid;
  private long beganNanos;
  private boolean isReading;
  private boolean hasChanged;

  /** The result of the last complete reading; null before the first. */
  private @Nullable Tally reports;

  private boolean hadReports;

  /** The time that the callers needed to confirm; null while one has not. */
  private @Nullable Duration confirmedAfter;

  private Subscription timer = () -> {};

  /** A caller that can be late. Its delay is infinite until it confirms. */
  private record Awaited(String name, long delayMillis) {}

  private final class Tally {
    final List<Awaited> awaited = new ArrayList<>();
    int count;
    int unnamed;
    boolean isConfirmed = true;
    long delayMillis;

    void add(Filed<Callers.Confirmation> report) {
      Callers.Confirmation it = report.value();
      boolean confirms = it.confirms(Workers.idOf(ZnodePath.name(path)), zxid);
      count++;
      isConfirmed &= confirms;
      delayMillis = Math.max(delayMillis, it.delayMillis());
      if (confirms && it.delayMillis() <= 0) {
        return;
      }
      if (awaited.size() < NAMES_MAX) {
        awaited.add(
            new Awaited(Callers.nameOf(report), confirms ? it.delayMillis() : Long.MAX_VALUE));
      } else {
        unnamed++;
      }
    }
  }

  /**
   * @param path the znode of the instance
   * @param minimum the time for callers that cannot report; null to guess whether there are any
   */
  Drain(QuorateClient client, String path, Duration timeout, @Nullable Duration minimum) {
    this.client = client;
    this.path = path;
    this.folder =
        Topics.CALLERS.folder(Attachments.absolute(client.namespace(), ZnodePath.parent(path)));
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
          Watch following =
              client.watch(folder, WatchScope.RECURSIVE, event -> executor.execute(this::read));
          Subscription losses = client.onSessionLost(loss -> endIfClientIsClosed());
          var unused =
              result.whenComplete(
                  (done, failure) -> {
                    following.close();
                    losses.close();
                  });
          endIfClientIsClosed();
          read();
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

  private void read() {
    hasChanged = true;
    if (!isReading && !result.isDone()) {
      isReading = true;
      hasChanged = false;
      readAfter(ZnodePath.HIDDEN_PREFIX, new Tally(), client.spi().nanoTime());
    }
  }

  private void readAfter(String name, Tally tally, long sinceNanos) {
    Futures.then(
        Futures.orIfGone(
            client.childrenDataAsync(folder, name, QuorateClient.PAGE_MAX),
            new ChildrenData(List.of(), false)),
        executor,
        page -> {
          for (ChildrenData.Child child : page.children()) {
            Callers.REPORTS
                .decode(ZnodePath.child(folder, child.name()), child.znode())
                .ifPresent(tally::add);
          }
          if (page.more() && ZnodePath.isHidden(page.last()) && !result.isDone()) {
            readAfter(page.last(), tally, sinceNanos);
            return;
          }
          reports = tally;
          hadReports |= tally.count > 0;
          // Frequent changes must not keep this client reading all the time.
          rest(Duration.ofNanos(client.spi().nanoTime() - sinceNanos));
          check();
        },
        failure -> {
          hasChanged = true;
          rest(RETRY_PAUSE);
        });
  }

  private void rest(Duration time) {
    Runnable next =
        () -> {
          isReading = false;
          if (hasChanged) {
            read();
          }
        };
    client.spi().schedule(time, () -> executor.execute(next));
  }

  private void check() {
    timer.close();
    if (result.isDone()) {
      return;
    }
    Tally all = reports == null ? new Tally() : reports;
    Duration elapsed = Duration.ofNanos(client.spi().nanoTime() - beganNanos);
    confirmedAfter =
        reports != null && all.isConfirmed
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
      finish(all, waitedMillis);
    }
  }

  private void finish(Tally all, long waitedMillis) {
    List<String> late =
        all.awaited.stream()
            .filter(it -> it.delayMillis() > waitedMillis)
            .map(Awaited::name)
            .collect(Collectors.toCollection(ArrayList::new));
    int confirmed = all.count - late.size();
    if (all.unnamed > 0 && (!all.isConfirmed || all.delayMillis > waitedMillis)) {
      confirmed -= all.unnamed;
      late.add("up to " + all.unnamed + " further callers");
    }
    if (result.complete(new DrainResult(confirmed, late)) && !late.isEmpty()) {
      LOG.warn(
          "{} callers have not confirmed the drain of {} within {} ms, for example '{}'.",
          all.count - confirmed,
          path,
          timeout.toMillis(),
          late.get(0));
    }
  }

  /** Returns the time for the calls that nobody counts. */
  private Duration delay(Tally all) {
    // A service without any report probably has callers that cannot report.
    long guessed = hadReports || minimum != null ? 0 : Balancer.UNCOUNTED_CALLS.toMillis();
    return Duration.ofMillis(Math.max(guessed, all.delayMillis));
  }
}
