package io.quorate.samples.benchmark;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * The result of one round of a workload.
 *
 * @param count operations that succeeded
 * @param failed operations that failed
 * @param nanos that all of them took together
 * @param medianNanos the median latency
 * @param slowNanos the 99th percentile of the latency
 * @param longestNanos the longest latency
 * @param cpuNanos processor time of the servers; for a fleet also that of the clients
 * @param heapBytes of one server for each znode; 0 unless the workload measures it
 */
record Measured(
    long count,
    long failed,
    long nanos,
    long medianNanos,
    long slowNanos,
    long longestNanos,
    long cpuNanos,
    long heapBytes) {

  /** Returns a result that only says how many of the expected operations have succeeded. */
  static Measured share(long count, long expected) {
    return new Measured(count, Math.max(0, expected - count), 1, 0, 0, 0, 0, 0);
  }

  double perSecond() {
    return count * (double) TimeUnit.SECONDS.toNanos(1) / nanos;
  }

  /** Scales the result for operations that each consist of {@code steps} of the measured ones. */
  Measured inSeries(int steps) {
    return new Measured(
        count,
        failed,
        nanos * steps,
        medianNanos * steps,
        slowNanos * steps,
        longestNanos * steps,
        cpuNanos * steps,
        heapBytes);
  }

  Measured withLatencies(Measured other) {
    return new Measured(
        count,
        failed,
        nanos,
        other.medianNanos,
        other.slowNanos,
        other.longestNanos,
        cpuNanos,
        heapBytes);
  }

  Measured withHeap(long bytes) {
    return new Measured(
        count, failed, nanos, medianNanos, slowNanos, longestNanos, cpuNanos, bytes);
  }

  Measured withFailed(long operations) {
    return new Measured(
        count, operations, nanos, medianNanos, slowNanos, longestNanos, cpuNanos, heapBytes);
  }

  Measured withCpu(long used) {
    return new Measured(
        count, failed, nanos, medianNanos, slowNanos, longestNanos, used, heapBytes);
  }

  /** Returns one line, for another process. */
  String toLine() {
    return LongStream.of(
            count, failed, nanos, medianNanos, slowNanos, longestNanos, cpuNanos, heapBytes)
        .mapToObj(Long::toString)
        .collect(Collectors.joining(" "));
  }

  static Measured fromLine(String line) {
    long[] parts = Arrays.stream(line.split(" ", -1)).mapToLong(Long::parseLong).toArray();
    return new Measured(
        parts[0], parts[1], parts[2], parts[3], parts[4], parts[5], parts[6], parts[7]);
  }
}
