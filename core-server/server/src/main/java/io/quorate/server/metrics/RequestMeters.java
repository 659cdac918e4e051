package io.quorate.server.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Timer;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.protocol.message.ClientMessage;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Counts requests by kind and outcome, and times them. Confined to the node thread, except for
 * {@link #load}.
 *
 * <p>All answers of a turn leave at its end, so that one read of the clock times them all. Of a
 * long turn only the first requests are timed, which bounds the cost.
 */
final class RequestMeters {
  private static final ErrorCode[] CODES = ErrorCode.values();

  private static final int SAMPLES_PER_TURN_MAX = 256;

  private final ServerMeters meters;

  /** By kind of request: a counter for success, then one for each error code. */
  private final Map<String, @Nullable Counter[]> counters = new HashMap<>();

  private final Samples writes;
  private final Samples reads;

  /** The arrivals of the requests that this turn has answered. */
  private final class Samples {
    private final Timer timer;
    private final long[] arrivedNanos = new long[SAMPLES_PER_TURN_MAX];
    private final AtomicLong answered = new AtomicLong();
    private int count;

    Samples(String type) {
      timer =
          meters.histogram(
              "quorate.server.request.latency",
              "Time to answer a read or a write, for at most "
                  + SAMPLES_PER_TURN_MAX
                  + " requests per turn.",
              "type",
              type);
    }

    void add(long nanos) {
      answered.incrementAndGet();
      if (count < SAMPLES_PER_TURN_MAX) {
        arrivedNanos[count++] = nanos;
      }
    }

    void record(long nowNanos) {
      for (int i = 0; i < count; i++) {
        timer.record(nowNanos - arrivedNanos[i], TimeUnit.NANOSECONDS);
      }
      count = 0;
    }
  }

  RequestMeters(ServerMeters meters) {
    this.meters = meters;
    writes = new Samples("write");
    reads = new Samples("read");
    counter("create", 0);
  }

  void answered(ClientMessage request, OpResult result, long arrivedNanos) {
    int outcome = result instanceof OpResult.Failure failure ? failure.code().ordinal() + 1 : 0;
    counter(kindOf(request), outcome).increment();
    (request instanceof ClientMessage.Write ? writes : reads).add(arrivedNanos);
  }

  void turnEnded(long nowNanos) {
    writes.record(nowNanos);
    reads.record(nowNanos);
  }

  Load load(Load.Timing syncs) {
    return new Load(
        reads.answered.get(),
        writes.answered.get(),
        Load.Timing.of(reads.timer),
        Load.Timing.of(writes.timer),
        syncs);
  }

  private Counter counter(String kind, int outcome) {
    @Nullable Counter[] row =
        counters.computeIfAbsent(kind, unknown -> new Counter[CODES.length + 1]);
    Counter counter = row[outcome];
    if (counter == null) {
      counter =
          meters.counter(
              "quorate.server.requests",
              "Answered requests. The outcome is ok or an error code.",
              "kind",
              kind.replaceAll("([A-Z])", "_$1").toLowerCase(Locale.ROOT),
              "outcome",
              outcome == 0 ? "ok" : CODES[outcome - 1].name().toLowerCase(Locale.ROOT));
      row[outcome] = counter;
    }
    return counter;
  }

  private static String kindOf(ClientMessage request) {
    if (request instanceof ClientMessage.Read read) {
      return kindOf(read.op());
    }
    if (request instanceof ClientMessage.Write write) {
      return write.op().kind().title();
    }
    if (request instanceof ClientMessage.Sync) {
      return "sync";
    }
    if (request instanceof ClientMessage.CloseSession) {
      return "closeSession";
    }
    return request instanceof ClientMessage.Auth ? "auth" : "watch";
  }

  private static String kindOf(ReadOp op) {
    if (op instanceof ReadOp.Get) {
      return "get";
    }
    if (op instanceof ReadOp.Exists) {
      return "exists";
    }
    return op instanceof ReadOp.Children || op instanceof ReadOp.ChildrenData
        ? "children"
        : "otherRead";
  }
}
