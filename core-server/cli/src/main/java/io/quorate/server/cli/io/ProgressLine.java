package io.quorate.server.cli.io;

import io.micrometer.core.instrument.Meter;
import io.quorate.server.base.Progress;
import io.quorate.server.threads.Threads;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Shows the progress of a command on standard error. On a terminal it redraws one line, and erases
 * it at the end. Otherwise it prints a line for each phase, and another one every few seconds. It
 * has a thread of its own, so it continues while the command is blocked.
 *
 * <p>Call {@link #end} before the command prints anything else.
 */
public final class ProgressLine implements Progress, AutoCloseable {
  private static final Duration REDRAW_INTERVAL = Duration.ofMillis(200);
  private static final Duration LINE_INTERVAL = Duration.ofSeconds(3);

  /** A short command draws nothing, because the next command of a pipe may share the terminal. */
  private static final Duration FIRST_DRAW = Duration.ofSeconds(1);

  private static final String ERASE = "\r\033[K";

  /** A line that wraps could not be erased, so the terminal must cut it off. */
  private static final String WITHOUT_WRAPPING = "\033[?7l%s\033[?7h";

  private final PrintStream err;
  private final boolean redraws;
  private final long createdNanos = System.nanoTime();
  private final CountDownLatch closed = new CountDownLatch(1);

  // Guarded by this.
  private @Nullable Phase phase;
  private boolean isDrawn;

  private static final class Phase {
    final String name;
    final Supplier<String> state;
    final long beginNanos = System.nanoTime();
    long printedNanos = beginNanos;
    long changedNanos = beginNanos;
    String lastState = "";

    Phase(String name, Supplier<String> state) {
      this.name = name;
      this.state = state;
    }

    public String describe(long nowNanos) {
      String now = state.get();
      if (!now.equals(lastState)) {
        lastState = now;
        changedNanos = nowNanos;
      }
      Duration still = Duration.ofNanos(nowNanos - changedNanos);
      boolean stalls = !now.isEmpty() && still.compareTo(LINE_INTERVAL) >= 0;
      return "%s%s (%s%s)"
          .formatted(
              name,
              now.isEmpty() ? "" : ": " + now,
              Display.brief(Duration.ofNanos(nowNanos - beginNanos)),
              stalls ? ", no change for " + Display.brief(still) : "");
    }
  }

  private static final class Amount implements Meter {
    private volatile long done = UNKNOWN;
    private volatile long total = UNKNOWN;

    @Override
    public void update(long done, long total) {
      this.total = total;
      this.done = done;
    }

    public String describe(String unit) {
      long now = done;
      return now == UNKNOWN ? "" : amount(now, total, unit);
    }
  }

  public ProgressLine(CliContext context) {
    err = context.err();
    redraws = context.errIsTerminal().getAsBoolean();
    var unused = Threads.start("progress", this::tickUntilClosed);
  }

  private void tickUntilClosed() {
    try {
      while (!closed.await(REDRAW_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
        tick();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public Meter begin(String name, String unit) {
    Amount amount = new Amount();
    begin(name, () -> amount.describe(unit));
    return amount;
  }

  /** Begins a phase that has nothing to count. */
  public void begin(String name) {
    begin(name, () -> "");
  }

  /**
   * Begins a phase.
   *
   * @param state describes how far the phase is. Another thread calls it
   */
  public synchronized void begin(String name, Supplier<String> state) {
    phase = new Phase(name, state);
    print(name + "...");
  }

  private synchronized void tick() {
    if (phase == null) {
      return;
    }
    long now = System.nanoTime();
    String line = phase.describe(now);
    if (redraws || now - phase.printedNanos >= LINE_INTERVAL.toNanos()) {
      phase.printedNanos = now;
      print(line);
    }
  }

  private void print(String line) {
    if (redraws && System.nanoTime() - createdNanos < FIRST_DRAW.toNanos()) {
      return;
    }
    isDrawn = redraws;
    String text = TextTable.printable(line);
    err.print(redraws ? ERASE + WITHOUT_WRAPPING.formatted(text) : text + "\n");
    err.flush();
  }

  /** Ends the phase, so that the command can print a line of its own. */
  public synchronized void end() {
    if (isDrawn) {
      isDrawn = false;
      err.print(ERASE);
      err.flush();
    }
    phase = null;
  }

  public static String amount(long done, long total, String unit) {
    String suffix = unit.equals(BYTES) ? "" : " " + unit;
    return total <= 0
        ? number(done, unit) + suffix
        : "%s of %s%s, %d%%"
            .formatted(number(done, unit), number(total, unit), suffix, 100 * done / total);
  }

  private static String number(long value, String unit) {
    if (!unit.equals(BYTES)) {
      return String.format(Locale.ROOT, "%,d", value);
    }
    return value < 1 << 20
        ? String.format(Locale.ROOT, "%.1f KiB", value / 1024.0)
        : String.format(Locale.ROOT, "%,.1f MiB", value / (1024.0 * 1024));
  }

  @Override
  public void close() {
    end();
    closed.countDown();
  }
}
