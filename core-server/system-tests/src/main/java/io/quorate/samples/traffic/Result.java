package io.quorate.samples.traffic;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The calls during one fault. */
record Result(Fault fault, Instant began, List<Load.Call> calls) {
  /** The time for which a sick instance may still get calls. */
  private static final Duration DETECTION = Duration.ofSeconds(5);

  /** Returns the calls that break Quorate's promise for this fault. */
  List<Load.Call> violations() {
    return calls.stream()
        .filter(call -> call.failed() || call.isLate())
        .filter(call -> fault != Fault.SICK || call.sent().isAfter(began.plus(DETECTION)))
        .toList();
  }

  String summary() {
    String failed = "%d of %d".formatted(count(Load.Call::failed), calls.size());
    return switch (fault) {
      case SICK ->
          "%s, %d after %d s".formatted(failed, violations().size(), DETECTION.toSeconds());
      case ROLLING_RESTART -> "%s, %d late".formatted(failed, count(Load.Call::isLate));
      default -> failed;
    };
  }

  String failuresByClient() {
    return Load.CLIENTS.stream()
        .map(client -> client + " " + count(call -> call.failed() && call.client().equals(client)))
        .collect(Collectors.joining(", "));
  }

  private long count(Predicate<Load.Call> condition) {
    return calls.stream().filter(condition).count();
  }
}
