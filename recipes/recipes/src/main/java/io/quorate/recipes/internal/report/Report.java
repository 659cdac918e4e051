package io.quorate.recipes.internal.report;

import io.quorate.client.NoAuthException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Subscription;
import io.quorate.data.ZnodePath;
import io.quorate.recipes.Codec;
import io.quorate.recipes.group.PersistentNode;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this process's report about one subject. Thread-safe; no method waits or fails.
 *
 * <p>A single change is written at once. Frequent changes are combined, so that a report costs at
 * most two writes per second in the long run.
 *
 * @param <T> the type of the report
 */
public final class Report<T> implements Subscription {
  private static final Logger LOG = LoggerFactory.getLogger(Report.class);

  private static final Duration PAUSE_FIRST = Duration.ofMillis(25);
  private static final Duration PAUSE_LONGEST = Duration.ofMillis(500);

  /** Each refused write appears in the audit log. */
  private static final Duration PAUSE_AFTER_REFUSAL = Duration.ofMinutes(5);

  private final QuorateClient client;
  private final Reports<T> reports;
  private final Supplier<T> state;
  private final Executor executor;

  // ---- confined to the executor
  private @Nullable Node<T> node;
  private @Nullable Subscription pause;
  private long pauseNanos;
  private long writtenNanos;
  private boolean closed;
  private boolean enabled = true;

  private static final class Node<T> extends PersistentNode<T> {
    Node(QuorateClient client, String path, Codec<T> codec, T value) {
      super(client, path, codec, value, "report");
    }
  }

  /**
   * Creates a report that exists from the first call of {@link #changed}.
   *
   * @param state returns the present content, and must not wait
   */
  public Report(QuorateClient client, Reports<T> reports, Supplier<T> state) {
    this.client = client;
    this.reports = reports;
    this.state = state;
    this.executor = client.spi().newSerialExecutor("a report in " + reports.folder());
  }

  /** Writes the present content soon, unless it is written already. */
  public void changed() {
    executor.execute(this::write);
  }

  /** Removes the report, or lets the next {@link #changed} write it again. */
  public void setEnabled(boolean on) {
    executor.execute(
        () -> {
          enabled = on;
          if (!on) {
            withdraw();
          }
        });
  }

  private void write() {
    if (closed || !enabled || pause != null) {
      return;
    }
    T value = state.get();
    if (node == null) {
      String name = "%016x".formatted(client.spi().nextLong());
      node = new Node<>(client, ZnodePath.child(reports.folder(), name), reports.codec(), value);
      node.onProblem(problem -> executor.execute(() -> onProblem(problem))).start();
    } else if (!node.value().equals(value)) {
      var unused = node.setAsync(value);
      long now = client.spi().nanoTime();
      boolean isFrequent = pauseNanos > 0 && now - writtenNanos < 2 * PAUSE_LONGEST.toNanos();
      writtenNanos = now;
      pauseNanos =
          isFrequent ? Math.min(2 * pauseNanos, PAUSE_LONGEST.toNanos()) : PAUSE_FIRST.toNanos();
      pauseFor(Duration.ofNanos(pauseNanos));
    }
  }

  private void onProblem(QuorateException problem) {
    if (problem instanceof NoAuthException && node != null) {
      LOG.warn(
          "This process may not report in {}, so other processes do not wait for it. Give it the"
              + " permissions cdrw there.",
          reports.folder());
      withdraw();
      pauseFor(PAUSE_AFTER_REFUSAL);
    }
  }

  private void pauseFor(Duration time) {
    Runnable resume =
        () -> {
          pause = null;
          write();
        };
    pause = client.spi().schedule(time, () -> executor.execute(resume));
  }

  private void withdraw() {
    if (pause != null) {
      pause.close();
      pause = null;
    }
    if (node != null) {
      var unused = node.closeAsync();
      node = null;
    }
  }

  @Override
  public void close() {
    executor.execute(
        () -> {
          closed = true;
          withdraw();
        });
  }
}
