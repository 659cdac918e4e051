package io.quorate.spring.config;

import io.quorate.client.QuorateClient;
import io.quorate.recipes.config.internal.protocol.Verdict;
import io.quorate.recipes.config.internal.reader.Application;
import io.quorate.recipes.config.internal.reader.ConfigReader;
import io.quorate.recipes.config.internal.reader.Values;
import io.quorate.recipes.internal.async.Waits;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Claims the candidate of a rollout for this start, if its writer has a start to give away. It then
 * keeps the client of the import open, so that the writer sees a crash or a failed start at once.
 */
final class TrialStart implements Application, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TrialStart.class);

  /** A failed start waits so long for the writer, which then withdraws the candidate. */
  private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(2);

  private final QuorateClient client;
  private final ImportReader reader;
  private final Snapshots snapshots;
  private final BlockingQueue<Values> delivered = new LinkedBlockingQueue<>();

  /** The reader of the application reports the success, so this one only fails. */
  private final CompletableFuture<Verdict> outcome = new CompletableFuture<>();

  private volatile ConfigReader.@Nullable Start start;
  private @Nullable Values newest;

  TrialStart(QuorateClient client) {
    this.client = client;
    this.reader = new ImportReader(client, this);
    this.snapshots = new Snapshots(client);
    reader.reader.onlyForStart();
  }

  /** Returns whether this start gets a candidate. */
  boolean claim(Loading.Result stored) throws InterruptedException {
    reader.reader.remembers(
        CompletableFuture.completedFuture(stored.lookup().snapshot.lastOrigin()));
    var unused = reader.follow(stored.lookup().asked, stored.lookup().snapshot.paths());
    boolean isGranted = next().isCandidate();
    if (!isGranted) {
      reader.close();
    }
    return isGranted;
  }

  /** Returns the values with the candidate. It can import further paths. */
  Snapshot read(Set<String> roots) throws InterruptedException {
    Values values = Objects.requireNonNull(newest);
    var unused = reader.follow(roots, Set.of());
    while (!values.roots().containsAll(roots)) {
      values = next();
    }
    return snapshots.of(values);
  }

  private Values next() throws InterruptedException {
    newest =
        delivered.poll(
            client.requestTimeout().plus(REPORT_TIMEOUT).toMillis(), TimeUnit.MILLISECONDS);
    if (newest == null) {
      throw client.spi().unavailable("The configuration was not loaded in time, and the client is");
    }
    return newest;
  }

  ConfigReader.Start start() {
    return Objects.requireNonNull(start);
  }

  @Override
  public boolean isStarting() {
    return true;
  }

  @Override
  public CompletableFuture<Verdict> check(Values values) {
    return new CompletableFuture<>();
  }

  @Override
  public CompletableFuture<Verdict> apply(Values values) {
    reader.reader.start().ifPresent(it -> start = it);
    delivered.add(values);
    return outcome.copy();
  }

  /** Tells the writer that the start has failed. */
  void fail(Throwable failure) {
    LOG.error("This start has tried the values of a rollout. The next one gets the stored values.");
    outcome.complete(Verdict.rejected(null, "its start " + Reasons.threw(failure)));
    Waits.quietly(client, reader.reader.concluded(), REPORT_TIMEOUT);
    close();
  }

  @Override
  public void close() {
    reader.close();
    client.close();
  }
}
