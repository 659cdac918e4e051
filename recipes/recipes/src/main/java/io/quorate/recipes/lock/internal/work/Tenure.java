package io.quorate.recipes.lock.internal.work;

import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.data.internal.Attachments;
import io.quorate.recipes.ForwardingGrant;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.lock.internal.ZnodeGrant;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A grant of a recipe that works in the background. The recipe tells the application when the grant
 * begins and when it ends.
 *
 * <p>A release first tells the application. The ensemble gets the grant back when the application
 * has reacted, however long that takes. A recall by another client does the same.
 */
public final class Tenure extends ForwardingGrant {
  private static final Logger LOG = LoggerFactory.getLogger(Tenure.class);

  private final QuorateClient client;
  private final ZnodeGrant grant;
  private final Duration handOver;
  private final Executor executor;
  private final CompletableFuture<Void> released = new CompletableFuture<>();
  private final CompletableFuture<Void> dealtWith = new CompletableFuture<>();
  private final CompletableFuture<Void> stuck = new CompletableFuture<>();
  private volatile boolean ending;
  private volatile @Nullable Throwable thrown;
  private volatile CompletableFuture<?> work = CompletableFuture.completedFuture(true);

  // Confined to the executor.
  private Supplier<CompletableFuture<?>> tellEnd =
      () -> CompletableFuture.completedFuture(Boolean.TRUE);
  private Subscription overdue = () -> {};
  private Supplier<CompletableFuture<?>> prepareEnd = tellEnd;
  private @Nullable CompletableFuture<?> prepared;

  /**
   * @param handOver how long the application can take before a warning, and how long a close waits
   * @param executor the serial executor of the recipe
   */
  public Tenure(QuorateClient client, ZnodeGrant grant, Duration handOver, Executor executor) {
    super(grant);
    this.client = client;
    this.grant = grant;
    this.handOver = handOver;
    this.executor = executor;
  }

  /**
   * Call this once, on the executor.
   *
   * @param begun completes when the application has dealt with the begin; if it fails, this ends
   * @param tellEnd tells the application of the end; completes when it has dealt with that
   */
  public void begin(CompletableFuture<?> begun, Supplier<CompletableFuture<?>> tellEnd) {
    this.tellEnd = tellEnd;
    Futures.then(
        begun,
        executor,
        done -> {},
        failure -> {
          LOG.error("A listener failed when {} began. It is released now.", this, failure);
          thrown = failure;
          end();
        });
    grant.onLost(loss -> executor.execute(this::end));
    grant.onRecall(() -> executor.execute(this::end));
  }

  /** Keeps a lost session until some work has ended, even if a listener has failed. */
  public void keepUntil(CompletableFuture<?> ended) {
    work = ended;
  }

  /** Sets a step that precedes the end. A release waits for it, and a loss does not. */
  public void beforeEnd(Supplier<CompletableFuture<?>> step) {
    prepareEnd = step;
  }

  /** Whether the step of {@link #beforeEnd} has begun. Call it on the executor. */
  public boolean isAboutToEnd() {
    return prepared != null;
  }

  /** Completes when the application has dealt with the end. */
  public CompletableFuture<Void> dealtWith() {
    return dealtWith.copy();
  }

  /** Completes if the grant is lost, and the application has not reacted in the hand-over time. */
  public CompletableFuture<Void> stuck() {
    return stuck.copy();
  }

  /** Whether the application has been told of the end, or will be soon. */
  public boolean isEnding() {
    return ending;
  }

  /** Returns the first exception that the application has thrown, or null. */
  public @Nullable Throwable failure() {
    return thrown;
  }

  /** Completes when the application has dealt with the end and the ensemble has the grant back. */
  public CompletableFuture<Void> over() {
    return CompletableFuture.allOf(released, dealtWith);
  }

  private void end() {
    if (prepared == null) {
      prepared = prepareEnd.get();
      Futures.then(prepared, executor, done -> end(), failure -> end());
    }
    if (ending || (grant.isHeld() && !prepared.isDone())) {
      return;
    }
    ending = true;
    overdue = client.spi().schedule(handOver, () -> executor.execute(this::onOverdue));
    if (!grant.isHeld()) {
      Subscription session = client.spi().keepSession(grant.node().sessionId());
      var unused =
          CompletableFuture.allOf(dealtWith, work).whenComplete((done, failure) -> session.close());
      giveBack();
    }
    Futures.then(
        tellEnd.get(),
        executor,
        done -> onDealtWith(),
        failure -> {
          LOG.error("A listener failed when {} ended.", this, failure);
          thrown = Objects.requireNonNullElse(thrown, failure);
          onDealtWith();
        });
  }

  private void onOverdue() {
    if (dealtWith.isDone()) {
      return;
    }
    if (grant.isHeld()) {
      LOG.warn(
          "A listener or task of {} has not returned within {} ms. The next holder waits for it. If"
              + " it hangs, stop this process or run: quorate break {} --token {}",
          path(),
          handOver.toMillis(),
          Attachments.absolute(client.namespace(), path()),
          fencingToken());
    }
    grant.onLost(loss -> stuck.complete(null));
  }

  private void onDealtWith() {
    overdue.close();
    dealtWith.complete(null);
    giveBack();
  }

  private void giveBack() {
    Futures.then(
        grant.releaseAsync(), executor, released::complete, released::completeExceptionally);
  }

  @Override
  public CompletableFuture<Void> releaseAsync() {
    executor.execute(this::end);
    return released.copy();
  }

  /** Waits for the application at most the hand-over time, and then for the ensemble. */
  @Override
  public void close() {
    CompletableFuture<Void> end = releaseAsync();
    Waits.quietly(client, CompletableFuture.anyOf(end, dealtWith), handOver);
    if (dealtWith.isDone()) {
      Waits.forEnsemble(client, end);
    }
  }
}
